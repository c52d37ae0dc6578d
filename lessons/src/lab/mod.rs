//! What the reader talks to: `faultlab lab`, one file a group of commands.
//!
//! The lab shows one failing thing at a time. It never judges by itself: a [`job`](crate::job) finds out what a version of a part does.
#![allow(clippy::disallowed_types, reason = "the lab may look at the wall clock to see whether a file was saved")]

mod check;
mod child;
mod chosen;
mod experiment;
mod grade;
mod handout;
mod help;
mod list;
mod plan;
mod process;
mod quiz;
mod rust;
mod show;
mod start;
mod text;
mod together;
mod toolchain;
mod worker;

pub use text::Console;
pub use toolchain::launch;

use crate::exercises::{self, Exercises};
use crate::folder::Files;
use crate::language::Language;
use crate::progress::{self, Progress, Standing};
use chosen::Chosen;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use faultlab_render::text::{Dictionary, Locale};
use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// Learn distributed systems by writing what is missing, and seeing it break.
///
/// If no lesson is named, it is the one begun last.
#[derive(Parser)]
#[command(name = "lab", version, max_term_width = 100, no_binary_name = true)]
struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
    /// The language of your answer; the lab remembers it
    #[arg(long, global = true, value_enum, ignore_case = true)]
    language: Option<Language>,
    /// The language of the texts and hints: `en` or `zh-CN`; the lab remembers it [default: the variable FAULTLAB_LANG, or `en`]
    #[arg(long, global = true, value_name = "LANG", value_parser = locale)]
    lang: Option<Locale>,
}

/// `--lang go` is an easy mistake.
fn locale(tag: &str) -> Result<Locale> {
    tag.parse().map_err(|cure| format!("{cure}; the language of your answer is `--language`"))
}

const AFTER_HELP: &str = "Begin with:\n  faultlab lab start warm-up --language python\n\n\
    Exit codes: 0 all passed, 1 a check failed, 2 bad input or an answer that does not compile, 4 unknown: a limit was reached";

#[derive(Subcommand)]
enum Command {
    /// The lessons, and how far you are (the default)
    List {
        /// Follow this learning path from now on, or `all`
        path: Option<String>,
    },
    /// Begin a lesson: its story, what to write, and the first thing that fails
    Start {
        /// A lesson, or a learning path for its next lesson
        lesson: String,
    },
    /// Compile your answer and run the checks up to the first that fails
    Check { lesson: Option<String> },
    /// Check whenever the file is saved
    Watch { lesson: Option<String> },
    /// Run a scenario of a lesson and look at it: with your answer, or another version
    Run(show::Arguments),
    /// The next hint for the check that fails
    Hint { lesson: Option<String> },
    /// The answer, once yours has passed
    Solution {
        lesson: Option<String>,
        /// Read it without having passed
        #[arg(long)]
        give_up: bool,
    },
    /// Questions whose answers the simulator computes
    Quiz { lesson: Option<String> },
    /// Turn one number and watch another, beside what a formula says
    Experiment { lesson: Option<String> },
    /// Your election, log and commitment in one cluster: check it, and look at it
    Together,
    /// How the lessons depend on each other, and the learning paths through them
    Graph {
        /// Draw it into this SVG file
        #[arg(long, value_name = "FILE")]
        svg: Option<PathBuf>,
    },
    /// Put the exercise back as it was; what you wrote is kept beside it
    Reset {
        lesson: Option<String>,
        /// Do not ask
        #[arg(long)]
        yes: bool,
    },
    /// Judge answers under seeds that you have not seen; all lessons if none is named
    Grade(grade::Arguments),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Exit {
    Passed = 0,
    Unknown = 4,
    Failed = 1,
    BadInput = 2,
}

/// The error is what keeps a command from doing its work, in a sentence or two.
type Result<T = Exit> = std::result::Result<T, String>;

/// Runs the lab with the words after `lab`, in the current folder. Returns the exit code.
pub fn run(words: impl IntoIterator<Item = OsString>, files: &Files, console: &Console) -> u8 {
    let here = env::current_dir().unwrap_or_default();
    run_in(&here, words, files, console)
}

/// The same in another folder.
pub fn run_in(folder: &Path, words: impl IntoIterator<Item = OsString>, files: &Files, console: &Console) -> u8 {
    let command = Arguments::command().bin_name(console.command).after_help(console.respell(AFTER_HELP));
    let arguments = match command.try_get_matches_from(words).and_then(|it| Arguments::from_arg_matches(&it)) {
        Ok(arguments) => arguments,
        Err(error) => {
            let _ = error.print();
            return error.exit_code() as u8;
        }
    };
    let lab = Lab::open(folder, files, console, &arguments);
    let ended = lab.and_then(|mut lab| lab.run(arguments.command.unwrap_or(Command::List { path: None })));
    let exit = ended.unwrap_or_else(|why| {
        console.note(format!("{} {}", text::bad("error:"), why.trim_end()));
        Exit::BadInput
    });
    exit as u8
}

/// Where the reader works, and how far the reader is.
#[derive(Clone)]
struct Lab<'a> {
    /// Where the command runs.
    here: PathBuf,
    /// The folder with `exercises/`.
    root: PathBuf,
    files: &'a Files,
    console: &'a Console,
    exercises: Exercises,
    progress: Progress,
    /// What `--language` says.
    language: Option<Language>,
    /// Translates into the language that the reader reads.
    dictionary: Dictionary,
}

