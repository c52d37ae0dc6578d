//! In which order the messages of a drawn plan come: as their latencies have it, or by priorities.

use crate::faults::spread::log_uniform;
use crate::tables::order::{OrderTable, Rule};
use faultlab_core::engine::network::order::DEEPEST;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use std::fmt;
use std::str::FromStr;

/// Which orders of messages the plans of a sweep have, by shares: `random`, `pct`, `pct:3`, `pos`, or several as in
/// `random=60,pct=40`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Orders {
    /// Of plans in which messages come as independent latencies have it, of those by PCT, of those by POS.
    shares: [u32; 3],
    /// The depth of PCT; drawn if `None`.
    depth: Option<u32>,
}

/// In the order of the shares.
const WORDS: [&str; 3] = ["random", "pct", "pos"];

impl Default for Orders {
    fn default() -> Self {
        Self { shares: [1, 0, 0], depth: None }
    }
}

impl Orders {
    /// The order of one plan, whose shortest timeout is `patience`.
    pub(super) fn draw(&self, patience: Span, rng: &mut Stream) -> Option<OrderTable> {
        let mut place = rng.below(self.shares.iter().map(|share| u64::from(*share)).sum());
        let rule = self.shares.iter().position(|share| match place.checked_sub(u64::from(*share)) {
            None => true,
            Some(rest) => {
                place = rest;
                false
            }
        });
        // At most a third of the shortest timeout, so that two messages and the answer between them fit into it.
        let part = |parts: u64| Span::from_nanos((patience.as_nanos() / parts).max(1));
        let within = log_uniform(SpanRange::new(part(30), part(3)), rng);
        match rule {
            Some(1) => {
                let depth = 2 + rng.below(4) as u32;
                let every = log_uniform(EVERY, rng);
                Some(OrderTable { by: Rule::Pct, within, depth: Some(self.depth.unwrap_or(depth)), every: Some(every) })
            }
            Some(2) => Some(OrderTable { by: Rule::Pos, within, depth: None, every: None }),
            _ => None,
        }
    }
}

/// How long priorities last: from a few messages to many elections.
const EVERY: SpanRange = SpanRange { min: Span::from_millis(20), max: Span::from_secs(2) };

/// As it is written in `--order`.
impl fmt::Display for Orders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = |place: usize| match self.depth.filter(|_| WORDS[place] == "pct") {
            Some(depth) => format!("pct:{depth}"),
            None => WORDS[place].to_owned(),
        };
        let given: Vec<usize> = (0..WORDS.len()).filter(|place| self.shares[*place] > 0).collect();
        if let [only] = given[..] {
            return f.write_str(&word(only));
        }
        let parts: Vec<String> =
            given.iter().map(|place| format!("{}={}", word(*place), self.shares[*place])).collect();
        f.write_str(&parts.join(","))
    }
}

/// The place of a word among the shares, and the depth that it names.
fn rule(word: &str) -> Result<(usize, Option<u32>), String> {
    let (name, depth) = word.split_once(':').map_or((word, None), |(name, depth)| (name, Some(depth)));
    let place = WORDS.iter().position(|known| *known == name);
    let place = place.ok_or_else(|| format!("`{word}` is no order: expected random, pct, pct:DEPTH or pos"))?;
    let Some(depth) = depth else { return Ok((place, None)) };
    if name != "pct" {
        return Err(format!("`{name}` has no depth: only pct has, as in pct:3"));
    }
    let depth = depth.parse().ok().filter(|depth| (1..=DEEPEST).contains(depth));
    depth.map(|depth| (place, Some(depth))).ok_or_else(|| format!("a depth is a whole number from 1 to {DEEPEST}"))
}

impl FromStr for Orders {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut orders = Self { shares: [0; WORDS.len()], depth: None };
        if !text.contains('=') {
            let (place, depth) = rule(text.trim())
                .map_err(|expected| format!("{expected}, or shares of several as in random=60,pct:3=40"))?;
            orders.shares[place] = 1;
            orders.depth = depth;
            return Ok(orders);
        }
        let mut named = [false; WORDS.len()];
        for part in text.split(',') {
            let (word, share) =
                part.split_once('=').ok_or_else(|| format!("`{part}` has no share: write {part}=25"))?;
            let (place, depth) = rule(word.trim())?;
            let share = share.trim().parse();
            let share = share.map_err(|_| format!("the share of `{word}` is no whole number: write {word}=25"))?;
            if std::mem::replace(&mut named[place], true) {
                return Err(format!("`{}` has two shares", WORDS[place]));
            }
            orders.shares[place] = share;
            orders.depth = orders.depth.or(depth);
        }
        match orders.shares.iter().any(|share| *share > 0) {
            true => Ok(orders),
            false => Err("all shares are zero, so there is nothing to draw".into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::Domain;

    #[test]
    fn orders_are_written_as_they_are_read() {
        for text in ["random", "pct", "pct:3", "pos", "random=60,pct:2=20,pos=20", "random=1,pct=1"] {
            assert_eq!(text.parse::<Orders>().unwrap().to_string(), text);
        }
        for wrong in ["", "fifo", "pct:0", "pct:17", "pct:x", "pos:2", "pct=", "random=0", "pct=1,pct:2=1", "pct=1,pos"]
        {
            assert!(wrong.parse::<Orders>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn shares_and_bounds_are_kept() {
        let orders: Orders = "random=50,pct:4=25,pos=25".parse().unwrap();
        let patience = Span::from_millis(150);
        let mut counts = [0; 3];
        for seed in 0..4_000 {
            match orders.draw(patience, &mut Stream::new(seed, Domain::Plan, 0)) {
                None => counts[0] += 1,
                Some(OrderTable { by, within, depth, .. }) => {
                    assert!(within >= Span::from_millis(5) && within <= Span::from_millis(50));
                    counts[1 + usize::from(by == Rule::Pos)] += 1;
                    assert_eq!(depth, (by == Rule::Pct).then_some(4));
                }
            }
        }
        assert!((1_850..2_150).contains(&counts[0]) && (850..1_150).contains(&counts[1]), "{counts:?}");
    }
}
