//! Each pattern answers the question that its users come with, and variants compare the answers.

use super::support::{Place, code};
use faultlab::patterns;
use serde_json::Value;

/// A pattern, a question about it, and the measure that answers it.
const QUESTIONS: [(&str, &str, &str); 29] = [
    ("bft", "How long does the chain stand still?", "longest_stall"),
    ("cache", "How many reads are stale?", "stale_reads"),
    ("chain", "How many blocks are mined in vain?", "stale_blocks"),
    ("configuration", "How often does a setting stop an instance?", "failures"),
    ("crdt", "How many reads miss an update?", "stale_reads"),
    ("echo", "How often does the server execute a request?", "executions"),
    ("failover", "How many acknowledged writes are lost?", "lost_writes"),
    ("federated", "How many rows does the model get right?", "right"),
    ("gossip", "How often is a running member declared dead?", "false_deaths"),
    ("ids", "How many IDs are issued twice?", "duplicates"),
    ("lock", "How many updates are lost?", "lost_additions"),
    ("log", "How far behind are the consumers?", "consumer_lag"),
    ("operator", "How many writes does reconciling take?", "operator_writes"),
    ("outbox", "How many events are not published yet?", "unpublished_at_end"),
    ("paxos", "Has any slot two values?", "conflicting_slots"),
    ("quantum", "How many pairs are delivered?", "pairs"),
    ("queue", "How long does a job wait?", "backlog_age"),
    ("quorum", "How many acknowledged writes are lost?", "lost_writes"),
    ("raft", "How often does the leader change?", "elections"),
    ("redlock", "How many clients hold the lock at once?", "max_holders"),
    ("registry", "How many calls go to an instance that is gone?", "stale_picks"),
    ("saga", "How many sagas are left unfinished?", "open_at_end"),
    ("services", "How much load do retries add?", "retries"),
    ("shards", "How many acknowledged writes are lost?", "lost_writes"),
    ("spiking", "How many spikes differ from the ideal network's?", "wrong_spikes"),
    ("tcc", "How many reservations are left?", "reserved_at_end"),
    ("trust", "How many calls fail on a certificate?", "bad_certificates"),
    ("twin", "How old is what the twin shows?", "mean_age"),
    ("two_phase_commit", "How long is a participant blocked?", "longest_doubt"),
];

const WORKERS: &str = "title = 'T'\npattern = 'queue'\nduration = '60s'\nnetwork.latency = '1us'\ndisk.sync = '1us'\n\
                       config = { workers = 2, work = '500ms', visibility_timeout = '5s', order = 'none' }\n\
                       workload = { pace = { rate = '10/s', arrivals = 'constant' }, poison = '0%', flaky = '0%' }\n";

