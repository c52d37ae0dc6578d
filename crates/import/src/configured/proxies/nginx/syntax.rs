//! The notation of nginx. A directive becomes a key with its arguments as a text. A block becomes a map, with its arguments under `args`.

use crate::Refusal;
use crate::document::{Field, Node};
use crate::numbers::duration;
use faultlab_core::engine::Span;
use std::rc::Rc;

pub(super) const MAX_DEPTH: usize = 32;

const HELP: &str = "check the file with `nginx -t`; if it is a template, render it first";

struct Parser<'t> {
    rest: &'t str,
    line: usize,
}

/// The directives of a text that begins at this line of its file.
pub(super) fn parse(text: &str, line: usize) -> Result<Rc<Node>, Refusal> {
    Ok(Node::of_entries(line, Parser { rest: text, line }.block(0)?))
}

impl<'t> Parser<'t> {
    fn block(&mut self, depth: usize) -> Result<Vec<Field>, Refusal> {
        let opened = self.line;
        let mut line = self.line;
        let mut fields = Vec::new();
        let mut words: Vec<&str> = Vec::new();
        loop {
            let node = match (self.token(), &*words) {
                ("", []) if depth == 0 => return Ok(fields),
                ("}", []) if depth > 0 => return Ok(fields),
                ("", []) => return Err(Refusal::at(opened, "this block has no closing `}`", HELP)),
                (sign @ (";" | "{" | "}"), []) => {
                    return Err(Refusal::at(self.line, format!("`{sign}` is unexpected"), HELP));
                }
                ("" | "}", _) => return Err(Refusal::at(line, "this directive has no closing `;`", HELP)),
                ("{", _) if depth == MAX_DEPTH => return Err(Refusal::at(line, "blocks are nested too deeply", HELP)),
                ("{", [name, ..]) if name.ends_with("_by_lua_block") => Node::of_text(line, self.lua()),
                ("{", [_, arguments @ ..]) => {
                    let arguments = ("args".into(), Node::of_text(line, &arguments.join(" ")));
                    Node::of_entries(line, [vec![arguments], self.block(depth + 1)?].concat())
                }
                (";", ["server" | "limit_req_zone", first, named @ ..]) => parameters(line, first, named),
                (";", ["limit_req", named @ ..]) => parameters(line, "", named),
                (";", [_, arguments @ ..]) => Node::of_text(line, &arguments.join(" ")),
                (word, _) => {
                    line = if words.is_empty() { self.line } else { line };
                    words.push(word.trim_matches(['"', '\'']));
                    continue;
                }
            };
            fields.push((words[0].into(), node));
            words.clear();
        }
    }

    /// The next sign, or word with its quotes. It is empty at the end of the text.
    fn token(&mut self) -> &'t str {
        loop {
            self.take(self.rest.find(|character: char| !character.is_whitespace()));
            if !self.rest.starts_with('#') {
                break;
            }
            self.take(self.rest.find('\n'));
        }
        let mut characters = self.rest.char_indices();
        let Some((_, first)) = characters.next() else { return "" };
        if matches!(first, ';' | '{' | '}') {
            return self.take(Some(1));
        }
        let is_quoted = matches!(first, '"' | '\'');
        let mut previous = first;
        for (index, character) in characters {
            let is_escaped = previous == '\\' || (previous, character) == ('$', '{');
            let ends =
                if is_quoted { character == first } else { character.is_whitespace() || ";{".contains(character) };
            if ends && !is_escaped {
                return self.take(Some(index + usize::from(is_quoted)));
            }
            previous = if is_escaped { ' ' } else { character };
        }
        self.take(None)
    }

    /// Code in another language, up to the brace that closes it.
    fn lua(&mut self) -> &'t str {
        let mut depth = 1;
        // What ends the string or the comment in which a character stands.
        let mut awaited = None;
        let mut previous = ' ';
        let end = self.rest.find(|character| {
            match (awaited, previous, character) {
                (Some(end), ..) if character == end && previous != '\\' || character == '\n' => awaited = None,
                (None, '-', '-') => awaited = Some('\n'),
                (None, _, '"' | '\'') => awaited = Some(character),
                (None, _, '{') => depth += 1,
                (None, _, '}') => depth -= 1,
                _ => {}
            }
            previous = if previous == '\\' { ' ' } else { character };
            depth == 0
        });
        self.take(end.map(|end| end + 1))
    }

    /// So many bytes, or all that are left.
    fn take(&mut self, length: Option<usize>) -> &'t str {
        let (taken, rest) = self.rest.split_at(length.unwrap_or(self.rest.len()));
        self.rest = rest;
        self.line += taken.matches('\n').count();
        taken
    }
}

/// Parameters such as `weight=2` become a map, so that each is accounted for.
fn parameters(line: usize, first: &str, named: &[&str]) -> Rc<Node> {
    let pairs = named.iter().map(|word| word.split_once('=').unwrap_or((word, "on"))).chain([("args", first)]);
    Node::of_entries(line, pairs.map(|(key, value)| (key.into(), Node::of_text(line, value))).collect())
}

/// A length of time. A number alone counts seconds.
pub(super) fn time(node: &Node) -> Option<Span> {
    node.parsed(|text| duration(&text.replace(' ', "")).or_else(|| duration(&format!("{text}s"))))
}
