//! Revisions: settings that belong together, released under one number.

use std::fmt;
use std::sync::Arc;

/// The number of a revision. Numbers only grow, also when an older revision is released again.
///
/// A centre that is restored from a backup goes back to an older number. It then begins another history, and every number of that one is
/// larger than all of the history before.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Version {
    /// The history: 1 until the first restoration.
    pub history: u32,
    /// The number within it.
    pub revision: u64,
}

impl Version {
    /// The first of all.
    pub(crate) const FIRST: Self = Self { history: 1, revision: 1 };

    pub(crate) fn next(self) -> Self {
        Self { revision: self.revision + 1, ..self }
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.history {
            0 | 1 => write!(f, "r{}", self.revision),
            history => write!(f, "h{history}.r{}", self.revision),
        }
    }
}

impl fmt::Debug for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// What a value does to the instances that use it.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema,
)]
#[non_exhaustive]
pub enum Quality {
    /// It works.
    Good,
    /// It can be read, and an instance that uses it fails after a while.
    Harmful,
    /// It cannot be read.
    Malformed,
}

/// The value of one setting.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Value {
    /// The revision that set it. No two revisions set the same value.
    pub set_by: Version,
    /// What it does.
    pub quality: Quality,
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mark = ["", "!", "?"][self.quality as usize];
        write!(f, "{}{mark}", self.set_by)
    }
}

/// A revision: its number, and the value of every setting.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Release {
    pub version: Version,
    /// One value for each setting.
    pub values: Vec<Value>,
}

impl fmt::Debug for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?}", self.version, self.values)
    }
}

impl Release {
    /// The settings with which a service begins.
    pub(crate) fn first(keys: u32) -> Self {
        let version = Version::FIRST;
        Self { version, values: vec![Value { set_by: version, quality: Quality::Good }; keys as usize] }
    }

    /// The worst of its values.
    pub fn quality(&self) -> Quality {
        self.values.iter().map(|value| value.quality).max().unwrap_or(Quality::Good)
    }

    /// The next revision: two settings that belong together change, such as a host and its port. A new revision also replaces the bad values
    /// that are there.
    pub(crate) fn changed(&self, version: Version, quality: Quality) -> Self {
        let keys = self.values.len() as u64;
        let pair = [version.revision % keys, (version.revision + 1) % keys];
        let value = |(key, old): (usize, &Value)| match pair.contains(&(key as u64)) {
            true => Value { set_by: version, quality },
            false if old.quality != Quality::Good => Value { set_by: version, quality: Quality::Good },
            false => *old,
        };
        Self { version, values: self.values.iter().enumerate().map(value).collect() }
    }

    /// The same settings under another number.
    pub(crate) fn again(&self, version: Version) -> Self {
        Self { version, values: self.values.clone() }
    }

    /// The settings that differ from those of `before`, with their places.
    pub(crate) fn since(&self, before: &Self) -> Vec<(u32, Value)> {
        let pairs = self.values.iter().zip(&before.values).enumerate();
        pairs.filter(|(_, (new, old))| new != old).map(|(place, (new, _))| (place as u32, *new)).collect()
    }

    /// The next revision, as one who has this one and is told the changes sees it.
    pub(crate) fn with(&self, version: Version, changes: &[(u32, Value)]) -> Self {
        let mut next = self.again(version);
        for (place, value) in changes {
            next.values[*place as usize] = *value;
        }
        next
    }
}

/// What the centre keeps: its latest revisions, and how far the last one has been rolled out.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Book {
    /// The oldest first, and never empty.
    releases: Vec<Arc<Release>>,
    /// The stage that the latest has reached.
    stage: u32,
}

impl Book {
    pub(crate) fn new(release: Arc<Release>, stage: u32) -> Self {
        Self { releases: vec![release], stage }
    }

    /// Adds a revision, and forgets all but the last `keep`.
    pub(crate) fn add(&mut self, release: Arc<Release>, stage: u32, keep: u32) {
        self.releases.push(release);
        self.stage = stage;
        let surplus = self.releases.len().saturating_sub(keep as usize);
        self.releases.drain(..surplus);
    }

    pub(crate) fn advance(&mut self, stage: u32) {
        self.stage = stage;
    }

    pub fn latest(&self) -> &Arc<Release> {
        self.releases.last().expect("a book is never empty")
    }

    /// The one before it, which instances run that are not in its stage yet. The newest itself if there is no other.
    pub fn before(&self) -> &Arc<Release> {
        &self.releases[self.releases.len().saturating_sub(2)]
    }

    /// The oldest that is kept.
    pub fn oldest(&self) -> &Arc<Release> {
        &self.releases[0]
    }

    /// How many revisions it has.
    pub(crate) fn kept(&self) -> usize {
        self.releases.len()
    }

    /// Whether there is a revision to go back to.
    pub(crate) fn has_before(&self) -> bool {
        self.releases.len() > 1
    }

    /// The stage that the latest revision has reached.
    pub fn stage(&self) -> u32 {
        self.stage
    }

    /// The revision with this number, if it is kept.
    pub(crate) fn find(&self, version: Version) -> Option<&Arc<Release>> {
        self.releases.iter().rfind(|release| release.version == version)
    }

    /// Tells which of two books is newer.
    pub fn mark(&self) -> Mark {
        (self.latest().version, self.stage)
    }
}

/// How new a book is: its latest revision, and the stage that this has reached.
pub type Mark = (Version, u32);
