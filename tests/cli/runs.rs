//! `faultlab run`: verdicts, summaries, exit codes, options.

use crate::support::{BAD, GOOD, Place, code, steady};
use std::io::Read as _;

const DEMONSTRATION: &str = r#"
title    = "Retries without memory carry some requests out twice"
pattern  = "echo"
seed     = 7
duration = "20s"

[config]
delivery = "at-least-once"

[network]
latency = "1ms..8ms"
loss    = "2%"

[expect]
violates = ["no-request-is-executed-twice"]
retries  = "> 0"
availability = ">= 90%"
"#;

/// A year takes a thousand million events; the limit makes the test quick.
const YEAR: &str = r#"
title    = "A year"
pattern  = "echo"
duration = "8760h"

[limits]
events = 20_000

[expect]
operations_ok = "> 1000000"
"#;

macro_rules! snapshot {
    ($name:literal, $text:expr) => {
        steady(|| insta::assert_snapshot!($name, $text))
    };
}

#[test]
fn a_demonstration_passes_because_the_property_breaks() {
    let place = Place::with(&[("twice.toml", DEMONSTRATION)]);
    let ran = place.run(&["run", "twice.toml"]).exits(code::PASSED);
    snapshot!("demonstration", ran.out);
    assert_eq!(ran.err, "");
    let ran = place.run(&["run", "twice.toml", "--verbose"]).exits(code::PASSED);
    snapshot!("demonstration_verbose", ran.out);
    snapshot!("demonstration_notes", ran.err);
}

#[test]
fn a_guarantee_that_holds_by_luck_is_named_with_the_setting_that_gives_it_up() {
    let place =
        Place::with(&[("lucky.toml", "title = 'T'\npattern = 'lock'\nduration = '2s'\nconfig.fencing = false")]);
    let ran = place.run(&["run", "lucky.toml", "--no-files"]).exits(code::PASSED);
    let (held, rest) = ran.out.split_once("! held in this run, but given up by a setting: ").expect(&ran.out);
    assert!(rest.starts_with("no-addition-is-lost (fencing = false)"), "{rest}");
    assert!(!held.contains("no-addition-is-lost"), "{held}");
}

#[test]
fn a_demonstration_fails_when_the_property_holds() {
    let place = Place::with(&[("once.toml", &DEMONSTRATION.replace("at-least-once", "exactly-once"))]);
    let ran = place.run(&["run", "once.toml", "--no-files"]).exits(code::VIOLATED);
    assert!(ran.out.ends_with("\nFAIL (no-request-is-executed-twice)\n"), "{}", ran.out);
    assert!(ran.out.contains("✗ no-request-is-executed-twice"), "{}", ran.out);
    assert!(ran.out.contains("it holds, but the scenario expects a violation"), "{}", ran.out);
}

#[test]
fn a_violation_says_when_and_what() {
    let place = Place::with(&[("lost.toml", BAD)]);
    let ran = place.run(&["run", "lost.toml", "--no-files"]).exits(code::VIOLATED);
    snapshot!("violation", ran.out);
}

#[test]
fn a_year_stops_at_the_event_limit_and_says_where() {
    let place = Place::with(&[("year.toml", YEAR)]);
    let ran = place.run(&["run", "year.toml", "--no-files"]).exits(code::UNKNOWN);
    snapshot!("year", ran.out);
    let ran = place.run(&["run", "year.toml", "--no-files", "--quiet"]).exits(code::UNKNOWN);
    snapshot!("year_quiet", ran.out);
}

#[test]
fn no_line_is_wider_than_a_terminal_should_be() {
    let place = Place::with(&[("twice.toml", DEMONSTRATION), ("lost.toml", BAD), ("year.toml", YEAR)]);
    let project = env!("CARGO_MANIFEST_DIR");
    place.write("raft.toml", std::fs::read(format!("{project}/scenarios/raft/bugs/quorum_off_by_one.toml")).unwrap());
    let too_wide = |arguments: &[&str], columns: usize| {
        let output = place.command(arguments).env("COLUMNS", columns.to_string()).output().unwrap();
        let out = String::from_utf8(output.stdout).unwrap();
        let wide: Vec<&str> = out.lines().filter(|line| line.chars().count() > columns).collect();
        assert!(!out.is_empty() && wide.is_empty(), "{wide:#?}");
        out.lines().count()
    };
    too_wide(&["run", ".", "--no-files", "--verbose"], 110);
    too_wide(&["run", ".", "--no-files"], 80);
    // One screen is enough for what a person needs, the verdict included.
    for file in ["twice.toml", "lost.toml", "year.toml", "raft.toml"] {
        assert!(too_wide(&["run", file, "--no-files"], 80) <= 24, "{file}");
    }
}

