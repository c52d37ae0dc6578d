//! What patterns say about their own runs: it shows the failure, in plain words, and tells of no harm where there is none.

mod fleets;
mod stores;
mod stories;

use crate::{beginnings, common, drawn_files};
use faultlab::patterns;
use faultlab_scenario as scenario;
use faultlab_scenario::drawing::{Cell, Ink, Narration, Weight};
use faultlab_scenario::{RunOptions, RunReport};

/// A scenario, one of its sentences, and a cell that it marks as wrong.
const FAILURES: &[(&str, &str, Option<&str>)] = &[
    (
        "echo/at_least_once_executes_twice",
        "executes request 9 again, and charges c2 $10 too much",
        Some("$10 too much"),
    ),
    ("ids/clock_steps_back", "which was issued before", None),
    ("paxos/bugs/ignores_accepted", "although A was chosen", Some("both A and B")),
    ("redlock/stories/lost_in_failover", "is a second holder", Some("holds the lock, but not alone")),
    ("lock/paused_holder", "The number was 146 already, so an addition is lost", Some("should be 147")),
    ("raft/sync_off_forgets_votes", "Term 11 has had two leaders, n5 and n2", None),
    ("raft/leader_isolated", "n1 has 3 of 5 votes, a majority, and becomes the leader for term 2", None),
    ("failover/redis_2013", "420 acknowledged writes are lost", Some("420 lost")),
    ("shards/lost_writes", "122 acknowledged writes are lost", Some("122 lost")),
    ("quorum/clock_skew", "c3 reads the old value 1 of k1", Some("1 lost")),
    ("crdt/akka_defaults", "31 acknowledged updates are lost", Some("31 lost")),
    ("log/unclean_election", "52 acknowledged records are lost", Some("52 lost")),
    ("cache/slow_reader", "The cache stores the old version 1 of key 1", Some("cache: version 1")),
    ("registry/crash_without_goodbye", "i3 is dead, but was still on its list", Some("dead but listed: i3")),
    ("gossip/slow_member", "n4 declares n7 dead, although n7 is running", Some("seen as dead by n4")),
    ("configuration/bad_value", "Revision 2 has stopped all 40 instances", Some("stopped by a bad value: 40")),
    ("operator/paused_leader", "operator1 deletes the volume of member 2", Some("a volume in use was deleted")),
    ("two_phase_commit/coordinator_crash_blocks", "bank1 is blocked", Some("bank1: voted yes, blocked")),
    ("tcc/barrier_rows_deleted_too_early", "the reservation is left hanging", Some("bank1: still reserved")),
    ("saga/lost_isolation", "takes back money that has already been spent", Some("-$70, overdrawn")),
    ("outbox/crash_after_commit", "The event is lost", Some("event for bank2: lost")),
    ("queue/bugs/ack_before_work", "which no worker has processed", None),
    ("bft/two_twins", "have committed different versions of block 5", None),
    ("chain/double_spend", "gives the coins of that payment back to the attacker", None),
    ("trust/root_expires", "because root 1, which signed it, has expired", None),
    ("twin/killed_broker", "readings that were already stored are gone", Some("120 lost")),
    ("federated/poison", "The server has mixed false updates into model 1", None),
    ("quantum/eavesdropper", "no bit is safe from an eavesdropper", None),
    ("spiking/bursts", "The result is wrong: in step 131", None),
];

/// In the scenarios of these patterns, all harm violates a property. Others also tell of damage that they allow, such as a false suspicion.
const HARM_IS_A_VIOLATION: &[&str] =
    &["echo", "ids", "paxos", "lock", "redlock", "raft", "operator", "tcc", "saga", "outbox", "queue", "bft"];

fn traced(name: &str, text: &str) -> RunReport {
    let scenario = scenario::load(patterns::ALL, name, text).unwrap_or_else(|error| panic!("{error}"));
    scenario.run(&RunOptions { seed: None, trace: true })
}

