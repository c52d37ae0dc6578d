//! `faultlab store`: the track in which a learner builds a replicated store.
//!
//! The course itself is in `faultlab_ops::store`. Here `project` has the learner's folder, `check` and
//! `failure` print the runs of a stage, and `proof` prints the last sweep and writes its page.

mod check;
mod failure;
mod project;
mod proof;

use super::layout::{fact, first_hints, wrapped};
use super::numbers::how_many;
use super::output::{self, BOLD, DIM, Failure, GOOD, styled};
use super::{Context, Exit};
use faultlab_ops::store::{Stage, Track, item, prose};
use faultlab_render::text::{Dictionary, Locale};
use project::Project;
use std::path::PathBuf;

/// Build your own replicated key-value store in ten stages, and have it checked under faults
///
/// Your store is an ordinary program with sockets and files, in Go or in any other language. `start` begins one. The other commands work
/// in its folder, and take the first stage that it has not passed unless you name another.
#[derive(clap::Args)]
#[command(after_help = "Example:\n  \
    faultlab store start my-store\n  \
    cd my-store\n  \
    faultlab store show\n  \
    faultlab store check")]
pub(super) struct Arguments {
    #[command(subcommand)]
    action: Option<Action>,
    /// The language of the texts: `en` or `zh-CN`; `start` notes it in store.toml [default: the variable FAULTLAB_LANG, or `en`]
    #[arg(long, global = true, value_name = "LANG")]
    lang: Option<Locale>,
}

#[derive(clap::Subcommand)]
enum Action {
    /// List the stages, and which your store has passed
    List,
    /// Begin a store in Go, or with --run in another language
    Start {
        /// Its folder
        #[arg(default_value = ".")]
        folder: PathBuf,
        /// The command that runs one server, such as "python3 store.py"
        #[arg(long, value_name = "COMMAND")]
        run: Option<String>,
        /// The command that compiles it, if it needs one
        #[arg(long, value_name = "COMMAND", requires = "run")]
        build: Option<String>,
    },
    /// Print the text of a stage
    Show {
        /// Its name or its number
        stage: Option<String>,
    },
    /// Build your store, and run it in a stage's scenarios and under random faults
    Check {
        /// Its name or its number
        stage: Option<String>,
        /// Run only this scenario of the stage, and write its page even if it passes
        #[arg(long, value_name = "NAME")]
        scenario: Option<String>,
        /// Number of runs with random faults, or of the --scenario [default: that of the stage]
        #[arg(long, value_name = "N", value_parser = how_many, allow_negative_numbers = true)]
        seeds: Option<u64>,
        /// Show a failure as it was found, which is sooner
        #[arg(long)]
        no_shrink: bool,
    },
    /// Show a hint
    Hint {
        /// The name or the number of a stage
        stage: Option<String>,
        /// Show the hints up to this one
        #[arg(long, short, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
        number: u8,
    },
    /// Print the files in which the reference, in Go, solves a stage
    Solution {
        /// Its name or its number
        stage: Option<String>,
    },
    /// Check all stages, go on until your store has survived 1,000 crashes and partitions, and write a page about that
    Prove {
        /// Another number of crashes and partitions
        #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = how_many, allow_negative_numbers = true)]
        faults: u64,
    },
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let track = Track::read(cx.book())?;
    let action = arguments.action.as_ref().unwrap_or(&Action::List);
    let project = if matches!(action, Action::Start { .. }) { None } else { Project::here(cx)? };
    let remembered = project.as_ref().map(|project| project.locale).unwrap_or_default();
    let locale = Locale::chosen_or(arguments.lang, remembered)
        .map_err(|why| Failure::input(why, "unset the variable, or pass --lang"))?;
    let words = &cx.dictionary(locale);
    let passed = project.as_ref().map(|_| project::passed()).unwrap_or_default();
    let choose = |name: &Option<String>| track.choose(name.as_deref(), &passed);
    let checker = || {
        let help = "go to the folder of your store, or begin one with `faultlab store start my-store`";
        let project = project.as_ref().ok_or_else(|| Failure::input("there is no store.toml here", help))?;
        check::Checker::new(cx, &track, project, words)
    };
    let text = match action {
        Action::List => list(&track, &passed, project.is_some(), words),
        Action::Start { folder, run, build } => {
            project::start(cx, folder, run.as_deref(), build.as_deref(), locale, words)?
        }
        Action::Show { stage } => page(choose(stage)?, words),
        Action::Hint { stage, number } => hints(choose(stage)?, usize::from(*number), words),
        Action::Solution { stage } => solution(cx, choose(stage)?),
        Action::Check { stage, scenario, seeds, no_shrink } => {
            let stage = choose(stage)?;
            let scenario = scenario.as_deref().map(|name| stage.scenario(name)).transpose()?;
            let checker = check::Checker { shrinks: !no_shrink, ..checker()? };
            return match scenario {
                Some(scenario) => checker.look_at(stage, scenario, *seeds),
                None => checker.check(stage, *seeds),
            };
        }
        Action::Prove { faults } => return proof::prove(&checker()?, *faults),
    };
    output::result(&text)?;
    Ok(Exit::Passed)
}

fn list(track: &Track, passed: &[String], is_started: bool, words: &Dictionary) -> String {
    let mut out = String::new();
    for stage in &track.stages {
        let mark = if passed.contains(&stage.name) { styled(GOOD, "✓") } else { " ".into() };
        out += &format!("{mark} {:12} {}\n", stage.name, stage.title(words));
    }
    let next = match track.next(passed) {
        _ if !is_started => "faultlab store start my-store".into(),
        Some(stage) => format!("faultlab store show {}", stage.name),
        None => "faultlab store prove".into(),
    };
    format!("{out}\n{}", fact(&words.tr("Next"), &next))
}

/// The page of a stage for a terminal, without the hints.
fn page(stage: &Stage, words: &Dictionary) -> String {
    let mut out = String::new();
    let mut is_code = false;
    for line in stage.page.lines().take_while(|line| *line != "## Hints") {
        if line.starts_with("```") {
            is_code = !is_code;
            continue;
        }
        out += &match item(line) {
            _ if is_code => format!("    {line}").trim_end().to_owned(),
            Some((mark, text)) => format!("{mark} {}", wrapped(&prose(text, words), &" ".repeat(mark.len() + 1))),
            None if line.starts_with('#') => styled(BOLD, &prose(line.trim_start_matches(['#', ' ']), words)),
            None => wrapped(&prose(line, words), ""),
        };
        out.push('\n');
    }
    out + &format!("faultlab store check {0}\nfaultlab store hint {0}\n", stage.name)
}

fn hints(stage: &Stage, number: usize, words: &Dictionary) -> String {
    let hints: Vec<String> = stage.hints().into_iter().map(|hint| prose(hint, words)).collect();
    let more = match number < hints.len() {
        true => format!("faultlab store hint {} --number {}", stage.name, number + 1),
        false => format!("faultlab store solution {}", stage.name),
    };
    first_hints(&hints, number, words) + &fact(&words.tr("More"), &more)
}

fn solution(cx: &Context, stage: &Stage) -> String {
    let file = |name: &String| {
        let code = faultlab_ops::book::file(cx.book(), &format!("store/reference/{name}"))
            .expect("a test finds each file of the reference");
        format!("{} {}\n\n{code}", styled(DIM, "//"), styled(BOLD, &format!("demos/raft/{name}")))
    };
    stage.solution.iter().map(file).collect::<Vec<_>>().join("\n")
}
