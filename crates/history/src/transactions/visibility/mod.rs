//! Levels of atomic visibility: once a transaction has seen another one, it must see all of its writes.
//!
//! Adya's cycles do not describe these levels. They share one rule (Biswas and Enea, "On the Complexity of Checking Transactional
//! Consistency", OOPSLA 2019): if a read has seen a transaction that wrote its key, it returns that write or a later one. The
//! levels differ in which transactions a read has seen ([`Visibility`]).
//!
//! A list shows at once whether a write is missing, and so does a register that was read as nil. Any other read of a register
//! puts two writes into an order, and these orders must not form a cycle with what transactions read from each other.
//!
//! `search` applies the rule, `past` says what a transaction depends on, and `stories` explains a violation.

mod past;
mod search;
mod stories;

use super::anomaly::Anomaly;
use super::history::History;
use super::isolation::{self, Level};
use super::report::{Example, Report};
use super::{Options, elle, judgement::picture};
use crate::Verdict;
use crate::judgement::Judgement;
use crate::story::Picture;
use faultlab_core::text;
use serde_json::json;

/// A level of atomic visibility. Each includes read committed and the levels above it here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Visibility {
    /// A read has seen the transactions that earlier reads of its own transaction showed.
    MonotonicAtomicView,
    /// It has seen those that any read of its own transaction shows. Reads repeat, and show the transaction's own writes.
    ReadAtomic,
    /// It has also seen all that those had seen. This is Elle's `causal-cerone`, which knows no sessions.
    CausalCerone,
    /// It has also seen the earlier transactions of its client, and all that those had seen.
    Causal,
}

impl Visibility {
    /// All levels, from weak to strong.
    pub const ALL: &[Self] = &[Self::MonotonicAtomicView, Self::ReadAtomic, Self::CausalCerone, Self::Causal];

    /// The name on the command line: `read-atomic`.
    pub fn name(self) -> &'static str {
        match self {
            Self::MonotonicAtomicView => "monotonic-atomic-view",
            Self::ReadAtomic => "read-atomic",
            Self::CausalCerone => "causal-cerone",
            Self::Causal => "causal",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|level| level.name() == name)
    }

    /// The strongest of Adya's levels that this one includes.
    pub(super) fn base(self) -> Level {
        if self == Self::Causal { Level::StrongSessionReadCommitted } else { Level::ReadCommitted }
    }

    /// Whether the level forbids one of Adya's or Elle's anomalies.
    pub(super) fn forbids(self, anomaly: Anomaly) -> bool {
        isolation::rules_out(anomaly, self.base()) || anomaly == Anomaly::Internal && self >= Self::ReadAtomic
    }

    /// What a violation of the rule is called, and what that means.
    fn anomaly(self) -> (&'static str, &'static str) {
        match self {
            Self::MonotonicAtomicView => (
                "observed transaction vanishes",
                "a transaction saw a write of another one, and then missed one of its writes",
            ),
            Self::ReadAtomic => ("fractured read", "a transaction saw some writes of another one, but not all"),
            Self::CausalCerone | Self::Causal => {
                ("causality violation", "a transaction missed a write that it depends on")
            }
        }
    }
}

/// Completes the judgement `so_far`, which has what the `report` says about the anomalies that the level forbids.
pub(super) fn judge(
    history: &History,
    level: Visibility,
    options: &Options,
    report: &Report,
    so_far: Judgement,
) -> Judgement {
    let name = level.name();
    let mut judgement = so_far;
    judgement.detail["level"] = name.into();
    // The rule presupposes that reads show committed writes, and that information does not flow in a cycle.
    if judgement.verdict != Verdict::Fail {
        match search::violations(history, level, options) {
            Ok((0, _)) => return judgement,
            Ok((count, examples)) => judgement = broken(judgement, level, report, count, &examples),
            Err(_) => {
                judgement.verdict = Verdict::Unknown;
                judgement.headline = text!("the search reached its limits; {name} may or may not hold");
            }
        }
    }
    judgement.detail["verdict"] = judgement.verdict.word().into();
    if let (Verdict::Fail, Some(ruled_out)) = (judgement.verdict, judgement.detail["ruled_out"].as_array_mut()) {
        ruled_out.insert(0, name.into());
    }
    judgement
}

/// The judgement of a history that breaks the rule `count` times.
fn broken(so_far: Judgement, level: Visibility, report: &Report, count: u64, examples: &[Example]) -> Judgement {
    let name = level.name();
    let (anomaly, meaning) = level.anomaly();
    let times = if count == 1 { "once".to_owned() } else { format!("{count} times") };
    let told: String = examples.iter().map(Example::to_string).collect();
    let mut detail = so_far.detail;
    if let Some(anomalies) = detail["anomalies"].as_array_mut() {
        let found = json!({ "anomaly": anomaly, "meaning": meaning, "count": count, "ruled_out": [name], "examples": examples });
        anomalies.insert(0, found);
    }
    let drawn = |example| Picture::Circle(picture(format!("{anomaly}: rules out {name}"), meaning, example));
    let judgement = Judgement {
        verdict: Verdict::Fail,
        headline: text!("not {name}: {anomaly}"),
        text: format!("{}\n\n{anomaly}, {times}: {meaning}\n{told}", report.counts()),
        detail,
        picture: examples.first().map(drawn),
    };
    judgement.unlike_jepsen(elle::VISIBILITY)
}
