//! Why there is no verdict, and what helps.

use crate::history::{Datum, History};
use faultlab_core::engine::Text;
use faultlab_core::text;

/// What was found out before a limit was reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Doubt {
    pub keys: usize,
    /// How many of them are not known to have a legal order.
    pub undecided: usize,
    pub steps: u64,
    /// Whether steps were left: then the limit that was reached is that of memory.
    pub memory: bool,
    /// The first key that is undecided, if the history has keys.
    pub key: Option<Datum>,
    /// Up to the end of which of its operations it was judged: what ended before has a legal order. A place in
    /// [`History::operations`].
    pub reached: Option<u32>,
}

impl Doubt {
    /// Why there is no verdict, in a line.
    pub fn headline(&self) -> Text {
        let limit = if self.memory { "memory" } else { "steps" };
        let decided = self.keys - self.undecided;
        let keys = match (self.keys, self.undecided) {
            (1, _) => Text::default(),
            (_, 1) => text!("; {decided} keys are linearizable, 1 is undecided"),
            (_, undecided) => text!("; {decided} keys are linearizable, {undecided} are undecided"),
        };
        text!("the search reached its limit of {limit} after {} steps{keys}", self.steps)
    }

    /// What was judged, and what helps, in lines.
    pub fn advice(&self, history: &History) -> String {
        let key = self.key.as_ref().map_or(String::new(), |key| format!(" of key {key}"));
        let judged = self.reached.map(|place| &history.operations[place as usize]).and_then(|operation| {
            let ended = history.when(operation.ended()?);
            let who = history.who(operation.process);
            Some(format!(
                "The operations{key} that ended before `{}` of {who} ({ended}) are linearizable.\n",
                history.asked(operation)
            ))
        });
        let more = match self.memory {
            true => "More steps do not help. ".to_owned(),
            false => format!("More steps may help: `--budget {}`. ", self.steps.saturating_mul(10)),
        };
        format!(
            "{}{more}Otherwise record a history with fewer clients at a time on one key, or with distinct values.\n",
            judged.unwrap_or_default()
        )
    }
}
