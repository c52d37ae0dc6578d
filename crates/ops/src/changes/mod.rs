//! Changes to the settings of a scenario file, written as `KEY=VALUE`.

mod intervention;

pub(crate) use intervention::{Action, Intervention, Key, TimedFault, as_arguments};

use crate::Error;
use serde::Deserialize as _;
use toml::de::{DeTable, Deserializer};
use toml::{Table, Value};

/// The table of a scenario's text, with the changes that it lists itself and then with these.
pub fn table_of(text: &str, changes: &[String]) -> Result<Table, Error> {
    let refused =
        |cause: &str| Error::input(format!("--set cannot change this file: {cause}"), "edit the file instead");
    let mut file = DeTable::parse(text).map_err(|error| refused(error.message()))?;
    faultlab_scenario::apply_changes(file.get_mut()).map_err(|problem| refused(&problem.message))?;
    let file = Table::deserialize(Deserializer::from(file)).map_err(|error| refused(error.message()))?;
    let parse = |change: &String| change.parse().map_err(|what| Error::BadChange(format!("{change}: {what}")));
    applied(file, &changes.iter().map(parse).collect::<Result<Vec<_>, _>>()?)
}

/// The file with these changes.
pub(crate) fn applied(file: Table, changes: &[Intervention]) -> Result<Table, Error> {
    let mut file = Value::Table(file);
    for change @ Intervention { key, value } in changes {
        set(&mut file, &key.0, value.clone()).map_err(|what| Error::BadChange(format!("{change}: {what}")))?;
    }
    let Value::Table(table) = file else { unreachable!("only what is within the table changes") };
    Ok(table)
}

/// Gives a setting a value. An empty text removes it.
fn set(file: &mut Value, keys: &[String], value: Value) -> Result<(), String> {
    let is_removal = value.as_str() == Some("");
    // A variant that has its own value would undo the change.
    let mut is_in_variant = false;
    let variants = file.get_mut("variants").and_then(Value::as_table_mut);
    for (_, variant) in variants.into_iter().flatten() {
        if find(variant, keys).is_none() {
            continue;
        }
        put(variant, keys, value.clone())?;
        is_in_variant = true;
        // Further down, an empty text removes a setting only if the file has the table around it.
        if is_removal && keys.len() > 1 {
            remove(variant, keys);
        }
    }
    if !is_removal {
        return put(file, keys, value);
    }
    match remove(file, keys).is_some() || is_in_variant {
        true => Ok(()),
        false => Err("the file does not say it, so it cannot be taken out".into()),
    }
}

/// The parts of a key as TOML writes it: `config.services."eu.shop".queue`.
pub fn keys(key: &str) -> Option<Vec<String>> {
    let mut value = Value::Table(toml::from_str(&format!("{key} = 0")).ok()?);
    let mut keys = Vec::new();
    while let Value::Table(table) = value {
        let (key, inner) = table.into_iter().next()?;
        keys.push(key);
        value = inner;
    }
    Some(keys)
}

/// The value under these keys. In a list, a key is an index from 0 on or the target of a call.
pub(crate) fn get<'t>(table: &'t Table, keys: &[&str]) -> Option<&'t Value> {
    let (first, rest) = keys.split_first()?;
    rest.iter().try_fold(table.get(*first)?, |value, key| match value {
        Value::Array(list) => match key.parse::<usize>() {
            Ok(index) => list.get(index),
            Err(_) => calls(value).into_iter().find(|call| targets(call).contains(key)),
        },
        _ => value.get(key),
    })
}

/// The entries of a table; none if there is no table.
pub(crate) fn entries(table: Option<&Value>) -> impl Iterator<Item = (&String, &Value)> {
    table.and_then(Value::as_table).into_iter().flatten()
}

/// The same as [`get`], to change it.
fn find<'v>(value: &'v mut Value, keys: &[String]) -> Option<&'v mut Value> {
    keys.iter().try_fold(value, |value, key| match value {
        Value::Table(table) => table.get_mut(key),
        Value::Array(_) if key.parse::<usize>().is_err() => calls_to(value, key).into_iter().next(),
        Value::Array(list) => list.get_mut(key.parse::<usize>().ok()?),
        _ => None,
    })
}

fn remove(file: &mut Value, keys: &[String]) -> Option<Value> {
    let (last, outer) = keys.split_last()?;
    match find(file, outer)? {
        Value::Table(table) => table.remove(last),
        Value::Array(list) => {
            let place = last.parse().ok().filter(|place| *place < list.len())?;
            Some(list.remove(place))
        }
        _ => None,
    }
}

