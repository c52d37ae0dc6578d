//! How messages, writes and answers look in traces, conversations and failure cards: short, and for people only.

use super::disk::Write;
use super::message::{Answer, Msg};
use crate::barrier::Phase;
use std::fmt::{Debug, Formatter, Result};

fn decision(confirm: bool) -> &'static str {
    if confirm { "confirm" } else { "cancel" }
}

impl Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Begin { deal, parts } => write!(f, "begin {deal:?} {parts:?}"),
            Self::Begun { deal } => write!(f, "begun {deal:?}"),
            Self::Try { deal, lines } => write!(f, "try {deal:?} {lines:?}"),
            Self::Tried { deal, reserved: true } => write!(f, "tried {deal:?}: reserved"),
            Self::Tried { deal, reserved: false } => write!(f, "tried {deal:?}: refused"),
            Self::Submit { deal } => write!(f, "submit {deal:?}"),
            Self::Abort { deal } => write!(f, "abort {deal:?}"),
            Self::Decided { deal, confirmed } => write!(f, "decided {deal:?}: {}", decision(*confirmed)),
            Self::Confirm { deal, lines } => write!(f, "confirm {deal:?} {lines:?}"),
            Self::Cancel { deal, lines } => write!(f, "cancel {deal:?} {lines:?}"),
            Self::Done { deal, kept: true } => write!(f, "done {deal:?}"),
            Self::Done { deal, kept: false } => write!(f, "done {deal:?}: its reservation was already released"),
            Self::Overdue { deal } => write!(f, "overdue {deal:?}"),
        }
    }
}

impl Debug for Answer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Confirmed(deal) => write!(f, "confirmed {deal:?}"),
            Self::Cancelled(deal) => write!(f, "cancelled {deal:?}"),
            Self::Refused => f.write_str("refused"),
            Self::Unknown(deal) => write!(f, "unknown outcome of {deal:?}"),
        }
    }
}

impl Debug for Write {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Open { ledger } => write!(f, "open books {ledger:?}"),
            Self::Call { deal, phase, lines, runs, .. } => {
                let what = match phase {
                    Phase::Forward => "reserve",
                    Phase::Onward => "confirm",
                    Phase::Back => "cancel",
                };
                let alone = if *runs { "" } else { ": only the row of the barrier" };
                write!(f, "{what} {deal:?} {lines:?}{alone}")
            }
            Self::Begin { deal, due, .. } => write!(f, "begin {deal:?}, due at {due}"),
            Self::Decide { deal, confirm, due, .. } => {
                write!(f, "decide {deal:?}: {}, due at {due}", decision(*confirm))
            }
            Self::Later { deal, due, .. } => write!(f, "call again for {deal:?}, due at {due}"),
            Self::End { deal, .. } => write!(f, "end {deal:?}"),
            Self::Forget { before } => write!(f, "forget what is older than {before}"),
            Self::Boot => f.write_str("boot"),
        }
    }
}
