//! The conduct of each node: it does what its settings say, and nothing without a reason.
//!
//! A registry repairs itself: renewals repeat registrations, pings reveal lost changes, and clients try another instance. So a node can
//! omit much, and all lists are still right in the end. These rules compare what one node sends with what it has received, on its own
//! clock. They need no calm, because no fault of the network or of another node excuses a violation.
//!
//! | file | whose rules |
//! |---|---|
//! | `instance` | an instance: its life cycle, its requests, its answers |
//! | `checker` | the health checker: probes, restarts, reports |
//! | `discovery`, `calls` | a client: its queries, and its calls |
//! | `registry`, `leases`, `queries`, `watches`, `peers` | a registry: towards instances, clients and other registries |
//! | `automation` | the planner, the enactors and the zone |

/// Ends a rule with this finding unless the condition holds. The name of the node comes before the text.
macro_rules! demand {
    ($condition:expr, $($finding:tt)+) => {
        let holds: bool = $condition;
        if !holds {
            return Err(format!($($finding)+));
        }
    };
}

mod automation;
mod calls;
mod checker;
mod discovery;
mod instance;
mod leases;
mod peers;
mod queries;
mod registry;
mod watches;

use crate::registry::config::Config;
use crate::registry::message::{Msg, Timer};
use crate::registry::transcript::Transcript;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::{Actor, Input};
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;

/// How often deadlines are checked.
const PAUSE: Span = Span::from_millis(250);

/// How early or late a timer may seem, because clocks that drift round.
const ROUNDING: Span = Span::from_micros(10);

/// What a node did wrong, if anything.
type Ruling = Result<(), String>;

/// One step of a node.
struct Turn<'a> {
    world: &'a World<Msg>,
    config: &'a Config,
    node: NodeId,
    /// The clock that its timers follow.
    now: LocalTime,
    input: Option<&'a Input<Msg>>,
    sent: &'a [(NodeId, Msg)],
}

impl Turn<'_> {
    fn starts(&self) -> bool {
        matches!(self.input, Some(Input::Start))
    }

    fn fires(&self, timer: Timer) -> bool {
        matches!(self.input, Some(Input::Timer(fired)) if *fired == timer)
    }

    fn received(&self) -> Option<(NodeId, &Msg)> {
        let Input::Message { from, message } = self.input? else { return None };
        Some((*from, message))
    }

    /// The clock that can be set.
    fn clock(&self) -> LocalTime {
        self.world.local_clock(self.node)
    }

    /// How many starts its disk has counted.
    fn boots(&self) -> u32 {
        self.world.node(self.node).disk().boots
    }

    fn name(&self, node: NodeId) -> &str {
        &self.world.info(node).name
    }

    fn waited(&self, since: LocalTime, span: Span) -> bool {
        self.now.since(since) + ROUNDING >= span
    }

    /// The node does something for which it must have waited.
    fn after(&self, since: LocalTime, span: Span, does: &str) -> Ruling {
        demand!(self.waited(since, span), "{does} after {}, but must wait {span}", self.now.since(since));
        Ok(())
    }

    /// After a timeout the node asks another registry, if there is one.
    fn fails_over(&self, silent: NodeId, next: NodeId) -> Ruling {
        demand!(silent != next || self.config.registries == 1, "stays with {}, which did not answer", self.name(next));
        Ok(())
    }

    /// The node sends this message and no other.
    fn sends(&self, due: Option<(NodeId, Msg)>) -> Ruling {
        demand!(
            self.sent == due.as_slice(),
            "sends {}, but must send {}",
            self.words(self.sent),
            self.words(due.as_slice())
        );
        Ok(())
    }

    fn words(&self, messages: &[(NodeId, Msg)]) -> String {
        let all: Vec<_> =
            messages.iter().map(|(to, message)| format!("\"{message:?}\" to {}", self.name(*to))).collect();
        if all.is_empty() { "nothing".into() } else { all.join(" and ") }
    }
}

/// The numbers of a node's requests. None may come twice, or a late answer would be taken for a new one.
#[derive(Clone, Copy, Default)]
struct Numbers {
    boot: u32,
    first: u32,
    last: u32,
}

impl Numbers {
    /// A crash may lose the count of a start. That start has sent nothing.
    fn after_a_start(self) -> Self {
        Self { last: 0, ..self }
    }

    fn take(&mut self, boot: u32, number: u32) -> Ruling {
        let restarted = std::mem::replace(&mut self.boot, boot) != boot;
        let new = if restarted { std::mem::replace(&mut self.first, number) != number } else { number > self.last };
        demand!(new, "uses the number {number} for a second request");
        self.last = number;
        Ok(())
    }
}

