//! The notation of HAProxy. A section becomes a map with its `name`, and `timeout server 5s` its key `timeout-server`.

use super::super::is_keyword;
use super::is_section;
use crate::Refusal;
use crate::document::{Field, Node};
use crate::numbers::duration;
use faultlab_core::engine::Span;
use std::rc::Rc;

const HELP: &str = "check the file with `haproxy -c -f`; if it is a template, render it first";

/// The options of a server that have no value, beside those that begin with one of [`FLAG_STARTS`].
const FLAGS: &str = "check backup disabled enabled ssl check-ssl check-send-proxy check-via-socks4 agent-check stick non-stick tfo \
                     allow-0rtt ssl-reuse tls-tickets strict-maxconn";
const FLAG_STARTS: [&str; 3] = ["no-", "force-", "send-proxy"];

pub(super) fn parse(text: &str) -> Result<Rc<Node>, Refusal> {
    let mut sections: Vec<(String, usize, Vec<Field>)> = Vec::new();
    let mut conditions = 0;
    for (line, text) in (1..).zip(text.lines()) {
        let words = words(text);
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        match (&*words, sections.last_mut()) {
            ([], _) => {}
            ([".if", ..], Some((_, _, fields))) => {
                let (key, condition) = field(line, "if", "");
                condition.ignore("the lines up to its `.endif` are left out");
                fields.push((key, condition));
                conditions += 1;
            }
            ([".endif"], _) if conditions > 0 => conditions -= 1,
            _ if conditions > 0 => {}
            ([kind, rest @ ..], _) if is_section(kind) => {
                let mut fields = vec![field(line, "name", rest.first().unwrap_or(&""))];
                if let [.., "from", defaults] = rest {
                    fields.push(field(line, "from", defaults));
                }
                sections.push(((*kind).to_owned(), line, fields));
            }
            ([first, ..], Some((_, _, fields))) if is_keyword(&first.replace('.', "-")) => {
                fields.push(directive(line, &words))
            }
            _ => return Err(Refusal::at(line, "this is neither a section of HAProxy nor a setting in one", HELP)),
        }
    }
    let sections = sections.into_iter().map(|(kind, line, fields)| (kind.into(), Node::of_entries(line, fields)));
    Ok(Node::of_entries(1, sections.collect()))
}

/// The words of a line, without quotes and the comment.
fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    let mut characters = line.chars();
    while let Some(character) = characters.next() {
        match (character, quote) {
            ('\\', _) => word.extend(characters.next()),
            ('#', None) => break,
            ('"' | '\'', None) => quote = Some(character),
            (_, None) if character.is_whitespace() => words.push(std::mem::take(&mut word)),
            _ if quote == Some(character) => quote = None,
            _ => word.push(character),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}

fn field(line: usize, key: &str, value: &str) -> Field {
    (key.into(), Node::of_text(line, value))
}

fn directive(line: usize, words: &[&str]) -> Field {
    let server = |key: &str, first: &[&str], rest: &[&str]| (key.into(), options(line, &[first, rest].concat()));
    match *words {
        ["server", _, address, ref rest @ ..] => server("server", &["address", address], rest),
        ["server-template", _, slots, address, ref rest @ ..] => {
            server("server", &["address", address, "slots", slots], rest)
        }
        ["default-server", ref rest @ ..] => server("default-server", &[], rest),
        ["no", "option", name, ..] => field(line, &format!("option-{name}"), "0"),
        [group @ ("timeout" | "option" | "http-request" | "http-response"), name, ref rest @ ..] => {
            field(line, &format!("{group}-{}", name.split('(').next().unwrap_or(name)), &rest.join(" "))
        }
        _ => field(line, words[0], &words[1..].join(" ")),
    }
}

fn options(line: usize, words: &[&str]) -> Rc<Node> {
    let mut fields = Vec::new();
    let mut words = words.iter().copied();
    while let Some(word) = words.next() {
        let is_flag =
            FLAGS.split(' ').any(|flag| flag == word) || FLAG_STARTS.iter().any(|start| word.starts_with(start));
        fields.push(match word {
            "enabled" => field(line, "disabled", "off"),
            "no-check" | "no-backup" => field(line, &word[3..], "off"),
            _ if is_flag => field(line, word, "on"),
            _ if is_keyword(word) => field(line, word, words.next().unwrap_or_default()),
            // Keys are shown in reports, and this may be a value.
            _ => field(line, "option", word),
        });
    }
    Node::of_entries(line, fields)
}

/// A length of time. A number alone counts milliseconds, and zero means that none is set.
pub(super) fn time(node: &Node) -> Option<Span> {
    node.parsed(|text| duration(text).or_else(|| duration(&format!("{text}ms")))).filter(|time| !time.is_zero())
}
