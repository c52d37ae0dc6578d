//! The settings that give up a guarantee, and their cures.

use super::config::{Load, Rule, Scale, Secure};
use super::{Config, masks};
use faultlab_check::intern;
use faultlab_scenario::{Hazard, Tradeoff};

/// A column of the data may decide the number of `clients`.
pub(super) fn of(config: &Config, load: &Load, clients: u32) -> Vec<Tradeoff> {
    let rate = config.learning_rate.get();
    let updates = config.buffer.or(config.goal).or(config.per_round).unwrap_or(clients);
    let are_too_many = |updates: u32| config.liars as usize > config.tolerated(updates as usize);
    // A mean and a buffer have tradeoffs of their own.
    let liars_win = |updates| config.rule != Rule::Mean && config.buffer.is_none() && are_too_many(updates);
    let robust_rule = if are_too_many(updates) {
        "rule = \"median\", and more honest updates than false ones in each round"
    } else if config.secure != Secure::Off {
        "rule = \"median\", secure = \"off\"; a median needs the single updates"
    } else {
        "rule = \"median\"; or \"trimmed-mean\" with a `trim` that covers the liars"
    };
    let is_trim_too_small = config.rule == Rule::TrimmedMean && 2 * config.liars < updates;
    let enough = (1..=clients).find(|count| !are_too_many(*count));
    let more_honest = match (enough, config.per_round, config.goal) {
        _ if is_trim_too_small => "rule = \"median\"; or a larger `trim`",
        (Some(enough), Some(selected), Some(_)) if selected < enough => {
            intern(&format!("per_round = {enough}, goal = {enough}"))
        }
        (Some(enough), _, Some(_)) => intern(&format!("goal = {enough}")),
        (Some(enough), Some(_), None) => intern(&format!("per_round = {enough}")),
        _ => "more honest updates in each round",
    };
    let slowest = config.compute.distribution().draw(u64::MAX);
    let is_stable = |rate: &f64| *rate * config.proximal.get() <= 1.0;
    let stable_rate = [0.5, 0.1, 0.01].into_iter().find(is_stable).unwrap_or(0.001);
    vec![
        Tradeoff::when(config.liars > 0 && config.rule == Rule::Mean, &["liars", "rule"])
            .gives_up(&["liars-are-outvoted", "model-does-not-diverge"], "every false update moves a mean")
            .cure(robust_rule),
        Tradeoff::when(
            liars_win(updates) || is_trim_too_small && are_too_many(updates),
            match (config.goal, config.per_round) {
                _ if is_trim_too_small => &["liars", "trim"],
                (Some(_), _) => &["liars", "goal"],
                (_, Some(_)) => &["liars", "per_round"],
                _ if load.client.is_some() => &["liars", "client"],
                _ => &["liars", "clients"],
            },
        )
        .gives_up(
            &["model-does-not-diverge"],
            "liars win a round in which they send more updates than the rule cuts off",
        )
        .cure(more_honest),
        Tradeoff::when(liars_win(config.min_updates), &["deadline", "min_updates"])
            .gives_up(
                &["model-does-not-diverge"],
                "a round can end at its deadline with too few honest updates to outvote the liars",
            )
            .cure(match enough.filter(|enough| *enough <= updates) {
                // Within the old deadline, no round might get so many updates.
                Some(enough) if config.deadline < slowest => {
                    intern(&format!("min_updates = {enough}, deadline = \"{}\"", slowest.times(2)))
                }
                Some(enough) => intern(&format!("min_updates = {enough}")),
                None => "a larger `min_updates`, and more honest updates in each round",
            })
            .only_with(Hazard::RunLongerThan(config.deadline)),
        Tradeoff::when(config.liars > 0 && config.buffer.is_some(), &["buffer", "liars"])
            .gives_up(&["model-does-not-diverge"], "a liar that is faster than the others can fill the buffer")
            .cure("no `buffer`, and rule = \"median\""),
        Tradeoff::when(config.secure == Secure::Masks, &["secure"])
            .gives_up(
                &["model-is-the-aggregate", "model-does-not-diverge"],
                "the masks of a client that drops out or answers too late stay in the sum",
            )
            .cure("secure = \"shares\""),
        Tradeoff::when(config.secure != Secure::Off && masks::step(config) > 1.0, &["levels", "clip"])
            .gives_up(&["model-does-not-diverge"], "the rounding of secure aggregation is coarser than the updates")
            .cure("more `levels`, or a smaller `clip`"),
        Tradeoff::when(
            rate > 1.0 || rate * config.proximal.get() > 1.0,
            if rate * config.proximal.get() > 1.0 { &["proximal", "learning_rate"] } else { &["learning_rate"] },
        )
        .gives_up(
            &["model-does-not-diverge"],
            "long steps overshoot the minimum, and magnify whatever is wrong with an update",
        )
        .cure(if config.liars > 0 {
            intern(&format!("learning_rate = {stable_rate}; that only slows liars down"))
        } else {
            intern(&format!("learning_rate = {stable_rate}"))
        }),
        Tradeoff::when(config.deadline < config.compute.distribution().draw(0), &["deadline", "compute"])
            .gives_up(&["a-model-is-trained"], "every round ends before any client has trained")
            .cure(intern(&format!("deadline = \"{}\"", slowest.times(2)))),
        Tradeoff::when(load.scale == Scale::Off, &["scale"])
            .gives_up(&["model-does-not-diverge"], "features with large values make the steps too long")
            .cure("scale = \"standard\", or a smaller `learning_rate`"),
    ]
}
