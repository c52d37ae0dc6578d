//! An enactor: carries the newest plan to the zone, record by record, and cleans up afterwards.
//!
//! It compares versions once, when it begins: a record that follows the plan already, or a later one, is left out. What happens
//! while it is under way, which may be long if it is slow, it does not see; only the zone can.

use super::{Automated, Automation, Version};
use crate::registry::config::Config;
use crate::registry::counters::ENACTMENTS;
use crate::registry::disk::Disk;
use crate::registry::message::{Msg, Timer};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

/// What an enactor is about to do.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Work {
    Rest,
    /// It asks what is to be done.
    Look,
    /// It applies this plan to the records that are left, the last first.
    Apply(Version, Vec<u32>),
    /// It deletes the plans before this one.
    Delete(Version),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Enactor {
    config: Arc<Config>,
    zone: NodeId,
    nonces: u32,
    work: Work,
}

impl Enactor {
    pub fn new(zone: NodeId, config: &Arc<Config>) -> Self {
        Self { config: Arc::clone(config), zone, nonces: 0, work: Work::Rest }
    }

    fn automation(&self) -> Automation {
        self.config.automation.unwrap_or_default()
    }

    fn rest(&mut self, ctx: &mut Context<Msg>) {
        self.work = Work::Rest;
        ctx.disarm(Timer::Retry);
        ctx.arm(Timer::Round, self.automation().enact_every);
    }

    /// Asks the zone for what is due, again and again until it answers.
    fn act(&mut self, ctx: &mut Context<Msg>) {
        self.nonces += 1;
        let nonce = self.nonces;
        let asked = match &self.work {
            Work::Rest => return,
            Work::Look => Automated::Look { nonce },
            Work::Apply(version, records) => match records.last() {
                Some(record) => Automated::Apply { nonce, record: *record, version: *version },
                None => return,
            },
            Work::Delete(before) => Automated::Delete { nonce, before: *before },
        };
        ctx.send(self.zone, Msg::Zone(asked));
        ctx.arm(Timer::Retry, self.config.request_timeout);
    }

    /// What is to be done with this plan.
    fn on_seen(&mut self, newest: Option<Version>, records: Vec<(u32, Option<Version>)>, ctx: &mut Context<Msg>) {
        let Some(version) = newest else { return self.rest(ctx) };
        let behind = |(_, follows): &(u32, Option<Version>)| follows.is_none_or(|follows| follows < version);
        let mut left: Vec<u32> = records.into_iter().filter(behind).map(|(record, _)| record).collect();
        left.reverse();
        if left.is_empty() {
            return self.rest(ctx);
        }
        self.work = Work::Apply(version, left);
        ctx.disarm(Timer::Retry);
        ctx.arm(Timer::Step, self.automation().step);
    }

    /// The zone has done what it was asked.
    fn on_done(&mut self, ctx: &mut Context<Msg>) {
        ctx.disarm(Timer::Retry);
        match &mut self.work {
            Work::Apply(version, records) => {
                records.pop();
                let version = *version;
                if records.is_empty() {
                    self.work = Work::Delete(version.oldest_of(self.automation().keep));
                }
                ctx.arm(Timer::Step, self.automation().step);
            }
            Work::Rest | Work::Look | Work::Delete(_) => {
                ctx.count(ENACTMENTS, 1);
                self.rest(ctx);
            }
        }
    }
}

impl Actor<Msg> for Enactor {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.rest(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Zone(Automated::Seen { nonce, newest, records }) if nonce == self.nonces => {
                self.on_seen(newest, records, ctx);
            }
            Msg::Zone(Automated::Done { nonce }) if nonce == self.nonces => self.on_done(ctx),
            // An answer to an earlier attempt.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Round => {
                self.work = Work::Look;
                self.act(ctx);
            }
            Timer::Step | Timer::Retry => self.act(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "helper"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let work = match &self.work {
            Work::Rest => "nothing".to_owned(),
            Work::Look => "asks for the newest plan".to_owned(),
            Work::Apply(version, records) => format!("applies plan {version:?} to {} more records", records.len()),
            Work::Delete(version) => format!("deletes the plans before {version:?}"),
        };
        vec![Line::new("does", work)]
    }
}
