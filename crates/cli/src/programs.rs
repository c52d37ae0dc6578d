//! What commands do besides their usual work if a scenario runs programs.

use super::files::{self, Batch};
use super::output::{self, BAD, BOLD, DIM, Failure, styled};
use super::{Context, Exit, Result, consent};
use faultlab_core::engine::digest::Digest;
use faultlab_programs::{Cause, Scenario, Stop};
use faultlab_scenario::{AnyScenario, Document, RunOptions, RunReport, ScenarioError};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::hash::Hasher;
use std::io::{BufReader, BufWriter};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

/// When a slow run first says how far it has come. The pauses double, up to the longest.
const FIRST_PAUSE: Duration = Duration::from_secs(5);
const LONGEST_PAUSE: Duration = Duration::from_secs(30);

/// Makes sure that the program of a scenario may and can be started, if it has one.
pub(super) fn check(cx: &Context, path: &Path, scenario: &dyn AnyScenario) -> Result<()> {
    let Some(scenario) = Scenario::of(scenario) else { return Ok(()) };
    consent::obtain(cx, [scenario])?;
    let (name, text) = (files::file_of(path).display().to_string(), files::text_of(cx, path).unwrap_or_default());
    let refuse = |problem| Err(Failure::Scenario(Box::new(ScenarioError::new(&name, &text, vec![problem]))));
    scenario.obstacle(&text).map_or(Ok(()), refuse)
}

/// The same for something that needs runs to repeat, such as "a sweep".
pub(super) fn check_repeatable(cx: &Context, path: &Path, scenario: &dyn AnyScenario, what: &str) -> Result<()> {
    if Scenario::of(scenario).is_some_and(Scenario::is_in_real_time) {
        let message = format!("{}: {what} needs runs that repeat, and runs in real time do not", path.display());
        return Err(Failure::input(message, "choose time = \"simulated\" or \"told\" in [config]"));
    }
    check(cx, path, scenario)
}

/// Asks once about the programs of all scenarios that were found in a folder.
pub(super) fn confirm<'a>(cx: &Context, found: impl Iterator<Item = &'a PathBuf>) -> Result<()> {
    let loaded = found.filter_map(|path| files::load(cx, path).ok());
    let scenarios: Vec<_> = loaded.filter(|scenario| Scenario::of(&**scenario).is_some()).collect();
    consent::obtain(cx, scenarios.iter().filter_map(|scenario| Scenario::of(&**scenario)))
}

/// Says that other runs come first, if the plan of a seed is derived from them.
pub(super) fn prepare_plan(cx: &Context, scenario: &dyn AnyScenario, seed: Option<u64>, has_tape: bool) -> Result<()> {
    let Some(scenario) = Scenario::of(scenario) else { return Ok(()) };
    let earlier = scenario.earlier_seeds(seed.unwrap_or(scenario.seed()));
    if earlier.is_empty() {
        return Ok(());
    }
    let cause = format!("This guided plan follows from the runs of the seeds {} to {}", earlier.start, earlier.end - 1);
    if has_tape {
        let help = "run it once with --write-explicit FILE in place of --tape, and use that file from then on";
        return Err(Failure::input(format!("{cause}, which are not on the tape"), help));
    }
    consent::obtain(cx, [scenario])?;
    output::note(&format!("{cause}, so they come first. `faultlab run --write-explicit FILE` writes it down."));
    Ok(())
}

/// Lets a scenario replay a tape and start no program.
pub(super) fn replay(scenario: &dyn AnyScenario, tape: &Path) -> Result<()> {
    let no_programs = || Failure::input("this scenario runs no programs, so it has no tape", "leave --tape out");
    let scenario = Scenario::of(scenario).ok_or_else(no_programs)?;
    let file = File::open(tape).map_err(|error| files::unreadable(tape, &error))?;
    scenario.replay(&mut BufReader::new(file)).map_err(|error| {
        Failure::input(format!("{} is not a tape: {error}", tape.display()), "name the tape.jsonl that a run wrote")
    })?;
    output::note(
        "No program starts: the tape has what each did, so changes to a program or to its `env` have no effect.",
    );
    Ok(())
}

/// Does the work of a run, and meanwhile says how far its programs have come.
pub(super) fn with_progress<T>(scenario: &dyn AnyScenario, work: impl FnOnce() -> T) -> T {
    let Some(tape) = Scenario::of(scenario).map(Scenario::tape) else { return work() };
    let begun = Instant::now();
    std::thread::scope(|scope| {
        // The reporter ends when this is dropped, also in a panic.
        let (_working, done) = mpsc::channel::<()>();
        scope.spawn(move || {
            let mut pause = FIRST_PAUSE;
            while done.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                let progress = Some(tape.progress()).filter(|text| !text.is_empty());
                let progress = progress.unwrap_or_else(|| "the programs are starting".into());
                output::note(&styled(DIM, &format!("After {} s: {progress}", begun.elapsed().as_secs())));
                pause = LONGEST_PAUSE.min(pause * 2);
            }
        });
        work()
    })
}

