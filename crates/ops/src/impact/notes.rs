//! Where a ranking says less than it seems to.

use super::rounds::MAX_ROUNDS;
use super::runner::NEIGHBOURS;
use super::{Fault, Loss, Ranking, Row, Scope};
use crate::changes::get;
use crate::what_if::{failing_optional_calls, own_requests};
use faultlab_architecture::Service;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{Share, Span, Text};
use faultlab_core::text;
use faultlab_report::graph::{Cause, Health, Phase};
use faultlab_report::words::short;
use faultlab_scenario::RunReport;

/// With fewer requests during a fault, the shares of an endpoint are mostly chance.
const FEWEST: u64 = 25;

/// How many names a note lists.
const LISTED: usize = 5;

/// Where the seeds of a ranking disagree.
pub(super) fn undecided(ranking: &Ranking) -> Vec<Text> {
    let rows = || ranking.rows.iter().chain(&ranking.events);
    let cures = rows().flat_map(|row| &row.cures);
    let of_cures = cures.flat_map(|it| {
        let harm = it.harm.iter().flat_map(|harm| [&harm.before, &harm.after]);
        harm.chain(it.remains.iter().map(|(_, loss)| loss)).chain(it.helps.then_some(&it.loss))
    });
    let has_range = rows().flat_map(Row::losses).chain(of_cures).flat_map(Loss::spreads).any(|it| !it.is_agreed);
    let range = text!("Chance decides a loss with a range. It is the least and the most of up to {MAX_ROUNDS} tries.");
    let breakdown = text!(
        "Under some seeds most requests fail or are late even without a fault. The numbers leave out those seeds. Fix that first."
    );
    let fragile = rows().filter(|row| row.losses().any(Loss::lasts_sometimes)).map(|row| row.target.name.clone());
    let lasting = listed(Vec::from_iter(fragile.collect::<OrderedSet<_>>()))
        .map(|names| text!("The system usually recovers, but under some seeds it does not, in the rows of {names}."));
    [has_range.then_some(range), lasting, ranking.meets_breakdown().then_some(breakdown)]
        .into_iter()
        .flatten()
        .collect()
}

/// The first of some names, if there are any.
fn listed(names: Vec<String>) -> Option<Text> {
    let listed = names[..names.len().min(LISTED)].join(", ");
    (!names.is_empty()).then(|| match names.len().saturating_sub(LISTED) {
        0 => listed.into(),
        more => text!("{listed} and {more} more"),
    })
}

