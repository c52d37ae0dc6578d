//! Which instance of a service a caller asks next.
//!
//! A balancer decides with what its own client knows: how many of its requests are open at each instance, and how long
//! earlier ones took. What a choice is worth shows when 100 instances with one worker each are busy 90 % of the time. A
//! request then takes, in units of its work alone:
//!
//! | choice | time | why |
//! |---|--:|---|
//! | [`Random`](Choose::Random) | 10.0 | some instances get several requests at once, others none |
//! | [`RoundRobin`](Choose::RoundRobin) | 5.2 | requests are spread evenly, but their work is not |
//! | [`LeastOf(2)`](Choose::LeastOf) | 2.7 | a second look avoids the long queues |
//! | [`Least`](Choose::Least) | 1.06 | nearly always finds an idle instance |
//!
//! The more closely a balancer looks, the more it depends on fresh numbers. If all clients look at a board that is
//! refreshed only now and then ([`Balancer::with_board`]), `Least` sends all of them to the same few instances and
//! becomes worse than a random choice, while `LeastOf(2)` stays better.
//!
//! | product | choice |
//! |---|---|
//! | gRPC | `First` unless configured; `RoundRobin`; `LeastOf(2)` |
//! | Envoy, Istio | `RoundRobin`; `LeastOf(2)` |
//! | Linkerd, Finagle | `PeakEwma` |
//! | go-zero | `P2cEwma` |

mod board;
mod latency;
#[cfg(test)]
mod tests;

use board::Board;
use faultlab_core::actor::Choices;
use faultlab_core::engine::{LocalTime, Span};
use latency::Instance;

/// How a [`Balancer`] chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Choose {
    /// The first usable instance, as long as it is usable.
    First,
    /// Any instance.
    Random,
    /// One after the other, beginning anywhere: clients that start together must not all begin with the same one.
    RoundRobin,
    /// The one with the fewest open requests among so many that are drawn at random. Two are the "power of two
    /// choices". More draws than instances count as that many.
    LeastOf(u32),
    /// The one with the fewest open requests of all; any of them if there are several.
    Least,
    /// go-zero's choice of two: by latency, open requests and successes. An instance that was not asked for a second is
    /// asked once in any case, so that its numbers stay fresh.
    P2cEwma,
    /// Linkerd's choice of two: the lowest product of latency and open requests. A latency that rises counts at once;
    /// it is forgotten over ten seconds. Failures do not count, so an instance that fails quickly looks quick and
    /// attracts requests.
    PeakEwma,
}

/// Chooses among the instances of a service, and knows how many requests are open at each.
///
/// Each [`pick`](Self::pick) must be followed by one [`ended`](Self::ended), also for requests that time out: otherwise
/// the instance looks busy for ever.
///
/// ```
/// use faultlab_policy::calling::{Balancer, Choose};
/// use faultlab_policy::*;
///
/// let now = LocalTime::default();
/// let mut balancer = Balancer::new(Choose::Least, 3);
/// let usable = [0, 2]; // the instance 1 is not ready
/// let first = balancer.pick(now, &usable, &mut FirstChoice);
/// let second = balancer.pick(now, &usable, &mut FirstChoice);
/// assert_eq!((first, second), (0, 2));
///
/// balancer.ended(now, 2, Span::from_millis(5), true);
/// assert_eq!(balancer.open(2), 0);
/// assert_eq!(balancer.pick(now, &usable, &mut FirstChoice), 2);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Balancer {
    choose: Choose,
    /// Open requests of each instance.
    open: Vec<u32>,
    /// Whose turn it is, as a place in the list of usable instances.
    turn: u32,
    board: Option<Board>,
    /// What else is known of each instance; empty for choices that need no more.
    known: Vec<Instance>,
}

/// The turn of a balancer that has not picked yet.
const NOT_BEGUN: u32 = u32::MAX;

impl Balancer {
    /// A balancer for so many instances, none of which has an open request.
    pub fn new(choose: Choose, instances: usize) -> Self {
        let known = match choose {
            Choose::P2cEwma | Choose::PeakEwma => vec![Instance::new(choose == Choose::PeakEwma); instances],
            _ => Vec::new(),
        };
        Self { choose, open: vec![0; instances], turn: NOT_BEGUN, board: None, known }
    }

    /// Lets the balancer look at a copy of the numbers of open requests, which is refreshed when it is so old. This is
    /// how balancers behave whose numbers come from reports or from a shared store.
    pub fn with_board(self, refreshed_every: Span) -> Self {
        Self { board: Some(Board::new(refreshed_every)), ..self }
    }

