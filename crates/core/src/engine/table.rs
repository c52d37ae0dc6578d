//! A map whose keys are consecutive numbers.
//!
//! A node numbers its transactions one after the other, and most lookups are for the latest. So a row is found by its distance
//! from the oldest that is kept, without the comparisons of a tree; rows removed at either end take no room. Numbers with
//! different upper halves (another client, another start) are in runs of their own, each as long as the distance between the
//! oldest and the latest of its rows.
//!
//! It compares, hashes and prints like a `OrderedMap` of the same rows.

use std::cmp::Ordering;
use std::collections::VecDeque;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;

/// A key that is a number.
pub trait Numbered: Copy {
    fn number(self) -> u64;
    fn numbered(number: u64) -> Self;
}

impl Numbered for u64 {
    fn number(self) -> u64 {
        self
    }

    fn numbered(number: u64) -> Self {
        number
    }
}

/// The map.
#[derive(Clone)]
pub struct Table<K, V> {
    /// In the order of their upper halves.
    runs: Vec<Run<V>>,
    len: usize,
    keys: PhantomData<K>,
}

/// Rows whose numbers have the same upper half.
#[derive(Clone)]
struct Run<V> {
    upper: u32,
    /// The lower half of the first row's number.
    first: u32,
    /// Begins and ends with a row, if there is any.
    rows: VecDeque<Option<V>>,
}

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        Self { runs: Vec::new(), len: 0, keys: PhantomData }
    }
}

/// A binary search in a list whose numbers are mostly at equal distances, as those of clients and accounts are: the first guess is
/// right then.
pub fn find_even<T>(list: &[T], number: u64, of: impl Fn(&T) -> u64) -> Result<usize, usize> {
    let guess = || {
        let (first, last) = (of(list.first()?), of(list.last()?));
        let (above, range) = (number.checked_sub(first)?, last.checked_sub(first)?);
        let place = above.saturating_mul(list.len() as u64 - 1).checked_div(range)? as usize;
        list.get(place).filter(|found| of(found) == number).map(|_| place)
    };
    guess().ok_or(()).or_else(|()| list.binary_search_by_key(&number, &of))
}

#[inline]
fn halves<K: Numbered>(key: K) -> (u32, u32) {
    ((key.number() >> 32) as u32, key.number() as u32)
}

/// The run with this upper half, or the place where it would be. Mostly there is only one, or the latest is meant.
#[inline]
fn run<V>(runs: &[Run<V>], upper: u32) -> Result<usize, usize> {
    match runs.last() {
        Some(last) if last.upper == upper => Ok(runs.len() - 1),
        _ => find_even(runs, upper.into(), |run| run.upper.into()),
    }
}

/// Room for the row of a key.
fn slot<K: Numbered, V>(runs: &mut Vec<Run<V>>, key: K) -> &mut Option<V> {
    let (upper, lower) = halves(key);
    let place = run(runs, upper).unwrap_or_else(|place| {
        runs.insert(place, Run { upper, first: lower, rows: VecDeque::new() });
        place
    });
    runs[place].slot(lower)
}

impl<V> Run<V> {
    #[inline]
    fn place(&self, lower: u32) -> usize {
        // What is before the first row is far behind the last.
        lower.wrapping_sub(self.first) as usize
    }

    /// Room for a row.
    fn slot(&mut self, lower: u32) -> &mut Option<V> {
        if self.rows.is_empty() {
            self.first = lower;
        }
        while lower < self.first {
            self.rows.push_front(None);
            self.first -= 1;
        }
        let place = self.place(lower);
        while place >= self.rows.len() {
            self.rows.push_back(None);
        }
        &mut self.rows[place]
    }

    fn remove(&mut self, lower: u32) -> Option<V> {
        let place = self.place(lower);
        let row = self.rows.get_mut(place)?.take()?;
        self.trim();
        Some(row)
    }

    /// Lets the run begin and end with a row again.
    fn trim(&mut self) {
        while let Some(None) = self.rows.front() {
            self.rows.pop_front();
            self.first = self.first.wrapping_add(1);
        }
        while let Some(None) = self.rows.back() {
            self.rows.pop_back();
        }
    }
}

impl<K: Numbered, V> Table<K, V> {
    /// The row of a key.
    pub fn get(&self, key: K) -> Option<&V> {
        let (upper, lower) = halves(key);
        let run = &self.runs[run(&self.runs, upper).ok()?];
        run.rows.get(run.place(lower))?.as_ref()
    }

    /// The row of a key, to change it.
    pub fn get_mut(&mut self, key: K) -> Option<&mut V> {
        let (upper, lower) = halves(key);
        let place = run(&self.runs, upper).ok()?;
        let run = &mut self.runs[place];
        let place = run.place(lower);
        run.rows.get_mut(place)?.as_mut()
    }

