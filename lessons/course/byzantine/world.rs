//! Validators decide five blocks a second. In every other round the liars tell each half of the others another block, and support it.
//! In the remaining rounds all get the same block, and the liars do not vote.

use super::{PART, Vote};
use crate::prelude::*;

counters! {
    /// Rounds in which a validator decided
    DECIDED = "decided";
    /// Decisions that contradict the first of their round
    FORKS = "forks";
}

/// Each message has the number of its round.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Propose(u64, i64),
    Vote(u64, Vote),
    Decided(u64, i64),
}

protocol!(Msg);

/// The first nodes lie, the next ones are honest, and the auditor comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Size {
    liars: u32,
    all: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Liar(Size, u64);

impl Actor<Msg> for Liar {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_millis(200));
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        self.1 += 1;
        let Self(size, round) = *self;
        let lies = round % 2 == 0;
        for honest in size.liars..size.all {
            let block = if lies && honest % 2 == 0 { 2 } else { 1 };
            if ctx.id() == NodeId(0) {
                ctx.send(NodeId(honest), Msg::Propose(round, block));
            }
            for _ in 0..if lies { 2 } else { 0 } {
                ctx.send(NodeId(honest), Msg::Vote(round, Vote { voter: ctx.id().0.into(), block }));
            }
        }
        self.on_start(ctx);
    }

    fn on_message(&mut self, _: NodeId, _: Msg, _: &mut Context<Msg>) {}
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Honest {
    version: Version,
    size: Size,
    round: u64,
    votes: Vec<Vote>,
    has_decided: bool,
}

impl Actor<Msg> for Honest {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Propose(round, block) = message {
            let vote = Vote { voter: ctx.id().0.into(), block };
            (self.size.liars..self.size.all).for_each(|honest| ctx.send(NodeId(honest), Msg::Vote(round, vote)));
        }
        let Msg::Vote(round, vote) = message else { return };
        if round > self.round {
            *self = Self { round, votes: Vec::new(), has_decided: false, ..*self };
        }
        if round < self.round || self.has_decided {
            return;
        }
        self.votes.push(vote);
        let part = PART.get(self.version);
        if let Some(block) = part.decide(&self.votes, part.quorum(self.size.all.into())) {
            self.has_decided = true;
            ctx.send(NodeId(self.size.all), Msg::Decided(round, block));
        }
    }
}

/// Knows the first decision of each round, and the last round with another one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Auditor {
    blocks: OrderedMap<u64, i64>,
    forked: Option<u64>,
}

impl Actor<Msg> for Auditor {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Decided(round, block) = message else { return };
        ctx.count(DECIDED, u64::from(!self.blocks.contains_key(&round)));
        if *self.blocks.entry(round).or_insert(block) != block {
            self.forked = Some(round);
            ctx.count(FORKS, 1);
        }
    }
}

const HONEST: Number = Number { name: "honest", default: 5, min: 1, max: 20 };
const LIARS: Number = Number { name: "liars", default: 2, min: 1, max: 10 };

pub(super) struct Validators;

impl Small for Validators {
    type Protocol = Msg;
    type Config = Numbered;

    const NAME: &'static str = "byzantine";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Numbered) -> Vec<SettingProblem> {
        [PART.problems(&config.version), config.problems(&[HONEST, LIARS])].concat()
    }

    fn cluster(config: &Numbered) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let size = Size { liars: config.get(LIARS) as u32, all: (config.get(LIARS) + config.get(HONEST)) as u32 };
        let honest = Honest { version, size, round: 0, votes: Vec::new(), has_decided: false };
        let mut cluster = Cluster::new();
        (0..size.liars).for_each(|number| cluster.server(format!("liar{number}"), Liar(size, 100)));
        (size.liars..size.all).for_each(|number| cluster.server(format!("honest{number}"), honest.clone()));
        cluster.client("auditor", Auditor::default());
        cluster
    }

    fn monitors(_: &Numbered) -> Vec<AnyMonitor> {
        let claim = "No two honest validators decide different blocks in one round";
        vec![invariant("agreement", claim, |world: &World<Msg>| {
            let forked = world.ids().find_map(|id| world.actor::<Auditor>(id)?.forked);
            forked.map_or(Ok(()), |round| Err(format!("two blocks were decided in round {round}")))
        })]
    }
}
