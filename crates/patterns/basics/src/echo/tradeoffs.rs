//! The settings that give up a guarantee, and their cures.

use super::{Config, Delivery, Numbering};
use faultlab_check::intern;
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    // If nothing is in the way, only a bug makes a client wait as long as the default.
    let hazard = match config.give_up < Config::default().give_up {
        true => Hazard::RunLongerThan(config.give_up),
        false => Hazard::TroubledRunLongerThan(config.give_up),
    };
    let patient = config.give_up / 4;
    vec![
        Tradeoff::when(config.delivery == Delivery::AtMostOnce, &["delivery", "give_up"])
            .gives_up(&["every-request-is-answered"], "a client asks once, and gives up if a message is lost or late")
            .cure("delivery = \"exactly-once\"; and a `give_up` that outlasts faults and delays"),
        Tradeoff::when(config.delivery != Delivery::ExactlyOnce, &["delivery"])
            .gives_up(&["no-request-is-executed-twice"], "the server executes every copy of a request")
            .cure("delivery = \"exactly-once\""),
        Tradeoff::when(config.numbering == Numbering::Clock, &["numbering"])
            .gives_up(
                &["every-request-is-answered", "a-reply-echoes-its-request", "served-when-healthy"],
                "a client whose clock was set back uses old request numbers again",
            )
            .cure("numbering = \"boots\"")
            .only_with(Hazard::WrongClocks),
        Tradeoff::when(config.delivery != Delivery::AtMostOnce, &["give_up"])
            .gives_up(&["every-request-is-answered"], "a client gives up if faults, losses or delays last longer")
            .cure("a `give_up` that outlasts them, if they end")
            .only_with(hazard),
        Tradeoff::when(config.delivery != Delivery::AtMostOnce && config.timeout < patient, &["timeout"])
            .gives_up(&["every-request-is-answered"], "clients repeat requests that only wait, which adds to the load")
            .cure(intern(&format!("timeout = \"{patient}\"")))
            .only_with(Hazard::TroubledRunLongerThan(config.give_up)),
    ]
}
