//! When a stage may end, and when it must.

use super::{CAUSE, HEALTHY, MOVING, Watchman, at_least, at_most, has_lost_writes, name};
use crate::configuration::disk::Write;
use crate::configuration::message::{FIRST, Msg};
use crate::configuration::release::Quality;
use faultlab_check::Findings;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

impl Watchman {
    /// The centre withdraws a revision by itself.
    pub(super) fn withdrawal(&mut self, write: &Write, world: &World<Msg>, findings: &mut Findings) {
        let Write::Release { release, by: None, .. } = write else { return };
        // A crash may have taken back the revision that was the cause.
        let Some(stand) = self.account.stand(world.now()).filter(|_| !has_lost_writes(world)) else { return };
        let Some((began, clock)) = self.account.begun.get(&(stand.latest, stand.stage)) else { return };
        let lasted = world.now().since(*began).max(world.steady_clock(FIRST).since(*clock));
        let is_good = self.account.find(stand.latest).is_some_and(|entry| entry.release.quality() == Quality::Good);
        // A centre that has lost its disk begins again with the first revision, and that is no withdrawal.
        self.has_withdrawn_good |= is_good && release.version > stand.latest;
        let is_early = lasted < (self.config.stage_time + self.config.stalls_after) / 10 * 9;
        if !self.config.check || stand.stage == self.config.last_stage() || is_good && is_early {
            findings
                .violated(&CAUSE, text!("{} was withdrawn after {lasted} in stage {}", stand.latest, stand.stage + 1));
        }
    }

    /// In a fault-free period, the next check finds an instance that is not well, and a stage whose instances are well ends on time.
    pub(super) fn look_for_verdict(&self, healed: Time, world: &World<Msg>, findings: &mut Findings) {
        let (config, now) = (&self.config, world.now());
        let Some(stand) = self.account.stand(now).filter(|stand| stand.stage < config.last_stage()) else { return };
        let is_over = |from: Time, span: Span| now > from + at_most(span, world) + world.slowest().times(8);
        // A restart begins the stage again.
        let began = self.copies[0].since.max(healed);
        let mut all_well = Some(began);
        for member in config.members(stand.stage).filter(|_| config.check) {
            let seen = self.seen[(member.0 - config.servers) as usize];
            let has_it = world.is_up(member) && seen.newest == stand.latest;
            all_well = all_well.filter(|_| has_it && seen.well).map(|since| since.max(seen.changed));
            if has_it && !seen.well && is_over(began.max(seen.changed), config.check_every) {
                let (name, since) = (name(world, member), seen.changed);
                findings.violated(
                    &MOVING,
                    text!("{name} is not well since {since}, and {} is not withdrawn", stand.latest),
                );
            }
        }
        let Some(well) = all_well.filter(|_| is_over(began, config.stage_time)) else { return };
        let in_time = self
            .account
            .began((stand.latest, stand.stage))
            .is_some_and(|began| well < began + at_least(self.config.stage_time, world));
        if in_time || is_over(well, config.check_every) {
            let (stage, version) = (stand.stage + 1, stand.latest);
            findings.violated(
                &MOVING,
                text!("stage {stage} of {version} is overdue, and its instances are well since {well}"),
            );
        }
    }

    /// A revision reaches another stage.
    pub(super) fn end_of_stage(&self, write: &Write, world: &World<Msg>, findings: &mut Findings) {
        let Write::Stage(version, stage) = write else { return };
        if self.account.stand(world.now()).is_some_and(|stand| (stand.latest, stand.stage) == (*version, *stage))
            && !has_lost_writes(world)
        {
            findings.violated(&MOVING, text!("stage {} of {version} ended well, and begins again", stage + 1));
        }
        let Some(ended) = stage.checked_sub(1).filter(|_| self.config.check) else { return };
        let Some(began) = self.account.began((*version, ended)) else { return };
        let over = began + at_least(self.config.stage_time, world);
        for member in self.config.members(ended) {
            let Some(seen) = self.place(member).map(|place| self.seen[place]) else { continue };
            if seen.well_with(*version, world.now()).is_none_or(|well| well < over) {
                let name = name(world, member);
                let text = text!("stage {} of {version} ended well, but {name} was not well with it", ended + 1);
                return findings.violated(&HEALTHY, text);
            }
        }
    }
}
