//! What every subcommand may need: the patterns and files of the program, and the options that hold
//! for the whole command.

use crate::consent::Consent;
use crate::files::carried;
use crate::interrupt::Interrupt;
use crate::junit;
use faultlab_ops::book::search::Index;
use faultlab_render::text::{Dictionary, Locale};
use faultlab_scenario::study::Model;
use faultlab_scenario::{AnyPattern, Catalogue, Group};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// The names of files, and what they say.
pub type Texts = Vec<(String, &'static str)>;

/// What a program with the command was built from. The command receives the patterns, so that this
/// crate compiles beside them and not after them.
#[derive(Clone, Copy)]
pub struct Build {
    /// The patterns of Faultlab.
    pub groups: &'static [Group],
    /// The program's own patterns. One that has the name of a pattern of Faultlab takes its place.
    pub own: Option<&'static Catalogue>,
    /// Studies that belong to no single pattern.
    pub models: &'static [Model],
    /// The folder in which the package `faultlab` was compiled.
    pub source: &'static str,
    /// The files that the program carries.
    pub files: Embedded,
    /// Runs the lab with the words after `lab`, and returns its exit code.
    pub lab: fn(Vec<OsString>, Embedded) -> u8,
}

/// Functions that unpack the files within the program. Most commands need few of them.
#[derive(Clone, Copy)]
pub struct Embedded {
    /// Scenarios, by names such as `raft/leader_isolated.toml`. A file on disk comes first.
    pub scenarios: fn() -> Texts,
    /// The book's catalogue, by names such as `saga/page.toml`.
    pub book: fn() -> Texts,
    /// The gettext files of the Chinese edition.
    pub chinese: fn() -> Texts,
}

impl Embedded {
    /// Those of a program that carries no files.
    pub const NONE: Self = Self { scenarios: Vec::new, book: Vec::new, chinese: Vec::new };
}

#[derive(Clone)]
pub(crate) struct Context {
    pub(crate) build: Build,
    pub(crate) patterns: Vec<&'static dyn AnyPattern>,
    pub(crate) groups: Vec<Group>,
    /// The command as its user calls it.
    pub(crate) program: String,
    /// The values of `--set`. They hold for each scenario that the command reads.
    pub(crate) changes: Vec<String>,
    /// Whether `--force` allows results to replace files that the user wrote or edited.
    pub(crate) force: bool,
    pub(crate) consent: Shared<Consent>,
    pub(crate) interrupt: Arc<Interrupt>,
    /// Temporary files and the folders that were made for them, the oldest first. A signal removes them.
    pub(crate) pending: Shared<Vec<PathBuf>>,
    pub(crate) junit: Shared<Option<junit::Report>>,
    unpacked: Arc<Unpacked>,
}

/// State that several threads of a command change. It stays usable after a panic, since files must still be cleaned up.
#[derive(Default)]
pub(crate) struct Shared<T>(Arc<Mutex<T>>);

impl<T> Shared<T> {
    pub(crate) fn lock(&self) -> MutexGuard<'_, T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

#[derive(Default)]
struct Unpacked {
    scenarios: OnceLock<Texts>,
    book: OnceLock<Texts>,
    chinese: OnceLock<Texts>,
    index: OnceLock<Index>,
}

impl Context {
    pub(crate) fn new(build: Build, force: bool) -> Self {
        let own = build.own.unwrap_or_default();
        let own_group = build.own.map(|patterns| Group::new("own", "patterns of this program", patterns));
        let others = || build.groups.iter().chain([&faultlab_programs::GROUP]);
        let is_free = |pattern: &&&dyn AnyPattern| own.iter().all(|own| own.name() != pattern.name());
        let free = others().flat_map(|group| group.patterns).filter(is_free);
        let called = build.own.and_then(|_| std::env::args().next()).filter(|name| !name.is_empty());
        Self {
            build,
            patterns: own.iter().chain(free).copied().collect(),
            groups: own_group.into_iter().chain(others().copied()).collect(),
            program: called.unwrap_or_else(|| "faultlab".into()),
            changes: Vec::new(),
            force,
            consent: Shared::default(),
            interrupt: Arc::default(),
            pending: Shared::default(),
            junit: Shared::default(),
            unpacked: Arc::default(),
        }
    }

    pub(crate) fn with_changes(&self, changes: Vec<String>) -> Self {
        Self { changes, ..self.clone() }
    }

    pub(crate) fn pattern(&self, name: &str) -> Option<&'static dyn AnyPattern> {
        self.patterns.iter().copied().find(|pattern| pattern.name() == name)
    }

    /// Whether a pattern is the program's own, and not one of Faultlab.
    pub(crate) fn is_own(&self, name: &str) -> bool {
        self.build.own.unwrap_or_default().iter().any(|pattern| pattern.name() == name)
    }

    /// The scenarios that the program carries, in the order of their names.
    pub(crate) fn scenarios(&self) -> &Texts {
        self.unpacked.scenarios.get_or_init(|| {
            let mut scenarios = (self.build.files.scenarios)();
            scenarios.sort_unstable();
            scenarios
        })
    }

    pub(crate) fn book(&self) -> &Texts {
        self.unpacked.book.get_or_init(self.build.files.book)
    }

    pub(crate) fn chinese(&self) -> impl Iterator<Item = (&str, &str)> {
        self.unpacked.chinese.get_or_init(self.build.files.chinese).iter().map(|(name, text)| (&**name, *text))
    }

    pub(crate) fn dictionary(&self, locale: Locale) -> Dictionary {
        match locale {
            Locale::Chinese => Dictionary::read(self.chinese().map(|(_, text)| text)),
            _ => Dictionary::default(),
        }
    }

    pub(crate) fn index(&self) -> &Index {
        self.unpacked.index.get_or_init(|| {
            // An assistant may not start programs, so their scenarios are of no use to it.
            let runnable = self.scenarios().iter().filter(|(file, _)| !Path::new(file).starts_with(carried::PROGRAMS));
            Index::new(self.book(), &self.dictionary(Locale::Chinese), runnable, &self.patterns)
        })
    }
}
