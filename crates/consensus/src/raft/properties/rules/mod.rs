//! Rules of single steps: what a node must send, answer and set when it receives an input.
//!
//! Raft repairs much by itself. If a server forgets an answer, a timeout hides that, and the run is only slower. These rules find the
//! step that was wrong. They know what one node has received and sent since it started, its disk, its role and its commit index. They
//! assume nothing about other nodes or the network, so no fault excuses a violation.
//!
//! They demand what a node owes, and a reason for each refusal. They do not repeat the conditions of safety, such as one vote per term or
//! the exact size of a majority: the properties of figure 3 judge those, and show the harm.
//!
//! | file | what it judges |
//! |---|---|
//! | `step`, `server` | nothing: they describe a step of a server, and show it to the rules |
//! | `elections` | terms, votes, candidates, and leaders that step down |
//! | `timers` | which timers run, and for how long |
//! | `follower` | answers to appends and snapshots |
//! | `leader`, `flow` | commits, and what a leader sends to each follower |
//! | `requests` | answers to commands and reads |
//! | `changes` | membership changes and leadership transfers |
//! | `client`, `admin` | whom clients and the operator ask, and when |

mod admin;
mod changes;
mod client;
mod elections;
mod flow;
mod follower;
mod leader;
mod requests;
mod server;
mod step;
mod timers;

use crate::raft::admin::Admin;
use crate::raft::service::records;
use crate::raft::workload::Load;
use crate::raft::{Client, Config, Msg, Server};
use admin::AdminRules;
use client::ClientRules;
use faultlab_check::{Findings, Fork, Memory, Monitor, Property};
use faultlab_core::actor::{Effect, Exchange, Input, Protocol, Transcript};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use server::ServerRules;

const SERVERS: Property = Property::always(
    "servers-follow-the-rules",
    "In a sample of its steps, a server sends, answers and sets what the protocol and its settings demand",
    "Timeouts and retries hide a forgotten message or a needless refusal. The cluster is then slower, and survives fewer faults.",
);
const CLIENTS: Property = Property::always(
    "clients-follow-the-rules",
    "In a sample of their steps, clients and the operator follow hints, pause, retry and give up as their settings demand",
    "A client that stays with a dead server gets no answer, and one that never pauses overloads the others.",
);

/// The rule that a step broke, if any.
type Ruling = Result<(), &'static str>;

fn demand(holds: bool, rule: &'static str) -> Ruling {
    if holds { Ok(()) } else { Err(rule) }
}

/// The rules of a node, with what they remember since it started.
enum Judge {
    Server(Box<ServerRules>),
    Client(ClientRules),
    Admin(AdminRules),
}

/// A node since its last start.
#[derive(Default)]
struct Life {
    incarnation: Option<u32>,
    /// How many steps were judged.
    steps: u32,
    /// `None` when no more steps are judged.
    judge: Option<Judge>,
}

/// Shows each recorded step to the rules of its node.
pub(crate) struct Rules {
    config: Config,
    load: Load,
    nodes: Vec<Life>,
}

impl Rules {
    pub(crate) fn new(config: &Config, load: &Load) -> Self {
        Self { config: config.clone(), load: load.clone(), nodes: Vec::new() }
    }

    #[cold]
    fn begin(&self, world: &World<Msg>, node: NodeId) -> Life {
        let judge = if let Some(server) = world.actor::<Server>(node) {
            Judge::Server(Box::new(ServerRules::new(&self.config, server.core(), &world.node(node).disk().raft)))
        } else if world.actor::<Admin>(node).is_some() {
            Judge::Admin(AdminRules::new(&self.load))
        } else {
            Judge::Client(ClientRules::default())
        };
        Life { incarnation: Some(world.incarnation(node)), steps: 0, judge: Some(judge) }
    }
}

impl Life {
    /// Judges the last step of the node. Returns `None` if later steps cannot be judged.
    #[inline(never)]
    fn look(&mut self, config: &Config, world: &World<Msg>, node: NodeId, findings: &mut Findings) -> Option<()> {
        let (now, disk) = (world.local_clock(node), world.node(node).disk());
        let (claim, rule, seen) = match self.judge.as_mut()? {
            Judge::Server(rules) => {
                let server = world.actor::<Server>(node)?;
                let Some(exchange) = next(&server.transcript, &mut self.steps)? else { return Some(()) };
                let Err(rule) = rules.judge(config, node, now, server.core(), &disk.raft, exchange) else {
                    return rules.can_judge().then_some(());
                };
                (SERVERS, rule, describe(world, exchange))
            }
            Judge::Client(rules) => {
                let client = world.actor::<Client>(node)?;
                let Some(exchange) = next(&client.transcript, &mut self.steps)? else { return Some(()) };
                let Err(rule) = rules.judge(config, exchange) else { return Some(()) };
                (CLIENTS, rule, describe(world, exchange))
            }
            Judge::Admin(rules) => {
                let admin = world.actor::<Admin>(node)?;
                let Some(exchange) = next(&admin.transcript, &mut self.steps)? else { return Some(()) };
                let Err(rule) = rules.judge(config, now, exchange) else { return Some(()) };
                (CLIENTS, rule, describe(world, exchange))
            }
        };
        findings.violated(&claim, format!("{rule}, but {} {seen}", world.info(node).name));
        None
    }
}

/// The step after those that were `judged`, if the node has taken it. The outer `None` means that it was not recorded.
fn next<'a, P: Protocol>(transcript: &'a Transcript<P>, judged: &mut u32) -> Option<Option<&'a Exchange<P>>> {
    let last = transcript.last().filter(|last| last.number <= *judged)?;
    let new = last.number == *judged;
    *judged += u32::from(new);
    Some(new.then_some(last))
}

/// A step in words.
#[cold]
fn describe<P: Protocol>(world: &World<Msg>, exchange: &Exchange<P>) -> String {
    let input = match &exchange.input {
        Input::Start => "started".into(),
        Input::Message { from, message } => format!("received `{message:?}` from {}", world.info(*from).name),
        Input::Timer(timer) => format!("handled the timer {timer:?}"),
        Input::Op { op, .. } => format!("was asked `{op:?}`"),
    };
    let words = |effect: &Effect<P>| match effect {
        Effect::Send { to, message } => Some(format!("sent `{message:?}` to {}", world.info(*to).name)),
        Effect::Reply { ret, .. } => Some(format!("answered `{ret:?}`")),
        Effect::Arm { timer, after } => Some(format!("set the timer {timer:?} to {after}")),
        _ => None,
    };
    let effects: Vec<String> = exchange.effects.iter().filter_map(words).collect();
    format!("{input} and {}", if effects.is_empty() { "sent nothing".into() } else { effects.join(", ") })
}

impl Monitor<Msg> for Rules {
    fn claims(&self) -> Vec<Property> {
        vec![SERVERS, CLIENTS]
    }

    // The rules read clocks, and what they remember would multiply the states of a check.
    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for &node in world.acted().iter().filter(|node| records(**node) && world.is_up(**node)) {
            if self.nodes.get(node.index()).is_none_or(|life| life.incarnation != Some(world.incarnation(node))) {
                self.nodes.resize_with(world.len(), Life::default);
                self.nodes[node.index()] = self.begin(world, node);
                if let Some(Judge::Admin(rules)) = &self.nodes[node.index()].judge
                    && let Err((claim, text)) = rules.acts(Fork::new(world), node)
                {
                    findings.violated(claim, text);
                }
            }
            let life = &mut self.nodes[node.index()];
            if life.judge.is_some() && life.look(&self.config, world, node, findings).is_none() {
                life.judge = None;
            }
        }
    }
}
