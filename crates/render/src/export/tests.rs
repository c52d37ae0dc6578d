//! What is exported must be what those who read it take. What they take is checked here as their documents and sources have it.

use super::*;
use crate::fixture::Fabric;
use faultlab_core::engine::trace::{Delivery, RecordId};
use faultlab_core::engine::{NodeId, Span};
use serde_json::Value;
use std::collections::BTreeMap;

/// Three servers and a client. n1 hears of the client's request, tells n2 and n3, and n2's answer comes back; messages to n3 are stopped.
fn story() -> Trace {
    let mut fabric = Fabric::new("<script> & \"more\"; 100 %", 3, 1, Span::from_millis(20));
    fabric.role(0, 0, "follower");
    fabric.role(500, 0, "leader");
    fabric.operation(1, 3, 800, 9_000, faultlab_core::engine::trace::Outcome::Ok);
    let arrives = Delivery::Arrives { at: Time::from_nanos(0) };
    fabric.message(1_000, 3, 0, "request", arrives);
    fabric.message(2_000, 0, 1, "append", arrives);
    fabric.message(2_100, 0, 2, "append", Delivery::Cut);
    fabric.message(4_000, 1, 0, "appended", arrives);
    fabric.message(5_000, 0, 3, "response", arrives);
    let delivery = Delivery::Arrives { at: Time::from_nanos(30_000_000) };
    fabric.add(19_900, 0, RecordKind::Send { to: NodeId(1), kind: "late", text: "late".into(), passage: delivery });
    fabric.role(9_500, 1, "candidate");
    fabric.fault(0, 1_500, 6_000, "partition n1 n2 | n3", &[&[0, 1], &[2]]);
    fabric.add(7_000, 2, RecordKind::Crash { lost_writes: 1 });
    fabric.add(
        7_500,
        0,
        RecordKind::Violation { property: "one, \"leader\"".into(), text: "#0 leads; so does #1".into() },
    );
    linked(fabric.done())
}

/// Numbers the records in their order, and lets each delivery name its sending.
fn linked(mut trace: Trace) -> Trace {
    let mut open: Vec<(String, RecordId)> = Vec::new();
    for (place, record) in trace.records.iter_mut().enumerate() {
        record.id = RecordId(2 * place as u64);
        match &mut record.what {
            RecordKind::Send { text, passage: delivery, .. } => {
                if let Delivery::Arrives { at } = delivery {
                    *at = (*at).max(record.time + Span::from_micros(900));
                }
                open.push((text.clone(), record.id));
            }
            RecordKind::Deliver { text, .. } => {
                record.cause = open.iter().find(|(sent, _)| sent == text).map(|(_, id)| *id);
            }
            _ => {}
        }
    }
    trace
}

fn millis(from: u64, to: u64) -> Part {
    let at = |millis| Time::ZERO + Span::from_millis(millis);
    Part { window: Some(Interval { from: at(from), to: at(to) }), ..Part::default() }
}

/// An event of a ShiViz log: its host, its clock, its text.
type Event = (String, BTreeMap<String, u64>, String);

/// Reads a log as ShiViz does: the expression of its first line must match two lines at a time, and leave nothing between.
fn events(log: &str) -> Vec<Event> {
    let mut lines = log.lines();
    assert_eq!(lines.next(), Some(r"(?<host>\S+) (?<clock>{.*})\n(?<time>\S+) (?<event>.*)"));
    assert_eq!(lines.next(), Some(""), "nothing parts executions");
    let lines: Vec<&str> = lines.collect();
    let event = |pair: &[&str]| {
        let (host, clock) = pair[0].split_once(' ').expect("a host and a clock");
        let (time, text) = pair[1].split_once(' ').expect("a time and a text");
        assert!(!host.is_empty() && !time.is_empty() && clock.starts_with('{') && clock.ends_with('}'));
        (host.to_owned(), serde_json::from_str(clock).expect("a clock is JSON"), text.to_owned())
    };
    assert_eq!(lines.len() % 2, 0);
    lines.chunks(2).map(event).collect()
}

/// What ShiViz asks of clocks: each host counts from one, by one, and a clock names only events that are in the log.
fn check_clocks(events: &[Event]) {
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for (host, clock, text) in events {
        let count = counts.entry(host).or_default();
        *count += 1;
        assert_eq!(clock[host], *count, "{text}");
        for (other, seen) in clock {
            assert!(*seen >= 1 && *seen <= counts.get(other.as_str()).copied().unwrap_or(0), "{text}: {other}");
        }
    }
}

