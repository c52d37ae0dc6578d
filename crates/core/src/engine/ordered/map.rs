//! A map in sorted chunks.

mod iter;
mod traits;

pub(super) use iter::Iter;

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::{Bound, RangeBounds};

/// How many entries a chunk has at most. Adding one moves at most so many.
const CHUNK: usize = 64;

/// A map in the order of its keys.
#[derive(Clone)]
pub struct OrderedMap<K, V> {
    /// Only a sole chunk may be empty. Many maps hold what is under way and are often empty, so they keep its memory.
    chunks: Vec<Vec<(K, V)>>,
    len: usize,
}

/// A chunk, and a place in it.
type Place = (usize, usize);

impl<K, V> OrderedMap<K, V> {
    pub const fn new() -> Self {
        Self { chunks: Vec::new(), len: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        self.chunks.truncate(1);
        self.chunks.iter_mut().for_each(Vec::clear);
        self.len = 0;
    }

    /// The entries, by their keys.
    pub fn iter(&self) -> Iter<'_, K, V> {
        let filled = if self.len == 0 { &[] } else { &self.chunks[..] };
        Iter { chunks: filled.iter(), front: [].iter(), back: [].iter() }
    }

    /// The keys in their order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// The entries, by their keys, to change their values.
    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (&K, &mut V)> {
        self.chunks.iter_mut().flatten().map(|(key, value)| (&*key, value))
    }

    /// The values, by their keys, to change them.
    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> {
        self.chunks.iter_mut().flatten().map(|(_, value)| value)
    }

    /// The values alone, by their keys.
    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }

    /// The keys alone, in their order.
    pub fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.into_iter().map(|(key, _)| key)
    }

    /// The entry with the least key.
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.chunks.first()?.first().map(|(key, value)| (key, value))
    }

    /// The entry with the greatest key.
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.chunks.last()?.last().map(|(key, value)| (key, value))
    }

    /// Takes out the entry with the least key.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (self.len > 0).then(|| self.take((0, 0)))
    }

    /// Takes out the entry with the least key, if this is true of the key.
    pub fn pop_first_if(&mut self, goes: impl FnOnce(&K) -> bool) -> Option<(K, V)> {
        self.first_key_value().is_some_and(|(key, _)| goes(key)).then(|| self.take((0, 0)))
    }

    /// Keeps only the entries of which this is true.
    pub fn retain(&mut self, mut stays: impl FnMut(&K, &mut V) -> bool) {
        let mut len = 0;
        self.chunks.retain_mut(|chunk| {
            chunk.retain_mut(|(key, value)| stays(key, value));
            len += chunk.len();
            !chunk.is_empty()
        });
        self.len = len;
    }

    /// The entry at a place. Indexing a slice needs no code for each type, unlike indexing a `Vec`.
    fn at(&self, (chunk, place): Place) -> &(K, V) {
        &self.chunks.as_slice()[chunk].as_slice()[place]
    }

    fn value_mut(&mut self, (chunk, place): Place) -> &mut V {
        &mut self.rows_mut(chunk).as_mut_slice()[place].1
    }

    fn rows_mut(&mut self, chunk: usize) -> &mut Vec<(K, V)> {
        &mut self.chunks.as_mut_slice()[chunk]
    }

    fn take(&mut self, (chunk, place): Place) -> (K, V) {
        self.len -= 1;
        let rows = self.rows_mut(chunk);
        let taken = rows.remove(place);
        if rows.is_empty() && self.len > 0 {
            self.chunks.remove(chunk);
        }
        taken
    }

    /// Adds an entry where it belongs, and returns where it lies then.
    fn put(&mut self, (mut chunk, mut place): Place, entry: (K, V)) -> Place {
        self.len += 1;
        if self.chunks.is_empty() {
            self.chunks.insert(0, Vec::with_capacity(1));
        } else if self.rows_mut(chunk).len() == CHUNK {
            // Keys often come in their order: then full chunks stay full.
            let half = if place == CHUNK { CHUNK } else { CHUNK / 2 };
            let upper = self.rows_mut(chunk).split_off(half);
            self.chunks.insert(chunk + 1, upper);
            if place > half || half == CHUNK {
                chunk += 1;
                place -= half;
            }
        }
        self.rows_mut(chunk).insert(place, entry);
        (chunk, place)
    }
}

