//! `[config]`: the settings of the pattern.

use super::bugs::Bug;
use super::profile::Profile;
use faultlab_core::engine::{NodeId, Share, Span, SpanRange};
use faultlab_scenario::{MAX_SERVERS, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How instances learn of changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Follow {
    /// They ask every `poll_every`.
    Poll,
    /// A server answers when something has changed or `wait` has passed, and they then ask for the settings.
    LongPoll,
    /// A server answers with the settings when they have changed or `wait` has passed.
    Blocking,
    /// They are sent every change.
    Watch,
}

faultlab_kit::with_profiles! {
/// Settings of a configuration centre and of the instances that it configures. The defaults are those of a centre whose changes are watched,
/// unless `profile` names a system whose defaults apply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Config {
    /// The system whose defaults apply to settings that are left out: "etcd", "consul", "nacos" or "apollo".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// How many servers the centre has. The first decides what is released, and the others copy from it.
    #[schemars(range(min = 1, max = 99))]
    pub servers: u32,
    /// How often a server asks for a newer copy.
    pub copy_every: Span,
    /// Whether each server copies from the one before it, and instances ask only the last: a chain of caches.
    pub chained: bool,
    /// How many revisions a server keeps, for watches that fall behind and for rollbacks.
    #[schemars(range(min = 2))]
    pub retention: u32,
    /// How many instances there are.
    #[schemars(range(min = 1, max = 1000))]
    pub instances: u32,
    /// How long an instance needs to start before it asks for its settings.
    pub startup: SpanRange,
    /// How many settings a revision has.
    #[schemars(range(min = 2, max = 100))]
    pub keys: u32,
    /// How instances learn of changes: "poll", "long-poll", "blocking" or "watch".
    pub follow: Follow,
    /// How long an instance that polls waits after an answer.
    pub poll_every: Span,
    /// How long a server holds a question if nothing changes: `follow` "long-poll" and "blocking".
    pub wait: Span,
    /// How often an instance checks that its watch is alive and complete.
    pub ping_every: Span,
    /// How often an instance asks for the settings besides, in case that a notification was lost; never if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pull_every: Option<Span>,
    /// How long instances, operators and servers wait for an answer.
    pub request_timeout: Span,
    /// How long an instance pauses before it asks again after it got no answer. A range such as "0s..10s" spreads those that lost the centre
    /// at the same moment.
    pub reconnect: SpanRange,
    /// Whether instances keep their last good settings in a file, and start with them if the centre does not answer.
    pub file: bool,
    /// How long settings must have worked before they go into the file.
    pub trial: Span,
    /// Whether the centre refuses values that cannot be read.
    pub validate: bool,
    /// Whether an instance that cannot read new settings continues with those that it has.
    pub keep_last_good: bool,
    /// How long a harmful value takes to stop an instance.
    pub shows_after: Span,
    /// The shares of the instances that get new values first, as in ["5%", "25%"]. After the last stage all instances get them. If empty,
    /// all instances get them at once.
    pub stages: Vec<Share>,
    /// How many groups of instances there are, such as regions. A stage then has whole groups. If left out, it has single instances.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub groups: Option<u32>,
    /// How long a stage lasts at least.
    pub stage_time: Span,
    /// Whether the instances of a stage are asked how they are. One that is not well ends the rollout, and the settings before come back.
    pub check: bool,
    /// How often they are asked.
    pub check_every: Span,
    /// How much longer a stage may last if not all of its instances report that they are well. After that the rollout ends.
    pub stalls_after: Span,
    /// A bug to plant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug: Option<Bug>,
}
}

impl Default for Config {
    fn default() -> Self {
        let (millis, secs) = (Span::from_millis, Span::from_secs);
        Self {
            profile: None,
            servers: 3,
            copy_every: millis(100),
            chained: false,
            retention: 100,
            instances: 10,
            startup: SpanRange::new(millis(100), millis(500)),
            keys: 4,
            follow: Follow::Watch,
            poll_every: secs(30),
            wait: secs(30),
            ping_every: secs(5),
            pull_every: None,
            request_timeout: millis(500),
            reconnect: SpanRange::new(Span::ZERO, secs(1)),
            file: true,
            trial: Span::ZERO,
            validate: true,
            keep_last_good: true,
            shows_after: secs(1),
            stages: Vec::new(),
            groups: None,
            stage_time: secs(30),
            check: true,
            check_every: secs(5),
            stalls_after: secs(30),
            bug: None,
        }
    }
}

