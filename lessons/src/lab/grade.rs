//! `grade`: checks answers under new seeds.

use super::chosen::Answer;
use super::{Chosen, Exit, Lab, Result, text};
use crate::exercises;
use crate::grade::Grade;
use crate::graph::Graph;
use crate::language::Language;
use crate::part::YOURS;
use faultlab_check::Verdict;
use faultlab_search::explore::parallel;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// What to grade, and how to say it.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The lessons; all of them if none is named
    lessons: Vec<String>,
    /// A line of JSON for each lesson
    #[arg(long, conflicts_with = "csv")]
    json: bool,
    /// A table for spreadsheets
    #[arg(long)]
    csv: bool,
    /// Grade another version: reference, naive, or another known mistake
    #[arg(long = "as", value_name = "VERSION", default_value = YOURS)]
    version: String,
}

impl Lab<'_> {
    pub(super) fn grade(&mut self, arguments: &Arguments) -> Result {
        let mut names = arguments.lessons.clone();
        if names.is_empty() {
            names.extend(Graph::read(self.files)?.lessons.iter().map(|folder| folder.name().to_owned()));
        }
        let chosen = names.iter().map(|name| self.choose(Some(name))).collect::<Result<Vec<_>>>()?;
        if arguments.version == YOURS {
            self.name_files(&chosen)?;
        }
        if arguments.csv {
            self.say("lesson,verdict,score,safety,liveness,cost,runs,note");
        }
        // Lessons do not depend on one another, so each core takes one. They are printed in their order.
        let lab = self.clone();
        let grade_one = |index: usize| grade(&lab, &chosen[index], &arguments.version);
        let mut worst = Exit::Passed;
        parallel::try_each(chosen.len(), parallel::cores(), &grade_one, &mut |index, grade| -> Result<()> {
            worst = worst.max(self.conclude(&chosen[index], &grade?, arguments)?);
            Ok(())
        })?;
        Ok(worst)
    }

    /// Says which files are graded, and which are not.
    ///
    /// # Errors
    /// If answers lie where the command runs and would be passed over, or if those of a folder above would be taken.
    fn name_files(&self, chosen: &[Chosen]) -> Result<()> {
        let (folder, own) = (self.root.join(exercises::FOLDER), self.here.join(exercises::FOLDER));
        if self.here != folder && exercises::has_answers(&self.here) {
            return Err(format!("the answers in this folder would not be graded: move them to {}", own.display()));
        }
        if ![&self.root, &folder, &self.root.join("lessons")].contains(&&self.here) {
            let (own, root) = (own.display(), self.root.display());
            return Err(format!(
                "there are no answers in {own}: put them there, or run this in {root} to grade those there"
            ));
        }
        let listed = |paths: BTreeSet<PathBuf>| {
            paths.iter().filter(|path| path.exists()).map(|path| self.shown(path)).collect::<Vec<_>>().join(", ")
        };
        let taken: BTreeSet<PathBuf> = chosen.iter().flat_map(Chosen::files).cloned().collect();
        let lessons = chosen.iter().flat_map(|chosen| chosen.lesson.exercises());
        let all = lessons.flat_map(|lesson| Language::ALL.map(|language| self.exercises.path(lesson, language)));
        let others = listed(all.filter(|path| !taken.contains(path)).collect());
        let taken = listed(taken);
        if !taken.is_empty() {
            self.console.note(self.fill("Grading {1}", &[&taken]));
        }
        if !others.is_empty() {
            self.console.note(self.fill("Not graded: {1}. `--language` chooses among them.", &[&others]));
        }
        Ok(())
    }

    /// Notes the grade of a lesson and prints it.
    fn conclude(&mut self, chosen: &Chosen, grade: &Grade, arguments: &Arguments) -> Result {
        if arguments.version == YOURS {
            self.note_aside(chosen, |standing| standing.score = standing.score.max(grade.score))?;
        }
        self.say(grade.line(arguments));
        Ok(match grade.verdict {
            Verdict::Pass => Exit::Passed,
            Verdict::Fail => Exit::Failed,
            Verdict::Unknown => Exit::Unknown,
        })
    }
}

fn grade(lab: &Lab<'_>, chosen: &Chosen, version: &str) -> Result<Grade> {
    if version != YOURS {
        return grade_version(lab, chosen, version);
    }
    // A new file would be made and graded in the place of a missing one.
    let is_missing = |answer: &&Answer| !answer.path.exists() && lab.exercises.earlier(answer.lesson).is_none();
    let missing = chosen.answers.iter().find(is_missing);
    let mut planned = lab.choose(Some(chosen.name()))?;
    let ready = match missing {
        Some(answer) => Err(format!("there is no answer: {} is missing", lab.shown(&answer.path))),
        None if chosen.answers.is_empty() => {
            let names: Vec<&str> = chosen.lesson.exercises().iter().map(|lesson| lesson.name()).collect();
            Err(format!("there is no answer: {}/ needs a file for {}", exercises::FOLDER, names.join(", ")))
        }
        None => lab.follow_plan(&mut planned),
    };
    let mut grade = ready.map_or_else(|why| Ok(failed(chosen, &why)), |()| grade_version(lab, &planned, YOURS))?;
    grade.files = chosen.files().filter(|path| path.exists()).map(|path| lab.shown(path)).collect();
    Ok(grade)
}

fn failed(chosen: &Chosen, why: &str) -> Grade {
    let mut grade = Grade::new(chosen.name());
    grade.spoil(Verdict::Fail, why);
    grade
}

fn grade_version(lab: &Lab<'_>, chosen: &Chosen, version: &str) -> Result<Grade> {
    match lab.worker(chosen, version) {
        Ok(worker) if worker.has_hosts() => {
            // It has compiled the answer for the others.
            drop(worker);
            grade_side_by_side(lab, chosen, version)
        }
        Ok(mut worker) => chosen.grade(version, |trial| worker.trial(trial)),
        Err(why) => Ok(failed(chosen, &why)),
    }
}

/// A host answers one call at a time. So each check gets a host of its own, and the checks share the cores.
fn grade_side_by_side(lab: &Lab<'_>, chosen: &Chosen, version: &str) -> Result<Grade> {
    let trials = chosen.hidden_trials(version)?;
    let try_one = |index: usize| match lab.worker(chosen, version) {
        Ok(mut worker) => (worker.silent_trial(trials[index].clone()), worker.take_printed()),
        Err(why) => (Err(why), Vec::new()),
    };
    let mut results = parallel::map(trials.len(), parallel::cores(), try_one).into_iter();
    chosen.grade(version, |_| {
        let (finding, printed) = results.next().expect("each check has a trial");
        printed.into_iter().for_each(|text| lab.console.note(text));
        finding
    })
}

impl Grade {
    fn line(&self, arguments: &Arguments) -> String {
        let Self { lesson, score, runs, .. } = self;
        let (word, note) = (self.verdict.word(), self.note.as_deref().unwrap_or_default());
        let parts = [self.safety, self.liveness, self.cost].map(|[passed, all]| format!("{passed}/{all}"));
        if arguments.json {
            return serde_json::to_string(self).expect("a grade is plain data");
        }
        if arguments.csv {
            return format!("{lesson},{word},{score},{},{runs},\"{}\"", parts.join(","), note.replace('"', "\"\""));
        }
        let verdict = if self.verdict == Verdict::Pass { text::good(word) } else { text::bad(word) };
        let [safety, liveness, cost] = parts;
        format!("{lesson:<18} {verdict} {score:>3} of 100   safety {safety}  liveness {liveness}  cost {cost}  {note}")
            .trim_end()
            .to_owned()
    }
}
