//! What the first server releases, refuses and withdraws.

use super::{CENTRE, name};
use crate::configuration::disk::Write;
use crate::configuration::instance::Instance;
use crate::configuration::message::{Change, FIRST, Msg};
use crate::configuration::release::{Book, Mark, Quality, Release, Version};
use crate::configuration::{Config, WITHDRAWN};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

#[derive(Default)]
pub(super) struct Centre {
    /// What operators have asked for, by the numbers of their requests.
    requests: OrderedMap<(NodeId, u64), Change>,
    /// The latest revision on the disk, and its stage.
    mark: Option<Mark>,
    /// When that revision was released to all instances, until they have had time to take it over.
    spreads_since: Option<Time>,
    releases: OrderedSet<Release>,
}

impl Centre {
    pub(super) fn has_released(&self, release: &Release) -> bool {
        self.releases.contains(release)
    }

    pub(super) fn latest(&self) -> Option<Version> {
        self.mark.map(|(version, _)| version)
    }

    pub(super) fn follow(&mut self, world: &World<Msg>, config: &Config, step: &mut Step) {
        if let Some((FIRST, exchange)) = finished_exchange(world) {
            self.listen(exchange, step);
        }
        // A write can outlast a crash without ever being confirmed, so this looks at all that was written.
        if let Some(book) = world.node(FIRST).disk().book.as_ref().filter(|book| !self.has_released(book.latest())) {
            self.releases.insert(Release::clone(book.latest()));
        }
        let before = self.mark;
        for write in world.became_confirmed(FIRST) {
            self.tell_write(write, config, step);
        }
        let book = world.confirmed(FIRST).book.as_deref();
        self.mark = book.map(Book::mark);
        if self.mark != before {
            self.spreads_since = self.mark.filter(|(_, stage)| *stage >= config.last_stage()).map(|_| world.now());
            show(book, config, step);
        }
    }

    fn listen(&mut self, exchange: &Exchange<Msg>, step: &mut Step) {
        match exchange.input {
            Input::Message { from, message: Msg::Change(number, change) } => {
                self.requests.insert((from, number), change);
            }
            _ if !exchange.has_counted(WITHDRAWN) => {}
            Input::Message { from, .. } => step.key(text!("{from} reports that the new revision does not work.")),
            _ => step.key("Not all instances of the stage have reported in time that they are well."),
        }
    }

    fn tell_write(&mut self, write: &Write, config: &Config, step: &mut Step) {
        match write {
            Write::Release { release, stage, by, .. } => {
                self.tell_release(release, *by, step);
                self.mark = Some((release.version, *stage));
                if *stage < config.last_stage() {
                    let (count, all) = (config.members(*stage).count(), config.instances);
                    step.key(text!("The first stage of the rollout reaches {count} of {all} instances."));
                }
            }
            Write::Stage(version, stage) => {
                self.mark = Some((*version, *stage));
                let (revision, count, all) = (version.revision, config.members(*stage).count(), config.instances);
                step.key(text!("Revision {revision} passes stage {stage}, and goes to {count} of {all} instances."));
            }
            Write::Refuse(operator, number) => step.key(match self.requests.get(&(*operator, *number)) {
                Some(Change::Rollback) => {
                    text!("The centre refuses the rollback by {operator}: it has no earlier revision.")
                }
                _ if self.mark.is_some_and(|(_, stage)| stage < config.last_stage()) => {
                    text!("The centre refuses the change by {operator}, because a rollout is under way.")
                }
                _ => text!("The centre refuses the change by {operator}, because a value cannot be read."),
            }),
            Write::Start | Write::File(_) => {}
        }
    }

    fn tell_release(&self, release: &Release, by: Option<(NodeId, u64)>, step: &mut Step) {
        let new = release.version.revision;
        if self.mark.is_none() && self.releases.len() > 1 {
            return step.key(text!("The centre has lost its revisions, and starts again with revision {new}."));
        }
        let Some((old, _)) = self.mark else { return step.routine(text!("The centre starts with revision {new}.")) };
        let old = old.revision;
        let Some(request @ (operator, _)) = by else {
            step.key(text!(
                "The centre withdraws revision {old}, and releases the settings before it as revision {new}."
            ));
            return tell_relapse(release, step);
        };
        step.key(match (self.requests.get(&request), release.quality()) {
            (Some(Change::Rollback), _) => {
                text!("{operator} rolls revision {old} back. The centre releases the settings before it as revision {new}.")
            }
            (Some(Change::Restore), _) => {
                text!("{operator} restores the centre from a backup. A new history begins, with revision {new}.")
            }
            (_, Quality::Good) => text!("{operator} publishes revision {new}."),
            (_, Quality::Harmful) => text!("{operator} publishes revision {new}. It looks valid, but has a bad value."),
            (_, Quality::Malformed) => text!("{operator} publishes revision {new}, with a value that cannot be read."),
        });
        if matches!(self.requests.get(&request), Some(Change::Rollback | Change::Restore)) {
            tell_relapse(release, step);
        }
    }

    /// Tells once for each revision if an instance is still without it when all should have it.
    pub(super) fn look_for_straggler(&mut self, world: &World<Msg>, config: &Config, step: &mut Step) {
        let Some(((latest, _), since)) = self.mark.zip(self.spreads_since) else { return };
        let wait = Span::from_secs((config.known_within() + config.request_timeout).as_nanos().div_ceil(1_000_000_000));
        if world.now().since(since) <= wait {
            return;
        }
        self.spreads_since = None;
        let mut behind = world.running::<Instance>().filter(|(_, instance)| instance.newest() != latest);
        if let Some((node, old)) = behind.find_map(|(node, instance)| Some((node, instance.running()?.version))) {
            let (old, new) = (old.revision, latest.revision);
            step.key(text!(
                "Revision {new} was released to all more than {wait} ago, but {node} still runs revision {old}."
            ));
        }
    }
}

/// Tells if old settings that are released again are bad ones.
fn tell_relapse(release: &Release, step: &mut Step) {
    let revision = release.version.revision;
    match release.quality() {
        Quality::Good => {}
        Quality::Harmful => step.key(text!("Revision {revision} brings a bad value back.")),
        Quality::Malformed => step.key(text!("Revision {revision} brings back a value that cannot be read.")),
    }
}

fn show(book: Option<&Book>, config: &Config, step: &mut Step) {
    let (mut latest, mut rollout) = (Vec::new(), Vec::new());
    if let Some(book) = book {
        latest.push(Cell::new(name(book.latest().version), Ink::Plain));
        match book.latest().quality() {
            Quality::Good => {}
            Quality::Harmful => latest.push(Cell::new("has a bad value", Ink::Pending)),
            Quality::Malformed => latest.push(Cell::new("cannot be read", Ink::Pending)),
        }
        let count = config.members(book.stage()).count();
        rollout.push(match book.stage() < config.last_stage() {
            true => Cell::new(text!("{count} of {} instances", config.instances), Ink::Pending),
            false => Cell::new("all instances", Ink::Plain),
        });
    }
    step.show(CENTRE, "latest", latest);
    step.show(CENTRE, "released to", rollout);
}
