//! What the settings of a saga promise, and that no work is done twice.
//!
//! A saga that turns back for no reason is still atomic, and barriers hide needless calls. So these rules read the durable writes of
//! all servers, and ask for the reason of each.

use super::config::Config;
use super::disk::Write;
use super::message::Msg;
use super::odds::{ODDS, Odds};
use super::slip::Slip;
use crate::barrier::Phase;
use crate::business::DealId;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::sim::fault::Action;
use faultlab_core::sim::node_fault::NodeFault;
use faultlab_core::text;

const REASON: Property = Property::always(
    "sagas-turn-back-for-a-reason",
    "Before its pivot, a saga turns back when a step has failed or was repeated `retry_limit` times, and only then",
    "Turning back early refuses a good order. Turning back late keeps its money pending.",
);
const FINAL: Property = Property::always(
    "a-failure-is-final",
    "A step that has failed permanently is never taken, and no step after the pivot fails permanently",
    "A failed step may get no compensation, and a saga that is past its pivot cannot turn back.",
);
const NEEDED: Property = Property::always(
    "calls-follow-the-settings",
    "The orchestrator settles steps only under a semantic lock, and compensates a failed step only with `compensate_failed`",
    "Participants are written for the calls that the settings announce.",
);
const LOGGED: Property = Property::always(
    "progress-is-logged-once",
    "Each answer, and each handover in a choreography, is logged once, however many copies arrive",
    "Without the record a lost message stops the saga. A second record sends all that follows again.",
);

/// What the writes have said about a saga. Sets of steps are bits by place.
struct Course {
    slip: Slip,
    /// The steps after the pivot, by the settings.
    retriable: u128,
    phase: Phase,
    unanswered: u128,
    /// How often calls were repeated since the last answer.
    repeated: u32,
    failed: u128,
    /// For each step, which way its participant has passed the saga since it last changed its books.
    passed: OrderedMap<usize, Phase>,
    compensated: u64,
}

