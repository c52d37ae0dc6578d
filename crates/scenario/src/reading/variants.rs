//! `[variants]`: the same scenario with a few settings changed, in the same file.
//!
//! A variant says only what differs: `"with a breaker" = { config.breaker = 5 }`. Its tables are laid over those of the file, setting by
//! setting; a list replaces a list, and an empty text removes a setting. The result is read like any other scenario, and a mistake in
//! it is found at its line. All variants have the seed of the file, so the random draws are the same for all of them.
//!
//! A table that is laid over a list of calls changes the calls that it names: `calls.payment.optional = true`. So two changes of one list
//! do not undo each other.
//!
//! Any other item of a list goes by its index, as in `--set`: `fault.0.for = "1s"`.
//!
//! A `[[change]]` is laid over the file in the same way, and then is a part of it. TOML lets no table be opened twice, so this is the only
//! form in which a cure or a correction can be appended to any file.

use super::diagnostic::{MOST_PROBLEMS, Problem};
use schemars::{Schema, json_schema};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

pub(crate) const KEY: &str = "variants";

/// The key of the list of changes.
pub(crate) const CHANGE: &str = "change";

/// More variants than this are no comparison that a person reads, and each is read and checked.
const MOST: usize = 32;

/// What an editor knows of them.
pub(crate) fn schema() -> Schema {
    json_schema!({
        "description": "The same scenario with a few settings changed: \"without retries\" = { config.retries = 0 }. An empty text removes a setting.",
        "type": "object",
        "maxProperties": MOST,
        "additionalProperties": { "type": "object", "minProperties": 1 },
    })
}

/// What an editor knows of changes.
pub(crate) fn schema_of_changes() -> Schema {
    json_schema!({
        "description": "Settings that replace those of the file, as in config.calls.retries = 0. An empty text removes a setting.",
        "type": "array",
        "items": { "type": "object" },
    })
}

/// Lays the changes of a file over it, in their order.
pub fn apply_changes(file: &mut DeTable<'_>) -> Result<(), Problem> {
    let Some(changes) = file.remove(CHANGE) else { return Ok(()) };
    let help = "write [[change]], and below it lines such as config.calls.retries = 0";
    let wrong = |at, message: &str| Problem::new(at, message.to_owned(), help.to_owned());
    let at = changes.span();
    let DeValue::Array(changes) = changes.into_inner() else { return Err(wrong(at, "the changes are a list")) };
    for change in changes {
        let at = change.span();
        match change.into_inner() {
            DeValue::Table(change) if ["pattern", CHANGE].iter().any(|key| change.contains_key(*key)) => {
                return Err(wrong(at, "a change cannot have `pattern` or `change`"));
            }
            DeValue::Table(change) => lay_over(file, change)?,
            _ => return Err(wrong(at, "a change is a table of settings")),
        }
    }
    Ok(())
}

/// Takes the variants out of a file: each name, and the file as the variant has it.
pub(crate) fn take<'t>(file: &mut DeTable<'t>) -> Result<Vec<(String, DeTable<'t>)>, Vec<Problem>> {
    let Some(variants) = file.remove(KEY) else { return Ok(Vec::new()) };
    let help = "write [variants], and below it such as \"without retries\" = { config.retries = 0 }";
    let wrong = |at, message: &str| Problem::new(at, message.to_owned(), help.to_owned());
    let at = variants.span();
    let DeValue::Table(variants) = variants.into_inner() else {
        return Err(vec![wrong(at, "the variants are a table")]);
    };
    if variants.len() > MOST {
        return Err(vec![wrong(at, &format!("there are {} variants, and {MOST} are allowed", variants.len()))]);
    }
    let (mut changed, mut problems) = (Vec::new(), Vec::new());
    for (name, changes) in variants {
        let problem = match changes.get_ref() {
            _ if name.get_ref().trim().is_empty() => Some("a variant needs a name"),
            DeValue::Table(table) if table.is_empty() => Some("this variant changes nothing"),
            DeValue::Table(table) if table.contains_key("pattern") => Some("a variant has the pattern of its file"),
            DeValue::Table(table) => table.contains_key(KEY).then_some("a variant has no variants"),
            _ => Some("a variant is a table of the settings that differ"),
        };
        let at = changes.span();
        match (problem, changes.into_inner()) {
            (None, DeValue::Table(changes)) => {
                let mut whole = file.clone();
                match lay_over(&mut whole, changes) {
                    Ok(()) => changed.push((name.into_inner().into_owned(), whole)),
                    Err(problem) => problems.push(mistake(problem, name.get_ref())),
                }
            }
            (problem, _) => problems.push(wrong(at, problem.unwrap_or("a variant is a table"))),
        }
    }
    problems.truncate(MOST_PROBLEMS);
    if problems.is_empty() { Ok(changed) } else { Err(problems) }
}

