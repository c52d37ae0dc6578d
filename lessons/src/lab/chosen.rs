//! Which lesson a command means, and in which language.

use super::{Lab, Result, is_clone};
use crate::bridge::Source;
use crate::exercises::FOLDER;
use crate::folder::Folder;
use crate::language::Language;
use crate::{ALL, Lesson};
use faultlab_scenario::read_text;
use std::fs;
use std::ops::Deref;
use std::path::PathBuf;

/// A lesson, and the reader's files for it.
pub(super) struct Chosen {
    pub(super) folder: Folder,
    /// One for each exercise that it runs. Empty until the reader has chosen a language.
    pub(super) answers: Vec<Answer>,
    /// The file in which the reader chooses the defences of a project. It may not exist.
    pub(super) plan: Option<PathBuf>,
}

/// The file of an exercise. It may not exist yet.
pub(super) struct Answer {
    pub(super) lesson: &'static Lesson,
    pub(super) language: Language,
    pub(super) path: PathBuf,
}

impl Deref for Chosen {
    type Target = Folder;

    fn deref(&self) -> &Folder {
        &self.folder
    }
}

impl Chosen {
    /// The reader's files for it.
    pub(super) fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.plan.iter().filter(|plan| plan.exists()).chain(self.answers.iter().map(|answer| &answer.path))
    }

    /// The language of its first answer.
    pub(super) fn language(&self) -> Option<Language> {
        self.answers.first().map(|answer| answer.language)
    }

    /// A text of the lesson, with the names that the reader's language has.
    pub(super) fn respell(&self, text: &str) -> String {
        self.respell_in(self.language().unwrap_or(Language::Rust), text)
    }
}

impl Lab<'_> {
    /// The lesson of this name; the one begun last if none is named, or else the next one.
    pub(super) fn choose(&self, named: Option<&str>) -> Result<Chosen> {
        let lesson = match named.or(self.progress.current.as_deref()) {
            Some(name) => Lesson::named(name).ok_or_else(|| {
                let all: Vec<&str> = ALL.iter().map(|lesson| lesson.name()).collect();
                format!("there is no lesson `{name}`: choose one of {}", all.join(", "))
            })?,
            None => self.next()?.unwrap_or(ALL[0]),
        };
        // A lesson that runs the answers of others keeps the language that it was begun in, if they all exist in that.
        let has_all = |language: &Language| {
            lesson.part.is_none() && lesson.exercises().iter().all(|it| self.exercises.path(it, *language).exists())
        };
        let common = Language::named(&self.progress.of(lesson.name()).language).filter(has_all);
        let answer = |lesson| {
            let language = self.language.or(common).or_else(|| self.language_of(lesson))?;
            Some(Answer { lesson, language, path: self.exercises.path(lesson, language) })
        };
        let answers = lesson.exercises().into_iter().map(answer).collect::<Option<_>>().unwrap_or_default();
        let folder = Folder::open(self.files, lesson)?;
        let plan =
            folder.syllabus.plan.as_ref().map(|_| self.root.join(FOLDER).join(lesson.name()).with_extension("toml"));
        Ok(Chosen { folder, answers, plan })
    }

    /// `--language`, or that of the answer that is there, or the one used last.
    fn language_of(&self, lesson: &Lesson) -> Option<Language> {
        let noted = Language::named(&self.progress.of(lesson.name()).language);
        let saved = |language| fs::metadata(self.exercises.path(lesson, language)).and_then(|it| it.modified()).ok();
        let present = Language::ALL.into_iter().filter(|language| saved(*language).is_some());
        let present = present.max_by_key(|language| {
            (Some(*language) == noted, self.exercises.is_written(lesson, *language), saved(*language))
        });
        let earlier = || self.exercises.earlier(lesson).map(|_| Language::Rust);
        let last = self.progress.language.as_deref().and_then(Language::named);
        self.language.or(present).or_else(earlier).or(noted).or(last).or(is_clone(&self.root).then_some(Language::Rust))
    }

    /// Makes the reader's files for a lesson that are not there yet, and reads them.
    pub(super) fn prepare(&self, chosen: &Chosen) -> Result<Vec<Source>> {
        let others = format!("`faultlab lab start {} --language go`, or java, python or javascript", chosen.name());
        if chosen.answers.is_empty() {
            return Err(format!("choose a language first: {others}"));
        }
        let read = |answer: &Answer| {
            if answer.language == Language::Rust && !is_clone(&self.root) {
                return Err(format!(
                    "answers in Rust are compiled in a clone of Faultlab: run this there, or use {others}"
                ));
            }
            let path = self.exercises.prepare(answer.lesson, answer.language)?;
            let text = read_text(&path).map_err(|error| format!("{} cannot be read: {error}", self.shown(&path)))?;
            Ok(Source::new(answer.language, self.shown(&path), text))
        };
        chosen.answers.iter().map(read).collect()
    }

    /// The files that the reader edits.
    pub(super) fn places(&self, chosen: &Chosen) -> String {
        chosen.files().map(|path| self.shown(path)).collect::<Vec<_>>().join(", ")
    }
}
