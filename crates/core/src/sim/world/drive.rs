//! A test drives the world: it waits until it sees something, and then acts.
//!
//! A fault on the timetable has a fixed time. Some bugs need a moment whose time is not known before the run, such as *just after n2 has
//! become leader*. A test runs until this moment with [`World::run_until`], and begins the fault there.
//!
//! What the test does is an event like any other: it is counted, recorded and part of the digest. So the same test gives the same
//! run again. [`World::repeat`] does in a second world what a test did in a first one, at the same moments. Properties, traces and
//! explanations look at such a second world, so a test that drives is judged like any other run.
//!
//! ```
//! use faultlab::prelude::*;
//! use faultlab::sim::{Cluster, Setup, World};
//! # #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! # enum Msg { Beat }
//! # protocol!(Msg);
//! # #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! # struct Heart { peer: NodeId }
//! # impl Actor<Msg> for Heart {
//! #     fn on_start(&mut self, ctx: &mut Context<Msg>) { ctx.send(self.peer, Msg::Beat) }
//! #     fn on_message(&mut self, from: NodeId, _: Msg, ctx: &mut Context<Msg>) { ctx.send(from, Msg::Beat) }
//! # }
//! # #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! # struct Ear { beats: u32 }
//! # impl Actor<Msg> for Ear {
//! #     fn on_message(&mut self, from: NodeId, _: Msg, ctx: &mut Context<Msg>) { self.beats += 1; ctx.send(from, Msg::Beat) }
//! # }
//!
//! let mut cluster = Cluster::new();
//! let heart = cluster.server("heart", Heart { peer: NodeId(1) });
//! let ear = cluster.server("ear", Ear { beats: 0 });
//! let mut world = World::new(Setup::new(cluster, 7, Span::from_secs(1)));
//!
//! let heard = |world: &World<Msg>| world.actor::<Ear>(ear).unwrap().beats;
//! assert!(world.run_until(|world| heard(world) == 3), "the run ended first");
//! world.crash(heart);
//! world.run_for(Span::from_millis(100));
//! assert_eq!(heard(&world), 3);
//!
//! world.restart(heart);
//! assert!(world.run_until(|world| heard(world) == 4));
//! ```

mod follow;
mod snapshots;
mod steer;

use super::{Step, World};
use crate::actor::{OpId, Protocol};
use crate::engine::network::window::{Change, Release};
use crate::engine::ordered::OrderedSet;
use crate::engine::{NodeId, Span, Time};
use crate::sim::fault::{Action, Links, Targets};
use crate::sim::steered::Steering;
use std::collections::VecDeque;

/// A fault that a test has begun and not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Injected(usize);

/// Something that a test does.
#[derive(Clone, Debug)]
enum Act<P: Protocol> {
    Begin(Action),
    End(usize),
    Ask(NodeId, P::Op),
    /// An assertion of the test fails.
    Object(String),
    /// The step at this place of a schedule.
    Follow(usize),
}

/// What a test did, and when.
#[derive(Clone, Debug)]
struct Done<P: Protocol> {
    /// How many events the world had handled before.
    after: u64,
    at: Time,
    act: Act<P>,
}

/// What a test has done to a world.
pub(super) struct Driven<P: Protocol> {
    /// Its faults that have not ended, in the order in which they began.
    faults: Vec<usize>,
    /// Its operations that have not ended. The workload does not go on after them.
    ops: OrderedSet<OpId>,
    /// Everything that it did.
    done: Vec<Done<P>>,
    /// What is to be repeated, the next one first.
    again: VecDeque<Done<P>>,
    objection: Option<String>,
    /// Empty unless every event is chosen from outside.
    pub(super) steering: Steering<P>,
}

impl<P: Protocol> Default for Driven<P> {
    fn default() -> Self {
        Self {
            faults: Vec::new(),
            ops: OrderedSet::new(),
            done: Vec::new(),
            again: VecDeque::new(),
            objection: None,
            steering: Steering::default(),
        }
    }
}

impl<P: Protocol> Driven<P> {
    /// Whether a test or a schedule asked for this operation, which ends now.
    pub(super) fn ends(&mut self, op: OpId) -> bool {
        self.ops.remove(&op) || !self.steering.nodes.is_empty()
    }
}

impl<P: Protocol> World<P> {
    /// Runs until the test has seen what it waits for, and tells whether that happened before the run ended.
    pub fn run_until(&mut self, mut seen: impl FnMut(&Self) -> bool) -> bool {
        loop {
            if seen(self) {
                return true;
            }
            if self.step().is_none() {
                return false;
            }
        }
    }

    /// Runs for this long, or to the end of the run.
    pub fn run_for(&mut self, span: Span) {
        let until = (self.now + span).min(self.until);
        while self.queue.peek_time().is_some_and(|time| time <= until) && self.step().is_some() {}
        if self.end.is_none() && self.panic.is_none() {
            self.now = until;
        }
    }

    /// Something goes wrong now, and until [`clear`](Self::clear) or the end of the run.
    ///
    /// # Panics
    /// If the run is over.
    #[track_caller]
    pub fn inject(&mut self, action: Action) -> Injected {
        let fault = self.timetable.faults.len();
        self.act(Act::Begin(action));
        Injected(fault)
    }

    /// Ends a fault that the test has begun. If it has ended already, nothing happens.
    ///
    /// # Panics
    /// If the run is over.
    #[track_caller]
    pub fn clear(&mut self, Injected(fault): Injected) {
        if self.driven.faults.contains(&fault) {
            self.act(Act::End(fault));
        }
    }

