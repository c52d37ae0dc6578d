//! The settings that give up a guarantee, and their cures.

use super::config::{Config, Consuming, Load, Publishing};
use faultlab_core::engine::Share;
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.publishing == Publishing::CommitThenPublish, &["publishing"])
            .gives_up(
                &["no-event-is-lost", "money-is-conserved"],
                "a crash or a lost message after the commit loses the event",
            )
            .cure("publishing = \"outbox\""),
        Tradeoff::when(config.publishing == Publishing::PublishThenCommit, &["publishing"])
            .gives_up(
                &["no-event-without-its-change", "money-is-conserved"],
                "the event is out even if the commit never follows",
            )
            .cure("publishing = \"outbox\""),
        Tradeoff::when(config.publishing == Publishing::PublishThenCommit, &["publishing"])
            .gives_up(&["no-event-is-lost"], "the event is sent only once, and that message may be lost")
            .cure("publishing = \"outbox\""),
        Tradeoff::when(config.consuming == Consuming::Naive, &["consuming"])
            .gives_up(
                &["each-event-takes-effect-once", "each-deal-takes-effect-once", "money-is-conserved"],
                "a consumer executes every copy of an event",
            )
            .cure("consuming = \"idempotent\""),
    ]
}

pub(super) fn of_load(load: &Load) -> Tradeoff {
    let has_one_bank = load.deals.spread == 1;
    let keys: &'static [&'static str] = if has_one_bank { &["deals.spread"] } else { &["deals.local"] };
    Tradeoff::when(has_one_bank || load.deals.local == Share::ALWAYS, keys)
        .gives_up(&["an-event-takes-effect"], "a transfer within one bank has no event")
        .cure(if has_one_bank {
            "two or more banks, and deals = { spread = 2 } in [workload]"
        } else {
            "a `local` share below 100%"
        })
}