impl<K: Ord, V> OrderedMap<K, V> {
    /// Where a key is, or else where it belongs. The searches are written out: those of the standard library would add a dozen functions
    /// for each type of entry.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Place, Place>
    where
        K: Borrow<Q>,
    {
        let chunks = self.chunks.as_slice();
        let mut chunk = 0;
        let Some(mut last) = chunks.len().checked_sub(1) else { return Err((0, 0)) };
        while chunk < last {
            let middle = (chunk + last) / 2;
            match chunks[middle].as_slice() {
                [.., (greatest, _)] if greatest.borrow().cmp(key).is_lt() => chunk = middle + 1,
                _ => last = middle,
            }
        }
        let rows = chunks[chunk].as_slice();
        let mut low = 0;
        let mut high = rows.len();
        while low < high {
            let middle = (low + high) / 2;
            match rows[middle].0.borrow().cmp(key) {
                Ordering::Less => low = middle + 1,
                Ordering::Equal => return Ok((chunk, middle)),
                Ordering::Greater => high = middle,
            }
        }
        Err((chunk, low))
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        Some(&self.at(self.find(key).ok()?).1)
    }

    /// The value of a key, to change it.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        Some(self.value_mut(self.find(key).ok()?))
    }

    /// A key as the map has it, and its value.
    pub fn get_key_value<Q: Ord + ?Sized>(&self, key: &Q) -> Option<(&K, &V)>
    where
        K: Borrow<Q>,
    {
        let (key, value) = self.at(self.find(key).ok()?);
        Some((key, value))
    }

    /// Whether a key has a value.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    /// Gives a key a value, and returns the one that it had.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok(place) => Some(std::mem::replace(self.value_mut(place), value)),
            Err(place) => {
                self.put(place, (key, value));
                None
            }
        }
    }

    /// Takes out the value of a key.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        Some(self.take(self.find(key).ok()?).1)
    }

    /// Takes out a key and its value.
    pub fn remove_entry<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<(K, V)>
    where
        K: Borrow<Q>,
    {
        Some(self.take(self.find(key).ok()?))
    }

    /// The entry of a key, whether it has a value or not.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        let place = self.find(&key);
        Entry { map: self, key, place }
    }

    /// The entries whose keys lie in a range.
    pub fn range<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        let ((from, first), (to, end)) = self.ends(&range);
        if (from, first) >= (to, end) {
            return Iter { chunks: [].iter(), front: [].iter(), back: [].iter() };
        }
        if from == to {
            return Iter { chunks: [].iter(), front: self.chunks[from][first..end].iter(), back: [].iter() };
        }
        let back = self.chunks.get(to).map_or([].iter(), |chunk| chunk[..end].iter());
        Iter { chunks: self.chunks[from + 1..to].iter(), front: self.chunks[from][first..].iter(), back }
    }

    /// The entries whose keys lie in a range, to change their values.
    pub fn range_mut<Q: Ord + ?Sized>(&mut self, range: impl RangeBounds<Q>) -> impl Iterator<Item = (&K, &mut V)>
    where
        K: Borrow<Q>,
    {
        let ((from, first), end) = self.ends(&range);
        let chunks = self.chunks.iter_mut().enumerate().skip(from);
        let rows = chunks.flat_map(|(chunk, rows)| rows.iter_mut().enumerate().map(move |(row, e)| ((chunk, row), e)));
        let inside = rows.skip(first).take_while(move |(place, _)| *place < end);
        inside.map(|(_, (key, value))| (&*key, value))
    }

    /// The places of the first entry in a range, and of the first behind it.
    fn ends<Q: Ord + ?Sized>(&self, range: &impl RangeBounds<Q>) -> (Place, Place)
    where
        K: Borrow<Q>,
    {
        let next = |(chunk, place): Place| (chunk, place + 1);
        let either = |found: Result<Place, Place>| found.unwrap_or_else(|place| place);
        let from = match range.start_bound() {
            Bound::Unbounded => (0, 0),
            Bound::Included(key) => either(self.find(key)),
            Bound::Excluded(key) => self.find(key).map_or_else(|place| place, next),
        };
        let to = match range.end_bound() {
            Bound::Unbounded => (self.chunks.len(), 0),
            Bound::Included(key) => self.find(key).map_or_else(|place| place, next),
            Bound::Excluded(key) => either(self.find(key)),
        };
        (from, to)
    }
}

