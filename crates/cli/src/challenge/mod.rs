//! `faultlab challenge`: change the settings of a scenario until it passes.
//!
//! The reader's answer is the file `NAME.toml` in the present folder. Nothing else is stored: its first line remembers `--lang`.

mod screens;

use super::output::{self, Failure};
use super::{Context, Exit, files};
use faultlab_ops::api::challenge::{Challenge, Grade};
use faultlab_ops::api::json;
use faultlab_render::text::{Dictionary, Locale};
use faultlab_scenario::{MOST_BYTES, ScenarioError, help_for};
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

/// Solve short challenges without code: change the settings until a scenario passes
///
/// `start` writes a scenario into the present folder. Edit it, look at it with `faultlab run`, and have it graded with `check`.
/// Only the settings that the challenge names may change, and the grade comes from seeds that you have not seen.
#[derive(clap::Args)]
#[command(after_help = "Example:\n  \
    faultlab challenge start checkout-timeout\n  \
    faultlab challenge check")]
pub(super) struct Arguments {
    #[command(subcommand)]
    action: Option<Action>,
    /// The language of the texts: `en` or `zh-CN`; `start` notes it in the scenario [default: the variable FAULTLAB_LANG, or `en`]
    #[arg(long, global = true, value_name = "LANG")]
    lang: Option<Locale>,
}

/// The first line of an answer that was started in Chinese.
const IN_CHINESE: &str = "# --lang zh-CN\n";

#[derive(clap::Subcommand)]
enum Action {
    /// List the challenges, and which are solved in this folder
    List,
    /// Tell the story of a challenge, and write its scenario to NAME.toml
    Start {
        /// The challenge
        name: String,
    },
    /// Grade your settings
    Check {
        /// The challenge, or a file with its name [default: the one here that you edited last]
        name: Option<String>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Show a hint
    Hint {
        /// The challenge [default: the one here that you edited last]
        name: Option<String>,
        /// Show the hints up to this one
        #[arg(long, short, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
        number: u8,
        /// Show a solution
        #[arg(long, conflicts_with = "number")]
        solution: bool,
    },
}

/// A challenge, and where its answer is.
struct Entry {
    name: String,
    file: PathBuf,
    challenge: Challenge,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let all = all(cx)?;
    let words = &dictionary(cx, arguments.lang, &all)?;
    let text = match arguments.action.as_ref().unwrap_or(&Action::List) {
        Action::List => screens::list(cx, &all, words),
        Action::Start { name } => start(cx, &choose(all, Some(name))?, words)?,
        Action::Check { name, json } => return check(cx, &choose(all, name.as_deref())?, *json, words),
        Action::Hint { name, solution: true, .. } => screens::solution(&choose(all, name.as_deref())?, words),
        Action::Hint { name, number, .. } => {
            screens::hints(&choose(all, name.as_deref())?, usize::from(*number), words)
        }
    };
    output::result(&text)?;
    Ok(Exit::Passed)
}

/// Translates into the language that is asked for, or else into that of the answer that was edited last.
fn dictionary(cx: &Context, asked: Option<Locale>, all: &[Entry]) -> super::Result<Dictionary> {
    let mut first_line = [0; IN_CHINESE.len()];
    let last = all.iter().max_by_key(|entry| entry.edited());
    let is_read =
        last.is_some_and(|entry| File::open(&entry.file).and_then(|mut file| file.read_exact(&mut first_line)).is_ok());
    let remembered = if is_read && first_line == IN_CHINESE.as_bytes() { Locale::Chinese } else { Locale::English };
    let locale = Locale::chosen_or(asked, remembered)
        .map_err(|why| Failure::input(why, "unset the variable, or pass --lang"))?;
    Ok(cx.dictionary(locale))
}

/// The challenges of the book, the easy ones first.
fn all(cx: &Context) -> super::Result<Vec<Entry>> {
    let mut all = Vec::new();
    for (path, text) in cx.book() {
        let Some(name) = path.strip_prefix("challenges/").and_then(|file| file.strip_suffix(".toml")) else { continue };
        let challenge = Challenge::read(path, text).map_err(mistakes)?;
        all.push(Entry { name: name.to_owned(), file: format!("{name}.toml").into(), challenge });
    }
    if all.is_empty() {
        return Err(Failure::input("this program has no challenges", "use the command `faultlab` itself"));
    }
    all.sort_by_key(|entry| (entry.challenge.level, entry.name.clone()));
    Ok(all)
}

/// The challenge of this name or file; without one, the one whose answer was edited last.
fn choose(all: Vec<Entry>, asked: Option<&str>) -> super::Result<Entry> {
    let Some(asked) = asked else {
        let last = all.into_iter().filter(|entry| entry.edited().is_some()).max_by_key(Entry::edited);
        let help = "`faultlab challenge` lists them, and `faultlab challenge start NAME` begins one";
        return last.ok_or_else(|| Failure::input("no challenge is started here", help));
    };
    let path = Path::new(asked);
    let is_file = path.extension().is_some_and(|extension| extension == "toml");
    let name = if is_file { path.file_stem().and_then(|stem| stem.to_str()).unwrap_or(asked) } else { asked };
    let help = help_for("challenges", name, all.iter().map(|entry| &*entry.name));
    let found = all.into_iter().find(|entry| entry.name == name);
    let entry = found.ok_or_else(|| Failure::input(format!("there is no challenge `{name}`"), help))?;
    Ok(if is_file { Entry { file: path.into(), ..entry } } else { entry })
}

/// An answer that is there already stays as it is.
fn start(cx: &Context, entry: &Entry, words: &Dictionary) -> super::Result<String> {
    let brief = entry.challenge.brief(&cx.patterns).map_err(mistakes)?;
    let is_new = fs::symlink_metadata(&entry.file).is_err();
    if is_new {
        let first_line = if words.is_empty() { "" } else { IN_CHINESE };
        files::write_at(cx, &entry.file, files::Place::Working, format!("{first_line}{}", brief.start))?;
    }
    Ok(screens::brief(entry, &brief, is_new, words))
}

fn check(cx: &Context, entry: &Entry, as_json: bool, words: &Dictionary) -> super::Result {
    let grade = entry.grade(cx)?;
    match as_json {
        true => output::data(&json::line(&grade))?,
        false => output::result(&screens::grade(entry, &grade, words))?,
    }
    Ok(if grade.solved { Exit::Passed } else { Exit::Violated })
}

impl Entry {
    fn edited(&self) -> Option<impl Ord + use<>> {
        fs::metadata(&self.file).and_then(|file| file.modified()).ok()
    }

    fn grade(&self, cx: &Context) -> super::Result<Grade> {
        let name = self.file.display().to_string();
        if !self.file.exists() {
            let help = format!("`faultlab challenge start {}` writes it", self.name);
            return Err(Failure::input(format!("{name}: there is no such file"), help));
        }
        let mut bytes = Vec::new();
        let read = File::open(&self.file).and_then(|file| file.take(MOST_BYTES as u64 + 1).read_to_end(&mut bytes));
        read.map_err(|error| files::unreadable(&self.file, &error))?;
        let text = faultlab_scenario::text_of(&name, &bytes);
        let text = text.map_err(|wrong| Failure::input(wrong.message, wrong.help))?;
        self.challenge.grade(&cx.patterns, &name, &text, &mut |_| {}).map_err(mistakes)
    }
}

fn mistakes(error: ScenarioError) -> Failure {
    Failure::Scenario(Box::new(error))
}
