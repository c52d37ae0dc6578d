//! Former names of properties mean the present ones. A property that was only renamed keeps its released name in JSON.

use super::support::{Place, code};
use faultlab::prelude::*;
use faultlab_check::{Findings, Property, Verdict};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome as Ended;
use faultlab_core::sim::workload::{Pace, Workload};
use faultlab_scenario::{AnyPattern, AnyScenario, NoSettings, Pattern, RunOptions};
use faultlab_search::explore::shrink::{Budget, shrink};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Msg;

protocol!(Msg {});

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Idle;

impl Actor<Msg> for Idle {
    fn on_message(&mut self, _: NodeId, _: Msg, _: &mut Context<Msg>) {}
}

impl Workload<Msg> for Idle {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<()> {
        None
    }

    fn outcome(&self, (): &()) -> Ended {
        Ended::Ok
    }
}

/// A pattern, and the monitor of its one property, which always breaks.
#[derive(Clone, Hash)]
struct Renamed;

const PRESENT: Property = Property::always("present", "It holds", "");

impl Monitor<Msg> for Renamed {
    fn claims(&self) -> Vec<Property> {
        vec![PRESENT]
    }

    fn step(&mut self, _: &World<Msg>, findings: &mut Findings) {
        findings.violated(&PRESENT, "it does not");
    }
}

impl Pattern for Renamed {
    type Protocol = Msg;
    type Config = NoSettings;
    type Load = NoSettings;

    const NAME: &'static str = "renamed";
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] =
        &[("former", "present"), ("merged", "present"), ("asserted", "no-panic")];

    fn cluster(_: &NoSettings, _: &NoSettings) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.server("n1", Idle);
        cluster
    }

    fn load(_: &NoSettings, _: &NoSettings) -> (Box<dyn Workload<Msg>>, Pace) {
        (Box::new(Idle), Pace::Closed { think: Span::from_millis(10).into() })
    }

    fn monitors(_: &NoSettings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(Self)]
    }
}

fn scenario(rest: &str) -> Box<dyn AnyScenario> {
    let text = format!("title = 'T'\npattern = 'renamed'\nduration = '1s'\n{rest}");
    AnyPattern::load(&Renamed, "s.toml", &text).unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn a_file_may_expect_a_former_name() {
    let verdict = |scenario: &dyn AnyScenario| scenario.run(&RunOptions::default()).verdict;
    for (expect, expected) in [
        ("violates = ['former']", Verdict::Pass),
        ("ignores = ['former']", Verdict::Pass),
        ("ignores = ['asserted']", Verdict::Fail),
        ("violates = ['former'], ignores = ['merged', 'asserted']", Verdict::Pass),
    ] {
        assert_eq!(verdict(&*scenario(&format!("expect = {{ {expect} }}"))), expected, "{expect}");
    }
    assert_eq!(scenario("expect.violates = ['former', 'merged']").violates(), ["present"]);
    let variant = scenario("[variants.v]\nexpect.violates = ['former']").variant("v").unwrap();
    assert_eq!(verdict(&*variant), Verdict::Pass);
}

#[test]
fn a_test_may_name_a_former_name() {
    let test = || Test::of(&Renamed).scenario("duration = '1s'").seeds(1).shrink_by(0);
    assert_eq!(test().must_break("former").property, "present");
    assert_eq!(test().exhaustive().must_break("former").property, "present");
    test().only(&["asserted"]).as_written().check();
    let shrunk =
        shrink(&Renamed, &*scenario(""), Some("former"), Budget { runs: 1, cancellation: None }, &mut |_| true);
    assert_eq!(shrunk.unwrap().property, "present");
}

#[test]
fn screens_and_json_have_the_present_name_also_for_a_stored_file() {
    let (released, present) = ("served-in-the-calm", "served-when-healthy");
    let text = include_str!("../../scenarios/operator/bugs/retry_without_read.toml").replace(present, released);
    let place = Place::with(&[("s.toml", &text)]);
    let has = |text: &str, name: &str, other: &str| assert!(text.contains(name) && !text.contains(other), "{text}");
    has(&place.run(&["run", "s.toml", "--no-page"]).exits(code::PASSED).out, present, released);
    has(&place.run(&["explain", "work-ends-in-the-calm"]).exits(code::PASSED).out, "work-ends-when-healthy", "-calm");
    let sweep = ["sweep", "s.toml", "--seeds", "3", "--mix", "written", "--json"];
    for json in [
        place.read("out/operator/s/summary.json"),
        place.read("out/operator/s/trace.jsonl"),
        place.run(&["run", "s.toml", "--json", "--no-files"]).exits(code::PASSED).out,
        place.run(&["shrink", "s.toml", "--property", released, "--runs", "1", "--json"]).out,
        place.run(&sweep).exits(code::VIOLATED).out,
        place.read("out/operator/s/sweep/summary.json"),
        place.read("out/operator/s/sweep/sweep.jsonl"),
        place.run(&sweep).exits(code::VIOLATED).out,
    ] {
        has(&json, &format!("\"{present}\""), &format!("\"{released}\""));
    }
    place.write("stored/sweep.jsonl", place.read("out/operator/s/sweep/sweep.jsonl").replace(present, released));
    has(&place.run(&["merge", "stored", "--out", "merged", "--json"]).exits(code::VIOLATED).out, present, released);
}
