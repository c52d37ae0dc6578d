//! Every single failure of an architecture, ranked by what it costs.
//!
//! | module | its part |
//! |---|---|
//! | `targets`, `events` | what can fail, and how |
//! | `steady` | the system in which they fail |
//! | `experiment`, `sample`, `rounds`, `loss`, `objective` | one failure, compared with a healthy run |
//! | `runner` | many failures, and the trials of cures |
//! | `parts` | the failures, shared out among several callers |
//! | `headroom` | failures that overload what they leave |
//! | `cures`, `timeouts`, `manifests` | what may help, as changes of the scenario and of the user's own files |
//! | `ranking`, `guesses`, `notes` | the result, and how far it can be trusted |
//! | `compare`, `decline` | two versions of a system, in failures and without any |

mod compare;
mod cures;
mod decline;
mod events;
mod experiment;
mod guesses;
mod headroom;
mod loss;
mod manifests;
mod notes;
mod objective;
mod parts;
mod ranking;
mod rounds;
mod runner;
mod sample;
mod steady;
mod targets;
mod timeouts;
mod tipping;

pub use compare::{Comparison, Difference, compare};
pub use cures::Cure;
use faultlab_core::text;
pub use loss::{Loss, Part};
pub use parts::{Measured, measure_part, rank_measured};
pub use ranking::{Harm, Ranking, Row, Tried};
pub use rounds::Spread;
pub use targets::{Fault, Scope, Target};

use crate::what_if::{SERVICES, Subject};
use crate::{Control, Error, Loaded, Result};
use experiment::Experiment;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Span, Text};
use runner::{Runner, Trial};
use std::cmp::Reverse;

/// Which failures and cures are tried.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// How long each fault lasts, from 100 ms to 24 h. The default is 10 s, or longer if answers take nearly as long.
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
    /// Whether the ranking is for a comparison, whose verdict goes by all failures.
    pub(crate) is_compared: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { lasts: None, slow: 20, peak: 2, every_instance: false, cures: 3, is_compared: false }
    }
}

