//! A centre and eight servers. Each server reports five times a second, and gets the configuration that it should have.

use super::{Config, PART};
use crate::prelude::*;

const SERVERS: usize = 8;
const CENTRE: NodeId = NodeId(SERVERS as u32);
const GOOD: Config = Config { version: 11, timeout: 500 };
/// How long the database takes. A server with a shorter timeout fails every request.
const DATABASE: Millis = 50;

counters! {
    /// Requests that a server answered
    SERVED = "served";
    /// Requests that failed
    FAILED = "failed";
    /// Times that a server changed its configuration
    APPLIED = "applied";
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Report { version: i64, is_well: bool },
    Push(Config),
}

protocol!(Msg);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server(Version, Config);

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_millis(200));
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        let is_well = self.1.timeout >= DATABASE;
        ctx.count(if is_well { SERVED } else { FAILED }, 1);
        ctx.send(CENTRE, Msg::Report { version: self.1.version, is_well });
        self.on_start(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Push(incoming) = message
            && PART.get(self.0).accepts(&self.1, &incoming)
        {
            self.1 = incoming;
            ctx.count(APPLIED, 1);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Centre {
    version: Version,
    published: Config,
    /// So many servers should have it.
    stage: usize,
    /// For each server that has reported it, whether it is well.
    reports: [Option<bool>; SERVERS],
}

impl Actor<Msg> for Centre {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_secs(3));
    }

    /// A stage has had its time.
    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        let part = PART.get(self.version);
        if self.reports.contains(&Some(false)) {
            self.published = part.roll_back(&GOOD, &self.published);
            self.stage = SERVERS;
            self.reports = [None; SERVERS];
        } else if self.reports[..self.stage].iter().all(Option::is_some) {
            self.stage = part.next_stage(self.stage as i64, SERVERS as i64).clamp(0, SERVERS as i64) as usize;
        }
        ctx.arm((), Span::from_secs(2));
    }

    fn on_message(&mut self, server: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Report { version, is_well } = message else { return };
        if version == self.published.version {
            self.reports[server.index()] = Some(is_well);
        } else if server.index() < self.stage {
            ctx.send(server, Msg::Push(self.published));
        }
    }
}

const TIMEOUT: Number = Number { name: "timeout", default: 800, min: 0, max: 1_000_000 };

pub(super) struct Fleet;

impl Small for Fleet {
    type Protocol = Msg;
    type Config = Numbered;

    const NAME: &'static str = "configuration";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Numbered) -> Vec<SettingProblem> {
        [PART.problems(&config.version), config.problems(&[TIMEOUT])].concat()
    }

    fn cluster(config: &Numbered) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        for number in 1..=SERVERS {
            cluster.server(format!("server{number}"), Server(version, GOOD));
        }
        let published = Config { version: GOOD.version + 1, timeout: config.get(TIMEOUT) as Millis };
        cluster.server("centre", Centre { version, published, stage: 0, reports: [None; SERVERS] });
        cluster
    }

    fn monitors(_: &Numbered) -> Vec<AnyMonitor> {
        vec![invariant("one-server-at-most", "No change harms more than one server", |world: &World<Msg>| {
            let servers = world.ids().filter_map(|id| world.actor::<Server>(id));
            let harmed = servers.filter(|server| server.1.timeout < DATABASE).count();
            if harmed > 1 { Err(format!("{harmed} servers fail their requests")) } else { Ok(()) }
        })]
    }
}
