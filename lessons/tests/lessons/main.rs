//! The tests of the course. `LESSON=name` limits them to one lesson, and `TEXTS=overwrite` writes generated texts and pictures anew.
#![allow(clippy::disallowed_methods, reason = "tests are chosen by the environment")]

mod answers;
mod compiled;
mod feedback;
mod languages;
mod parts;
mod progress;
mod promises;
mod text;

use faultlab_lessons::folder::{Files, Folder};
use faultlab_lessons::lab::{self, Console};
use faultlab_lessons::{ALL, Lesson};
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The folder `lessons`.
fn home() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn files() -> Files {
    Files::At(home().join("course"))
}

fn open(lesson: &str) -> Folder {
    let lesson = Lesson::named(lesson).unwrap_or_else(|| panic!("there is no lesson {lesson}"));
    Folder::open(&files(), lesson).unwrap_or_else(|error| panic!("{error}"))
}

/// The lesson that `LESSON` names, if it does.
fn only() -> Option<String> {
    env::var("LESSON").ok()
}

/// The lessons to test.
fn lessons() -> Vec<Folder> {
    only().map_or_else(|| ALL.iter().map(|lesson| open(lesson.name())).collect(), |name| vec![open(&name)])
}

/// Those of them with an exercise of their own.
fn exercises() -> Vec<Folder> {
    lessons().into_iter().filter(|folder| folder.lesson.part.is_some()).collect()
}

/// An empty folder in which a reader has begun to work, so that the lab does not take it for a part of the clone.
fn workplace(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("lab").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(folder.join("exercises")).unwrap();
    fs::write(folder.join("exercises/progress.txt"), "").unwrap();
    folder
}

/// Runs the lab in a folder. Returns its exit code, its standard output and its standard error.
fn lab(folder: &Path, command: &str) -> (u8, String, String) {
    let console = Console::kept();
    let code = lab::run_in(folder, command.split_whitespace().map(Into::into), &files(), &console);
    let [output, notes] = console.into_output();
    (code, output, notes)
}

/// Demands that a generated file is up to date, or writes it.
fn assert_fresh(path: &Path, fresh: &str) {
    let text = fs::read_to_string(path).unwrap_or_default();
    if env::var("TEXTS").is_ok_and(|value| value == "overwrite") && text != fresh {
        return fs::write(path, fresh).unwrap();
    }
    let differs = text.lines().zip(fresh.lines()).enumerate().find(|(_, (said, is))| said != is);
    let told = differs.map(|(place, (said, is))| format!("line {}\n  says {said}\n  is   {is}", place + 1));
    assert!(text == fresh, "{} is stale (TEXTS=overwrite): {}", path.display(), told.unwrap_or_default());
}
