//! Service in fault-free periods: while nothing goes wrong, every operation is answered.
//!
//! A [`Service`] asks the [world](World::fault_free_since) when anything last went wrong, so it also judges the time between two faults. A
//! pattern that promises an answer adds it to its monitors, with the time that an answer may take. That time has room for clients that
//! ask again. Where nothing should have to be asked twice, [`Service::promptly`] demands that too.

use super::prompt::{PROMPT, Prompt};
use crate::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const SERVED: Property = Property::always(
    "served-when-healthy",
    "While nothing goes wrong and timeouts are longer than the delays, every operation is answered within a bound that follows from both",
    "A service can refuse or forget some requests for ever, and still answer others.",
);

/// Demands an answer to every operation while nothing goes wrong.
///
/// The bound is a length of time and a number of steps; for each step the longest delay of a message, a disk or a busy node in the
/// present fault-free period is added. The length is measured on the slowest clock. So neither a slow network nor drift breaks the
/// property.
///
/// An operation that ends without an answer has not been served. Its client goes on waiting with the next one. This catches
/// clients that give up sooner than the bound.
pub struct Service<P: Protocol> {
    within: Span,
    steps: u64,
    order: fn(&World<P>) -> Option<u64>,
    answers: Option<fn(&P::Ret) -> bool>,
    give_up: Option<Span>,
    own_time: Span,
    queue: Queue,
    prompt: Option<Prompt>,
    /// Whether an operation was answered while nothing went wrong, and whether one was not, because its client gave up too soon.
    has_served: bool,
    has_excused: bool,
    /// Whether a client has got no answer from servers that could serve.
    has_failed: bool,
}

/// The operations that wait.
#[derive(Default)]
struct Queue {
    open: OrderedMap<OpId, Wait>,
    /// What clients had waited when their last operation ended without an answer.
    unserved: OrderedMap<NodeId, Wait>,
    /// Before that no operation can have waited too long.
    look_at: Time,
    done: bool,
}

/// How long a client has waited.
#[derive(Clone, Copy)]
struct Wait {
    client: NodeId,
    /// From this moment on, and for so long before it.
    since: Time,
    before: Span,
    /// The order of things under which it waits.
    order: Option<u64>,
}

impl Wait {
    /// How long it has lasted in the fault-free period that began at `healthy_since`.
    fn length(&self, healthy_since: Time, now: Time) -> Span {
        match self.since < healthy_since {
            true => now.since(healthy_since),
            false => self.before + now.since(self.since),
        }
    }
}

impl<P: Protocol> Service<P> {
    /// Every operation must succeed within this time and so many steps, as long as all servers are up.
    pub fn new(within: Span, steps: u64) -> Self {
        let all_up = |world: &World<P>| world.ids().all(|id| world.info(id).client || world.is_up(id)).then_some(0);
        Self {
            within,
            steps,
            order: all_up,
            answers: None,
            give_up: None,
            own_time: Span::ZERO,
            queue: Queue::default(),
            prompt: None,
            has_served: false,
            has_excused: false,
            has_failed: false,
        }
    }

    /// Under which conditions it must: `None` if the servers cannot serve just now, for example because a majority is down, and else a
    /// number. When the number changes, as with a new leader, the time begins anew for all who wait.
    pub fn under(mut self, order: fn(&World<P>) -> Option<u64>) -> Self {
        self.order = order;
        self
    }

    /// What counts as an answer; if not said, what the workload calls a success. A pattern that may refuse an operation names its
    /// refusals here.
    pub fn answered_by(mut self, answers: fn(&P::Ret) -> bool) -> Self {
        self.answers = Some(answers);
        self
    }

    /// Clients give up after this time. Where messages and disks alone may take longer, that does not count against the servers.
    pub fn giving_up_after(mut self, give_up: Span) -> Self {
        self.give_up = Some(give_up);
        self
    }

    /// An operation may wait so long for timers although nothing is wrong. Clients that give up sooner do not count against the servers.
    pub fn taking(mut self, own_time: Span) -> Self {
        self.own_time = own_time;
        self
    }

    /// Once nothing has gone wrong for so long, an operation must also end within so many steps, without waiting for any timeout.
    pub fn promptly(mut self, settled: Span, steps: u64) -> Self {
        self.prompt = Some(Prompt::new(settled, steps));
        self
    }

