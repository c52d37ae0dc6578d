//! The lines of a deal in one party's books.

use super::deal::Line;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

/// A list of lines that messages, log records and books all keep a copy of, so copies must be cheap. Most parties have a single
/// line, which is copied in place; several are shared.
///
/// It compares, hashes and prints like a slice of the same lines.
#[derive(Clone)]
pub struct Lines(Kept);

#[derive(Clone)]
enum Kept {
    One(Line),
    Several(Arc<[Line]>),
}

impl Deref for Lines {
    type Target = [Line];

    #[inline]
    fn deref(&self) -> &[Line] {
        match &self.0 {
            Kept::One(line) => std::slice::from_ref(line),
            Kept::Several(lines) => lines,
        }
    }
}

impl Default for Lines {
    fn default() -> Self {
        Self(Kept::Several([].into()))
    }
}

impl FromIterator<Line> for Lines {
    fn from_iter<I: IntoIterator<Item = Line>>(lines: I) -> Self {
        let mut lines = lines.into_iter();
        match (lines.next(), lines.next()) {
            (Some(line), None) => Self(Kept::One(line)),
            (first, second) => Self(Kept::Several(first.into_iter().chain(second).chain(lines).collect())),
        }
    }
}

impl<const N: usize> From<[Line; N]> for Lines {
    fn from(lines: [Line; N]) -> Self {
        lines.into_iter().collect()
    }
}

impl PartialEq for Lines {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl Eq for Lines {}

impl PartialOrd for Lines {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Lines {
    fn cmp(&self, other: &Self) -> Ordering {
        (**self).cmp(&**other)
    }
}

impl Hash for Lines {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (**self).hash(state);
    }
}

impl fmt::Debug for Lines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}