pub(super) fn of(ranking: &Ranking) -> Vec<Text> {
    let experiment = &ranking.experiment;
    let missed = ranking.missed.iter().map(|missed| text!("The objective is missed even without a fault: {missed}."));
    let strained = strain(&experiment.healthy).map(|cause| text!("Even without a fault, {cause} Fix that first."));
    let mut notes: Vec<Text> = missed.chain(strained).collect();
    let mut note = |names: Vec<String>, sentence: &dyn Fn(Text) -> Text| notes.extend(listed(names).map(sentence));

    let text = |names: Text| {
        text!(
            "Even without a fault, the consumers of {names} hardly keep up. A backlog may never drain, whatever recovery a row shows."
        )
    };
    note(experiment.strained.clone(), &text);

    let later = experiment.standards.0.iter().filter(|(_, it)| !it.is_queue && it.late_after != ranking.late_after);
    let later = later.map(|(name, standard)| format!("{name} after {}", short(standard.late_after)));
    note(later.collect(), &|names| {
        text!("Some endpoints take long even without a fault, so their answers are late at other times: {names}.")
    });

    let text = |names: Text| {
        text!(
            "Few requests go to {names}, so its shares are rough and a failure there may not show. A longer --for gives more."
        )
    };
    note(experiment.rarely_asked(FEWEST).map(str::to_owned).collect(), &text);

    let seeds = Some(experiment.seeds).filter(|seeds| *seeds > 1).map(|seeds| seeds.to_string());
    note(Vec::from_iter(seeds), &|seeds| {
        text!(
            "A failure meets few requests, so each is tried under {seeds} seeds or more. The scenario of a row has the seed that lost most."
        )
    });

    let is_idle = |name: &&str| {
        let service = experiment.healthy.graph().and_then(|graph| graph.service(name));
        service.is_some_and(|service| service.total.requests == 0) && !experiment.subject.says(name, "load")
    };
    let idle = experiment.subject.services().map(|(name, _)| name).filter(is_idle);
    let text = |names: Text| {
        text!(
            "No request reaches {names} without a fault, so the ranking says little about it. Check `ask`, and whether calls name the right endpoints."
        )
    };
    note(idle.map(str::to_owned).collect(), &text);

    let is_coarse = ranking.resolution >= Share::from_ppm(10_000);
    let text = |names: Text| {
        text!(
            "Some requests fail or are late even without a fault. A loss below about {names} cannot be told from those, and shows as 0."
        )
    };
    note(Vec::from_iter(is_coarse.then(|| format!("{}%", ranking.resolution.as_ppm().div_ceil(10_000)))), &text);

    let whole = ranking.rows.iter().filter(|row| row.target.is_service()).map(|row| &row.target.services[0]);
    let stores = whole.filter(|service| service.is_stateful && !service.is_database && service.running > 1);
    let text = |names: Text| {
        text!(
            "There is data in {names}, and here any instance can answer any request. If one is the primary, add `database = {{ failover = \"30s\" }}`."
        )
    };
    note(stores.map(|store| store.name.clone()).collect(), &text);

    let is_hidden = |row: &&Row| {
        let is_tried =
            ranking.events.iter().any(|it| it.worst().0 == Fault::LongCrash && it.target.is_same(&row.target));
        let is_behind = || experiment.behind_queues().any(|service| service.name == row.target.services[0].name);
        row.target.scope == Scope::Instance { of: 1 } && !row.is_single_point() && !is_tried && is_behind()
    };
    let text = |names: Text| {
        text!(
            "There is only one instance of {names}, and a queue hides its short failure: a message that waits is not lost. To see what an outage costs, put a `backlog_age` into [expect] and choose a longer --for."
        )
    };
    note(ranking.rows.iter().filter(is_hidden).map(|row| row.target.name.clone()).collect(), &text);

    let subject = &experiment.subject;
    let text = |names: Text| text!("Optional calls fail even without a fault, and no row counts that: {names}.");
    note(failing_optional_calls(&experiment.healthy), &text);

    let with = |holds: &dyn Fn(&Service) -> bool| subject.services_with(holds).into_iter().map(str::to_owned).collect();
    let percent = own_requests(&experiment.healthy).share().as_ppm() / 10_000;
    let failed = (percent > 0).then(|| text!("Even without a fault, {percent}% of them fail."));
    let text = |names: Text| {
        Text::join(
            [text!("No row counts the requests of the `load` of {names}.")].into_iter().chain(failed.clone()),
            " ",
        )
    };
    note(with(&|it| it.load.is_some()), &text);

    let has_lasting = ranking.rows.iter().chain(&ranking.events).flat_map(Row::losses).any(Loss::is_lasting);
    let text =
        |names: Text| text!("No recovery means none within {names} after the fault. A longer --for watches longer.");
    note(Vec::from_iter(has_lasting.then(|| short(ranking.watched))), &text);

    let text = |names: Text| {
        text!(
            "The probes of {names} take longer to act than a fault lasts. A longer --for shows what they fix or break."
        )
    };
    note(with(&|it| time_to_fail_probes(it) > Some(ranking.lasts)), &text);

    let text = |names: Text| {
        text!(
            "The probes of {names} restart all instances if what they call fails. What that costs depends on when the fault ends, so try several values of --for."
        )
    };
    note(with(&|it| it.probe.is_some_and(|probe| probe.0.deep && probe.0.restart)), &text);

    let text = |names: Text| {
        text!(
            "The instances of {names} break after some time, and these runs may end before that. `faultlab run` shows it."
        )
    };
    note(with(&|it| it.breaks.is_some()), &text);

    let late = subject.services().filter(|(name, _)| subject.failover(name).is_some_and(|time| time >= ranking.lasts));
    let text = |names: Text| {
        text!(
            "The failover of {names} takes longer than a fault lasts, so after a crash or a cut the primary is back before a replica takes over. A longer --for changes that."
        )
    };
    note(late.map(|(name, _)| name.to_owned()).collect(), &text);

    let has_cures = ranking.rows.iter().flat_map(Row::helpful).any(|tried| !tried.cure.is_harmless());
    let text = |names: Text| {
        text!(
            "Only the first cure of a row is tried against other failures, and against at most {names}. After you paste one, --against your old file compares them all."
        )
    };
    note(Vec::from_iter(has_cures.then(|| NEIGHBOURS.to_string())), &text);

    let has_machines_only =
        subject.places("machine").is_some() && get(&subject.written, &["config", "zones"]).is_none();
    let text = |names: Text| text!("The file has `machines` and no {names}, so the loss of a zone is not tried.");
    note(Vec::from_iter(has_machines_only.then(|| "`zones`".to_owned())), &text);

    for scope in [Scope::Zone, Scope::Machine] {
        let count = experiment.subject.places(scope.name()).filter(|count| *count > 1).unwrap_or(0);
        let names = (1..=count).map(|number| format!("{} {number}", scope.name()));
        let empty = names.filter(|name| !ranking.rows.iter().any(|row| row.target.name == *name));
        note(empty.collect(), &|names| text!("No instance runs in {names}, so nothing can fail there."));
    }
    notes
}

pub(super) fn time_to_fail_probes(service: &Service) -> Option<Span> {
    service.probe.map(|probe| probe.0.every.times(probe.0.failures.into()))
}

/// What is at its limit for most of a healthy run, in words. Timeouts and bounded queues can hide that from the objective.
fn strain(healthy: &RunReport) -> Option<&Text> {
    let graph = healthy.graph()?;
    let is_long = |phase: &Phase| !phase.is_intermittent && phase.slices.len() * 2 > graph.slices();
    let is_full = |phase: &Phase| matches!(phase.health, Health::Saturated | Health::PoolExhausted);
    let is_strained = |cause: &&Cause| cause.phases.iter().any(|phase| is_full(phase) && is_long(phase));
    graph.causes.iter().find(is_strained).map(|cause| &cause.text)
}
