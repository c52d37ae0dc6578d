//! The settings that give up a guarantee, and their cures.

use super::Config;
use super::config::{Rule, Secure};
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let rate = config.learning_rate.get();
    let liars_win = |updates: u32| match config.rule {
        // The first tradeoff says so.
        Rule::Mean => false,
        Rule::Median => config.liars > updates.saturating_sub(1) / 2,
        Rule::TrimmedMean => config.liars as usize > config.trimmed(updates as usize),
    };
    vec![
        Tradeoff::when(config.liars > 0 && config.rule == Rule::Mean, &["liars", "rule"])
            .gives_up(&["liars-are-outvoted", "model-does-not-diverge"], "every false update moves a mean")
            .cure("rule = \"median\" or \"trimmed-mean\""),
        Tradeoff::when(
            liars_win(config.goal.or(config.per_round).unwrap_or(config.clients)),
            match (config.goal, config.per_round) {
                (Some(_), _) => &["liars", "goal"],
                (_, Some(_)) => &["liars", "per_round"],
                _ => &["liars", "clients"],
            },
        )
        .gives_up(
            &["model-does-not-diverge"],
            "liars win a round in which they send more updates than the rule cuts off",
        )
        .cure("more honest updates in each round, or a larger `trim` for a trimmed mean"),
        Tradeoff::when(liars_win(config.min_updates), &["deadline", "min_updates"])
            .gives_up(
                &["model-does-not-diverge"],
                "a round can end at its deadline with too few honest updates to outvote the liars",
            )
            .cure("a larger `min_updates`")
            .only_with(Hazard::RunLongerThan(config.deadline)),
        Tradeoff::when(config.liars > 0 && config.buffer.is_some(), &["liars", "buffer"])
            .gives_up(&["model-does-not-diverge"], "a liar that is faster than the others can fill the buffer")
            .cure("no `buffer`, and rule = \"median\""),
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