/// The entry of a key, whether it has a value or not.
pub struct Entry<'a, K, V> {
    map: &'a mut OrderedMap<K, V>,
    key: K,
    place: Result<Place, Place>,
}

impl<'a, K, V> Entry<'a, K, V> {
    /// Its value, after this became its value if there was none.
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        let place = match self.place {
            Ok(place) => place,
            Err(place) => self.map.put(place, (self.key, value())),
        };
        self.map.value_mut(place)
    }

    /// Its value, after this became its value if there was none.
    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    /// Its value, after the default became its value if there was none.
    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }

    /// Changes its value, if there is one.
    pub fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if let Ok(place) = self.place {
            change(self.map.value_mut(place));
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::digest::Digest;
    use crate::engine::ordered::rng;
    use std::collections::BTreeMap;

    #[test]
    fn a_map_that_was_emptied_is_like_a_new_one() {
        let mut map = OrderedMap::from([(1, 'a')]);
        assert_eq!((map.remove(&1), map.pop_first()), (Some('a'), None));
        assert_eq!((map.first_key_value(), map.last_key_value(), map.get(&1)), (None, None, None));
        assert_eq!((map.iter().size_hint(), map.range(0..).count(), map.range_mut(..=1).count()), ((0, Some(0)), 0, 0));
        assert_eq!((&map, Digest::of(&map)), (&OrderedMap::new(), Digest::of(&BTreeMap::<u8, char>::new())));
        map.insert(2, 'b');
        assert!(map.into_iter().eq([(2, 'b')]));
    }

    #[test]
    fn a_map_does_what_the_standard_one_does() {
        let mut rng = rng(1);
        let (mut map, mut standard) = (OrderedMap::new(), BTreeMap::new());
        for step in 0..6_000_u64 {
            // It grows, and then it shrinks.
            let (key, doing) = (rng.below(700), rng.below(if step < 3_000 { 6 } else { 20 }));
            match doing {
                0..4 => assert_eq!(map.insert(key, step), standard.insert(key, step)),
                4 => *map.entry(key).or_insert(9) += 1,
                5 => assert_eq!(map.pop_first(), standard.pop_first()),
                _ => assert_eq!(map.remove(&key), standard.remove(&key)),
            }
            if doing == 4 {
                *standard.entry(key).or_insert(9) += 1;
            }
            assert_eq!((map.len(), map.get(&key)), (standard.len(), standard.get(&key)));
            if step % 50 == 0 {
                assert!(map.iter().eq(&standard) && map.iter().rev().eq(standard.iter().rev()));
                let (from, to) = (rng.below(700), rng.below(700));
                let (from, to) = (from.min(to), from.max(to));
                assert!(map.range(from..to).eq(standard.range(from..to)));
                assert!(map.range(from..=to).rev().eq(standard.range(from..=to).rev()));
                assert!(map.range_mut(from..).eq(standard.range_mut(from..)));
                assert_eq!((Digest::of(&map), format!("{map:?}")), (Digest::of(&standard), format!("{standard:?}")));
                map.retain(|key, _| key % 97 != from % 97);
                standard.retain(|key, _| key % 97 != from % 97);
                assert!(
                    map.clone().into_iter().eq(standard.clone()) && map.chunks.iter().all(|chunk| !chunk.is_empty())
                );
            }
        }
    }
}
