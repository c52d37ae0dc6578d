//! The rules of single steps: what a member must send, and which timers it must set, after each input.
//!
//! Gossip is redundant. If one way for news is broken, another delivers it later, and the views converge all the same. So these rules
//! judge each mechanism alone, in the transcript of one member. They need no calm, because they do not ask what arrives.

mod heartbeats;
mod membership;
mod probes;
mod rumours;
mod suspicions;

use crate::gossip::member::Member;
use crate::gossip::message::{Intent, Rumour, Timer};
use crate::gossip::view::{Name, Record, View};
use crate::gossip::witness::WITNESS;
use crate::gossip::{Config, Detector, Msg};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::{Exchange, Input, Protocol};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;

const DETECTS: Property = Property::always(
    "detectors-follow-their-settings",
    "A member probes, helps, answers and suspects as SWIM, Lifeguard or its heartbeat detector prescribes",
    "A broken detector suspects healthy members. They refute it, so the mistake shows only as load and as rare false deaths.",
);

const SPREADS: Property = Property::always(
    "news-is-passed-on",
    "A member sends each change of its view as often, as soon and to as many members as the settings say",
    "Without rumours the views still converge, but only with the exchanges of whole views, which take minutes.",
);

const MAINTAINS: Property = Property::always(
    "views-are-maintained",
    "A member applies the news and the commands that it gets, and exchanges its whole view in every period",
    "Rumours hide a broken exchange of views until one of them misses a member.",
);

/// What a member should have done, if it broke a rule.
type Ruling = Result<(), &'static str>;

fn must(holds: bool, duty: &'static str) -> Ruling {
    if holds { Ok(()) } else { Err(duty) }
}

/// A step of the witness, with its state before and after.
struct Step<'a> {
    config: &'a Config,
    exchange: &'a Exchange<Msg>,
    member: &'a Member,
    clock: LocalTime,
    before: &'a View,
    /// The nodes whose records have changed.
    changed: Vec<NodeId>,
    /// Whether the member was outside before.
    enters: bool,
}

impl Step<'_> {
    fn record(&self, node: NodeId) -> Record {
        self.member.view().get(node)
    }

    fn others(&self) -> impl Iterator<Item = NodeId> {
        self.config.ids().filter(|node| *node != WITNESS)
    }

    fn received(&self) -> Option<(NodeId, &Msg)> {
        if let Input::Message { from, message } = &self.exchange.input { Some((*from, message)) } else { None }
    }

    fn heard(&self) -> &[Rumour] {
        self.received().map_or(&[], |(_, message)| message.rumours())
    }

    /// What the input says about a node.
    fn told(&self, node: NodeId) -> Record {
        match self.received() {
            Some((_, Msg::Sync(view) | Msg::SyncReply(view))) => view.get(node),
            _ => self.heard().iter().find(|it| it.about == node).map_or(Record::default(), |it| it.record),
        }
    }

    fn is_accused(&self) -> bool {
        self.told(WITNESS) > self.before.get(WITNESS)
    }

    fn fired(&self, timer: Timer) -> bool {
        self.exchange.fired(timer)
    }

    /// For how long at most the timer was set, if it was.
    fn armed(&self, timer: Timer) -> Option<Span> {
        Some(self.exchange.armed(timer)?.max)
    }

    fn disarmed(&self, timer: Timer) -> bool {
        self.exchange.disarmed(timer)
    }

    fn sends(&self, to: NodeId, kind: &str) -> bool {
        self.exchange.sent().any(|(receiver, message)| receiver == to && message.kind() == kind)
    }

    /// Whether it sends one message each to so many suitable nodes, or to all of them if there are fewer, and no other message.
    fn contacts(&self, count: u32, suits: &dyn Fn(NodeId) -> bool) -> bool {
        let (sent, suitable) = (|| self.exchange.sent(), || self.others().filter(|node| suits(*node)));
        let reached = suitable().filter(|node| sent().any(|(to, _)| to == *node)).count();
        reached == sent().count() && reached == suitable().count().min(count as usize)
    }

    fn report(&self, claim: &Property, ruling: Ruling, findings: &mut Findings) {
        let Err(duty) = ruling else { return };
        let input = match &self.exchange.input {
            Input::Message { from, message } if from.0 < self.config.nodes() => {
                format!("`{message:?}` from {}", Name(*from))
            }
            Input::Message { message, .. } => format!("`{message:?}`"),
            Input::Timer(timer) => format!("its timer {timer:?}"),
            _ => "its start".into(),
        };
        findings.violated(claim, format!("after {input}, {} failed to {duty}", Name(WITNESS)));
    }
}

/// What the rules remember since the witness entered the cluster.
#[derive(Default)]
struct Stay {
    probes: probes::Probes,
    heartbeats: heartbeats::Heartbeats,
    suspicions: suspicions::Suspicions,
    rumours: rumours::Rumours,
}

impl Stay {
    fn judge(&mut self, step: &Step, findings: &mut Findings) {
        let (missed, ruling) = match step.config.detector {
            Detector::Swim => (self.probes.missed(step), self.probes.judge(step)),
            _ => (heartbeats::missed(step), self.heartbeats.judge(step)),
        };
        step.report(&DETECTS, ruling.and(self.suspicions.judge(step, missed)), findings);
        step.report(&SPREADS, self.rumours.judge(step), findings);
        step.report(&MAINTAINS, membership::learns(step).and(membership::exchanges(step)), findings);
    }
}

pub(super) struct Rules {
    config: Config,
    /// The last step that was judged: the incarnation of the node, and the number of the exchange.
    judged: Option<(u32, u32)>,
    /// The view after that step, if the member was inside.
    view: Option<View>,
    intent: Option<Intent>,
    stay: Stay,
}

impl Rules {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), judged: None, view: None, intent: None, stay: Stay::default() }
    }

    fn look(&mut self, world: &World<Msg>, member: &Member, exchange: &Exchange<Msg>, findings: &mut Findings) {
        let old = self.view.take().filter(|_| exchange.number > 0);
        let (before, clock) = (old.as_ref().unwrap_or(member.view()), world.steady_clock(WITNESS));
        let changed = before.differences(member.view());
        // `old-news-never-wins` reports this. The rules assume that records only grow.
        if changed.iter().any(|node| member.view().get(*node) < before.get(*node)) {
            self.judged = None;
            return;
        }
        let step = Step { config: &self.config, exchange, member, clock, before, changed, enters: old.is_none() };
        let intent = world.node(WITNESS).disk().0;
        step.report(
            &MAINTAINS,
            membership::obeys(&step, std::mem::replace(&mut self.intent, intent), intent),
            findings,
        );
        if member.is_inside() {
            if step.enters {
                self.stay = Stay::default();
            }
            self.stay.judge(&step, findings);
            self.view = Some(member.view().clone());
        }
    }
}

impl Monitor<Msg> for Rules {
    fn claims(&self) -> Vec<Property> {
        vec![DETECTS, SPREADS, MAINTAINS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.acted().contains(&WITNESS)
            && let Some(member) = world.actor::<Member>(WITNESS)
            && let Some(exchange) = member.last_exchange()
        {
            let life = world.incarnation(WITNESS);
            let is_next = match exchange.number {
                0 => self.judged != Some((life, 0)),
                number => self.judged == Some((life, number - 1)),
            };
            if is_next {
                self.judged = Some((life, exchange.number));
                self.look(world, member, exchange, findings);
            }
        }
    }
}
