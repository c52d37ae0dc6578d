//! The settings that give up a guarantee, and their cures.

use super::config::{Config, Consuming, Publishing};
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
