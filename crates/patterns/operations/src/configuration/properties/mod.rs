//! What a configuration centre promises.
//!
//! [`account`] writes down what the first server released and when. Everything else is judged against this account, and not against what
//! servers or instances say of themselves: `instances` has what must hold of each instance after every event, `liveness` what must have happened
//! when nothing goes wrong for a while, `rollout` the end of each stage, `servers` their copies, `traffic` the number of messages, and
//! `answers` what operators are told. `lookahead` tries late and missing answers on copies of the nodes.

pub mod account;
mod answers;
mod instances;
mod liveness;
mod lookahead;
mod rollout;
mod servers;
mod traffic;

use crate::configuration::config::Config;
use crate::configuration::instance::Instance;
use crate::configuration::message::{FIRST, Msg};
use crate::configuration::release::{Quality, Version};
use account::Account;
use answers::Answers;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use instances::Seen;
pub(super) use lookahead::monitor as lookahead;
use servers::Copied;
use std::sync::Arc;
use traffic::Traffic;

const FORWARD: Property = Property::always(
    "revisions-never-go-back",
    "From start to end an instance or a server takes over only newer revisions",
    "A server that lags behind would undo a change, and perhaps a repair.",
);
const WHOLE: Property = Property::always(
    "revisions-are-whole",
    "An instance runs the settings of one revision, and not some of one and some of another",
    "Settings change together because they belong together, such as a host and its port.",
);
const KEPT: Property = Property::always(
    "settings-are-kept",
    "An instance that has settings goes on to have some, until it restarts",
    "That a server knows no settings does not mean that there are none.",
);
const FILES: Property = Property::always(
    "files-are-good",
    "The file of an instance has settings that can be read",
    "It is needed when there is no other help.",
);
const ARRIVE: Property = Property::always(
    "changes-arrive",
    "While nothing goes wrong, each instance runs the revision that is meant for it within a bound",
    "A lost notification must not be the last word.",
);
const ROLLED_BACK: Property = Property::always(
    "rollbacks-hold",
    "While nothing goes wrong, no instance runs a revision that was withdrawn longer ago than a bound",
    "A rollback is the cure of an outage, and must reach every instance that has it.",
);
const IN_TURN: Property = Property::always(
    "stages-take-their-time",
    "No instance takes new values over before the stages ahead of its own have lasted their time",
    "A bad value does as much harm as it reaches instances before it is noticed.",
);
const MOVING: Property = Property::always(
    "rollouts-go-on",
    "While nothing goes wrong, each stage of a rollout ends within a bound, well or not",
    "Until then nothing else can be released.",
);
const HEALTHY: Property = Property::always(
    "stages-end-in-health",
    "A stage succeeds only if each of its instances works with the new values when its time is over",
    "Instances that a bad value has stopped say nothing.",
);
const TRUE: Property = Property::always(
    "answers-are-true",
    "What an operator is told was released was released once, and a change is refused only for a reason and then never released",
    "Operators act on the answer, above all during an outage.",
);
const CAUSE: Property = Property::always(
    "withdrawals-have-a-cause",
    "The centre withdraws a good revision only after its stage has stalled",
    "A centre that withdraws every revision does no harm, and changes nothing.",
);
const EFFECT: Property = Property::always(
    "settings-have-their-effect",
    "Only bad values stop an instance, and nodes keep files and revisions as the scenario says",
    "A file or a last good revision is needed rarely, so its absence shows only in an outage.",
);
const FRUGAL: Property = Property::always(
    "no-needless-messages",
    "While nothing goes wrong, no question times out. Between changes, instances ask only as often as their intervals say",
    "Thousands of instances that ask without a pause overload the centre.",
);

/// Watches the centre, its instances and its operators.
pub struct Watchman {
    config: Arc<Config>,
    account: Account,
    answers: Answers,
    /// By the number of the instance.
    seen: Vec<Seen>,
    /// The revisions that any instance has run.
    applied: OrderedSet<Version>,
    /// By the number of the server.
    copies: Vec<Copied>,
    traffic: Traffic,
    /// The last look in a fault-free period, and what the clocks of the nodes showed then.
    clocks: (Time, Vec<LocalTime>),
    /// When to look next at instances that may have missed a change.
    look_at: Time,
    /// Whether the centre has withdrawn a good revision by itself.
    has_withdrawn_good: bool,
    /// The nanoseconds for which instances were out of service, without the outages that still last.
    downtime: u128,
}

impl Watchman {
    /// Watches a run with these settings and so many operators.
    pub fn new(config: &Config, operators: u32) -> Self {
        let config = Arc::new(config.clone());
        Self {
            account: Account::default(),
            applied: OrderedSet::new(),
            answers: Answers::new(&config, operators),
            seen: vec![Seen::default(); config.instances as usize],
            copies: vec![Copied::default(); config.servers as usize],
            traffic: Traffic::default(),
            clocks: Default::default(),
            look_at: Time::ZERO,
            has_withdrawn_good: false,
            downtime: 0,
            config,
        }
    }

    fn place(&self, node: NodeId) -> Option<usize> {
        let place = node.0.checked_sub(self.config.servers)? as usize;
        (place < self.seen.len()).then_some(place)
    }
}

/// Whether a crash may have taken a revision back. The writes on a wiped disk are not counted as lost.
fn has_lost_writes(world: &World<Msg>) -> bool {
    world.stats().writes_lost > 0 || world.rollbacks(FIRST) > 0
}

fn name(world: &World<Msg>, node: NodeId) -> &str {
    &world.info(node).name
}

