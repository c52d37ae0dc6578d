//! `cargo lab`: the lab of a clone. It reads the lessons' files anew at each start.

use faultlab_lessons::folder::Files;
use faultlab_lessons::lab::{self, Console};
use std::fs;
use std::path::Path;
use std::process::ExitCode;

fn main() -> ExitCode {
    // Cargo tells a command of its own by what name it was called.
    let words = std::env::args_os().enumerate().skip(1).filter(|(place, word)| *place != 1 || word != "lab");
    let files = Files::At(Path::new(env!("CARGO_MANIFEST_DIR")).join("course"));
    lab::run(words.map(|(_, word)| word), &files, &Console::new("cargo lab").with_chinese(chinese)).into()
}

/// The gettext files of the clone.
fn chinese() -> Vec<String> {
    let mut folders = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("../book/po/zh-CN")];
    let mut texts = Vec::new();
    while let Some(folder) = folders.pop() {
        for path in fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()) {
            if path.is_dir() {
                folders.push(path);
            } else {
                texts.extend(fs::read_to_string(path));
            }
        }
    }
    texts
}
