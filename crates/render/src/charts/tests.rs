//! Every picture is composed from runs that are realistic, empty, tiny, huge or hostile, and looked at shape by shape.

use super::picture::{Anchor, Picture, Shape};
use super::*;
use crate::fixture::Fabric;
use crate::generate::{self, Engine, Settings};
use crate::sample::Sample;
use faultlab_core::engine::trace::{Delivery, DropReason, Outcome, RecordKind};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_history::history::Moment;
use faultlab_history::judgement::{Consistency, Request, Subject};
use faultlab_history::models::Model;
use faultlab_history::models::register::Register;
use faultlab_history::transactions::{Workload, judge_edn};

/// Twenty seconds of Raft: an election, a partition around the leader, a crash, a pause, some 20,000 records.
fn realistic() -> Trace {
    let mut run = Fabric::new("The leader is cut off with a minority", 5, 3, Span::from_secs(20));
    (0..5).for_each(|node| run.role(0, node, "follower"));
    (5..8).for_each(|node| run.role(0, node, "client"));
    for (micros, node, role) in [
        (212_000, 2, "pre-candidate"),
        (216_000, 2, "candidate"),
        (225_000, 2, "leader"),
        (4_300_000, 0, "pre-candidate"),
        (4_420_000, 0, "candidate"),
        (4_440_000, 0, "follower"),
        (4_510_000, 4, "candidate"),
        (4_530_000, 4, "leader"),
        (9_005_000, 2, "follower"),
        (14_300_000, 0, "candidate"),
        (14_800_000, 0, "leader"),
        (16_001_000, 4, "follower"),
    ] {
        run.role(micros, node, role);
    }
    run.fault(0, 4_000_000, 9_000_000, "partition n2 n3 c1 | n1 n4 n5 c2 c3", &[&[1, 2, 5], &[0, 3, 4, 6, 7]]);
    run.fault(1, 10_000_000, 12_000_000, "crash n2", &[]);
    run.add(10_000_000, 1, RecordKind::Crash { lost_writes: 2 });
    run.add(12_000_000, 1, RecordKind::Start { incarnation: 1 });
    run.role(12_000_000, 1, "follower");
    run.fault(2, 14_000_000, 16_000_000, "pause n5", &[]);
    run.add(14_000_000, 4, RecordKind::Pause);
    run.add(16_000_000, 4, RecordKind::Resume);
    run.fault(3, 17_000_000, 18_500_000, "lose 20% of messages", &[]);
    run.add(16_200_000, 0, RecordKind::Violation { property: "one leader a term".into(), text: "n1 and n5".into() });
    let mut op = 0;
    for client in 5..8u32 {
        let mut now = 300_000 + u64::from(client) * 7_000;
        while now < 19_900_000 {
            let cut = client == 5 && (4_000_000..9_000_000).contains(&now);
            let stuck = (4_000_000..4_550_000).contains(&now) || (14_000_000..14_800_000).contains(&now);
            let (took, outcome) = match op % 41 {
                _ if cut => (1_000_000, Outcome::Unknown),
                _ if stuck => (250_000, Outcome::Failed),
                7 => (90_000 + op * 37 % 60_000, Outcome::Ok),
                _ => (9_000 + op * 7_919 % 9_000, Outcome::Ok),
            };
            run.operation(op, client, now, now + took, outcome);
            now += took + 3_000;
            op += 1;
        }
    }
    for tick in 0..1_500u64 {
        for to in 0..4u32 {
            let micros = 230_000 + tick * 13_000 + u64::from(to);
            let passage = match (tick * 5 + u64::from(to)) % 97 {
                3 => Delivery::Lost,
                _ if to == 1 && (308..670).contains(&tick) => Delivery::Cut,
                5 => Delivery::Duplicated { at: Time::ZERO, again: Time::ZERO },
                _ => Delivery::Arrives { at: Time::ZERO },
            };
            let kind = if tick % 9 == 0 { "AppendEntries" } else { "AppendReply" };
            run.message(micros, if to == 2 { 4 } else { 2 }, to, kind, passage);
        }
    }
    for number in 0..40 {
        run.message(4_300_000 + number * 300, 0, (number % 4) as u32 + 1, "RequestVote", Delivery::Lost);
        let reason = if number % 3 == 0 { DropReason::InboxFull } else { DropReason::Down };
        run.add(10_500_000 + number, 1, RecordKind::Drop { from: Some(NodeId(2)), kind: "AppendEntries", reason });
    }
    for node in 0..5 {
        run.gauge("term", node, &[(0, 0), (212_000, 1), (4_420_000, 2), (4_510_000, 3), (14_300_000, 4)]);
    }
    run.done()
}

