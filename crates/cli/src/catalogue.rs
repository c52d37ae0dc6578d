//! The patterns that the command knows: those of Faultlab, and before them those of a program that [has the command](super::main_with).

use crate::patterns::{self, Group, programs};
use crate::scenario::AnyPattern;
use std::sync::OnceLock;

struct Known {
    patterns: Vec<&'static dyn AnyPattern>,
    groups: Vec<Group>,
    has_own: bool,
}

static KNOWN: OnceLock<Known> = OnceLock::new();

/// The command runs once in a process, so the first call decides.
fn known(own: Option<&'static [&'static dyn AnyPattern]>) -> &'static Known {
    KNOWN.get_or_init(|| {
        let group = own.map(|patterns| Group { name: "own", about: "patterns of this program", patterns });
        let others = patterns::GROUPS.iter().chain([&programs::GROUP]).map(|group| Group { ..*group });
        let (has_own, own) = (own.is_some(), own.unwrap_or_default());
        let is_free = |pattern: &&&dyn AnyPattern| own.iter().all(|own| own.name() != pattern.name());
        let free = patterns::ALL.iter().chain(programs::GROUP.patterns).filter(is_free);
        Known {
            patterns: own.iter().chain(free).copied().collect(),
            groups: group.into_iter().chain(others).collect(),
            has_own,
        }
    })
}

/// Adds a program's patterns. One that has the name of a pattern here takes its place.
pub(super) fn add(own: &'static [&'static dyn AnyPattern]) {
    known(Some(own));
}

/// Every pattern.
pub(super) fn all() -> &'static [&'static dyn AnyPattern] {
    &known(None).patterns
}

/// Every pattern by its group.
pub(super) fn groups() -> &'static [Group] {
    &known(None).groups
}

/// The command as its user calls it.
pub(super) fn program() -> String {
    let called = || std::env::args().next().filter(|name| !name.is_empty());
    called().filter(|_| known(None).has_own).unwrap_or_else(|| "faultlab".into())
}
