//! What the summary of a run and the table of variants say: the success rate, guarantees, headline numbers, and names as they were given.

use super::common;
use super::support::{GOOD, Place, code};
use faultlab::patterns;
use faultlab_scenario as scenario;
use faultlab_scenario::{Document, RunOptions};
use serde_json::Value;

const ONE_IN_TWENTY: &str = r#"
title    = "One request in twenty fails"
pattern  = "services"
duration = "10s"
[config.services]
api = { errors = "5%" }
"#;

fn json(place: &Place, arguments: &[&str]) -> Vec<Value> {
    let out = place.run(&[arguments, &["--json", "--no-files"]].concat()).out;
    out.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The words of the line of a table that has this name.
fn row<'a>(table: &'a str, name: &str) -> Vec<&'a str> {
    let line = table.lines().find_map(|line| line.get(8..)?.strip_prefix(name).filter(|rest| rest.starts_with("  ")));
    line.unwrap_or_else(|| panic!("no {name} in {table}"))
        .split("  ")
        .map(str::trim)
        .filter(|c| !c.is_empty())
        .collect()
}

#[test]
fn the_success_rate_counts_operations_and_availability_counts_time() {
    let text = format!("{ONE_IN_TWENTY}[expect]\nsuccess_rate = '>= 99.9%'\navailability = '>= 99.9%'\n");
    let place = Place::with(&[("s.toml", &text)]);
    let out = place.run(&["run", "s.toml", "--no-files"]).exits(code::VIOLATED).out;
    assert!(out.contains("✗ success_rate >= 99.9%: found 9") && out.ends_with("FAIL (success_rate)\n"), "{out}");
    assert!(out.contains("✓ availability >= 99.9%: found 100% uptime (success_rate is 9"), "{out}");
    let operations = &json(&place, &["run", "s.toml"])[0]["operations"];
    let [ok, failed, rate] = ["ok", "failed", "success_rate_ppm"].map(|key| operations[key].as_u64().unwrap());
    assert_eq!(rate, ok * 1_000_000 / (ok + failed));
    assert!(out.contains(&format!("Operations  {}", rate / 10_000)), "{out}");
}

#[test]
fn an_operation_that_hangs_is_no_success_and_one_under_way_does_not_count() {
    let slow = format!("{GOOD}[config]\ntimeout = '10s'\ngive_up = '20s'\n[network]\nlatency = '100ms'\n");
    let hangs = format!("{slow}[[fault]]\nat = '500ms'\npause = 'server'\n");
    let place = Place::with(&[("slow.toml", &slow), ("hangs.toml", &hangs)]);
    let slow = &json(&place, &["run", "slow.toml"])[0]["operations"];
    assert!(slow["open"] != 0 && slow["stuck"] == 0 && slow["success_rate_ppm"] == 1_000_000, "{slow}");
    let hangs = &json(&place, &["run", "hangs.toml"])[0]["operations"];
    assert!(hangs["stuck"] == hangs["open"] && hangs["success_rate_ppm"].as_u64() < Some(900_000), "{hangs}");
}

#[test]
fn self_checks_are_silent_except_in_details() {
    let place = Place::with(&[("s.toml", ONE_IN_TWENTY)]);
    let brief = place.run(&["run", "s.toml", "--no-files"]).exits(code::PASSED).out;
    assert!(brief.contains("guarantees hold: ") && brief.contains("it-recovers"), "{brief}");
    assert!(!brief.contains("littles-law") && !brief.contains("no-panic"), "{brief}");
    let verbose = place.run(&["run", "s.toml", "--no-files", "--verbose"]).out;
    assert!(verbose.split_once("Self-checks\n").unwrap().1.contains("littles-law"), "{verbose}");
    let summary = &json(&place, &["run", "s.toml"])[0];
    let purpose =
        |name: &str| &summary["properties"].as_array().unwrap().iter().find(|p| p["name"] == name).unwrap()["purpose"];
    assert_eq!(
        ["it-recovers", "littles-law", "an-operation-succeeds"].map(purpose),
        ["guarantee", "self-check", "coverage"]
    );
}

#[test]
fn a_planted_bug_that_breaks_a_self_check_is_no_bug_in_faultlab() {
    let arguments = ["run", "quorum/bugs/tree_of_keys", "--set", "expect.violates=[]", "--no-files"];
    let out = Place::new().run(&arguments).exits(code::VIOLATED).out;
    assert!(out.contains("✗ trees-match-the-data") && !out.contains("bug in Faultlab"), "{out}");
}

