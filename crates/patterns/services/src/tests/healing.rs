//! Runbooks and meshes of `services`: what files may say, and what runs do.

use super::model;
use faultlab_check::Verdict;
use faultlab_scenario::{RunOptions, RunReport};
use faultlab_search::explore::study::measure_at;
use faultlab_services::config::healing::When;

const HEAD: &str = "title = 'A test'\npattern = 'services'\nduration = '60s'\n";

fn run(text: &str) -> RunReport {
    let scenario = faultlab_scenario::load(faultlab_services::GROUP.patterns, "test.toml", &format!("{HEAD}{text}"));
    scenario.unwrap_or_else(|error| panic!("{error:?}")).run(&RunOptions::default())
}

#[test]
fn a_condition_is_written_as_it_is_read() {
    for text in ["latency > 200ms", "errors > 5%", "queue < 20", "load < 30%", "latency: cusum", "queue: three-sigma"] {
        assert_eq!(When::read(text).unwrap().to_string(), text);
    }
}

#[test]
fn mistakes_in_runbooks_and_meshes_have_a_cause_and_a_cure() {
    let service = |settings: &str| format!("[config.services.shop]\ninstances = 2\n{settings}");
    let runbook = |runbook: &str| service(&format!("healing.runbooks.a = {{ {runbook} }}"));
    for (text, cause, cure) in [
        (runbook("when = 'latency'"), "`latency` is no condition", "latency > 200ms"),
        (runbook("when = 'latncy > 1s'"), "no gauge `latncy`", "`errors`, `latency`"),
        (runbook("when = 'latency > 5%'"), "no value of `latency`", "latency > 200ms"),
        (runbook("when = 'errors: sigma'"), "no detector `sigma`", "`three-sigma`, `ewma`"),
        (runbook("action = 'roll-back'"), "there is no release", "add `release`"),
        (runbook("action = 'leave-zone'"), "all instances lie in one zone", "set `zones`"),
        (runbook("looks = 0"), "acts before it has looked", "at least 1"),
        (service("healing.owner = 'b'\nhealing.runbooks.a = {}"), "nothing here does", "leave it out"),
        (service("healing = {}"), "no runbook", "add one"),
        (service("healing.runbooks.1 = {}"), "cannot be the name", "begin with a letter"),
        (service("directory = 0"), "never changes", "at least 1"),
        ("[config]\nmesh = 'sidecars'".into(), "no place for a mesh", "profile = "),
        (
            "[config]\nmesh = 'sidecar'\nservices.a-proxy = {}".into(),
            "a name that the proxies",
            "end in something else",
        ),
    ] {
        let error = faultlab_scenario::load(faultlab_services::GROUP.patterns, "test.toml", &format!("{HEAD}{text}"))
            .map(|_| ())
            .unwrap_err();
        let said = format!("{error:?}");
        assert!(said.contains(cause) && said.contains(cure), "{text}: {said}");
    }
}

/// Callers learn before a restart that an instance is not to be used, so no request is cut off.
#[test]
fn an_instance_drains_before_it_is_restarted() {
    let cut_off = |drain: &str| {
        let healing = format!("drain = '{drain}', limit = 1, runbooks = {{ idle = {{ when = 'load < 50%' }} }}");
        let shop = format!("shop = {{ instances = 4, time = '200ms', startup = '1s', healing = {{ {healing} }} }}");
        let report = run(&format!("[config.services]\n{shop}"));
        assert_eq!(report.counters["restarts"], 1, "the limit allows one");
        report.counters["cut_off"]
    };
    assert!(cut_off("0s") > 0);
    assert_eq!(cut_off("2s"), 0);
}