#[test]
fn several_runs_end_with_a_table() {
    let place = Place::with(&[
        ("all/good.toml", GOOD),
        ("all/deeper/lost.toml", BAD),
        ("all/deeper/still/year.toml", YEAR),
        ("all/deeper/notes.md", "not a scenario"),
        ("all/.hidden/secret.toml", "not a scenario"),
        ("all/wrong.toml", "pattern = \"echo\""),
    ]);
    let ran = place.run(&["run", "all", "--no-files"]).exits(code::BAD_INPUT);
    snapshot!("table", ran.out);
    let ran = place.run(&["run", "all", "--no-files", "--verbose"]).exits(code::BAD_INPUT);
    assert!(ran.out.contains("\n\nVerdict Scenario "), "{}", ran.out);
    assert!(
        ran.out.contains("toml\n\nToo many requests are lost\n") || ran.out.contains("\n\nA year\n"),
        "{}",
        ran.out
    );
    place.run(&["run", "all/deeper", "--no-files"]).exits(code::VIOLATED);
    place.run(&["run", "all/deeper/still", "all/good.toml", "--no-files"]).exits(code::UNKNOWN);
}

#[test]
fn quiet_is_a_line_a_run() {
    let place = Place::with(&[("a/good.toml", GOOD), ("a/lost.toml", BAD), ("a/year.toml", YEAR)]);
    let ran = place.run(&["run", "a", "--quiet", "--no-files"]).exits(code::VIOLATED);
    snapshot!("quiet", ran.out);
    assert_eq!(ran.err, "");
}

#[test]
fn json_is_a_line_a_run() {
    let place = Place::with(&[("a/good.toml", GOOD), ("a/lost.toml", BAD)]);
    let ran = place.run(&["run", "a", "--json", "--no-files"]).exits(code::VIOLATED);
    let lines: Vec<serde_json::Value> = ran.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(lines.len(), 2);
    assert_eq!([&lines[0]["file"], &lines[1]["file"]], ["a/good.toml", "a/lost.toml"]);
    assert_eq!([&lines[0]["verdict"], &lines[1]["verdict"]], ["pass", "fail"]);
    assert_eq!(lines[0]["digest"].as_str().unwrap().len(), 32);
    let broken = lines[1]["properties"].as_array().unwrap().iter().find(|p| p["standing"] == "broken").unwrap();
    assert!(broken["at_ns"].as_u64().unwrap() % 1_000_000 != 0, "times are exact in JSON: {broken}");
}

#[test]
fn standard_output_is_the_same_every_time() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let run = || place.run(&["run", "good.toml"]).exits(code::PASSED).out;
    assert_eq!(run(), run());
}

#[test]
fn another_seed_is_another_run_and_can_be_replayed() {
    let place = Place::with(&[("my good.toml", GOOD)]);
    let ran = place.run(&["run", "my good.toml", "--seed", "42", "--no-files", "--verbose"]).exits(code::PASSED);
    assert!(ran.out.contains("seed 42 "), "{}", ran.out);
    assert!(ran.out.contains("Replay faultlab run 'my good.toml' --seed 42\n"), "{}", ran.out);
    let own = place.run(&["run", "my good.toml", "--no-files", "--verbose"]).exits(code::PASSED);
    assert!(own.out.contains("Replay faultlab run 'my good.toml'\n"), "{}", own.out);
    let digest = |out: &str| out.lines().find(|line| line.starts_with("Digest")).unwrap().to_string();
    assert_ne!(digest(&ran.out), digest(&own.out));
}

#[test]
fn there_is_colour_only_where_it_is_wanted() {
    let place = Place::with(&[("good.toml", GOOD), ("lost.toml", BAD), ("wrong.toml", "pattern = \"ecco\"")]);
    let arguments = ["run", ".", "--no-files"];
    let plain = place.run(&arguments);
    assert!(!plain.out.contains('\x1b') && !plain.err.contains('\x1b'));
    let forced = place.command(&arguments).env("CLICOLOR_FORCE", "1").output().unwrap();
    assert!(forced.stdout.contains(&0x1b) && forced.stderr.contains(&0x1b));
    let refused = place.command(&arguments).env("NO_COLOR", "1").output().unwrap();
    assert!(!refused.stdout.contains(&0x1b) && !refused.stderr.contains(&0x1b));
}

