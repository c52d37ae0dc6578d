//! Surges: clients that are asked several times as often.

use super::driven::{Always, Client};
use super::*;
use crate::engine::Rate;
use crate::sim::workload::{Load, Pace};

/// How many operations two clients are asked in a second, with surges of these times from when to when.
fn asked(pace: Pace, surges: &[(&str, u64, u64)]) -> u64 {
    let mut setup = setup(1_000);
    setup.cluster = Cluster::new();
    setup.cluster.client("c1", Client);
    setup.cluster.client("c2", Client);
    setup.load = Some(Load { workload: Box::new(Always), pace, from: Time::ZERO, until: at(1_000) });
    let fault = |(times, from, to): &(&str, u64, u64)| Fault {
        at: at(*from),
        lasts: Some(millis(to - from)),
        action: Action::Surge(times.parse().unwrap()),
    };
    setup.faults = surges.iter().map(fault).collect();
    let world = run(setup);
    assert!(world.fault_effects().all(|effect| effect.met == 2), "it meets both clients");
    world.stats().invoked
}

#[test]
fn an_open_loop_has_a_multiple_of_its_rate_and_then_its_rate_again() {
    let rate = || "100/s".parse::<Rate>().unwrap();
    let constant = || Pace::Constant { rate: rate() };
    assert_eq!(asked(constant(), &[]), 100);
    assert_eq!(asked(constant(), &[("5", 200, 400)]), 100 + 4 * 20);
    let by_half = asked(constant(), &[("1.5", 200, 600)]);
    assert!(by_half.abs_diff(100 + 20) <= 1, "{by_half}");
    let overlapping = asked(constant(), &[("2", 200, 600), ("3", 400, 800)]);
    assert!(overlapping.abs_diff(100 + 20 + 5 * 20 + 2 * 20) <= 1, "{overlapping}: surges that overlap multiply");
    assert!((260..340).contains(&asked(Pace::Poisson { rate: rate() }, &[("3", 0, 1_000)])));
}

#[test]
fn an_operation_that_was_far_away_comes_within_the_surge() {
    let rare = Pace::Constant { rate: "1/s".parse().unwrap() };
    assert_eq!(asked(rare.clone(), &[]), 1);
    assert_eq!(asked(rare, &[("100", 500, 700)]), 21, "20 more in the fifth of a second");
}

#[test]
fn in_a_closed_loop_clients_think_for_a_fraction_of_the_time() {
    let closed = || Pace::Closed { think: SpanRange::exactly(millis(10)) };
    let usual = asked(closed(), &[]);
    assert_eq!(asked(closed(), &[("5", 200, 400)]), usual + 2 * 4 * 20);
}
