//! YAML as a tree.
//!
//! Anchors are shared, not copied, so a file cannot grow by naming one value many times. Merge keys (`<<: *default`) are filled in as soon as
//! their map ends: what the map says itself counts more.

use super::{Field, Node, Value};
use crate::Refusal;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use saphyr_parser::{Event, Parser, ScalarStyle};
use std::rc::Rc;

/// How deep values may lie in each other. No file of people comes near.
const DEEPEST: usize = 64;

/// How many values a file may have. They need about half a gigabyte.
const MOST_VALUES: usize = 6_000_000;

/// What only templates of Helm have between their double braces.
const HELM: [&str; 6] = [".Values", ".Release", ".Chart", "include \"", "template \"", "tpl "];

/// A list or map that has not ended yet.
struct Open {
    line: usize,
    anchor: usize,
    tag: Option<String>,
    items: Vec<Rc<Node>>,
    /// The keys of a map, one for each value but perhaps the last.
    keys: Option<Vec<Box<str>>>,
}

/// The documents of a text that are not empty; at least one, which may be nothing.
pub(crate) fn read(text: &str) -> Result<Vec<Rc<Node>>, Refusal> {
    // The standard wants a bracket that closes a list to stand further right than the key of the list. Docker does not, and people put it
    // below the key.
    parse(text).or_else(|refusal| {
        let is_template =
            |line: &str| !line.trim_start().starts_with('#') && (is_helm(line) || line.trim_start().starts_with("{{"));
        let template = text.lines().position(is_template).map(|place| unrendered(place + 1));
        parse(&with_brackets_moved(text)).map_err(|_| template.unwrap_or(refusal))
    })
}

fn is_helm(text: &str) -> bool {
    text.split_once("{{").is_some_and(|(_, inner)| HELM.iter().any(|word| inner.contains(word)))
}

fn unrendered(line: usize) -> Refusal {
    let help = "render it first, as in `helm template CHART | faultlab import -`";
    Refusal::at(line, "this is a template that is not rendered, such as one of a Helm chart", help)
}

/// The text with a space more before each line that begins with a closing bracket.
fn with_brackets_moved(text: &str) -> String {
    let closes = |line: &str| line.trim_start_matches(' ').starts_with([']', '}']);
    text.split_inclusive('\n').flat_map(|line| [if closes(line) { " " } else { "" }, line]).collect()
}

