//! What clients are asked: to call their service.

use crate::registry::message::{Answer, Call, Msg};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::workload::Workload;
use faultlab_scenario::Pace;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `[workload]` of a registry's scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Load {
    /// How many clients there are. Client number k calls service k modulo the number of services.
    #[schemars(range(max = 1000))]
    pub clients: u32,
    /// When they call: { think = "100ms..300ms" } after each answer, or { rate = "200/s" } whatever happens.
    pub pace: Pace,
}

impl Default for Load {
    fn default() -> Self {
        let think = SpanRange::new(Span::from_millis(100), Span::from_millis(300));
        Self { clients: 3, pace: Pace::closed(think) }
    }
}

/// One call after the other.
pub(super) struct Calls;

impl Workload<Msg> for Calls {
    fn next(&mut self, _client: usize, _number: u64, _: &mut Stream) -> Option<Call> {
        Some(Call)
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        answer.outcome()
    }
}