fn cells(narration: &Narration) -> impl Iterator<Item = &Cell> {
    let rows = narration.tables.iter().flat_map(|table| &table.rows);
    rows.flat_map(|row| &row.states).flat_map(|(_, cells)| cells)
}

/// Asserts that the sentences and cells of a run contain each of `told`, and none of `untold`.
#[track_caller]
fn assert_told(scenario: &str, told: &[&str], untold: &[&str]) {
    let report = traced("case", scenario);
    let narration = &report.drawing().unwrap().narration;
    let sentences = narration.events.iter().map(|event| event.text.as_str());
    let all = Vec::from_iter(sentences.chain(cells(narration).map(|cell| cell.text.as_str()))).join("\n");
    for words in told {
        assert!(all.contains(words), "`{words}` is missing:\n{scenario}\n{all}");
    }
    for words in untold {
        assert!(!all.contains(words), "`{words}` is false:\n{scenario}\n{all}");
    }
}

/// Whether a text has Rust's syntax, or a node by its number.
fn is_debug_text(text: &str) -> bool {
    let mut pairs = text.chars().zip(text.chars().skip(1));
    pairs.any(|(one, next)| one.is_alphanumeric() && next == '(' || one == '#' && next.is_ascii_digit())
        || text.contains(['{', '}', '_'])
        || text.contains("::")
}

#[track_caller]
fn assert_is_plain(name: &str, narration: &Narration) {
    for event in &narration.events {
        assert!(event.text.ends_with('.') && !is_debug_text(&event.text), "{name}: {}", event.text);
    }
    for cell in cells(narration) {
        assert!(!cell.text.is_empty() && !is_debug_text(&cell.text), "{name}: {}", cell.text);
    }
}

#[test]
fn every_pattern_but_services_has_a_failure_that_it_tells() {
    // `services` has its call graph and the causes in it.
    for pattern in patterns::ALL.iter().filter(|pattern| pattern.name() != "services") {
        let folder = format!("{}/", pattern.name());
        assert!(FAILURES.iter().any(|(name, ..)| name.starts_with(&folder)), "{folder}");
    }
}

#[test]
#[ignore = "long"]
fn a_failure_is_told_and_shown() {
    let scenarios = common::scenarios();
    for (name, sentence, wrong) in FAILURES {
        let (_, text) = scenarios.iter().find(|(file, _)| *file == format!("{name}.toml")).unwrap();
        let report = traced(name, text);
        let narration = &report.drawing().unwrap().narration;
        let mut notable = narration.events.iter().filter(|event| event.weight != Weight::Routine);
        assert!(notable.any(|event| event.text.contains(sentence)), "{name}: {sentence}");
        if let Some(wrong) = wrong {
            assert!(cells(narration).any(|cell| cell.ink == Ink::Wrong && cell.text == *wrong), "{name}: {wrong}");
        }
        assert_is_plain(name, narration);
    }
}

#[test]
#[ignore = "long"]
fn shipped_scenarios_are_told_in_plain_words_and_without_false_harm() {
    for (name, text) in common::scenarios().into_iter().filter(|(name, _)| !name.starts_with("services/")) {
        let report = traced(&name, &beginnings::beginning(&text));
        let narration = &report.drawing().unwrap().narration;
        assert_is_plain(&name, narration);
        if HARM_IS_A_VIOLATION.contains(&report.pattern) && report.violates.is_empty() {
            assert_eq!(narration.events.iter().find(|event| event.weight == Weight::Harm), None, "{name}");
        }
    }
}

#[test]
#[ignore = "long"]
fn drawn_files_are_told_in_plain_words() {
    for pattern in patterns::ALL.iter().filter(|pattern| pattern.name() != "services") {
        for number in 0..4 {
            let text = drawn_files::file::draw(*pattern, number);
            assert_is_plain(&text, &traced("drawn", &text).drawing().unwrap().narration);
        }
    }
}
