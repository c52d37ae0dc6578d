//! Where jobs are done: here, or in the program that holds an answer in Rust.

use super::{Chosen, Console, Lab, Result, rust, toolchain};
use crate::Lesson;
use crate::answer::{Job, Reply};
use crate::bridge::{self, Connection, Defect};
use crate::job::{Finding, Showing, Shown, Trial};
use crate::language::Language;
use crate::part::YOURS;

/// Runs jobs for one version of a lesson.
pub(super) struct Worker<'a> {
    lesson: &'static Lesson,
    console: &'a Console,
    /// The reader's answers in Rust.
    program: Option<rust::Program>,
    /// Those in other languages.
    connections: Vec<Connection>,
}

impl<'a> Lab<'a> {
    /// The worker that can run this version; compiles the reader's answers if necessary.
    pub(super) fn worker(&self, chosen: &Chosen, version: &str) -> Result<Worker<'a>> {
        let mut worker =
            Worker { lesson: chosen.lesson, console: self.console, program: None, connections: Vec::new() };
        if version != YOURS {
            return Ok(worker);
        }
        let sources = self.prepare(chosen)?;
        let in_rust = sources.iter().filter(|source| source.language == Language::Rust).count();
        if in_rust == sources.len() {
            worker.program = Some(self.build_rust(chosen, sources)?);
            return Ok(worker);
        }
        if in_rust > 0 {
            let places = self.places(chosen);
            return Err(format!("answers in Rust cannot run together with others ({places}): choose one `--language`"));
        }
        for (answer, source) in chosen.answers.iter().zip(sources) {
            let Some(part) = answer.lesson.part else { continue };
            let folder =
                self.root.join("out/lab").join(chosen.name()).join(source.language.name()).join(answer.lesson.name());
            let program = toolchain::launch(answer.lesson, &source, &answer.path, &folder)?;
            worker.connections.push(bridge::connect(part.interface(), source, program));
        }
        Ok(worker)
    }
}

impl Worker<'_> {
    /// Whether answers in other languages than Rust do its work.
    pub(super) fn has_hosts(&self) -> bool {
        !self.connections.is_empty()
    }

    pub(super) fn trial(&mut self, trial: Trial) -> Result<Finding> {
        let finding = self.silent_trial(trial);
        self.note_printed();
        finding
    }

    /// The same, where what the answers have printed waits for [`take_printed`](Self::take_printed).
    pub(super) fn silent_trial(&mut self, trial: Trial) -> Result<Finding> {
        match self.ask(&Job::Trial(trial))? {
            Ok(Reply::Finding(finding)) => Ok(finding),
            Ok(Reply::Shown(_)) => Err("the program answered something else".into()),
            Err(defect) => Finding::of(defect),
        }
    }

    pub(super) fn show(&mut self, showing: Showing) -> Result<Shown> {
        let reply = self.ask(&Job::Showing(showing));
        self.note_printed();
        match reply? {
            Ok(Reply::Shown(shown)) => Ok(shown),
            Ok(Reply::Finding(_)) => Err("the program answered something else".into()),
            Err(defect) => Err(defect.story),
        }
    }

    fn ask(&mut self, job: &Job) -> Result<std::result::Result<Reply, Defect>> {
        match &mut self.program {
            Some(program) => program.ask(job, self.console),
            None => job.run(self.lesson).map(Ok),
        }
    }

    /// The last lines that each answer in a host has printed.
    pub(super) fn take_printed(&self) -> Vec<String> {
        self.connections.iter().filter_map(Connection::take_printed).collect()
    }

    fn note_printed(&self) {
        self.take_printed().into_iter().for_each(|text| self.console.note(text));
    }
}
