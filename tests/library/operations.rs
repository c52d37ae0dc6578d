//! The operations as a program calls them: their results, limits, progress and cancellation.

use faultlab::check::Verdict;
use faultlab::check::exhaustive;
use faultlab::engine::Span;
use faultlab::ops::{self, Cancellation, Control, Error, Limits, Loaded, Progress, Source};
use faultlab::patterns;
use faultlab::sim::End;
use faultlab_ops::api::Simulator;
use serde_json::{Value, json};
use std::ops::ControlFlow;
use std::sync::mpsc;

#[test]
fn the_database_is_the_only_single_point_of_failure() -> ops::Result<()> {
    let shop = r#"
        title = "A shop"
        pattern = "services"
        duration = "10s"
        [config.services]
        shop = { instances = 2, time = "2ms", calls = ["db"] }
        db = { time = "1ms" }
        [workload]
        pace = { rate = "50/s" }
    "#;
    let loaded = ops::load(patterns::ALL, Source::new("shop.toml", shop), &Limits::default())?;
    let mut options = ops::impact::Options::default();
    options.lasts = Some(Span::from_secs(2));
    options.cures = 0;
    let ranking = ops::impact(&loaded, &options, &mut Control::default())?;
    assert_eq!(ranking.single_points(), ["db"]);
    Ok(())
}

/// One worker that needs 10 ms can answer 100 requests a second.
const SHOP: &str = r#"
title = "One worker"
pattern = "services"
duration = "4s"
[config.services]
shop = { workers = 1, time = "10ms" }
[workload]
pace = { rate = "40/s" }
[expect]
latency_p99 = "<= 100ms"
"#;

const LOSSY: &str =
    "title = 'Lossy'\npattern = 'echo'\nduration = '2s'\nconfig.delivery = 'at-least-once'\nnetwork.loss = '30%'\n";

fn load(text: &str, changes: &[&str]) -> Loaded {
    let mut source = Source::new("test.toml", text);
    source.changes = changes.iter().map(|change| change.to_string()).collect();
    ops::load(patterns::ALL, source, &Limits::default()).unwrap()
}

fn limited(change: impl FnOnce(&mut Limits)) -> Control<'static> {
    let mut limits = Limits::default();
    change(&mut limits);
    Control::default().with_limits(limits)
}

#[test]
#[ignore = "long"]
fn a_capacity_is_below_the_bottleneck_and_the_browser_gets_the_same() {
    let mut options = ops::capacity::Options::default();
    options.seeds = 2;
    let found = ops::capacity(&load(SHOP, &[]), &options, &mut limited(|limits| limits.threads = 3)).unwrap();
    let (millihertz, _) = found.healthy.median().unwrap();
    assert!((40_000..=105_000).contains(&millihertz), "{millihertz}");

    let ask =
        |request: Value| Simulator::new(patterns::ALL).answer(&request.to_string(), &mut |_| true).parse::<Value>();
    let answer = ask(json!({ "do": "capacity", "source": { "text": SHOP }, "seeds": 2 })).unwrap();
    assert_eq!(answer["summary"]["without_faults"]["limit"], millihertz);
    let answer = ask(json!({ "do": "impact", "source": { "text": SHOP }, "for": "1s", "cures": 0 })).unwrap();
    assert_eq!(answer["summary"]["single_points_of_failure"], json!(["shop"]));
}

