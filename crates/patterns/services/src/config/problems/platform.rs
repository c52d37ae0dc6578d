//! What is wrong with the machines, the memory, the shutdown and the own load of a service, and with a database.

use super::super::{Memory, Service};
use super::Found;
use faultlab_core::engine::{Rate, Span};
use faultlab_scenario::help_for;

/// More would hold nothing but its own backlog.
const FASTEST: Rate = Rate::per_second(1_000_000);

impl Found<'_> {
    pub(super) fn platform(&mut self, name: &str, table: &Service) {
        let at = |field: &'static str| ["config", "services", name, field];
        self.machines(name, table);
        self.database(name, table);
        self.memory(&at("memory"), table.memory.map(|memory| memory.0));
        if let Some(shutdown) = table.shutdown.filter(|shutdown| shutdown.0.pre_stop > shutdown.0.grace) {
            let message = format!("an instance is killed after {}, before its `pre_stop` is over", shutdown.0.grace);
            self.at(&at("shutdown"), message, "choose a `grace` that is longer than `pre_stop`");
        }
        let Some(load) = table.load.map(|load| load.0) else { return };
        if load.rate > FASTEST || load.rate.as_millihertz() == 0 {
            self.at(&at("load"), format!("its rate is {}", load.rate), "choose one above 0 and up to 1000000/s");
        } else if load.lasts.is_some_and(Span::is_zero) {
            self.at(&at("load"), "`for` is 0s, so there is never any load", "choose a longer time, or leave `for` out");
        } else if load.every.is_some_and(|every| load.lasts.is_none_or(|lasts| lasts > every)) {
            let message = "the load would begin again before it has ended";
            self.at(&at("load"), message, "choose a `for` that is at most `every`");
        }
    }

    pub(super) fn memory(&mut self, path: &[&str], memory: Option<Memory>) {
        if memory.is_some_and(|memory| memory.requests() == 0) {
            let message = "not even one request fits into this memory";
            self.at(path, message, "choose a `limit` above the sum of `base` and `per_request`");
        }
    }

    fn machines(&mut self, name: &str, table: &Service) {
        let path = ["config", "services", name, "machines"];
        if let Some(machine) = table.machine {
            let pin = ["config", "services", name, "machine"];
            if !table.machines.is_empty() {
                self.at(&pin, "`machine` places all instances, and `machines` does too", "leave one of them out");
            } else if !(1..=self.config.machines.unwrap_or(super::MOST_NODES as u32)).contains(&machine) {
                let help = "choose one from 1 to the number of `machines` in [config]";
                self.at(&pin, format!("there is no machine {machine}"), help);
            }
        }
        let zones = self.config.zones.max(1);
        for (index, machine) in (0..).zip(&table.machines) {
            let all = self.config.machines.unwrap_or(0);
            if !(1..=all).contains(machine) {
                let message = format!("there is no machine {machine}: [config] has {all}, and they are counted from 1");
                return self.at(&path, message, "choose a greater number of `machines` in [config]");
            }
            if index >= table.places() {
                let message = format!("there are {} machines for {} instances", table.machines.len(), table.places());
                return self.at(&path, message, "name one machine for each instance");
            }
            if (machine - 1) % zones != index % zones {
                let zone = index % zones + 1;
                let message = format!("instance {} lies in zone {zone}, and machine {machine} does not", index + 1);
                return self.at(
                    &path,
                    message,
                    format!("choose machine {zone}, or one that is a multiple of {zones} higher"),
                );
            }
        }
    }

    fn database(&mut self, name: &str, table: &Service) {
        let Some(database) = &table.database else { return };
        let path = ["config", "services", name, "database"];
        let others = [
            ("scale", table.scale.is_some()),
            ("release", table.release.is_some()),
            ("healing", table.healing.is_some()),
            ("directory", table.directory.is_some()),
        ];
        for (other, _) in others.into_iter().filter(|(_, is_set)| *is_set) {
            let message = format!("a `database` has a fixed set of instances, so it cannot have `{other}`");
            self.at(&path, message, "leave one of them out");
        }
        for read in database.reads.iter().filter(|read| !table.endpoints.contains_key(*read)) {
            let help = match table.endpoints.is_empty() {
                true => format!("declare it: endpoints = {{ {read} = {{}} }}"),
                false => help_for("endpoints", read, table.endpoints.keys().map(String::as_str)),
            };
            self.at(&[&path[..], &["reads"]].concat(), format!("`{name}` has no endpoint `{read}`"), help);
        }
    }
}
