//! The module of the lessons' pages. The reader's answers are JavaScript, which the host runs. `book/web/lesson/lab.js` is the other side.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use faultlab_lessons::Lesson;
use faultlab_lessons::bridge::{self, Connection, Program, Source, Stopped};
use faultlab_lessons::checks::Failure;
use faultlab_lessons::folder::{Files, Folder};
use faultlab_lessons::job::Showing;
use faultlab_lessons::language::Language;
use faultlab_lessons::part::YOURS;
use faultlab_lessons::syllabus::Check;
use faultlab_ops::api::Progress;
use faultlab_render::text::Dictionary;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const JS: Language = Language::JavaScript;

#[derive(Deserialize)]
struct Request {
    lesson: String,
    /// The reader's code, by the name of its exercise.
    #[serde(default)]
    answers: BTreeMap<String, String>,
    /// English texts and their translations, on a translated page.
    #[serde(default)]
    translations: Vec<(String, String)>,
    #[serde(flatten)]
    task: Task,
}

#[derive(Deserialize)]
#[serde(tag = "do", rename_all = "lowercase")]
enum Task {
    Describe,
    Check,
    Grade,
    Run { scenario: String, version: String, seed: Option<u64> },
    Quiz { question: usize, said: String },
}

/// The answer to the exercise of this name.
struct InPage(&'static str);

impl Program for InPage {
    fn call(&mut self, request: &str) -> Result<String, Stopped> {
        Ok(faultlab_modules::call(&format!("{} {request}", self.0)))
    }
}

/// Puts the texts of a lesson into the reader's language, and spells their code as JavaScript does.
struct Words<'a> {
    folder: &'a Folder,
    dictionary: Dictionary,
}

impl Words<'_> {
    fn say(&self, text: &str) -> String {
        self.folder.respell_in(JS, &self.dictionary.tr(text))
    }
}

/// Answers a request about a lesson.
#[unsafe(no_mangle)]
pub extern "C" fn serve() {
    faultlab_modules::serve(|request, progress| {
        answer(request, progress).unwrap_or_else(|error| json!({ "error": error })).to_string()
    });
}

fn answer(request: &str, progress: Progress<'_>) -> Result<Value, String> {
    let Request { lesson, answers, translations, task } =
        serde_json::from_str(request).map_err(|error| error.to_string())?;
    let lesson = Lesson::named(&lesson).ok_or_else(|| format!("there is no lesson `{lesson}`"))?;
    let folder = Folder::open(&Files::Embedded, lesson)?;
    let words = Words { folder: &folder, dictionary: translations.into_iter().collect() };
    let connect = |exercise: &Lesson| {
        let source = Source::new(JS, format!("{}.js", exercise.name()), answers.get(exercise.name())?);
        Some(bridge::connect(exercise.part?.interface(), source, Box::new(InPage(exercise.name()))))
    };
    let connections: Vec<Connection> = lesson.exercises().into_iter().filter_map(connect).collect();
    let mut answer = match task {
        Task::Describe => describe(&words)?,
        Task::Check => check(&words, progress)?,
        Task::Grade => json!(folder.grade(YOURS, |trial| trial.run(lesson))?),
        Task::Run { scenario, version, seed } => {
            let showing = Showing { scene: folder.scene(&scenario, &version)?, seed, page: None };
            let (shown, block) = showing.run_with_block(lesson)?;
            json!({ "verdict": shown.verdict, "text": shown.text, "digest": shown.digest, "block": BASE64_STANDARD.encode(block) })
        }
        Task::Quiz { question, said } => {
            let question = folder.syllabus.question.get(question).ok_or("there is no such question")?;
            let answer = folder.answer(question)?;
            let is_right = question.accepts(&said, &answer);
            json!({ "isRight": is_right, "answer": words.dictionary.tr(&answer), "why": words.say(&question.why) })
        }
    };
    answer["printed"] = connections.iter().filter_map(Connection::take_printed).collect();
    Ok(answer)
}

/// All that the page shows before anything runs.
fn describe(words @ Words { folder, dictionary }: &Words) -> Result<Value, String> {
    let exercise = |lesson: &'static Lesson| {
        let stub = JS
            .translated_stub(lesson, dictionary)
            .ok_or_else(|| format!("the lesson {} has no exercise", lesson.name()))?;
        // The head of a stub names the command, so the page leaves it out.
        let text = format!("{}{}\n", stub.types, stub.functions.trim_end());
        let solution = Folder::open(&Files::Embedded, lesson)?.solution(JS);
        Ok(json!({ "name": lesson.name(), "stub": text.trim_start(), "solution": solution }))
    };
    let exercises = folder.lesson.exercises().into_iter().map(exercise).collect::<Result<Value, String>>()?;
    let checks = folder.syllabus.check.iter().map(|check| words.say(&check.asks));
    let questions = folder.syllabus.question.iter().map(|it| {
        let labels = Vec::from_iter(it.choices.iter().map(|choice| dictionary.tr(choice)));
        json!({ "asks": words.say(&it.asks), "choices": it.choices, "labels": labels })
    });
    let scenarios = folder.syllabus.scenario.iter().map(|(name, it)| json!({ "name": name, "title": it.get("title").and_then(|title| Some(dictionary.tr(title.as_str()?))) }));
    Ok(json!({
        "exercises": exercises,
        "checks": checks.collect::<Value>(),
        "questions": questions.collect::<Value>(),
        "scenarios": scenarios.collect::<Value>(),
        "versions": folder.lesson.versions(),
    }))
}

/// Reports each check that passes as progress, and returns the first that does not.
fn check(words @ Words { folder, dictionary }: &Words, progress: Progress<'_>) -> Result<Value, String> {
    let passed = |_: &Check, ran| {
        progress(&json!({ "ran": dictionary.say(&ran) }).to_string());
    };
    let failure = folder.run_checks(|trial| trial.run(folder.lesson), passed)?;
    Ok(json!({ "failure": failure.map(|failure| explain(words, &failure)) }))
}

fn explain(words @ Words { folder, dictionary }: &Words, failure: &Failure<'_>) -> Value {
    let (broke, advice) = (failure.broke.as_ref(), failure.advice.as_ref());
    let story = broke.map(|it| match failure.is_case() {
        true => folder.respell_in(JS, &dictionary.say(&folder.values_in(JS, &it.story))),
        false => it.story.to_string(),
    });
    // A case is shown by a run in which the answer does harm.
    let harm = failure.is_case().then(|| folder.find_harm(failure, |trial| trial.run(folder.lesson))).flatten();
    let run = harm.as_ref().unwrap_or(failure);
    let again = run.again().zip(run.broke.as_ref());
    let again =
        again.map(|(version, broke)| json!({ "scenario": run.check.scenario, "version": version, "seed": broke.seed }));
    json!({
        "name": failure.name(),
        "story": story,
        "isCase": failure.is_case(),
        "isGuess": failure.is_run() || folder.is_guess(failure),
        "again": again,
        "look": advice.map(|advice| words.say(&advice.look)),
        "hints": advice.iter().flat_map(|advice| &advice.hints).map(|hint| words.say(hint)).collect::<Value>(),
    })
}