/// Adds the tape, the logs, the story and the history of a test to the files of a run.
pub(super) fn add_files(scenario: &dyn AnyScenario, batch: &mut Batch) -> Result<()> {
    let Some(scenario) = Scenario::of(scenario) else { return Ok(()) };
    if let Some(story) = scenario.story() {
        batch.put("story.txt", story.join("\n") + "\n")?;
    }
    if let Some(history) = scenario.history() {
        batch.put("history.jsonl", history)?;
    }
    let tape = scenario.tape();
    batch.add("tape.jsonl", |file| tape.write(&mut BufWriter::new(file)))?;
    let mut logs = Vec::new();
    tape.write_logs(&mut logs).expect("it writes to memory");
    batch.put("nodes.log", logs)
}

/// What the summary of a run says of one of its programs. A run repeats only with the same files.
#[derive(serde::Serialize)]
pub(super) struct Described {
    name: String,
    /// The digests of its executable and of the other files in its command, by their paths.
    files: BTreeMap<String, String>,
    path_variable: String,
}

/// The programs of a scenario; none if it runs none, or replays a tape.
pub(super) fn describe(scenario: &dyn AnyScenario) -> Vec<Described> {
    let digest = |path: PathBuf| {
        let mut digest = Digest::default();
        digest.write(&std::fs::read(&path).ok()?);
        Some((path.display().to_string(), digest.to_string()))
    };
    let describe = |(name, files, path_variable): (String, Vec<PathBuf>, String)| Described {
        name,
        files: files.into_iter().filter_map(digest).collect(),
        path_variable,
    };
    let started = Scenario::of(scenario).filter(|scenario| !scenario.tape().is_read());
    started.into_iter().flat_map(Scenario::programs).map(describe).collect()
}

/// The names and digests of the files of its programs. Other machines may have them in other folders.
pub(super) fn digests(scenario: &dyn AnyScenario) -> impl Iterator<Item = (String, String)> {
    let files = describe(scenario).into_iter().flat_map(|program| program.files);
    let named = files.map(|(path, digest)| (path.rsplit('/').next().unwrap_or_default().to_owned(), digest));
    BTreeSet::from_iter(named).into_iter()
}

/// How many runs `--crash-points` needs from this one on. It makes the healthy run to find out.
pub(super) fn crash_points(path: &Path, scenario: &dyn AnyScenario, from: u64) -> Result<u64> {
    let healthy = Scenario::of(scenario).expect("only scenarios of programs have the setting").healthy();
    let report = healthy.run(&RunOptions::default());
    if let Some((property, seen)) = report.violations().find(|(_, seen)| seen != "it never happened") {
        let message = format!("{}: the run without faults already violates {property}: {seen}", path.display());
        return Err(Failure::input(message, "mend that first; crash points are those of a healthy run"));
    }
    let (points, ways) = healthy.crash_points();
    if points == 0 {
        let message = format!("{}: no server changes a file, so there is no crash point", path.display());
        return Err(Failure::input(
            message,
            "leave --crash-points out; a `setup` does not count, since it runs before",
        ));
    }
    if from >= points * ways {
        let message = format!("{}: its crash points are the seeds 0 to {}", path.display(), points * ways - 1);
        return Err(Failure::input(message, "choose one of them for --from, or leave it out"));
    }
    output::note(&format!(
        "The healthy run changes or syncs a file {points} times. Each is tried in {ways} ways, and with no other fault."
    ));
    Ok(points * ways - from)
}

/// The logs of a run as its page has them, if there are any. Of a very long log it has the end.
pub(super) fn logs(scenario: &dyn AnyScenario, report: &RunReport) -> Option<serde_json::Value> {
    const MOST_LINES: usize = 50_000;
    // Another seed has another tape.
    let lines = Scenario::of(scenario).filter(|_| report.seed == scenario.seed())?.logs();
    let last = lines.iter().skip(lines.len().saturating_sub(MOST_LINES));
    let rows = last.map(|(time, node, text)| serde_json::json!([time.as_nanos(), node, text]));
    (!lines.is_empty()).then(|| rows.collect())
}

/// Explains why the programs of a run were stopped, if they were. Returns the least exit code for that.
pub(super) fn explain_stop(scenario: &dyn AnyScenario) -> Exit {
    let stop = Scenario::of(scenario).and_then(|scenario| scenario.tape().stop());
    let Some(Stop { cause, message, help, log }) = stop else { return Exit::Passed };
    output::note(&format!("{}: {message}", styled(BAD, "stopped")));
    log.iter().for_each(|line| output::note(&format!("  {} {line}", styled(DIM, "log:"))));
    output::note(&format!("  {}: {help}\n", styled(BOLD, "help")));
    if *cause == Cause::Diverged { Exit::OurFault } else { Exit::Passed }
}

/// A scenario that is to be written to `place`, with relative paths for the files of its commands that lie in the current folder.
/// So it works in another clone of the same project.
pub(super) fn portable(mut document: Document, place: &Path) -> Document {
    let relative = |word: &str| {
        let here = std::env::current_dir().ok()?;
        let folder = here.join(place).parent()?.canonicalize().ok().filter(|folder| folder.starts_with(&here))?;
        let shared = folder.ancestors().take_while(|above| above.starts_with(&here));
        let (up, rest) =
            shared.enumerate().find_map(|(up, above)| Some((up, Path::new(word).strip_prefix(above).ok()?)))?;
        Some(format!("{}{}", if up == 0 { "./".into() } else { "../".repeat(up) }, rest.display()))
    };
    for word in faultlab_programs::commands(&mut document).flatten() {
        if let Some(path) = word.as_str().filter(|word| Path::new(word).exists()).and_then(relative) {
            *word = path.into();
        }
    }
    document
}