impl Monitor<Msg> for Watchman {
    fn claims(&self) -> Vec<Property> {
        vec![FORWARD, WHOLE, KEPT, FILES, ARRIVE, ROLLED_BACK, IN_TURN, MOVING, HEALTHY, TRUE, CAUSE, EFFECT, FRUGAL]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            if *node == FIRST {
                self.account.read(world);
                for write in world.became_confirmed(FIRST) {
                    self.answers.compare(write, world, findings);
                    self.answers.refusal(write, &self.account, &self.config, world, findings);
                    self.look_at_values(write, findings);
                    self.withdrawal(write, world, findings);
                    self.end_of_stage(write, world, findings);
                    self.account.note(write, &self.config, world.now());
                }
            }
            if node.0 < self.config.servers {
                self.look_at_server(*node, world, findings);
            } else if let Some(place) = self.place(*node) {
                self.look(*node, place, world, findings);
            }
        }
        self.answers.listen(&self.account, world, findings);
        if world.now() >= self.look_at {
            self.look_at = world.now() + (self.config.known_within() + self.config.request_timeout) / 4;
            self.look_for_progress(world, findings);
            self.look_closely(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Self { account, config, .. } = &*self;
        let is_withdrawn = |version: Version| account.find(version).is_some_and(|it| it.withdrawn.is_some());
        let running = || config.all_instances().zip(&self.seen).filter(|(node, _)| world.is_up(*node));
        let meant = |node| account.stand(world.now()).map(|stand| stand.meant(node, config));
        // An instance that has followed earlier changes may still have missed one, and wait for a ping that comes after the end.
        let usual = at_most(config.known_within(), world) + world.slowest().times(liveness::STEPS);
        let overdue = account.stand(Time::ZERO + (world.now().since(Time::ZERO) - usual));
        let has_missed = |node| {
            let instance = world.actor::<Instance>(node).zip(overdue);
            instance.is_some_and(|(instance, stand)| instance.newest() < stand.meant(node, config))
        };

        if !self.seen.iter().any(|seen| seen.has_followed) {
            for property in [ARRIVE, FORWARD, WHOLE] {
                findings.untested(property.name, "no running instance took a change over");
            }
        } else if running().any(|(node, seen)| has_missed(node) || !seen.has_followed && seen.running < meant(node)) {
            findings.untested(ARRIVE.name, "the run ended while an instance still waited for a change");
        } else if running().any(|(_, seen)| seen.running.unwrap_or_default() < seen.newest) {
            findings.untested(ARRIVE.name, "the run ended while an instance could not read its newest revision");
        }
        if self.seen.iter().any(|seen| seen.has_gone_back) {
            findings.untested(FORWARD.name, "an instance restarted with an older revision, and the check excuses that");
        }
        if !self.applied.iter().copied().any(is_withdrawn) {
            findings.untested(ROLLED_BACK.name, "no revision that an instance had run was withdrawn");
        } else if running().any(|(_, seen)| seen.running.is_some_and(is_withdrawn)) {
            findings.untested(ROLLED_BACK.name, "the run ended while an instance still ran a withdrawn revision");
        }
        if config.file && self.seen.iter().all(|seen| seen.file.is_none()) {
            findings.untested(FILES.name, "no instance has saved a file");
        }
        if !config.stages.is_empty() && !account.has_published() {
            findings.untested(IN_TURN.name, "no new values were released");
        }
        let planned = at_most(config.stage_time + config.check_every, world);
        let open = account.stand(world.now()).filter(|stand| stand.stage < config.last_stage());
        if open.is_some_and(|stand| world.now().since(stand.since) > planned) {
            findings.untested(MOVING.name, "the run ended while a stage was overdue");
        }
        // The operations of a run are those of its operators, so their success says nothing about the service.
        let lasting =
            self.seen.iter().filter_map(|seen| Some(u128::from(world.now().since(seen.out_since?).as_nanos())));
        let all = u128::from(world.now().as_nanos()) * self.seen.len() as u128;
        findings.observations().limit_uptime(self.downtime + lasting.sum::<u128>(), all);
        let is_stopped = |instance: &Instance| instance.running().is_some() && !instance.serves();
        let is_doomed = |instance: &Instance| instance.running().is_some_and(|it| it.quality() == Quality::Harmful);
        if running().any(|(node, _)| world.actor::<Instance>(node).is_some_and(is_stopped)) {
            let note = "at the end, instances were out of service because a bad value had stopped them.";
            findings.remark(Remark::note(note));
        } else if running().any(|(node, _)| world.actor::<Instance>(node).is_some_and(is_doomed)) {
            let note = "at the end, instances ran a bad value that had not stopped them yet.";
            findings.remark(Remark::note(note));
        }
        if running().any(|(node, _)| world.actor::<Instance>(node).is_some_and(Instance::is_blank)) {
            let note = "at the end, instances were out of service because they had no readable settings.";
            findings.remark(Remark::note(note));
        }
        if self.has_withdrawn_good {
            let note = "a good change was withdrawn, because an instance of its stage did not confirm it within `stage_time` plus `stalls_after`.";
            findings.remark(Remark::note(note));
        }
    }
}

/// How long a timer takes at most: on the slowest clock, and a tenth more.
fn at_most(span: Span, world: &World<Msg>) -> Span {
    let slowest = world.on_slowest_clock(span);
    slowest + slowest / 10
}

/// How long it takes at least: on the fastest clock, and a tenth less.
fn at_least(span: Span, world: &World<Msg>) -> Span {
    world.on_fastest_clock(span) / 10 * 9
}