#[test]
fn a_ranking_from_parts_is_the_same_and_repeats_no_run() {
    let text =
        format!("{SHOP}\n[[change]]\nconfig.guessed = [\"timeout\", \"calls\"]\nconfig.services.shop.instances = 2");
    let mut failures_run = 0;
    let mut ask = |mut request: Value| {
        request["source"] = json!({ "text": text });
        request["for"] = "1s".into();
        failures_run = 0;
        let answer = Simulator::new(patterns::ALL).answer(&request.to_string(), &mut |progress| {
            failures_run += usize::from(progress.contains("\"failure\""));
            true
        });
        (answer.parse::<Value>().unwrap(), failures_run)
    };
    let (whole, all) = ask(json!({ "do": "impact", "cures": 1 }));
    let mut measured = Vec::new();
    for part in 0..3 {
        measured.extend(ask(json!({ "do": "measure", "part": [part, 3] })).0["measured"].as_array().unwrap().clone());
    }
    assert!(all > 8 && measured.len() == all, "{whole}");
    assert_eq!(ask(json!({ "do": "impact", "cures": 1, "measured": measured })), (whole.clone(), 0));
    assert_eq!(ask(json!({ "do": "impact", "cures": 1, "measured": measured[2..] })), (whole, 2));
    assert_eq!(ask(json!({ "do": "measure", "part": [0, 0] })).0["error"]["message"], "there is no part 0 of 0");
}

#[test]
fn a_sweep_that_is_interrupted_and_continued_finds_what_a_whole_one_does() {
    let lossy = load(LOSSY, &[]);
    let mut options = ops::sweep::Options::default();
    options.seeds = 5..25;
    let whole = ops::sweep(&lossy, &options, &mut limited(|limits| limits.threads = 1)).unwrap();
    let mut until_seed_12 = Control::default().with_progress(|progress| match progress {
        Progress::Outcome(outcome) if outcome.seed == 12 => ControlFlow::Break(()),
        _ => ControlFlow::Continue(()),
    });
    let part = ops::sweep(&lossy, &options, &mut until_seed_12).unwrap();
    assert_eq!((part.was_interrupted, part.tally.verdicts().seeds), (true, 7));
    options.earlier = Some(part);
    let rest = ops::sweep(&lossy, &options, &mut limited(|limits| limits.threads = 3)).unwrap();
    assert_eq!((rest.was_interrupted, rest.summary()), (false, whole.summary()));
    assert_eq!(whole.verdict(), Verdict::Fail);

    for (loaded, seeds) in [(&lossy, 6..25), (&lossy, 5..11), (&load(LOSSY, &["network.loss=0%"]), 5..25)] {
        options.seeds = seeds;
        let refused = ops::sweep(loaded, &options, &mut Control::default()).unwrap_err();
        assert_eq!(refused.message(), "the earlier sweep is not the beginning of this one");
    }
}

#[test]
fn stored_outcomes_continue_a_sweep_only_without_a_gap() {
    let lossy = load(LOSSY, &[]);
    let mut limits = Limits::default();
    limits.events = 1_000_000;
    let mut options = ops::sweep::Options::default();
    options.seeds = 5..9;
    let mut stored = Vec::new();
    let mut storing = Control::default().with_limits(limits).with_progress(|progress| {
        if let Progress::Outcome(outcome) = progress {
            stored.push(outcome.clone());
        }
        ControlFlow::Continue(())
    });
    let whole = ops::sweep(&lossy, &options, &mut storing).unwrap();
    drop(storing);

    let mut earlier = ops::sweep::Swept::begin(&lossy, &options, &limits).unwrap();
    let mut restored = earlier.clone();
    stored.iter().for_each(|outcome| restored.add(outcome).unwrap());
    assert!(!restored.was_interrupted && restored.summary() == whole.summary());
    let added = [1, 0, 0, 1].map(|number| earlier.add(&stored[number]).is_ok());
    assert_eq!(added, [false, true, false, true]);
    let mut resume = |earlier| {
        options.earlier = Some(earlier);
        ops::sweep(&lossy, &options, &mut Control::default().with_limits(limits))
    };
    assert_eq!(resume(earlier.clone()).unwrap().summary(), whole.summary());
    earlier.tally.add(&stored[3]);
    assert!(resume(earlier).is_err());
}

#[test]
fn a_nemesis_that_would_draw_for_hours_is_refused() {
    let read = |duration| {
        let text = format!(
            "title = 'N'\npattern = 'echo'\nduration = '{duration}'\nnemesis = {{ kinds = ['crash'], every = '1ms' }}"
        );
        ops::load(patterns::ALL, Source::new("test.toml", text), &Limits::default()).err().unwrap()
    };
    assert!(read("1000h").message().contains("100 million times"));
}