    /// Ends the faults of the test that this is true of.
    #[track_caller]
    fn clear_all(&mut self, which: impl Fn(&Action) -> bool) {
        let open = self.driven.faults.iter().copied().filter(|fault| which(&self.timetable.faults[*fault].action));
        for fault in open.collect::<Vec<_>>() {
            self.clear(Injected(fault));
        }
    }

    /// The node loses its memory and all writes that were not durable, and stays down.
    #[track_caller]
    pub fn crash(&mut self, node: NodeId) -> Injected {
        self.inject(Action::Crash(self.named(&[node])))
    }

    /// A node that the test has crashed starts again with the next event.
    #[track_caller]
    pub fn restart(&mut self, node: NodeId) {
        let crash = Action::Crash(self.named(&[node]));
        self.clear_all(|action| *action == crash);
    }

    /// The node handles nothing; its clock goes on.
    #[track_caller]
    pub fn pause(&mut self, node: NodeId) -> Injected {
        self.inject(Action::Pause(self.named(&[node])))
    }

    /// A node that the test has paused goes on.
    #[track_caller]
    pub fn unpause(&mut self, node: NodeId) {
        let pause = Action::Pause(self.named(&[node]));
        self.clear_all(|action| *action == pause);
    }

    /// These groups of nodes cannot reach each other. Nodes in no group reach all others.
    #[track_caller]
    pub fn partition(&mut self, groups: &[&[NodeId]]) -> Injected {
        self.inject(Action::Partition(groups.iter().map(|group| self.named(group)).collect()))
    }

    /// All partitions end that the test has begun.
    #[track_caller]
    pub fn heal(&mut self) {
        self.clear_all(|action| matches!(action, Action::Partition(_)));
    }

    /// Messages that `from` sends to `to` from now on are held, until [`clear`](Self::clear) lets them go in their order.
    #[track_caller]
    pub fn hold(&mut self, from: NodeId, to: NodeId) -> Injected {
        let links = Links { from: self.named(&[from]), to: self.named(&[to]), both_ways: false };
        self.inject(Action::Window(links, Change::Clog(Release::InOrder)))
    }

    /// Asks a client for an operation now, beside those of the workload; `None` if the client is down.
    ///
    /// # Panics
    /// If the run is over.
    #[track_caller]
    pub fn request(&mut self, client: NodeId, op: P::Op) -> Option<OpId> {
        if !self.is_up(client) {
            return None;
        }
        let id = OpId(self.ops + 1);
        self.act(Act::Ask(client, op));
        Some(id)
    }

    /// Whether the node runs and handles nothing, because of a pause.
    pub fn is_paused(&self, node: NodeId) -> bool {
        self.hosts[node.index()].pauses > 0
    }

    /// What the test did to `first` happens in this world too, at the same moments. Both must have been built from the same
    /// [`Setup`](crate::sim::Setup), and this one must be at its beginning.
    pub fn repeat(&mut self, first: &Self) {
        self.driven.again = first.driven.done.iter().cloned().collect();
    }

    /// Notes that an assertion of the test failed here, so that a property can break by it.
    pub fn object(&mut self, text: String) {
        match self.end {
            None => self.act(Act::Object(text)),
            Some(_) => self.driven.done.push(Done { after: u64::MAX, at: self.now, act: Act::Object(text) }),
        }
    }

    /// The assertion of the test that has failed, if one has.
    pub fn objection(&self) -> Option<&str> {
        let at_the_end = self.driven.again.front().filter(|_| self.end.is_some()).map(|done| &done.act);
        match (&self.driven.objection, at_the_end) {
            (Some(text), _) | (None, Some(Act::Object(text))) => Some(text),
            _ => None,
        }
    }

    /// Does the next thing that is to be repeated, if it is its turn.
    #[inline]
    pub(super) fn act_again(&mut self) -> Option<Step> {
        if self.driven.again.front()?.after != self.stats.events {
            return None;
        }
        let done = self.driven.again.pop_front()?;
        self.now = done.at;
        Some(self.carry_out(done.act))
    }

    /// The test does something.
    #[track_caller]
    fn act(&mut self, act: Act<P>) {
        assert!(self.end.is_none(), "the run is over: nothing can happen in it any more");
        self.driven.done.push(Done { after: self.stats.events, at: self.now, act: act.clone() });
        self.forget_last_step();
        self.carry_out(act);
    }

    #[cold]
    #[inline(never)]
    fn carry_out(&mut self, act: Act<P>) -> Step {
        self.handle(|world| world.perform(act))
    }

    fn perform(&mut self, act: Act<P>) {
        match act {
            Act::Begin(action) => {
                let fault = self.timetable.add(self.now, action);
                self.driven.faults.push(fault);
                self.begin_fault(fault);
            }
            Act::End(fault) => {
                self.driven.faults.retain(|open| *open != fault);
                let ended = &mut self.timetable.faults[fault];
                ended.lasts = Some(self.now.since(ended.at));
                self.end_fault(fault);
            }
            Act::Ask(client, op) => {
                // The client may answer at once, so the operation is noted before it begins.
                self.driven.ops.insert(OpId(self.ops + 1));
                self.invoke(client, op);
            }
            Act::Follow(place) => self.follow_step(place),
            Act::Object(text) => self.driven.objection = Some(text),
        }
    }

    fn named(&self, nodes: &[NodeId]) -> Targets {
        Targets::Named(nodes.iter().map(|node| self.info(*node).name.clone()).collect())
    }
}