    fn listen(&mut self, world: &World<P>, findings: &mut Findings) {
        let (now, healthy_since) = (world.now(), world.fault_free_since());
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, client, .. } => {
                    let order = (self.order)(world);
                    self.queue.begin(*id, *client, now, order);
                    if let Some(prompt) = &mut self.prompt {
                        // Nodes with slow clocks need longer to settle.
                        let longer = world.on_slowest_clock(prompt.settled) - prompt.settled;
                        prompt.begin(*id, *client, order, healthy_since.map(|since| since + longer), now);
                    }
                }
                HistoryEvent::Return { id, ret, outcome, invoked, .. } => {
                    let answered = match (self.answers, ret) {
                        (Some(answers), Some(ret)) => answers(ret),
                        (_, None) => true,
                        (None, _) => *outcome == Outcome::Ok,
                    };
                    let needed = world.on_slowest_clock(self.own_time) + world.slowest().times(self.steps);
                    let hasty = self.give_up.is_some_and(|give_up| world.on_fastest_clock(give_up) < needed);
                    if ret.is_some() && healthy_since.is_some_and(|since| since <= *invoked) {
                        self.has_served |= answered;
                        self.has_excused |= hasty && !answered;
                        self.has_failed |= !answered && (self.order)(world).is_some();
                    }
                    self.queue.end(*id, answered || hasty, healthy_since.unwrap_or(now), now);
                    let late = self
                        .prompt
                        .as_mut()
                        .and_then(|prompt| prompt.end(*id, answered, healthy_since, world.slowest(), now));
                    if let Some((client, late)) = late.filter(|(_, late)| late.order == (self.order)(world)) {
                        let name = &world.info(client).name;
                        findings.violated(&PROMPT, text!("{id} of {name} {}", late.text()));
                    }
                }
            }
        }
    }

    /// Looks for an operation that has waited too long.
    fn look(&mut self, world: &World<P>, findings: &mut Findings) {
        let (now, order) = (world.now(), (self.order)(world));
        let healthy_since = world.fault_free_since().unwrap_or(now);
        let bound = world.on_slowest_clock(self.within) + world.slowest().times(self.steps);
        let late = self.queue.late(order, healthy_since, bound, now);
        self.queue.look_at = now + self.within / 4;
        if let Some((id, client)) = late {
            self.queue.done = true;
            let name = &world.info(client).name;
            let text = text!("{name} waits for an answer, now to {id}, and nothing has gone wrong for {bound}");
            findings.violated(&SERVED, text);
        }
    }
}

impl Queue {
    fn begin(&mut self, id: OpId, client: NodeId, now: Time, order: Option<u64>) {
        let before =
            self.unserved.remove(&client).filter(|wait| wait.order == order).map_or(Span::ZERO, |wait| wait.before);
        self.open.insert(id, Wait { client, since: now, before, order });
    }

    fn end(&mut self, id: OpId, answered: bool, healthy_since: Time, now: Time) {
        let Some(wait) = self.open.remove(&id) else { return };
        // Later operations of a client may have waited for this one.
        for (_, later) in self.open.range_mut(id..).filter(|(_, later)| later.client == wait.client) {
            (later.since, later.before) = (now, Span::ZERO);
        }
        if !answered {
            self.unserved.insert(wait.client, Wait { before: wait.length(healthy_since, now), ..wait });
        }
    }

    /// The first operation that has waited longer than `bound`.
    fn late(&mut self, order: Option<u64>, healthy_since: Time, bound: Span, now: Time) -> Option<(OpId, NodeId)> {
        for wait in self.open.values_mut().filter(|wait| order.is_none() || wait.order != order) {
            (wait.since, wait.before, wait.order) = (now, Span::ZERO, order);
        }
        let late = |(_, wait): &(&OpId, &Wait)| wait.length(healthy_since, now) > bound;
        self.open.iter().find(late).map(|(id, wait)| (*id, wait.client))
    }
}

