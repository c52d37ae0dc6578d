//! The quorum store: conversations, published numbers, the cost of anti-entropy, and settings that cannot be.

use crate::passed;
use faultlab_data::quorum::Quorum;
use faultlab_scenario::Pattern;
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Quorum, "src/quorum/conversations").check();
}

#[test]
fn formulas_give_the_known_numbers_and_the_servers_agree() {
    for (name, settings, known) in [
        ("quorum-availability", &["n=3", "down=5%"][..], 0.99275),
        ("quorum-availability", &["n=5", "down=10%"], 0.99144),
        ("quorum-availability", &["n=4", "down=50%"], 0.3125),
        ("quorum-stale-reads", &["n=3", "r=1", "w=2"], 1.0 / 3.0),
        ("quorum-stale-reads", &["n=5", "r=2", "w=2"], 0.3),
        ("quorum-stale-reads", &["n=5", "r=3", "w=3"], 0.0),
    ] {
        let model = Quorum::models().iter().find(|model| model.name == name).unwrap();
        let measured = measure_at(model, &model.at(settings.iter().copied()).unwrap(), 0, 400, 1);
        let comparison = &measured.comparisons[0];
        assert!((comparison.published.value - known).abs() < 1e-6 && comparison.agrees, "{settings:?}: {measured:?}");
    }
}

#[test]
fn anti_entropy_finds_one_key_among_hundreds_and_sends_little_else() {
    let put = |at, key| format!("[[operation]]\nat = '{at}ms'\nclient = 'c1'\nask = 'put k{key}={at}'\n");
    let writes: String = (1..=300).map(|key| put(key, key)).chain([put(3_100, 7)]).collect();
    let settings = "[config]\nnodes = 3\nhint_window = '0s'\n[network]\nlatency = '100us'\n[disk]\nsync = '0s'\n";
    let report = passed("quorum", &format!("{settings}[[fault]]\nat = '3s'\nfor = '200ms'\ncrash = 'n3'\n{writes}"));
    let sent = report.stats.note("keys_transferred");
    assert!((1..=12).contains(&sent), "{sent} keys");
}

#[test]
fn a_client_that_is_asked_too_fast_refuses_the_excess() {
    let stats = passed("quorum", "[workload]\nclients = 1\npace = { rate = '100/s' }").stats;
    assert!(stats.ok > 150 && stats.failed > 100 && stats.unknown == 0, "{} ok, {} failed", stats.ok, stats.failed);
}

#[test]
fn a_join_waits_for_a_member_that_is_down_and_survives_a_restart() {
    let joins = |fault: &str| {
        let tables = format!("[config]\njoin = [{{ at = '1s' }}]\n[workload]\npace = {{ rate = '10/s' }}\n{fault}");
        passed("quorum", &tables).stats.note("joins")
    };
    let down = |node, lasts| format!("[[fault]]\nat = '900ms'\n{lasts}\ncrash = '{node}'\n");
    assert_eq!(joins(&down("n2", "")), 0);
    assert_eq!(joins(&(down("n2", "for = '2s'") + "[[fault]]\nat = '2s'\nfor = '100ms'\ncrash = 'n6'")), 1);
}

#[test]
fn one_exchange_a_round_sends_one_tree() {
    let trees = |exchanges: &str| {
        let idle = "[[operation]]\nat = '0s'\nclient = 'c1'\nask = 'get k1'";
        passed("quorum", &format!("[config]\n{exchanges}\n{idle}")).stats.kinds()["tree"].sent
    };
    // Each of five servers has five rounds, and shares ranges with four others.
    assert_eq!([trees("exchanges = 1"), trees("")], [25, 100]);
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_reason() {
    for (settings, cause) in [
        ("n = 6", "more than `nodes`, 5"),
        ("w = 4", "more than `n`, 3"),
        ("r = 0", "less than 1"),
        ("nodes = 3\nsloppy = true", "no server can stand in"),
        ("timeout = '0s'", "less than 1ms"),
    ] {
        crate::assert_refused("quorum", settings, cause);
    }
}