#[test]
fn a_log_for_shiviz_orders_events_by_what_influenced_what() {
    let log = events(&shiviz(&story(), &Part::default()));
    check_clocks(&log);
    let find = |host: &str, words: &str| {
        let found = log.iter().find(|(at, _, text)| at == host && text.contains(words));
        found.unwrap_or_else(|| panic!("{host} {words}: {log:#?}"))
    };
    let before = |one: &Event, other: &Event| one.1[&one.0] <= other.1.get(&one.0).copied().unwrap_or(0);
    let (asked, told) = (find("c1", "sends request"), find("n2", "gets append"));
    assert!(before(asked, told) && !before(told, asked), "the request led to the append");
    let crash = find("n3", "crashes");
    assert!(
        !before(asked, crash) && !before(crash, asked),
        "n3 was cut off, so nothing orders its crash and the request"
    );
    assert!(find("n1", "sends append { term: 3 } to n3").2.ends_with("(stopped by a cut)"));
}

#[test]
fn clocks_of_a_part_begin_at_one_and_remember_what_was_left_out() {
    let trace = story();
    check_clocks(&events(&shiviz(&trace, &millis(4, 20))));
    // Without n1 in between, n2 still knows that the client spoke first.
    let part = Part { nodes: [NodeId(1), NodeId(3)].into(), ..Part::default() };
    let log = events(&shiviz(&trace, &part));
    check_clocks(&log);
    let asked = log.iter().find(|(host, ..)| host == "c1").unwrap();
    assert!(log.iter().filter(|(host, ..)| host == "n2").all(|(_, clock, _)| clock.get("c1") >= Some(&asked.1["c1"])));
    assert!(log.iter().any(|(host, ..)| host == "n2"));
}

#[test]
fn perfetto_gets_the_fields_that_each_phase_requires() {
    let file: Value = serde_json::from_str(&perfetto(&story(), &Part::default())).unwrap();
    assert_eq!(file["displayTimeUnit"], "ns");
    let events = file["traceEvents"].as_array().unwrap();
    let mut flows: BTreeMap<u64, Vec<(&str, f64)>> = BTreeMap::new();
    let (mut names, mut ends, mut last) = (BTreeMap::new(), BTreeMap::<_, Vec<f64>>::new(), 0.0);
    for (place, event) in events.iter().enumerate() {
        let number = |key: &str| event[key].as_f64().unwrap_or_else(|| panic!("{key} of {event}"));
        let (ts, track) = (number("ts"), (number("pid") as u64, number("tid") as u64));
        assert!(event["name"].is_string() && event["cat"].is_string());
        assert!(ts >= last, "in order of time: {event}");
        last = ts;
        match event["ph"].as_str().unwrap() {
            "M" => drop(names.insert((event["name"].as_str().unwrap(), track), event["args"].clone())),
            "X" => {
                // Slices of a track follow one another or nest.
                let open = ends.entry(track).or_default();
                open.retain(|end| *end > ts);
                assert!(open.iter().all(|end| ts + number("dur") <= *end), "{event}");
                open.push(ts + number("dur"));
            }
            "i" => assert!(["g", "p", "t"].contains(&event["s"].as_str().unwrap())),
            phase @ ("s" | "f") => {
                assert_eq!(event.get("bp").is_some(), phase == "f");
                // A flow belongs to the last slice of its track, which is the event of the same moment.
                let around = events[..place].iter().rev().find(|one| one["ph"] == "X" && one["tid"] == event["tid"]);
                assert_eq!(around.unwrap()["ts"], event["ts"]);
                flows.entry(event["id"].as_u64().unwrap()).or_default().push((phase, ts));
            }
            other => panic!("the phase {other} is not expected"),
        }
    }
    assert_eq!(flows.len(), 4, "the messages that were handled");
    for flow in flows.values() {
        assert!(matches!(flow[..], [("s", sent), ("f", handled)] if sent < handled), "{flow:?}");
    }
    let tracks: Vec<_> = names.keys().filter(|(name, _)| *name == "thread_name").map(|(_, (_, tid))| tid).collect();
    assert!(tracks.windows(2).all(|pair| pair[0] != pair[1]), "tracks have numbers of their own");
}

/// Whether a line is a statement of Mermaid's sequence diagrams, by the part of its grammar that is used here.
fn is_statement(line: &str) -> bool {
    let word = |text: &str| !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric());
    // A text ends at a line's end, a semicolon or a hash, unless those belong to an entity.
    let text = |text: &str| {
        let mut parts = text.split('#');
        let plain = |text: &str| {
            !text.contains([';', '<', '>', '%', '"']) || text.replace("<br/>", "").chars().all(|c| c != ';')
        };
        plain(parts.next().unwrap())
            && parts.all(|part| part.split_once(';').is_some_and(|(code, rest)| word(code) && plain(rest)))
    };
    if let Some(rest) = line.strip_prefix("Note over ") {
        return rest.split_once(": ").is_some_and(|(over, rest)| over.split(',').all(word) && text(rest));
    }
    if let Some(rest) = line.strip_prefix("participant ").or_else(|| line.strip_prefix("actor ")) {
        return rest.split_once(" as ").map_or(word(rest), |(short, long)| word(short) && text(long));
    }
    if let Some(rest) = line.strip_prefix("title: ") {
        return text(rest);
    }
    ["->>", "-x", "-)"].iter().any(|arrow| {
        let ends = line.split_once(arrow).and_then(|(from, rest)| Some((from, rest.split_once(": ")?)));
        ends.is_some_and(|(from, (to, rest))| word(from) && word(to) && text(rest))
    })
}