/// Takes a deadline, and what the node must have done by then.
type Duties<'a> = &'a mut dyn FnMut(LocalTime, &str);

/// The rules of a kind of node, with what they remember of one node.
trait Rules: Default + Send + 'static {
    type Node: Actor<Msg>;
    const CLAIM: Property;

    fn transcript(node: &Self::Node) -> &Transcript;
    fn look(&mut self, turn: &Turn, node: &Self::Node) -> Ruling;
    fn duties(&self, config: &Config, due: Duties);
}

/// The same for any kind of node.
trait AnyRules: Send {
    fn step(&mut self, world: &World<Msg>, config: &Config, node: NodeId, findings: &mut Findings);
    fn deadlines(&self, world: &World<Msg>, config: &Config, node: NodeId, findings: &mut Findings);
}

impl<R: Rules> AnyRules for R {
    fn step(&mut self, world: &World<Msg>, config: &Config, node: NodeId, findings: &mut Findings) {
        let Some(actor) = world.actor::<R::Node>(node) else { return };
        let Transcript { input, sent, .. } = R::transcript(actor);
        let turn = Turn { world, config, node, now: world.steady_clock(node), input: input.as_ref(), sent };
        if let Err(text) = self.look(&turn, actor) {
            findings.violated(&R::CLAIM, finding(&turn, &text));
        }
    }

    fn deadlines(&self, world: &World<Msg>, config: &Config, node: NodeId, findings: &mut Findings) {
        let now = world.steady_clock(node);
        self.duties(config, &mut |due, done| {
            if now.since(due) > ROUNDING {
                let text = format!("{} should have {done} {} ago", world.info(node).name, now.since(due));
                findings.violated(&R::CLAIM, text);
            }
        });
    }
}

#[cold]
fn finding(turn: &Turn, text: &str) -> String {
    let name = turn.name(turn.node);
    match turn.received() {
        Some((from, message)) => format!("{name} receives \"{message:?}\" from {} and {text}", turn.name(from)),
        None => format!("{name} {text}"),
    }
}

/// A node that has started.
struct Judged {
    rules: Option<Box<dyn AnyRules>>,
    /// Whether its handlers take no time. Otherwise it sets its timers later than any rule can know.
    punctual: bool,
}

impl Judged {
    fn new(world: &World<Msg>, node: NodeId) -> Self {
        fn of<R: Rules>(world: &World<Msg>, node: NodeId) -> Option<Box<dyn AnyRules>> {
            world.actor::<R::Node>(node).map(|_| Box::<R>::default() as _)
        }
        let kinds = [
            of::<instance::Life>,
            of::<registry::Answers>,
            of::<calls::Calls>,
            of::<checker::Probes>,
            of::<automation::Plans>,
            of::<automation::Enactments>,
            of::<automation::Records>,
        ];
        // A node that is still busy with its start has caused a delay, and has set no timer yet.
        let punctual = world.slowest().is_zero() || world.timers(node).next().is_some();
        Self { rules: kinds.iter().find_map(|of| of(world, node)), punctual }
    }
}

/// Judges each step of each node.
pub(crate) struct Conduct {
    config: Config,
    nodes: Vec<Option<Judged>>,
    look_at: Time,
}

impl Conduct {
    pub(crate) fn new(config: &Config) -> Self {
        Self { config: config.clone(), nodes: Vec::new(), look_at: Time::ZERO }
    }

    fn deadlines(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.look_at = world.now() + PAUSE;
        for (node, judged) in world.ids().zip(&self.nodes) {
            if let Some(Judged { rules: Some(rules), punctual: true }) = judged
                && world.is_up(node)
                && !world.is_paused(node)
                && world.waiting(node) == 0
            {
                rules.deadlines(world, &self.config, node, findings);
            }
        }
    }
}

impl Monitor<Msg> for Conduct {
    fn claims(&self) -> Vec<Property> {
        vec![
            registry::Answers::CLAIM,
            instance::Life::CLAIM,
            calls::Calls::CLAIM,
            checker::Probes::CLAIM,
            automation::Plans::CLAIM,
        ]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.nodes.is_empty() {
            // A run that follows a schedule is never calm, not even at its start. Its timers fire at any time, so no rule applies.
            let steered = world.fault_free_since().is_none();
            let exempt = || steered.then_some(Judged { rules: None, punctual: false });
            self.nodes.resize_with(world.len(), exempt);
        }
        for node in world.acted().iter().copied().filter(|node| world.is_up(*node)) {
            if let Some(rules) = &mut self.nodes[node.index()].get_or_insert_with(|| Judged::new(world, node)).rules {
                rules.step(world, &self.config, node, findings);
            }
        }
        if world.now() >= self.look_at {
            self.deadlines(world, findings);
        }
    }
}
