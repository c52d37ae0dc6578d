//! Services that call each other: whole runs, the defaults of products, and what theory says about queues.

use super::{formula, model};
use faultlab_check::Verdict;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{AnyPattern, RunOptions, RunReport};
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;
use faultlab_services::Services;
use faultlab_services::config::Service;
use faultlab_services::slab::Slab;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Services, "src/conversations").check();
}

fn run(seed: u64, text: &str) -> RunReport {
    let head = "title = 'A test'\npattern = 'services'\nduration = '40s'\n";
    let scenario = Services.load("test.toml", &format!("{head}{text}")).unwrap_or_else(|error| panic!("{error:?}"));
    scenario.run(&RunOptions { seed: Some(seed), trace: false })
}

/// A sync changes the disk of a node. What the node did before that is not done again.
#[test]
fn a_sync_repeats_no_request() {
    let text = "[config]\nservices = { shop = { calls = ['inventory'] }, inventory = {} }\n[disk]\nsync = '50ms'";
    for seed in 0..10 {
        let report = run(seed, text);
        assert_eq!(report.verdict, Verdict::Pass, "seed {seed}: {:?}", report.violations().collect::<Vec<_>>());
    }
}

/// The timeout of a probe and the next probe then come at the same time.
#[test]
fn a_probe_may_take_until_the_next_one() {
    let failed = |timeout| {
        let probe = format!("{{ every = '1s', timeout = '{timeout}' }}");
        let fault = "[[fault]]\nat = '10s'\ncrash = 'shop-1'";
        run(1, &format!("[config.services]\nshop = {{ instances = 2, probe = {probe} }}\n{fault}")).counters["probes_failed"]
    };
    assert!(failed("1s") >= 28, "{}", failed("1s"));
    assert!(failed("500ms") >= 28, "{}", failed("500ms"));
}

/// Without a timeout an operation may never end, so those that end are no fair sample.
#[test]
fn callers_that_wait_for_ever_count_as_not_answered() {
    let hanging = |share| {
        let reviews = format!("{{ to = 'reviews', share = '{share}' }}");
        let services = format!("shop = {{ workers = 1000, calls = [{reviews}] }}\nreviews = {{}}");
        run(
            1,
            &format!(
                "[config.services]\n{services}\n[config.calls]\ntimeout = '1h'\n[[fault]]\nat = '10s'\npause = 'reviews'"
            ),
        )
    };
    let report = hanging("30%");
    let broken: Vec<_> = report.violations().map(|(name, _)| name).collect();
    assert_eq!(broken, ["it-recovers"]);
    assert_eq!(hanging("5%").verdict, Verdict::Pass, "nineteen of twenty are answered");
}

/// An instance is gone for ever. HAProxy looks every 2 s and AWS every 30 s. Kubernetes sees at once that it has exited.
#[test]
fn a_probe_has_the_defaults_of_its_product() {
    let failed = |profile| {
        let services = format!("[config.services]\nshop = {{ instances = 2, probe = {{ profile = '{profile}' }} }}");
        run(1, &format!("{services}\n[[fault]]\nat = '5s'\ncrash = 'shop-1'")).stats.failed
    };
    let (haproxy, kubernetes, aws) = (failed("haproxy"), failed("kubernetes"), failed("aws"));
    assert!(kubernetes < 3 && haproxy > 100 && haproxy * 2 < aws, "{haproxy}, {kubernetes}, {aws}");
}

/// An instance that was down for some seconds is listed again after so many good answers.
#[test]
fn an_instance_comes_back_after_enough_successes() {
    let lists = |successes| {
        let probe = format!("{{ every = '1s', successes = {successes} }}");
        let fault = "[[fault]]\nat = '5s'\nfor = '5s'\npause = 'shop-1'";
        let text = format!("[config.services]\nshop = {{ instances = 2, probe = {probe} }}\n{fault}");
        run(1, &text).counters["endpoint_changes"]
    };
    assert_eq!((lists(1), lists(20), lists(100)), (2, 2, 1));
}

/// A surge to five times the load: Knative's autoscaler notices it within seconds, that of Kubernetes when it looks next.
#[test]
fn an_autoscaler_has_the_rule_of_its_product() {
    let failed = |profile| {
        let scale = format!("{{ max = 20, profile = '{profile}' }}");
        let shop = format!("shop = {{ workers = 1, queue = 10, time = '10ms', startup = '1s', scale = {scale} }}");
        run(
            1,
            &format!(
                "[config.services]\n{shop}\n[workload]\npace = {{ rate = '50/s' }}\n[[fault]]\nat = '16s'\nsurge = 8"
            ),
        )
        .stats
        .failed
    };
    let (knative, kubernetes) = (failed("knative"), failed("kubernetes"));
    assert!(knative * 2 < kubernetes, "{knative}, {kubernetes}");
}

