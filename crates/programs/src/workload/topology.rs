//! The neighbours that `broadcast` suggests to its nodes. The network connects all nodes anyway.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Which servers are neighbours.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Topology {
    Grid,
    Line,
    #[serde(alias = "tree")]
    Tree2,
    Tree3,
    Tree4,
    Total,
}

impl Topology {
    /// The neighbours of each server, by name.
    pub(crate) fn of(self, names: &[String]) -> Value {
        let width = (names.len() - 1).isqrt() + 1;
        let neighbours = |one: usize| -> Value {
            let is_linked = |other: &usize| *other != one && self.links(one.min(*other), one.max(*other), width);
            (0..names.len()).filter(is_linked).map(|other| names[other].as_str()).collect()
        };
        names.iter().enumerate().map(|(place, name)| (name, neighbours(place))).collect()
    }

    fn links(self, low: usize, high: usize, width: usize) -> bool {
        let is_parent = |children| (high - 1) / children == low;
        match self {
            Self::Grid => high == low + width || high == low + 1 && !high.is_multiple_of(width),
            Self::Line => is_parent(1),
            Self::Tree2 => is_parent(2),
            Self::Tree3 => is_parent(3),
            Self::Tree4 => is_parent(4),
            Self::Total => true,
        }
    }
}