/// What is normal is learned, so the same setting finds a slow instance of any service.
#[test]
fn detectors_find_an_instance_that_became_slow() {
    for detector in ["three-sigma", "ewma", "cusum"] {
        let runbook = format!("slow = {{ when = 'latency: {detector}', every = '1s', looks = 2, dry_run = true }}");
        let shop = format!("shop = {{ instances = 2, time = '20ms', healing.runbooks = {{ {runbook} }} }}");
        let fault = "[[fault]]\nat = '40s'\nslow = { who = 'shop-1', work = 3 }";
        let held_back = |fault: &str| {
            run(&format!("[config.services]\n{shop}\n{fault}")).counters.get("actions_held_back").copied().unwrap_or(0)
        };
        assert!(held_back(fault) >= 5, "{detector}");
        assert_eq!(held_back(""), 0, "{detector}");
    }
}

/// Retries in the service and in its proxy multiply.
#[test]
fn a_mesh_makes_the_calls_of_services() {
    let text = |mesh: &str| {
        format!(
            "[config]\n{mesh}\n[config.services]\nshop = {{ workers = 1000, calls = ['prices'] }}\nprices = {{ instances = 2 }}"
        )
    };
    let proxied = |mesh: &str| {
        let report = run(&text(mesh));
        assert_eq!(report.verdict, Verdict::Pass, "{mesh}: {:?}", report.violations().collect::<Vec<_>>());
        assert_eq!(report.stats.failed, 0, "{mesh}");
        report.counters.get("proxied").copied().unwrap_or(0)
    };
    assert_eq!(proxied("mesh = 'library'"), 0);
    let sidecars = proxied("mesh = 'sidecar'");
    assert!(sidecars > 5_000);
    assert_eq!(proxied("mesh = { profile = 'linkerd', place = 'gateway' }"), sidecars);
}

/// What the formula of a model gives for one of its cases.
fn formula(name: &str, settings: &[&'static str], case: usize) -> f64 {
    let model = model(name);
    let values = model.at(settings.iter().copied()).unwrap_or_else(|mistake| panic!("{settings:?}: {mistake:?}"));
    (model.cases)(&values)[case].published[0].value
}

/// Values from the literature: Montgomery's tables of run lengths for CUSUM, and Lucas and Saccucci's for EWMA.
#[test]
fn formulas_of_detectors_give_their_known_values() {
    for (settings, case, known) in [
        (&["limit=4"][..], 4, 335.4),
        (&["limit=4"], 5, 8.38),
        (&["limit=5"], 4, 930.9),
        (&["limit=5"], 5, 10.38),
        (&["limit=5"], 6, 465.4),
        (&[], 0, 370.4),
        (&["weight=100%", "reach=3"], 2, 370.4),
        (&["weight=20%", "reach=2.962"], 2, 500.0),
    ] {
        let found = formula("run-lengths", settings, case);
        assert!((found / known - 1.0).abs() < 5e-3, "{settings:?}, case {case}: {found} for {known}");
    }
    // With restarts that always help, from the formula for MTBF and MTTR: 200 s and 10 + 1 + 20 s.
    assert!((formula("automatic-repair", &["helps=100%"], 0) - 31.0 / 231.0).abs() < 1e-9);
}

/// With narrow limits alarms come soon, and one run of the repair is a tenth of what the study takes.
#[test]
fn detectors_and_repair_do_what_the_formulas_say() {
    let narrow = ["sigmas=1.2", "reach=1", "limit=1", "shift=0.5"];
    let values = model("run-lengths").at(narrow).unwrap();
    for case in 0..8 {
        let measured = measure_at(model("run-lengths"), &values, case, 40, 1);
        assert!(measured.comparisons.iter().all(|it| it.agrees), "{measured:?}");
    }
    let values = model("automatic-repair").at(["restart=60s"]).unwrap();
    let measured = (model("automatic-repair").trial)(&values, 0, 1)[0].as_nanos() as f64 / 1e6;
    let expected = formula("automatic-repair", &["restart=60s"], 0);
    assert!((measured / expected - 1.0).abs() < 0.15, "{measured} and {expected}");
}
