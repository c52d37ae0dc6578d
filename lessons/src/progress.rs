//! What a reader has done: one small text file, one line a lesson.
//!
//! Lines of two copies may simply stand below each other, as after a merge: for each lesson the better counts.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// The file's name: in `exercises/`, or in `lessons/` of a clone.
pub(crate) const FILE: &str = "progress.txt";

/// How far a reader has come with a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default)]
pub struct Standing {
    /// Whether all checks passed once.
    pub passed: bool,
    /// How many different answers were checked.
    pub attempts: u32,
    /// How many hints were read.
    pub hints: u32,
    /// Whether the solution was read before the checks passed.
    pub gave_up: bool,
    /// The best grade, of 100.
    pub score: u32,
    /// The advice for what failed last; empty if nothing did. The first release wrote the name of the check.
    pub at: String,
    /// How many hints were read about it.
    pub step: usize,
    /// Tells the last answer from the next.
    pub answer: u64,
    /// The language of the answer that was checked last.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub language: String,
}

impl Standing {
    fn merge(&mut self, other: Self) {
        self.passed |= other.passed;
        self.attempts = self.attempts.max(other.attempts);
        self.hints = self.hints.max(other.hints);
        self.gave_up |= other.gave_up;
        self.score = self.score.max(other.score);
        self.at = other.at;
        self.step = other.step;
        self.answer = other.answer;
        self.language = other.language;
    }

    /// Counts an answer that was checked, if it is another than the last.
    pub fn tried(&mut self, text: &str) {
        let hash = fingerprint(text);
        if self.answer != hash {
            (self.answer, self.attempts) = (hash, self.attempts + 1);
        }
    }

    /// What fails now, by the name of the advice for it.
    pub fn stands_at(&mut self, advice: &str) {
        if self.at != advice {
            (self.at, self.step) = (advice.to_owned(), 0);
        }
    }
}

/// FNV-1a: it tells edits apart, nothing more. TOML has no numbers beyond 63 bits.
pub(crate) fn fingerprint(text: &str) -> u64 {
    let step = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    text.bytes().fold(0xcbf2_9ce4_8422_2325, step) >> 1
}

/// The file.
#[derive(Clone, Debug, Default)]
pub struct Progress {
    file: PathBuf,
    pub current: Option<String>,
    /// The language used last.
    pub language: Option<String>,
    /// The learning path that the reader follows.
    pub path: Option<String>,
    /// The language of the texts that the reader has asked for, unless it is English.
    pub(crate) lang: Option<String>,
    lessons: BTreeMap<String, Standing>,
}

impl Progress {
    /// Reads the file of this folder; there need not be one. Lines that make no sense, such as those of a conflict, are passed over.
    pub fn read(folder: &Path) -> io::Result<Self> {
        let file = folder.join(FILE);
        let text = match fs::read_to_string(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            text => text?,
        };
        let mut progress = Self { file, ..Self::default() };
        for line in text.lines() {
            let Ok(table) = line.parse::<toml::Table>() else { continue };
            for (name, value) in table {
                match (name.as_str(), value) {
                    ("current", toml::Value::String(lesson)) => progress.current = Some(lesson),
                    ("language", toml::Value::String(language)) => progress.language = Some(language),
                    ("lang", toml::Value::String(lang)) => progress.lang = Some(lang),
                    ("path", toml::Value::String(path)) => progress.path = Some(path),
                    (_, value) => {
                        if let Ok(standing) = value.try_into() {
                            progress.lessons.entry(name).or_default().merge(standing);
                        }
                    }
                }
            }
        }
        Ok(progress)
    }

    /// How far the reader is with a lesson.
    pub fn of(&self, lesson: &str) -> Standing {
        self.lessons.get(lesson).cloned().unwrap_or_default()
    }

    /// Changes it, and writes the file: whole or not at all.
    pub fn change(&mut self, lesson: &str, change: impl FnOnce(&mut Standing)) -> Result<(), String> {
        change(self.lessons.entry(lesson.to_owned()).or_default());
        self.save()
    }

    pub(crate) fn save(&self) -> Result<(), String> {
        crate::exercises::write(&self.file, &self.text())
    }

    fn text(&self) -> String {
        let mut text = "# Your progress, a line a lesson. Lines of two copies may stand below each other.\n".to_owned();
        let Self { current, language, lang, path, .. } = self;
        for (key, value) in [("current", current), ("language", language), ("lang", lang), ("path", path)] {
            if let Some(value) = value {
                text += &format!("{key} = {value:?}\n");
            }
        }
        for (name, standing) in &self.lessons {
            let value = toml::Value::try_from(standing).expect("a standing is plain data");
            text += &format!("{name} = {value}\n");
        }
        text
    }
}
