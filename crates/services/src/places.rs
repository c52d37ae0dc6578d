//! Places for things that come and go, such as requests: each gets a free place and a number that no earlier thing there had.
//!
//! Finding one takes a single look, however many there are. A ticket that has expired finds nothing, even if its place is taken again.

use std::fmt;

/// What finds a thing in its place.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket {
    /// The number of the thing, counted from the first.
    pub number: u32,
    /// Where it is.
    pub place: u32,
}

/// The number alone: the place means nothing to people.
impl fmt::Debug for Ticket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number.fmt(f)
    }
}

/// The places.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Places<T> {
    places: Vec<(u32, Option<T>)>,
    free: Vec<u32>,
    /// The number of the last thing.
    count: u32,
}

impl<T> Default for Places<T> {
    fn default() -> Self {
        Self { places: Vec::new(), free: Vec::new(), count: 0 }
    }
}

impl<T> Places<T> {
    /// Numbers the things that come from here on. An actor that restarts begins with another number than before, so that no ticket of its
    /// former self finds anything.
    pub fn count_from(&mut self, number: u32) {
        self.count = number;
    }

    /// Gives a thing its place.
    pub fn add(&mut self, thing: T) -> Ticket {
        self.count = self.count.wrapping_add(1);
        let number = self.count;
        let place = match self.free.pop() {
            Some(place) => {
                self.places[place as usize] = (number, Some(thing));
                place
            }
            None => {
                self.places.push((number, Some(thing)));
                self.places.len() as u32 - 1
            }
        };
        Ticket { number, place }
    }

    /// The thing, if it is still there.
    pub fn get(&self, ticket: Ticket) -> Option<&T> {
        let (number, thing) = self.places.get(ticket.place as usize)?;
        thing.as_ref().filter(|_| *number == ticket.number)
    }

    /// The same, to be changed.
    pub fn get_mut(&mut self, ticket: Ticket) -> Option<&mut T> {
        let (number, thing) = self.places.get_mut(ticket.place as usize)?;
        thing.as_mut().filter(|_| *number == ticket.number)
    }

    /// Takes the thing out of its place.
    pub fn take(&mut self, ticket: Ticket) -> Option<T> {
        self.get(ticket)?;
        self.free.push(ticket.place);
        self.places[ticket.place as usize].1.take()
    }

    /// The ticket of what is in a place now.
    pub fn ticket(&self, place: u32) -> Option<Ticket> {
        let (number, thing) = self.places.get(place as usize)?;
        thing.as_ref().map(|_| Ticket { number: *number, place })
    }

    /// How many things there are.
    pub fn len(&self) -> usize {
        self.places.len() - self.free.len()
    }

    /// Whether there is nothing.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// All of them, by their places.
    pub fn iter(&self) -> impl Iterator<Item = (Ticket, &T)> {
        let held = |(place, (number, thing)): (usize, &'_ (u32, Option<T>))| {
            (thing.is_some()).then_some(Ticket { number: *number, place: place as u32 })
        };
        self.places.iter().enumerate().filter_map(held).filter_map(|ticket| Some((ticket, self.get(ticket)?)))
    }
}

impl<T: fmt::Debug> fmt::Debug for Places<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}
