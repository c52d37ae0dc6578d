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

faultlab_scenario::settings! {
    /// Settings of a configuration centre and of the instances that it configures. The defaults are those of a centre whose changes are watched,
    /// unless `profile` names a system whose defaults apply.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config with profiles {
        /// The system whose defaults apply to settings that are left out: "etcd", "consul", "nacos" or "apollo".
        #[serde(skip_serializing_if = "Option::is_none")]
        profile: Option<Profile> = None;
        /// How many servers the centre has. The first decides what is released, and the others copy from it.
        #[schemars(range(min = 1, max = 99))]
        servers: u32 = 3;
        /// How often a server asks for a newer copy.
        copy_every: Span = Span::from_millis(100);
        /// Whether each server copies from the one before it, and instances ask only the last: a chain of caches.
        chained: bool = false;
        /// How many revisions a server keeps, for watches that fall behind and for rollbacks.
        #[schemars(range(min = 2))]
        retention: u32 = 100;
        /// How many instances there are.
        #[schemars(range(min = 1, max = 1000))]
        instances: u32 = 10;
        /// How long an instance needs to start before it asks for its settings.
        startup: SpanRange = SpanRange::new(Span::from_millis(100), Span::from_millis(500));
        /// How many settings a revision has.
        #[schemars(range(min = 2, max = 100))]
        keys: u32 = 4;
        /// How instances learn of changes: "poll", "long-poll", "blocking" or "watch".
        follow: Follow = Follow::Watch;
        /// How long an instance that polls waits after an answer.
        poll_every: Span = Span::from_secs(30);
        /// How long a server holds a question if nothing changes: `follow` "long-poll" and "blocking".
        wait: Span = Span::from_secs(30);
        /// How often an instance checks that its watch is alive and complete.
        ping_every: Span = Span::from_secs(5);
        /// How often an instance asks for the settings besides, in case that a notification was lost; never if left out.
        #[serde(skip_serializing_if = "Option::is_none")]
        pull_every: Option<Span> = None;
        /// How long instances, operators and servers wait for an answer.
        request_timeout: Span = Span::from_millis(500);
        /// How long an instance pauses before it asks again after it got no answer. A range such as "0s..10s" spreads those that lost the centre
        /// at the same moment.
        reconnect: SpanRange = SpanRange::new(Span::ZERO, Span::from_secs(1));
        /// Whether instances keep their last good settings in a file, and start with them if the centre does not answer.
        file: bool = true;
        /// How long settings must have worked before they go into the file.
        trial: Span = Span::ZERO;
        /// Whether the centre refuses values that cannot be read.
        validate: bool = true;
        /// Whether an instance that cannot read new settings continues with those that it has.
        keep_last_good: bool = true;
        /// How long a harmful value takes to stop an instance.
        shows_after: Span = Span::from_secs(1);
        /// The shares of the instances that get new values first, as in ["5%", "25%"]. After the last stage all instances get them. If empty,
        /// all instances get them at once.
        stages: Vec<Share> = Vec::new();
        /// How many groups of instances there are, such as regions. A stage then has whole groups. If left out, it has single instances.
        #[serde(skip_serializing_if = "Option::is_none")]
        groups: Option<u32> = None;
        /// How long a stage lasts at least.
        stage_time: Span = Span::from_secs(30);
        /// Whether the instances of a stage are asked how they are. One that is not well ends the rollout, and the settings before come back.
        check: bool = true;
        /// How often they are asked.
        check_every: Span = Span::from_secs(5);
        /// How much longer a stage may last if not all of its instances report that they are well. After that the rollout ends.
        stalls_after: Span = Span::from_secs(30);
        /// A bug to plant.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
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
