//! `check`, `watch`: one failing thing at a time.

use super::{Chosen, Exit, Lab, Result, text};
use crate::bridge::Defect;
use crate::checks::Failure;
use crate::generated::GENERATED;
use crate::job::Trial;
use crate::language::Language;
use crate::part::YOURS;
use crate::syllabus::Check;
use std::io::BufRead;
use std::path::Path;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, SystemTime};
use std::{fs, io, thread};

/// How often `watch` looks whether the file was saved.
const GLANCE: Duration = Duration::from_millis(200);

impl Lab<'_> {
    pub(super) fn check(&mut self, named: Option<&str>) -> Result {
        let mut chosen = self.choose(named)?;
        self.follow_plan(&mut chosen)?;
        let mut worker = self.worker(&chosen, YOURS)?;
        let answer: String = self.prepare(&chosen)?.into_iter().map(|source| source.text).collect();
        self.note(&chosen, |standing| standing.tried(&answer))?;
        let page = self.page(&chosen, "report.html");
        // The page of an earlier failure must not pass for that of this one.
        let _ = fs::remove_file(&page);
        let mut run =
            |trial: Trial| worker.trial(Trial { page: trial.cases.is_empty().then(|| page.clone()), ..trial });
        let passed = |check: &Check, ran| {
            let ran = text::faint(&format!("({})", self.dictionary.say(&ran)));
            self.say(format!("  {} {} {ran}", text::good("ok  "), self.worded(&chosen, &check.asks)));
        };
        if let Some(failure) = chosen.run_checks(&mut run, passed)? {
            self.say(format!("  {} {}\n", text::bad("fail"), self.worded(&chosen, &failure.check.asks)));
            self.tell(&chosen, &failure, &page);
            let input = failure.is_run().then(|| chosen.find_input(&failure, &mut run)).flatten();
            if let Some(input) = &input {
                self.say(self.tr("This is the smallest input for which your answer is wrong:") + "\n");
                self.tell(&chosen, input, &page);
            }
            // A mistake that is known by its input is more certain than one that is guessed from a property.
            let advised = input.as_ref().filter(|input| input.advice.is_some()).unwrap_or(&failure);
            self.advise(&chosen, advised);
            if failure.is_case() {
                self.tell_harm(&chosen, chosen.find_harm(&failure, run), &page);
            }
            self.say(self.fill(
                "Change {1} and run `faultlab lab check`. Stuck? `faultlab lab hint`.",
                &[&self.places(&chosen)],
            ));
            self.note(&chosen, |standing| standing.stands_at(advised.name()))?;
            let is_unknown = failure.broke.is_none_or(|broke| broke.what == Defect::ENDLESS);
            return Ok(if is_unknown { Exit::Unknown } else { Exit::Failed });
        }
        self.note(&chosen, |standing| {
            standing.passed = true;
            standing.stands_at("");
        })?;
        self.say(format!("\n{} {}\n", text::good(&self.tr("All checks pass.")), self.afterwards(&chosen)));
        if let Some(demo) = &chosen.syllabus.demo {
            let pointer = self.fill(
                "A whole program in Go uses this pattern: {1} in Faultlab's repository. Its README shows it fail, and \
                 survive.",
                &[&format!("demos/{demo}")],
            );
            self.say(text::wrap(&pointer));
        }
        self.say_next()?;
        Ok(Exit::Passed)
    }

    /// Gives the advice for a failure, and says what it rests on. Another mistake may have the same symptom.
    fn advise(&self, chosen: &Chosen, failure: &Failure<'_>) {
        let Some(advice) = &failure.advice else { return };
        if chosen.is_guess(failure) {
            self.say(self.tr("The lab does not know this wrong result. It guesses from the input:"));
        } else if failure.is_run() {
            self.say(self.tr("Several mistakes can break this. The lab guesses the most common one:"));
        } else if failure.is_case() && advice.name != GENERATED {
            self.say(self.tr("The lab sees only results, so your mistake may be elsewhere. The usual one is this:"));
        }
        self.say(text::wrap(&self.worded(chosen, &advice.look)));
    }

    /// What to do when all checks pass.
    fn afterwards(&self, chosen: &Chosen) -> String {
        match (chosen.name(), chosen.lesson.part) {
            (super::together::LESSON, _) => self.tr("`faultlab lab together` shows your servers at work."),
            (_, None) => self.tr("`faultlab lab grade` tries seeds that you have not seen."),
            (_, Some(_)) => self.tr("Now try `faultlab lab quiz`, `faultlab lab solution` and `faultlab lab grade`."),
        }
    }

    fn tell(&self, chosen: &Chosen, failure: &Failure<'_>, page: &Path) {
        let Some(broke) = &failure.broke else {
            return self.say(self.tr("The run was stopped, and nothing is known of it.") + "\n");
        };
        if failure.is_case() {
            let story = chosen.values_in(chosen.language().unwrap_or(Language::Rust), &broke.story);
            let story = self.dictionary.say(&story);
            return self.say(text::wrap(&chosen.respell(&story)));
        }
        self.say(broke.story.trim_end());
        self.offer_run(chosen, failure, page);
    }

    /// Tells what an answer that a case has refused does in the cluster.
    fn tell_harm(&self, chosen: &Chosen, harm: Option<Failure<'_>>, page: &Path) {
        let Some(harm) = harm else { return };
        let title = chosen.scenario(&harm.check.scenario).ok().and_then(|it| Some(self.tr(it.get("title")?.as_str()?)));
        let broken = harm.broke.as_ref().map_or("", |broke| &broke.what);
        let text = self.fill(
            "In the cluster, your answer breaks `{1}` in this scenario: {2}",
            &[broken, &title.unwrap_or_default()],
        );
        self.say(text::wrap(&text).trim_end());
        self.offer_run(chosen, &harm, page);
    }

    /// Says how to look at the run that has failed.
    fn offer_run(&self, chosen: &Chosen, failure: &Failure<'_>, page: &Path) {
        if let Some((version, broke)) = failure.again().zip(failure.broke.as_ref()) {
            let whose = if version == YOURS { String::new() } else { format!(" --as {version}") };
            let (lesson, scenario, seed) = (chosen.name(), &failure.check.scenario, broke.seed);
            let command = format!("faultlab lab run {lesson} {scenario}{whose} --seed {seed}");
            self.say(format!("  {}", self.fill("Run it again: {1}", &[&command])));
        }
        if page.exists() {
            self.say(format!("  {}", self.fill("Look at it: {1} in a browser", &[&self.shown(page)])));
        }
        self.say("");
    }

    pub(super) fn watch(&mut self, named: Option<&str>) -> Result {
        let chosen = self.choose(named)?;
        self.prepare(&chosen)?;
        let name = chosen.name();
        let (sender, keys) = mpsc::channel();
        thread::Builder::new()
            .spawn(move || io::stdin().lock().lines().map_while(io::Result::ok).try_for_each(|line| sender.send(line)))
            .map_err(|error| error.to_string())?;
        let mut seen = None;
        loop {
            let saved = saved(&chosen);
            if saved != seen {
                seen = saved;
                self.say(text::faint(&format!("--- {}", self.places(&chosen))));
                if let Err(why) = self.check(Some(name)) {
                    self.console.note(why);
                }
                self.say(format!("\n{}", self.tr("Waiting for you to save. Then Enter: h hint, q quit.")));
            }
            match keys.recv_timeout(GLANCE) {
                Ok(key) if key.trim() == "q" => return Ok(Exit::Passed),
                Ok(key) if key.trim() == "h" => {
                    if let Err(why) = self.hint(Some(name)) {
                        self.console.note(why);
                    }
                }
                Err(RecvTimeoutError::Disconnected) => thread::sleep(GLANCE),
                _ => {}
            }
        }
    }
}

/// When an exercise was saved last.
fn saved(chosen: &Chosen) -> Option<SystemTime> {
    chosen.files().filter_map(|path| fs::metadata(path).and_then(|file| file.modified()).ok()).max()
}
