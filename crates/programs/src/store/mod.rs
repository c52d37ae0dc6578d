//! The built-in test of a replicated store, which `[config.test] store` names. It checks the stages of the course's track.
//!
//! | file | job |
//! |---|---|
//! | this one | the stages, and the monitor |
//! | `client` | the test's requests, and its notes on their answers |
//! | `status` | the line in which a server logs its state |
//! | `cluster`, `disk` | what these notes and lines, and the rest of the tape, tell about the servers |
//! | `rules/` | the mistakes that can be told from that |
//! | `narrator` | the same in tables and sentences |
//!
//! The servers may speak any protocol among themselves, so no rule reads their messages.

pub(super) mod client;
mod cluster;
mod disk;
mod narrator;
mod rules;
mod status;

pub(super) use narrator::Story;
pub(super) use rules::PROPERTIES;

use super::message::Msg;
use super::properties::seat;
use cluster::Cluster;
use faultlab_check::violation::named;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use rules::Finding;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The port of all servers, unless their service names one.
pub(super) const USUAL_PORT: u16 = 8080;

/// How many entries may lie between two snapshots in the stage that has them.
const SNAPSHOT_EVERY: usize = 10;

/// How far a store has come. Each stage adds rules to those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "StoreStage")]
pub(crate) enum Stage {
    Server,
    Sessions,
    Disk,
    Election,
    Replication,
    Commit,
    Recovery,
    Reads,
    Snapshots,
}

impl Stage {
    fn has_raft(self) -> bool {
        self >= Self::Election
    }

    /// While its election and its log are being built, a store cannot answer.
    fn has_answers(self) -> bool {
        !matches!(self, Self::Election | Self::Replication)
    }

    fn has_sessions(self) -> bool {
        self.has_answers() && self >= Self::Sessions
    }

    fn has_reads(self) -> bool {
        !self.has_raft() || self >= Self::Reads
    }

    /// The variables by which a server learns its own address, those of all servers, and when to take snapshots.
    pub(super) fn variables(self, own: String, members: &[String]) -> [(String, String); 3] {
        let every = if self == Self::Snapshots { SNAPSHOT_EVERY } else { 1_000_000 };
        [("SELF", own), ("MEMBERS", members.join(",")), ("SNAPSHOT_EVERY", every.to_string())]
            .map(|(name, value)| (name.to_owned(), value))
    }
}

/// Reports the first mistake. Later ones mostly follow from it.
pub(super) struct Checker {
    cluster: Cluster,
}

impl Checker {
    pub(super) fn new(stage: Stage) -> Self {
        Self { cluster: Cluster::new(stage) }
    }

    /// The name of the mistake comes first, so that shrinking keeps it and the command can look up its advice.
    fn report(&self, Finding { property, mistake, text }: Finding, world: &World<Msg>, findings: &mut Findings) {
        let name = |node: NodeId| (node.index() < world.len()).then(|| world.name(node).to_owned());
        findings.violated(property, format!("{mistake}: {}", named(&text, name)));
        if let Some(exception) = rules::exception(&self.cluster, world) {
            findings.remark(Remark::note(named(&exception, name)));
        }
        for other in self.claims().iter().filter(|claim| claim.name != property.name) {
            findings.unknown(other.name, "it was not checked after the first mistake");
        }
    }
}

impl Monitor<Msg> for Checker {
    fn claims(&self) -> Vec<Property> {
        let stage = self.cluster.stage;
        let applies = [stage.has_raft(), stage.has_answers(), true];
        PROPERTIES.into_iter().zip(applies).filter(|(_, applies)| *applies).map(|(claim, _)| claim).collect()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if let Err(finding) = self.cluster.follow(world) {
            self.report(finding, world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.step(world, findings);
        if let Some(stop) = seat(world).session().stopped() {
            return self.claims().iter().for_each(|claim| findings.unknown(claim.name, &stop.message));
        }
        if !self.cluster.has_failed
            && let Err(finding) = rules::at_end(&self.cluster, world, findings)
        {
            self.report(finding, world, findings);
        }
    }
}