#[test]
#[ignore = "long"]
fn self_checks_and_headlines_name_what_their_pattern_has() {
    let scenarios =
        common::scenarios().into_iter().map(|(name, text)| scenario::load(patterns::ALL, &name, &text).unwrap());
    let mut scenarios: Vec<_> = scenarios.collect();
    let variants = scenarios.iter().flat_map(|file| file.variants().into_iter().filter_map(|name| file.variant(name)));
    let variants: Vec<_> = variants.collect();
    scenarios.extend(variants);
    for pattern in patterns::ALL {
        let mut unseen = pattern.self_checks().to_vec();
        unseen.retain(|name| pattern.claims().iter().all(|property| property.name != *name));
        for scenario in scenarios.iter().filter(|scenario| scenario.pattern() == pattern.name()) {
            let Document(mut file) = scenario.document();
            let has_bug = file.get("config").is_some_and(|config| config.get("bug").is_some());
            let breaks_one = scenario.violates().iter().any(|name| pattern.self_checks().contains(&name.as_str()));
            assert!(has_bug || !breaks_one, "settings break a self-check in: {}", scenario.title());
            // Some properties exist only under other settings. One event is enough to list them.
            if !unseen.is_empty() {
                file.insert("limits".into(), toml::toml! { events = 1 }.into());
                let report = pattern.load("", &Document(file).text(&[])).unwrap().run(&RunOptions::default());
                unseen.retain(|name| report.properties.iter().all(|property| property.judged.claim.name != *name));
            }
        }
        assert!(unseen.is_empty(), "{} has no {unseen:?}", pattern.name());
        assert!(!pattern.headlines().is_empty(), "{} has no headline", pattern.name());
        for name in pattern.headlines().iter().filter_map(|headline| headline.counter_name()) {
            assert!(pattern.counters().iter().any(|counter| counter.name == name), "{} has no {name}", pattern.name());
        }
    }
}

#[test]
fn a_table_of_variants_tells_the_failure_from_its_cures() {
    let place = Place::new();
    for columns in ["110", "80"] {
        let arguments = ["run", "quorum/cassandra_defaults", "--no-files"];
        let out = place.run_with(&arguments, &[("COLUMNS", columns)]).exits(code::PASSED).out;
        assert_eq!(row(&out, "Variant").last(), Some(&"lost writes"), "{out}");
        let loses = |name: &str| !row(&out, name).last().unwrap().starts_with("0 of ");
        assert_eq!(["as written", "quorum", "sync each write"].map(loses), [true, false, false], "{out}");
        for told in
            ["crash n1 at 4s", "✗ no-write-is-lost violated as expected", "config.w = 2", "✓ no-write-is-lost holds"]
        {
            assert!(out.contains(told), "no {told} in {out}");
        }
        let width: usize = columns.parse().unwrap();
        assert!(out.lines().count() <= 30 && out.lines().all(|line| line.chars().count() <= width), "{out}");
    }
}

#[test]
fn variants_keep_any_name_and_have_folders_of_their_own() {
    let long = "long ".repeat(80);
    let names = ["issue #12", "issue 12", "+10%", "-10%", "A", "a", "#", "100/s", &long];
    let variants: String = (2..).zip(names).map(|(seed, name)| format!("'{name}' = {{ seed = {seed} }}\n")).collect();
    let place = Place::with(&[("a#b.toml", &format!("{GOOD}[variants]\n{variants}"))]);
    assert_eq!(json(&place, &["run", "a#b.toml"]).len(), 1 + names.len());
    // Each runs in a command of its own, which knows nothing of the folders of the others.
    for (seed, name) in (2..).zip(names) {
        let out = place.run(&["run", &format!("a#b.toml#{name}"), "--no-page", "--json"]).exits(code::PASSED).out;
        assert_eq!(serde_json::from_str::<Value>(&out).unwrap()["seed"], seed, "{name}");
    }
    assert_eq!(place.tree().iter().filter(|file| file.ends_with("summary.json")).count(), names.len());
}

#[test]
fn text_of_users_makes_no_command_for_github() {
    let text = "title = \"::notice::a\\n::notice::b ##[error]c\"\nabout = '::notice::d'\npattern = 'echo'\nduration = '1s'\n\
                expect.retries = 99\nvariants.\"x\\n::notice::e\".seed = 2\nvariants.'::notice::f'.seed = 3\n";
    let place = Place::with(&[("s.toml", text)]);
    for more in [&[][..], &["--verbose"], &["--quiet"]] {
        let ran = place.run(&[&["run", "s.toml", "--no-files", "--github"], more].concat()).exits(code::VIOLATED);
        let all = ran.out + &ran.err;
        let commands: Vec<&str> =
            all.lines().filter(|line| line.trim_start().starts_with("::") || line.contains("##[")).collect();
        assert!(commands.len() == 3 && commands.iter().all(|line| line.starts_with("::error file=s.toml,")), "{all}");
    }
}

