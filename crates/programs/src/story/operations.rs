//! The operations of a workload in a story: what each driver was asked, what it sent for that, and what it answered.

use super::excerpt::{request_of, words};
use super::{Kind, Line, Story};
use crate::machines::{Job, Machine};
use crate::node::{Entry, Plan};
use faultlab_core::engine::{NodeId, Span, Time};
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// A client is next to its driver, so their times of an operation differ by less than this.
const NEARBY: Span = Span::from_micros(60);

/// Of so few operations, as shrinking leaves them, all are told.
const FEW: usize = 5;

/// A line of Maelstrom's protocol in a few words: `write key 1 value 2`. `None` for what only sets a driver up.
fn in_words(line: &str) -> Option<String> {
    let mut body: Map<String, Value> = serde_json::from_value(line.parse::<Value>().ok()?["body"].take()).ok()?;
    let kind = body.remove("type")?.as_str().filter(|kind| !kind.starts_with("init"))?.to_owned();
    let fields = body.iter().filter(|(name, _)| !["msg_id", "in_reply_to"].contains(&name.as_str()));
    Some(fields.fold(kind, |text, (name, value)| format!("{text} {name} {value}")))
}

/// Whether the test of an application may have printed this line for its history.
fn is_printed_operation(line: &Line) -> bool {
    line.kind == Kind::Log && line.content.contains(r#""type""#)
}

impl Story {
    pub(super) fn read_operation(&mut self, time: Time, entry: &Entry, plan: &Plan) {
        let node = NodeId(entry.node);
        let Machine { name, job, .. } = plan.machines.get(node);
        if let Some(text) = entry.input.as_deref().filter(|_| *job == Job::Driver).and_then(in_words) {
            self.drivers.insert(node);
            self.add(time, Some(node), Kind::Operation, format!("is asked by {}: ", name.replacen('d', "c", 1)), text);
        }
    }

    pub(super) fn read_results(&mut self, time: Time, entry: &Entry, plan: &Plan) {
        let node = NodeId(entry.node);
        let lines = entry.step.output.iter().filter(|_| plan.machines.get(node).job == Job::Driver);
        for text in lines.filter_map(|line| in_words(line)) {
            self.add(time, Some(node), Kind::Result, "answers: ".into(), text);
        }
    }

    /// The lines of the operations that a finding names by their times, with the faults and the new roles before them.
    pub(super) fn about_operations(&self, finding: &str, past: &[Line]) -> Option<BTreeSet<usize>> {
        let moments: Vec<Span> = words(finding).filter_map(|word| word.parse().ok()).collect();
        let is_named = |line: &Line| {
            let is_near = |moment: &Span| moment.as_nanos().abs_diff(line.time.as_nanos()) <= NEARBY.as_nanos();
            let is_operation = matches!(line.kind, Kind::Operation | Kind::Result) || is_printed_operation(line);
            is_operation && moments.iter().any(is_near)
        };
        let lines_of = |index: usize| match past[index].kind {
            Kind::Log => self.printed_operation(index, past),
            _ => self.operation(&past[index], past),
        };
        let mut chosen: BTreeSet<usize> =
            (0..past.len()).filter(|index| is_named(&past[*index])).flat_map(lines_of).collect();
        chosen.first()?;
        let all: Vec<&Line> = past.iter().filter(|line| line.kind == Kind::Operation).collect();
        chosen.extend(all.iter().filter(|_| all.len() <= FEW).flat_map(|line| self.operation(line, past)));
        let last = *chosen.last()?;
        let first_incident = past.iter().position(|line| line.kind == Kind::Incident).unwrap_or(last);
        let is_cause = |index: &usize| matches!(past[*index].kind, Kind::Incident | Kind::Role);
        chosen.extend((first_incident..last).filter(is_cause));
        Some(chosen)
    }

    /// Such a line, with the test's next request if it begins an operation, and else with the last one that has ended.
    fn printed_operation(&self, index: usize, past: &[Line]) -> Vec<usize> {
        let is_own = |number: &usize| Some(self.requests[*number].client) == past[index].node;
        let is_request = |line: &&Line| matches!(line.kind, Kind::Request(_));
        let request = match past[index].content.contains(r#""invoke""#) {
            true => past[index..].iter().filter(is_request).filter_map(request_of).find(is_own),
            false => past[..index].iter().rev().filter(|line| !is_request(line)).filter_map(request_of).find(is_own),
        };
        (0..past.len())
            .filter(|other| *other == index || request.is_some() && request_of(&past[*other]) == request)
            .collect()
    }

    /// The lines of the operation that begins or ends with this one.
    fn operation(&self, &Line { node: driver, time, .. }: &Line, past: &[Line]) -> Vec<usize> {
        let begins = |line: &Line| line.node == driver && line.kind == Kind::Operation;
        let Some(first) = past.iter().rposition(|line| begins(line) && line.time <= time) else { return Vec::new() };
        let is_own = |line: &Line| match request_of(line).map(|number| &self.requests[number]) {
            Some(request) => Some(request.client) == driver && request.begun >= past[first].time,
            None => line.node == driver,
        };
        let later = (first + 1..past.len()).take_while(|index| !begins(&past[*index]));
        [first].into_iter().chain(later.filter(|index| is_own(&past[*index]))).collect()
    }
}
