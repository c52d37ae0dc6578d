//! The settings that give up a guarantee, and their cures.

use crate::registry::config::Config;
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let age: &[&str] = if config.stale_after.is_some() { &["stale_after"] } else { &["discovery"] };
    vec![
        Tradeoff::when(!config.keep_last_good, &["keep_last_good"])
            .gives_up(
                &["clients-never-run-out"],
                "a client drops its last good list when that is outdated, or when it gets an empty one",
            )
            .cure("keep_last_good = true"),
        Tradeoff::when(!config.register_again, &["register_again"])
            .gives_up(
                &["the-new-become-visible", "served-when-healthy"],
                "an instance whose lease has expired keeps running, and is never listed again",
            )
            .cure("register_again = true"),
        Tradeoff::when(config.reuse && !config.verify, &["verify", "reuse"])
            .gives_up(&["nobody-else-answers"], "an outdated list leads to an instance of another service")
            .cure("verify = true"),
        Tradeoff::when(
            config.automation.is_some_and(|automation| !automation.spare_in_use),
            &["automation.spare_in_use"],
        )
        .gives_up(
            &["records-keep-their-answers", "clients-never-run-out"],
            "the clean-up deletes a plan that a record still follows",
        )
        .cure("spare_in_use = true; version_check = true makes it rarer"),
        Tradeoff::when(true, &["lease"])
            .gives_up(
                &["a-renewed-lease-is-kept", "no-lease-outlives-its-bound", "the-new-become-visible"],
                "a registry measures leases with its clock, and that clock is wrong",
            )
            .cure("clocks that neither jump nor drift")
            .only_with(Hazard::WrongClocks),
        Tradeoff::when(true, age)
            .gives_up(&["unmarked-lists-are-fresh"], "a client measures the age of its list with a clock that is wrong")
            .cure("clocks that neither jump nor drift")
            .only_with(Hazard::WrongClocks),
    ]
}
