//! A cache that protects what lies behind it.
//!
//! A cache that answers 99 of 100 requests hides from a database what would happen without it: a hundred times the load. Four things can
//! bring that about for a moment, and each has a remedy here:
//!
//! | what happens | remedy |
//! |---|---|
//! | many entries were stored together and expire together | lifetimes differ by chance, [`with_jitter`](Cache::with_jitter) |
//! | a popular entry expires, and all who want it ask for it | one fetch for all of them: the others [`Wait`](Found::Wait) |
//! | a fetch is slow | the old value is good enough for a while, [`with_stale`](Cache::with_stale) |
//! | requests ask for what does not exist | that is stored too, for a minute |
//!
//! The cache fetches nothing itself. It says when to do so, and keeps the requests that wait for the answer.
//!
//! ```
//! use faultlab_policy::FirstChoice;
//! use faultlab_policy::{LocalTime, Share, Span};
//! use faultlab_policy::serving::{Cache, Found};
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut cache = Cache::new(1_000, Span::from_secs(60)).with_jitter(Share::NEVER).with_stale(Span::from_secs(10));
//! // Two requests want the same, and one fetch serves both.
//! assert_eq!(cache.get(at(0), &"tea", 1), Found::Fetch);
//! assert_eq!(cache.get(at(0), &"tea", 2), Found::Wait);
//! assert_eq!(cache.fetched(at(1), "tea", Some(350), &mut FirstChoice), [1, 2]);
//! assert_eq!(cache.get(at(60), &"tea", 3), Found::Value(&350));
//! // It has expired. The old value is still served, while one request fetches a new one.
//! assert_eq!(cache.get(at(61), &"tea", 4), Found::Refresh(&350));
//! assert_eq!(cache.get(at(61), &"tea", 5), Found::Value(&350));
//! ```

use faultlab_core::actor::Choices;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, Share, Span};