/// Changes a table, setting by setting.
fn lay_over<'t>(table: &mut DeTable<'t>, changes: DeTable<'t>) -> Result<(), Problem> {
    for (key, value) in changes {
        let name: &str = key.get_ref();
        let mut old = table.get_mut(name);
        let is_of_calls = old.as_mut().zip(value.get_ref().as_table()).is_some_and(|(old, new)| names_calls(old, new));
        match (old, value.get_ref()) {
            (Some(old), DeValue::Table(changes)) if old.get_ref().is_table() => lay_over_item(old, changes)?,
            (Some(old), DeValue::Table(changes)) if is_of_calls => {
                for (name, changes) in changes {
                    let changes = changes.get_ref().as_table().expect("`names_calls` has checked it");
                    calls_to(old, name.get_ref()).into_iter().try_for_each(|call| lay_over_item(call, changes))?;
                }
            }
            (Some(old), DeValue::Table(changes)) if old.get_ref().is_array() && is_of_items(name, changes) => {
                lay_over_list(name, old, changes)?;
            }
            (_, DeValue::String(text)) if text.is_empty() => drop(table.remove(name)),
            _ => drop(table.insert(key, value)),
        }
    }
    Ok(())
}

/// Whether a table changes the items of a list. Some lists may also be replaced by a table, but that of the faults may not.
fn is_of_items(list: &str, changes: &DeTable<'_>) -> bool {
    list == "fault" || changes.keys().all(|key| key.get_ref().parse::<usize>().is_ok())
}

/// Changes the items of a list by their indices. These are the file's own, even if an earlier item is removed.
fn lay_over_list<'t>(name: &str, list: &mut Spanned<DeValue<'t>>, changes: &DeTable<'t>) -> Result<(), Problem> {
    let DeValue::Array(items) = list.get_mut() else { return Ok(()) };
    let mut by_index = DeTable::new();
    for (index, item) in items.iter().enumerate() {
        by_index.insert(Spanned::new(item.span(), index.to_string().into()), item.clone());
    }
    if let Some(index) = changes.keys().find(|index| !by_index.contains_key(index.get_ref().as_ref())) {
        let message = format!("`{name}` is a list of {}, so it has no item {}", items.len(), index.get_ref());
        let help = format!("name an item by its index from 0, as in {name}.0, or write the whole list");
        return Err(Problem::new(index.span(), message, help));
    }
    lay_over(&mut by_index, changes.clone())?;
    *items = (0..items.len()).filter_map(|index| by_index.remove(index.to_string().as_str())).collect();
    Ok(())
}

/// Changes a table, or a call that is only a name so far.
fn lay_over_item<'t>(item: &mut Spanned<DeValue<'t>>, changes: &DeTable<'t>) -> Result<(), Problem> {
    if item.get_ref().is_str() {
        let to = (Spanned::new(item.span(), "to".into()), item.clone());
        *item.get_mut() = DeValue::Table([to].into_iter().collect());
    }
    match item.get_mut() {
        DeValue::Table(table) => lay_over(table, changes.clone()),
        _ => Ok(()),
    }
}

/// Whether a value is a list, and has a call for each of the changes.
fn names_calls(list: &mut Spanned<DeValue<'_>>, changes: &DeTable<'_>) -> bool {
    list.get_ref().is_array()
        && !changes.is_empty()
        && changes
            .iter()
            .all(|(name, changes)| changes.get_ref().is_table() && !calls_to(list, name.get_ref()).is_empty())
}

/// The calls that may go to this name, in inner lists too.
fn calls_to<'v, 't>(value: &'v mut Spanned<DeValue<'t>>, name: &str) -> Vec<&'v mut Spanned<DeValue<'t>>> {
    let call = value.get_ref();
    let to = call.get("to").map_or(call, Spanned::get_ref);
    if to.as_str() == Some(name) || call.get("one_of").is_some_and(|choice| choice.get_ref().get(name).is_some()) {
        return vec![value];
    }
    match value.get_mut() {
        DeValue::Array(list) => list.iter_mut().flat_map(|item| calls_to(item, name)).collect(),
        _ => Vec::new(),
    }
}

/// A mistake in a variant says in which one. Its place may lie in the rest of the file, which is right without the variant.
pub(crate) fn mistake(problem: Problem, variant: &str) -> Problem {
    Problem { message: format!("in the variant \"{variant}\": {}", problem.message), ..problem }
}