impl Config {
    pub(crate) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// The number after the last stage, which is that of a revision that all instances get.
    pub(crate) fn last_stage(&self) -> u32 {
        self.stages.len() as u32
    }

    /// The nodes that are instances.
    pub(crate) fn all_instances(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.servers..self.servers + self.instances).map(NodeId)
    }

    /// The first stage that an instance belongs to. It stays in all later ones.
    pub(crate) fn stage_of(&self, instance: NodeId) -> u32 {
        let groups = self.groups.unwrap_or(self.instances);
        let group = u64::from(instance.0.saturating_sub(self.servers) % groups);
        let has = |share: &Share| group < (u64::from(share.as_ppm()) * u64::from(groups)).div_ceil(1_000_000);
        self.stages.iter().position(has).unwrap_or(self.stages.len()) as u32
    }

    /// The instances of a stage, with those of the stages before.
    pub(crate) fn members(&self, stage: u32) -> impl Iterator<Item = NodeId> {
        self.all_instances().filter(move |instance| self.stage_of(*instance) <= stage)
    }

    /// How soon an instance runs a revision that it is meant to run, besides the delays of messages. Instances are in touch with a server, and
    /// nothing goes wrong.
    pub(crate) fn known_within(&self) -> Span {
        let copies = self.copy_every.times(if self.chained { self.servers.into() } else { 1 });
        let within = copies + if self.follow == Follow::Poll { self.poll_every } else { Span::ZERO };
        // Clocks may run 5 % slow.
        within + within / 10
    }

    /// How long an instance goes without an answer if nothing changes.
    pub(crate) fn cycle(&self) -> Span {
        match self.follow {
            Follow::Poll => self.poll_every,
            Follow::LongPoll | Follow::Blocking => self.wait,
            Follow::Watch => self.ping_every,
        }
    }

    /// How soon an instance is in touch with a server again after something went wrong. An answer may have been lost, and then it waits in vain
    /// and tries every server.
    pub(crate) fn in_touch_within(&self) -> Span {
        let attempts = (self.request_timeout + self.reconnect.max).times(u64::from(self.servers) + 1);
        let within = self.startup.max + self.cycle() + attempts;
        within + within / 10
    }

    /// How long a stage may last, besides the delays of messages.
    pub(crate) fn stage_within(&self) -> Span {
        let within = self.stage_time + self.check_every + self.stalls_after;
        within + within / 10
    }

    /// What is wrong with these settings.
    pub fn problems(&self) -> Vec<SettingProblem> {
        let lengths = [
            ("copy_every", self.copy_every),
            ("poll_every", self.poll_every),
            ("wait", self.wait),
            ("ping_every", self.ping_every),
            ("pull_every", self.pull_every.unwrap_or(Span::MAX)),
            ("request_timeout", self.request_timeout),
            ("stage_time", self.stage_time),
            ("check_every", self.check_every),
        ];
        let short = lengths.into_iter().filter(|(_, length)| *length < Span::from_millis(1)).map(|(name, length)| {
            let message = format!("`{name}` is {length}, and must be at least 1ms");
            SettingProblem::config(name, message, "write a length of time such as \"500ms\"")
        });
        let counts = [
            ("servers", self.servers, 1, 99),
            ("instances", self.instances, 1, MAX_SERVERS),
            ("retention", self.retention, 2, 1_000_000),
            ("keys", self.keys, 2, 100),
            ("groups", self.groups.unwrap_or(1), 1, self.instances),
        ];
        let counts = counts.into_iter().filter_map(|(name, value, min, max)| {
            SettingProblem::unless_within(["config", name], value.into(), min, max.into())
        });
        short.chain(counts).chain(self.problem_of_stages()).collect()
    }

    fn problem_of_stages(&self) -> Option<SettingProblem> {
        let grows = self.stages.is_sorted_by(|one, next| one < next);
        let begins = self.stages.first().is_none_or(|first| *first > Share::NEVER);
        (!grows || !begins).then(|| {
            let message = "`stages` must begin above 0% and grow from each stage to the next";
            SettingProblem::config("stages", message, "write shares such as [\"5%\", \"25%\"]")
        })
    }
}
