//! The settings that give up a guarantee, and their cures.

use super::Config;
use super::config::{Rule, Secure};
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let rate = config.learning_rate.get();
    vec![
        Tradeoff::when(config.liars > 0 && config.rule == Rule::Mean, &["liars", "rule"])
            .gives_up(&["liars-are-outvoted", "model-does-not-diverge"], "one large update can move a mean anywhere")
            .cure("rule = \"median\" or \"trimmed-mean\""),
        Tradeoff::when(config.liars > 0 && config.rule != Rule::Mean, &["liars"])
            .gives_up(
                &["model-does-not-diverge"],
                "liars win a round in which they send more updates than the rule cuts off",
            )
            .cure("more honest updates in each round, or a larger `trim`"),
        Tradeoff::when(config.secure == Secure::Masks, &["secure"])
            .gives_up(
                &["model-is-the-aggregate", "model-does-not-diverge"],
                "the masks of a client that drops out stay in the sum",
            )
            .cure("secure = \"shares\""),
        Tradeoff::when(rate > 1.0 || rate * config.proximal.get() > 1.0, &["learning_rate"])
            .gives_up(&["model-does-not-diverge"], "steps that are too long overshoot the minimum")
            .cure("a smaller `learning_rate`"),
    ]
}