/// Whether a folder is a clone of Faultlab, which answers in Rust need.
fn is_clone(folder: &Path) -> bool {
    folder.join("lessons/start/Cargo.toml").is_file()
}

impl<'a> Lab<'a> {
    /// The reader works in the nearest folder that is a clone, or has progress or answers. If there is none, work begins here.
    fn open(here: &Path, files: &'a Files, console: &'a Console, arguments: &Arguments) -> Result<Self> {
        let is_root = |folder: &&Path| {
            let own = folder.join(exercises::FOLDER);
            is_clone(folder) || own.join(progress::FILE).is_file() || exercises::has_answers(&own)
        };
        let root = here.ancestors().find(is_root).unwrap_or(here).to_path_buf();
        let progress = Progress::read(&root.join(if is_clone(&root) { "lessons" } else { exercises::FOLDER }));
        let mut progress = progress.map_err(|error| format!("your progress cannot be read: {error}"))?;
        if let Some(locale) = arguments.lang {
            progress.lang = (locale == Locale::Chinese).then(|| "zh-CN".to_owned());
        }
        let remembered = progress.lang.as_deref().and_then(|tag| tag.parse().ok()).unwrap_or_default();
        let dictionary = match Locale::chosen_or(arguments.lang, remembered)? {
            Locale::Chinese => Dictionary::read((console.chinese)().iter().map(String::as_str)),
            _ => Dictionary::default(),
        };
        let exercises = Exercises::new(&root, files).translated_by(dictionary.clone());
        let language = arguments.language;
        Ok(Self { here: here.to_path_buf(), root, files, console, exercises, progress, language, dictionary })
    }

    fn run(&mut self, command: Command) -> Result {
        match command {
            Command::List { path } => self.list(path.as_deref()),
            Command::Start { lesson } => self.start(&lesson),
            Command::Check { lesson } => self.check(lesson.as_deref()),
            Command::Watch { lesson } => self.watch(lesson.as_deref()),
            Command::Run(arguments) => self.show(&arguments),
            Command::Hint { lesson } => self.hint(lesson.as_deref()),
            Command::Solution { lesson, give_up } => self.solution(lesson.as_deref(), give_up),
            Command::Quiz { lesson } => self.quiz(lesson.as_deref()),
            Command::Experiment { lesson } => self.experiment(lesson.as_deref()),
            Command::Together => self.together(),
            Command::Graph { svg } => self.graph(svg.as_deref()),
            Command::Reset { lesson, yes } => self.reset(lesson.as_deref(), yes),
            Command::Grade(arguments) => self.grade(&arguments),
        }
    }

    fn say(&self, text: impl AsRef<str>) {
        self.console.say(text);
    }

    /// A text in the language that the reader reads.
    fn tr(&self, text: &str) -> String {
        self.dictionary.tr(text)
    }

    /// The same for a sentence with parts: `{1}` is the first.
    fn fill(&self, text: &str, parts: &[&str]) -> String {
        self.dictionary.fill(text, parts)
    }

    /// A text of a lesson, translated, and with the names that the answer's language has.
    fn worded(&self, chosen: &Chosen, text: &str) -> String {
        chosen.respell(&self.tr(text))
    }

    /// Notes something about the lesson that the reader works on.
    fn note(&mut self, chosen: &Chosen, change: impl FnOnce(&mut Standing)) -> Result<()> {
        self.progress.current = Some(chosen.name().to_owned());
        let language = chosen.language().map(|language| language.name().to_owned());
        self.progress.language = language.clone().or(self.progress.language.take());
        let language = language.filter(|_| chosen.answers.iter().all(|it| Some(it.language) == chosen.language()));
        self.note_aside(chosen, |standing| {
            standing.language = language.unwrap_or_default();
            change(standing);
        })
    }

    /// Notes something about a lesson, while the reader works on another one.
    fn note_aside(&mut self, chosen: &Chosen, change: impl FnOnce(&mut Standing)) -> Result<()> {
        self.progress.change(chosen.name(), change)
    }

    /// A path as seen from where the command runs.
    fn shown(&self, path: &Path) -> String {
        path.strip_prefix(&self.here).unwrap_or(path).display().to_string()
    }

    /// Where the page of a run is written.
    fn page(&self, chosen: &Chosen, name: &str) -> PathBuf {
        self.here.join("out/lab").join(chosen.name()).join(name)
    }
}