#[test]
fn a_setting_of_a_fault_is_searched_with_the_faults() {
    let shop = load(SHOP, &["fault=[{ at = '1s', for = '2s', slow = { who = 'shop', work = 2 } }]"]);
    let mut options = ops::capacity::Options::default();
    options.vary = Some("fault.0.slow.work".into());
    let found = ops::capacity(&shop, &options, &mut Control::default()).unwrap();
    assert!(!found.healthy.is_unknown());
    assert!(!found.faulty.unwrap().is_unknown());
}

#[test]
fn a_run_that_fails_only_a_bound_is_not_said_to_pass() {
    let shrink = |changes| {
        ops::shrink(&load(SHOP, changes), &ops::shrink::Options::default(), &mut Control::default()).unwrap_err()
    };
    assert!(matches!(shrink(&[]), Error::Shrink(_)));
    assert!(shrink(&["expect.latency_p99='< 1ms'"]).to_string().starts_with("this run fails without"));
    assert!(shrink(&["limits.events=100"]).to_string().starts_with("this run is undecided"));
}

#[test]
fn limits_hold_for_a_scenario_that_was_loaded_without_them() {
    let shop = load(SHOP, &[]);
    let run = |mut control| ops::run(&shop, &ops::run::Options::default(), &mut control);
    let report = run(limited(|limits| limits.events = 100)).unwrap();
    assert_eq!((report.end, report.verdict, report.stats.events), (End::EventLimit, Verdict::Unknown, 100));
    assert!(matches!(run(limited(|limits| limits.bytes = 10)), Err(Error::TooLarge(10))));
    assert_eq!(run(Control::default()).unwrap().verdict, Verdict::Pass);
}

#[test]
fn no_variant_escapes_the_limit_of_events() {
    for variant in ["{ limits = '' }", "{ limits.events = '' }", "{ limits.events = 5000 }"] {
        let mut source = Source::new("test.toml", format!("{SHOP}[limits]\nevents = 50\n[variants]\na = {variant}"));
        source.variant = Some("a".into());
        let loaded = ops::load(patterns::ALL, source, &Limits::default()).unwrap();
        let report = ops::run(&loaded, &Default::default(), &mut limited(|limits| limits.events = 100)).unwrap();
        assert_eq!((report.end, report.stats.events), (End::EventLimit, 100), "{variant}");
    }
}

#[test]
fn a_search_that_a_limit_cuts_short_says_so_and_does_not_fail() {
    let capacity = |shop: &Loaded, vary: Option<&str>, spare: u64| {
        let events = ops::run(shop, &Default::default(), &mut Control::default()).unwrap().stats.events;
        let mut options = ops::capacity::Options::default();
        options.vary = vary.map(String::from);
        ops::capacity(shop, &options, &mut limited(|limits| limits.events = events + spare)).unwrap()
    };
    let found = capacity(&load(SHOP, &[]), None, 10);
    assert_eq!((found.healthy.median().is_none(), found.healthy.cut_short_at()), (true, Some(68_300)));

    // A second worker would do, but it answers more requests, and that takes more events.
    let overloaded = load(SHOP, &["workload.pace.rate=150/s"]);
    let workers = Some("config.services.shop.workers");
    assert_eq!(capacity(&overloaded, workers, 0).verdict(), Verdict::Unknown);
    assert_eq!(capacity(&overloaded, workers, 100_000).verdict(), Verdict::Pass);
}

#[test]
fn a_check_takes_any_number_of_threads() {
    let mut options = exhaustive::Options::default();
    options.jobs = usize::MAX;
    options.depth = Some(2);
    assert!(ops::check(&load(LOSSY, &[]), &options, &mut limited(|limits| limits.threads = usize::MAX)).is_ok());
}

