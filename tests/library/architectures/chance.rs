//! Answers against oracles: a system is no worse than itself, its ranking is the same under any seed, and a queue has the capacity that Erlang's formula gives.

use super::draw::Architecture;
use super::{ONCE_WRONG, control, load, numbers};
use faultlab::ops;
use faultlab_experiment::{Change, Count, Paired, Test};
use faultlab_scenario::RunOptions;
use std::collections::BTreeMap;

/// As `impact --against` does it: one pair of runs raises a suspicion, and further ones decide it. No two runs share a seed.
fn compared_with_itself(architecture: &Architecture) -> Change {
    let loaded = load(&architecture.text()).unwrap();
    let mut counts = (1..).map(|seed| {
        let stats = loaded.scenario().run(&RunOptions { seed: Some(seed), trace: false }).stats;
        Count { all: stats.invoked, bad: stats.unsuccessful() }
    });
    let mut pair = || (counts.next().unwrap(), counts.next().unwrap());
    let (new, old) = pair();
    if Test::ANY.compare(new, old) == Change::Same {
        return Change::Same;
    }
    let suspected = if new.share() > old.share() { Change::Worse } else { Change::Better };
    let mut paired = [Paired::new(Test::ANY, suspected).after(new, old)];
    Paired::decide(&mut paired, 0, |_, _| Ok::<_, ()>(vec![Some(pair())])).unwrap();
    paired[0].answer()
}

#[test]
#[ignore = "long"]
fn a_system_differs_from_itself_in_at_most_one_comparison_of_a_hundred() {
    let answers = Vec::from_iter(numbers().into_iter().map(|number| compared_with_itself(&Architecture::draw(number))));
    let count = |wanted: &[Change]| answers.iter().filter(|answer| wanted.contains(answer)).count();
    let (wrong, unknown) = (count(&[Change::Worse, Change::Better]), count(&[Change::Unknown]));
    println!("of {} comparisons, {wrong} are wrong and {unknown} unknown", answers.len());
    assert!(wrong * 100 <= answers.len());
}

/// The share of all requests that each failure loses. Ranges are left out, and so is a system that fails by itself.
fn shares_under(seed: u64, number: u64) -> BTreeMap<(String, &'static str), u32> {
    let text = Architecture::draw(number).text().replace(&format!("seed = {number}"), &format!("seed = {seed}"));
    let mut options = ops::impact::Options::default();
    options.cures = 0;
    let rows = ops::impact(&load(&text).unwrap(), &options, &mut control()).map_or(Vec::new(), |ranking| ranking.rows);
    let all = rows.iter().flat_map(|row| row.faults().map(move |(fault, loss)| (row, fault, loss)));
    all.filter(|(.., loss)| loss.spread.is_some_and(|spread| spread.is_agreed))
        .map(|(row, fault, loss)| ((row.target.name.clone(), fault.name()), loss.of_all.as_ppm()))
        .collect()
}

#[test]
#[ignore = "long"]
fn another_seed_moves_at_most_two_losses_of_a_hundred_by_twenty_points() {
    let mut differences = Vec::new();
    for number in numbers().into_iter().filter(|number| !ONCE_WRONG.contains(number)) {
        let [one, other] = [1, 20].map(|seed| shares_under(seed, number));
        differences.extend(one.iter().filter_map(|(failure, share)| Some(share.abs_diff(*other.get(failure)?))));
    }
    let moved = differences.iter().filter(|difference| **difference >= 200_000).count();
    println!("of {} losses, {moved} move by twenty points or more", differences.len());
    assert!(differences.iter().any(|difference| *difference > 0) && moved * 50 <= differences.len());
}

/// The share of the requests to an M/M/c queue that take longer than a time. All times are in units of the mean time of work.
fn share_slower_than(time: f64, workers: u32, load: f64) -> f64 {
    let blocked = (1..=workers).fold(1.0, |blocked, worker| load * blocked / (f64::from(worker) + load * blocked));
    let waits = blocked / (1.0 - load / f64::from(workers) * (1.0 - blocked));
    let spare = f64::from(workers) - load;
    let after_waiting = (spare * libm::exp(-time) - libm::exp(-spare * time)) / (spare - 1.0);
    (1.0 - waits) * libm::exp(-time) + waits * after_waiting
}

#[test]
#[ignore = "long"]
fn the_capacity_of_a_queue_is_that_of_the_formula_at_any_rate() {
    // Workers, the mean time of work in microseconds, the bound on the p99 in such times, and the rate in the file.
    for (workers, work, bound, rate) in [
        (1, 3_800_000, 20, "100/s"),
        (2, 1_000_000, 10, "3000/s"),
        (1, 100_000, 15, "0.2/s"),
        (4, 50_000, 8, "1/s"),
        (10, 10_000, 7, "20000/s"),
        (2, 500, 12, "10/s"),
        (10, 400, 6, "0.5/s"),
    ] {
        let file = format!(
            "title = 'T'\npattern = 'services'\nduration = '20s'\nnetwork.latency = '1us'\n\
             config.services.api = {{ workers = {workers}, queue = 100000, time.mean = '{work}us' }}\n\
             workload = {{ pace.rate = '{rate}', call.timeout = '{work}ms' }}\nexpect.latency_p99 = '<= {}us'",
            work * bound
        );
        let capacity = ops::capacity(&load(&file).unwrap(), &Default::default(), &mut control()).unwrap();
        let load = capacity.healthy.median().unwrap().0 as f64 * f64::from(work) / 1e9;
        let [below, above] = [load / 1.05, load / 0.95].map(|load| share_slower_than(bound.into(), workers, load));
        assert!(below < 0.01 && above > 0.01, "{workers} workers take a load of {load}");
    }
}