/// A hundred nodes that never rest, two hundred faults, long and hostile names.
fn ugly() -> Trace {
    let title = "<script>alert(\"&\")</script> a title that is far longer than any sheet of paper is wide ".repeat(4);
    let mut run = Fabric::new(&title, 80, 20, Span::from_secs(3_600));
    run.trace.header.nodes[3].name = "a-server-with-a-very-long-name-indeed.eu-central-1.example.org".into();
    run.trace.header.nodes[4].name = "節点の名前がとても長い場合".into();
    run.trace.header.nodes[85].name = "\u{7}\n".into();
    const ROLES: [&str; 5] = ["follower", "candidate", "leader", "observer", "a role whose name does not fit anywhere"];
    const KINDS: [&str; 3] = ["AKindOfMessageWithAnExceedinglyLongNameThatGoesOnAndOn", "B", "C"];
    for step in 0..40_000u64 {
        let (micros, node) = (step * 90_000, (step / 5 * 31 % 80) as u32);
        run.role(micros, node, ROLES[(step * 7 % 5) as usize]);
        match step % 11 {
            0 => run.add(micros, (step / 33 * 17 % 80) as u32, RecordKind::Crash { lost_writes: 0 }),
            1 => run.add(micros + 20_000_000, (step / 33 * 17 % 80) as u32, RecordKind::Start { incarnation: 1 }),
            2 => run.add(micros, (step / 55 * 13 % 100) as u32, RecordKind::Pause),
            3 => run.add(micros + 9_000_000, (step / 55 * 13 % 100) as u32, RecordKind::Resume),
            4 => run.message(micros, node, 1, KINDS[(step % 3) as usize], Delivery::Capped),
            5 => run.operation(step, 80 + node % 20, micros, micros + step * 100_000 % 40_000_000, Outcome::Ok),
            _ => {}
        }
        if step % 400 == 0 {
            run.add(
                micros,
                node,
                RecordKind::Violation { property: "nothing ever goes wrong".into(), text: "it did".into() },
            );
        }
    }
    for fault in 0..200u32 {
        let from = u64::from(fault) * 17_700_000;
        let text = format!("fault {fault}: a partition that the user described at great length for all to read");
        run.fault(fault, from, from + 30_000_000, &text, &[&[fault % 80, 81], &[(fault + 1) % 80, 90]]);
    }
    run.trace.left_out = 123_456;
    for gauge in ["a gauge whose name is longer than anybody would read", "g"] {
        for node in 0..100 {
            let points: Vec<_> = (0..5_000).map(|step| (step * 700_000, (step * 7_919 % 97) << (node % 60))).collect();
            run.gauge(gauge, node, &points);
        }
    }
    run.done()
}

/// Runs at the edges of what there can be.
fn edges() -> Vec<Trace> {
    let empty = Fabric::new("", 0, 0, Span::ZERO).done();
    let mut one = Fabric::new("One node, one millisecond", 1, 0, Span::from_millis(1));
    one.role(0, 0, "node");
    let mut cut_at_once = Fabric::new("Nothing was kept", 3, 1, Span::from_secs(9));
    cut_at_once.trace.left_out = 1;
    let mut endless = Fabric::new("For ever", 2, 1, Span::MAX);
    endless.operation(0, 2, 5, 9, Outcome::Ok);
    let mut strange = Fabric::new("Records that fit nothing", 1, 1, Span::from_secs(1));
    strange.operation(0, 77, 5, 9, Outcome::Failed);
    strange.role(3, 66, "leader");
    strange.add(2_000_000, None, RecordKind::FaultEnd { fault: 9 });
    strange.add(3_000_000, None, RecordKind::Violation { property: "p".repeat(500), text: "".into() });
    let mut silent = Fabric::new("Only servers, and no operation", 3, 0, Span::from_secs(3_600));
    (0..3).for_each(|node| silent.role(0, node, "follower"));
    silent.gauge("never set", 0, &[]);
    silent.gauge("huge", 1, &[(1, u64::MAX), (2, 0), (3_599_999_999, u64::MAX)]);
    silent.gauge("of a stranger", 99, &[(1, 3)]);
    silent.fault(0, 1_000_000, 3_599_000_000, "slow disk on n1", &[]);
    let mut panicked = Fabric::new("A handler panics", 1, 0, Span::from_secs(2));
    panicked.role(0, 0, "follower");
    panicked.add(700_000, 0, RecordKind::Panic { text: "overflow".into() });
    vec![
        panicked.done(),
        empty,
        one.done(),
        cut_at_once.done(),
        endless.done(),
        strange.done(),
        silent.done(),
        realistic(),
        ugly(),
    ]
}