#[test]
fn set_gives_the_run_of_the_edited_file() {
    let file = |loss: &str, at: &str, own: &str| {
        format!(
            "{GOOD}network.loss = '{loss}'\nfault = [{{ at = '{at}', for = '50ms', pause = 'server' }}]\nvariants.v = {{ seed = 5{own} }}\n"
        )
    };
    let place = Place::with(&[
        ("s.toml", &file("1%", "1s", ", network.loss = '2%'")),
        ("edited.toml", &file("9%", "300ms", "")),
    ]);
    let digests =
        |arguments: &[&str]| json(&place, arguments).iter().map(|run| run["digest"].clone()).collect::<Vec<_>>();
    let changed = digests(&["run", "s.toml", "--set", "network.loss=9%", "--set", "fault.0.at=300ms"]);
    assert_eq!(changed, digests(&["run", "edited.toml"]));
    assert_ne!(changed, digests(&["run", "s.toml"]));
    let out = place.run(&["run", "s.toml#v", "--set", "title=a b", "--no-page", "--verify"]).exits(code::PASSED).out;
    assert!(out.contains("faultlab run 's.toml#v' --set 'title=a b'\n"), "{out}");
    let err = place.run(&["run", "s.toml#", "--set", "network.los=1%"]).exits(code::BAD_INPUT).err;
    assert!(err.contains("--set network.los=1%: unknown setting `los`") && err.contains("`loss`"), "{err}");
}

#[test]
fn sweep_and_check_take_set_too() {
    let place = Place::with(&[("s.toml", &format!("{GOOD}network.loss = '20%'\n"))]);
    let sweep = ["sweep", "s.toml", "--seeds", "3", "--mix", "written", "--jobs", "1"];
    let change = ["--set", "config.delivery=at-least-once"];
    place.run(&sweep).exits(code::PASSED);
    let out = place.run(&[&sweep[..], &change].concat()).exits(code::VIOLATED).out;
    assert!(out.contains("s.toml --set config.delivery=at-least-once --seed "), "{out}");
    place.run(&[&["check", "s.toml"][..], &change].concat()).exits(code::VIOLATED);
    let found = place.read("out/echo/s-with-config-delivery-at-least-once/check/counterexample.toml");
    assert!(found.contains("at-least-once"), "{found}");
}

#[test]
fn the_table_of_variants_says_once_how_a_file_was_read() {
    let place = Place::new();
    place.write("load.csv", "Sales\ntime,rps\n0,5\n1,6");
    let scenario = "title = 'a'\npattern = 'services'\nduration = '1s'\nconfig.services.a = {}\n\
                    workload.curve = 'load.csv'\nvariants.b.config.services.a.instances = 2";
    place.write("a.toml", scenario);
    let out = place.run(&["run", "a.toml", "--no-files"]).out;
    assert_eq!(out.matches("`Sales`").count(), 1, "{out}");
    place.write("b.toml", scenario);
    let out = place.run(&["run", "a.toml", "b.toml", "--no-files"]).out;
    assert_eq!(out.matches("`Sales`").count(), 1, "{out}");
    let out = place.run(&["run", "a.toml", "--no-files", "--json"]).out;
    assert!(out.contains("files_read") && out.contains("`Sales`"), "{out}");
}

#[test]
fn a_run_and_a_sweep_repeat_the_known_differences_that_their_faults_meet() {
    let calm = "title = 'T'\npattern = 'registry'\nduration = '5s'\nconfig.profile = 'etcd'\n";
    let paused = format!("{calm}fault = [{{ at = '3s', for = '1s', pause = 'r1' }}]\n");
    let place = Place::with(&[("calm.toml", calm), ("paused.toml", &paused)]);
    let said = |words: &[&str]| place.run(words).out.split_whitespace().collect::<Vec<_>>().join(" ");
    let difference = "keeps its keepalives on one member";
    let calm = said(&["run", "calm.toml"]);
    assert!(calm.contains("a model with the defaults of etcd") && !calm.contains(difference), "{calm}");
    for words in [&["run", "paused.toml"][..], &["sweep", "paused.toml", "--seeds", "20"]] {
        assert!(said(words).contains(difference), "{words:?}");
    }
}
