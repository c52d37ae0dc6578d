//! The table of the latest requests, and of those that went wrong.

use crate::raft::disk::{Index, RaftDisk, Term};
use crate::raft::server::core_of;
use crate::raft::{Answer, Command, Msg, Op, Output, Store};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;
use std::collections::VecDeque;

pub(super) const TITLE: &str = "What the clients were told";

/// So many of the latest requests have a row, and as many of those that went wrong.
const MAX_ROWS: usize = 4;
/// Later requests get a row only if they go wrong, because a long run would otherwise fill the narration early.
const FIRST_SHOWN: usize = 100;
/// A new leader is searched for so many of the latest acknowledged writes.
const MAX_CHECKED: usize = 100;

#[derive(Default)]
pub(super) struct Requests {
    count: usize,
    open: OrderedMap<OpId, Request>,
    acknowledged: VecDeque<Acknowledged>,
    /// The numbers of the requests that have a row.
    latest: VecDeque<usize>,
    wrong: VecDeque<usize>,
}

#[derive(Clone, Copy)]
struct Request {
    /// It counts from 1.
    number: usize,
    client: NodeId,
    op: Op,
}

/// A write, as the server that has acknowledged it had it in its log.
struct Acknowledged {
    request: Request,
    index: Index,
    fingerprint: u64,
    term: Term,
}

impl Requests {
    pub(super) fn follow(&mut self, world: &World<Msg>, stale: &[OpId], step: &mut Step) {
        for event in world.history() {
            match *event {
                HistoryEvent::Invoke { id, client, op, .. } => self.begin(id, client, op, step),
                HistoryEvent::Return { id, ret, outcome, .. } => {
                    let Some(request) = self.open.remove(&id) else { continue };
                    if let (Op::Change(_), Some(Answer::Done { output, revision })) = (request.op, ret)
                        && output != Output::Swapped(false)
                    {
                        self.acknowledge(world, request, revision);
                    }
                    if stale.contains(&id) {
                        let cells = vec![answer_cell(ret, outcome), Cell::new("stale", Ink::Wrong)];
                        self.show_wrong(request, cells, step);
                    } else if self.latest.contains(&request.number) {
                        request.show(vec![answer_cell(ret, outcome)], step);
                    }
                }
            }
        }
    }

    fn begin(&mut self, id: OpId, client: NodeId, op: Op, step: &mut Step) {
        self.count += 1;
        let request = Request { number: self.count, client, op };
        self.open.insert(id, request);
        if self.latest.len() == MAX_ROWS || self.count > FIRST_SHOWN {
            let oldest = self.latest.pop_front();
            self.hide(oldest, step);
        }
        if self.count <= FIRST_SHOWN {
            self.latest.push_back(request.number);
            request.show(vec![Cell::new("no answer yet", Ink::Quiet)], step);
        }
    }

    fn acknowledge(&mut self, world: &World<Msg>, request: Request, index: Index) {
        if let Some((_, exchange)) = finished_exchange(world)
            && let Input::Message { from, .. } = exchange.input
            && let Some((core, disk)) = core_of(world, from)
            && core.applied() >= index
            && let Some(fingerprint) = disk.fingerprint(index)
        {
            self.acknowledged.push_back(Acknowledged { request, index, fingerprint, term: disk.term });
            if self.acknowledged.len() > MAX_CHECKED {
                self.acknowledged.pop_front();
            }
        }
    }

    pub(super) fn check_new_leader(&mut self, node: NodeId, disk: &RaftDisk<Store>, step: &mut Step) {
        // A leader of an earlier term need not have a write, and a snapshot does not tell whether it has.
        let is_missing = |write: &Acknowledged| {
            write.term <= disk.term
                && write.index >= disk.start().index
                && disk.fingerprint(write.index) != Some(write.fingerprint)
        };
        let missing = self.acknowledged.iter().filter(|write| is_missing(write));
        let missing: Vec<_> = missing.take(MAX_ROWS).map(|write| write.request).collect();
        self.acknowledged.retain(|write| !is_missing(write));
        for request in missing {
            let cell = Cell::new(text!("acknowledged, but the later leader {node} lacks it"), Ink::Wrong);
            self.show_wrong(request, vec![cell], step);
        }
    }

    fn show_wrong(&mut self, request: Request, answer: Vec<Cell>, step: &mut Step) {
        if self.wrong.len() == MAX_ROWS {
            let oldest = self.wrong.pop_front();
            self.hide(oldest, step);
        }
        self.wrong.push_back(request.number);
        request.show(answer, step);
    }

    /// Hides a row, unless it is still one of the latest or one that went wrong.
    fn hide(&self, number: Option<usize>, step: &mut Step) {
        if let Some(number) = number.filter(|it| !self.latest.contains(it) && !self.wrong.contains(it)) {
            step.show(TITLE, row_name(number), Vec::new());
        }
    }
}

impl Request {
    fn show(self, answer: Vec<Cell>, step: &mut Step) {
        let client = self.client;
        let question = match self.op {
            Op::Get { key } => text!("{client}: get {key}"),
            Op::Change(Command::Put { key, value }) => text!("{client}: put {key} = {value}"),
            Op::Change(Command::Delete { key }) => text!("{client}: delete {key}"),
            Op::Change(Command::CompareAndSet { key, expected: Some(expected), value }) => {
                text!("{client}: set {key} = {value} if it is {expected}")
            }
            Op::Change(Command::CompareAndSet { key, expected: None, value }) => {
                text!("{client}: set {key} = {value} if it has no value")
            }
            Op::Admin(_) => text!("{client}: admin request"),
        };
        let mut cells = vec![Cell::new(question, Ink::Plain)];
        cells.extend(answer);
        step.show(TITLE, row_name(self.number), cells);
    }
}

fn row_name(number: usize) -> Text {
    text!("request {number}")
}

fn answer_cell(answer: Option<Answer>, outcome: Outcome) -> Cell {
    match (answer, outcome) {
        (Some(Answer::Done { output: Output::Value(Some(value)), .. }), _) => {
            Cell::new(text!("value {value}"), Ink::Plain)
        }
        (Some(Answer::Done { output: Output::Value(None), .. }), _) => Cell::new("no value", Ink::Plain),
        (Some(Answer::Done { output: Output::Swapped(false), .. }), _) => Cell::new("not swapped", Ink::Plain),
        (_, Outcome::Ok) => Cell::new("acknowledged", Ink::Done),
        (_, Outcome::Failed) => Cell::new("failed", Ink::Pending),
        _ => Cell::new("no answer", Ink::Pending),
    }
}
