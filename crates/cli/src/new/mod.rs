//! `faultlab new`: a crate with an actor, a scenario and a property test that passes, a test [`against`] a pattern, or an [`application`].
//!
//! The files are those in `template/`, with the crate's name in place of `counter`. The folder is filled under a temporary name
//! and then gets its own, so that there is a whole crate or none.

mod against;
mod application;
mod dependency;

use super::files::{Batch, Place};
use super::output::{self, Failure};
use super::{Context, Exit};
use application::{Language, Template};
use dependency::Dependency;
use std::fs;
use std::path::{Path, PathBuf};

/// Create a crate with an example actor and its test, or an application to test
///
/// The crate is a new folder with that name. `cargo test` in it runs a thousand random fault schedules and more, and shrinks failures.
///
/// With --against the crate has a property test of one of the built-in patterns, such as Raft.
///
/// With --application the folder has a small service with a bug, its test and its scenario, in Go, Python, JavaScript or Rust.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The name of the new folder and crate, such as `my-store`
    name: String,

    /// Add settings, a planted bug and a scenario that shows it, as Faultlab's own patterns have them
    #[arg(long)]
    pattern: bool,

    /// Write a property test of this built-in pattern, in place of an actor
    #[arg(long, value_name = "PATTERN", conflicts_with_all = ["pattern", "application", "language"])]
    against: Option<String>,

    /// Write an ordinary service with a bug that a sweep finds, in place of an actor
    #[arg(long)]
    application: bool,

    /// The language of the application
    #[arg(long, ignore_case = true)]
    language: Option<Language>,

    /// The folder with the source of Faultlab that the crate is to use [default: what this command was built from]
    #[arg(long, value_name = "FOLDER", conflicts_with = "git")]
    path: Option<PathBuf>,

    /// The git repository of Faultlab that the crate is to use
    #[arg(long, value_name = "URL")]
    git: Option<String>,
}

/// A file of the crate, and what stands in it.
type File = (&'static str, &'static str);

const FILES: &[File] = &[
    ("Cargo.toml", include_str!("template/Cargo.toml.txt")),
    (".gitignore", "/target\n"),
    ("src/lib.rs", include_str!("template/lib.rs.txt")),
    ("src/main.rs", include_str!("main.rs.txt")),
    ("tests/properties.rs", include_str!("template/properties.rs.txt")),
    ("tests/restarts.toml", include_str!("template/restarts.toml")),
];

/// The same for a pattern with settings, bugs and a conversation.
const PATTERN: &[File] = &[
    ("Cargo.toml", include_str!("template/Cargo.toml.txt")),
    (".gitignore", "/target\n"),
    ("src/lib.rs", include_str!("pattern/lib.rs.txt")),
    ("src/main.rs", include_str!("main.rs.txt")),
    ("tests/properties.rs", include_str!("pattern/properties.rs.txt")),
    ("tests/count_copies.toml", include_str!("pattern/count_copies.toml")),
    (
        "tests/conversations/a-copy-of-a-request-adds-nothing.txt",
        include_str!("pattern/conversations/a-copy-of-a-request-adds-nothing.txt"),
    ),
];

/// What the macros of a pattern need besides.
const SCHEMARS: &str = "schemars = \"1.2\"\nserde = ";

/// The name in the template.
const EXAMPLE: &str = "counter";

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let name = &arguments.name;
    let language = language(arguments)?;
    let is_crate = language.is_none_or(|language| language == Language::Rust);
    if let Some(problem) = problem(name, is_crate) {
        let help = format!("letters, digits, - and _ make a name, such as {}", usable(name));
        let what = if is_crate { "a crate" } else { "an application" };
        return Err(Failure::input(format!("`{name}` cannot be the name of {what}: {problem}"), help));
    }
    if fs::symlink_metadata(name).is_ok() {
        let help = "choose another name, or take away what is there; nothing was changed";
        return Err(Failure::input(format!("there is a file or folder `{name}` already"), help));
    }
    let against = arguments.against.as_deref().map(|name| against::Template::of(cx, name)).transpose()?;
    let (mut files, commands, feature) = match (language.map(Template::of), against) {
        (Some(template), _) => (template.files(), template.commands(), Some("application")),
        (None, Some(template)) => (template.files(), vec!["cargo test"], Some(template.feature)),
        (None, None) => (actor_files(arguments.pattern), vec!["cargo test"], None),
    };
    if is_crate {
        let dependency = dependency(cx, arguments)?.text(feature);
        files.iter_mut().for_each(|(_, text)| *text = fill(text, name, &dependency));
    }
    write(cx, name, &files).map_err(|failure| {
        Failure::input(failure.message(), "go to a folder in which you may write, and where there is room")
    })?;
    output::result(&format!("Wrote {name}. Next:\n\n  cd {name}\n  {}\n", commands.join("\n  ")))?;
    if language.is_some() {
        output::result(
            "\nThe run passes, and the sweep finds a customer who is charged twice. README.md has the fix.\n",
        )?;
        if !faultlab_ptrace::CAN_SIMULATE {
            output::note(application::ELSEWHERE);
        }
    }
    Ok(Exit::Passed)
}

