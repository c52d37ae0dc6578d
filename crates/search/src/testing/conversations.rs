//! Golden conversations: scripts that move messages by hand, with the recorded answers of the nodes.
//!
//! A conversation is a text file. Lines that start in the first column are the script; [`sim::script`](faultlab_core::sim::script) lists its
//! verbs. The indented lines below each of them are the answers of the nodes:
//!
//! ```text
//! #! delivery = "at-most-once"
//! # The request is lost, and the client does not repeat it.
//! start server c1
//!   c1 writes Boot
//! op c1 echo 7
//!   c1 -> server Request { id: RequestId(1), text: 7 }
//! drop
//!   c1 -x server Request { id: RequestId(1), text: 7 } (dropped)
//! ```
//!
//! One test plays all conversations of a folder and compares the answers with the recorded ones:
//!
//! ```
//! use faultlab::against::lock::Lock;
//! use faultlab::testing::conversations::Conversations;
//!
//! // In a test: #[test] fn nodes_answer_as_recorded() {
//! Conversations::of(&Lock, "../patterns/consensus/src/lock/conversations").check();
//! // }
//! ```
//!
//! **To write one**, write the script only, and run the test with `FAULTLAB_CONVERSATIONS=overwrite` in the environment: it adds the
//! answers. After a change of the program the same command records them again. Read the difference before you commit it.
//!
//! **Settings** stand in lines that begin with `#!`. They are the part of a scenario file that follows `[config]`: first the pattern's
//! own settings, then, after `#! [workload]`, those of the workload, such as `#! clients = 1`. Nodes are those of
//! [`Pattern::cluster`], and operations are read by [`Pattern::read_op`].

mod difference;
mod settings;
#[cfg(test)]
mod tests;

use super::again;
use faultlab_core::actor::{Durable, Node, Protocol};
use faultlab_core::sim::script::{Script, Stage, VERBS};
use faultlab_scenario::Pattern;
use std::fs;
use std::marker::PhantomData;
use std::path::PathBuf;

/// How many conversations a failed test shows. One change can affect all of them in the same way.
const MOST_SHOWN: usize = 3;

/// The conversations in a folder, as a test.
pub struct Conversations<'p, T, S> {
    pattern: &'p T,
    folder: PathBuf,
    stage: S,
}

impl<'p, T: Pattern> Conversations<'p, T, Plain<T>> {
    /// All files of this folder that end in `.txt`. The path is relative to the package.
    pub fn of(pattern: &'p T, folder: impl Into<PathBuf>) -> Self {
        Self { pattern, folder: folder.into(), stage: Plain(PhantomData) }
    }
}

impl<'p, T: Pattern, S: Stage<T::Protocol>> Conversations<'p, T, S> {
    /// Shows messages, writes, answers and states as `stage` does, and lets it read operations.
    pub fn stage<R: Stage<T::Protocol>>(self, stage: R) -> Conversations<'p, T, R> {
        Conversations { pattern: self.pattern, folder: self.folder, stage }
    }

    /// Plays all conversations. With `FAULTLAB_CONVERSATIONS=overwrite` in the environment it records the answers, otherwise it compares them.
    ///
    /// # Panics
    /// If answers differ from the recorded ones, or if a script has a mistake. The message names files and lines.
    #[track_caller]
    pub fn check(&self) {
        let overwrite = std::env::var_os("FAULTLAB_CONVERSATIONS").is_some_and(|value| value == "overwrite");
        if let Err(report) = self.run(overwrite) {
            panic!("{report}");
        }
    }

    fn run(&self, overwrite: bool) -> Result<(), String> {
        let files = self.files()?;
        let (mut wrong, mut different) = (Vec::new(), Vec::new());
        for file in &files {
            let name = self.folder.join(file.file_name().unwrap_or_default()).display().to_string();
            let recorded = fs::read_to_string(file).map_err(|error| format!("{name}: {error}"))?;
            match self.play(&recorded) {
                Err((line, mistake)) => wrong.push(format!("{name}:{line}: {mistake}")),
                Ok(now) => match difference::between(&recorded, &now) {
                    Some(_) if overwrite => fs::write(file, now).map_err(|error| format!("{name}: {error}"))?,
                    Some(difference) => different.push(format!("{name}:{difference}")),
                    None => {}
                },
            }
        }
        report(&wrong, &different, files.len())
    }

    /// The files, by name.
    fn files(&self) -> Result<Vec<PathBuf>, String> {
        // Cargo says where the package is; without it the current folder serves.
        let package = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).unwrap_or_default();
        let folder = package.join(&self.folder);
        let entries = fs::read_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        let is_text = |path: &PathBuf| path.extension().is_some_and(|extension| extension == "txt");
        let mut files: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).filter(is_text).collect();
        files.sort();
        match files.is_empty() {
            true => Err(format!("{}: there is no conversation here, that is, no file *.txt", folder.display())),
            false => Ok(files),
        }
    }

    /// Plays the script of a text and returns it with the answers of today. A mistake comes with its line.
    fn play(&self, text: &str) -> Result<String, (usize, String)> {
        let (config, load) = settings::read(self.pattern, text)?;
        let nodes: Vec<_> = T::cluster(&config, &load).into_actors().collect();
        let (answers, script): (Vec<_>, Vec<_>) = text.lines().enumerate().partition(|(_, line)| is_answer(line));
        if let Some((index, line)) = answers.iter().find(|(_, line)| is_verb(line, &nodes)) {
            let cause = "an indented line is an answer, and answers are replaced; remove the spaces before the verb";
            return Err((index + 1, format!("`{}`: {cause}", line.trim())));
        }
        let stage = Checked::<T, S> { stage: &self.stage, config: &config };
        let lines: Vec<&str> = script.iter().map(|(_, line)| *line).collect();
        let played = Script::new(stage, nodes).answers(&lines.join("\n")).map_err(|(index, error)| {
            let (index, line) = script[index];
            (index + 1, format!("`{}`: {error}", line.trim_end()))
        })?;
        // Many editors remove spaces at the end of a line.
        Ok(played.lines().map(|line| line.trim_end().to_owned() + "\n").collect())
    }
}