/// Each of these would take hours.
#[test]
fn a_token_stops_its_own_operation_and_no_other() {
    let endless = load(SHOP, &["duration=10000h", "limits.events=1000000000000"]);
    let raft = load("title = 'Raft'\npattern = 'raft'\nduration = '1s'\n", &[]);
    let mut rising = exhaustive::Options::default();
    rising.raise_bounds = true;
    let mut long_faults = ops::impact::Options::default();
    long_faults.lasts = Some(Span::from_secs(24 * 3_600));
    type Operation<'a> = &'a (dyn Fn(&mut Control) -> Option<Error> + Sync);
    let operations: [Operation; 6] = [
        &|control| ops::run(&endless, &Default::default(), control).err(),
        &|control| ops::sweep(&endless, &Default::default(), control).err(),
        &|control| ops::shrink(&endless, &Default::default(), control).err(),
        &|control| ops::check(&raft, &rising, control).err(),
        &|control| ops::impact(&endless, &long_faults, control).err(),
        &|control| ops::capacity(&endless, &Default::default(), control).err(),
    ];
    let short = || ops::run(&load(SHOP, &[]), &Default::default(), &mut Control::default()).unwrap().digest;
    let digest = short();
    for operation in operations {
        let token = Cancellation::default();
        let (begun, has_begun) = mpsc::channel();
        std::thread::scope(|scope| {
            let running = scope.spawn(|| {
                begun.send(()).unwrap();
                operation(&mut Control::default().with_cancellation(token.clone()))
            });
            has_begun.recv().unwrap();
            let before = short();
            token.cancel();
            assert_eq!([before, short()], [digest; 2]);
            assert!(matches!(running.join().unwrap(), Some(Error::Cancelled)));
        });
    }
}

#[test]
fn a_token_has_no_effect_once_its_operation_is_over() {
    let (shop, token) = (load(SHOP, &[]), Cancellation::default());
    let run = |control: &mut Control| ops::run(&shop, &Default::default(), control).unwrap().digest;
    let digest = run(&mut Control::default().with_cancellation(token.clone()));
    token.cancel();
    assert_eq!([run(&mut Control::default()), shop.plan().run(&Default::default()).digest], [digest; 2]);
}

#[test]
fn no_interface_passes_a_sweep_of_a_file_that_misses_its_objective() {
    use faultlab::explore::mix::Mix;
    use faultlab::testing::{Test, TestFailure};

    for (errors, verdict, word) in [("0%", Verdict::Pass, "pass"), ("20%", Verdict::Unknown, "unknown")] {
        let text = format!(
            "title = 'T'\npattern = 'services'\nduration = '2s'\nconfig.services.shop.errors = '{errors}'\n\
            expect.success_rate = '>= 99%'"
        );
        let loaded = ops::load(patterns::ALL, Source::new("s.toml", &text), &Limits::default()).unwrap();
        // None of these seeds runs the file as written.
        for mix in [Mix::default(), "calm".parse().unwrap()] {
            let mut options = ops::sweep::Options::default();
            options.seeds = 0..6;
            options.mix = Some(mix);
            let swept = ops::sweep(&loaded, &options, &mut Control::default()).unwrap();
            assert_eq!((swept.verdict(), swept.tally.verdict()), (verdict, verdict), "{errors} {mix}");
        }
        let request = json!({ "do": "sweep", "source": { "text": text }, "seeds": 6 }).to_string();
        let answer = Simulator::new(patterns::ALL).answer(&request, &mut |_| true);
        assert!(answer.contains(&format!("\"verdict\":\"{word}\"")), "{answer}");

        let test = Test::of(&faultlab_services::Services).scenario(&text).seeds(6);
        if verdict == Verdict::Pass {
            test.check();
            test.as_written().check();
            continue;
        }
        assert!(matches!(test.run(), Err(TestFailure::Scenario(why)) if why.contains("success_rate")));
        test.clone().only(&["no-panic"]).check();
        let test = test.as_written();
        assert!(matches!(test.run(), Err(TestFailure::Broken(broken)) if broken.property == "success_rate"));
        assert!(test.must_break("success_rate").card.contains("expected success_rate >= 99%"));
    }
}
