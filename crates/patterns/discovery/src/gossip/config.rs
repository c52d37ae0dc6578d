//! `[config]`: the settings of the pattern, and the defaults of real systems.

use super::bugs::Bug;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::problem;
use faultlab_scenario::{MAX_SERVERS, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Consul within a data centre: `DefaultLANConfig` in memberlist's `config.go`, and a catalog.
    Consul,
    /// Consul between data centres: `DefaultWANConfig` in the same file.
    ConsulWan,
    /// memberlist without Lifeguard: a fixed suspicion timeout, and no local health.
    Swim,
    /// The failure detector of Akka Cluster, as in its `reference.conf`.
    Akka,
    /// The failure detector of Cassandra, which convicts at phi 8 without a time of suspicion.
    Cassandra,
}

/// How a member notices that another one has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Detector {
    /// It probes one member in each interval, directly and then through others.
    Swim,
    /// All members send heartbeats to all others, and the timeout is fixed.
    Heartbeat,
    /// The timeout follows the mean and the deviation of the gaps between heartbeats, as in Akka.
    Phi,
    /// The timeout follows only their mean, as in Cassandra.
    PhiExponential,
}

/// Which member is probed next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ProbeOrder {
    /// Every member once, in a new random order for each pass.
    RoundRobin,
    /// Any member, drawn anew each time.
    Random,
}

/// What a member does in a round of gossip.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Dissemination {
    /// It sends its rumours, if it has any.
    Push,
    /// It asks for rumours.
    Pull,
    /// It does both.
    PushPull,
}

/// How members elect the highest member of their view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Election {
    /// A member wins if no higher member objects.
    Bully,
    /// A member wins if its name travels once around the ring.
    Ring,
}

faultlab_scenario::settings! {
/// Settings of the members. The times and counts are those of memberlist and Serf in a local network, unless `profile` names another system.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Config with profiles {
    /// The system whose defaults apply to settings that are left out: "consul", "consul-wan", "swim", "akka" or "cassandra".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// How many members know each other when the run begins.
    #[schemars(range(min = 2, max = 1000))]
    pub members: u32,
    /// How many more nodes wait outside until the operator lets them join.
    pub spares: u32,
    /// How many of the first members are seeds. A node that joins or restarts knows only their addresses.
    pub seeds: u32,
    /// How failures are noticed: "swim", "heartbeat", "phi" or "phi-exponential".
    pub detector: Detector,
    /// How often a member begins a probe or sends its heartbeats: the protocol period.
    pub probe_interval: Span,
    /// How long a member waits for a direct answer: to a probe, or in a bully election.
    pub probe_timeout: Span,
    /// Which member SWIM probes next: "round-robin" or "random".
    pub probe_order: ProbeOrder,
    /// How many members SWIM asks to probe a member that did not answer.
    pub indirect_checks: u32,
    /// Lifeguard: by which factor at most a member slows its probes down when it misses answers. 1 switches this off.
    pub awareness_max: u32,
    /// Lifeguard: whether it then also waits longer for a direct answer, as in the paper. memberlist does not.
    pub scale_probe_timeout: bool,
    /// How long the detector "heartbeat" waits for the next heartbeat.
    pub heartbeat_timeout: Span,
    /// The phi at which the phi detectors suspect a member. At 8 they expect to be wrong once in 10^8 heartbeats.
    pub phi_threshold: u32,
    /// The least deviation of the gaps that the detector "phi" assumes.
    pub min_deviation: Span,
    /// What the detector "phi" adds to the mean gap, for garbage collections and lost heartbeats.
    pub acceptable_pause: Span,
    /// How many probe intervals a suspicion lasts at least, times log10 of the members if there are more than 10. With 0 a suspect is dead at once.
    pub suspicion_mult: u32,
    /// Lifeguard: how many times as long a suspicion lasts that no other member confirms. 1 switches this off.
    pub suspicion_max_mult: u32,
    /// How rumours spread: "push", "pull" or "push-pull". They also travel with probes and heartbeats.
    pub dissemination: Dissemination,
    /// The time between two rounds of gossip.
    pub gossip_interval: Span,
    /// Whether all members gossip at the same moments, as textbooks assume.
    pub lockstep: bool,
    /// How many members a member contacts in a round.
    pub fanout: u32,
    /// How often a member sends a rumour, times the number of digits of the number of members.
    pub retransmit_mult: u32,
    /// Rumour mongering: a member that pushes a rumour to one that knows it drops the rumour with a chance of 1 in this number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lose_interest: Option<u32>,
    /// How many rumours fit into a packet.
    pub packet_rumours: u32,
    /// How long a dead member still gets gossip, so that it can refute its death.
    pub gossip_to_dead: Span,
    /// How often a member exchanges its whole view with another one. The time grows in clusters of more than 32.
    pub sync_interval: Span,
    /// How often a member tries such an exchange with a dead member or a missing seed.
    pub reconnect_interval: Span,
    /// Whether a member tries a dead one only with a chance of dead to live members, as Serf does. Each gets about one try an interval.
    pub throttle_reconnects: bool,
    /// How long a member waits at least before it reports its tag again to the catalog on n1. No catalog if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub catalog_interval: Option<Span>,
    /// How members elect a leader by their views: "bully" or "ring". Neither is safe in a partition. No leader if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub election: Option<Election>,
    /// A bug to plant: `faultlab explain gossip` lists them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug: Option<Bug>,
}
}