/// Whether a line was recorded, and is no part of the script.
fn is_answer(line: &str) -> bool {
    line.starts_with(char::is_whitespace)
}

/// Whether a line begins with a verb, and not with the name of a node as answers do.
fn is_verb<A>(line: &str, nodes: &[(String, A)]) -> bool {
    let word = line.split_whitespace().next().unwrap_or_default();
    VERBS.contains(&word) && nodes.iter().all(|(name, _)| name != word)
}

/// The message of a failed test.
fn report(wrong: &[String], different: &[String], all: usize) -> Result<(), String> {
    let failed = wrong.len() + different.len();
    if failed == 0 {
        return Ok(());
    }
    let mut report = format!("{failed} of {all} conversations failed.\n");
    for shown in wrong.iter().chain(different).take(MOST_SHOWN) {
        report += &format!("\n{}\n", shown.trim_end());
    }
    if failed > MOST_SHOWN {
        report += &format!("\nThe other {} are not shown.\n", failed - MOST_SHOWN);
    }
    if !different.is_empty() {
        report +=
            &format!("\nIf the new answers are right, record them: FAULTLAB_CONVERSATIONS=overwrite {}\n", again());
    }
    Err(report)
}

/// Shows messages, writes and answers as `Debug` does, and states as [`Actor::show`](faultlab_core::actor::Actor::show) does.
pub struct Plain<T>(PhantomData<fn() -> T>);

impl<T: Pattern> Stage<T::Protocol> for Plain<T> {
    fn op(&self, text: &str) -> Result<<T::Protocol as Protocol>::Op, String> {
        T::read_op(text)
    }

    fn state(&self, node: &Node<T::Protocol>) -> String {
        let lines = node.actor().show(node.disk());
        match lines.is_empty() {
            true => format!("{:?}; disk: {:?}", node.actor(), node.disk()),
            false => lines.iter().map(|line| format!("{}: {}", line.label, line.value)).collect::<Vec<_>>().join("; "),
        }
    }
}

/// The stage of a conversation, which also refuses operations that the settings rule out.
struct Checked<'a, T: Pattern, S> {
    stage: &'a S,
    config: &'a T::Config,
}

impl<T: Pattern, S: Stage<T::Protocol>> Stage<T::Protocol> for Checked<'_, T, S> {
    fn op(&self, text: &str) -> Result<<T::Protocol as Protocol>::Op, String> {
        let op = self.stage.op(text)?;
        T::check_op(self.config, &op).map(|()| op)
    }

    fn message(&self, message: &T::Protocol) -> String {
        self.stage.message(message)
    }

    fn write(&self, write: &<<T::Protocol as Protocol>::Disk as Durable>::Write) -> String {
        self.stage.write(write)
    }

    fn answer(&self, ret: &<T::Protocol as Protocol>::Ret) -> String {
        self.stage.answer(ret)
    }

    fn state(&self, node: &Node<T::Protocol>) -> String {
        self.stage.state(node)
    }
}
