//! What a server of Redis has after a restart: what it has saved last.
//!
//! The simulated disk holds two logs. The current one stands for the server's memory, and the saved one for its file. A server that
//! restarts replaces the first by the second.

use super::Replicated;
use super::log::{Contents, Entry, Log, LogWrite, Position, Term};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, Span};
use faultlab_scenario::SettingProblem;
use faultlab_scenario::kit::problem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// How often a server looks whether it must save.
const LOOK_EVERY: Span = Span::from_secs(1);

/// When the data of a server reaches its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Persistence {
    /// Never. A server that restarts is empty.
    None,
    /// In a snapshot, when a rule of `save` applies. This is the default of Redis.
    Snapshots,
    /// In an append-only file that is synced every second: appendfsync everysec.
    Everysec,
    /// In an append-only file that is synced before each answer: appendfsync always.
    Always,
}

impl Persistence {
    /// Whether a restart can lose what a server has acknowledged.
    pub(crate) fn is_lossy(self) -> bool {
        self != Self::Always
    }
}

/// A rule for snapshots, as in a `save` line of Redis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SavePoint {
    /// The last snapshot is at least this old.
    pub after: Span,
    /// At least so many changes have followed it.
    pub changes: u64,
}

impl SavePoint {
    /// The rules of Redis.
    pub(crate) fn defaults() -> Vec<Self> {
        let point = |(seconds, changes)| Self { after: Span::from_secs(seconds), changes };
        [(3_600, 1), (300, 100), (60, 10_000)].map(point).into()
    }

    /// What is wrong with the setting `save`.
    pub(crate) fn problem(points: &[Self], persistence: Persistence) -> Option<SettingProblem> {
        if persistence != Persistence::Snapshots && points != Self::defaults() {
            let message = "`save` has no effect, because the servers take no snapshots";
            return Some(SettingProblem::config(
                "save",
                message,
                "write persistence = \"snapshots\", or leave `save` out",
            ));
        }
        points.iter().find_map(|point| problem(["config", "save"], &point.after, &[], &[LOOK_EVERY], &[]))
    }
}

/// A copy between the current log and the saved one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FileWrite {
    /// The file gets the current log.
    Save,
    /// The file becomes the current log. A primary continues it with a marker at this position.
    Load(Option<Position>),
}

impl FileWrite {
    pub(crate) fn apply<C: Contents>(self, current: &mut Log<C>, saved: &mut Log<C>) {
        match self {
            Self::Save => saved.clone_from(current),
            Self::Load(marker) => {
                current.clone_from(saved);
                if let Some(position) = marker {
                    current.apply(&LogWrite::Append(Entry { after: saved.position(), position, change: None }));
                }
            }
        }
    }
}

/// A server that starts loses what it has not saved. `term` is the latest that it knows.
pub(crate) fn load<P: Replicated>(persistence: Persistence, term: Term, ctx: &mut Context<P>) {
    let end = P::log(ctx.disk()).position();
    if !persistence.is_lossy() || end == P::saved(ctx.disk()).position() {
        return;
    }
    // A primary of Redis takes a new replication ID here. Skipping the lost offsets has the same effect: no replica can continue
    // its log, so each discards its data for a full copy.
    let continues = term.primary == ctx.id() && end.term == term;
    let marker = continues.then_some(Position { term, offset: end.offset + 1 });
    ctx.write(P::write_file(FileWrite::Load(marker)));
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Saver {
    points: Vec<SavePoint>,
    /// When the server has last saved or started, and where its log ended then.
    saved_at: LocalTime,
    position: Position,
}

impl Saver {
    /// Begins to save from time to time, if the persistence asks for that.
    pub(crate) fn start<P: Replicated>(
        persistence: Persistence,
        save: &[SavePoint],
        ctx: &mut Context<P>,
    ) -> Option<Self> {
        let points = match persistence {
            Persistence::None | Persistence::Always => return None,
            Persistence::Snapshots => save.to_vec(),
            Persistence::Everysec => vec![SavePoint { after: Span::ZERO, changes: 1 }],
        };
        ctx.arm(P::SAVE, Span::ZERO..=LOOK_EVERY);
        Some(Self { points, saved_at: ctx.steady(), position: P::log(ctx.disk()).position() })
    }

    pub(crate) fn on_timer<P: Replicated>(&mut self, ctx: &mut Context<P>) {
        ctx.arm(P::SAVE, LOOK_EVERY);
        let position = P::log(ctx.disk()).position();
        if position == self.position {
            return;
        }
        // A full copy from another primary can end at the same offset.
        let changes = position.offset.abs_diff(self.position.offset).max(1);
        let age = ctx.steady().since(self.saved_at);
        if self.points.iter().any(|point| age >= point.after && changes >= point.changes) {
            ctx.write(P::write_file(FileWrite::Save));
            self.saved_at = ctx.steady();
            self.position = position;
        }
    }
}

impl fmt::Debug for FileWrite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Save => f.write_str("save the data"),
            Self::Load(_) => f.write_str("load the saved data, and lose the rest"),
        }
    }
}
