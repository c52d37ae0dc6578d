//! A directory such as DNS between a controller and those who call its service.
//!
//! The controller makes a *plan* every few seconds: the list of instances. Several workers write it into the directory, so that one of them
//! can fail. A worker looks whether the plan in use is older, writes, and then deletes plans that are much older than its own.
//!
//! In October 2025 this took DynamoDB down in a region of AWS (<https://aws.amazon.com/message/101925>). One worker was very slow. By the time it
//! wrote, its plan was old, and replaced a newer one. Another worker, which had written the newer plan, then deleted the old one, which was in
//! use. The directory was empty, and no worker could compare its plan with one that did not exist.
//!
//! Either of two rules prevents it. The directory itself compares at the moment of the write ([`compare`]), or it never deletes what is in use
//! ([`spare`]).
//!
//! [`compare`]: crate::config::healing::Directory::compare
//! [`spare`]: crate::config::healing::Directory::spare

use super::{Plan, Talk};
use crate::config::healing::Directory as Table;
use crate::fixed::Fixed;
use crate::message::{Installed, List, Msg, Timer};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Work {
    /// It waits for a plan.
    Nothing,
    /// It asks whether the plan in use is older.
    Compares(Plan),
    /// It writes. That takes a while, because a plan has many parts.
    Writes(Plan),
    /// It has written and waits for the confirmation.
    Waits,
    /// It looks for plans older than this one's.
    CleansUp(u64),
}

/// A node that writes plans into the directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    table: Fixed<Table>,
    directory: NodeId,
    work: Work,
    /// The newest plan that it has not begun with.
    next: Option<Plan>,
}

impl Worker {
    pub fn new(table: Table, directory: NodeId) -> Self {
        Self { table: Fixed::new(table), directory, work: Work::Nothing, next: None }
    }

    fn begin(&mut self, ctx: &mut Context<Msg>) {
        self.work = match self.next.take() {
            Some(plan) => {
                ctx.send(self.directory, Msg::Heal(Talk::Compare));
                Work::Compares(plan)
            }
            None => Work::Nothing,
        };
    }
}

impl Actor<Msg> for Worker {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Heal(talk) = message else { return };
        match (talk, std::mem::replace(&mut self.work, Work::Nothing)) {
            (Talk::Plan(plan), work) => {
                if self.next.as_ref().is_none_or(|next| next.number < plan.number) {
                    self.next = Some(plan);
                }
                self.work = work;
                // A question without an answer was lost.
                if !matches!(self.work, Work::Writes(_) | Work::CleansUp(_)) {
                    self.begin(ctx);
                }
            }
            (Talk::InUse(Some(number)), Work::Compares(plan)) if number < plan.number => {
                ctx.arm(Timer::Phase, self.table.takes);
                self.work = Work::Writes(plan);
            }
            // Without a plan in use there is nothing to compare with, and the worker leaves it to people.
            (Talk::InUse(_), Work::Compares(_)) => self.begin(ctx),
            (Talk::Applied(number), Work::Waits) => {
                ctx.arm(Timer::Phase, self.table.takes);
                self.work = Work::CleansUp(number);
            }
            (_, work) => self.work = work,
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        match std::mem::replace(&mut self.work, Work::Waits) {
            Work::Writes(plan) => ctx.send(self.directory, Msg::Heal(Talk::Apply(plan))),
            Work::CleansUp(number) => {
                let old = number.saturating_sub(self.table.keep.as_nanos());
                ctx.send(self.directory, Msg::Heal(Talk::CleanUp(old)));
                self.begin(ctx);
            }
            other => self.work = other,
        }
    }

    fn role(&self) -> &'static str {
        "worker"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        let (doing, number) = match &self.work {
            Work::Nothing => ("waits for a plan", 0),
            Work::Compares(plan) => ("compares plan", plan.number),
            Work::Writes(plan) => ("writes plan", plan.number),
            Work::Waits => ("waits for the directory", 0),
            Work::CleansUp(number) => ("deletes plans long before", *number),
        };
        lines.line("work", (doing, number), |words| match number {
            0 => words.text(doing),
            _ => words.text(doing).text(" ").number(number / 1_000_000_000).text("s"),
        });
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Directory {
    table: Fixed<Table>,
    service: u32,
    callers: Fixed<Vec<NodeId>>,
    /// The number of the plan in use, unless it was deleted.
    in_use: Option<u64>,
}

impl Directory {
    /// A directory with the instances that are there from the beginning.
    pub fn new(table: Table, service: u32, callers: Vec<NodeId>) -> Self {
        Self { table: Fixed::new(table), service, callers: Fixed::new(callers), in_use: Some(0) }
    }

    fn publish(&self, usable: &Arc<[u32]>, ctx: &mut Context<Msg>) {
        for caller in self.callers.iter() {
            ctx.send(*caller, Msg::Endpoints { list: List::Service(self.service), usable: Arc::clone(usable) });
        }
    }
}

impl Actor<Msg> for Directory {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Heal(talk) = message else { return };
        match talk {
            Talk::Compare => ctx.send(from, Msg::Heal(Talk::InUse(self.in_use))),
            Talk::Apply(plan) if !self.table.compare || self.in_use.is_some_and(|number| number < plan.number) => {
                self.in_use = Some(plan.number);
                self.publish(&plan.usable, ctx);
                ctx.send(from, Msg::Heal(Talk::Applied(plan.number)));
            }
            Talk::CleanUp(old) if self.in_use.is_some_and(|number| number < old) && !self.table.spare => {
                self.in_use = None;
                self.publish(&Arc::from([]), ctx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, _: &mut Context<Msg>) {}

    fn role(&self) -> &'static str {
        "directory"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        lines.line("plan in use", self.in_use, |words| match self.in_use {
            Some(number) => words.text("of ").number(number / 1_000_000_000).text("s"),
            None => words.text("none"),
        });
    }
}