impl Default for Config {
    fn default() -> Self {
        let (millis, secs) = (Span::from_millis, Span::from_secs);
        Self {
            profile: None,
            members: 5,
            spares: 0,
            seeds: 2,
            detector: Detector::Swim,
            probe_interval: secs(1),
            probe_timeout: millis(500),
            probe_order: ProbeOrder::RoundRobin,
            indirect_checks: 3,
            awareness_max: 8,
            scale_probe_timeout: true,
            heartbeat_timeout: secs(3),
            phi_threshold: 8,
            min_deviation: millis(100),
            acceptable_pause: secs(3),
            suspicion_mult: 4,
            suspicion_max_mult: 6,
            dissemination: Dissemination::Push,
            gossip_interval: millis(200),
            lockstep: false,
            fanout: 3,
            retransmit_mult: 4,
            lose_interest: None,
            packet_rumours: 32,
            gossip_to_dead: secs(30),
            sync_interval: secs(30),
            reconnect_interval: secs(30),
            throttle_reconnects: false,
            catalog_interval: None,
            election: None,
            bug: None,
        }
    }
}

/// The longest time that a setting may have.
const LONGEST: Span = Span::from_secs(86_400);

impl Config {
    /// The defaults of a system. `products` gives their sources.
    pub fn of(profile: Option<Profile>) -> Self {
        let secs = Span::from_secs;
        let lan = Self { profile, ..Self::default() };
        let serf = Self { scale_probe_timeout: false, throttle_reconnects: true, ..lan };
        let accrual = Self { dissemination: Dissemination::PushPull, gossip_interval: secs(1), fanout: 1, ..lan };
        match profile {
            None => lan,
            Some(Profile::Consul) => Self { catalog_interval: Some(secs(60)), ..serf },
            Some(Profile::ConsulWan) => Self {
                probe_interval: secs(5),
                probe_timeout: secs(3),
                suspicion_mult: 6,
                gossip_interval: Span::from_millis(500),
                fanout: 4,
                gossip_to_dead: secs(60),
                sync_interval: secs(60),
                ..serf
            },
            Some(Profile::Swim) => Self { awareness_max: 1, suspicion_max_mult: 1, ..lan },
            Some(Profile::Akka) => Self { detector: Detector::Phi, suspicion_max_mult: 1, ..accrual },
            Some(Profile::Cassandra) => Self { detector: Detector::PhiExponential, suspicion_mult: 0, ..accrual },
        }
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// How many nodes can be members.
    pub(super) fn nodes(&self) -> u32 {
        self.members + self.spares
    }

    /// These nodes.
    pub(super) fn ids(&self) -> impl DoubleEndedIterator<Item = NodeId> + Clone + use<> {
        (0..self.nodes()).map(NodeId)
    }

    /// The settings that are out of range or contradict each other.
    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let count = |name, value: u32, least, most| problem(["config", name], &value, &[], &[least], &[most]);
        let time = |name, value: Span| problem(["config", name], &value, &[], &[Span::from_millis(1)], &[LONGEST]);
        let found = [
            count("members", self.members, 2, MAX_SERVERS),
            count("spares", self.spares, 0, MAX_SERVERS.saturating_sub(self.members)),
            count("seeds", self.seeds, 1, self.members.max(2)),
            count("indirect_checks", self.indirect_checks, 0, 100),
            count("awareness_max", self.awareness_max, 1, 100),
            count("phi_threshold", self.phi_threshold, 1, 16),
            count("suspicion_mult", self.suspicion_mult, 0, 100),
            count("suspicion_max_mult", self.suspicion_max_mult, 1, 100),
            count("fanout", self.fanout, 1, 100),
            count("retransmit_mult", self.retransmit_mult, 1, 1_000),
            count("packet_rumours", self.packet_rumours, 1, 1_000),
            self.lose_interest.and_then(|odds| count("lose_interest", odds, 1, 100)),
            time("probe_interval", self.probe_interval),
            time("probe_timeout", self.probe_timeout),
            time("heartbeat_timeout", self.heartbeat_timeout),
            time("min_deviation", self.min_deviation),
            time("gossip_interval", self.gossip_interval),
            time("sync_interval", self.sync_interval),
            time("reconnect_interval", self.reconnect_interval),
            self.catalog_interval.and_then(|interval| time("catalog_interval", interval)),
            problem(["config", "acceptable_pause"], &self.acceptable_pause, &[], &[], &[LONGEST]),
        ];
        found.into_iter().flatten().chain(self.contradictions()).collect()
    }

    fn contradictions(&self) -> Vec<SettingProblem> {
        let Self { probe_interval, probe_timeout, heartbeat_timeout, .. } = *self;
        let mut found = Vec::new();
        if (self.detector == Detector::Swim || self.election == Some(Election::Bully))
            && probe_timeout >= probe_interval
        {
            let message =
                format!("`probe_timeout` is {probe_timeout}, but the next probe begins after {probe_interval}");
            found.push(SettingProblem::config("probe_timeout", message, "choose about half of `probe_interval`"));
        }
        if self.detector == Detector::Heartbeat && heartbeat_timeout <= probe_interval {
            let message =
                format!("`heartbeat_timeout` is {heartbeat_timeout}, but heartbeats come only every {probe_interval}");
            found.push(SettingProblem::config(
                "heartbeat_timeout",
                message,
                "choose about three times `probe_interval`",
            ));
        }
        if self.lose_interest.is_some() && self.dissemination != Dissemination::Push {
            let message = "`lose_interest` applies only to the dissemination \"push\"";
            found.push(SettingProblem::config(
                "lose_interest",
                message,
                "leave it out, or write dissemination = \"push\"",
            ));
        }
        found
    }
}
