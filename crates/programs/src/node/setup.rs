//! How the folder of a node begins: with its `files`, and with what its `setup` makes of them.
//!
//! A setup runs in simulated time too, so it leaves the same bytes each time. It runs once in a process, and each run copies its folder.

use super::session::Plan;
use super::tape::lock;
use crate::consent;
use crate::machines::Start;
use faultlab_core::engine::{NodeId, Span};
use faultlab_ptrace::{Clocks, DiskRequest, Event, Folder, Launch, Notice, Step, Trouble};
use std::sync::Mutex;

/// A setup that needs more simulated time is waiting for something that never comes.
const LONGEST: Span = Span::from_secs(600);

/// Why such a setup fails.
pub(crate) const ENDLESS: &str = "it does not end";

/// A setup may take so many times as much real time as a step.
pub(crate) const PATIENCE: u32 = 12;

/// All on which the result of a setup depends: its seed, command, user and files. Those in its command count by when they were changed.
#[allow(clippy::disallowed_types, reason = "the time of a file only decides whether a setup runs again")]
type Recipe = (u64, Launch, Option<String>, Vec<(String, String)>, Vec<Option<std::time::SystemTime>>);

/// What a setup has left.
struct Prepared {
    folder: Folder,
    /// In nanoseconds of simulated time.
    took: u64,
}

/// The error has the trouble and the log.
type Outcome = Result<Prepared, Box<Step>>;

static DONE: Mutex<Vec<(Recipe, Outcome)>> = Mutex::new(Vec::new());

/// The step of a program that does not start.
pub(super) fn fail(trouble: Trouble) -> Box<Step> {
    Box::new(trouble.into())
}

/// A new folder for a node. If its setup fails, the error has the trouble and the log.
pub(crate) fn new_folder(plan: &Plan, node: NodeId, start: &Start) -> Result<Folder, Box<Step>> {
    let copy = prepared(plan, node, start, |it| it.folder.copy())?;
    copy.unwrap_or_else(|| with_files(start)).map_err(fail)
}

/// The nanoseconds by which all wall clocks begin later, so that nothing which a setup has stored lies in the future.
///
/// They are whole seconds, so that a reader can match the times in a log with those of the run.
pub(super) fn longest(plan: &Plan) -> u64 {
    let took = |node| prepared(plan, node, &plan.machines.start_of(node, &plan.config), |it| it.took).ok()?;
    let longest = plan.machines.iter().filter_map(|(node, _)| took(node)).max();
    longest.map_or(0, |took| (took + 1).next_multiple_of(Span::from_secs(1).as_nanos()))
}

/// Looks at the result of a node's setup, if it has one.
fn prepared<T>(
    plan: &Plan,
    node: NodeId,
    start: &Start,
    look: impl FnOnce(&Prepared) -> T,
) -> Result<Option<T>, Box<Step>> {
    let Some(setup) = &start.setup else { return Ok(None) };
    if !consent::is_given(&plan.origin, &plan.config) {
        return Err(fail(Trouble::NotAllowed));
    }
    let seed = seed(plan, node, start);
    let changed = setup.command.iter().map(|word| std::fs::metadata(word).and_then(|file| file.modified()).ok());
    let recipe = (seed, setup.clone(), start.user.clone(), start.files.clone(), changed.collect());
    // The other threads of a sweep need the same folder, so they may as well wait.
    let mut done = lock(&DONE);
    let index = done.iter().position(|(known, _)| *known == recipe).unwrap_or_else(|| {
        done.push((recipe, run(plan, start, setup, seed)));
        done.len() - 1
    });
    done[index].1.as_ref().map(look).map(Some).map_err(Clone::clone)
}

/// The instances of a service share a setup, unless a placeholder tells them apart. All other setups draw other random bytes.
fn seed(plan: &Plan, node: NodeId, start: &Start) -> u64 {
    let is_alike = |other: &NodeId| {
        let Start { setup, files, .. } = plan.machines.start_of(*other, &plan.config);
        setup == start.setup && files == start.files
    };
    let instances = plan.machines.iter().filter(|(_, it)| it.service == plan.machines.get(node).service);
    instances.map(|(other, _)| other).find(is_alike).unwrap_or(node).0.into()
}

fn with_files(start: &Start) -> Result<Folder, Trouble> {
    let folder = start.user.as_deref().map_or_else(Folder::new, Folder::of_user)?;
    start.files.iter().try_for_each(|(name, text)| folder.add(name, text))?;
    Ok(folder)
}

fn run(plan: &Plan, start: &Start, setup: &Launch, seed: u64) -> Outcome {
    let folder = with_files(start).map_err(fail)?;
    let mut launch = setup.clone();
    launch.limits.time *= PATIENCE;
    // No other node exists yet, and all instances of a service share the result.
    let machine = faultlab_ptrace::Machine { has_disk: true, logs_output: true, ..Default::default() };
    let mut program = consent::start(plan, &launch, &machine, &folder, seed).map_err(fail)?;
    let mut all = Step::default();
    let mut now = 0;
    let trouble = loop {
        let step = program.step(Clocks { steady: now, wall: now }, None);
        all.log.extend(step.log);
        all.notices.extend(step.notices);
        let mut wake = step.wake;
        for request in step.disk {
            if let DiskRequest::SyncOf(number, _) = request {
                program.notify(&Event::Synced(number));
                wake = Some(now);
            }
        }
        match (step.trouble, wake) {
            (Some(trouble), _) => break trouble,
            (None, Some(wake)) if wake <= LONGEST.as_nanos() => now = wake,
            _ => break Trouble::NotRun(ENDLESS.into()),
        }
    };
    drop(program);
    all.trouble = Some(match trouble {
        Trouble::Ended(how) if how == super::life::SUCCESS => {
            if plan.accepts_refusals || all.notices.iter().find_map(Notice::doubt).is_none() {
                return Ok(Prepared { folder, took: now });
            }
            Trouble::NotRun(
                "its setup was refused something, so no run could be judged unless `ignores` names `run-is-faithful`"
                    .into(),
            )
        }
        other => other,
    });
    Err(Box::new(all))
}
