//! Where readers write: `exercises/`, in the folder where they work. In a clone git does not track it, so a new version of Faultlab never
//! touches what was written there.
//!
//! Each exercise is one file, such as `exercises/ping.go`. For an answer in Rust the lab makes a program in `lessons/examples/`, where
//! cargo finds it without being told.

use crate::folder::Files;
use crate::language::{GO_MODULE, Language};
use crate::{ALL, Lesson, migrate, region};
use faultlab_render::text::Dictionary;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

pub(crate) const FOLDER: &str = "exercises";

/// What readers have written.
#[derive(Clone, Debug)]
pub struct Exercises {
    root: PathBuf,
    files: Files,
    /// Translates the comments of new files.
    dictionary: Dictionary,
}

/// Whether a folder has a file with the name of an answer.
pub(crate) fn has_answers(folder: &Path) -> bool {
    let is_there =
        |lesson: &Lesson, language: Language| folder.join(lesson.name()).with_extension(language.extension()).is_file();
    ALL.iter().any(|lesson| Language::ALL.into_iter().any(|language| is_there(lesson, language)))
}

impl Exercises {
    /// Those of a reader who works in this folder.
    pub fn new(root: &Path, files: &Files) -> Self {
        Self { root: root.to_path_buf(), files: files.clone(), dictionary: Dictionary::default() }
    }

    pub(crate) fn translated_by(self, dictionary: Dictionary) -> Self {
        Self { dictionary, ..self }
    }

    /// The file of a lesson's exercise.
    pub fn path(&self, lesson: &Lesson, language: Language) -> PathBuf {
        self.root.join(FOLDER).join(lesson.name()).with_extension(language.extension())
    }

    /// Makes the file of an exercise, unless it is there.
    pub fn prepare(&self, lesson: &Lesson, language: Language) -> Result<PathBuf, String> {
        let path = self.path(lesson, language);
        if language == Language::Go && !path.exists() {
            create(&path.with_file_name("go.mod"), || Ok(GO_MODULE.into()))?;
        }
        let earlier = || self.earlier(lesson).filter(|_| language == Language::Rust);
        create(&path, || earlier().map_or_else(|| self.fresh(lesson, language), Ok))?;
        Ok(path)
    }

    /// Whether the file of an exercise differs from a new one.
    pub(crate) fn is_written(&self, lesson: &Lesson, language: Language) -> bool {
        fs::read_to_string(self.path(lesson, language)).is_ok_and(|text| Ok(text) != self.fresh(lesson, language))
    }

    /// What a lesson leaves to its reader.
    pub fn fresh(&self, lesson: &Lesson, language: Language) -> Result<String, String> {
        match language.translated_stub(lesson, &self.dictionary) {
            Some(stub) => Ok(stub.text()),
            None => Ok(region::exercise(&self.files.text(&format!("{}/reference.rs", lesson.module()))?)),
        }
    }

    /// What a reader of the first release wrote in the lesson's folder.
    pub fn earlier(&self, lesson: &Lesson) -> Option<String> {
        migrate::answer(&self.root, lesson.name())
    }

    /// Makes the program that holds the answers in Rust which a lesson runs.
    pub(crate) fn prepare_program(&self, lesson: &Lesson) -> Result<(), String> {
        let mut text = format!("//! The program for the lesson {}. The lab makes this file.\n\n", lesson.name());
        text += "#[allow(unused_extern_crates)]\nextern crate faultlab_lessons as faultlab;\n\n";
        let mut install = String::new();
        for exercise in lesson.exercises() {
            let (name, module) = (exercise.name(), exercise.module());
            text += &format!("#[path = \"../../{FOLDER}/{name}.rs\"]\nmod {module};\n");
            install += &format!("    faultlab_lessons::{module}::PART.install(&{module}::Answer);\n");
        }
        let main = format!("    faultlab_lessons::answer::main(&faultlab_lessons::{}::LESSON)", lesson.module());
        text += &format!("\nfn main() -> std::process::ExitCode {{\n{install}{main}\n}}\n");
        update(&self.root.join("lessons/examples").join(lesson.name()).with_extension("rs"), &text)
    }
}

/// Writes a file whole or not at all, and its folder if necessary. The error names the file.
pub(crate) fn write(path: &Path, text: &str) -> Result<(), String> {
    // Two lessons that are graded at once may prepare the same exercise.
    let new = path.with_extension(format!("{:?}.new", std::thread::current().id()));
    let written = || -> io::Result<()> {
        fs::create_dir_all(path.parent().unwrap_or(path))?;
        fs::write(&new, text)?;
        fs::rename(&new, path)
    };
    written().map_err(|error| {
        let _ = fs::remove_file(&new);
        format!("{} cannot be written: {error}", path.display())
    })
}

/// The same for a file that the reader may edit: one that exists stays as it is.
pub(crate) fn create(path: &Path, text: impl FnOnce() -> Result<String, String>) -> Result<(), String> {
    if path.symlink_metadata().is_ok() { Ok(()) } else { write(path, &text()?) }
}

/// As [`write`], but a file that has this text already keeps its time.
pub(crate) fn update(path: &Path, text: &str) -> Result<(), String> {
    if fs::read_to_string(path).is_ok_and(|old| old == text) { Ok(()) } else { write(path, text) }
}