/// All calls fail by their timeouts. Without the bound each is tried again.
#[test]
fn only_so_many_retries_are_under_way_at_once() {
    let retries = |bound: &str| {
        let text = format!(
            "[config.calls]\nretries = 1\n{bound}\n[config.services]\nshop = {{}}\n[[fault]]\nat = '10s'\npause = 'shop'"
        );
        run(1, &text).counters["retries"]
    };
    let (all, three) = (retries(""), retries("retries_at_once = 3"));
    assert!(all > 2_700, "{all}");
    // Each of the three waits for a second.
    assert!((78..=90).contains(&three), "{three}");
}

/// A silent instance holds only its own four requests at a time, each for the timeout of a second.
#[test]
fn an_instance_with_many_open_requests_is_passed_over() {
    let failed = |bound: &str| {
        let text = format!(
            "[config.calls]\n{bound}\n[config.services]\nshop = {{ instances = 2 }}\n[[fault]]\nat = '10s'\npause = 'shop-1'"
        );
        run(1, &text).stats.failed
    };
    assert!(failed("") > 1_300, "{}", failed(""));
    assert!((104..=120).contains(&failed("at_once_each = 4")), "{}", failed("at_once_each = 4"));
}

/// What a file says counts more than its product, and what it leaves out is the product's.
#[test]
fn a_product_fills_in_what_a_file_leaves_out() {
    let text = "profile = 'tomcat'\nqueue = 7\nprobe = { profile = 'haproxy', timeout = '1s' }\nscale = { profile = 'knative', max = 3 }";
    let service: Service = toml::from_str(text).unwrap();
    assert_eq!((service.workers, service.queue, service.blocking), (200, 7, true));
    let probe = service.probe.as_ref().unwrap().0;
    assert_eq!((probe.every, probe.timeout, probe.successes), (Span::from_secs(2), Span::from_secs(1), 2));
    let scale = service.scale.as_ref().unwrap().0;
    assert_eq!((scale.max, scale.every, scale.target), (3, Span::from_secs(2), Share::from_ppm(700_000)));
    let written = toml::to_string(&service).unwrap();
    assert_eq!(toml::from_str::<Service>(&written).unwrap(), service, "{written}");
}

#[test]
fn an_old_key_finds_nothing_in_a_place_that_is_taken_again() {
    let mut slab = Slab::default();
    let first = slab.add("first");
    assert_eq!(slab.take(first), Some("first"));
    let second = slab.add("second");
    assert_eq!((second.place, slab.get(first), slab.get(second)), (first.place, None, Some(&"second")));
    assert_eq!((slab.take(first), slab.len()), (None, 1));
}

/// Some models at two points each, with few trials: `faultlab reproduce` runs all of them.
#[test]
fn what_is_measured_is_what_the_formula_gives() {
    for (name, points) in [
        ("retry-amplification", [["layers=2", "attempts=3"], ["layers=1", "failed=50%"]]),
        ("outliers", [["bad=1", "deviations=1.9"], ["bad=3", "deviations=2"]]),
        ("window-limits", [["limit=100", "after=1%"], ["limit=7", "after=50%"]]),
        ("cascade", [["servers=4", "busy=50%"], ["servers=5", "busy=70%"]]),
        ("adaptive-sampling", [["times=100", "tolerance=30%"], ["times=7", "tolerance=10%"]]),
        ("hpa", [["instances=50", "busy=90%"], ["instances=3", "busy=100%"]]),
        ("kpa", [["requests=1000", "each=100"], ["requests=70", "each=10"]]),
        ("rolling-update", [["instances=3", "surge=25%"], ["instances=1", "missing=25%"]]),
        ("canary-time", [["step=10%", "failures=2"], ["step=50%", "failures=1"]]),
        ("retry-throttle", [["tokens=10", "ratio=10%"], ["tokens=5", "ratio=50%"]]),
    ] {
        for settings in points {
            let values = model(name).at(settings).unwrap();
            for case in 0..(model(name).cases)(&values).len() {
                let measured = measure_at(model(name), &values, case, 1, 1);
                assert!(measured.comparisons.iter().all(|it| it.agrees), "{name} {settings:?}: {measured:?}");
            }
        }
    }
}

#[test]
fn what_cannot_be_has_a_cause_and_a_cure() {
    let said = |name: &str, settings: &[&str]| {
        let mistake = model(name).at(settings.iter().copied()).unwrap_err();
        format!("{}; {}", mistake.message, mistake.help)
    };
    let overloaded = said("supermarket", &["busy=100%"]);
    assert!(overloaded.contains("queues grow without end; choose a value from 1% to 99%"), "{overloaded}");
    let too_long = said("supermarket", &["choices=1", "busy=99%"]);
    assert!(too_long.contains("choose `busy` up to 96%"), "{too_long}");
    assert!(said("metastability", &["rate=33.4/s"]).contains("near the threshold of 33.3/s"));
}

