//! Renames and deletes a service or a queue wherever a text names it: in calls, faults, changes and variants.

use super::document::{self, ITEM, Path, Step, at, descendants, unchangeable, words};
use super::system::{System, USERS};
use crate::Result;
use faultlab_architecture::service_in;
use toml::Value;

/// The tables in which any string may name a service or one of its instances.
const SELECTORS: [&str; 5] = ["fault", "nemesis", "network", "regions", "operation"];

/// The keys of faults whose list strikes each node alone. In other lists, such as the sides of a partition, each place has its meaning.
const TARGET_LISTS: [&str; 3] = ["crash", "pause", "who"];

/// Stands between the two services of a call in `unconfirmed`.
const ARROW: &str = " -> ";

/// A key or a string that names the service, an endpoint or an instance of it.
struct Mention {
    path: Path,
    text: String,
    is_key: bool,
    /// What cannot stay without the service.
    dependant: Path,
}

impl System {
    pub(super) fn rename(self, name: &str, to: &str) -> Result<Self> {
        let renamed = |text: &str| match text.contains(ARROW) {
            true => Vec::from_iter(text.split(ARROW).map(|end| if end == name { to } else { end })).join(ARROW),
            false => text.replacen(name, to, 1),
        };
        // The inner ones come first, while their paths still hold.
        let mut mentions = self.mentions(&written(&self.text)?, name).into_iter().rev();
        Self::read(mentions.try_fold(self.text, |text, mention| match mention.is_key {
            true => document::rename(&text, &mention.path, &renamed(&mention.text)),
            false => document::write(&text, &mention.path, &renamed(&mention.text).into()),
        })?)
    }

    pub(super) fn delete(self, name: &str) -> Result<Self> {
        self.without_mentions(name, |_| true)
    }

    pub(super) fn disconnect(self, from: &str, to: &str) -> Result<Self> {
        let system = if from == USERS { self.with_entries()? } else { self };
        system.without_mentions(to, |mention| match words(in_scenario(&mention.dependant))[..] {
            ["workload", ..] => from == USERS,
            ["config", "unconfirmed", ..] => mention.text == [from, to].join(ARROW),
            ["config", _, caller, _, ..] => caller == from,
            _ => false,
        })
    }

    /// Removes one after the other, since each changes the positions of the next.
    fn without_mentions(self, name: &str, is_meant: impl Fn(&Mention) -> bool) -> Result<Self> {
        let mut text = self.text.clone();
        loop {
            let file = written(&text)?;
            let Some(mention) = self.mentions(&file, name).into_iter().find(&is_meant) else { return Self::read(text) };
            text = document::remove(&text, largest_emptied(&file, &mention.dependant))?;
        }
    }

    fn mentions(&self, file: &Value, name: &str) -> Vec<Mention> {
        let mut mentions = Vec::new();
        for (path, value) in descendants(file, &[]) {
            let mention = |text: &str, is_key, dependant: &[Step]| Mention {
                path: path.clone(),
                text: text.into(),
                is_key,
                dependant: dependant.into(),
            };
            let key = words(&path).pop().filter(|key| service_in(key) == name && is_name_key(&path));
            mentions.extend(key.map(|key| mention(key, true, &path)));
            if let Some(text) = value.as_str() {
                mentions.extend(self.dependant(file, &path, text, name).map(|it| mention(text, false, it)));
            }
        }
        mentions
    }

    /// If the string at a path names this service: what cannot stay without it.
    fn dependant<'p>(&self, file: &Value, path: &'p [Step], text: &str, name: &str) -> Option<&'p [Step]> {
        let (own, outer) = (words(in_scenario(path)), &path[..path.len() - 1]);
        match Vec::from_iter(own.iter().copied().filter(|word| *word != ITEM))[..] {
            [table, ..] if SELECTORS.contains(&table) => {
                if service_in(text) != name && (self.has(text) || !is_instance(text, name)) {
                    return None;
                }
                let has_others = at(file, outer).and_then(Value::as_array).is_some_and(|list| list.len() > 1);
                let is_target = words(outer).last().is_some_and(|key| TARGET_LISTS.contains(key));
                let entry = own.iter().position(|word| *word == ITEM).filter(|_| !(has_others && is_target));
                Some(entry.map_or(path, |depth| &path[..path.len() - own.len() + depth + 1]))
            }
            [_, "unconfirmed"] => text.split(ARROW).any(|end| end == name).then_some(path),
            _ if service_in(text) != name => None,
            ["config", _, _, .., "to"] => Some(outer),
            ["config", _, _, .., "calls" | "consumer"] => Some(path),
            _ => None,
        }
    }
}

fn written(text: &str) -> Result<Value> {
    text.parse().map(Value::Table).map_err(|_| unchangeable())
}

/// Such as `shop-2` or `shop-proxy-2`.
fn is_instance(text: &str, service: &str) -> bool {
    let kind_and_number = text.strip_prefix(service).and_then(|rest| rest.rsplit_once('-'));
    kind_and_number.is_some_and(|(kind, it)| ["", "-proxy", "-worker"].contains(&kind) && it.parse::<u32>().is_ok())
}

/// A path without the `[[change]]` or the variant that it is in.
fn in_scenario(path: &[Step]) -> &[Step] {
    if let ["change" | "variants", _, ..] = words(path)[..] { &path[2..] } else { path }
}

/// Whether the last key of a path is the name of a service or a queue.
fn is_name_key(path: &[Step]) -> bool {
    match words(in_scenario(path))[..] {
        [.., ITEM] => false,
        ["workload", "ask", _] | ["config", "tracing", "services", _] => true,
        ["config", "services" | "queues", _] | ["config", "services" | "queues", _, .., "calls" | "one_of", _] => true,
        _ => false,
    }
}

/// What is to be removed with a path, because it would be a mistake if it were left empty.
fn largest_emptied<'p>(file: &Value, path: &'p [Step]) -> &'p [Step] {
    let outer = &path[..path.len() - 1];
    let goes_too = match (at(file, outer), &words(outer)[..]) {
        (Some(Value::Array(list)), [.., ITEM]) => list.len() == 1,
        (Some(Value::Table(table)), keys) if table.len() == 1 => match keys {
            [.., "one_of"] => return largest_emptied(file, &outer[..outer.len() - 1]),
            [.., "ask"] => true,
            // A change of calls alone does not define a service.
            _ if is_name_key(outer) => table.get("calls").is_some_and(Value::is_table),
            _ => in_scenario(outer).len() < outer.len(),
        },
        _ => false,
    };
    if goes_too { largest_emptied(file, outer) } else { path }
}
