//! What applications, the orchestrator and participants say to each other.

use super::disk::Disk;
use super::slip::Slip;
use crate::barrier::Phase;
use crate::business::{Deal, DealId, Lines};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::trace::Outcome;
use faultlab_scenario::kit::client;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// An application asks for a saga: the orchestrator, or the participant that takes the first step. Sent again until it hears
    /// of the saga's end.
    Start { deal: DealId, slip: Slip },
    /// The saga has ended, which is on disk.
    Ended {
        deal: DealId,
        /// Whether all steps are done; otherwise all are compensated.
        done: bool,
    },
    /// The orchestrator asks a participant to take its step, to compensate it, or to make it final. Sent again until it answers,
    /// so it may come twice, and a step may come after its compensation.
    Call {
        deal: DealId,
        /// Forward is the step, back its compensation, onward the end of its pending.
        phase: Phase,
        /// The step's place in the saga.
        place: u8,
        /// What the step changes.
        lines: Lines,
        /// Whether the step may fail for good; those after the pivot may not.
        retriable: bool,
    },
    /// A participant has done what it was asked, now or earlier, or has not and has changed nothing.
    Called {
        deal: DealId,
        /// What it was asked.
        phase: Phase,
        /// Whether it is done. A step that is not done has failed for good, unless it is retriable; a compensation that is not done
        /// must be asked for again.
        done: bool,
    },
    /// In a choreography: a participant has done its part and passes the saga on to the next, or back to the one before. Sent again
    /// until it is taken over.
    Pass {
        deal: DealId,
        /// Where it goes: forward, or from the last step to the first to compensate or to make final.
        phase: Phase,
        /// The receiver's place.
        place: u8,
        slip: Slip,
    },
    /// A participant has taken a saga over, which is on disk.
    Passed {
        deal: DealId,
        /// Which way it goes.
        phase: Phase,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// On the nodes that drive sagas: look for those that are due.
    Scan,
    /// On an application: this saga has waited for an answer.
    Wait(DealId),
    /// On an application: this saga has taken too long.
    GiveUp(DealId),
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        match timer {
            client::Timer::Retry(deal) => Self::Wait(DealId(deal)),
            client::Timer::GiveUp(deal) => Self::GiveUp(DealId(deal)),
        }
    }
}

/// What an application tells in the end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// All steps are done.
    Done(DealId),
    /// All steps that were taken are compensated.
    Compensated(DealId),
    /// Such a saga cannot be.
    Refused,
    /// No answer came in time: the saga goes on without its application.
    Unknown(DealId),
}

impl Answer {
    /// What the answer says about the effect.
    pub fn outcome(self) -> Outcome {
        match self {
            Self::Done(_) => Outcome::Ok,
            Self::Compensated(_) | Self::Refused => Outcome::Failed,
            Self::Unknown(_) => Outcome::Unknown,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Deal;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Start { .. } => "start",
            Self::Ended { .. } => "ended",
            Self::Call { phase: Phase::Forward, .. } => "step",
            Self::Call { phase: Phase::Back, .. } => "compensate",
            Self::Call { phase: Phase::Onward, .. } => "settle",
            Self::Called { phase: Phase::Forward, .. } => "stepped",
            Self::Called { phase: Phase::Back, .. } => "compensated",
            Self::Called { phase: Phase::Onward, .. } => "settled",
            Self::Pass { phase: Phase::Forward, .. } => "pass",
            Self::Pass { phase: Phase::Back, .. } => "pass_back",
            Self::Pass { phase: Phase::Onward, .. } => "pass_end",
            Self::Passed { .. } => "passed",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec![
            "start",
            "ended",
            "step",
            "compensate",
            "settle",
            "stepped",
            "compensated",
            "settled",
            "pass",
            "pass_back",
            "pass_end",
            "passed",
        ]
    }
}
