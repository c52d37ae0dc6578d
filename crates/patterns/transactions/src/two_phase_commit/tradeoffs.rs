//! The settings that give up a guarantee, and their cures.

use super::config::{Config, Phases, Termination};
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.phases == Phases::Three, &["phases"])
            .gives_up(
                &[
                    "atomicity",
                    "a-decision-never-changes",
                    "acknowledged-commits-survive",
                    "commit-needs-every-vote",
                    "clients-are-told-the-outcome",
                    "looks-add-up",
                    "money-is-conserved",
                    "nothing-is-overdrawn",
                    "orders-add-up",
                ],
                "participants decide by timeout, and may differ from each other or from the coordinator",
            )
            .cure("phases = \"two\""),
        Tradeoff::when(config.phases == Phases::Two, &["phases"])
            .gives_up(
                &["nobody-stays-blocked"],
                "participants in doubt wait for as long as they cannot reach their coordinator. Another participant can end that only while it remembers the outcome, and it soon forgets an abort",
            )
            .cure("let them reach their coordinator again; phases = \"three\" gives up atomicity in its place")
            .only_with(Hazard::LastingFault),
        Tradeoff::when(
            config.phases == Phases::Two && config.termination == Termination::Coordinator,
            &["termination"],
        )
        .gives_up(&["nobody-stays-blocked"], "a participant in doubt does not ask others that know the outcome")
        .cure("termination = \"cooperative\"")
        .only_with(Hazard::LastingFault),
        Tradeoff::when(config.phases == Phases::Three, &["phases"])
            .gives_up(&["nobody-stays-blocked"], "a participant that restarts in doubt may not decide by itself")
            .cure("let it reach a node that knows the outcome; two phases block as well")
            .only_with(Hazard::LastingFault)
            .after_a_crash(),
    ]
}
