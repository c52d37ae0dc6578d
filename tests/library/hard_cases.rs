//! Scenarios that once made a right system look wrong, or the tool hang or fall over.

use faultlab::patterns;
use faultlab_check::{PropertyStatus, Verdict};
use faultlab_scenario as scenario;
use faultlab_scenario::{RunOptions, RunReport};

fn run(text: &str) -> RunReport {
    scenario::load(patterns::ALL, "case.toml", text)
        .unwrap_or_else(|error| panic!("{error}"))
        .run(&RunOptions::default())
}

#[test]
fn what_a_crash_undid_may_be_carried_out_again() {
    let report = run("title = 'A slow disk and a server that crashes often'\npattern = 'echo'\nduration = '20s'\n\
        [disk]\nsync = '30ms'\n[config]\ngive_up = '10s'\n\
        [[fault]]\nat = '500ms'\nfor = '100ms'\nevery = '700ms'\nuntil = '15s'\ncrash = 'server'\n");
    assert_eq!(report.verdict, Verdict::Pass, "{:?}", report.violations().collect::<Vec<_>>());
}

#[test]
fn a_fault_that_strikes_too_often_is_refused_at_once() {
    let text = "title = 'Too often'\npattern = 'echo'\nduration = '1h'\n[expect]\nsettles_within = '1s'\n\
        [[fault]]\nat = '1s'\nfor = '1ns'\nevery = '2ns'\ncrash = 'server'\n";
    let error = scenario::load(patterns::ALL, "case.toml", text).err().unwrap().to_string();
    assert!(error.contains("begin more than 10000 times"), "{error}");
}

#[test]
fn hundreds_of_different_links_and_groups_are_no_trouble() {
    let mut text = String::from("title = 'Many'\npattern = 'echo'\nduration = '1s'\n[workload]\nclients = 400\n");
    for client in 1..=400 {
        text += &format!("[[network.link]]\nfrom = 'c{client}'\nto = 'server'\nlatency = '{client}us'\n");
    }
    let groups: Vec<String> = (1..=400).map(|client| format!("'c{client}'")).collect();
    text += &format!("[[fault]]\nat = '500ms'\nfor = '100ms'\npartition = [{}]\n", groups.join(", "));
    assert_eq!(run(&text).verdict, Verdict::Pass);
}

#[test]
fn an_open_loop_that_asks_more_than_is_answered_is_refused_and_not_stored_up() {
    let report = run("title = 'Overload'\npattern = 'raft'\nduration = '5s'\n\
        [workload]\nclients = 1\npace = { rate = '20000/s' }\n[expect]\nignores = ['an-operation-completes']\n\
        [[fault]]\nat = '1s'\ncrash = 'all'\n");
    assert!(report.stats.failed > 50_000, "{} refused", report.stats.failed);
}

#[test]
fn a_client_that_is_down_is_asked_again_when_it_is_back() {
    let report = run("title = 'Down'\npattern = 'echo'\nduration = '20s'\n\
        [workload]\nclients = 1\npace = { think = '0s' }\n\
        [[fault]]\nat = '1s'\nfor = '15s'\ncrash = 'c1'\n");
    assert_eq!(report.verdict, Verdict::Pass);
    assert!(report.stats.events < 50_000, "{} events", report.stats.events);
    assert_eq!(report.stats.unknown, 1);
}

#[test]
fn a_node_that_two_faults_keep_down_starts_when_both_have_let_go() {
    let report = run("title = 'Overlap'\npattern = 'echo'\nduration = '10s'\n[expect]\noperations_ok = '< 40'\n\
        ignores = ['every-request-is-answered']\n\
        [[fault]]\nat = '500ms'\nfor = '1s'\ncrash = 'server'\n[[fault]]\nat = '1s'\ncrash = 'server'\n");
    assert_eq!(report.verdict, Verdict::Pass, "{:?}", report.expectations);
}

/// Runs a scenario, and demands that this property does not break.
fn holds(property: &str, text: &str) {
    let report = run(text);
    let found = report.properties.iter().find(|it| it.judged.claim.name == property).expect("a property");
    assert!(!matches!(found.judged.standing, PropertyStatus::Broken(_)), "{:?}", found.judged.standing);
}