fn json(place: &Place, file: &str) -> Vec<Value> {
    let out = place.run(&["run", file, "--json", "--no-files"]).out;
    out.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn the_json_and_a_bound_have_the_same_answer_to_the_question_of_each_pattern() {
    for (pattern, question, name) in QUESTIONS {
        let text = format!("title = 'T'\npattern = '{pattern}'\nduration = '3s'\n");
        let place = Place::with(&[("s.toml", &text)]);
        let measures = &json(&place, "s.toml")[0]["measures"];
        let count = measures[name].as_u64().map(|count| count.to_string());
        let value = count.or(measures[format!("{name}_ns")].as_u64().map(|nanos| format!("{nanos}ns")));
        let value = value.unwrap_or_else(|| panic!("{pattern}: {question} {measures}"));
        place.write("s.toml", format!("{text}expect.{name} = '{value}'"));
        assert_eq!(json(&place, "s.toml")[0]["expectations"][0]["status"], "met", "{pattern}: {question}");
    }
}

#[test]
fn no_measure_has_the_name_of_another_number() {
    for pattern in patterns::ALL {
        let names = Vec::from_iter(pattern.headlines().iter().map(|headline| headline.name()));
        for (headline, name) in pattern.headlines().iter().zip(&names) {
            let is_counter = pattern.counters().iter().any(|counter| counter.name == name);
            assert_eq!(is_counter, headline.counter_name() == Some(name), "{}: {name}", pattern.name());
            assert_eq!(names.iter().filter(|other| *other == name).count(), 1, "{}: {name}", pattern.name());
        }
    }
}

/// Of 600 jobs, two workers finish 240 in a minute. The oldest that is left came after 24 s.
#[test]
fn an_overloaded_queue_shows_the_backlog_that_arithmetic_gives() {
    let place = Place::with(&[("s.toml", WORKERS)]);
    let measures = &json(&place, "s.toml")[0]["measures"];
    assert!((358..=364).contains(&measures["backlog_at_end"].as_u64().unwrap()), "{measures}");
    assert!((35_800..=36_400).contains(&(measures["backlog_age_ns"].as_u64().unwrap() / 1_000_000)), "{measures}");
    let out = place.run(&["run", "s.toml", "--no-files"]).exits(code::PASSED).out;
    assert!(out.contains("backlog_at_end 36") && out.contains("backlog_age 36"), "{out}");
}

#[test]
fn a_table_has_the_number_of_each_bound_and_a_chart_has_each_variant() {
    let text = format!("{WORKERS}expect.redelivered = 0\nvariants.hasty.config.visibility_timeout = '300ms'\n");
    let place = Place::with(&[("s.toml", &text)]);
    let redelivered = &json(&place, "s.toml")[1]["counters"]["redelivered"];
    let out = place.run(&["run", "s.toml", "--no-page"]).exits(code::VIOLATED).out;
    assert!(out.lines().any(|line| line.starts_with("Verdict") && line.ends_with("redelivered")), "{out}");
    assert!(out.contains(&format!("✗ redelivered = 0: found {redelivered}")), "{out}");
    let chart = place.read("out/queue/s/charts/variants.svg");
    assert!(["as written", "hasty", "backlog: "].iter().all(|text| chart.contains(text)));
    // The chart would no longer belong to the run beside it.
    place.run(&["run", "s.toml#", "--no-page"]).exits(code::PASSED);
    assert!(!place.path("out/queue/s/charts/variants.svg").exists());
}

#[test]
fn a_variant_changes_one_fault_as_set_does() {
    let faults = "fault = [{ at = '1s', for = '1s', crash = 'w1' }, { at = '5s', for = '1s', pause = 'w2' }]\n";
    for (variant, set) in [("fault.1.for = '9s'", "fault.1.for=9s"), ("fault.0 = ''", "fault.0=")] {
        let plain = format!("{WORKERS}{faults}");
        let place = Place::with(&[("plain.toml", &plain), ("s.toml", &format!("{plain}variants.v.{variant}"))]);
        let runs = json(&place, "s.toml");
        let set = place.run(&["run", "plain.toml", "--set", set, "--json", "--no-files"]).out;
        assert_eq!(runs[1]["digest"], serde_json::from_str::<Value>(&set).unwrap()["digest"], "{variant}");
        assert_ne!(runs[1]["digest"], runs[0]["digest"], "{variant}");
    }
    let place = Place::with(&[("s.toml", &format!("{WORKERS}{faults}variants.v.fault.2.for = '9s'"))]);
    let err = place.run(&["run", "s.toml", "--no-files"]).err;
    assert!(err.contains("`fault` is a list of 2, so it has no item 2") && err.contains("s.toml:9"), "{err}");
}

#[test]
fn a_variant_outlives_the_removal_of_the_fault_that_it_changes() {
    let text = format!("{WORKERS}fault = [{{ at = '1s', crash = 'w1' }}]\nvariants.v.fault.0.for = '1s'");
    Place::with(&[("s.toml", &text)]).run(&["run", "s.toml", "--no-files", "--set", "fault.0="]).exits(code::PASSED);
}

/// The coordinator is gone for the last four seconds, and a crash tells no participant what was decided.
#[test]
fn a_doubt_lasts_while_its_participant_is_down() {
    let coordinator = "{ at = '2s', crash.role = 'coordinator' }";
    let text = format!(
        "title = 'T'\npattern = 'two_phase_commit'\nduration = '6s'\nvariants.one.fault = [{coordinator}]\n\
         variants.both.fault = [{coordinator}, {{ at = '3s', crash.role = 'in-doubt' }}]"
    );
    let runs = json(&Place::with(&[("s.toml", &text)]), "s.toml");
    let [healthy, one, both] =
        [0, 1, 2].map(|run| runs[run]["measures"]["longest_doubt_ns"].as_u64().unwrap() / 1_000_000);
    assert!(healthy < 1_000 && (3_990..4_500).contains(&one) && both == one, "{healthy}, {one}, {both}");
}

#[test]
fn a_role_that_no_server_has_gets_the_names_of_the_servers() {
    let text = "title = 'T'\npattern = 'registry'\nduration = '4s'\nfault = [{ at = '3s', crash.role = 'registry' }]";
    let out = Place::with(&[("s.toml", text)]).run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("every-fault-strikes") && out.contains("r1, r2"), "{out}");
}

#[test]
fn the_card_of_two_chosen_values_has_both_choices_and_their_slot() {
    let text = "title = 'T'\npattern = 'paxos'\nduration = '4s'\nfault = [\n\
                { at = '0s', for = '2s', partition = [['a1', 'a2', 'p1'], ['a3', 'p2', 'p3']] },\n\
                { at = '2s', for = '10ms', crash = 'a2', wipe = true },\n\
                { at = '2s', partition = [['a1', 'p1'], ['a2', 'a3', 'p2', 'p3']] }]";
    let place = Place::with(&[("s.toml", text)]);
    place.run(&["run", "s.toml", "--no-page"]).exits(code::VIOLATED);
    let card = place.read("out/paxos/s/failure.txt");
    assert!(card.contains("for which ballot 1 chose") && card.contains('☆'), "{card}");
    assert!(card.lines().any(|line| line.trim_start().starts_with("slots.1: ballot 1 with")), "{card}");
}
