//! A sweep tests the system that its file names, and a setting that explains a violation is named.

use crate::common;
use faultlab::patterns;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, Class, Orders, RunOptions};
use toml::Table;

fn load(pattern: &str, more: &str) -> Box<dyn AnyScenario> {
    let text = format!("title = 'T'\npattern = '{pattern}'\nduration = '1s'\n{more}");
    scenario::load(patterns::ALL, pattern, &text).unwrap_or_else(|error| panic!("{error:?}\n{text}"))
}

fn config(scenario: &dyn AnyScenario) -> Table {
    scenario.document().0.get("config").and_then(|config| config.as_table().cloned()).unwrap_or_default()
}

/// `[config]` of some plans that draw settings.
fn drawn(scenario: &dyn AnyScenario) -> Vec<Table> {
    let plan = |seed: u64| {
        scenario.draw([Class::Swarm, Class::Storm, Class::Zombies][seed as usize % 3], Orders::default(), seed)
    };
    (0..12).map(|seed| config(&*plan(seed))).collect()
}

#[test]
fn a_profile_keeps_its_mechanism_and_only_its_size_is_drawn() {
    for (pattern, profile, sizes) in [
        ("raft", "etcd", &["nodes"][..]),
        ("gossip", "consul", &["members", "spares"]),
        ("registry", "etcd", &["services", "instances"]),
        ("configuration", "nacos", &["servers", "instances"]),
        ("shards", "redis", &["batch", "reshard"]),
    ] {
        let file = load(pattern, &format!("config.profile = '{profile}'"));
        let product = |mut table: Table| {
            table.retain(|key, _| !sizes.contains(&key));
            table
        };
        let plans = drawn(&*file);
        assert!(plans.iter().any(|plan| *plan != config(&*file)), "{pattern} draws nothing");
        for plan in plans {
            assert_eq!(product(plan), product(config(&*file)), "{pattern}");
        }
    }
}

#[test]
fn no_timeout_is_drawn_below_the_round_trip() {
    let slow_link = "network.link = [{ from = '*', to = '*', latency = '100ms' }]";
    for (pattern, timeout, slow) in [
        ("echo", "timeout", "network.latency = '100ms'"),
        ("registry", "request_timeout", "network.latency = { median = '40ms', p99 = '110ms' }"),
        ("raft", "election_timeout", "disk.sync = '200ms'"),
        ("gossip", "probe_timeout", slow_link),
        ("two_phase_commit", "vote_timeout", "nodes.work = '100ms'"),
        ("services", "calls", "network.latency = '100ms'"),
    ] {
        let length = |plan: &Table| {
            let value = plan.get(timeout)?;
            Some(value.get("timeout").unwrap_or(value).as_str()?.parse::<SpanRange>().unwrap().min)
        };
        let shortest = drawn(&*load(pattern, slow)).iter().filter_map(length).min();
        assert!(shortest >= Some(Span::from_millis(200)), "{pattern}: {shortest:?}");
    }
}

#[test]
fn a_written_setting_stays_even_if_it_is_the_default() {
    for plan in drawn(&*load("gossip", "config.detector = 'swim'")) {
        assert_eq!(plan.get("detector"), None, "a document leaves the default out");
    }
}

#[test]
fn no_draw_gives_up_what_the_workload_relies_on() {
    for (pattern, data) in [("failover", ""), ("quorum", ""), ("crdt", "config.data = 'counter'")] {
        let file = load(pattern, &format!("{data}\nworkload.relies_on = ['no-write-is-lost']"));
        for seed in 0..12 {
            let plan = file.draw(Class::Swarm, Orders::default(), seed);
            assert_eq!(plan.weak_settings(), [], "{pattern}, seed {seed}");
            assert_ne!(config(&*plan), config(&*file));
        }
    }
}