/// A property, and what was seen of a server that broke it.
type Breach = Option<(&'static Property, Text)>;

impl Course {
    fn new(slip: &Slip, config: &Config) -> Self {
        let all = (1 << slip.steps.len()) - 1;
        let debit = slip.steps.iter().rposition(|step| step.lines.iter().any(|line| line.effect() < 0));
        let retriable = debit.filter(|_| config.pivot).map_or(0, |pivot| all & u128::MAX << (pivot + 1));
        let (slip, phase) = (slip.clone(), Phase::Forward);
        Self {
            slip,
            retriable,
            phase,
            unanswered: all,
            repeated: 0,
            failed: 0,
            passed: OrderedMap::new(),
            compensated: 0,
        }
    }

    /// The steps that have failed, if no participant has crashed: a disk that lies may lose a failure that was reported.
    fn failures(&self, deal: DealId, world: &World<Msg>) -> Option<u128> {
        self.slip.steps.iter().rev().map(|step| NodeId(step.party.0)).try_fold(0, |later, node| {
            let failed = world.node(node).disk().books.failed.contains(&deal);
            (failed || never_crashed(node, world)).then_some(later << 1 | u128::from(failed))
        })
    }

    fn orchestrator_wrote(&mut self, write: &Write, config: &Config, world: &World<Msg>) -> Breach {
        let Self { unanswered, repeated, .. } = *self;
        let may_turn = self.phase == Phase::Forward && unanswered & !self.retriable != 0;
        let exhausted = config.retry_limit.is_some_and(|limit| repeated >= limit);
        match *write {
            Write::Answered { place, .. } => {
                self.unanswered = unanswered & !(1 << place);
                self.repeated = 0;
                (self.unanswered == unanswered)
                    .then(|| (&LOGGED, text!("logged the answer of step {} twice", place + 1)))
            }
            Write::Later { .. } if unanswered == 0 => {
                Some((&LOGGED, "logged a repetition, but all have answered".into()))
            }
            Write::Later { .. } => {
                self.repeated += 1;
                (may_turn && exhausted).then(|| (&REASON, text!("repeats a step beyond its limit of {repeated}")))
            }
            Write::Turn { deal, phase, left, .. } => {
                self.phase = phase;
                self.unanswered = left;
                if phase == Phase::Onward {
                    return (!config.locks()).then(|| (&NEEDED, "settles steps, but none is pending".into()));
                }
                let failed = self.failures(deal, world)? & unanswered;
                if !may_turn || exhausted {
                    None
                } else if failed == 0 {
                    Some((&REASON, text!("turns back after {repeated} repetitions, but no step has failed")))
                } else {
                    let verb = if config.compensate_failed { "does not compensate" } else { "compensates" };
                    ((failed & !left == 0) != config.compensate_failed)
                        .then(|| (&NEEDED, text!("{verb} the failed step")))
                }
            }
            _ => None,
        }
    }

    fn participant_wrote(&mut self, place: usize, write: &Write, odds: &mut Odds) -> Breach {
        let (bit, step) = (1 << place, place + 1);
        match *write {
            Write::Fail { .. } => {
                self.failed |= bit;
                odds.failed(&self.slip.steps[place]);
                (self.retriable & bit != 0).then(|| (&FINAL, text!("failed step {step} permanently, after the pivot")))
            }
            Write::Call { phase, runs, .. } => {
                self.passed.remove(&place);
                self.compensated += u64::from(phase == Phase::Back && runs);
                if phase == Phase::Forward && self.retriable & bit == 0 {
                    odds.taken();
                }
                (phase == Phase::Forward && self.failed & bit != 0)
                    .then(|| (&FINAL, text!("took step {step}, which had failed")))
            }
            Write::Hop { ref hop, .. } => {
                let again = self.passed.insert(place, hop.phase) == Some(hop.phase);
                again.then(|| (&LOGGED, "logged the same handover twice".into()))
            }
            _ => None,
        }
    }
}

/// Watches the writes of all servers.
pub(super) struct Policies {
    config: Config,
    /// The sagas that have not ended.
    sagas: Table<DealId, Course>,
    odds: Odds,
}

impl Policies {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), sagas: Table::default(), odds: Odds::new(config) }
    }

    fn wrote(&mut self, node: NodeId, deal: DealId, write: &Write, world: &World<Msg>) -> Breach {
        if let Write::Start { slip, .. } | Write::Begin { slip, .. } = write {
            self.sagas.get_or_insert_with(deal, || Course::new(slip, &self.config));
            // Only a crash comes between the beginning of a choreography and its first step.
            let hops = &world.node(node).disk().hops;
            let rests = hops.begun.contains_key(&deal) && !hops.passed.contains(deal);
            return (rests && never_crashed(node, world))
                .then(|| (&LOGGED, "began the saga, but logged no handover".into()));
        }
        let course = self.sagas.get_mut(deal)?;
        let breach = match course.slip.steps.iter().position(|step| step.party.0 == node.0) {
            Some(place) => course.participant_wrote(place, write, &mut self.odds),
            None => course.orchestrator_wrote(write, &self.config, world),
        };
        if let Write::End { .. } | Write::Back { .. } = write {
            self.odds.compensated(course.compensated);
            self.sagas.remove(deal);
        }
        breach
    }
}

impl Monitor<Msg> for Policies {
    fn claims(&self) -> Vec<Property> {
        vec![REASON, FINAL, NEEDED, LOGGED, ODDS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for &node in world.changed() {
            for write in world.became_confirmed(node) {
                if let Some(deal) = saga_of(write)
                    && let Some((claim, text)) = self.wrote(node, deal, write, world)
                    && !wipes_disks(world)
                {
                    findings.violated(claim, text!("in {deal:?}, {} {text}", world.info(node).name));
                }
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.odds.judge(world.stats(), findings);
    }
}

fn saga_of(write: &Write) -> Option<DealId> {
    match *write {
        Write::Call { deal, .. } | Write::Fail { deal } | Write::Later { deal, .. } => Some(deal),
        Write::Start { deal, .. } | Write::Answered { deal, .. } | Write::Turn { deal, .. } => Some(deal),
        Write::End { deal, .. } | Write::Begin { deal, .. } | Write::Hop { deal, .. } | Write::Back { deal, .. } => {
            Some(deal)
        }
        Write::Open { .. } | Write::Passed { .. } | Write::Boot => None,
    }
}

fn never_crashed(node: NodeId, world: &World<Msg>) -> bool {
    world.is_up(node) && world.incarnation(node) == 0
}

/// A server that has lost its disk rightly does its work again.
fn wipes_disks(world: &World<Msg>) -> bool {
    world.faults().iter().any(|fault| matches!(fault.action, Action::Node(_, NodeFault::Crash { wipe: true, .. })))
}
