//! The part of a pattern that a lesson leaves to its reader, in all its versions.
//!
//! A lesson's world is complete but for one trait. The reference, the mistakes and the reader's answer implement it. Which of them a run
//! has is a setting, `[config] version`, so the simulator is compiled once for all of them.

use crate::bridge::{self, Interface};
use crate::cases::Cases;
use faultlab_scenario::SettingProblem;
use std::sync::OnceLock;

/// The name of what the reader writes.
pub const YOURS: &str = "yours";

/// The name of the version that passes.
pub const REFERENCE: &str = "reference";

/// Which version an actor runs: a number, because actors are plain data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version(u8);

/// What is said of a wrong answer. `mistakes!` makes it.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Mistake {
    pub name: &'static str,
    /// What it does wrong, without a subject: *never refills the bucket*.
    pub about: &'static str,
    /// The first case that refuses it; none if only a run does.
    pub case: Option<&'static str>,
    /// A check with runs that it fails, and the property or bound that breaks there.
    pub fails: Option<(&'static str, &'static str)>,
    /// The advice that is shown at once; none if that of another mistake fits.
    pub look: Option<&'static str>,
    /// A question, a pointer, and the approach.
    pub hints: &'static [&'static str],
}

/// All versions of a part; `T` is the lesson's trait. `exercise!` makes it.
pub struct Part<T: ?Sized + 'static> {
    pub(crate) interface: &'static Interface,
    pub(crate) reference: &'static T,
    pub(crate) mistakes: &'static [(Mistake, &'static T)],
    pub(crate) cases: fn(&T, &mut Cases<'_>),
    pub(crate) generated: fn(&T, &mut Cases<'_>),
    /// The reader's answer in Rust.
    pub(crate) installed: OnceLock<&'static T>,
    /// Passes calls to the reader's answer in another language.
    pub(crate) foreign: &'static T,
}

impl<T: ?Sized + Sync> Part<T> {
    /// Brings the reader's version in Rust.
    ///
    /// # Panics
    /// If there is one already.
    pub fn install(&self, yours: &'static T) {
        assert!(self.installed.set(yours).is_ok(), "a program answers its lesson once");
    }

    /// What a version does.
    pub fn get(&self, version: Version) -> &'static T {
        match version.0 {
            0 => self.installed.get().copied().unwrap_or(self.foreign),
            1 => self.reference,
            number => self.mistakes[usize::from(number) - 2].1,
        }
    }

    /// The version of this name; `None` if there is none.
    pub fn version(&self, name: &str) -> Option<Version> {
        if name == YOURS {
            return (self.installed.get().is_some() || bridge::is_connected(self.interface)).then_some(Version(0));
        }
        self.names().iter().position(|known| *known == name).map(|place| Version(place as u8 + 1))
    }

    /// What is wrong with the name of a version in a scenario.
    pub(crate) fn problems(&self, name: &str) -> Vec<SettingProblem> {
        if self.version(name).is_some() { Vec::new() } else { vec![unknown_version(name, &self.names())] }
    }

    /// The version of a name that has no [problems](Self::problems).
    pub(crate) fn checked(&self, name: &str) -> Version {
        self.version(name).expect("settings are checked before they are used")
    }
}

/// The problem of a scenario whose version is none of the known ones.
pub(crate) fn unknown_version(name: &str, known: &[&str]) -> SettingProblem {
    let help = format!("choose one of {}", known.join(", "));
    SettingProblem::config("version", format!("there is no version `{name}`"), help)
}

/// A part, whatever its trait is.
pub trait AnyPart: Sync {
    /// Its constants, types and functions.
    fn interface(&self) -> &'static Interface;

    /// The wrong answers that the lesson knows.
    fn mistakes(&self) -> Vec<Mistake>;

    /// The version of this name; `None` if there is none.
    fn find(&self, name: &str) -> Option<Version>;

    /// Tries a version with the lesson's cases.
    fn try_cases(&self, version: Version, cases: &mut Cases<'_>);

    /// The names of the versions that need no reader.
    fn names(&self) -> Vec<&'static str> {
        [REFERENCE].into_iter().chain(self.mistakes().iter().map(|mistake| mistake.name)).collect()
    }
}

impl<T: ?Sized + Sync> AnyPart for Part<T> {
    fn interface(&self) -> &'static Interface {
        self.interface
    }

    fn mistakes(&self) -> Vec<Mistake> {
        self.mistakes.iter().map(|(mistake, _)| *mistake).collect()
    }

    fn find(&self, name: &str) -> Option<Version> {
        self.version(name)
    }

    fn try_cases(&self, version: Version, cases: &mut Cases<'_>) {
        (self.cases)(self.get(version), cases);
        (self.generated)(self.get(version), cases);
    }
}