#[test]
fn changes_from_a_former_server_do_not_keep_an_instance_at_a_dead_one() {
    let mut text = String::from(
        "title = 'A watch that outlives a partition'\npattern = 'configuration'\nseed = 10014\nduration = '8s'\n\
        config = { ping_every = '300ms' }\n\
        [[fault]]\nat = '2s'\nfor = '1s'\npartition = ['s1', ['s2', 's3', 'app']]\n\
        [[fault]]\nat = '3s'\ncrash = 's2'\n",
    );
    for millis in [2_000; 9].into_iter().chain([3_000, 3_700, 4_000, 4_400, 4_700, 5_000, 5_500, 6_000]) {
        text += &format!("[[operation]]\nat = '{millis}ms'\nclient = 'c1'\nask = 'Publish(Good)'\n");
    }
    holds("changes-arrive", &text);
}

#[test]
fn an_instance_that_has_fetched_its_settings_opens_one_watch() {
    holds(
        "changes-arrive",
        "title = 'A fetch just before a ping'\npattern = 'configuration'\nseed = 2298\nduration = '5s'\n\
        operation = [{ at = '4s', client = 'c1', ask = 'Publish(Harmful)' }, { at = '4.56s', client = 'c1', ask = 'Rollback' }, \
        { at = '4.7s', client = 'c1', ask = 'Restore' }]\n\
        [config]\nservers = 2\ncopy_every = '20ms'\nretention = 2\nping_every = '300ms'\nrequest_timeout = '100ms'\nstages = ['50%']\n",
    );
}

#[test]
fn a_control_plane_promises_no_progress_if_the_network_is_slower_than_its_timeouts() {
    let scenario = |latency| {
        format!(
            "title = 'A slow network'\npattern = 'operator'\nduration = '20s'\nnetwork = {{ latency = '{latency}' }}\n\
            workload = {{ clusters = 1, members = 1 }}\n\
            [config]\nlease = '750ms'\nwork = '1ms'\nstart = '30ms'\nstop = '10ms'\ntimeout = '100ms'\nsilence = '300ms'\n\
            bookmarks = '100ms'\nlongest_backoff = '200ms'\n"
        )
    };
    holds("clusters-become-as-wished", &scenario("20ms"));
    holds("served-when-healthy", &scenario("30ms"));
}

#[test]
fn a_report_that_waits_for_a_slow_disk_is_not_late() {
    holds(
        "suspicions-are-reported",
        "title = 'A suspicion during a sync'\npattern = 'shards'\nseed = 863\nduration = '500ms'\n\
        config = { node_timeout = '200ms' }\ndisk = { sync = '20ms' }\nworkload = { clients = 1 }\n\
        network = { loss = '28.3206%', duplicate = '33.997%' }\noperation = [{ at = '100ms', client = 'c1', ask = 'get k1' }]\n\
        [[fault]]\nat = '200ms'\nfor = '180ms'\npartition = [['n1', 'n2', 'n3'], ['n4', 'n5', 'n6']]\n\
        [[fault]]\nat = '242ms'\nfor = '3ms'\ncrash = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']\n\
        [[fault]]\nat = '317ms'\nfor = '3ms'\ncrash = ['n1', 'n2', 'n3']\n",
    );
}

#[test]
fn a_look_may_have_the_number_of_a_transfer_that_was_never_sent() {
    holds(
        "money-is-conserved",
        "title = 'A client that loses its start'\npattern = 'two_phase_commit'\nduration = '1s'\n\
        config = { read_only = false }\ndisk = { sync = '10ms' }\nfault = [{ at = '5ms', for = '100ms', crash = 'c1' }]\n\
        operation = [{ at = '1ms', client = 'c1', ask = 'transfer 3 a1 -> a2' }, { at = '200ms', client = 'c1', ask = 'look a1 a2' }]\n",
    );
}

#[test]
fn the_copy_of_an_old_question_may_delay_a_change_until_the_timeout() {
    let publish = |quality| format!("{{ at = '4s', client = 'c1', ask = 'Publish({quality})' }}");
    let operations = ["Good", "Good", "Harmful", "Good", "Good"].map(publish).join(", ");
    holds(
        "changes-arrive",
        &format!(
            "title = 'A question that comes twice'\npattern = 'configuration'\nseed = 9744\nduration = '8s'\n\
            config = {{ servers = 1, follow = 'blocking', wait = '200ms' }}\nnetwork = {{ duplicate = '2%' }}\noperation = [{operations}]\n"
        ),
    );
}