#[test]
fn a_diagram_for_mermaid_keeps_to_its_grammar() {
    let text = mermaid(&story(), &Part::default());
    let mut lines = text.lines().map(str::trim);
    assert_eq!(lines.next(), Some("sequenceDiagram"));
    for line in lines {
        assert!(is_statement(line), "{line}");
    }
    insta::assert_snapshot!(text);
}

#[test]
fn a_name_that_could_be_a_word_of_the_language_stands_behind_another() {
    let mut trace = story();
    trace.header.nodes[0].name = "end".into();
    trace.header.nodes[1].name = "the bank; of #1".into();
    let text = mermaid(&trace, &Part::default());
    assert!(
        text.contains("participant node0 as end\n") && text.contains("participant node1 as the bank#59; of #35;1\n"),
        "{text}"
    );
    assert!(text.lines().skip(1).all(|line| is_statement(line.trim())), "{text}");
}

#[test]
fn a_table_has_as_many_cells_in_each_row() {
    let text = csv(&story(), &Part::default());
    let rows = cells(&text);
    assert_eq!(rows.len(), story().records.len() + 1);
    assert!(rows.iter().all(|row| row.len() == rows[0].len()), "{text}");
    let broken = rows.iter().find(|row| row[4] == "violation").unwrap();
    assert_eq!(broken[6..8], ["one, \"leader\"", "n1 leads; so does n2"]);
}

/// Reads a table as RFC 4180 has it.
fn cells(text: &str) -> Vec<Vec<String>> {
    let (mut rows, mut row, mut cell, mut quoted) = (Vec::new(), Vec::new(), String::new(), false);
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '"' if quoted && letters.peek() == Some(&'"') => cell.extend(letters.next()),
            '"' => quoted = !quoted,
            ',' if !quoted => row.push(std::mem::take(&mut cell)),
            '\n' if !quoted => {
                row.push(std::mem::take(&mut cell));
                rows.push(std::mem::take(&mut row));
            }
            other => cell.push(other),
        }
    }
    assert!(!quoted && row.is_empty() && cell.is_empty(), "the last row is whole");
    rows
}

#[test]
fn a_picture_is_whole_and_takes_no_text_for_an_element() {
    let trace = story();
    let picture = svg(&trace, &Part::default()).unwrap();
    assert!(picture.contains("<title>&lt;script&gt; &amp; &quot;more&quot;; 100 %</title>"));
    assert!(!picture.contains("<script"));
    // Every element that is opened is closed, and nothing lies outside of the sheet.
    let mut open = Vec::new();
    for tag in picture.split('<').skip(1).map(|rest| rest.split('>').next().unwrap()) {
        let name = tag.trim_start_matches('/').split([' ', '/']).next().unwrap();
        match (tag.starts_with('/'), tag.ends_with('/')) {
            (true, _) => assert_eq!(open.pop(), Some(name)),
            (_, true) => {}
            _ => open.push(name),
        }
    }
    assert!(open.is_empty(), "{open:?}");
    assert!(["append", "partition n1 n2 | n3", "leader", "✕ one, "].iter().all(|text| picture.contains(text)));
}

#[test]
fn a_picture_of_too_much_is_refused() {
    let mut fabric = Fabric::new("busy", 2, 0, Span::from_secs(1));
    (0..2_000).for_each(|number| fabric.message(number * 100, 0, 1, "beat", Delivery::Lost));
    let trace = linked(fabric.done());
    assert!(svg(&trace, &Part::default()).unwrap_err().to_string().starts_with("2000 messages are too many"));
    assert!(svg(&trace, &millis(0, 10)).is_ok());
    let part = Part { without: ["beat".to_owned()].into(), ..Part::default() };
    assert!(svg(&trace, &part).is_ok());
}

/// What is read of a long trace for a window gives the same export as the whole trace.
#[test]
fn an_excerpt_is_enough_for_its_window() {
    let whole = story();
    for (from, to) in [(0, 1), (1, 3), (2, 4), (3, 6), (5, 9), (9, 20), (19, 25)] {
        let part = millis(from, to);
        let mut excerpt = Excerpt::new(part.window);
        whole.records.iter().for_each(|record| excerpt.take(record.clone()));
        let trace = excerpt.finish(Trace { records: Vec::new(), ..whole.clone() });
        assert!(trace.records.len() < whole.records.len(), "from {from} to {to} ms");
        for (name, export) in [
            ("shiviz", shiviz as fn(&Trace, &Part) -> String),
            ("perfetto", perfetto),
            ("mermaid", mermaid),
            ("csv", csv),
            ("svg", |trace, part| svg(trace, part).unwrap()),
        ] {
            assert_eq!(export(&trace, &part), export(&whole, &part), "{name} from {from} to {to} ms");
        }
    }
}
