//! Elections in a fault-free period: there are none while a leader works, and otherwise one of them succeeds.
//!
//! Without these properties a cluster could change its leader all the time, or have none, and break no rule of safety. They hold only for
//! timeouts that suit the network: heartbeats must come in time, and votes must not be split again and again. An operator who moves
//! members or the leadership causes elections, at once or when a late message arrives. So a run is judged until the first such request.

use super::quiescence::leader;
use crate::raft::counters::{LEADERS_REMOVED, MEMBERSHIP_ENTRIES, TRANSFERS};
use crate::raft::disk::Term;
use crate::raft::{Config, Msg};
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::Counter;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const STAYS: Property = Property::always(
    "leaders-stay-when-healthy",
    "While nothing goes wrong and heartbeats arrive within the election timeout and `leader_lease`, no election replaces the leader",
    "Each election interrupts the service.",
);
const RETURNS: Property = Property::always(
    "leaders-return-when-healthy",
    "While nothing goes wrong, a majority is up, election timeouts differ by more than the delays and `leader_lease` is not tiny, a leader is elected within a bound",
    "A cluster without a leader answers no request.",
);

/// So many elections in a row are not split by bad luck.
const ELECTIONS: u64 = 14;

/// Watches who leads.
pub struct Leadership {
    /// The longest and the shortest election timeout, and the time between two heartbeats, each on the least favourable clock.
    longest: Span,
    shortest: Span,
    heartbeat: Span,
    /// How long followers wait for their leader, and the leader for a majority.
    patience: Span,
    /// Whether a leader is ever elected without bad luck: how much timeouts differ.
    spread: Span,
    voters: usize,
    /// Who leads, in which term, and since when it is known.
    leader: Option<(NodeId, Term, Time)>,
    /// The latest moment at which there was a leader.
    led: Time,
    look_at: Time,
    /// Whether the conditions of each property were ever met.
    has_tested_stays: bool,
    has_tested_returns: bool,
    /// Whether a leader was replaced without a fault, and late heartbeats or its short term excused that.
    has_excused: bool,
    /// How many elections there had been when the first request of an operator ended the watch.
    watched_elections: Option<u64>,
}

impl Leadership {
    /// A watcher of a cluster with these settings.
    pub fn new(config: &Config) -> Self {
        let timeout = config.election_timeout;
        // The rates of two clocks differ by twice the drift of one.
        let drift = u64::from(config.clock_drift.as_ppm()) * 2;
        let slow = |span: Span| Span::from_nanos(span.as_nanos() / 1_000_000).times(1_000_000 + drift);
        Self {
            longest: slow(timeout.max),
            shortest: timeout.min,
            // A heartbeat waits for the next tick.
            heartbeat: slow(config.heartbeat + config.tick.unwrap_or_default()),
            patience: config.leader_lease.unwrap_or(timeout.min),
            spread: timeout.max - timeout.min,
            voters: config.voters(),
            leader: None,
            led: Time::ZERO,
            look_at: Time::ZERO,
            has_tested_stays: false,
            has_tested_returns: false,
            has_excused: false,
            watched_elections: None,
        }
    }

    fn look(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let (now, delay) = (world.now(), world.slowest());
        let longest = world.on_slowest_clock(self.longest);
        let fault_free_since = world.fault_free_since().unwrap_or(now);
        // A leader whose lease is very short can come and go between two looks.
        let would_be_seen = self.patience > self.shortest / 4;
        let must_elect = would_be_seen && delay.times(16) < self.spread;
        let in_time = world.on_slowest_clock(self.heartbeat) + delay.times(6) < world.on_fastest_clock(self.patience);
        let Some((node, _, disk)) = leader(world) else {
            let up = world.ids().take(self.voters).filter(|node| world.is_up(*node)).count();
            let alone = now.since(fault_free_since.max(self.led));
            if must_elect && 2 * up > self.voters && alone > longest.times(ELECTIONS) {
                findings.violated(&RETURNS, text!("there has been no leader for {alone}, and {up} servers are up"));
            }
            return;
        };
        let led = std::mem::replace(&mut self.led, now);
        let before = self.leader.filter(|(_, term, _)| *term == disk.term);
        if let Some((.., since)) = before {
            self.has_tested_stays |= in_time && now.since(fault_free_since.max(since)) > longest.times(3);
            return;
        }
        self.has_tested_returns |= must_elect;
        if let Some((old, term, since)) = self.leader.replace((node, disk.term, now)) {
            // The elections after its fall do not count.
            let healthy_for = led.since(fault_free_since.max(since));
            if in_time && healthy_for > longest.times(3) {
                let name = |node: NodeId| &world.info(node).name;
                let text = text!(
                    "{} replaced {}, which had led since term {term}, and nothing had gone wrong for {healthy_for}",
                    name(node),
                    name(old)
                );
                findings.violated(&STAYS, text);
            } else {
                self.has_excused |= fault_free_since <= since;
            }
        }
    }
}

impl Monitor<Msg> for Leadership {
    fn claims(&self) -> Vec<Property> {
        vec![STAYS, RETURNS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.now() < self.look_at {
            return;
        }
        self.look_at = world.now() + self.shortest / 4;
        let asked = |counter: Counter| world.stats().note(counter.name) > 0;
        if asked(TRANSFERS) || asked(MEMBERSHIP_ENTRIES) {
            self.look_at = world.until() + self.shortest;
            self.watched_elections.get_or_insert(world.stats().note("elections"));
            return;
        }
        self.look(world, findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // Without any leader, the premises of the pattern give the reason.
        if world.stats().note("elections") == 0 {
            return;
        }
        let requested = world.stats().note(TRANSFERS.name) + world.stats().note(LEADERS_REMOVED.name);
        if !self.has_tested_stays {
            findings.untested(
                STAYS.name,
                "no leader was watched for three election timeouts without faults or long delays",
            );
        } else if self.has_excused {
            findings.untested(STAYS.name, "a leader was replaced without a fault, early or after late heartbeats");
        } else if self.watched_elections.is_some_and(|watched| world.stats().note("elections") > watched + requested) {
            findings.untested(STAYS.name, "elections after an operator's request are not judged, and there were some");
        }
        if leader(world).is_none() {
            findings.untested(RETURNS.name, "the run ended without a leader");
        } else if !self.has_tested_returns {
            findings.untested(RETURNS.name, "no election was watched with timeouts that suit the delays");
        }
    }
}
