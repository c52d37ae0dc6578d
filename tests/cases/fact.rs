//! A fact about a result: a path, a relation, and a value in TOML or a second path.

use crate::Result;
use crate::path::{Path, descendants};
use serde_json::Value;

/// Whether what was found stands in a relation to what is expected; none if their types do not suit it.
type Relation = fn(&Value, &Value) -> Option<bool>;

/// A name that begins with another one comes before it.
const RELATIONS: &[(&str, Relation)] = &[
    ("is not", |found, expected| Some(found != expected)),
    ("is", |found, expected| Some(found == expected)),
    (">=", |found, bound| Some(found.as_f64()? >= bound.as_f64()?)),
    ("<=", |found, bound| Some(found.as_f64()? <= bound.as_f64()?)),
    (">", |found, bound| Some(found.as_f64()? > bound.as_f64()?)),
    ("<", |found, bound| Some(found.as_f64()? < bound.as_f64()?)),
    ("between", |found, range| Some((range[0].as_f64()?..=range[1].as_f64()?).contains(&found.as_f64()?))),
    ("counts", |found, count| Some(size(found)? as u64 == count.as_u64()?)),
    ("has", has),
    ("lacks", |found, pattern| has(found, pattern).map(|it| !it)),
    ("mentions in order", mentions_in_order),
    ("mentions", mentions),
    ("omits", |found, words| mentions(found, words).map(|it| !it)),
];

/// The error says what was found instead.
pub(crate) fn check(fact: &str, result: &Value) -> Result<()> {
    let (path, claim) = Path::parse(fact)?;
    let found = path.find(result)?;
    if claim == "is absent" {
        return found.map_or(Ok(()), |found| Err(format!("found {found}").into()));
    }
    let found = found.ok_or("the last step of the path matches nothing")?;
    if claim == "is present" {
        return Ok(());
    }
    let (name, relation, expected) = RELATIONS
        .iter()
        .find_map(|(name, relation)| Some((name, relation, claim.strip_prefix(name)?.strip_prefix(' ')?)))
        .ok_or("the relation is unknown; README.md lists them")?;
    let expected = match expected.strip_prefix('@') {
        Some(other) => match Path::parse(other)? {
            (path, "") => path.find(result)?.ok_or("the second path matches nothing")?,
            (_, rest) => return Err(format!("`{rest}` follows the second path").into()),
        },
        None => serde_json::to_value(expected.parse::<toml::Value>()?)?,
    };
    match relation(&found, &expected) {
        Some(true) => Ok(()),
        Some(false) => Err(format!("found {found}").into()),
        None => Err(format!("`{name}` cannot compare {expected} with {found}").into()),
    }
}

fn size(value: &Value) -> Option<usize> {
    value.as_array().map(Vec::len).or_else(|| Some(value.as_object()?.len()))
}

fn has(found: &Value, pattern: &Value) -> Option<bool> {
    match found {
        Value::Array(list) => Some(list.iter().any(|entry| fits(entry, pattern))),
        Value::Object(_) if pattern.is_object() => Some(fits(found, pattern)),
        _ => None,
    }
}

/// A table fits a pattern although it has further keys.
fn fits(value: &Value, pattern: &Value) -> bool {
    match pattern {
        Value::Object(keys) => keys.iter().all(|(key, inner)| value.get(key).is_some_and(|own| fits(own, inner))),
        _ => value == pattern,
    }
}

/// Whether one of the texts or keys within a value has all the words.
fn mentions(found: &Value, words: &Value) -> Option<bool> {
    let words = strings(words)?;
    // Where a line was wrapped means nothing.
    let unwrapped = |text: &str| Vec::from_iter(text.split_whitespace()).join(" ") + " ";
    let values = descendants(found);
    let keys = values.iter().filter_map(|value| value.as_object()).flat_map(|table| table.keys().map(String::as_str));
    let mut texts = values.iter().filter_map(|value| value.as_str()).chain(keys).map(unwrapped);
    Some(texts.any(|text| words.iter().all(|word| text.contains(word))))
}

fn mentions_in_order(found: &Value, words: &Value) -> Option<bool> {
    let rest = strings(words)?.into_iter().try_fold(found.as_str()?, |rest, word| Some(rest.split_once(word)?.1));
    Some(rest.is_some())
}

/// One string, or a list of at least one.
fn strings(value: &Value) -> Option<Vec<&str>> {
    match value {
        Value::Array(list) if !list.is_empty() => list.iter().map(Value::as_str).collect(),
        _ => Some(vec![value.as_str()?]),
    }
}
