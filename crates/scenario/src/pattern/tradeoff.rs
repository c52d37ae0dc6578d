//! Settings that give up a guarantee, as a pattern declares them.

use faultlab_core::engine::Span;

/// A setting that gives up some properties, usually for speed or availability. A violation of these needs no bug.
///
/// It is blamed for a violation only if a replay without it keeps the property. That replay has the [cure](Self::cure), or else the
/// default values of its keys.
///
/// ```
/// use faultlab::scenario::Tradeoff;
///
/// let fencing = false;
/// let tradeoff = Tradeoff::when(!fencing, &["fencing"])
///     .gives_up(&["no-addition-is-lost"], "a client that was paused writes after its lease has ended")
///     .cure("fencing = true");
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub struct Tradeoff {
    pub(crate) applies: bool,
    pub(crate) keys: &'static [&'static str],
    pub(crate) properties: &'static [&'static str],
    pub(crate) reason: &'static str,
    pub(crate) cure: &'static str,
    pub(crate) example: Option<&'static str>,
    pub(crate) hazard: Option<Hazard>,
    pub(crate) needs: Needs,
}

/// What must have happened in a run before a weak setting can be blamed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Needs {
    Nothing,
    Crash,
    LostWrites,
}

/// Something in the rest of a scenario without which a [`Tradeoff`] does no harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hazard {
    /// A clock runs faster or slower than the pattern [tolerates](super::Tolerance::drift).
    DriftingClocks,
    /// The same, or a clock has an offset, or is set, or the clock of a client drifts at all.
    WrongClocks,
    /// A fault lasts until the end of the run.
    LastingFault,
    RunLongerThan(Span),
    /// The same, and it has faults, losses, or settings of its own for the network, the machines or the load.
    TroubledRunLongerThan(Span),
    LostDisk,
    /// A clock is set during the run.
    SetClocks,
}

impl Tradeoff {
    /// A tradeoff of the settings with these keys in `[config]` or `[workload]`, if it applies to their values. A key within a table has
    /// dots, and `*` stands for any name: `calls.retries`, `services.*.breaks`. A key of a list means that key in each entry.
    pub const fn when(applies: bool, keys: &'static [&'static str]) -> Self {
        Self {
            applies,
            keys,
            properties: &[],
            reason: "",
            cure: "",
            example: None,
            hazard: None,
            needs: Needs::Nothing,
        }
    }

    /// The properties that may break, and how. The reason is a sentence without its capital and its full stop.
    pub const fn gives_up(self, properties: &'static [&'static str], reason: &'static str) -> Self {
        Self { properties, reason, ..self }
    }

    /// What to write, or to do, to get the properties back. If its text up to a semicolon sets keys of `[config]`, as
    /// `r = 2, w = 2` does, replays use it.
    pub const fn cure(self, cure: &'static str) -> Self {
        Self { cure, ..self }
    }

    /// Keys of `[config]` with values that follow a cure in words, and may not be enough: `confirmations = 12`. The summary says what a
    /// replay with them shows, but that is no evidence for the blame.
    pub const fn for_example(self, example: &'static str) -> Self {
        Self { example: Some(example), ..self }
    }

    /// It applies only to scenarios with this hazard.
    pub const fn only_with(self, hazard: Hazard) -> Self {
        Self { hazard: Some(hazard), ..self }
    }

    /// It is blamed only if a node has crashed before the violation.
    pub const fn after_a_crash(self) -> Self {
        Self { needs: Needs::Crash, ..self }
    }

    /// The same, if a crash has also taken back writes that were not synced.
    pub const fn after_lost_writes(self) -> Self {
        Self { needs: Needs::LostWrites, ..self }
    }

    /// The cure without what follows its first semicolon.
    pub(crate) fn stated_cure(&self) -> &'static str {
        self.cure.split(';').next().unwrap_or_default()
    }

    pub(crate) fn is_time_limit(&self) -> bool {
        matches!(self.hazard, Some(Hazard::RunLongerThan(_) | Hazard::TroubledRunLongerThan(_)))
    }

    pub(crate) fn is_about_clocks(&self) -> bool {
        matches!(self.hazard, Some(Hazard::DriftingClocks | Hazard::WrongClocks | Hazard::SetClocks))
    }
}