fn parse(text: &str) -> Result<Vec<Rc<Node>>, Refusal> {
    let mut documents = Vec::new();
    let mut open: Vec<Open> = Vec::new();
    let mut anchors = OrderedMap::new();
    let nothing = Node::new(1, Value::Nothing);
    let mut line = 1;
    for (count, event) in Parser::new_from_str(text).enumerate() {
        let (event, span) = event.map_err(|error| {
            let message = format!("this is not valid YAML: {}", error.info());
            Refusal::at(error.marker().line(), message, "correct the line; often it is the indentation, or a tab")
        })?;
        let previous_line = std::mem::replace(&mut line, span.start.line());
        if count == MOST_VALUES {
            return Err(Refusal::at(
                line,
                "the file has too many values",
                "export one namespace, or fewer kinds of objects",
            ));
        }
        // YAML reads `{{ name }}` as a map whose key is a map.
        let is_key =
            open.last().is_some_and(|open| open.keys.as_ref().is_some_and(|keys| keys.len() == open.items.len()));
        if is_key && matches!(event, Event::MappingStart(..)) {
            return Err(unrendered(line));
        }
        let (anchor, tag, node) = match event {
            Event::Scalar(text, style, anchor, tag) => {
                // A longer text is a file in a ConfigMap, which may be a template for another program.
                if is_helm(&text) && !text.contains('\n') {
                    return Err(unrendered(line));
                }
                let node = match style {
                    ScalarStyle::Plain if matches!(&*text, "" | "~" | "null") => Node::new(line, Value::Nothing),
                    ScalarStyle::Plain => Node::of_text(line, decimal(&text).as_deref().unwrap_or(&text)),
                    _ => Node::of_text(line, &text),
                };
                (anchor, tag.map(|tag| tag.suffix.clone()), node)
            }
            Event::SequenceStart(anchor, ref tag) | Event::MappingStart(anchor, ref tag) => {
                if open.len() == DEEPEST {
                    return Err(Refusal::at(
                        line,
                        "values lie too deep in each other here",
                        "check what wrote the file",
                    ));
                }
                let keys = matches!(event, Event::MappingStart(..)).then(Vec::new);
                // A block begins below its key, and a reader looks for the key.
                let has_key = open.last().is_some_and(|open| open.keys.is_some());
                let line = if has_key { previous_line } else { line };
                open.push(Open {
                    line,
                    anchor,
                    tag: tag.as_ref().map(|tag| tag.suffix.clone()),
                    items: Vec::new(),
                    keys,
                });
                continue;
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let Some(Open { line, anchor, tag, items, keys }) = open.pop() else { continue };
                match keys {
                    Some(keys) => (anchor, tag, Node::of_entries(line, merged(keys.into_iter().zip(items).collect()))),
                    None => (anchor, tag, Node::of_items(line, items)),
                }
            }
            Event::Alias(anchor) => {
                let node = anchors.get(&anchor).unwrap_or(&nothing);
                if let Some(open) = open.last_mut() {
                    // Each use of an anchor has a mark of its own.
                    add(open, Node::new(line, node.value.clone()));
                }
                continue;
            }
            _ => continue,
        };
        let node = tagged(node, tag.as_deref());
        if anchor > 0 {
            anchors.insert(anchor, Rc::clone(&node));
        }
        match open.last_mut() {
            Some(open) => add(open, node),
            None if matches!(node.value, Value::Nothing) => {}
            None => documents.push(node),
        }
    }
    Ok(if documents.is_empty() { vec![nothing] } else { documents })
}

/// A whole number of YAML 1.1 in plain digits. The parsers of Go and Java take `010` for 8, and `3_000` for 3000.
fn decimal(text: &str) -> Option<String> {
    let is_special = text.starts_with('0') || text.starts_with(|it: char| it.is_ascii_digit()) && text.contains('_');
    let digits = is_special.then(|| text.replace('_', ""))?;
    let radix = if digits.starts_with('0') { 8 } else { 10 };
    Some(u64::from_str_radix(&digits, radix).ok()?.to_string())
}

fn tagged(node: Rc<Node>, tag: Option<&str>) -> Rc<Node> {
    let value = match tag {
        Some("reset") => Value::Nothing,
        Some("override") => node.value.clone(),
        _ => return node,
    };
    Rc::new(Node { line: node.line, value, mark: node.mark.clone(), reasons: node.reasons.clone(), replaces: true })
}

/// Adds a value to a list. In a map, keys and values take turns.
fn add(open: &mut Open, node: Rc<Node>) {
    match &mut open.keys {
        Some(keys) if keys.len() == open.items.len() => keys.push(node.peek().unwrap_or_default().into()),
        _ => open.items.push(node),
    }
}

/// The entries of a map, with those that merge keys bring.
fn merged(entries: Vec<Field>) -> Vec<Field> {
    if entries.iter().all(|(key, _)| &**key != "<<") {
        return entries;
    }
    let (merges, mut entries): (Vec<_>, Vec<_>) = entries.into_iter().partition(|(key, _)| &**key == "<<");
    let mut known: OrderedSet<Box<str>> = entries.iter().map(|(key, _)| key.clone()).collect();
    for (_, node) in &merges {
        let maps = std::iter::once(node).chain(node.items());
        for (key, value) in maps.flat_map(|map| map.fields()) {
            if known.insert(key.clone()) {
                entries.push((key.clone(), Node::new(value.line, value.value.clone())));
            }
        }
    }
    entries
}