/// What a cache says to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Found<'a, V> {
    /// Answer with this.
    Value(&'a V),
    /// Answer that there is no such thing.
    Absent,
    /// Answer with this, which is old, and fetch it anew.
    Refresh(&'a V),
    /// Fetch it. The request waits until [`Cache::fetched`] or [`Cache::failed`] returns it.
    Fetch,
    /// It is being fetched for another request. This one waits as well.
    Wait,
}

/// Values of type `V` by keys of type `K`, and the requests `W` that wait for them.
///
/// By default an entry's lifetime differs by 5 % at most, and what does not exist is remembered for a minute, as in go-zero; old values
/// are not served. If the clock is set back, entries live longer by as much; [`clear`](Self::clear) the cache if that matters.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Cache<K, V, W> {
    room: usize,
    lifetime: Span,
    jitter: Share,
    stale: Span,
    absent: Span,
    entries: OrderedMap<K, Entry<V>>,
    /// The keys of all entries by when they end, so that the cache finds the one to give up.
    ends: OrderedSet<(LocalTime, K)>,
    /// What is being fetched, and who waits for it.
    fetches: OrderedMap<K, Vec<W>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Entry<V> {
    value: Option<V>,
    fresh_until: LocalTime,
    ends: LocalTime,
}

impl<K: Ord + Clone, V, W> Cache<K, V, W> {
    /// An empty cache with `room` for so many entries, which live for about a `lifetime`. If it is full, the entry that ends first makes
    /// room.
    pub fn new(room: usize, lifetime: Span) -> Self {
        Self {
            room,
            lifetime,
            jitter: Share::from_ppm(50_000),
            stale: Span::ZERO,
            absent: Span::from_secs(60),
            entries: OrderedMap::new(),
            ends: OrderedSet::new(),
            fetches: OrderedMap::new(),
        }
    }

    /// Lets lifetimes differ by up to this share, longer or shorter.
    #[must_use]
    pub fn with_jitter(self, jitter: Share) -> Self {
        Self { jitter, ..self }
    }

    /// Serves values for so long after they have expired, while they are fetched anew.
    #[must_use]
    pub fn with_stale(self, stale: Span) -> Self {
        Self { stale, ..self }
    }

    /// Looks for what `request` wants.
    pub fn get(&mut self, now: LocalTime, key: &K, request: W) -> Found<'_, V> {
        let fetching = self.fetches.get_mut(key);
        match self.entries.get(key).filter(|entry| now < entry.ends) {
            Some(Entry { value: None, .. }) => Found::Absent,
            Some(Entry { value: Some(value), fresh_until, .. }) if now < *fresh_until || fetching.is_some() => {
                Found::Value(value)
            }
            Some(Entry { value: Some(value), .. }) => {
                self.fetches.insert(key.clone(), Vec::new());
                Found::Refresh(value)
            }
            None => match fetching {
                Some(waiting) => {
                    waiting.push(request);
                    Found::Wait
                }
                None => {
                    self.fetches.insert(key.clone(), vec![request]);
                    Found::Fetch
                }
            },
        }
    }

    /// A fetch has ended with a value, or with the news that there is none. Returns the requests that wait for it.
    pub fn fetched(&mut self, now: LocalTime, key: K, value: Option<V>, rng: &mut dyn Choices) -> Vec<W> {
        let waiting = self.failed(&key);
        let (lifetime, stale) = if value.is_some() { (self.lifetime, self.stale) } else { (self.absent, Span::ZERO) };
        let fresh_until = now + self.vary(lifetime, rng);
        let ends = fresh_until + stale;
        if let Some(old) = self.entries.insert(key.clone(), Entry { value, fresh_until, ends }) {
            self.ends.remove(&(old.ends, key.clone()));
        }
        self.ends.insert((ends, key));
        while self.entries.len() > self.room {
            let Some((_, first)) = self.ends.pop_first() else { break };
            self.entries.remove(&first);
        }
        waiting
    }

    /// A fetch has failed. Returns the requests that wait for it; the next one that comes fetches again.
    pub fn failed(&mut self, key: &K) -> Vec<W> {
        self.fetches.remove(key).unwrap_or_default()
    }

    /// Lets an entry expire earlier by this time, as if it were so much older.
    pub fn age(&mut self, key: &K, by: Span) {
        let Some(entry) = self.entries.get_mut(key) else { return };
        self.ends.remove(&(entry.ends, key.clone()));
        for time in [&mut entry.fresh_until, &mut entry.ends] {
            *time = LocalTime::default() + Span::from_nanos(time.as_nanos().saturating_sub(by.as_nanos()));
        }
        self.ends.insert((entry.ends, key.clone()));
    }

    /// Forgets an entry, because it has changed. A fetch under way goes on.
    pub fn forget(&mut self, key: &K) {
        if let Some((key, entry)) = self.entries.remove_entry(key) {
            self.ends.remove(&(entry.ends, key));
        }
    }

    /// Forgets all entries. Fetches under way go on.
    pub fn clear(&mut self) {
        self.entries.clear();
        self.ends.clear();
    }

    /// Whether it has an entry for a key, even an expired one, or is fetching one.
    pub fn knows(&self, key: &K) -> bool {
        self.entries.contains_key(key) || self.fetches.contains_key(key)
    }

    /// How many entries there are, expired ones included.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether there is no entry.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// A length of time that differs from `span` by the jitter at most.
    fn vary(&self, span: Span, rng: &mut dyn Choices) -> Span {
        let most = (u128::from(span.as_nanos()) * u128::from(self.jitter.as_ppm()) / 1_000_000) as u64;
        if most == 0 {
            return span;
        }
        span - Span::from_nanos(most) + Span::from_nanos(rng.choose(most.saturating_mul(2).saturating_add(1)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::actor::FirstChoice;
    use faultlab_core::engine::random::{Domain, Stream};

    fn at(secs: u64) -> LocalTime {
        LocalTime::default() + Span::from_secs(secs)
    }

    /// 10,000 entries that were stored together expire over a tenth of their lifetime, at about 100 a second.
    #[test]
    fn entries_that_were_stored_together_expire_one_by_one() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let mut cache: Cache<u32, (), ()> = Cache::new(10_000, Span::from_secs(1_000));
        for key in 0..10_000 {
            cache.fetched(at(0), key, Some(()), &mut rng);
        }
        let mut expired = [0; 1_100];
        for entry in cache.entries.values() {
            expired[(entry.ends.as_nanos() / 1_000_000_000) as usize] += 1;
        }
        assert_eq!(expired[950..=1_050].iter().sum::<u32>(), 10_000);
        assert!(expired.iter().max() < Some(&140), "{expired:?}");
    }

    #[test]
    fn many_misses_are_one_fetch_and_a_failure_lets_the_next_one_try() {
        let mut cache: Cache<char, u8, u32> = Cache::new(10, Span::from_secs(60));
        let fetches = (0..100).filter(|request| cache.get(at(0), &'a', *request) == Found::Fetch).count();
        assert_eq!(fetches, 1);
        assert_eq!(cache.failed(&'a'), (0..100).collect::<Vec<_>>());
        assert_eq!(cache.get(at(0), &'a', 100), Found::Fetch);
    }

    #[test]
    fn what_does_not_exist_is_remembered_too() {
        let mut cache: Cache<char, u8, u32> = Cache::new(10, Span::from_secs(600)).with_jitter(Share::NEVER);
        assert_eq!(cache.get(at(0), &'a', 1), Found::Fetch);
        assert_eq!(cache.fetched(at(0), 'a', None, &mut FirstChoice), [1]);
        assert_eq!(cache.get(at(59), &'a', 2), Found::Absent);
        assert_eq!(cache.get(at(60), &'a', 3), Found::Fetch);
    }

    #[test]
    fn the_entry_that_ends_first_makes_room() {
        let mut cache: Cache<char, u8, u32> = Cache::new(2, Span::from_secs(60));
        for (secs, key) in [(2, 'a'), (1, 'b'), (9, 'a'), (12, 'c')] {
            cache.fetched(at(secs), key, Some(1), &mut FirstChoice);
        }
        assert_eq!(cache.entries.keys().collect::<String>(), "ac");
        assert_eq!(cache.ends.len(), 2);
        cache.forget(&'a');
        assert_eq!((cache.len(), cache.ends.len()), (1, 1));
    }
}
