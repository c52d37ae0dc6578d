//! Gossip membership: conversations message by message, published numbers, and settings that cannot be.

use faultlab_check::Verdict;
use faultlab_discovery::gossip::{Config, Gossip, Load, Profile};
use faultlab_scenario::{AnyScenario, Pattern, RunOptions, ScenarioError};
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;

fn load(settings: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
    let text = format!("title = 'A test'\npattern = 'gossip'\nduration = '25s'\n{settings}\n");
    faultlab_scenario::load(&[&Gossip], "test.toml", &text)
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Gossip, "src/gossip/conversations").check();
}

/// The numbers are those of the first cases, and were computed outside of Faultlab.
#[test]
#[ignore = "long"]
fn formulas_give_the_known_numbers_and_members_agree_with_them() {
    for (name, trials, settings, known) in [
        ("gossip-first-detection", 1_000, "members=10", &[1.530, 1.482][..]),
        ("gossip-crash-detection", 200, "members=5", &[1_810.0, 5_810.0]),
        ("gossip-load", 1, "members=16", &[2.0, 15.0]),
        ("gossip-lifeguard", 5, "stall=30s", &[23.0, 0.0]),
        ("gossip-rounds", 30, "fanout=3", &[5.68]),
        ("gossip-residue", 15, "lose_interest=2", &[0.06]),
        ("gossip-timers", 1, "members=1000", &[72_000.0, 34_144.0, 12_000.0, 180_000.0, 16.0]),
        ("gossip-phi", 1, "deviation=200ms", &[2_045.0, 18_420.0]),
        ("gossip-phi", 1, "threshold=12 pause=3s", &[4_629.0]),
        ("gossip-catalog", 3, "members=300", &[150_000.0]),
    ] {
        let model = Gossip::models().iter().find(|model| model.name == name).unwrap();
        let values = model.at(settings.split(' ')).unwrap();
        let cases = (model.cases)(&values);
        for (case, known) in cases.iter().zip(known) {
            assert!((case.published[0].value - known).abs() <= known * 0.015, "{name}: {case:?} for {known}");
        }
        for case in 0..cases.len() {
            let measured = measure_at(model, &values, case, trials, 1);
            assert!(measured.comparisons.iter().all(|it| it.agrees), "{name} {case}: {:?}", measured.comparisons);
        }
    }
}

#[test]
fn a_crash_among_a_thousand_members_becomes_known() {
    let text = "config.members = 1000\nfault = [{ at = '1s', crash = 'n700' }]\nexpect.settle = { within = '1ms', core = 'n1*' }";
    let report = load(text).unwrap().run(&RunOptions::default());
    assert_eq!(report.verdict, Verdict::Pass, "{:?}", report.violations().collect::<Vec<_>>());
    let deaths = &report.stats.remarks()[0].counts;
    assert_eq!((deaths["stopped"], deaths["running"]), (1, 0));
}

#[test]
fn a_member_that_is_killed_while_it_leaves_can_join_again() {
    let ask = |(at, change)| format!("[[operation]]\nat = '{at}ms'\nclient = 'operator'\nask = '{change} n4'\n");
    let text = [(100, "leave"), (300, "kill"), (500, "join")].map(ask).concat();
    assert_eq!(load(&text).unwrap().run(&RunOptions::default()).verdict, Verdict::Pass);
}

#[test]
fn every_profile_is_valid() {
    for profile in [Profile::Consul, Profile::ConsulWan, Profile::Swim, Profile::Akka, Profile::Cassandra] {
        assert_eq!(Gossip::problems(&Config::of(Some(profile)), &Load::default()), [], "{profile:?}");
    }
}

#[test]
fn under_serf_a_dead_member_gets_about_one_attempt_to_reconnect_in_each_interval() {
    let attempts = |profile: &str| {
        let config = format!(
            "config = {{ profile = '{profile}', members = 9, sync_interval = '24h', reconnect_interval = '500ms' }}"
        );
        let report =
            load(&format!("{config}\n[[fault]]\nat = '1s'\ncrash = 'n9'")).unwrap().run(&RunOptions::default());
        report.stats.kinds()["sync"].sent
    };
    // The death is known for about 38 intervals. Without the throttle each of eight members tries in each.
    let (throttled, all) = (attempts("consul"), attempts("swim"));
    assert!((20..60).contains(&throttled) && all > 250, "{throttled} and {all}");
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_reason() {
    for (settings, reason) in [
        ("config.members = 1", "between 2 and 1000"),
        ("config.seeds = 6", "between 1 and 5"),
        ("config.spares = 4294967295", "between 0 and 995"),
        ("config.probe_interval = '200ms'", "the next probe begins after 200ms"),
        ("config = { detector = 'heartbeat', heartbeat_timeout = '1s' }", "heartbeats come only every 1s"),
        ("config = { dissemination = 'pull', lose_interest = 2 }", "applies only to"),
        ("operation = [{ at = '1s', client = 'operator', ask = 'join n6' }]", "there is no n6"),
        ("operation = [{ at = '1s', client = 'operator', ask = 'tag n0=1' }]", "tag n3=7"),
    ] {
        let said = format!("{:?}", load(settings).map(|_| ()).unwrap_err());
        assert!(said.contains(reason), "{settings}: {said}");
    }
}
