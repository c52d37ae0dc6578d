//! Changes single entries of a TOML text. Everything else stays as it was written, and no comment is lost.

use crate::{Error, Result};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use toml::Value;
use toml_edit::{DocumentMut, Item, Key};
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

/// A key of a table, or a position in a list.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize, JsonSchema)]
#[serde(untagged)]
pub(super) enum Step {
    Key(String),
    Index(usize),
}

pub(super) type Path = Vec<Step>;

/// What [`words`] has in place of a position. No setting and no service can have this name.
pub(super) const ITEM: &str = "#";

pub(super) fn joined(start: &[Step], keys: &[&str]) -> Path {
    start.iter().cloned().chain(keys.iter().map(|key| Step::Key(key.to_string()))).collect()
}

pub(super) fn words(path: &[Step]) -> Vec<&str> {
    path.iter().map(|step| if let Step::Key(key) = step { key } else { ITEM }).collect()
}

pub(super) fn at<'v>(value: &'v Value, path: &[Step]) -> Option<&'v Value> {
    path.iter().try_fold(value, |value, step| match step {
        Step::Key(key) => value.get(key),
        Step::Index(index) => value.get(index),
    })
}

/// All that is within a value at any depth. Each comes before its own contents.
pub(super) fn descendants<'v>(value: &'v Value, path: &[Step]) -> Vec<(Path, &'v Value)> {
    let entries = value.as_table().into_iter().flatten().map(|(key, inner)| (Step::Key(key.clone()), inner));
    let items = value.as_array().into_iter().flatten().enumerate().map(|(index, item)| (Step::Index(index), item));
    let with_contents = |(step, inner)| {
        let path = [path, &[step]].concat();
        [vec![(path.clone(), inner)], descendants(inner, &path)].concat()
    };
    entries.chain(items).flat_map(with_contents).collect()
}

pub(super) fn unchangeable() -> Error {
    Error::input("this cannot be changed from here, because of how the text is written", "change the text itself")
}

/// Replaces or adds a value. A position beyond the end of a list appends to it.
pub(super) fn write(text: &str, path: &[Step], value: &Value) -> Result<String> {
    let mut value: toml_edit::Value = value.to_string().parse().map_err(|_| unchangeable())?;
    edit(text, path, |outer, step| {
        if let Some(old) = entry(outer, step).and_then(Item::as_value_mut) {
            *value.decor_mut() = old.decor().clone();
            *old = value;
            return Some(());
        }
        match (step, outer) {
            (Step::Index(_), Item::ArrayOfTables(tables)) => tables.push(Item::from(value).into_table().ok()?),
            (Step::Index(_), list) => list.as_array_mut()?.push(value),
            // Where tables have headers, the new one gets one too.
            (Step::Key(key), Item::Table(table))
                if value.is_inline_table() && (path.len() == 1 || table.is_implicit() && !table.is_dotted()) =>
            {
                table.insert(key, Item::from(value).into_table().ok()?.into());
            }
            (Step::Key(key), table) => {
                table.as_table_like_mut()?.insert(key, value.into());
                respace(table);
            }
        }
        Some(())
    })
}

pub(super) fn remove(text: &str, path: &[Step]) -> Result<String> {
    edit(text, path, |outer, step| {
        entry(outer, step)?;
        match (step, outer) {
            (Step::Index(index), Item::ArrayOfTables(tables)) => _ = tables.remove(*index),
            (Step::Index(index), list) => {
                let list = list.as_array_mut()?;
                let indent = list.remove(*index).decor().prefix().cloned();
                // The next item moves up to its place in the line.
                if let Some((next, indent)) = list.get_mut(*index).zip(indent) {
                    next.decor_mut().set_prefix(indent);
                }
            }
            (Step::Key(key), table) => {
                table.as_table_like_mut()?.remove(key);
                respace(table);
            }
        }
        Some(())
    })
}

/// Changes the last key of a path, and keeps its place among the others.
pub(super) fn rename(text: &str, path: &[Step], name: &str) -> Result<String> {
    edit(text, path, |outer, step| {
        let table = outer.as_table_like_mut()?;
        let keys: Vec<Key> = table.iter().filter_map(|(key, _)| table.key(key).cloned()).collect();
        for key in keys {
            let item = table.remove(&key)?;
            let renamed = Key::new(name).with_leaf_decor(key.leaf_decor().clone());
            let is_meant = matches!(step, Step::Key(old) if old == key.get());
            table.entry_format(if is_meant { &renamed } else { &key }).or_insert(item);
        }
        Some(())
    })
}

/// `change` gets the table or list that has the end of the path.
fn edit(text: &str, path: &[Step], change: impl FnOnce(&mut Item, &Step) -> Option<()>) -> Result<String> {
    let edited = || {
        let mut document: DocumentMut = text.parse().ok()?;
        let (last, way) = path.split_last()?;
        change(way.iter().try_fold(document.as_item_mut(), entry)?, last)?;
        Some(with_lost_comments(document.to_string(), text))
    };
    edited().ok_or_else(unchangeable)
}

fn entry<'i>(item: &'i mut Item, step: &Step) -> Option<&'i mut Item> {
    match step {
        Step::Key(key) => item.as_table_like_mut()?.get_mut(key),
        Step::Index(index) => item.get_mut(index),
    }
}

/// The space before a closing brace belongs to the last value, which may now be another.
fn respace(table: &mut Item) {
    if let Some(table) = table.as_inline_table_mut().filter(|table| !table.to_string().trim().contains('\n')) {
        table.fmt();
    }
}

/// A comment goes with its entry. This puts those that are gone above the first line that has changed.
fn with_lost_comments(mut new: String, old: &str) -> String {
    let mut lost = Vec::from_iter(tokens(old, TokenKind::Comment).map(|span| &old[span]));
    for kept in tokens(&new, TokenKind::Comment) {
        if let Some(index) = lost.iter().position(|comment| *comment == &new[kept.clone()]) {
            lost.remove(index);
        }
    }
    let unchanged = new.bytes().zip(old.bytes()).take_while(|(new, old)| new == old).count();
    let line = tokens(&new, TokenKind::Newline).map(|span| span.end).take_while(|start| *start <= unchanged).last();
    new.insert_str(line.unwrap_or(0), &String::from_iter(lost.into_iter().flat_map(|comment| [comment, "\n"])));
    new
}

fn tokens(text: &str, kind: TokenKind) -> impl Iterator<Item = std::ops::Range<usize>> {
    let tokens = Source::new(text).lex().filter(move |token| token.kind() == kind);
    tokens.map(|token| token.span().start()..token.span().end())
}
