//! What nodes count.

/// A counter of a run, which nodes add to with [`Context::count`](super::Context::count).
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Counter {
    /// Its name in `[expect]` and in the summary.
    pub name: &'static str,
    /// What it counts.
    pub about: &'static str,
}

impl Counter {
    /// A counter. As a constant it is named in one place, so that no name can be misspelt.
    pub const fn new(name: &'static str, about: &'static str) -> Self {
        Self { name, about }
    }
}