    /// Picks one of `usable` and counts a request as open there.
    ///
    /// `usable` lists the numbers of the instances that may be asked, each once.
    ///
    /// # Panics
    /// If `usable` is empty, or names an instance that does not exist.
    #[inline]
    pub fn pick(&mut self, now: LocalTime, usable: &[u32], rng: &mut dyn Choices) -> usize {
        let instance = match self.choose {
            Choose::First => usable[0],
            Choose::Random => any(usable, rng),
            Choose::RoundRobin => self.next(usable, rng),
            Choose::LeastOf(draws) => least_of(draws, usable, board::read(&mut self.board, now, &self.open), rng),
            Choose::Least => least(usable, board::read(&mut self.board, now, &self.open), rng),
            Choose::P2cEwma | Choose::PeakEwma => {
                let open = board::read(&mut self.board, now, &self.open);
                latency::pick(self.choose == Choose::PeakEwma, &mut self.known, open, now, usable, rng)
            }
        } as usize;
        self.begin(instance);
        instance
    }

    /// Counts a request as open at an instance that the caller has chosen itself, as by a connection that it reuses. Round robin keeps
    /// its turn.
    ///
    /// # Panics
    /// If the instance does not exist.
    pub fn begin(&mut self, instance: usize) {
        self.open[instance] = self.open[instance].saturating_add(1);
    }

    /// Makes round robin pass over `instance` in its next pick from `usable`. Returns false for other balancers, whose callers leave the
    /// instance out of the list. For round robin that would shift the turn, and could starve another instance.
    pub fn pass_over(&mut self, usable: &[u32], instance: u32) -> bool {
        if self.choose != Choose::RoundRobin || self.turn == NOT_BEGUN {
            return false;
        }
        let turn = if (self.turn as usize) < usable.len() { self.turn } else { 0 };
        if usable.get(turn as usize) == Some(&instance) {
            self.turn = turn + 1;
        }
        true
    }

    /// A request to `instance` has ended: how long it took, and whether it succeeded.
    ///
    /// # Panics
    /// If the instance does not exist.
    #[inline]
    pub fn ended(&mut self, now: LocalTime, instance: usize, took: Span, ok: bool) {
        self.open[instance] = self.open[instance].saturating_sub(1);
        if let Some(known) = self.known.get_mut(instance) {
            known.observe(self.choose == Choose::PeakEwma, now, took, ok);
        }
    }

    /// How many requests are open at an instance.
    ///
    /// # Panics
    /// If the instance does not exist.
    pub fn open(&self, instance: usize) -> u32 {
        self.open[instance]
    }

    fn next(&mut self, usable: &[u32], rng: &mut dyn Choices) -> u32 {
        // A comparison in place of a division: this is the most frequent choice.
        let turn = match self.turn {
            turn if (turn as usize) < usable.len() => turn,
            NOT_BEGUN => rng.choose(usable.len() as u64) as u32,
            _ => 0,
        };
        self.turn = turn + 1;
        usable[turn as usize]
    }
}

#[inline]
fn any(usable: &[u32], rng: &mut dyn Choices) -> u32 {
    usable[rng.choose(usable.len() as u64) as usize]
}

/// The first drawn wins a tie, and which is drawn first is random.
#[inline]
fn least_of(draws: u32, usable: &[u32], open: &[u32], rng: &mut dyn Choices) -> u32 {
    let mut best = any(usable, rng);
    for _ in 1..draws.min(usable.len() as u32) {
        let other = any(usable, rng);
        if open[other as usize] < open[best as usize] {
            best = other;
        }
    }
    best
}

fn least(usable: &[u32], open: &[u32], rng: &mut dyn Choices) -> u32 {
    if usable.len() == open.len() {
        // All are usable: the numbers lie side by side, and the processor compares several at once.
        place_of_least(open.iter().copied(), rng) as u32
    } else {
        usable[place_of_least(usable.iter().map(|instance| open[*instance as usize]), rng)]
    }
}

/// The place of the lowest number; of several, any.
fn place_of_least(numbers: impl Iterator<Item = u32> + Clone, rng: &mut dyn Choices) -> usize {
    let lowest = numbers.clone().min().expect("at least one instance is usable");
    let ties: u32 = numbers.clone().map(|number| u32::from(number == lowest)).sum();
    let chosen = if ties == 1 { 0 } else { rng.choose(ties.into()) as usize };
    let mut places = numbers.enumerate().filter(|(_, number)| *number == lowest);
    places.nth(chosen).expect("as many as were counted").0
}
