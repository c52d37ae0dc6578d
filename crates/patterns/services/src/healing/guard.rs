//! What a controller may do for its runbooks, and the record of what it did.

use super::Order;
use crate::bugs::Bug;
use crate::config::healing::{Action, Healing, Runbook};
use crate::fixed::Fixed;
use faultlab_core::engine::{LocalTime, Span};

/// The rules, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// What the scenario file says.
    pub table: Healing,
    /// Over how many zones the instances are spread.
    pub zones: u32,
    pub bug: Option<Bug>,
}

impl Plan {
    /// The runbook with this number, and its name.
    pub fn runbook(&self, number: u32) -> Option<(&str, &Runbook)> {
        self.table.runbooks.iter().nth(number as usize).map(|(name, runbook)| (&**name, runbook))
    }
}

/// What became of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// It was carried out.
    Done,
    /// The runbook only says what it would do.
    DryRun,
    /// Another one owns the number of instances.
    NotTheOwner,
    /// It came too soon after another action.
    TooSoon,
    /// Enough instances were acted on for now.
    TooMany,
}

impl Answer {
    /// In a few words.
    pub fn words(self) -> &'static str {
        match self {
            Self::Done => "done",
            Self::DryRun => "not done: dry run",
            Self::NotTheOwner => "not done: another owner",
            Self::TooSoon => "not done: too soon",
            Self::TooMany => "not done: limit reached",
        }
    }
}

/// An action, or one that was asked for and not carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// When it was last asked for.
    pub at: LocalTime,
    /// The cause: which runbook, and what its gauge showed.
    pub order: Order,
    pub action: Action,
    /// How many instances it acts on.
    pub instances: u32,
    pub answer: Answer,
}

/// An instance that gets no requests because of a runbook.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Away {
    place: u32,
    until: LocalTime,
    restarts: bool,
}

/// The rules at work, with the record.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Guard {
    /// The rules; none if the service has no runbooks.
    pub plan: Fixed<Option<Plan>>,
    record: Vec<Entry>,
    away: Vec<Away>,
    /// Which instance is asked, if the others stand by.
    pub(in super::super) active: Option<u32>,
    /// Until when the controller does nothing, because it has restarted and does not know what it did before.
    unsure: LocalTime,
}

impl Guard {
    /// Nothing was done yet.
    pub fn new(plan: Option<Plan>) -> Self {
        let active = plan.as_ref().filter(|plan| plan.table.stands_by()).map(|_| 0);
        Self { plan: Fixed::new(plan), record: Vec::new(), away: Vec::new(), active, unsure: LocalTime::default() }
    }

    /// What was done and what was not, in order.
    pub fn record(&self) -> &[Entry] {
        &self.record
    }

    /// The controller has restarted. The record is gone, so it waits until no limit looks back as far.
    pub fn restarted(&mut self, now: LocalTime) {
        let Some(plan) = &*self.plan else { return };
        let limit = plan.table.limit.as_ref().map_or(Span::ZERO, |limit| limit.0.per);
        self.unsure = now + limit.max(plan.table.pause);
    }

    /// Decides about an order that acts on so many instances, and writes it down.
    pub fn decide(&mut self, now: LocalTime, order: Order, instances: u32) -> Answer {
        let plan = self.plan.clone();
        let Some(plan) = &*plan else { return Answer::NotTheOwner };
        let Some((name, runbook)) = plan.runbook(order.runbook) else { return Answer::NotTheOwner };
        let has = |bug: Bug| plan.bug == Some(bug);
        let done = || self.record.iter().filter(|entry| entry.answer == Answer::Done);
        let too_soon = |entry: &Entry| {
            let counts = !has(Bug::EachWaitsAlone) || entry.order.runbook == order.runbook;
            counts && now.since(entry.at) < plan.table.pause
        };
        let too_many = plan.table.limit.as_ref().is_some_and(|limit| {
            let per = limit.0.per;
            let window = |at: LocalTime| at.as_nanos() / per.as_nanos().max(1);
            let recent = |entry: &&Entry| match has(Bug::LimitStartsAnew) {
                true => window(entry.at) == window(now),
                false => now.since(entry.at) < per,
            };
            done().filter(recent).map(|entry| entry.instances).sum::<u32>() + instances > limit.0.most
        });
        let answer = if runbook.dry_run {
            Answer::DryRun
        } else if runbook.action.scales() && plan.table.owner.as_ref().is_some_and(|owner| owner != name) {
            Answer::NotTheOwner
        } else if now < self.unsure || done().any(too_soon) {
            Answer::TooSoon
        } else if too_many {
            Answer::TooMany
        } else {
            Answer::Done
        };
        let entry = Entry { at: now, order, action: runbook.action, instances, answer };
        self.write(entry, has(Bug::OneEntryASecond));
        answer
    }

    fn write(&mut self, entry: Entry, one_a_second: bool) {
        let second = |at: LocalTime| at.as_nanos() / 1_000_000_000;
        let repeats = |last: &Entry| match last.answer {
            // An order that is refused again and again is one entry.
            answer if answer != Answer::Done => answer == entry.answer && last.order.runbook == entry.order.runbook,
            _ => one_a_second && last.order.runbook == entry.order.runbook && second(last.at) == second(entry.at),
        };
        match self.record.last_mut().filter(|last| repeats(last)) {
            Some(last) => *last = entry,
            None => self.record.push(entry),
        }
    }

    /// Sends no requests to an instance until then.
    pub fn leave(&mut self, place: u32, until: LocalTime, restarts: bool) {
        self.away.retain(|away| away.place != place);
        self.away.push(Away { place, until, restarts });
    }

    /// Whether an instance gets no requests because of a runbook.
    pub fn is_away(&self, place: u32) -> bool {
        self.away.iter().any(|away| away.place == place)
    }

    /// The instances that come back now, and whether each is restarted before.
    pub fn back(&mut self, now: LocalTime) -> Vec<(u32, bool)> {
        let is_back = |away: &Away| away.until <= now;
        let back = self.away.iter().filter(|away| is_back(away)).map(|away| (away.place, away.restarts)).collect();
        self.away.retain(|away| !is_back(away));
        back
    }

    /// After how long the next one comes back.
    pub fn next(&self, now: LocalTime) -> Option<Span> {
        self.away.iter().map(|away| away.until.since(now)).min()
    }

    /// Which of these instances callers should use.
    pub fn choose(&self, mut usable: Vec<u32>) -> Vec<u32> {
        usable.retain(|place| !self.is_away(*place) && self.active.is_none_or(|active| active == *place));
        usable
    }
}