/// Puts a value under these keys, and makes the tables that are missing.
fn put(mut place: &mut Value, keys: &[String], value: Value) -> Result<(), String> {
    let mut outer = "";
    for (depth, key) in keys.iter().enumerate() {
        if place.is_array() && key.parse::<usize>().is_err() && !calls_to(place, key).is_empty() {
            return put_into_calls(calls_to(place, key), &keys[depth + 1..], &value);
        }
        place = match place {
            Value::Table(table) => table.entry(key).or_insert_with(|| Value::Table(Table::new())),
            Value::Array(list) => {
                let length = list.len();
                let item = key.parse().ok().and_then(|index: usize| list.get_mut(index));
                item.ok_or_else(|| format!("`{outer}` is a list of {length}, and its items have numbers from 0 on"))?
            }
            _ => return Err(format!("`{outer}` is no table")),
        };
        outer = key;
    }
    *place = value;
    Ok(())
}

/// A call that is named by its target keeps what the change leaves out, as it does under `[[change]]`.
fn put_into_calls(calls: Vec<&mut Value>, keys: &[String], value: &Value) -> Result<(), String> {
    for call in calls {
        if call.is_str() {
            *call = Table::from_iter([("to".to_owned(), call.clone())]).into();
        }
        match value.as_table() {
            _ if !keys.is_empty() => put(call, keys, value.clone())?,
            Some(settings) => {
                for (name, value) in settings {
                    put(call, std::slice::from_ref(name), merged(call.get(name), value))?;
                }
            }
            None => return Err("a call takes a table of settings, such as { optional = true }".into()),
        }
    }
    Ok(())
}

/// A new table with what else the old one had. `--set` replaces a table and `[[change]]` adds to it, and both must give the same.
pub(crate) fn merged(old: Option<&Value>, new: &Value) -> Value {
    let Some((old, new)) = old.and_then(Value::as_table).zip(new.as_table()) else { return new.clone() };
    old.clone().into_iter().chain(new.clone()).collect::<Table>().into()
}

/// The single calls in a list, and in its inner lists.
pub(crate) fn calls(list: &Value) -> Vec<&Value> {
    list.as_array().map_or(vec![list], |list| list.iter().flat_map(calls).collect())
}

/// What one call may go to.
pub(crate) fn targets(call: &Value) -> Vec<&str> {
    let one_of = entries(call.get("one_of")).map(|(name, _)| name.as_str());
    call.get("to").unwrap_or(call).as_str().into_iter().chain(one_of).collect()
}

fn calls_to<'v>(value: &'v mut Value, name: &str) -> Vec<&'v mut Value> {
    match value {
        Value::Array(list) => list.iter_mut().flat_map(|item| calls_to(item, name)).collect(),
        call => Vec::from_iter(targets(call).contains(&name).then_some(call)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variant_after(variant: &str, change: &str) -> Value {
        let text = format!("fault = [{{ at = '1s' }}, {{ at = '2s' }}]\nvariants.a = {variant}");
        table_of(&text, &[change.to_owned()]).unwrap()["variants"]["a"].clone()
    }

    #[test]
    fn a_call_is_changed_by_its_name_alike_by_set_and_in_the_file() {
        let file = "calls = ['a', ['b', { to = 'a', eject = { most = '9%' } }], { one_of = { c = 1, d = 1 } }]";
        let changes = ["calls.a = { eject = { failures = 2 } }", "calls.d.retries = 1"].map(str::to_owned);
        let expected = "calls = [{ to = 'a', eject.failures = 2 }, ['b', { to = 'a', eject = { most = '9%', failures = 2 } }], \
                        { one_of = { c = 1, d = 1 }, retries = 1 }]";
        let expected: Table = expected.parse().unwrap();
        assert_eq!(table_of(file, &changes).unwrap(), expected);
        assert_eq!(table_of(&format!("{file}\n[[change]]\n{}", changes.join("\n")), &[]).unwrap(), expected);
    }

    #[test]
    fn no_variant_undoes_a_change() {
        for (before, change, after) in [
            ("{ limits.events = 5 }", "limits.events=7", "{ limits.events = 7 }"),
            ("{ limits.events = 5 }", "limits.events=", "{ limits = {} }"),
            ("{ seed = 5 }", "seed=", "{ seed = '' }"),
            ("{ fault = [{ at = '3s' }] }", "fault.0.at=", "{ fault = [{}] }"),
            ("{ fault = [{ at = '3s' }] }", "fault.0=", "{ fault = [] }"),
        ] {
            assert_eq!(variant_after(before, change), after.parse().unwrap(), "{before} with {change}");
        }
    }

    #[test]
    fn a_change_adds_nothing_to_what_a_variant_removes_or_replaces() {
        for (variant, change) in [
            ("{ config.breaker = '' }", "config.breaker.failures=5"),
            ("{ fault = [{ at = '3s' }] }", "fault.1.at=4s"),
            ("{ fault = [{ pause = 'n1' }] }", "fault.0.crash=n2"),
        ] {
            assert_eq!(variant_after(variant, change), variant.parse().unwrap(), "{variant} with {change}");
        }
    }
}
