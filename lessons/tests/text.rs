//! The lessons' texts tell the truth: each command in a `console` block prints what stands below it.
//!
//! A comment such as `<!-- world.rs: part -->` stands above a copy of the code between `ANCHOR: part` and `ANCHOR_END: part`, so that
//! the text is complete wherever it is read.
//!
//! After a change, `TEXTS=overwrite cargo test --profile thorough -p faultlab-lessons --test text` writes outputs and code anew; read the difference.

mod common;

use std::path::Path;
use std::process::Command;

const PROMPT: &str = "$ cargo lab ";

/// What a command prints, behind the code with which it exits unless that is 0.
fn run(arguments: &str, folder: &Path) -> String {
    let mut command = Command::new(common::program("lab"));
    command.args(arguments.split_whitespace()).current_dir(folder).env("NO_COLOR", "1");
    let ran = command.output().unwrap();
    let code = ran.status.code().unwrap_or(-1);
    let code = if code == 0 { String::new() } else { format!("? {code}\n") };
    code + String::from_utf8_lossy(&ran.stdout).trim_end() + "\n"
}

/// The code that a comment names, relative to the lesson: `<!-- FILE: ANCHOR -->`.
fn code(comment: &str, lesson: &Path) -> Option<String> {
    let (file, anchor) = comment.strip_prefix("<!-- ")?.strip_suffix(" -->")?.split_once(": ")?;
    let source = std::fs::read_to_string(lesson.join(file)).unwrap_or_else(|error| panic!("{file}: {error}"));
    let (begin, end) = (format!("// ANCHOR: {anchor}\n"), format!("// ANCHOR_END: {anchor}\n"));
    let marked = source.split_once(&begin).and_then(|(_, rest)| rest.split_once(&end));
    Some(marked.unwrap_or_else(|| panic!("{file} has no anchor {anchor}")).0.to_owned())
}

/// The text with all code and the output of every command as they are now.
fn fresh(text: &str, lesson: &Path, folder: &Path) -> String {
    let mut out = String::new();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        out += &format!("{line}\n");
        if let Some(code) = code(line, lesson) {
            out += &format!("{}\n{code}```\n", lines.next().unwrap_or_default());
            lines.by_ref().find(|line| *line == "```").expect("a block ends");
        }
        if line != "```console" {
            continue;
        }
        let command = lines.next().unwrap_or_default();
        let arguments =
            command.strip_prefix(PROMPT).unwrap_or_else(|| panic!("`{command}` does not begin with `{PROMPT}`"));
        out += &format!("{command}\n{}```\n", run(arguments, folder));
        lines.by_ref().find(|line| *line == "```").expect("a block ends");
    }
    out
}

#[test]
fn commands_print_what_the_texts_say() {
    // Runs leave pages where they are made.
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    for lesson in faultlab_lessons::ALL {
        let home = Path::new(env!("CARGO_MANIFEST_DIR")).join(lesson.folder);
        let path = home.join("lesson.md");
        let text = std::fs::read_to_string(&path).unwrap();
        let fresh = fresh(&text, &home, folder);
        if std::env::var_os("TEXTS").is_some_and(|value| value == "overwrite") {
            std::fs::write(&path, &fresh).unwrap();
            continue;
        }
        let differs = text.lines().zip(fresh.lines()).enumerate().find(|(_, (said, is))| said != is);
        let told = differs.map(|(place, (said, is))| format!("line {}\n  says {said}\n  is   {is}", place + 1));
        assert!(text == fresh, "{}: {}", path.display(), told.unwrap_or_else(|| "another length".into()));
    }
}
