//! Sets a setting where it takes effect, which may be in a `[[change]]`, and adds calls.

use super::document::{self, ITEM, Path, Step, joined, unchangeable, words};
use super::system::{System, USERS};
use crate::Result;
use toml::de::{DeTable, DeValue};
use toml::{Spanned, Table, Value};

impl System {
    /// Sets a setting, or removes it.
    pub(super) fn edit(self, path: &[Step], value: Option<Value>) -> Result<Self> {
        let system = if words(path).starts_with(&["workload", "ask"]) { self.with_entries()? } else { self };
        if let Some(value) = value {
            return system.set(path, value);
        }
        let table = path.split_last().ok_or_else(unchangeable)?.1;
        let had_table = system.get(table).is_some();
        let system = system.without(path)?;
        // A table that is written as one dotted key vanishes with it.
        if had_table && system.get(table).is_none() { system.set(table, Table::new().into()) } else { Ok(system) }
    }

    fn set(self, path: &[Step], value: Value) -> Result<Self> {
        let (last @ Step::Key(key), table) = path.split_last().ok_or_else(unchangeable)? else {
            return Err(unchangeable());
        };
        if let Some(place) = self.place_of(path).filter(|_| !value.is_table()) {
            return Self::read(document::write(&self.text, &place, &value)?);
        }
        let alone = Table::from_iter([(key.clone(), value.clone())]);
        // An earlier table would be merged with the new one.
        let system = self.without(path)?;
        let Some(place) = system.place_of(table) else { return system.set(table, alone.into()) };
        let is_call = words(table).last() == Some(&ITEM);
        if !is_call && !system.get(table).is_some_and(Value::is_table) {
            return system.set(table, alone.into());
        }
        let written = Value::Table(system.text.parse().map_err(|_| unchangeable())?);
        Self::read(match document::at(&written, &place) {
            Some(name @ Value::String(_)) => {
                let call = Table::from_iter([("to".to_owned(), name.clone())].into_iter().chain(alone));
                document::write(&system.text, &place, &call.into())?
            }
            _ => document::write(&system.text, &[&place[..], std::slice::from_ref(last)].concat(), &value)?,
        })
    }

    /// Removes a setting from all places, since each brings an earlier one to light.
    fn without(mut self, path: &[Step]) -> Result<Self> {
        while let Some(place) = self.place_of(path) {
            self = Self::read(document::remove(&self.text, &place)?)?;
        }
        Ok(self)
    }

    /// Where the value of a setting is written, or the empty text that removes it. Of a table, that is its first place.
    fn place_of(&self, path: &[Step]) -> Option<Path> {
        let mut file = Spanned::new(0..0, DeValue::Table(DeTable::parse(&self.text).ok()?.into_inner()));
        let mut places = Vec::new();
        number(&mut file, Vec::new(), &mut places);
        let DeValue::Table(table) = file.get_mut() else { unreachable!("a file is a table") };
        faultlab_scenario::apply_changes(table).ok()?;
        let found = path.iter().try_fold(&file, |value, step| match step {
            Step::Key(key) => value.get_ref().get(key.as_str()),
            Step::Index(index) => value.get_ref().get(*index),
        });
        Some(places.swap_remove(found?.span().start))
    }

    /// Writes down what the users ask, so that it can be changed.
    pub(super) fn with_entries(self) -> Result<Self> {
        let ask = joined(&[], &["workload", "ask"]);
        if self.keys(&ask).next().is_some() {
            return Ok(self);
        }
        let entries = self.arrows().into_iter().filter(|arrow| arrow.from == USERS);
        let entries = Table::from_iter(entries.map(|arrow| (arrow.target, 1.into())));
        self.set(&ask, entries.into())
    }

    pub(super) fn connect(self, from: &str, to: &str) -> Result<Self> {
        let arrows = self.arrows();
        if arrows.iter().any(|arrow| arrow.from == from && arrow.to == to) {
            return Ok(self);
        }
        let is_used = |target: &str| arrows.iter().any(|arrow| arrow.target == target);
        let targets = self.targets_of(to, &is_used);
        if from == USERS {
            let ask = |system: Self, target: &String| system.set(&joined(&[], &["workload", "ask", target]), 1.into());
            return targets.keys().try_fold(self.with_entries()?, ask);
        }
        let first = Value::from(targets.keys().next().expect("a service is its own target").as_str());
        let queue = joined(&[], &["config", "queues", from]);
        if self.get(&queue).is_some() {
            return self.set(&joined(&queue, &["consumer"]), first);
        }
        let call = if targets.len() > 1 { Table::from_iter([("one_of".into(), targets.into())]).into() } else { first };
        // An endpoint does not make the calls of its service, so each that gets requests needs the call.
        let routes = self.routes(from);
        let used = Vec::from_iter(routes.iter().filter(|route| is_used(&route.target)));
        let callers = if used.is_empty() { vec![&routes[0]] } else { used };
        callers.into_iter().try_fold(self, |system, route| system.add_call(&joined(&route.path, &["calls"]), &call))
    }

    /// Where a new call of a service goes, with weights: where its requests go now, or else to its endpoints. Its bare name would
    /// skip those.
    fn targets_of(&self, service: &str, is_used: &dyn Fn(&str) -> bool) -> Table {
        let mut routes = self.routes(service);
        if routes[1..].iter().any(|route| is_used(&route.target)) {
            routes.retain(|route| is_used(&route.target));
        } else if routes.len() > 1 && self.get(&joined(&routes[0].path, &["calls"])).is_none() {
            routes.remove(0);
        }
        let weight = |target: &str| self.get(&joined(&[], &["workload", "ask", target])).cloned().unwrap_or(1.into());
        routes.into_iter().map(|route| (route.target.clone(), weight(&route.target))).collect()
    }

    fn add_call(self, list: &[Step], call: &Value) -> Result<Self> {
        let Some((Value::Array(calls), place)) = self.get(list).zip(self.place_of(list)) else {
            return self.set(list, vec![call.clone()].into());
        };
        let place = [place, vec![Step::Index(calls.len())]].concat();
        // A list that is written with headers can have only tables.
        let as_table = |_| document::write(&self.text, &place, &Table::from_iter([("to".into(), call.clone())]).into());
        Self::read(document::write(&self.text, &place, call).or_else(as_table)?)
    }
}

/// Gives each value the number of its place in the stead of its span, which changes carry along.
fn number(value: &mut Spanned<DeValue>, place: Path, places: &mut Vec<Path>) {
    let mut content = std::mem::replace(value.get_mut(), DeValue::Boolean(false));
    let inner = |step| [&place[..], &[step]].concat();
    match &mut content {
        DeValue::Table(table) => {
            table.iter_mut().for_each(|(key, value)| number(value, inner(Step::Key(key.to_string())), places));
        }
        DeValue::Array(list) => {
            list.iter_mut().enumerate().for_each(|(index, item)| number(item, inner(Step::Index(index)), places));
        }
        // It would remove itself along with the setting.
        DeValue::String(text) if text.is_empty() => content = DeValue::Boolean(false),
        _ => {}
    }
    *value = Spanned::new(places.len()..places.len(), content);
    places.push(place);
}
