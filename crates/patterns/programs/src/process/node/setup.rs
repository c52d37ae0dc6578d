//! How the folder of a node begins: with its `files`, and with what its `setup` makes of them.
//!
//! A setup runs in simulated time too, so it leaves the same bytes each time. It runs once in a process, and each run copies its folder.

use super::super::consent;
use super::super::machines::Start;
use super::session::Plan;
use super::tape::lock;
use std::sync::Mutex;
use tether::{Clocks, DiskRequest, Event, Folder, Launch, Step, Trouble};

/// A setup that needs more nanoseconds of simulated time is waiting for something that never comes.
const LONGEST: u64 = 600_000_000_000;

/// Why such a setup fails.
pub(in super::super) const ENDLESS: &str = "it does not end";

/// A setup may take so many times as much real time as a step.
const PATIENCE: u32 = 12;

/// All on which the result of a setup depends. The files in its command count by when they were changed.
#[allow(clippy::disallowed_types, reason = "the time of a file only decides whether a setup runs again")]
type Recipe = (Launch, Option<String>, Vec<(String, String)>, Vec<Option<std::time::SystemTime>>);

static DONE: Mutex<Vec<(Recipe, Result<Folder, Step>)>> = Mutex::new(Vec::new());

/// A new folder for a node. If its setup fails, the error has the trouble and the log.
pub(in super::super) fn new_folder(plan: &Plan, start: &Start) -> Result<Folder, Box<Step>> {
    let fail = |trouble| Box::new(Step::from(trouble));
    let Some(setup) = &start.setup else { return with_files(start).map_err(fail) };
    if !consent::is_given(&plan.origin, &plan.config) {
        return Err(fail(Trouble::NotAllowed));
    }
    let changed = setup.command.iter().map(|word| std::fs::metadata(word).and_then(|file| file.modified()).ok());
    let recipe = (setup.clone(), start.user.clone(), start.files.clone(), changed.collect());
    // The other threads of a sweep need the same folder, so they may as well wait.
    let mut done = lock(&DONE);
    let index = done.iter().position(|(known, _)| *known == recipe).unwrap_or_else(|| {
        done.push((recipe, run(plan, start, setup).map_err(|step| *step)));
        done.len() - 1
    });
    done[index].1.as_ref().map_err(|step| Box::new(step.clone()))?.copy().map_err(fail)
}

fn with_files(start: &Start) -> Result<Folder, Trouble> {
    let folder = start.user.as_deref().map_or_else(Folder::new, Folder::of_user)?;
    start.files.iter().try_for_each(|(name, text)| folder.add(name, text))?;
    Ok(folder)
}

fn run(plan: &Plan, start: &Start, setup: &Launch) -> Result<Folder, Box<Step>> {
    let fail = |trouble| Box::new(Step::from(trouble));
    let folder = with_files(start).map_err(fail)?;
    let mut launch = setup.clone();
    launch.limits.time *= PATIENCE;
    // No other node exists yet, and all instances of a service share the result.
    let mut machine = tether::Machine::default();
    machine.has_disk = true;
    machine.logs_output = true;
    let mut program = consent::start(plan, &launch, &machine, &folder, 0).map_err(fail)?;
    let mut all = Step::default();
    let mut now = 0;
    let trouble = loop {
        let step = program.step(Clocks { steady: now, wall: now }, None);
        all.log.extend(step.log);
        all.warnings.extend(step.warnings);
        let mut wake = step.wake;
        for request in step.disk {
            if let DiskRequest::SyncOf(number, _) = request {
                program.notify(&Event::Synced(number));
                wake = Some(now);
            }
        }
        match (step.trouble, wake) {
            (Some(trouble), _) => break trouble,
            (None, Some(wake)) if wake <= LONGEST => now = wake,
            _ => break Trouble::NotRun(ENDLESS.into()),
        }
    };
    drop(program);
    if trouble == Trouble::Ended(super::life::SUCCESS.into()) {
        return Ok(folder);
    }
    all.trouble = Some(trouble);
    Err(Box::new(all))
}
