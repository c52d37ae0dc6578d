//! The sharded store: conversations, hash slots, formulas away from their defaults, and settings that cannot be.

use faultlab_data::keyspace::Key;
use faultlab_data::shards::{Shards, slot};
use faultlab_scenario::Pattern;
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Shards, "src/shards/conversations").check();
}

#[test]
fn keys_have_the_slots_of_redis_and_spread_evenly() {
    assert_eq!([1, 2, 3].map(|key| slot(Key(key))), [12_706, 449, 4_576]);
    let mut counts = [0_u32; 16];
    (0..16_000).for_each(|key| counts[usize::from(slot(Key(key)) / 1_024)] += 1);
    let chi_squared = counts.iter().map(|count| count.abs_diff(1_000).pow(2)).sum::<u32>() / 1_000;
    assert!(chi_squared < 31, "the 99th percentile for 15 degrees of freedom is exceeded: {counts:?}");
}

#[test]
fn a_range_moves_with_both_of_its_ends_and_from_all_of_its_owners() {
    let put = |key| format!("[[operation]]\nat = '100ms'\nclient = 'c1'\nask = 'put k{key}=1'\n");
    for (first, last, moved) in [(449, 12_706, 3), (450, 12_705, 1), (449, 449, 1), (6_000, 7_000, 0)] {
        let reshard = format!("[config]\nreshard = [{{ at = '1s', first = {first}, last = {last}, to = 2 }}]\n");
        let report = crate::passed("shards", &(reshard + &[1, 2, 3].map(put).concat()));
        assert_eq!(report.stats.note("keys_migrated"), moved, "{first} to {last}");
    }
}

#[test]
fn formulas_and_measurements_agree_away_from_the_defaults() {
    for model in Shards::models() {
        let values = model.at(["node_timeout=2s", "shards=4"]).unwrap();
        for case in 0..(model.cases)(&values).len() {
            let measured = measure_at(model, &values, case, 40, 1);
            assert!(measured.comparisons.iter().all(|it| it.agrees), "{}: {measured:?}", model.name);
        }
    }
}

#[test]
fn a_restarted_primary_keeps_what_it_has_saved() {
    let lost = |persistence: &str| {
        let config = format!("[config]\nprofile = 'redis'\nwait = 1\nshards = 1\npersistence = {persistence}\n");
        let load = "[workload]\nclients = 1\nmix = { insert = 1 }\npace = { rate = '10/s', arrivals = 'constant' }\n";
        let report =
            crate::passed("shards", &format!("{config}{load}[[fault]]\nat = '4.05s'\nfor = '100ms'\ncrash = 'n1'"));
        crate::remarked(&report, "lost")
    };
    assert_eq!(lost("'always'"), 0);
    assert!(lost("'everysec'") <= 10);
    assert!((40..=41).contains(&lost("'none'")));
    assert_eq!(lost("'snapshots'"), lost("'none'"), "no snapshot of Redis is due in the first minute");
    assert!((1..=20).contains(&lost("'snapshots'\nsave = [{ after = '2s', changes = 5 }]")));
}

#[test]
fn a_replica_that_has_been_cut_off_for_too_long_is_not_promoted() {
    let failovers = |crash_at: u32| {
        let text = format!(
            "title = 'A test'\npattern = 'shards'\nduration = '{}s'\n[config]\nreplica_validity_factor = 1\n\
             [workload]\npace = {{ rate = '1/s' }}\n[[fault]]\nat = '1s'\npartition = ['n1', 'n4']\n\
             [[fault]]\nat = '{crash_at}s'\ncrash = 'n1'",
            crash_at + 3
        );
        let scenario = faultlab_scenario::load(faultlab_data::GROUP.patterns, "test.toml", &text).unwrap();
        scenario.run(&Default::default()).stats.note("failovers")
    };
    assert_eq!([failovers(9), failovers(12)], [1, 0]);
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_cause() {
    for (settings, cause) in [
        ("shards = 0", "not between 1 and 50"),
        ("save = [{ after = '5s', changes = 1 }]", "the servers take no snapshots"),
        ("wait = 2", "more than a shard has replicas"),
        ("reshard = [{ at = '1s', first = 9, last = 16384, to = 1 }]", "9 to 16384 is no range of slots"),
        ("reshard = [{ at = '1s', first = 0, last = 9, to = 4 }]", "there is no shard 4"),
    ] {
        crate::assert_refused("shards", settings, cause);
    }
}
