//! Programs that fail requests.

use super::{Drawn, FaultKind, Whom, at_nodes, fits, nodes_in};
use crate::tables::select::Selector;
use faultlab_core::engine::Share;
use faultlab_core::sim::node_fault::NodeFault;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Nodes that answer requests with an error.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ErrorsTable {
    /// The nodes: a service, or one of its instances.
    pub who: Selector,
    /// The share of their requests that fail. Of faults that overlap, the greatest share counts. Default "100%".
    #[serde(default = "all")]
    pub share: Share,
    /// Whether a request fails at once, and not after the work on it. Default false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub fast: bool,
}

fn all() -> Share {
    Share::ALWAYS
}

pub(crate) static ERRORS: FaultKind = FaultKind {
    name: "errors",
    whom: nodes_in!(errors.who),
    harms: false,
    action: |fault| {
        let ErrorsTable { who, share, fast } = fault.errors.as_deref()?;
        Some(at_nodes(who, NodeFault::Errors { share: *share, fast: *fast }))
    },
    problems: |fault, _| {
        let fails_none = fault.errors.as_ref().is_some_and(|errors| errors.share == Share::NEVER);
        let wrong = ("errors", "`share` is 0, so no request fails".to_owned(), "choose one such as \"50%\"");
        fails_none.then_some(wrong).into_iter().collect()
    },
    misfit: fits,
    drawn: Drawn::Never,
};
