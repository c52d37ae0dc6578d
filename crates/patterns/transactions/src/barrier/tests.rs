//! The truth table, over every order of calls (result R41 of the catalogue: dtm's barrier).

use faultlab_core::engine::{LocalTime, Span};
use faultlab_transactions::barrier::{Barrier, Entry, Phase};
use std::collections::BTreeSet;

const PHASES: [Phase; 3] = [Phase::Forward, Phase::Onward, Phase::Back];

/// All sequences of calls up to this length: every order, with every number of copies.
fn orders(length: usize) -> Vec<Vec<Phase>> {
    let mut all = vec![Vec::new()];
    let mut last = all.clone();
    for _ in 0..length {
        let longer = |order: &Vec<Phase>| PHASES.map(|phase| [order.as_slice(), &[phase]].concat());
        last = last.iter().flat_map(longer).collect();
        all.extend(last.clone());
    }
    all
}

/// dtm's own words: a table with a unique key, and two *insert ignore*, the row of the origin first.
#[derive(Default)]
struct Table(BTreeSet<Phase>);

impl Table {
    /// Whether the business runs.
    fn call(&mut self, phase: Phase) -> bool {
        let origin_is_new = phase == Phase::Back && self.0.insert(Phase::Forward);
        let own_is_new = self.0.insert(phase);
        own_is_new && !origin_is_new
    }
}

/// Plays an order of calls as a participant does; returns which of them ran the business.
fn play(order: &[Phase]) -> Vec<Phase> {
    let mut barrier = Barrier::default();
    let mut ran = Vec::new();
    for phase in order {
        let entry = barrier.entry(1, *phase);
        if entry == Entry::First {
            ran.push(*phase);
        }
        if matches!(entry, Entry::First | Entry::Empty) {
            barrier.pass(1, *phase, LocalTime::default());
        }
    }
    ran
}

#[test]
fn every_order_of_calls_runs_what_two_insert_ignores_run() {
    let orders = orders(8);
    assert_eq!(orders.len(), (3_usize.pow(9) - 1) / 2);
    for order in orders {
        let mut table = Table::default();
        let expected: Vec<Phase> = order.iter().copied().filter(|phase| table.call(*phase)).collect();
        assert_eq!(play(&order), expected, "{order:?}");
    }
}

#[test]
fn in_every_order_each_phase_runs_once_at_most_and_nothing_runs_forward_after_a_call_back() {
    for order in orders(8) {
        let ran = play(&order);
        let place = |phase| ran.iter().position(|other| *other == phase);
        for phase in PHASES {
            let times = ran.iter().filter(|other| **other == phase).count();
            assert!(times <= 1, "{phase:?} ran {times} times in {order:?}");
        }
        let first_back = order.iter().position(|phase| *phase == Phase::Back);
        let first_forward = order.iter().position(|phase| *phase == Phase::Forward);
        match (first_forward, first_back) {
            // The call forward came first: both run, in this order.
            (Some(forward), Some(back)) if forward < back => {
                assert!(place(Phase::Forward) < place(Phase::Back), "{order:?}");
            }
            // The call back came first, or alone: neither runs.
            (_, Some(_)) => assert!(place(Phase::Forward).is_none() && place(Phase::Back).is_none(), "{order:?}"),
            (forward, None) => assert_eq!(forward.is_some(), place(Phase::Forward).is_some(), "{order:?}"),
        }
    }
}

#[test]
fn each_line_of_the_truth_table() {
    let entry = |before: &[Phase], call| {
        let mut barrier = Barrier::default();
        before.iter().for_each(|phase| barrier.pass(1, *phase, LocalTime::default()));
        barrier.entry(1, call)
    };
    use Phase::{Back, Forward, Onward};
    for phase in [Forward, Onward] {
        assert_eq!(entry(&[], phase), Entry::First);
        assert_eq!(entry(&[phase], phase), Entry::Duplicate);
    }
    assert_eq!(entry(&[Back], Forward), Entry::Hanging);
    assert_eq!(entry(&[Forward, Back], Forward), Entry::Duplicate, "its own row is there");
    assert_eq!(entry(&[], Back), Entry::Empty);
    assert_eq!(entry(&[Forward], Back), Entry::First);
    assert_eq!(entry(&[Forward, Back], Back), Entry::Duplicate);
    assert_eq!(entry(&[Back], Back), Entry::Duplicate);
}

#[test]
fn branches_do_not_meet_and_are_forgotten_when_they_are_old() {
    let at = |secs| LocalTime::default() + Span::from_secs(secs);
    let mut barrier = Barrier::default();
    (1..=4).for_each(|branch| barrier.pass(branch, Phase::Back, at(branch)));
    barrier.pass(1, Phase::Back, at(9));
    assert_eq!(barrier.entry(5, Phase::Forward), Entry::First);
    assert!(!barrier.rows(4).ran_forward());
    assert!(barrier.has_older_than(at(3)) && !barrier.has_older_than(at(1)));
    barrier.forget(at(3));
    assert_eq!((barrier.len(), barrier.since(3)), (2, Some(at(3))));
    assert_eq!(barrier.entry(2, Phase::Forward), Entry::First, "forgotten, and so let in again");
    assert_eq!(barrier.entry(3, Phase::Forward), Entry::Hanging);
}
