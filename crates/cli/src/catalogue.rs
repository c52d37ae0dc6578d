//! The patterns that the command knows. It receives them, so that this crate compiles beside the patterns and not after them.

use faultlab_scenario::{AnyPattern, Catalogue, Group};
use faultlab_search::explore::mix::Mix;
use std::ffi::OsString;
use std::sync::OnceLock;

/// The names of files, and what they say.
pub type Texts = Vec<(String, &'static str)>;

/// What a program with the command was built from.
#[derive(Clone, Copy)]
pub struct Build {
    /// The patterns of Faultlab.
    pub groups: &'static [Group],
    /// The program's own patterns. One that has the name of a pattern of Faultlab takes its place.
    pub own: Option<&'static Catalogue>,
    /// The folder in which the package `faultlab` was compiled.
    pub source: &'static str,
    /// Unpacks the files of the book's catalogue, by names such as `saga/page.toml`. Few commands need them.
    pub book: fn() -> Texts,
    /// Unpacks the Chinese translations.
    pub chinese: fn() -> Texts,
    /// Runs the lab with the words after `lab`, and returns its exit code.
    pub lab: fn(Vec<OsString>) -> u8,
}

struct Known {
    build: Build,
    patterns: Vec<&'static dyn AnyPattern>,
    groups: Vec<Group>,
}

static KNOWN: OnceLock<Known> = OnceLock::new();

/// The command runs once in a process, so the first call decides.
pub(super) fn set(build: Build) {
    KNOWN.get_or_init(|| {
        let own = build.own.unwrap_or_default();
        let own_group = build.own.map(|patterns| Group::new("own", "patterns of this program", patterns));
        let others = || build.groups.iter().chain([&faultlab_programs::GROUP]);
        let is_free = |pattern: &&&dyn AnyPattern| own.iter().all(|own| own.name() != pattern.name());
        let free = others().flat_map(|group| group.patterns).filter(is_free);
        Known {
            build,
            patterns: own.iter().chain(free).copied().collect(),
            groups: own_group.into_iter().chain(others().copied()).collect(),
        }
    });
}

fn known() -> &'static Known {
    KNOWN.get().expect("`main` has set the catalogue")
}

/// What the program was built from.
pub(super) fn build() -> Build {
    known().build
}

/// The files of the book's catalogue.
pub(super) fn book() -> &'static Texts {
    static BOOK: OnceLock<Texts> = OnceLock::new();
    BOOK.get_or_init(build().book)
}

/// The texts of the gettext files that the program carries.
pub fn chinese() -> impl Iterator<Item = &'static str> {
    chinese_files().map(|(_, text)| text)
}

/// The same with their paths.
pub(super) fn chinese_files() -> impl Iterator<Item = (&'static str, &'static str)> {
    static CHINESE: OnceLock<Texts> = OnceLock::new();
    CHINESE
        .get_or_init(build().chinese)
        .iter()
        .filter(|(name, _)| name.ends_with(".po"))
        .map(|(name, text)| (&**name, *text))
}

/// Every pattern.
pub(super) fn all() -> &'static Catalogue {
    &known().patterns
}

/// The pattern of this name.
pub(super) fn named(name: &str) -> Option<&'static dyn AnyPattern> {
    all().iter().copied().find(|pattern| pattern.name() == name)
}

/// The mix with which the pattern of this name is swept.
pub(super) fn mix(name: &str) -> Mix {
    named(name).map_or_else(Mix::default, Mix::of)
}

/// Whether a pattern is the program's own, and not one of Faultlab.
pub(super) fn is_own(name: &str) -> bool {
    build().own.unwrap_or_default().iter().any(|pattern| pattern.name() == name)
}

/// Every pattern by its group.
pub(super) fn groups() -> &'static [Group] {
    &known().groups
}

/// The command as its user calls it.
pub(super) fn program() -> String {
    let called = || std::env::args().next().filter(|name| !name.is_empty());
    called().filter(|_| build().own.is_some()).unwrap_or_else(|| "faultlab".into())
}
