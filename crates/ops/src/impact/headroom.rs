//! Whether the instances that a failure leaves can take the load.
//!
//! A queue absorbs a slight overload for some seconds, so a short fault may lose nothing where a real one would. Such failures get a second,
//! longer run.

use super::experiment::Experiment;
use super::targets::{Affected, Fault, Target};
use super::{Loss, Row};
use crate::Result;
use crate::what_if::backlog;
use faultlab_core::engine::Share;
use faultlab_experiment::{Count, Test};

/// From this load on, what is left of a service is worth a longer run. A mean hides that some instances get more than others.
const TIGHT: Share = Share::from_ppm(500_000);

/// A cure adds instances until those that a failure leaves have at most this load.
const COMFORTABLE: Share = Share::from_ppm(700_000);

/// A greater loss is plain enough, however long its fault lasts.
const PLAIN: Share = Share::from_ppm(500_000);

/// With fewer requests to an endpoint in a stretch of time, some stretch of a long run looks bad by chance.
const ENOUGH: u64 = 50;

/// For how many lengths of a fault the longer run goes on.
const PROLONGED: u64 = 8;

/// How many instances of a service are fully used without a fault, in millionths.
fn demand(experiment: &Experiment, service: &Affected) -> u64 {
    let numbers = experiment.healthy.graph().and_then(|graph| graph.service(&service.name)).map(|it| &it.total);
    let used = numbers.map(|total| total.occupied.max(total.computing));
    u64::from(used.unwrap_or_default().as_ppm()) * service.running as u64
}

fn exceeds(load: Share, demand: u64, instances: usize) -> bool {
    demand > u64::from(load.as_ppm()) * instances as u64
}

/// How many instances a service needs to do without one of so many zones or machines, if that is more than it has.
pub(super) fn instances_needed(experiment: &Experiment, service: &Affected, places: usize) -> Option<usize> {
    let demand = demand(experiment, service);
    let is_enough = |count: &usize| !exceeds(COMFORTABLE, demand, count - count.div_ceil(places));
    (service.running..service.running * 4).find(is_enough).filter(|count| *count > service.running)
}

/// The failures that lose little, and may overload a service.
pub(super) fn suspects<'r>(experiment: &Experiment, rows: &'r [Row]) -> Vec<(&'r Target, Fault, &'r Loss)> {
    // Without its consumer, a queue absorbs everything.
    let is_tight = |service: &Affected| match service.is_whole() {
        true => experiment.subject.consumers().any(|(_, consumer)| consumer == service.name),
        false => exceeds(TIGHT, demand(experiment, service), service.running - service.failing),
    };
    let is_suspect = |(target, fault, loss): &(&Target, Fault, &Loss)| {
        let may_overload = match fault {
            Fault::Peak | Fault::Growth => true,
            Fault::Crash => !target.is_service() && target.services.iter().any(is_tight),
            _ => false,
        };
        may_overload && loss.is_complete && !loss.is_lasting() && loss.share() < PLAIN
    };
    let all = rows.iter().flat_map(|row| row.faults().map(|(fault, loss)| (&row.target, fault, loss)));
    all.filter(is_suspect).collect()
}

/// What a loss is judged by, unless that is the chance of a rare endpoint.
fn reliable_count(loss: &Loss) -> Count {
    loss.count_of(loss.leading_part().filter(|part| part.sample >= ENOUGH).map(|part| &*part.name))
}

/// In words, if a failure does more harm the longer it lasts.
pub(super) fn growing(experiment: &Experiment, target: &Target, fault: Fault, brief: &Loss) -> Result<Option<String>> {
    let (run, loss) = experiment.run_to_the_end(target, fault, experiment.lasts.times(PROLONGED))?;
    // The worst of many stretches of time is worse than one, by chance alone.
    let [long, short] = [&loss, brief].map(reliable_count);
    let has_grown =
        Test::NOTABLE.among(PROLONGED).is_worse(long, short) && long.share().as_ppm() >= short.share().as_ppm() * 2;
    let share = has_grown.then(|| format!("the loss reaches {}%", long.share().as_ppm() / 10_000));
    let happening = target.happening(fault);
    let harm = backlog(&run).map(str::to_owned).or(share).filter(|_| loss.is_complete);
    Ok(harm.map(|harm| {
        format!(
            "If {happening} and it stays so for {}, {harm}. The table has only the first {}.",
            loss.duration - experiment.begins(),
            experiment.lasts
        )
    }))
}
