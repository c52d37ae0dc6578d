//! What a page guarantees to its readers.

use super::{Extent, Shown, compare, page};
use crate::fixture::Fabric;
use crate::html::unpack::{blocks, sections};
use faultlab_core::engine::trace::{Delivery, RecordId, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_report::states::{Change, Moment, Slot, States};
use faultlab_report::timeline::Interval;

const HOSTILE: &str = "</title></script><script>alert(1)</script> & \"quotes\"";

fn trace(title: &str) -> Trace {
    let mut fabric = Fabric::new(title, 3, 1, Span::from_secs(1));
    fabric.role(0, 0, "leader");
    fabric.message(100, 0, 1, "append", Delivery::Lost);
    fabric.operation(1, 3, 200, 900, faultlab_core::engine::trace::Outcome::Ok);
    fabric.fault(0, 300, 500, HOSTILE, &[&[0], &[1, 2]]);
    fabric.add(600, None, RecordKind::Violation { property: "p".into(), text: HOSTILE.into() });
    let mut trace = fabric.done();
    for (place, record) in trace.records.iter_mut().enumerate() {
        record.id = RecordId(2 * place as u64);
    }
    trace
}

fn no_states() -> States {
    States::none(Interval { from: Time::ZERO, to: Time::ZERO + Span::from_secs(1) })
}

fn shown(trace: &Trace, make: impl Fn(&Shown) -> String) -> String {
    let (states, summary) = (&no_states(), serde_json::json!({ "verdict": "fail", "seen": HOSTILE }));
    make(&Shown { trace, states: &states, extent: Extent::of(trace, None), about: HOSTILE, summary: &summary })
}

#[test]
fn no_text_of_a_scenario_becomes_part_of_the_page() {
    let page = shown(&trace(HOSTILE), page);
    assert!(page.contains("<title>&lt;/title&gt;&lt;/script&gt;&lt;script&gt;alert(1)"), "the title is escaped");
    assert!(!page.contains("alert(1)</script>"));
    let opened = page.matches("<script").count();
    assert_eq!(opened, 2, "one for the run, one for the page");
    assert_eq!(opened, page.matches("</script>").count());
}

#[test]
fn the_page_forbids_itself_every_request() {
    let page = shown(&trace("quiet"), page);
    assert!(page.contains("default-src 'none'; script-src 'nonce-explorer'; style-src 'nonce-explorer'"));
    for reach in ["src=\"", "@import", "url(", "XMLHttpRequest", "WebSocket", "fetch(", "innerHTML", "eval("] {
        assert!(!page.contains(reach), "{reach}");
    }
}

#[test]
fn the_same_run_gives_the_same_bytes() {
    assert_eq!(shown(&trace("same"), page), shown(&trace("same"), page));
    assert_ne!(shown(&trace("same"), page), shown(&trace("other"), page));
}

#[test]
fn a_block_holds_what_the_format_says() {
    let trace = trace(HOSTILE);
    let page = shown(&trace, page);
    let blocks = blocks(&page);
    let sections = sections(&blocks[0]);
    assert_eq!(sections.len(), 21);
    let head: serde_json::Value = serde_json::from_slice(sections[0]).unwrap();
    assert_eq!(head["title"], HOSTILE);
    assert_eq!(head["seed"], "42");
    assert_eq!(head["records"], trace.records.len());
    assert_eq!(head["parts"][0]["groups"], serde_json::json!([[0], [1, 2]]));
    assert_eq!(head["left_out"]["by_page"], 0);
    let states: serde_json::Value = serde_json::from_slice(sections[13]).unwrap();
    assert_eq!(states["whole"], true);
    let texts = std::str::from_utf8(sections[1]).unwrap();
    assert_eq!(texts.matches(HOSTILE).count(), 1, "equal texts are kept once");
    let nodes: Vec<u8> = trace.records.iter().map(|record| record.node.map_or(0, |node| node.0 as u8 + 1)).collect();
    assert_eq!(sections[6], nodes);
}

#[test]
fn a_violation_beyond_the_limit_of_a_trace_has_its_states_and_no_past() {
    let mut fabric = Fabric::new("short", 1, 0, Span::from_secs(1));
    fabric.role(100, 0, "leader");
    fabric.add(900, None, RecordKind::Violation { property: "p".into(), text: "broke".into() });
    fabric.trace.left_out = 4;
    let mut trace = fabric.done();
    trace.records[1].id = RecordId(9);
    trace.records[1].cause = Some(RecordId(8));
    let mut states = no_states();
    states.labels.push((Slot::Inbox, String::new()));
    // One at each: the record that was kept, the event of the violation, and one that was not recorded.
    for (record, value) in [(0, 1), (8, 2), (11, 3)] {
        states.moments.push(Moment { record: RecordId(record), node: NodeId(0), changes: 1 });
        states.changes.push(Change { label: 0, value: Some(value) });
    }
    let (states, summary) = (&states, serde_json::json!({}));
    let extent = Extent::of(&trace, None);
    let page = page(&Shown { trace: &trace, states: &states, extent, about: "", summary: &summary });
    let blocks = blocks(&page);
    let sections = sections(&blocks[0]);
    let json = |place: usize| serde_json::from_slice::<serde_json::Value>(sections[place]).unwrap();
    assert_eq!(json(0)["cut"], 100_000, "the violation tells nothing of the time before it");
    assert_eq!((sections[5], sections[11]), (&[0, 1][..], &[0, 0][..]), "its cause was left out, so there was one");
    assert_eq!(json(13)["moments"], 2);
    assert_eq!((sections[16], sections[20]), (&[0, 1][..], &[2, 3][..]));
}

#[test]
fn the_largest_value_of_a_state_does_not_become_a_line_that_is_gone() {
    let trace = trace("endless");
    for slot in [Slot::Alarm, Slot::Inbox] {
        let mut states = no_states();
        states.labels.push((slot, String::new()));
        states.moments.push(Moment { record: RecordId(0), node: NodeId(0), changes: 1 });
        states.changes.push(Change { label: 0, value: Some(u64::MAX) });
        let (states, extent, summary) = (&states, Extent::of(&trace, None), serde_json::json!({}));
        let page = page(&Shown { trace: &trace, states: &states, extent, about: "", summary: &summary });
        assert_eq!(sections(&blocks(&page)[0])[20], [&[0xff; 9][..], &[1]].concat());
    }
}

#[test]
fn two_runs_share_a_page() {
    let (one, other) = (trace("one"), trace("other"));
    let (states, summary) = (&no_states(), serde_json::json!({}));
    let side = |trace| Shown { trace, states: &states, extent: Extent::of(trace, None), about: "", summary: &summary };
    let page = compare(&side(&one), &side(&other));
    let title = |block: &Vec<u8>| {
        let head: serde_json::Value = serde_json::from_slice(sections(block)[0]).unwrap();
        head["title"].clone()
    };
    let titles: Vec<serde_json::Value> = blocks(&page).iter().map(title).collect();
    assert_eq!(titles, ["one", "other"]);
    assert!(page.contains("<title>one | other - Faultlab</title>"));
}
