//! Lists and sets that only grow: their reads tell the order.
//!
//! Of a list that nothing is taken from, every read is a beginning of the longest one. So the longest read says what was
//! appended first, second and so on, and what the list holds is said by a number: how many values that is. What no
//! read has seen came after everything that was seen.
//!
//! A set without removals grows as well. Sorted by size, each read contains the one before it, and what is new in it was
//! added between the two, in whatever order. For this every value must be added at most once.
//!
//! The object here allows exactly the orders that the model allows. If reads contradict each other, there is none.

use super::object::Object;
use super::search::Call;
use crate::history::Datum;
use crate::models::Model;
use crate::models::collection::{Access, Collection};
use faultlab_core::engine::ordered::OrderedMap;

/// What an operation does to the object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    /// Adds a value of this group.
    Put(u32),
    /// Sees this many values.
    Read(u32),
}

/// The group of values that no read has seen.
const UNSEEN: u32 = u32::MAX;

/// An object that only grows. Its state is how many values it holds, up to one more than were ever seen.
pub(super) struct Growing<'a, O> {
    calls: &'a [Call<'a, O>],
    actions: Vec<Action>,
    /// For each place in the longest read, the group of the value that stands there.
    order: Vec<u32>,
    /// How many values it holds at first.
    first: u32,
}

/// What the reads say.
pub(super) enum Reads<T> {
    /// They agree on this object.
    Agree(T),
    /// They contradict each other.
    Contradict,
}

impl<'a, O> Growing<'a, O> {
    /// The object behind these calls, if it is one that only grows.
    pub(super) fn new<M: Model<Op = O>>(model: &M, calls: &'a [Call<'a, O>]) -> Option<Reads<Self>> {
        let first = model.first_value();
        let first = first.items().unwrap_or_default();
        let accesses = calls.iter().map(|call| model.access(&call.op, call.seen)).collect::<Option<Vec<_>>>()?;
        let reads =
            accesses.iter().filter_map(|access| if let Access::Read(items) = access { Some(*items) } else { None });
        let mut reads: Vec<&[Datum]> = reads.chain([first]).collect();
        reads.sort_by_key(|items| items.len());
        let groups = match model.collection()? {
            Collection::List => Groups::of_list(&reads),
            Collection::Set if each_added_once(&accesses, first) => Groups::of_set(&reads),
            _ => return None,
        };
        let Some(Groups { order, of_value }) = groups.filter(|_| reads[0].len() == first.len()) else {
            return Some(Reads::Contradict);
        };
        let action = |access: &Access<'_>| match access {
            Access::Put(value) => Some(Action::Put(of_value.get(value).copied().unwrap_or(UNSEEN))),
            Access::Read(items) => Some(Action::Read(items.len() as u32)),
            _ => None,
        };
        let actions = accesses.iter().map(action).collect::<Option<Vec<_>>>()?;
        Some(Reads::Agree(Self { calls, actions, order, first: first.len() as u32 }))
    }
}

/// Whether a set is only added to and read, and each value comes once.
fn each_added_once(accesses: &[Access<'_>], first: &[Datum]) -> bool {
    let mut values: Vec<&Datum> = first.iter().collect();
    for access in accesses {
        match access {
            Access::Put(value) => values.push(value),
            Access::Read(_) => {}
            _ => return false,
        }
    }
    values.sort_unstable();
    values.windows(2).all(|pair| pair[0] != pair[1])
}

/// Which values came when.
struct Groups<'a> {
    order: Vec<u32>,
    of_value: OrderedMap<&'a Datum, u32>,
}

impl<'a> Groups<'a> {
    /// `None` if a read is no beginning of the next longer one.
    fn of_list(reads: &[&'a [Datum]]) -> Option<Self> {
        let longest = reads.last()?;
        if !reads.windows(2).all(|pair| pair[1].starts_with(pair[0])) {
            return None;
        }
        let mut of_value = OrderedMap::new();
        let mut group = |value| {
            let next = of_value.len() as u32;
            *of_value.entry(value).or_insert(next)
        };
        Some(Self { order: longest.iter().map(&mut group).collect(), of_value })
    }

    /// `None` if a read is not contained in the next larger one.
    fn of_set(reads: &[&'a [Datum]]) -> Option<Self> {
        let (mut order, mut of_value) = (Vec::new(), OrderedMap::new());
        for (group, read) in (0..).zip(reads) {
            let before = order.len();
            for value in *read {
                of_value.entry(value).or_insert_with(|| {
                    order.push(group);
                    group
                });
            }
            // As many as it has means that it has all of those before.
            if order.len() != read.len() || before > read.len() {
                return None;
            }
        }
        Some(Self { order, of_value })
    }
}

impl<O: Eq> Object for Growing<'_, O> {
    type State = u32;

    fn initial(&self) -> u32 {
        self.first
    }

    fn len(&self) -> u32 {
        self.calls.len() as u32
    }

    fn span(&self, place: u32) -> (u32, u32) {
        let call = &self.calls[place as usize];
        (call.begin, call.end)
    }

    fn step(&self, state: &u32, place: u32) -> Option<u32> {
        match self.actions[place as usize] {
            Action::Read(count) => (count == *state).then_some(count),
            Action::Put(group) => match self.order.get(*state as usize) {
                Some(next) => (*next == group).then_some(state + 1),
                // No answer shows what the object holds from here on.
                None => Some(self.order.len() as u32 + 1),
            },
        }
    }

    fn only_looks(&self, place: u32) -> bool {
        matches!(self.actions[place as usize], Action::Read(_))
    }

    fn alike(&self, one: u32, other: u32) -> bool {
        self.actions[one as usize] == self.actions[other as usize]
    }

    fn weight(&self, _: &u32) -> usize {
        0
    }
}
