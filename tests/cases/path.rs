//! Paths into a result, such as `rows[target=db].faults[cut off].lost`.

use crate::Result;
use serde_json::Value;

enum Step<'p> {
    /// A key of a table, or an index of a list. A negative index counts from the end.
    Key(&'p str),
    /// The first entry whose field has this value.
    Find(&'p str, &'p str),
    Children,
    /// The value itself, and everything within it.
    Descendants,
}

pub(crate) struct Path<'p>(Vec<Step<'p>>);

impl<'p> Path<'p> {
    /// Reads the path at the beginning of a text, and returns the rest as well.
    pub(crate) fn parse(mut text: &'p str) -> Result<(Self, &'p str)> {
        let mut steps = Vec::new();
        while !text.is_empty() && !text.starts_with(' ') {
            let (word, rest) = match text.strip_prefix('[') {
                Some(inner) => inner.split_once(']').ok_or("a bracket is not closed")?,
                None => text.split_at(text.find(['.', '[', ' ']).unwrap_or(text.len())),
            };
            steps.push(match word {
                "" => return Err("the path has an empty step".into()),
                "*" => Step::Children,
                "**" => Step::Descendants,
                _ => word.split_once('=').map_or(Step::Key(word), |(field, value)| Step::Find(field, value)),
            });
            text = rest.strip_prefix('.').unwrap_or(rest);
        }
        Ok((Self(steps), text.trim_start()))
    }

    /// What the path leads to. With a wildcard, that is the list of all matches.
    ///
    /// Only the last step may find nothing, or else a mistyped path would prove any absence.
    pub(crate) fn find(&self, root: &Value) -> Result<Option<Value>> {
        let mut found = vec![root];
        for (index, step) in self.0.iter().enumerate() {
            let next = Vec::from_iter(found.iter().flat_map(|value| step.take(value)).filter(|it| !it.is_null()));
            if next.is_empty() && index + 1 < self.0.len() {
                return Err(format!("step {} of the path matches nothing in {}", index + 1, found[0]).into());
            }
            found = next;
        }
        let has_wildcard = self.0.iter().any(|step| matches!(step, Step::Children | Step::Descendants));
        Ok(found.first().map(|&first| match has_wildcard {
            true => found.iter().copied().cloned().collect(),
            false => first.clone(),
        }))
    }
}

impl Step<'_> {
    fn take<'v>(&self, value: &'v Value) -> Vec<&'v Value> {
        match (self, value) {
            (Self::Key(index), Value::Array(list)) => {
                let from_end = |back: &str| list.len().checked_sub(back.parse().ok()?);
                let index = index.strip_prefix('-').map_or_else(|| index.parse().ok(), from_end);
                Vec::from_iter(index.and_then(|index| list.get(index)))
            }
            (Self::Key(key), _) => Vec::from_iter(value.get(key)),
            (Self::Find(field, wanted), _) => {
                let fits = |it: &Value| it.as_str().map_or_else(|| it.to_string(), str::to_owned) == *wanted;
                Vec::from_iter(children(value).into_iter().find(|entry| entry.get(field).is_some_and(fits)))
            }
            (Self::Children, _) => children(value),
            (Self::Descendants, _) => descendants(value),
        }
    }
}

fn children(value: &Value) -> Vec<&Value> {
    match value {
        Value::Array(list) => list.iter().collect(),
        Value::Object(table) => table.values().collect(),
        _ => Vec::new(),
    }
}

pub(crate) fn descendants(value: &Value) -> Vec<&Value> {
    [value].into_iter().chain(children(value).into_iter().flat_map(descendants)).collect()
}