    /// Whether a key has a row.
    pub fn contains(&self, key: K) -> bool {
        self.get(key).is_some()
    }

    /// Writes the row of a key; gives back the one that was there.
    pub fn insert(&mut self, key: K, row: V) -> Option<V> {
        let before = slot(&mut self.runs, key).replace(row);
        self.len += usize::from(before.is_none());
        before
    }

    /// The row of a key, which is made if there is none.
    pub fn get_or_insert_with(&mut self, key: K, row: impl FnOnce() -> V) -> &mut V {
        slot(&mut self.runs, key).get_or_insert_with(|| {
            self.len += 1;
            row()
        })
    }

    /// Deletes the row of a key.
    pub fn remove(&mut self, key: K) -> Option<V> {
        let (upper, lower) = halves(key);
        let place = run(&self.runs, upper).ok()?;
        let row = self.runs[place].remove(lower)?;
        self.len -= 1;
        Some(row)
    }

    /// Deletes those rows whose keys are at least `from` and below `to` and that are to go.
    pub fn remove_if(&mut self, from: K, to: K, goes: impl Fn(K, &V) -> bool) {
        let ((upper, _), from, to) = (halves(from), from.number(), to.number());
        for run in self.runs.iter_mut().skip_while(|run| run.upper < upper) {
            let first = u64::from(run.upper) << 32 | u64::from(run.first);
            if first >= to {
                break;
            }
            let end = (to - first).min(run.rows.len() as u64) as usize;
            let begin = (from.saturating_sub(first) as usize).min(end);
            for (place, row) in run.rows.range_mut(begin..end).enumerate() {
                let key = K::numbered(first + (begin + place) as u64);
                if row.as_ref().is_some_and(|row| goes(key, row)) {
                    *row = None;
                    self.len -= 1;
                }
            }
            run.trim();
        }
    }

    /// How many rows there are.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The rows in the order of their keys.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (K, &V)> {
        self.runs.iter().flat_map(|run| run.rows_from(0))
    }
}

impl<V> Run<V> {
    /// The rows whose numbers have at least this lower half.
    fn rows_from<K: Numbered>(&self, lower: u32) -> impl DoubleEndedIterator<Item = (K, &V)> {
        let skipped = (lower.saturating_sub(self.first) as usize).min(self.rows.len());
        let first = (u64::from(self.upper) << 32 | u64::from(self.first)) + skipped as u64;
        let rows = self.rows.range(skipped..).enumerate();
        rows.filter_map(move |(place, row)| Some((K::numbered(first + place as u64), row.as_ref()?)))
    }
}

impl<K: Numbered + Ord, V: PartialEq> PartialEq for Table<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Numbered + Ord, V: Eq> Eq for Table<K, V> {}

impl<K: Numbered + Ord, V: Ord> PartialOrd for Table<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<K: Numbered + Ord, V: Ord> Ord for Table<K, V> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other.iter())
    }
}

impl<K: Numbered + Hash, V: Hash> Hash for Table<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.len);
        for row in self.iter() {
            row.hash(state);
        }
    }
}

impl<K: Numbered + fmt::Debug, V: fmt::Debug> fmt::Debug for Table<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::Table;
    use crate::engine::digest::Digest;
    use crate::engine::ordered::OrderedMap;
    use crate::engine::random::{Domain, Stream};

    /// Numbers as two clients give them, in any order.
    fn number(rng: &mut Stream) -> u64 {
        rng.below(2) << 40 | rng.below(12)
    }

    #[test]
    fn it_is_a_tree_map_to_whoever_looks() {
        let mut rng = Stream::new(7, Domain::Client, 0);
        let (mut table, mut tree) = (Table::<u64, u64>::default(), OrderedMap::new());
        for round in 0..2_000 {
            let key = number(&mut rng);
            match rng.below(4) {
                0 => assert_eq!(table.insert(key, round), tree.insert(key, round)),
                1 => assert_eq!(*table.get_or_insert_with(key, || round), *tree.entry(key).or_insert(round)),
                _ => assert_eq!(table.remove(key), tree.remove(&key)),
            }
            let key = number(&mut rng);
            assert_eq!((table.get(key), table.len()), (tree.get(&key), tree.len()));
            assert!(table.iter().eq(tree.iter().map(|(key, row)| (*key, row))));
            assert_eq!((format!("{table:?}"), Digest::of(&table)), (format!("{tree:?}"), Digest::of(&tree)));
        }
    }

    #[test]
    fn what_is_gone_leaves_no_trace() {
        let mut table = Table::<u64, u64>::default();
        table.insert(5, 0);
        table.insert(9, 0);
        table.remove(5);
        let mut other = Table::default();
        other.insert(9, 0);
        assert_eq!(table, other);
        table.remove(9);
        assert_eq!(table, Table::default());
    }
}
