//! A primary with failover: conversations, how much the outages lose, and settings that cannot be.

use faultlab_data::failover::Failover;
use faultlab_scenario::{Class, Orders, RunOptions};
use faultlab_search::testing::conversations::Conversations;

#[test]
fn under_sentinel_a_quick_restart_of_the_primary_loses_all_writes_without_a_failover() {
    let tables =
        "[workload]\nmix = { insert = 1 }\npace = { rate = '10/s' }\n[[fault]]\nat = '3s'\nfor = '100ms'\ncrash = 'n1'";
    let run = |profile| crate::passed("failover", &format!("[config]\nprofile = '{profile}'\nwait = 2\n{tables}"));
    let redis = run("sentinel");
    assert!(crate::remarked(&redis, "lost") > 15);
    assert_eq!([redis.stats.note("failovers"), redis.stats.note("full_syncs")], [0, 2]);
    assert_eq!(crate::remarked(&run("orchestrator"), "lost"), 0);
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Failover, "src/failover/conversations").check();
}

/// Clients write ten keys a second, so the loss follows from how long the losing primary serves them.
#[test]
fn an_outage_loses_what_the_losing_side_has_acknowledged() {
    for (name, variant, expected) in [
        ("redis_2013", None, 420),
        ("redis_2013", Some("min-replicas-to-write"), 100),
        ("elasticsearch_2014", None, 150),
        ("rabbitmq_2014", None, 370 * 2 / 5),
        ("github_2018", None, 430 * 3 / 4),
    ] {
        let text = std::fs::read_to_string(format!("../../../scenarios/failover/{name}.toml")).unwrap();
        let file = faultlab_scenario::load(faultlab_data::GROUP.patterns, name, &text).unwrap();
        let report = variant.map(|variant| file.variant(variant).unwrap()).unwrap_or(file).run(&RunOptions::default());
        let lost = report.stats.remarks().iter().find(|remark| remark.about == "Data").unwrap().counts["lost"];
        assert!(lost.abs_diff(expected) <= 10, "{name} {variant:?} loses {lost}");
    }
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_cause() {
    for (settings, cause) in [
        ("wait = 0", "fencing needs an answer from the failed primary"),
        ("wait = 3", "more than the primary has replicas"),
        ("quorum = 4", "not between 1 and 3"),
        ("[workload]\nmix = {}", "all shares of `mix` are zero"),
    ] {
        crate::assert_refused("failover", settings, cause);
    }
}

#[test]
fn only_patterns_that_ask_for_it_get_crashes_without_a_restart() {
    let outages = |pattern: &'static dyn faultlab_scenario::AnyPattern, class| {
        let text = format!("title = 'A test'\npattern = '{}'\nduration = '10s'\n", pattern.name());
        let file = faultlab_scenario::load(&[pattern], "test.toml", &text).unwrap();
        let has_outage = |seed: &u64| {
            let plan = file.draw(class, Orders::default(), *seed).document().0;
            let mut faults = plan.get("fault").and_then(|faults| faults.as_array()).into_iter().flatten();
            faults.any(|fault| fault.get("crash").is_some() && fault.get("for").is_none())
        };
        (0..60).filter(has_outage).count()
    };
    assert!((10..=30).contains(&outages(&Failover, Class::Swarm)));
    assert_eq!(outages(&Failover, Class::Faults), 0);
    assert_eq!(outages(&faultlab_consensus::raft::Raft, Class::Swarm), 0);
}
