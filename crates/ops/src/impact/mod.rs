//! Every single failure of an architecture, ranked by what it costs.
//!
//! `targets` lists what can fail and how. An `experiment` runs one failure and compares it with a healthy run. `cures` changes the calls to
//! what failed, and the `ranking` is the result.

mod cures;
mod experiment;
mod ranking;
mod targets;

pub use cures::Cure;
pub use experiment::Loss;
pub use ranking::{Ranking, Row};
pub use targets::{Fault, Scope, Target};

use crate::what_if::{SERVICES, Subject};
use crate::{Control, Error, Loaded, Result};
use experiment::Experiment;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::Sorting;
use std::cmp::Reverse;

/// Which failures and cures are tried.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// How long each fault lasts, from 100 ms to 24 h. The default is 10 s, or as long as 200 requests take.
    pub lasts: Option<Span>,
    /// How many times slower a slow instance works, from 2 to 1,000. The default is 20.
    pub slow: u32,
    /// Whether every instance of a service is tried, and not only the first.
    pub every_instance: bool,
    /// For how many of the worst instances and zones cures are tried: by default 3. A third as many whole services are tried too.
    pub cures: usize,
}

impl Default for Options {
    fn default() -> Self {
        Self { lasts: None, slow: 20, every_instance: false, cures: 3 }
    }
}

/// Slows, breaks, crashes and cuts off each service, instance and zone of a `services` scenario in turn, and tries cures for the worst.
///
/// The faults and expectations of the file itself are left out, and the class of the source plays no part.
///
/// # Errors
/// If the scenario has another pattern or fails without any fault, an option is out of range, or the caller stops the operation.
pub fn impact(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<Ranking> {
    control.perform_on(loaded, |loaded, control| {
        let scenario = loaded.scenario();
        if scenario.pattern() != SERVICES {
            let message = format!("{} has the pattern `{}`", loaded.source().name, scenario.pattern());
            let help = "`impact` needs the pattern `services`; `faultlab sweep` tries faults on others";
            return Err(Error::input(message, help));
        }
        let subject = Subject::of(loaded)?;
        let targets = targets::of(&subject.complete, scenario, options.every_instance);
        control.step(0, Some(targets.len() * Fault::ALL.len()))?;
        let experiment = Experiment::new(&subject, options)?;
        let mut rows = rank(&experiment, targets, control)?;
        try_cures(&experiment, &mut rows, options.cures, control)?;
        Ok(Ranking::new(scenario.title(), experiment, rows))
    })
}

/// Runs every fault of every target. The worst row comes first.
fn rank(experiment: &Experiment, targets: Vec<Target>, control: &mut Control) -> Result<Vec<Row>> {
    let each = Fault::ALL.len();
    let planned = targets.len() * each;
    let mut losses = Vec::new();
    let run = |number: usize| experiment.run(&targets[number / each], Fault::ALL[number % each], &[]);
    control.each(planned, &run, &mut |control, loss| {
        losses.push(loss?);
        control.step(losses.len(), Some(planned))
    })?;
    let row = |(target, losses): (Target, &[Loss])| Row { target, losses: losses.to_vec(), cures: Vec::new() };
    let mut rows: Vec<Row> = targets.into_iter().zip(losses.chunks(each)).map(row).collect();
    rows.order_by_key(|row| Reverse(row.severity()));
    Ok(rows)
}

/// Little helps against the loss of a service that every request needs. So the worst instances and zones get their turn apart from those.
fn try_cures(experiment: &Experiment, rows: &mut [Row], count: usize, control: &mut Control) -> Result<()> {
    let mut tries = Vec::new();
    for (is_service, count) in [(false, count), (true, count.div_ceil(3))] {
        let kind = rows.iter().enumerate().filter(|(_, row)| row.target.is_service() == is_service);
        for (index, row) in kind.filter(|(_, row)| row.worst().1.is_harmful()).take(count) {
            let cures = cures::of(experiment, &row.target, row.worst().1);
            tries.extend(cures.into_iter().map(|cure| (index, cure)));
        }
    }
    let run = |number: usize| {
        let (index, cure) = &tries[number];
        let row = &rows[*index];
        experiment.run(&row.target.after(cure), row.worst().0, &cure.changes)
    };
    let ranked = rows.len() * Fault::ALL.len();
    let mut losses = Vec::new();
    control.each(tries.len(), &run, &mut |control, loss| {
        // A cure that contradicts the file's own settings is refused like any such file, and is left out.
        losses.push(loss.ok());
        control.step(ranked + losses.len(), Some(ranked + tries.len()))
    })?;
    for ((index, cure), loss) in tries.into_iter().zip(losses) {
        rows[index].cures.extend(loss.map(|loss| (cure, loss)));
    }
    // Among cures that differ by less than 2 % of the requests, the simpler one stays in front.
    rows.iter_mut().for_each(|row| row.cures.order_by_key(|(_, loss)| (loss.is_lasting(), loss.per_mille() / 20)));
    Ok(())
}
