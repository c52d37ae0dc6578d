//! The settings that give up a guarantee, and their cures.

use super::Config;
use super::config::Persistence;
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.persistence != Persistence::BeforeAck, &["persistence"])
            .gives_up(
                &["acknowledged-readings-arrive", "qos-2-delivers-at-most-once"],
                "a broker that is killed forgets what it has acknowledged or delivered since it last saved",
            )
            .cure("persistence = \"before-ack\"")
            .after_a_crash(),
        Tradeoff::when(!config.conditional, &["conditional"])
            .gives_up(&["a-change-by-hand-stands"], "the shadow restores its desired value, however old that is")
            .cure("conditional = true"),
    ]
}