/// The space that a text takes: left, top, right, bottom.
type Extent = (i32, i32, i32, i32);

fn extent(shape: &Shape) -> Option<(Extent, &str)> {
    let Shape::Text { at: (x, y), text, anchor, look } = shape else { return None };
    let width = look.width(text);
    let left = match anchor {
        Anchor::Start => *x,
        Anchor::Middle => x - width / 2,
        Anchor::End => x - width,
    };
    let half = look.size as i32 / 2;
    Some(((left, y - half, left + width, y + half), text))
}

fn assert_well_laid_out(picture: &Picture) {
    let texts = picture.shapes.iter().filter_map(extent).collect::<Vec<_>>();
    for (place, (a, text)) in texts.iter().enumerate() {
        let inside = a.0 >= 0 && a.1 >= 0 && a.2 <= picture.width && a.3 <= picture.height;
        assert!(inside, "{text:?} leaves the sheet: {a:?}");
        for (b, other) in &texts[place + 1..] {
            let apart = a.2 <= b.0 || b.2 <= a.0 || a.3 <= b.1 || b.3 <= a.1;
            assert!(apart, "{text:?} at {a:?} overlaps {other:?} at {b:?}");
        }
    }
}

#[test]
fn no_text_overlaps_another_or_leaves_the_sheet() {
    picture::register_fonts().unwrap();
    for trace in edges() {
        for (_, picture) in compose(&trace) {
            assert_well_laid_out(&picture);
        }
    }
}

#[test]
fn no_text_of_a_chart_of_variants_overlaps_another_or_leaves_the_sheet() {
    picture::register_fonts().unwrap();
    let course = |trace: &Trace| {
        let series = performance::series(&Timeline::of(trace));
        Course::of(trace.header.title.clone(), trace, &series, &Vec::from_iter(trace.gauges.iter().map(|it| it.gauge)))
    };
    let courses = Vec::from_iter([realistic(), ugly()].iter().map(course));
    assert!(!courses[0].is_empty());
    assert_well_laid_out(&variants::compose(&"long ".repeat(99), "origin", &courses));
}

#[test]
fn the_same_trace_gives_the_same_bytes() {
    let (first, second) = (realistic(), realistic());
    assert_eq!(draw(&first, Format::Svg).unwrap(), draw(&second, Format::Svg).unwrap());
    let small = edges().swap_remove(2);
    assert_eq!(draw(&small, Format::Png).unwrap(), draw(&small, Format::Png).unwrap());
}

#[test]
#[ignore = "long"]
fn every_edge_can_be_drawn_and_stays_small() {
    for trace in edges() {
        let charts = draw(&trace, Format::Svg).unwrap();
        let names: Vec<_> = charts.iter().map(|chart| chart.name).collect();
        let expected = ["timeline", "performance", "messages", "gauges"];
        assert_eq!(names, expected[..if trace.gauges.is_empty() { 3 } else { 4 }]);
        for chart in charts {
            assert!(chart.bytes.len() < 1_000_000, "{} takes {} bytes", chart.name, chart.bytes.len());
        }
    }
    for trace in edges().iter().take(7) {
        for chart in draw(trace, Format::Png).unwrap() {
            assert!(chart.bytes.starts_with(b"\x89PNG"));
        }
    }
}

#[test]
fn what_people_wrote_stays_text() {
    for chart in draw(&ugly(), Format::Svg).unwrap() {
        let svg = String::from_utf8(chart.bytes).unwrap();
        assert!(svg.contains("&lt;script&gt;alert(&quot;&amp;&quot;)") && !svg.contains("<script"));
        assert!(!svg.contains('\u{7}'));
    }
}

#[test]
fn a_cut_trace_says_so() {
    for (_, picture) in compose(&ugly()) {
        let says = |text: &str| picture.shapes.iter().filter_map(extent).any(|(_, other)| other.contains(text));
        assert!(says("Trace cut at") && says("123,456 later records"));
    }
}

/// Pictures of what is wrong with made-up histories: an operation that fits nowhere, sessions and transactions that
/// contradict each other.
fn violations() -> Vec<Found> {
    let register = Subject::named(Register::NAME).expect("a known model");
    let mut found = Vec::new();
    for seed in 0..60u64 {
        let (clients, operations) = (2 + seed as u32 % 9, 8 + seed as u32 * 3 % 90);
        let sample =
            Sample { clients, operations, unknown: seed as u32 % 3 * 15, keys: seed as u32 % 2 * 3, distinct: true };
        let history = sample.mutated(&Register, seed);
        for consistency in [Consistency::Linearizable, Consistency::Session] {
            let request = Request::default().consistency(consistency);
            found.extend(register.judge(&history, &request).ok().and_then(|judgement| judgement.picture));
        }
        for engine in [Engine::SnapshotIsolation, Engine::ReadCommitted] {
            let settings = Settings { engine, seed, transactions: 60, longest: 12, ..Settings::default() };
            let text = generate::edn(&generate::history(&settings));
            let (_, judgement) = judge_edn(&text, Workload::ListAppend, &Request::default()).expect("a sound history");
            found.extend(judgement.picture);
        }
    }
    found
}

