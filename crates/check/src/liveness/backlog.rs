//! Liveness behind the scenes: in a fault-free period, servers finish what they have begun.
//!
//! A client sees only whether it is answered. An event that is not published, a follower that is sent nothing and a lock that is not
//! released harm others, and perhaps much later. So [`Backlog`] lists now and then what the servers have not finished ([`Task`]), and
//! compares two such lists. A task that has had its chance in between, while nothing went wrong, must have got further.

use crate::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{LocalTime, NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// Servers finish their work.
const FINISHED: Property = Property::always(
    "work-ends-when-healthy",
    "While nothing goes wrong, servers finish within a bound what they have begun",
    "What is never finished is lost: money that stays reserved, a follower that gets no further, a lock that is never freed.",
);

/// How many delays of messages and disks it may take until a call has had an effect.
const STEPS: u64 = 10;

/// Something that a server has not finished.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Task {
    /// The server.
    pub node: NodeId,
    /// What it is, in a few words.
    pub name: Text,
    /// When the server takes it up again, by its own clock. Each call changes it.
    pub due: LocalTime,
    /// Whether servers that work must answer each call. If not, the task may wait until it is due.
    pub awaits: bool,
}

impl Task {
    /// A task that servers which work answer at once, so that it always gets further.
    pub fn new(node: NodeId, name: impl Into<Text>) -> Self {
        Self { node, name: name.into(), due: LocalTime::default(), awaits: true }
    }

    /// The same, if the server may leave it alone until this moment on its clock.
    pub fn until(mut self, due: LocalTime) -> Self {
        (self.due, self.awaits) = (due, false);
        self
    }
}

/// What servers have to do at a moment.
type Tasks<P> = Box<dyn Fn(&World<P>) -> Vec<Task> + Send>;

/// Demands that servers finish their work while nothing goes wrong.
pub struct Backlog<P: Protocol> {
    tasks: Tasks<P>,
    within: Span,
    looked: Time,
    look_at: Time,
    /// What was not finished at the last look, and whether it must have got further at the next.
    known: Vec<(Task, bool)>,
    /// Whether two lists were compared between which nothing had gone wrong.
    has_judged: bool,
}

impl<P: Protocol> Backlog<P> {
    /// Every task that is due, or was called, gets further within this time and the delays of messages and disks.
    pub fn new(within: Span, tasks: impl Fn(&World<P>) -> Vec<Task> + Send + 'static) -> Self {
        // Clocks may run at half the speed.
        let within = within.times(2) + Span::from_millis(10);
        let look_at = Time::ZERO + within;
        Self { tasks: Box::new(tasks), within, looked: Time::ZERO, look_at, known: Vec::new(), has_judged: false }
    }
}

impl<P: Protocol> Monitor<P> for Backlog<P> {
    fn claims(&self) -> Vec<Property> {
        vec![FINISHED]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        let now = world.now();
        if now < self.look_at {
            return;
        }
        let pause = self.within + world.slowest().times(STEPS);
        self.look_at = self.looked + pause;
        if now < self.look_at {
            return;
        }
        let up = || world.ids().all(|id| world.info(id).client || world.is_up(id));
        let fault_free = world.fault_free_since().is_some_and(|since| since <= self.looked) && up();
        self.has_judged |= fault_free && self.looked > Time::ZERO;
        let tasks = (self.tasks)(world);
        let known = |task: &Task| self.known.iter().find(|(old, _)| old == task);
        if let Some(Task { node, name, .. }) =
            tasks.iter().find(|task| fault_free && known(task).is_some_and(|(_, must)| *must))
        {
            let (server, span) = (&world.info(*node).name, now.since(self.looked));
            findings.violated(&FINISHED, text!("{server} {name}, and got no further in {span} without any fault"));
        }
        // A task also changes with the answer to an older call, of which another may have been lost. So those calls must be over.
        let settled = world.fault_free_since().is_some_and(|since| since + world.slowest().times(STEPS) <= self.looked);
        let must = |task: &Task| {
            let called = fault_free && settled && task.awaits && known(task).is_none();
            called || task.due <= world.local_clock(task.node)
        };
        let next = tasks.iter().map(must).collect::<Vec<_>>();
        self.known = tasks.into_iter().zip(next).collect();
        (self.looked, self.look_at) = (now, now + pause);
    }

    fn end(&mut self, _: &World<P>, findings: &mut Findings) {
        if !self.has_judged {
            findings.untested(FINISHED.name, "no healthy period was long enough for its bound");
        }
    }
}
