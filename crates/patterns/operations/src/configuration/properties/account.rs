//! What was released, written down from the disk of the first server.

use crate::configuration::config::Config;
use crate::configuration::disk::Write;
use crate::configuration::message::{FIRST, Msg};
use crate::configuration::release::{Mark, Quality, Release, Version};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use std::sync::Arc;

/// All revisions, and how the centre stood at any time.
#[derive(Debug, Default)]
pub struct Account {
    released: OrderedMap<Version, Entry>,
    /// Since when the centre meant which revisions for whom, the latest last.
    stands: Vec<Stand>,
    /// When the first server began to write that a revision reaches a stage. It waits for its disk before it tells others, but its timers run.
    pub(super) begun: OrderedMap<Mark, (Time, LocalTime)>,
    last: Mark,
}

/// A revision.
#[derive(Debug)]
pub(super) struct Entry {
    pub(super) release: Arc<Release>,
    pub(super) origin: Origin,
    pub(super) withdrawn: Option<Time>,
}

/// Where the settings of a revision come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// The service was deployed with them.
    Deployed,
    Published,
    /// An earlier revision has the same settings.
    RolledBack,
    /// A backup has them.
    Restored,
}

/// How the centre stood for some time.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stand {
    pub(super) since: Time,
    pub(super) latest: Version,
    before: Version,
    pub(super) stage: u32,
}

impl Stand {
    /// The revision that it meant for an instance.
    pub(super) fn meant(&self, instance: NodeId, config: &Config) -> Version {
        if config.stage_of(instance) <= self.stage { self.latest } else { self.before }
    }
}

impl Account {
    pub(super) fn find(&self, version: Version) -> Option<&Entry> {
        self.released.get(&version)
    }

    pub(super) fn has_published(&self) -> bool {
        self.released.values().any(|entry| entry.origin == Origin::Published)
    }

    /// The last stand that began at this time or earlier.
    pub(super) fn stand(&self, time: Time) -> Option<&Stand> {
        self.stands.iter().rfind(|stand| stand.since <= time)
    }

    /// How many changes may be on their way after `time`, if each `spreads` for so long. And how many of them a watch may be unable to
    /// follow: they come too soon after another one, or the centre has forgotten the revision before.
    pub(super) fn changes_after(&self, time: Time, spreads: Span, retention: u32) -> (u64, u64) {
        let recent = self.stands.windows(2).rev().take_while(|pair| pair[1].since + spreads >= time);
        let is_hard = |pair: &&[Stand]| {
            pair[1].since < pair[0].since + spreads || pair[0].latest.history != pair[1].latest.history || retention < 3
        };
        (recent.clone().count() as u64, recent.filter(is_hard).count() as u64)
    }

    /// When a revision reached a stage, by the memory of the first server.
    pub(super) fn began(&self, mark: Mark) -> Option<Time> {
        self.begun.get(&mark).map(|(time, _)| *time)
    }

    /// When a revision was released, by the memory of the first server.
    pub(super) fn released_at(&self, version: Version) -> Option<Time> {
        self.begun.range((version, 0)..).next().filter(|(mark, _)| mark.0 == version).map(|(_, (time, _))| *time)
    }

    /// Reads the book of the first server, durable or not.
    pub(super) fn read(&mut self, world: &World<Msg>) {
        let mark = world.node(FIRST).disk().book.as_ref().map(|book| book.mark()).unwrap_or_default();
        if mark != self.last {
            self.last = mark;
            self.begun.insert(mark, (world.now(), world.steady_clock(FIRST)));
        }
    }

    /// Where the settings of a new revision come from.
    pub(super) fn origin(&self, release: &Release) -> Origin {
        match self.released.last_key_value() {
            None => Origin::Deployed,
            Some((last, _)) if release.version.history > last.history => Origin::Restored,
            Some(_) if self.released.values().any(|entry| entry.release.values == release.values) => Origin::RolledBack,
            Some(_) => Origin::Published,
        }
    }

    /// Notes what has become durable.
    pub(super) fn note(&mut self, write: &Write, config: &Config, now: Time) {
        match write {
            Write::Release { release, stage, .. } => {
                let origin = self.origin(release);
                if origin == Origin::RolledBack {
                    self.withdraw(release, now);
                }
                let latest = release.version;
                let before = self.stands.last().map_or(latest, |stand| stand.latest);
                self.stands.push(Stand { since: now, latest, before, stage: *stage });
                let release = Arc::clone(release);
                self.released.insert(latest, Entry { release, origin, withdrawn: None });
            }
            Write::Stage(_, stage) => {
                if let Some(last) = self.stands.last().copied() {
                    let stage = (*stage).min(config.last_stage());
                    self.stands.push(Stand { since: now, stage, ..last });
                }
            }
            _ => {}
        }
    }

    /// What came after the last revision with these settings is withdrawn.
    fn withdraw(&mut self, release: &Release, now: Time) {
        let later = self.released.values_mut().rev().take_while(|entry| entry.release.values != release.values);
        for entry in later.filter(|entry| entry.release.version.history == release.version.history) {
            entry.withdrawn.get_or_insert(now);
        }
    }

    /// Whether a revision can be run at all.
    pub(super) fn is_readable(&self, version: Version) -> bool {
        self.find(version).is_some_and(|entry| entry.release.quality() != Quality::Malformed)
    }
}
