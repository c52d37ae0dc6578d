//! The zone: keeps plans and records on its disk, and answers clients.

use super::{Automated, Automation, Version};
use crate::registry::bugs::Bug;
use crate::registry::config::Config;
use crate::registry::counters::{PLANS_DELETED, PLANS_REFUSED, RECORDS_APPLIED};
use crate::registry::disk::{Disk, Write, Zone};
use crate::registry::message::{Listed, Msg};
use crate::registry::revision::{Mark, Origin};
use crate::registry::words::listed;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Span};
use std::sync::Arc;

/// A zone's memory: all that it knows is on its disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ZoneServer {
    config: Arc<Config>,
    /// How often a record was changed since the start.
    changes: u64,
}

impl Zone {
    /// What a record says; nothing if the plan that it follows was deleted.
    pub fn answer(&self, record: u32) -> Option<&Listed> {
        self.plans.get(self.records.get(&record)?)?.get(&record)
    }
}

impl ZoneServer {
    pub fn new(config: &Arc<Config>) -> Self {
        Self { config: Arc::clone(config), changes: 0 }
    }

    fn automation(&self) -> Automation {
        self.config.automation.unwrap_or_default()
    }

    /// A record is to follow a plan.
    fn apply(&mut self, record: u32, version: Version, ctx: &mut Context<Msg>) {
        let zone = &ctx.disk().zone;
        let current = zone.records.get(&record).copied();
        let checks = self.automation().version_check && self.config.bug != Some(Bug::AppliesStalePlans);
        let older = current.is_some_and(|current| current >= version);
        let stuck = !self.automation().self_repair && current.is_some_and(|current| !zone.plans.contains_key(&current));
        // Only the zone can compare versions safely: what an enactor has seen may be old by now.
        if !zone.plans.contains_key(&version) || (older && checks) || current == Some(version) || stuck {
            return ctx.count(PLANS_REFUSED, u64::from(older));
        }
        self.changes += 1;
        ctx.count(RECORDS_APPLIED, 1);
        ctx.write(Write::Apply(record, version));
    }

    /// Old plans are to be deleted.
    fn delete(&mut self, before: Version, ctx: &mut Context<Msg>) {
        let zone = &ctx.disk().zone;
        let spares = self.automation().spare_in_use && self.config.bug != Some(Bug::DeletesPlansInUse);
        let in_use = |version: &Version| zone.records.values().any(|follows| follows == version);
        let old = zone.plans.range(..before).map(|(version, _)| *version);
        let old: Vec<Version> = old.filter(|version| !(spares && in_use(version))).collect();
        self.changes += u64::from(!old.is_empty());
        ctx.count(PLANS_DELETED, old.len() as u64);
        old.into_iter().for_each(|version| ctx.write(Write::Delete(version)));
    }
}

impl Actor<Msg> for ZoneServer {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Zone(Automated::Put { version, plan }) => {
                ctx.write(Write::Plan(version, plan));
                ctx.send(from, Msg::Zone(Automated::Kept { version }));
            }
            Msg::Zone(Automated::Look { nonce }) => {
                let zone = &ctx.disk().zone;
                let newest = zone.plans.last_key_value();
                let follows = |record: &u32| (*record, zone.records.get(record).copied());
                let records = newest.map_or_else(Vec::new, |(_, plan)| plan.keys().map(follows).collect());
                let newest = newest.map(|(version, _)| *version);
                ctx.send(from, Msg::Zone(Automated::Seen { nonce, newest, records }));
            }
            Msg::Zone(Automated::Apply { nonce, record, version }) => {
                self.apply(record, version, ctx);
                ctx.send(from, Msg::Zone(Automated::Done { nonce }));
            }
            Msg::Zone(Automated::Delete { nonce, before }) => {
                self.delete(before, ctx);
                ctx.send(from, Msg::Zone(Automated::Done { nonce }));
            }
            Msg::List { query, service } => {
                let origin = Origin::of(ctx.id().0, ctx.disk().boots);
                let list = ctx.disk().zone.answer(service.0).cloned().unwrap_or_default();
                let mark = Mark { origin, revision: self.changes };
                ctx.send(from, Msg::Listed { query, mark, list, held: Span::ZERO });
            }
            // Meant for others: a stray.
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "zone"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let Zone { plans, records } = &disk.zone;
        let known: Vec<String> = plans.keys().map(|version| format!("{version:?}")).collect();
        let mut lines = vec![Line::new("plans", if known.is_empty() { "none".to_owned() } else { known.join(", ") })];
        let says = |(record, version): (&u32, &Version)| {
            let answer =
                disk.zone.answer(*record).map_or("nothing, its plan is deleted".to_owned(), |list| listed(list));
            Line::new(format!("record {record}"), format!("{answer} (plan {version:?})"))
        };
        lines.extend(records.iter().map(says));
        lines
    }
}
