//! `[network] order`: which of the messages under way are held back, in a scenario file.
//!
//! The doc comments below are what an editor and `faultlab explain order` show.

use faultlab_core::engine::Span;
use faultlab_core::engine::network::order::{DEEPEST, Order, Policy};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Which messages are delayed to produce orders that latency alone seldom produces: { by = "pct", within = "40ms",
/// depth = 3 } or { by = "pos", within = "40ms" }. Meant for sweeps, which draw it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderTable {
    /// The algorithm.
    pub by: Rule,
    /// The longest additional delay of a message. Keep it well below the timeouts of the nodes.
    pub within: Span,
    /// With "pct": how many steps must come in the right order to trigger the bug, from 1 to 16. Default 3.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 16))]
    pub depth: Option<u32>,
    /// With "pct": how long priorities last before new ones are drawn. Default "500ms".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub every: Option<Span>,
}

/// An algorithm that delays messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Rule {
    /// Probabilistic concurrency testing: each directed link has a random priority, and the lower it is, the longer
    /// its messages take. From time to time a link falls below all others.
    Pct,
    /// Partial-order sampling: each message that is under way to a node is equally likely to be the next, however
    /// long it has waited.
    Pos,
}

const DEPTH: u32 = 3;
const EVERY: Span = Span::from_millis(500);

impl OrderTable {
    /// The order as the network takes it.
    pub(crate) fn order(&self) -> Order {
        let policy = match self.by {
            Rule::Pos => Policy::Pos,
            Rule::Pct => Policy::Pct { depth: self.depth.unwrap_or(DEPTH), every: self.every.unwrap_or(EVERY) },
        };
        Order::new(policy, self.within)
    }

    /// What is wrong with it: a key, what is wrong, a way out.
    pub(crate) fn problems(&self) -> Vec<(&'static str, String, &'static str)> {
        let mut problems = Vec::new();
        if self.within.is_zero() {
            let message = "`within` is 0s, so no message is delayed".to_owned();
            problems.push(("within", message, "write such as within = \"40ms\""));
        }
        if let Some(depth) = self.depth.filter(|depth| !(1..=DEEPEST).contains(depth)) {
            let message = format!("`depth` is {depth}, which is not between 1 and {DEEPEST}");
            problems.push(("depth", message, "2 to 5 find most bugs of order that are known"));
        }
        if self.every.is_some_and(Span::is_zero) {
            let message = "`every` is 0s".to_owned();
            problems.push(("every", message, "write such as every = \"500ms\""));
        }
        for (key, given) in [("depth", self.depth.is_some()), ("every", self.every.is_some())] {
            if given && self.by == Rule::Pos {
                let message = format!("`{key}` belongs to \"pct\": \"pos\" gives each message a priority of its own");
                problems.push((key, message, "leave it out, or write by = \"pct\""));
            }
        }
        problems
    }
}