#[test]
fn no_text_of_a_violation_overlaps_another_or_leaves_the_sheet() {
    picture::register_fonts().unwrap();
    let at = |line: u32| Moment { order: line, line, time: Time::from_nanos(u64::from(line) * 1_000) };
    let disturbance =
        |text: &str, from, to: Option<u32>| Disturbance { text: text.into(), from: at(from), to: to.map(at) };
    let nemesis = [
        disturbance("start-partition", 2, Some(20)),
        disturbance("a very long story ".repeat(20).as_str(), 10, None),
        disturbance("bump-clock", 12, Some(12)),
    ];
    let (mut lanes, mut cycles) = (0, 0);
    for found in violations() {
        match &found {
            Found::Lanes(_) => lanes += 1,
            Found::Circle(_) => cycles += 1,
        }
        assert_well_laid_out(&compose_violation(&found, &nemesis));
    }
    assert!(lanes >= 20 && cycles >= 20, "{lanes} lanes, {cycles} cycles");
}

/// A gauge without values has no chart; one with values is drawn in steps, with gaps where its node is down.
#[test]
fn gauges_go_in_steps_while_their_node_is_up() {
    let mut run = Fabric::new("A term that climbs", 2, 0, Span::from_secs(10));
    (0..2).for_each(|node| run.role(0, node, "follower"));
    run.add(4_000_000, 1, RecordKind::Crash { lost_writes: 0 });
    run.add(6_000_000, 1, RecordKind::Start { incarnation: 1 });
    run.gauge("term", 0, &[(0, 0), (5_000_000, 8)]);
    run.gauge("term", 1, &[(0, 4), (6_000_000, 8)]);
    picture::register_fonts().unwrap();
    let pictures = compose(&run.done());
    let (_, picture) = pictures.iter().find(|(name, _)| *name == "gauges").expect("there are gauges");
    let lines = picture.shapes.iter().filter_map(|shape| match shape {
        Shape::Path { points, colour, width: 3 } if *colour == palette::MEDIAN && points.len() > 1 => Some(points),
        _ => None,
    });
    // The first is the legend's.
    let lines: Vec<_> = lines.skip(1).collect();
    assert_eq!(lines.len(), 3, "one for n1, and two for n2, which was down in between: {lines:?}");
    let level = |points: &[(i32, i32)]| points.windows(2).all(|pair| pair[0].0 == pair[1].0 || pair[0].1 == pair[1].1);
    assert!(lines.iter().all(|points| level(points)), "a value holds until the next one: {lines:?}");
    let (begin, end) = (lines[0].first().unwrap(), lines[0].last().unwrap());
    assert!(begin.1 > end.1, "it rises: {lines:?}");
    assert!(lines[1].last().unwrap().0 < lines[2].first().unwrap().0, "with a gap: {lines:?}");
}

#[test]
fn laws_are_lines_with_what_was_measured_over_them() {
    let law = |name: &str, height: f64| Law {
        name: name.into(),
        heights: vec![1.0, height],
        points: vec![Point { at: 0.25, value: height, interval: (height - 0.1, height + 0.1) }],
    };
    let laws = Laws {
        title: "How likely it is".into(),
        origin: "a test".into(),
        across: "how often it rains".into(),
        upto: 0.5,
        laws: vec![law("one", 0.5), law("three", 0.8)],
    };
    picture::register_fonts().unwrap();
    let picture = laws::compose(&laws);
    assert_well_laid_out(&picture);
    let ends = picture.shapes.iter().filter_map(|shape| match shape {
        Shape::Path { points, .. } if points.len() == 2 && points[0].0 != points[1].0 => Some((points[0], points[1])),
        _ => None,
    });
    let falls = ends.filter(|(first, last)| first.1 < last.1);
    assert_eq!(falls.count(), 2, "both fall from one to their ends");
}

#[test]
fn the_font_has_greek_and_cyrillic_and_knows_what_it_lacks() {
    assert_eq!(missing_letters("Ηγέτης Лидер Überlänge → 领导 导"), "导领");
}
