//! A slab with generational keys, for values that come and go, such as requests.
//!
//! Each value gets a free place and a number that no earlier value had. A lookup takes constant time. The key of a removed value finds
//! nothing, even if its place is taken again.

use std::fmt;

/// The key of a value in a [`Slab`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SlabKey {
    /// The number of the value, counted from the first.
    pub number: u32,
    pub place: u32,
}

/// The number alone: the place means nothing to people.
impl fmt::Debug for SlabKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number.fmt(f)
    }
}

/// Values by their keys.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Slab<T> {
    places: Vec<(u32, Option<T>)>,
    free: Vec<u32>,
    /// The number of the last value.
    count: u32,
}

impl<T> Default for Slab<T> {
    fn default() -> Self {
        Self { places: Vec::new(), free: Vec::new(), count: 0 }
    }
}

impl<T> Slab<T> {
    /// Numbers the values that come from here on. An actor that restarts begins with another number than before, so that no key of its
    /// former self finds anything.
    pub fn count_from(&mut self, number: u32) {
        self.count = number;
    }

    /// Gives a value its place.
    pub fn add(&mut self, value: T) -> SlabKey {
        self.count = self.count.wrapping_add(1);
        let number = self.count;
        let place = match self.free.pop() {
            Some(place) => {
                self.places[place as usize] = (number, Some(value));
                place
            }
            None => {
                self.places.push((number, Some(value)));
                self.places.len() as u32 - 1
            }
        };
        SlabKey { number, place }
    }

    /// The value, if it is still there.
    pub fn get(&self, key: SlabKey) -> Option<&T> {
        let (number, value) = self.places.get(key.place as usize)?;
        value.as_ref().filter(|_| *number == key.number)
    }

    pub fn get_mut(&mut self, key: SlabKey) -> Option<&mut T> {
        let (number, value) = self.places.get_mut(key.place as usize)?;
        value.as_mut().filter(|_| *number == key.number)
    }

    /// Takes the value out of its place.
    pub fn take(&mut self, key: SlabKey) -> Option<T> {
        self.get(key)?;
        self.free.push(key.place);
        self.places[key.place as usize].1.take()
    }

    /// The key of what is in a place now.
    pub fn key_at(&self, place: u32) -> Option<SlabKey> {
        let (number, value) = self.places.get(place as usize)?;
        value.as_ref().map(|_| SlabKey { number: *number, place })
    }

    pub fn len(&self) -> usize {
        self.places.len() - self.free.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// All of them, by their places.
    pub fn iter(&self) -> impl Iterator<Item = (SlabKey, &T)> {
        let held = |(place, (number, value)): (usize, &'_ (u32, Option<T>))| {
            (value.is_some()).then_some(SlabKey { number: *number, place: place as u32 })
        };
        self.places.iter().enumerate().filter_map(held).filter_map(|key| Some((key, self.get(key)?)))
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (SlabKey, &mut T)> {
        let places = self.places.iter_mut().zip(0..);
        places.filter_map(|((number, value), place)| Some((SlabKey { number: *number, place }, value.as_mut()?)))
    }
}

impl<T: fmt::Debug> fmt::Debug for Slab<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}
