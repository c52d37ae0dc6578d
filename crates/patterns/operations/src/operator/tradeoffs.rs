//! The settings that give up a guarantee, and their cures.

use super::{Config, Trigger};
use faultlab_scenario::{Hazard, Tradeoff};

/// What breaks when a node acts on an outdated state.
const OUTDATED: &[&str] = &[
    "no-used-volume-is-deleted",
    "one-process-per-member",
    "no-wish-is-lost",
    "one-member-at-a-time",
    "nothing-is-left-behind",
    "changes-have-a-reason",
];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.trigger == Trigger::Edge, &["trigger"])
            .gives_up(
                &["clusters-become-as-wished", "nothing-is-left-behind"],
                "the operator never makes up for a missed event or a failed write",
            )
            .cure("trigger = \"level\""),
        Tradeoff::when(config.trigger == Trigger::Edge, &["trigger"])
            .gives_up(
                &["one-member-at-a-time", "no-used-volume-is-deleted", "the-operator-comes-to-rest"],
                "the operator acts on each event at once, whatever else is in flight",
            )
            .cure("trigger = \"level\""),
        Tradeoff::when(!config.preconditions, &["preconditions"])
            .gives_up(OUTDATED, "the store accepts a write that was planned from an outdated copy")
            .cure("preconditions = true"),
        Tradeoff::when(!config.latest_lists, &["latest_lists"])
            .gives_up(OUTDATED, "a node that restarts can get an older state than it had")
            .cure("latest_lists = true"),
        Tradeoff::when(!config.list_backoff && !config.list_cost.is_zero(), &["list_backoff", "list_cost"])
            .gives_up(
                &[
                    "a-change-succeeds",
                    "a-cluster-is-complete",
                    "copies-catch-up",
                    "clusters-become-as-wished",
                    "an-operator-leads",
                    "served-when-healthy",
                ],
                "repeated lists keep the servers too busy to answer any in time",
            )
            .cure("list_backoff = true"),
        Tradeoff::when(true, &["lease"])
            .gives_up(
                &["one-leader-at-a-time"],
                "with clocks that drift by more than 15%, a leader trusts its lease for too long",
            )
            .cure("better clocks; `preconditions` protect the data meanwhile")
            .only_with(Hazard::DriftingClocks),
    ]
}