/// Values from textbooks and papers. Work takes 100 ms on average.
#[test]
fn formulas_give_their_known_values() {
    for (name, settings, known) in [
        ("erlang-b", &["workers=10", "busy=90%"][..], 0.16796),
        ("erlang-c", &["workers=10", "busy=90%"], 66.873),
        ("erlang-c", &["workers=16", "busy=95%"], 97.524),
        ("erlang-c", &["workers=1", "busy=80%"], 400.0),
        ("pollaczek-khinchine", &["busy=80%"], 200.0),
        ("bounded-queue", &["places=9", "workers=1", "busy=100%"], 1.0 / 11.0),
        ("bounded-queue", &["places=0", "workers=10", "busy=90%"], 0.16796),
        ("bounded-queue", &["places=1000", "workers=1", "busy=200%"], 0.5),
        ("supermarket", &["choices=2", "busy=90%"], 261.41),
        ("supermarket", &["choices=5", "busy=99%"], 290.17),
    ] {
        let found = formula(name, settings);
        assert!((found / known - 1.0).abs() < 2e-4, "{name} {settings:?}: {found} for {known}");
    }
    let balancers = model("balancers");
    let cases = (balancers.cases)(&balancers.at(["servers=100", "busy=90%"]).unwrap());
    let in_turn = cases.iter().find(|case| case.case == "round robin").unwrap().published[0].value;
    assert!((517.8..525.0).contains(&in_turn), "a little longer than with even gaps: {in_turn}");
}

const RESTART: &str = "[[fault]]\nat = '20s'\nfor = '1s'\ncrash = 'shop-controller'";

fn count(report: &RunReport, counter: &str) -> u64 {
    report.stats.note(counter)
}

#[test]
fn a_controller_that_restarts_keeps_its_verdict_on_a_release() {
    for kind in ["", ", step = '50%'"] {
        for (errors, verdict) in [("50%", "rolled_back"), ("0%", "promoted")] {
            let release = format!("{{ at = '2s', drain = '1s', canary = '3s', errors = '{errors}'{kind} }}");
            let shop = format!("[config.services]\nshop = {{ instances = 2, startup = '1s', release = {release} }}\n");
            let (healthy, restarted) = (run(1, &shop), run(1, &format!("{shop}{RESTART}")));
            assert_eq!(count(&restarted, verdict), 1, "{release}");
            assert_eq!(restarted.stats.failed, healthy.stats.failed, "{release}");
        }
    }
}

#[test]
fn a_restart_does_not_put_off_a_release() {
    let shop = "[config.services]\nshop = { startup = '1s', release = { at = '25s', canary = '3s' } }";
    assert_eq!(count(&run(1, &format!("{shop}\n{RESTART}")), "promoted"), 1);
}

/// A service that begins with one instance and needs five.
fn scaled(settings: &str, fault: &str) -> RunReport {
    let scale = format!("{{ max = 8, every = '1s'{settings} }}");
    let shop = format!("{{ workers = 1, queue = 5, time = '40ms', startup = '500ms', scale = {scale} }}");
    run(1, &format!("[config.services]\nshop = {shop}\n[workload]\npace = {{ rate = '100/s' }}\n{fault}"))
}

#[test]
fn a_controller_that_restarts_keeps_the_instances_that_the_load_needs() {
    let (restarted, healthy) = (scaled("", RESTART).stats.failed, scaled("", "").stats.failed);
    assert!(restarted <= healthy + 5, "{restarted} against {healthy}");
}

#[test]
fn tolerance_and_limits_hold_an_autoscaler_back() {
    let failed = |settings| scaled(settings, "").stats.failed;
    let (usual, slow, never) = (failed(""), failed(", up = 1"), failed(", tolerance = '30%'"));
    assert!(usual * 2 < slow && slow < never, "{usual}, {slow}, {never}");
    assert_eq!(failed(", up = 0"), never);
    let changes =
        |settings| count(&scaled(settings, "[[fault]]\nat = '10s'\nfor = '15s'\nsurge = 2"), "endpoint_changes");
    assert!(changes(", window = '0s', down = 0") < changes(", window = '0s'"));
}

/// HAProxy checks every 2 s and gives up after three failures. Those after a crash at 11 s are refused at 12, 14 and 16 s.
#[test]
fn a_refused_probe_does_not_wait_for_its_timeout() {
    let text = "config.services.web = { instances = 2, probe = { profile = 'haproxy' } }\n\
        workload.pace = { rate = '20/s', arrivals = 'constant' }\nfault = [{ at = '11s', crash = 'web-1' }]";
    let failed = run(1, text).stats.failed;
    assert!((48..=52).contains(&failed), "half of the requests of five seconds, not {failed}");
}

#[test]
fn an_autoscaler_does_not_take_a_busy_service_for_idle_at_its_first_look() {
    let text = "[config.services]\nweb = { instances = 6, workers = 1, time = '100ms', scale = { min = 1, max = 16, target = '50%', every = '5s' } }\n\
        [workload]\npace = { rate = '30/s', arrivals = 'constant' }";
    assert_eq!(run(1, text).stats.failed, 0);
}