/// The language, if an application is wanted. Options that would have no effect are refused.
fn language(arguments: &Arguments) -> super::Result<Option<Language>> {
    let names_source = arguments.path.is_some() || arguments.git.is_some();
    let (message, help) = match (arguments.application, arguments.language) {
        (true, _) if arguments.pattern => (
            "--application and --pattern do not go together",
            "keep --application to test an ordinary program, or --pattern to write a protocol as Rust actors",
        ),
        (true, None) => ("an application needs a language", "add --language go, python, javascript or rust"),
        (false, Some(_)) => {
            ("only an application has a choice of language", "add --application, or leave --language out")
        }
        (true, Some(language)) if language != Language::Rust && names_source => {
            ("only a Rust crate depends on the source of Faultlab", "leave --path and --git out")
        }
        (_, language) => return Ok(language),
    };
    Err(Failure::input(message, help))
}

/// The paths and texts of a crate with an actor.
fn actor_files(is_pattern: bool) -> Vec<(&'static str, String)> {
    if is_pattern {
        PATTERN.iter().map(|&(path, text)| (path, text.replace("serde = ", SCHEMARS))).collect()
    } else {
        FILES.iter().map(|&(path, text)| (path, text.to_owned())).collect()
    }
}

/// Where the crate gets Faultlab from. A crate that could not be built is not written.
fn dependency(cx: &Context, arguments: &Arguments) -> super::Result<Dependency> {
    match (&arguments.git, &arguments.path) {
        (Some(url), _) => Ok(Dependency::Git(url.clone(), None)),
        (None, Some(folder)) => Dependency::at(folder).ok_or_else(|| {
            let message = format!("the source of Faultlab is not in {}", folder.display());
            Failure::input(message, "name the folder of a clone: the one with Faultlab's Cargo.toml and src/")
        }),
        (None, None) => Dependency::own(cx).ok_or_else(|| {
            let place = cx.build.source;
            let message = format!("the source that this command was built from is gone: it was in {place}");
            let help = "say where Faultlab is: --path FOLDER for a clone, or --git URL for its repository; nothing was written";
            Failure::input(message, help)
        }),
    }
}

/// Words that a crate cannot be called, because `use` would mean something else.
const TAKEN: [&str; 7] = ["faultlab", "std", "core", "alloc", "test", "proc-macro", "serde"];

/// Why the new folder cannot have this name.
fn problem(name: &str, is_crate: bool) -> Option<String> {
    let fits = |letter: char| letter.is_ascii_alphanumeric() || letter == '-' || letter == '_';
    if name.is_empty() {
        return Some("it is empty".into());
    }
    if let Some(letter) = name.chars().find(|letter| !fits(*letter)) {
        return Some(format!("`{}` is not allowed in it", letter.escape_debug()));
    }
    if !name.starts_with(|letter: char| letter.is_ascii_alphabetic()) {
        return Some("it does not begin with a letter".into());
    }
    if name.len() > 64 {
        return Some("it is longer than 64 letters".into());
    }
    let taken = is_crate && (TAKEN.contains(&name) || is_keyword(name));
    taken.then(|| "the word has a meaning of its own in Rust, or here".into())
}

/// Whether Rust reads the word as a part of its own language.
fn is_keyword(word: &str) -> bool {
    const KEYWORDS: &str = "abstract as async await become box break const continue crate do dyn else enum extern false final fn for \
        gen if impl in let loop macro match mod move mut override priv pub ref return self static struct super trait true try \
        type typeof unsafe unsized use virtual where while yield";
    KEYWORDS.split_whitespace().any(|keyword| keyword == word)
}

/// The nearest name that would do.
fn usable(name: &str) -> String {
    let allowed = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    let words: Vec<&str> = name.split(|letter| !allowed(letter)).filter(|word| !word.is_empty()).collect();
    let near = words.join("-").to_lowercase();
    let near: String = near.trim_start_matches(|letter: char| !letter.is_ascii_alphabetic()).chars().take(40).collect();
    if problem(&near, true).is_none() { near } else { "my-store".into() }
}

/// Writes the whole folder, or nothing.
fn write(cx: &Context, name: &str, files: &[(&str, String)]) -> super::Result<()> {
    let mut batch = Batch::at(cx, Path::new(name), Place::Working)?;
    files.iter().try_for_each(|(file, text)| batch.put(file, text))?;
    batch.finish()
}

/// The template's text for this crate.
fn fill(text: &str, name: &str, dependency: &str) -> String {
    text.replace(&format!("name = \"{EXAMPLE}\""), &format!("name = \"{name}\""))
        .replace(&format!("use {EXAMPLE}::"), &format!("use {}::", name.replace('-', "_")))
        .replace("DEPENDENCY", dependency)
}
