//! How messages, writes and answers look in traces, conversations and failure cards: short, and for people only.

use super::disk::{Hop, Write};
use super::message::{Answer, Msg};
use super::slip::Slip;
use crate::barrier::Phase;
use std::fmt::{Debug, Formatter, Result};

/// What a participant is asked to do with its step.
fn order(phase: Phase) -> &'static str {
    match phase {
        Phase::Forward => "take",
        Phase::Onward => "settle",
        Phase::Back => "compensate",
    }
}

fn end(done: bool) -> &'static str {
    if done { "done" } else { "compensated" }
}

/// The steps in their order.
impl Debug for Slip {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{:?}", self.steps)?;
        self.pivot.map_or(Ok(()), |pivot| write!(f, " with step {} as pivot", pivot + 1))
    }
}

impl Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Start { deal, slip } => write!(f, "start {deal:?} {slip:?}"),
            Self::Ended { deal, done } => write!(f, "ended {deal:?}: {}", end(*done)),
            Self::Call { deal, phase, place, lines, .. } => {
                write!(f, "{} step {} of {deal:?} {lines:?}", order(*phase), place + 1)
            }
            Self::Called { deal, phase, done } => {
                let done = if *done { "done" } else { "failed" };
                write!(f, "{} step of {deal:?}: {done}", order(*phase))
            }
            Self::Pass { deal, phase, place, slip } => {
                let lines = slip.steps.get(usize::from(*place)).map(|part| &part.lines);
                write!(f, "pass {deal:?}: {} step {}", order(*phase), place + 1)?;
                lines.map_or(Ok(()), |lines| write!(f, " {lines:?}"))
            }
            Self::Passed { deal, phase } => write!(f, "passed {deal:?}: {}", order(*phase)),
        }
    }
}

impl Debug for Answer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Done(deal) => write!(f, "done {deal:?}"),
            Self::Compensated(deal) => write!(f, "compensated {deal:?}"),
            Self::Refused => f.write_str("refused"),
            Self::Unknown(deal) => write!(f, "unknown outcome of {deal:?}"),
        }
    }
}

impl Debug for Write {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Open { ledger } => write!(f, "open books {ledger:?}"),
            Self::Call { deal, phase, place, lines, runs, .. } => {
                let alone = if *runs { "" } else { ": only the row of the barrier" };
                write!(f, "{} step {} of {deal:?} {lines:?}{alone}", order(*phase), place + 1)
            }
            Self::Fail { deal } => write!(f, "fail step of {deal:?}"),
            Self::Start { deal, due, .. } => write!(f, "start {deal:?}, due at {}", due.at),
            Self::Answered { deal, place, due } => {
                write!(f, "answer to step {} of {deal:?}, due at {}", place + 1, due.at)
            }
            Self::Turn { deal, phase, due, .. } => {
                let way = if *phase == Phase::Back { "turn back" } else { "settle" };
                write!(f, "{way} {deal:?}, due at {}", due.at)
            }
            Self::Later { deal, due } => write!(f, "call again for {deal:?}, due at {}", due.at),
            Self::End { deal, done } | Self::Back { deal, done } => write!(f, "end {deal:?}: {}", end(*done)),
            Self::Begin { deal, slip, .. } => write!(f, "begin {deal:?} {slip:?}"),
            Self::Hop { deal, hop } => {
                let Hop { phase, place, due, .. } = &**hop;
                write!(f, "to pass {deal:?}: {} step {}, due at {}", order(*phase), place + 1, due.at)
            }
            Self::Passed { deal } => write!(f, "passed {deal:?}"),
            Self::Boot => f.write_str("boot"),
        }
    }
}
