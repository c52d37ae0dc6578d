//! Every single failure of an architecture, ranked by what it costs.
//!
//! | module | its part |
//! |---|---|
//! | `targets`, `events` | what can fail, and how |
//! | `steady` | the system in which they fail |
//! | `experiment`, `loss`, `objective` | one failure, compared with a healthy run |
//! | `runner` | many failures, and the trials of cures |
//! | `cures`, `manifests` | what may help, as changes of the scenario and of the user's own files |
//! | `ranking`, `guesses`, `notes` | the result, and how far it can be trusted |
//! | `compare` | two versions of a system |

mod compare;
mod cures;
mod events;
mod experiment;
mod guesses;
mod loss;
mod manifests;
mod notes;
mod objective;
mod ranking;
mod runner;
mod steady;
mod targets;

pub use compare::{Comparison, Difference, compare};
pub use cures::Cure;
pub use loss::{Loss, Part};
pub use ranking::{Harm, Ranking, Row, Tried};
pub use targets::{Fault, Scope, Target};

use crate::what_if::{SERVICES, Subject};
use crate::{Control, Error, Loaded, Result};
use experiment::Experiment;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::Sorting;
use runner::{Runner, Trial};
use std::cmp::Reverse;

/// Which failures and cures are tried.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// How long each fault lasts, from 100 ms to 24 h. The default is 10 s, or as long as 200 requests take.
    pub lasts: Option<Span>,
    /// How many times slower a slow instance works, from 2 to 1,000. The default is 20.
    pub slow: u32,
    /// How many times the usual load a peak has, from 2 to 100. The default is 2.
    pub peak: u32,
    /// Whether every instance of a service is tried, and not only the first.
    pub every_instance: bool,
    /// For how many of the worst instances, machines and zones cures are tried: by default 3. A third as many whole services and
    /// rollouts are tried too.
    pub cures: usize,
}

impl Default for Options {
    fn default() -> Self {
        Self { lasts: None, slow: 20, peak: 2, every_instance: false, cures: 3 }
    }
}

/// Slows, breaks, crashes and cuts off each service, instance, machine and zone of a `services` scenario in turn. It also rolls out each
/// service and makes a peak. For the worst of these it tries cures.
///
/// The faults and releases of the file itself are left out, and the class of the source plays no part.
///
/// # Errors
/// If the scenario has another pattern or fails without any fault, an option is out of range, or the caller stops the operation.
pub fn impact(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<Ranking> {
    control.perform_on(loaded, |loaded, control| {
        control.step(0, None)?;
        let experiment = experiment_of(loaded, options)?;
        experiment.check_health()?;
        rank(loaded.scenario().title(), experiment, control)
    })
}

fn experiment_of(loaded: &Loaded, options: &Options) -> Result<Experiment> {
    let pattern = loaded.scenario().pattern();
    if pattern != SERVICES {
        let message = format!("{} has the pattern `{pattern}`", loaded.source().name);
        return Err(Error::input(
            message,
            "`impact` needs the pattern `services`; `faultlab sweep` tries faults on others",
        ));
    }
    Experiment::new(&Subject::of(loaded)?, options)
}

/// Runs every fault of every target, and the events.
fn rank(title: &str, experiment: Experiment, control: &mut Control) -> Result<Ranking> {
    let mut targets = targets::of(&experiment.subject, experiment.options.every_instance);
    let mut happenings = events::of(&experiment.subject);
    let of_events =
        happenings.iter_mut().map(|(target, fault)| (target, if *fault == Fault::Rollout { "rollout-" } else { "" }));
    targets::name_files(targets.iter_mut().map(|target| (target, "")).chain(of_events));

    let of_rows = targets.iter().flat_map(|target| Fault::ALL.iter().map(move |fault| (target, *fault)));
    let all = of_rows.chain(happenings.iter().map(|(target, fault)| (target, *fault)));
    let trials: Vec<Trial> = all.map(|(target, fault)| (&experiment, target, fault)).collect();
    let mut runner = Runner::new(control);
    let mut losses = runner.run(&trials)?.into_iter();
    let mut rows = Vec::new();
    for target in targets {
        let own = Fault::ALL.iter().zip(losses.by_ref()).map(|(fault, loss)| Ok((*fault, loss?)));
        rows.push(Row { target, losses: own.collect::<Result<_>>()?, cures: Vec::new() });
    }
    let mut events = Vec::new();
    let mut skipped = Vec::new();
    for ((target, fault), loss) in happenings.into_iter().zip(losses) {
        match loss {
            Ok(loss) => events.push(Row { target, losses: vec![(fault, loss)], cures: Vec::new() }),
            Err(Error::Changed { problem, .. }) => {
                skipped.push(format!(
                    "It was not tried what happens if {} {}: {}.",
                    target.name,
                    fault.verb(),
                    problem.message
                ));
            }
            Err(error) => return Err(error),
        }
    }
    rows.order_by_key(|row| Reverse(row.severity()));
    events.order_by_key(|row| Reverse(row.severity()));
    // Of the assumed machines, the worst stands for all.
    let mut has_machine = false;
    events.retain(|row| row.target.scope != Scope::Machine || !std::mem::replace(&mut has_machine, true));

    // Little helps against the loss of a service that every request needs. So the worst instances and zones get their turn apart from
    // those. An assumed machine or zone has the weaknesses of its instances, and needs no cures of its own.
    let count = experiment.options.cures;
    let uncured: Vec<Row> = rows.iter().chain(&events).cloned().collect();
    let harmful = |row: &&mut Row| row.worst().1.is_harmful();
    let (services, parts): (Vec<_>, Vec<_>) = rows.iter_mut().filter(harmful).partition(|row| row.target.is_service());
    let rollouts = events.iter_mut().filter(harmful).filter(|row| row.target.is_service());
    let others = services.into_iter().take(count.div_ceil(3)).chain(rollouts.take(count.div_ceil(3)));
    runner.cure(&experiment, &mut parts.into_iter().take(count).chain(others).collect::<Vec<_>>(), &uncured)?;
    Ok(Ranking::new(title, experiment, rows, events, skipped))
}