#[test]
fn clocks_are_blamed_only_if_their_drifts_add_up_to_too_much() {
    let slow =
        |at: &str, by: &str| format!("{{ at = '{at}', for = '200ms', clock_drift = {{ who = 'n1', by = '{by}' }} }}");
    for (clock, faults, is_blamed) in [
        ("10%", vec![slow("200ms", "-20%")], false),
        ("10%", vec![slow("200ms", "5%")], true),
        ("1%", vec![slow("200ms", "-8%"), slow("400ms", "-8%")], false),
        ("1%", vec![slow("200ms", "-8%"), slow("300ms", "-8%")], true),
    ] {
        let text = format!(
            "config = {{ reads = 'lease', clock_drift = '10%' }}\nclock = [{{ node = 'n1', drift = '{clock}' }}]\nfault = [{}]",
            faults.join(", ")
        );
        assert_eq!(!load("raft", &text).weak_settings().is_empty(), is_blamed, "{text}");
    }
    for pattern in ["raft", "lock", "operator"] {
        let reads = if pattern == "raft" { "config.reads = 'lease'" } else { "" };
        let text = format!("title = 'T'\npattern = '{pattern}'\nduration = '10s'\n{reads}");
        let file = scenario::load(patterns::ALL, pattern, &text).unwrap();
        for (class, seed) in (0..20).flat_map(|seed| [(Class::Zombies, seed), (Class::Storm, seed)]) {
            assert_eq!(file.draw(class, Orders::default(), seed).weak_settings(), [], "{pattern}, seed {seed}");
        }
    }
}

#[test]
fn the_summary_and_the_card_name_the_setting_and_its_cure() {
    let text = include_str!("../../scenarios/lock/paused_holder.toml");
    let file = scenario::load(patterns::ALL, "lock", text).unwrap();
    let report = file.run(&RunOptions { trace: true, ..RunOptions::default() });
    let remark = &report.stats.remarks().last().unwrap().text;
    assert!(remark.starts_with("fencing = false gives up no-addition-is-lost"), "{remark}");
    assert!(remark.ends_with("Cure: fencing = true. A replay with this cure has no such violation."), "{remark}");
    let card = file.card(&report.failures[0], "");
    assert!(card.contains("Setting:  fencing = false gives up this property"), "{card}");
    assert_eq!(file.variant("with fencing tokens").unwrap().weak_settings(), []);
}

/// Recovery in time, the time to find a cause, and a directory that runbooks empty depend on many settings. No single one gives them up.
#[test]
#[ignore = "long"]
fn a_setting_explains_each_violation_that_a_scenario_shows_without_a_bug() {
    const BY_DEGREE: [&str; 4] =
        ["it-recovers", "core-settles", "the-cause-is-found-in-time", "some-instance-is-asked"];
    let mut unexplained = Vec::new();
    for (name, text) in common::scenarios() {
        let file = scenario::load(patterns::ALL, &name, &text).unwrap();
        let variants: Vec<_> = file.variants().into_iter().filter_map(|variant| file.variant(variant)).collect();
        for one in variants.iter().chain([&file]).filter(|one| !config(&***one).contains_key("bug")) {
            let weak = one.weak_settings();
            let shown = one.violates().iter().filter(|property| !BY_DEGREE.contains(&property.as_str()));
            let missed = shown.filter(|property| !weak.iter().any(|weak| weak.explains(property)));
            unexplained.extend(missed.map(|property| format!("{name}: {property}")));
        }
    }
    assert_eq!(unexplained, [""; 0]);
}

/// A lock that lives for 64 s would outlast the job, and also the time for which a restarted server waits.
#[test]
fn a_change_that_gives_a_lock_two_holders_is_not_a_cure() {
    let file = "title = 'T'\npattern = 'redlock'\nduration = '60s'\nworkload.clients = 2\n\
        config = { servers = 3, fsync = false, ttl = '8s', work = '50s', restart_delay = '9s' }\n\
        fault = [{ at = '5s', for = '1s', crash = 'r1' }, { at = '25s', for = '1s', crash = 'r2' }]";
    let scenario = faultlab_scenario::load(faultlab::patterns::ALL, "s.toml", file).unwrap();
    let cures = Vec::from_iter(scenario.blamed_settings("a-job-is-done").into_iter().map(|weak| weak.cure));
    assert_eq!(cures, ["servers = 5", "duration = \"120s\""]);
}