impl<P: Protocol> Monitor<P> for Service<P> {
    fn claims(&self) -> Vec<Property> {
        [SERVED].into_iter().chain(self.prompt.is_some().then_some(PROMPT)).collect()
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        if self.queue.done { Interest::NONE } else { Interest::from_time(self.queue.look_at).or_operations() }
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if self.queue.done {
            return;
        }
        if !world.history().is_empty() {
            self.listen(world, findings);
        }
        if world.now() >= self.queue.look_at {
            self.look(world, findings);
        }
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        let lacks = [
            ((self.order)(world).is_none(), "at the end, a fault, a missing server or long delays had suspended it"),
            (self.has_excused, "the timeouts are too short for the delays"),
            (!self.has_served, "no operation was answered in a healthy period"),
            (self.has_failed, "operations failed in a healthy period, before its bound was reached"),
        ];
        if let Some((_, lack)) = lacks.into_iter().find(|(applies, _)| *applies && !self.queue.done) {
            findings.untested(SERVED.name, lack);
        }
        if self.prompt.as_ref().is_some_and(|prompt| !prompt.has_judged) {
            findings.untested(PROMPT.name, "no client was answered twice after things had settled");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Judge, PropertyStatus};
    use faultlab_core::actor::{Actor, Context};
    use faultlab_core::engine::random::Stream;
    use faultlab_core::sim::fault::{Action, Fault, Targets};
    use faultlab_core::sim::workload::{Load, Pace, Workload};
    use faultlab_core::sim::{Cluster, Setup};

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Word(OpId);
    faultlab_core::protocol!(Word);

    /// Answers all but one client.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Server {
        ignores: Option<NodeId>,
    }

    impl Actor<Word> for Server {
        fn on_message(&mut self, from: NodeId, word: Word, ctx: &mut Context<Word>) {
            if self.ignores != Some(from) {
                ctx.send(from, word);
            }
        }
    }

    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Client;

    impl Actor<Word> for Client {
        fn on_op(&mut self, id: OpId, (): (), ctx: &mut Context<Word>) {
            ctx.send(NodeId(0), Word(id));
        }

        fn on_message(&mut self, _: NodeId, Word(id): Word, ctx: &mut Context<Word>) {
            ctx.reply(id, ());
        }
    }

    struct Always;

    impl Workload<Word> for Always {
        fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<()> {
            Some(())
        }

        fn outcome(&self, (): &()) -> Outcome {
            Outcome::Ok
        }
    }

    /// When the property breaks in a second with this fault.
    fn broken(ignores: Option<NodeId>, fault: Option<(u64, Option<u64>, Action)>) -> Option<Time> {
        let mut cluster = Cluster::new();
        cluster.server("server", Server { ignores });
        cluster.client("c1", Client);
        cluster.client("c2", Client);
        let mut setup = Setup::new(cluster, 1, Span::from_secs(1));
        let pace = Pace::Closed { think: Span::from_millis(5).into() };
        setup.load =
            Some(Load { workload: Box::new(Always), pace, from: Time::ZERO, until: Time::ZERO + setup.duration });
        let millis = |millis| Span::from_millis(millis);
        setup.faults = fault
            .into_iter()
            .map(|(at, lasts, action)| Fault { at: Time::ZERO + millis(at), lasts: lasts.map(millis), action })
            .collect();
        let mut world = World::new(setup);
        let mut judge = Judge::new(vec![Box::new(Service::new(millis(100), 2))]);
        while let Some(step) = world.step() {
            judge.step(&world, step.record);
        }
        let judged = judge.finish(&world).pop().expect("one claim is judged");
        if let PropertyStatus::Broken(violation) = judged.standing { Some(violation.time) } else { None }
    }

    #[test]
    fn one_client_that_is_never_answered_is_found_among_others_that_are() {
        assert_eq!(broken(None, None), None);
        let at = broken(Some(NodeId(2)), None).expect("c2 waits for ever");
        assert!((100..200).contains(&(at.as_nanos() / 1_000_000)), "found at {at}");
    }

    #[test]
    fn nothing_is_demanded_while_a_fault_lasts_and_shortly_after() {
        let server = || Targets::Named(vec!["server".into()]);
        assert_eq!(broken(None, Some((50, None, Action::Crash(server())))), None, "no server is up");
        let pause = |lasts| Some((10, Some(lasts), Action::Pause(server())));
        assert_eq!(broken(None, pause(500)), None);
        assert_eq!(broken(Some(NodeId(2)), pause(980)), None);
        assert!(broken(Some(NodeId(2)), pause(500)) > Some(Time::ZERO + Span::from_millis(610)));
    }
}
