//! Whole runs in the simulator, judged by all properties: who is blocked when the coordinator dies.

use faultlab_check::Verdict;
use faultlab_scenario::{AnyPattern, AnyScenario, RunOptions};
use faultlab_search::testing::conversations::Conversations;
use faultlab_transactions::business::Item;
use faultlab_transactions::two_phase_commit::locks::{Got, Locks, Waiting};
use faultlab_transactions::two_phase_commit::txn::Txn;
use faultlab_transactions::two_phase_commit::{Config, Phases, TwoPhaseCommit};

fn scenario(text: &str) -> Box<dyn AnyScenario> {
    let head = "title = \"A test\"\npattern = \"two_phase_commit\"\nduration = \"10s\"\n";
    TwoPhaseCommit.load("test.toml", &format!("{head}{text}")).unwrap_or_else(|error| panic!("{error:?}"))
}

#[test]
#[ignore = "long"]
fn a_crash_of_the_coordinator_never_blocks_three_phases() {
    let text = r#"
        [config]
        phases = "three"
        [workload]
        clients = 4
        [[fault]]
        at = "5s"
        crash = "coordinator"
        "#;
    for seed in 0..100 {
        let report = scenario(text).run(&RunOptions { seed: Some(seed), trace: false });
        assert_eq!(report.verdict, Verdict::Pass, "seed {seed}: {:?}", report.violations().collect::<Vec<_>>());
    }
    assert_eq!(Config::default().phases, Phases::Two);
}

const CRASH_UNDER_LOAD: &str = r#"
    [workload]
    clients = 8
    pace = { think = "0s..1ms" }
    [[fault]]
    at = "4s"
    crash = "coordinator"
    "#;

/// The known weakness of two phases: if a participant is in doubt when the coordinator crashes, it is blocked.
#[test]
fn a_crash_of_the_coordinator_blocks_two_phases() {
    let blocked = |seed| {
        let report = scenario(CRASH_UNDER_LOAD).run(&RunOptions { seed: Some(seed), trace: false });
        let broken: Vec<_> = report.violations().map(|(name, _)| name).collect();
        assert!(broken.iter().all(|name| *name == "nobody-stays-blocked"), "seed {seed}: {broken:?}");
        !broken.is_empty()
    };
    let count = (0..20).filter(|seed| blocked(*seed)).count();
    assert!(count >= 15, "{count} of 20 runs ended blocked");
}

#[test]
fn a_run_that_settles_says_who_is_blocked() {
    let expect = r#"
        [expect]
        settle = { within = "4s", core = ["bank1", "bank2", "bank3"] }
        violates = ["core-settles"]
        ignores = ["nobody-stays-blocked"]
        "#;
    let report = scenario(&format!("{CRASH_UNDER_LOAD}{expect}")).run(&RunOptions::default());
    assert_eq!(report.verdict, Verdict::Pass);
    let told = report.violations().map(|(_, text)| text).collect::<String>();
    assert!(told.contains("is blocked: in doubt about t"), "{told}");
}

const ITEM: Item = Item::Account(1);

fn txn(count: u64) -> Txn {
    Txn(Txn::first(0, 1).0 + count)
}

fn give_back(locks: &mut Locks, of: u64) -> Vec<Txn> {
    let mut granted = Vec::new();
    locks.give_back(txn(of), ITEM, &mut granted);
    granted
}

#[test]
fn readers_share_and_nobody_overtakes_a_writer_that_waits() {
    let mut locks = Locks::new(Waiting::Queue);
    assert_eq!(locks.ask(txn(1), ITEM, false), Got::Granted);
    assert_eq!(locks.ask(txn(2), ITEM, false), Got::Granted);
    assert_eq!(locks.ask(txn(3), ITEM, true), Got::Waits);
    assert_eq!(locks.ask(txn(4), ITEM, false), Got::Waits);
    assert_eq!(give_back(&mut locks, 1), []);
    assert_eq!(give_back(&mut locks, 2), [txn(3)]);
    assert_eq!(give_back(&mut locks, 3), [txn(4)]);
}

#[test]
fn who_stops_waiting_lets_those_behind_it_pass() {
    let mut locks = Locks::new(Waiting::Queue);
    locks.ask(txn(1), ITEM, false);
    locks.ask(txn(2), ITEM, true);
    locks.ask(txn(3), ITEM, false);
    assert_eq!(give_back(&mut locks, 2), [txn(3)]);
}

#[test]
fn the_old_wait_and_the_young_die() {
    let mut locks = Locks::new(Waiting::WaitDie);
    locks.ask(txn(5), ITEM, true);
    assert_eq!(locks.ask(txn(6), ITEM, true), Got::Refused);
    assert_eq!(locks.ask(txn(3), ITEM, true), Got::Waits);
    assert_eq!(locks.ask(txn(4), ITEM, true), Got::Refused, "younger than one that waits");
    assert_eq!(Locks::new(Waiting::NoWait).ask(txn(1), ITEM, true), Got::Granted);
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&TwoPhaseCommit, "src/two_phase_commit/conversations").check();
}
