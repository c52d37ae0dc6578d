//! Five times a second each member probes a random other one. The probe and its answer carry all rumours.

use super::{PART, Rumour, Status};
use crate::prelude::*;

const MEMBERS: usize = 6;

counters! {
    /// Times that a member came to suspect another
    SUSPECTED = "suspected";
    /// Times that a member came to think another dead
    BURIED = "declared_dead";
    /// Times that a member took back such a verdict
    REVIVED = "revived";
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Probe([Rumour; MEMBERS]),
    Answer([Rumour; MEMBERS]),
}

protocol!(Msg);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Member {
    version: Version,
    view: [Rumour; MEMBERS],
    /// When each entry of the view was last replaced.
    since: [Millis; MEMBERS],
    /// The member that has not answered the last probe.
    probed: Option<usize>,
}

impl Member {
    fn believe(&mut self, member: usize, rumour: Rumour, ctx: &mut Context<Msg>) {
        match (self.view[member].status, rumour.status) {
            (Status::Alive, Status::Suspect) => ctx.count(SUSPECTED, 1),
            (Status::Alive | Status::Suspect, Status::Dead) => ctx.count(BURIED, 1),
            (Status::Dead, Status::Alive | Status::Suspect) => ctx.count(REVIVED, 1),
            _ => {}
        }
        self.view[member] = rumour;
        self.since[member] = clock(ctx.clock());
    }
}

impl Actor<Msg> for Member {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_millis(200));
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        for (member, known) in self.view.into_iter().enumerate() {
            if self.probed == Some(member) || known.status == Status::Suspect {
                let status = PART.get(self.version).on_silence(known.status, clock(ctx.clock()) - self.since[member]);
                if status != known.status {
                    self.believe(member, Rumour { status, ..known }, ctx);
                }
            }
        }
        let other = (ctx.id().index() + 1 + ctx.choose(MEMBERS as u64 - 1) as usize) % MEMBERS;
        self.probed = Some(other);
        ctx.send(NodeId(other as u32), Msg::Probe(self.view));
        self.on_start(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let part = PART.get(self.version);
        let (Msg::Probe(rumours) | Msg::Answer(rumours)) = message;
        for (member, heard) in rumours.into_iter().enumerate() {
            if member == ctx.id().index() {
                self.view[member].incarnation = part.refute(self.view[member].incarnation, &heard);
            } else if part.replaces(&self.view[member], &heard) {
                self.believe(member, heard, ctx);
            }
        }
        match message {
            Msg::Probe(_) => ctx.send(from, Msg::Answer(self.view)),
            Msg::Answer(_) => _ = self.probed.take_if(|probed| *probed == from.index()),
        }
    }
}

pub(super) struct Group;

impl Small for Group {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "gossip";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        let view = [Rumour { incarnation: 0, status: Status::Alive }; MEMBERS];
        for number in 1..=MEMBERS {
            cluster.server(format!("member{number}"), Member { version, view, since: [0; MEMBERS], probed: None });
        }
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        let claim = "No member that has never crashed is thought dead";
        vec![always("the-living-stay", claim, |world: &World<Msg>| {
            for member in world.changed().iter().filter_map(|id| world.actor::<Member>(*id)) {
                let is_wronged =
                    |id: &NodeId| member.view[id.index()].status == Status::Dead && world.incarnation(*id) == 0;
                if let Some(id) = world.ids().find(is_wronged) {
                    return Err(format!("{} runs, and is thought dead", world.info(id).name));
                }
            }
            Ok(())
        })]
    }
}