/// The two runs of the outage of 2020 differ in what the chart of gauges shows: a term that climbs, and one that does not.
#[test]
fn gauges_show_a_term_that_climbs_and_its_cure() {
    let place = Place::new();
    let terms = |name: &str| {
        let file = format!("{}/scenarios/raft/{name}.toml", env!("CARGO_MANIFEST_DIR"));
        place.run(&["run", &file]).exits(code::PASSED);
        let chart = place.read(&format!("out/raft/{name}/charts/gauges.svg"));
        assert!(["term", "commit", "n3"].iter().all(|text| chart.contains(text)), "{chart}");
        let summary: serde_json::Value =
            serde_json::from_str(&place.read(&format!("out/raft/{name}/summary.json"))).unwrap();
        ["n1", "n2", "n3"].map(|node| summary["gauges"]["term"][node]["last"].as_u64().unwrap())
    };
    let (climbs, stays) = (terms("one_link_cut_perpetual_elections"), terms("one_link_cut_cured"));
    assert!(climbs.iter().all(|term| *term >= 8), "{climbs:?}");
    assert_eq!(stays, [2; 3]);
}

#[test]
fn numbers_are_rounded_to_what_a_reader_can_use() {
    let stopped = |duration: &str, events: u32| {
        let text = format!("title = 'x'\npattern = 'echo'\nduration = '{duration}'\n[limits]\nevents = {events}\n");
        let place = Place::with(&[("limits.toml", &text)]);
        place.run(&["run", "limits.toml", "--no-files"]).exits(code::UNKNOWN).out
    };
    let one = stopped("20s", 1);
    assert!(one.contains("stopped at 0 s of 20 s, after 1 event\n"), "{one}");
    let many = stopped("77583540629us", 2_049);
    assert!(many.contains(" of 21 h 33 min 3 s, after 2,049 events\n"), "{many}");
}

#[test]
fn a_variant_has_a_folder_of_its_own_and_links_to_the_others() {
    let storm =
        format!("{GOOD}\n[variants.\"With a 2nd queue, ../x\"]\nduration = '1s'\n[variants.\"!\"]\nduration = '3s'\n");
    let place = Place::with(&[("calm.toml", GOOD), ("a/storm.toml", &storm)]);
    place.run(&["run", "calm.toml", "a/storm.toml", "--quiet"]).exits(code::PASSED);
    let links = |page: &str| -> Vec<(String, String)> {
        let run = packed(&place.read(&format!("out/echo/{page}/report.html")));
        let Some((_, variants)) = run.split_once("\"variants\":") else { return Vec::new() };
        let first =
            serde_json::Deserializer::from_str(variants).into_iter::<serde_json::Value>().next().unwrap().unwrap();
        let text = |link: &serde_json::Value, key: &str| link[key].as_str().unwrap().to_owned();
        first.as_array().unwrap().iter().map(|link| (text(link, "name"), text(link, "page"))).collect()
    };
    let link = |name: &str, page: &str| (name.to_owned(), page.to_owned());
    let (queue, other) = ("variants/with-a-2nd-queue-x/report.html", "variants/unnamed/report.html");
    assert_eq!(links("calm"), []);
    assert_eq!(links("storm"), [link("With a 2nd queue, ../x", queue), link("!", other)]);
    let (up, other) = ("../../report.html", "../../variants/unnamed/report.html");
    assert_eq!(links("storm/variants/with-a-2nd-queue-x"), [link("", up), link("!", other)]);
}

/// What a page holds: Base64 of a packed text.
fn packed(page: &str) -> String {
    let (_, text) = page.split_once("class=\"run\">").expect("a page has a run");
    let (mut bytes, mut bits, mut count) = (Vec::new(), 0_u32, 0);
    for letter in text.bytes().take_while(|letter| *letter != b'<') {
        let digit = match letter {
            b'A'..=b'Z' => letter - b'A',
            b'a'..=b'z' => letter - b'a' + 26,
            b'0'..=b'9' => letter - b'0' + 52,
            b'+' => 62,
            b'/' => 63,
            _ => continue,
        };
        (bits, count) = (bits << 6 | u32::from(digit), count + 6);
        if count >= 8 {
            count -= 8;
            bytes.push((bits >> count) as u8);
        }
    }
    let mut run = Vec::new();
    flate2::read::ZlibDecoder::new(&*bytes).read_to_end(&mut run).unwrap();
    String::from_utf8_lossy(&run).into_owned()
}
