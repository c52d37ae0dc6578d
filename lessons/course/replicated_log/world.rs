//! Three brokers and a controller. The leader gets 20 records a second, and a log is only its length.

use super::{Follower, PART};
use crate::prelude::*;

const BROKERS: u32 = 3;
const CONTROLLER: NodeId = NodeId(BROKERS);
const TICK: Span = Span::from_millis(50);

counters! {
    /// Records that were acknowledged
    ACKNOWLEDGED = "acknowledged";
    /// Acknowledged records that a new leader did not have
    LOST = "lost";
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Fetch { end: i64 },
    Records { end: i64 },
    State { watermark: i64, in_sync: Vec<NodeId> },
    Leader { broker: NodeId, watermark: i64 },
}

protocol!(Msg);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Broker {
    version: Version,
    leader: NodeId,
    end: i64,
    watermark: i64,
    /// At the leader: each follower, and how many records it has been sent.
    followers: OrderedMap<NodeId, (Follower, i64)>,
}

impl Actor<Msg> for Broker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), TICK);
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        ctx.arm((), TICK);
        if self.leader != ctx.id() {
            return ctx.send(self.leader, Msg::Fetch { end: self.end });
        }
        let (part, now) = (PART.get(self.version), clock(ctx.clock()));
        self.end += 1;
        let (mut in_sync, mut ends) = (Vec::new(), vec![self.end]);
        for (id, (follower, _)) in self.followers.iter().filter(|(_, it)| part.is_in_sync(&it.0, self.watermark, now)) {
            in_sync.push(*id);
            ends.push(follower.end);
        }
        let watermark = part.advance(self.watermark, &ends).max(self.watermark).min(self.end);
        ctx.count(ACKNOWLEDGED, (watermark - self.watermark) as u64);
        self.watermark = watermark;
        ctx.send(CONTROLLER, Msg::State { watermark, in_sync });
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Fetch { end } if self.leader == ctx.id() => {
                let (follower, sent) = self.followers.entry(from).or_default();
                follower.end = end.min(self.end);
                if end >= std::mem::replace(sent, self.end) {
                    follower.caught_up = clock(ctx.clock());
                }
                ctx.send(from, Msg::Records { end: self.end });
            }
            Msg::Records { end } if from == self.leader => self.end = end,
            Msg::Leader { broker, watermark } => {
                self.leader = broker;
                self.watermark = watermark.min(self.end);
                ctx.count(LOST, if broker == ctx.id() { (watermark - self.watermark) as u64 } else { 0 });
            }
            _ => {}
        }
    }
}

/// Knows what the leader said last. It replaces only the first leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Controller(Version, i64, Vec<NodeId>);

impl Actor<Msg> for Controller {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let (Msg::State { watermark, in_sync }, NodeId(0)) = (message, from) {
            *self = Self(self.0, watermark, in_sync);
            ctx.arm((), Span::from_millis(500));
        }
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        let followers: Vec<NodeId> = (1..BROKERS).map(NodeId).collect();
        let in_sync: Vec<bool> = followers.iter().map(|id| self.2.contains(id)).collect();
        if let Some(&broker) = PART.get(self.0).elect(&in_sync).and_then(|place| followers.get(place)) {
            followers.iter().for_each(|id| ctx.send(*id, Msg::Leader { broker, watermark: self.1 }));
        }
    }
}

pub(super) struct Brokers;

impl Small for Brokers {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "replicated-log";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        let broker = Broker { version, leader: NodeId(0), end: 0, watermark: 0, followers: OrderedMap::new() };
        (1..=BROKERS).for_each(|number| cluster.server(format!("broker{number}"), broker.clone()));
        // A real leader waits until the controller has stored who is in sync. An environment hears it at once, which has the same effect.
        cluster.environment("controller", Controller(version, 0, Vec::new()));
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        let claim = "A new leader has every record that was acknowledged";
        vec![always("nothing-acknowledged-is-lost", claim, |world: &World<Msg>| match world.stats().note(LOST.name) {
            0 => Ok(()),
            lost => Err(format!("the new leader lacks {lost} of them")),
        })]
    }
}