/// Slows, breaks, crashes and cuts off each service, instance, machine and zone of a `services` scenario in turn. It also rolls out each
/// service and makes a peak. For the worst of these it tries cures.
///
/// The faults and releases of the file itself are left out, and the class of the source plays no part.
///
/// # Errors
/// If the scenario has another pattern or fails without any fault, an option is out of range, or the caller stops the operation.
/// [`Error::Undecided`] if the budget does not give a steady run without faults.
pub fn impact(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<Ranking> {
    rank_measured(loaded, options, &[], control)
}

fn experiment_of(loaded: &Loaded, options: &Options) -> Result<Experiment> {
    Experiment::new(&subject_of(loaded)?, options)
}

fn subject_of(loaded: &Loaded) -> Result<Subject> {
    let pattern = loaded.scenario().pattern();
    if pattern != SERVICES {
        let message = format!("{} has the pattern `{pattern}`", loaded.source().name);
        return Err(Error::input(
            message,
            "`impact` needs the pattern `services`; `faultlab sweep` tries faults on others",
        ));
    }
    Subject::of(loaded)
}

/// What a ranking tries.
struct Failures {
    /// Each of these gets all faults.
    targets: Vec<Target>,
    /// The events of an ordinary week, with their own faults.
    happenings: Vec<(Target, &'static [Fault])>,
}

impl Failures {
    /// Without an autoscaler, slow growth and a long peak show no more than a peak.
    fn of(experiment: &Experiment, has_growth: bool) -> Self {
        let mut targets = targets::of(&experiment.subject, experiment.options.every_instance);
        let mut happenings = events::of(experiment, has_growth);
        let prefix = |target: &Target| match target.scope {
            Scope::Service { .. } => "rollout-",
            Scope::Instance { .. } => "failover-",
            _ => "",
        };
        let of_events = happenings.iter_mut().map(|(target, _)| (prefix(target), target));
        targets::name_files(targets.iter_mut().map(|target| ("", target)).chain(of_events));
        Self { targets, happenings }
    }

    /// Every fault of every target, with the index of that target.
    fn all(&self) -> impl Iterator<Item = (usize, &Target, Fault)> {
        let rows = self.targets.iter().map(|target| (target, Fault::ALL));
        let all = rows.chain(self.happenings.iter().map(|(target, faults)| (target, *faults))).enumerate();
        all.flat_map(|(index, (target, faults))| faults.iter().map(move |fault| (index, target, *fault)))
    }
}

/// Runs all failures but those that were `measured`, and tries cures.
fn rank(
    title: &str,
    experiment: Experiment,
    has_growth: bool,
    measured: &[Measured],
    control: &mut Control,
) -> Result<Ranking> {
    let failures = Failures::of(&experiment, has_growth);
    let trials: Vec<Trial> = failures.all().map(|(_, target, fault)| (&experiment, target, fault)).collect();
    let mut runner = Runner::new(control);
    let mut losses = runner.complete(&trials, measured)?.into_iter();
    let Failures { targets, happenings } = failures;
    let mut row = |target, faults: &[Fault]| -> Result<Row> {
        let own: Vec<_> = faults.iter().zip(losses.by_ref()).map(|(fault, loss)| Ok((*fault, loss?))).collect();
        Ok(Row { target, losses: own.into_iter().collect::<Result<_>>()?, cures: Vec::new() })
    };
    let mut rows = targets.into_iter().map(|target| row(target, Fault::ALL)).collect::<Result<Vec<_>>>()?;
    let mut events = Vec::new();
    let mut notes = Vec::new();
    for (target, faults) in happenings {
        let happening = target.happening(faults[0]);
        match row(target, faults) {
            Ok(row) => events.push(row),
            Err(Error::Changed { problem, .. }) => {
                notes.push(text!("It was not tried what happens if {happening}: {}.", problem.message));
            }
            Err(error) => return Err(error),
        }
    }
    tipping::search(&mut runner, &experiment, &mut rows, &mut events)?;
    let (mut assumed_places, mut events): (Vec<_>, Vec<_>) =
        events.into_iter().partition(|it| it.target.scope.is_place());
    events.extend([Scope::Machine, Scope::Zone].into_iter().filter_map(|scope| worst_of(&assumed_places, scope)));
    [&mut rows, &mut events, &mut assumed_places]
        .into_iter()
        .for_each(|it| it.order_by_key(|row| Reverse(row.severity())));
    let others = events.iter().filter(|row| !row.target.scope.is_place());
    let uncured: Vec<Row> = rows.iter().chain(others).chain(&assumed_places).cloned().collect();
    notes.extend(runner.prolong(&experiment, &uncured)?.into_iter().map(Text::from));

    // Little helps against the loss of a service that every request needs. So the worst instances and zones get their turn apart from
    // those. An assumed machine or zone has the weaknesses of its instances, and needs no cures of its own.
    let count = experiment.options.cures;
    let harmful = |row: &&mut Row| row.worst().1.is_harmful();
    let (services, parts): (Vec<_>, Vec<_>) = rows.iter_mut().filter(harmful).partition(|row| row.target.is_service());
    let rollouts = events.iter_mut().filter(harmful).filter(|row| row.target.is_service());
    let others = services.into_iter().take(count.div_ceil(3)).chain(rollouts.take(count.div_ceil(3)));
    runner.cure(&experiment, &mut parts.into_iter().take(count).chain(others).collect::<Vec<_>>(), &uncured)?;
    Ok(Ranking { assumed_places, ..Ranking::new(title, experiment, rows, events, notes) })
}

/// The zone or machine whose loss costs most requests, with the fault by which it does.
fn worst_of(places: &[Row], scope: Scope) -> Option<Row> {
    let places = places.iter().filter(|row| row.target.scope == scope);
    let all = places.flat_map(|row| row.losses.iter().map(move |loss| (row, loss)));
    // The rows of the instances show what single endpoints lose. A run that was stopped may have been the worst.
    let cost = |loss: &Loss| (!loss.is_complete, loss.is_lasting(), loss.lost, loss.share());
    let (row, loss) = all.min_by_key(|(_, (_, loss))| Reverse(cost(loss)))?;
    Some(Row { losses: vec![loss.clone()], ..row.clone() })
}
