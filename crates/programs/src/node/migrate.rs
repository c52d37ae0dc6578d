//! The rules under which older tapes were recorded. A replay keeps them, or it would not meet the steps on its tape.

use faultlab_core::engine::Span;

/// The version of the tapes that are written now.
pub(super) const VERSION: u32 = 3;

/// What differs between the versions of tapes.
#[derive(Clone, Copy)]
pub(crate) struct Rules {
    /// A failing disk stopped the node, and a reset could overtake the bytes before it. The tape has no notes of the machine, and its
    /// plan had fewer kinds of faults.
    pub(crate) is_version_1: bool,
    /// A `kill` reset all connections, where Linux closes them.
    pub(crate) kill_resets: bool,
    /// The final check did not wait until TCP had resent what a fault held up.
    pub(crate) ignores_backoff: bool,
    /// A test that checked something could be cut off without `load_only`.
    pub(crate) allows_cut_off: bool,
    /// The default of `ready_within`.
    pub(crate) ready_within: Span,
}

impl Rules {
    pub(super) fn of(version: u32) -> Self {
        let is_old = version < 3;
        Self {
            is_version_1: version == 1,
            kill_resets: is_old,
            ignores_backoff: is_old,
            allows_cut_off: is_old,
            ready_within: Span::from_secs(if is_old { 10 } else { 60 }),
        }
    }
}
