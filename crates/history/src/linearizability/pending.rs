//! The operations that a search has not placed, in the order of time.
//!
//! A search places operations one after the other and takes the last placement back when it leads nowhere. What may come
//! next is read off the front: every operation that began before the first end that is still to come. Operations that
//! never ended stand in a line of their own, because they need not be placed at all.

use super::bits::{Bits, Undo};
use super::line::Line;
use super::search::NEVER;

const SALT: u64 = 1 << 40;
const OPEN_SALT: u64 = 1 << 41;

/// What may be placed: an entry of the line of those that ended, which are even, or an open operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Choice {
    /// An operation that ended, by its entry in the line: twice its number.
    Ended(u32),
    /// An open operation, by its number.
    Open(u32),
}

/// The operations that have not been placed.
pub(super) struct Pending {
    /// The operations that ended and those that did not, by their places in the history.
    pub(super) ended: Vec<u32>,
    pub(super) open: Vec<u32>,
    /// When each of them began, and when the former ended.
    spans: Vec<(u32, u32)>,
    open_begins: Vec<u32>,
    line: Line,
    open_line: Line,
    placed: Bits,
    open_placed: Bits,
    /// How many that ended are not placed.
    pub(super) left: usize,
}

impl Pending {
    /// All of these operations, each with its place in the history, its beginning and its end, sorted by beginnings.
    pub(super) fn new(operations: impl Iterator<Item = (u32, u32, u32)>) -> Self {
        let (mut ended, mut spans, mut open, mut open_begins) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for (place, begin, end) in operations {
            if end == NEVER {
                open.push(place);
                open_begins.push(begin);
            } else {
                ended.push(place);
                spans.push((begin, end));
            }
        }
        let opens: Vec<u32> = (0..open.len() as u32).collect();
        Self {
            line: Line::new(&entries(&spans), 2 * ended.len() as u32),
            open_line: Line::new(&opens, opens.len() as u32),
            placed: Bits::new(ended.len(), SALT),
            open_placed: Bits::new(open.len(), OPEN_SALT),
            left: ended.len(),
            ended,
            open,
            spans,
            open_begins,
        }
    }

    /// The numbers of those that ended, by their ends.
    pub(super) fn ends(&self) -> Vec<u32> {
        ends(&self.spans)
    }

    /// The place of an operation in the history.
    #[inline]
    pub(super) fn place(&self, choice: Choice) -> u32 {
        match choice {
            Choice::Ended(entry) => self.ended[entry as usize / 2],
            Choice::Open(number) => self.open[number as usize],
        }
    }

    /// When an operation that ended began and ended.
    #[inline]
    pub(super) fn span(&self, number: u32) -> (u32, u32) {
        self.spans[number as usize]
    }

    /// The first entry of the line; an odd one is an end, behind which nothing may come next.
    #[inline]
    pub(super) fn first(&self) -> u32 {
        self.line.first()
    }

    /// The entry after this one, also if this one has just been placed.
    #[inline]
    pub(super) fn after(&self, entry: u32) -> u32 {
        self.line.after(entry)
    }

    /// The entry that stands for both ends of the line.
    pub(super) fn head(&self) -> u32 {
        self.line.head()
    }

    /// The number of the operation whose end comes first, if any is left.
    #[inline]
    pub(super) fn first_to_end(&self) -> Option<u32> {
        let mut entry = self.line.first();
        while entry.is_multiple_of(2) && entry != self.line.head() {
            entry = self.line.after(entry);
        }
        (entry != self.line.head()).then_some(entry / 2)
    }

    /// The first end that is to come; [`NEVER`] if there is none.
    #[inline]
    pub(super) fn first_end(&self) -> u32 {
        self.first_to_end().map_or(NEVER, |number| self.spans[number as usize].1)
    }

    /// The operations that ended and may come next.
    pub(super) fn ready(&self) -> impl Iterator<Item = u32> + '_ {
        let mut entry = self.line.first();
        std::iter::from_fn(move || {
            let found = entry;
            (found.is_multiple_of(2) && found != self.line.head()).then(|| {
                entry = self.line.after(entry);
                found
            })
        })
    }

    /// All operations that ended and are not placed.
    pub(super) fn unplaced(&self) -> impl Iterator<Item = Choice> + '_ {
        let entries = std::iter::successors(Some(self.line.first()), |entry| Some(self.line.after(*entry)));
        entries.take_while(|entry| *entry != self.line.head()).filter(|entry| entry % 2 == 0).map(Choice::Ended)
    }

    /// The first open operation that may come next, from `number` on.
    #[inline]
    pub(super) fn ready_open(&self, number: u32) -> Option<u32> {
        (number != self.open_line.head() && self.open_begins[number as usize] < self.first_end()).then_some(number)
    }

    pub(super) fn first_open(&self) -> u32 {
        self.open_line.first()
    }

    pub(super) fn after_open(&self, number: u32) -> u32 {
        self.open_line.after(number)
    }

    pub(super) fn is_placed(&self, number: u32) -> bool {
        self.placed.contains(number as usize)
    }

    pub(super) fn is_open_placed(&self, number: u32) -> bool {
        self.open_placed.contains(number as usize)
    }

    pub(super) fn put(&mut self, choice: Choice) -> Undo {
        match choice {
            Choice::Ended(entry) => {
                self.line.take_out(entry);
                self.line.take_out(entry + 1);
                self.left -= 1;
                self.placed.insert(entry as usize / 2, SALT)
            }
            Choice::Open(number) => {
                self.open_line.take_out(number);
                self.open_placed.insert(number as usize, OPEN_SALT)
            }
        }
    }

    /// Takes the last placement back.
    pub(super) fn take_back(&mut self, choice: Choice, undo: Undo) {
        match choice {
            Choice::Ended(entry) => {
                self.line.put_back(entry + 1);
                self.line.put_back(entry);
                self.placed.remove(entry as usize / 2, SALT, undo);
                self.left += 1;
            }
            Choice::Open(number) => {
                self.open_line.put_back(number);
                self.open_placed.remove(number as usize, OPEN_SALT, undo);
            }
        }
    }

    /// Writes down what has been placed, and returns a hash of it.
    #[inline]
    pub(super) fn write(&self, out: &mut Vec<u64>) -> u64 {
        self.placed.window(out);
        if !self.open.is_empty() {
            self.open_placed.window(out);
        }
        self.placed.hash() ^ self.open_placed.hash()
    }
}

/// The numbers of the operations by their ends.
fn ends(spans: &[(u32, u32)]) -> Vec<u32> {
    let mut ends: Vec<u32> = (0..spans.len() as u32).collect();
    ends.sort_unstable_by_key(|number| spans[*number as usize].1);
    ends
}

/// The beginnings `2i` and ends `2i + 1`, in the order of time. The beginnings are sorted already.
fn entries(spans: &[(u32, u32)]) -> Vec<u32> {
    let mut entries = Vec::with_capacity(2 * spans.len());
    let mut begun = 0;
    for number in ends(spans) {
        while spans.get(begun).is_some_and(|span| span.0 < spans[number as usize].1) {
            entries.push(2 * begun as u32);
            begun += 1;
        }
        entries.push(2 * number + 1);
    }
    entries
}
