//! How the protocol's values look in traces and conversations: short, and for people only.
//!
//! A transaction is `t7`; `t7.2` when its coordinator had started twice, `t7@2` from the second coordinator.

use super::coordinator::Coordinator;
use super::disk::{Disk, Write};
use super::message::{Answer, Msg, Seen, Timer, Vote};
use super::participant::Participant;
use super::txn::{Decision, Serial, Txn, Why};
use faultlab_core::actor::Line;
use faultlab_core::debug_as_display;
use faultlab_core::engine::NodeId;
use std::fmt::{Debug, Display, Formatter, Result};

impl Display for Txn {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "t{}", self.count())?;
        if self.boot() > 1 {
            write!(f, ".{}", self.boot())?;
        }
        if self.coordinator() > 0 {
            write!(f, "@{}", self.coordinator() + 1)?;
        }
        Ok(())
    }
}

debug_as_display!(Txn);

impl Debug for Serial {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}.{}", self.0 >> 32, self.0 & u64::from(u32::MAX))
    }
}

impl Display for Decision {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            Self::Commit => "commit",
            Self::Abort => "abort",
        })
    }
}

impl Display for Why {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Locked => f.write_str("locked by another"),
            Self::Refused(refusal) => Display::fmt(refusal, f),
            Self::TooSlow => f.write_str("a participant was too slow"),
            Self::Forgotten => f.write_str("a participant has forgotten it"),
            Self::Impossible => f.write_str("there is no such thing"),
        }
    }
}

debug_as_display!(Why);

struct Saw<'a>(&'a Seen);

impl Display for Saw<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        self.0.iter().try_for_each(|seen| write!(f, ", saw {seen:?}"))
    }
}

struct Nodes<'a>(&'a [NodeId]);

impl Display for Nodes<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let space = |place: usize| if place > 0 { " " } else { "" };
        self.0.iter().enumerate().try_for_each(|(place, node)| write!(f, "{}{node}", space(place)))
    }
}

impl Debug for Vote {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Yes(seen) => write!(f, "yes{}", Saw(seen)),
            Self::ReadOnly(seen) => write!(f, "read-only{}", Saw(seen)),
            Self::No(why) => write!(f, "no: {why}"),
        }
    }
}

impl Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Begin { serial, epoch: 1, deal } => write!(f, "begin {serial:?} {deal:?}"),
            Self::Begin { serial, epoch, deal } => write!(f, "begin {serial:?} in epoch {epoch} {deal:?}"),
            Self::Restarted { serial, epoch } => write!(f, "restarted {serial:?}: epoch is {epoch}"),
            Self::End { serial, answer } => write!(f, "end {serial:?} {answer:?}"),
            Self::Work { txn, lines, .. } => write!(f, "work {txn} {lines:?}"),
            Self::Worked { txn, locks: Ok(_) } => write!(f, "worked {txn}"),
            Self::Worked { txn, locks: Err(why) } => write!(f, "worked {txn} refused: {why}"),
            Self::Prepare { txn, .. } => write!(f, "prepare {txn}"),
            Self::Vote { txn, vote } => write!(f, "vote {txn} {vote:?}"),
            Self::PreCommit { txn } => write!(f, "pre-commit {txn}"),
            Self::Ready { txn } => write!(f, "ready {txn}"),
            Self::Decide { txn, decision } => write!(f, "{decision} {txn}"),
            Self::Ack { txn } => write!(f, "ack {txn}"),
            Self::Inquire { txn } => write!(f, "inquire {txn}"),
            Self::Standing { txn, state } => write!(f, "standing {txn} {state:?}"),
            Self::Local { txn, lines, .. } => write!(f, "local {txn} {lines:?}"),
            Self::LocalEnd { txn, refused: None, seen } => write!(f, "local-end {txn} done{}", Saw(seen)),
            Self::LocalEnd { txn, refused: Some(why), .. } => write!(f, "local-end {txn} refused: {why}"),
        }
    }
}

impl Debug for Timer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Coordinate(txn) => write!(f, "coordinate {txn}"),
            Self::Participate(txn) => write!(f, "participate {txn}"),
            Self::Retry => f.write_str("retry"),
            Self::GiveUp(op) => write!(f, "give up {op}"),
        }
    }
}

impl Debug for Answer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Committed { txn, seen } => write!(f, "committed {txn}{}", Saw(seen)),
            Self::Aborted(why) => write!(f, "aborted: {why}"),
            Self::Unknown => f.write_str("unknown"),
        }
    }
}

impl Debug for Write {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Boot => f.write_str("boot"),
            Self::Open(_) => f.write_str("open books"),
            Self::Prepared { txn, lines, .. } => write!(f, "prepared {txn} {lines:?}"),
            Self::PreCommitted(txn) => write!(f, "pre-committed {txn}"),
            Self::Committed(txn) => write!(f, "committed {txn}"),
            Self::Aborted { txn, .. } => write!(f, "aborted {txn}"),
            Self::Local { serial, lines, .. } => write!(f, "local {serial:?} {lines:?}"),
            Self::LocalRefused { serial, .. } => write!(f, "local {serial:?} refused"),
            Self::PreCommitting { txn, participants, .. } => {
                write!(f, "pre-committing {txn} at {}", Nodes(participants))
            }
            Self::Decided { txn, participants, .. } => write!(f, "decided commit {txn} at {}", Nodes(participants)),
            Self::Ended(txn) => write!(f, "ended {txn}"),
        }
    }
}

/// A participant's state: what it knows of each transaction, who holds what, and the books.
pub(super) fn participant(node: &Participant, disk: &Disk) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    for (txn, _) in node.working.iter() {
        lines.push(Line::new(txn.to_string(), "has not voted"));
    }
    for (txn, branch) in disk.branches.iter() {
        lines.push(Line::new(txn.to_string(), format!("{:?}", branch.state).to_lowercase()));
    }
    for (item, txn) in node.locks().held() {
        lines.push(Line::new(format!("lock {item}"), txn.to_string()));
    }
    for (item, txn) in node.locks().waiting() {
        lines.push(Line::new(format!("{txn} waits for"), item.to_string()));
    }
    for (item, balance) in disk.books.iter().flat_map(|books| books.balances()) {
        let mut text = balance.free.to_string();
        if balance.held != 0 {
            text.push_str(&format!(", {} held", balance.held));
        }
        if balance.promised != 0 {
            text.push_str(&format!(", {} promised", balance.promised));
        }
        lines.push(Line::new(item.to_string(), text));
    }
    lines
}

/// A coordinator's state: what each transaction waits for, and the decisions that some participants have not confirmed.
pub(super) fn coordinator(node: &Coordinator, disk: &Disk) -> Vec<Line> {
    let mut lines = vec![Line::new("starts", disk.boots.to_string())];
    for (txn, active) in node.active.iter() {
        let waiting: Vec<NodeId> =
            active.parts.iter().filter(|member| !member.done).map(|member| member.node).collect();
        lines.push(Line::new(txn.to_string(), format!("{:?}, waits for {}", active.stage, Nodes(&waiting))));
    }
    for (txn, logged) in disk.log.iter() {
        let what = if logged.decided { "commit" } else { "pre-committing" };
        lines.push(Line::new(format!("log {txn}"), what));
    }
    lines
}
