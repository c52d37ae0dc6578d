//! What a nemesis did as stretches of time: a partition lasts from `start-partition` to `stop-partition`.
//!
//! Jepsen writes each step of a nemesis twice, when it is asked for and when it is done; both are one step here. What ends which step is
//! told by its name. A step that nothing ends, such as a jump of a clock, is a moment.

use faultlab_history::history::{Datum, Incident, Moment};

/// Something that was wrong with the system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Disturbance {
    /// What, in a few words.
    pub(crate) text: String,
    pub(crate) from: Moment,
    /// Until when; the same for a moment, and `None` if nothing ended it.
    pub(crate) to: Option<Moment>,
}

/// A longer text says no more in a picture.
const LONGEST: usize = 120;

/// What was wrong, in the order of the beginnings.
pub(crate) fn disturbances(nemesis: &[Incident]) -> Vec<Disturbance> {
    // The function that each began with, and where it stands.
    let mut open: Vec<(&str, usize)> = Vec::new();
    let mut found: Vec<Disturbance> = Vec::new();
    let mut steps = nemesis.iter().peekable();
    while let Some(asked) = steps.next() {
        let done = steps.next_if(|next| next.function == asked.function);
        let function: &str = &asked.function;
        let last = done.unwrap_or(asked);
        if let Some(place) = open.iter().position(|(begun, _)| ends(begun, function)) {
            let (_, ended) = open.remove(place);
            found[ended].to = Some(last.at);
            continue;
        }
        let lasts = function.starts_with("start") || function == "pause" || function == "kill";
        if lasts {
            open.push((function, found.len()));
        }
        let value = [last, asked].into_iter().map(|step| &step.value).find(|value| **value != Datum::Nil);
        let text = value.map_or_else(|| function.to_owned(), |value| format!("{function} {value}"));
        found.push(Disturbance {
            text: text.chars().take(LONGEST).collect(),
            from: asked.at,
            to: (!lasts).then_some(last.at),
        });
    }
    found
}

/// Whether a function ends what another one began.
fn ends(begun: &str, function: &str) -> bool {
    match begun {
        "pause" => function == "resume",
        "kill" => function == "start" || function == "restart",
        _ => begun.strip_prefix("start").is_some_and(|what| function.strip_prefix("stop") == Some(what)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_history::history::Recording;

    #[test]
    fn a_partition_lasts_until_it_is_stopped() {
        let steps = ["start-partition", "kill", "kill", "bump-clock", "stop-partition", "start", "start-partition"];
        let lines = steps.map(|step| format!("{{:process :nemesis, :type :info, :f :{step}, :value nil}}\n"));
        let client = "{:process 0, :type :invoke, :f :read, :value nil}\n";
        let text = lines.concat() + client;
        let Recording { nemesis, .. } = Recording::read(&text, None).expect("a sound history");
        let told: Vec<_> =
            disturbances(&nemesis).into_iter().map(|one| (one.text, one.from.line, one.to.map(|to| to.line))).collect();
        let expected = [
            ("start-partition", 1, Some(5)),
            ("kill", 2, Some(6)),
            ("bump-clock", 4, Some(4)),
            ("start-partition", 7, None),
        ];
        assert_eq!(told, expected.map(|(text, from, to)| (text.to_owned(), from, to)));
    }
}
