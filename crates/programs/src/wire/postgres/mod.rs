//! The messages of PostgreSQL's protocol, version 3.
//!
//! A binary value does not say what it is. Its type stands in earlier messages about its statement, so these are remembered.

mod value;

use super::{Message, listed, plain, take, take_until, whole};
use std::collections::{BTreeMap, VecDeque};

/// What follows the length in a first message: version 3, or the request for TLS or GSS.
pub(super) const OPENINGS: [&[u8]; 2] = [&[0, 3, 0], &[4, 210, 22]];

/// PostgreSQL never answers this request, and closes its connection.
pub(crate) const CANCEL: &str = "asks to cancel a statement";

const BINARY: i64 = 1;

/// A prepared statement. Its types are PostgreSQL's numbers for them, as far as the client or the server has named them.
struct Statement {
    text: String,
    parameters: Vec<i64>,
    columns: Vec<i64>,
}

/// How a list of values is written.
#[derive(Default)]
struct Layout {
    types: Vec<i64>,
    /// A single format holds for all values.
    formats: Vec<i64>,
}

/// A message of the client that the server has yet to answer.
enum Asked {
    Description {
        statement: String,
    },
    Binding {
        statement: String,
        formats: Vec<i64>,
    },
    /// After an error the server skips all messages up to here.
    Readiness,
}

/// What one connection has said so far.
#[derive(Default)]
pub(super) struct Conversation {
    statements: BTreeMap<String, Statement>,
    asked: VecDeque<Asked>,
    /// The statement whose parameters the server has just described. Its columns come next.
    described: Option<String>,
    rows: Layout,
}

impl Conversation {
    /// All that the client has sent whole, as one message: statements and their parameters.
    pub(super) fn request(&mut self, rest: &mut &[u8]) -> Option<Message> {
        if rest.first() == Some(&0) {
            let text = match whole(rest, take_counted)? {
                [0, 3, ..] => "logs in",
                [4, 210, 22, 46, ..] => CANCEL,
                _ => "asks for TLS",
            };
            return Some(String::from(text).into());
        }
        let mut parts = Vec::new();
        let mut prepared = None;
        while let Some((kind, mut body)) = take_message(rest) {
            let body = &mut body;
            match kind {
                b'Q' => {
                    self.asked.push_back(Asked::Readiness);
                    parts.push(take_text(body)?);
                }
                b'P' => {
                    let (name, text) = (take_text(body)?, take_text(body)?);
                    prepared = Some(prepared.map_or(String::new(), |others| others + ", and ") + "prepares " + &text);
                    self.statements
                        .insert(name, Statement { text, parameters: take_numbers(body, 4)?, columns: Vec::new() });
                }
                b'D' if take(body, 1)? == b"S" => {
                    self.asked.push_back(Asked::Description { statement: take_text(body)? })
                }
                b'B' => parts.extend(self.bind(body)),
                b'E' if parts.is_empty() => prepared = prepared.or_else(|| Some("fetches rows".into())),
                b'S' => self.asked.push_back(Asked::Readiness),
                b'C' => prepared = prepared.or_else(|| Some("closes a statement".into())),
                b'p' => parts.push("sends its password".into()),
                _ => {}
            }
        }
        Some(if parts.is_empty() { prepared? } else { parts.join("; ") }.into())
    }

    /// The statement of a `Bind` message, with its parameters.
    fn bind(&mut self, body: &mut &[u8]) -> Option<String> {
        let (_portal, name) = (take_text(body)?, take_text(body)?);
        let statement = self.statements.get(&name);
        let types = statement.map(|it| it.parameters.clone()).unwrap_or_default();
        let values = Layout { types, formats: take_numbers(body, 2)? }.read(body)?;
        let text = statement.map_or("executes a prepared statement", |statement| &statement.text);
        self.asked.push_back(Asked::Binding { statement: name, formats: take_numbers(body, 2)? });
        Some(if values.is_empty() { text.into() } else { format!("{text} with ({})", values.join(", ")) })
    }

    /// All that the server has sent whole, as one message: outcomes and their rows.
    pub(super) fn answer(&mut self, rest: &mut &[u8]) -> Option<Message> {
        let mut parts = Vec::new();
        let mut rows = Vec::new();
        let mut is_error = false;
        let mut is_complete = false;
        while let Some((kind, mut body)) = take_message(rest) {
            let body = &mut body;
            self.learn_types(kind, &mut &**body);
            match kind {
                b'C' => {
                    let outcome = format!("{} {}", take_text(body)?, listed(std::mem::take(&mut rows)));
                    parts.push(outcome.trim_end().into());
                }
                b'D' => rows.extend(self.rows.read(body).map(|values| format!("({})", values.join(", ")))),
                b'E' => {
                    let message = body.split(|byte| *byte == 0).find_map(|field| field.strip_prefix(b"M"));
                    parts.push(format!("ERROR: {}", plain(message.unwrap_or_default())));
                    is_error = true;
                }
                b'Z' | b'R' => is_complete = true,
                _ => {}
            }
        }
        let text = match (parts.is_empty(), rows.is_empty()) {
            (_, false) => format!("{} {}", parts.join("; "), listed(rows)).trim_start().into(),
            (false, true) => parts.join("; "),
            (true, true) => is_complete.then(|| "ok".to_owned())?,
        };
        Some(Message { is_error, ..text.into() })
    }

    fn learn_types(&mut self, kind: u8, body: &mut &[u8]) -> Option<()> {
        let described = self.described.take();
        match kind {
            b't' => {
                let Asked::Description { statement } = self.asked.pop_front()? else { return None };
                self.statements.get_mut(&statement)?.parameters = take_numbers(body, 4)?;
                self.described = Some(statement);
            }
            b'T' => match described {
                Some(statement) => self.statements.get_mut(&statement)?.columns = take_columns(body)?.types,
                None => self.rows = take_columns(body)?,
            },
            b'2' => {
                self.rows = Layout::default();
                let Asked::Binding { statement, formats } = self.asked.pop_front()? else { return None };
                self.rows = Layout { types: self.statements.get(&statement)?.columns.clone(), formats };
            }
            b'Z' => while !matches!(self.asked.pop_front()?, Asked::Readiness) {},
            _ => {}
        }
        Some(())
    }
}

impl Layout {
    /// The columns of a row, or the parameters of a statement.
    fn read(&self, body: &mut &[u8]) -> Option<Vec<String>> {
        let mut values = Vec::new();
        for index in 0..usize::try_from(take_number(body, 2)?).ok()? {
            let is_binary = self.formats.get(index).or(self.formats.first()) == Some(&BINARY);
            values.push(match usize::try_from(take_number(body, 4)?) {
                Ok(length) => value::show(take(body, length)?, self.types.get(index).copied().filter(|_| is_binary)),
                Err(_) => "NULL".into(),
            });
        }
        Some(values)
    }
}

/// The body of a `RowDescription`.
fn take_columns(body: &mut &[u8]) -> Option<Layout> {
    let mut layout = Layout::default();
    for _ in 0..take_number(body, 2)? {
        let (_name, _table_and_column) = (take_text(body)?, take(body, 6)?);
        layout.types.push(take_number(body, 4)?);
        let _size_and_modifier = take(body, 6)?;
        layout.formats.push(take_number(body, 2)?);
    }
    Some(layout)
}

/// The letter and the body of the next message, if it is whole.
fn take_message<'a>(bytes: &mut &'a [u8]) -> Option<(u8, &'a [u8])> {
    whole(bytes, |rest| Some((take(rest, 1)?[0], take_counted(rest)?)))
}

fn take_text(bytes: &mut &[u8]) -> Option<String> {
    take_until(bytes, &[0]).map(plain)
}

/// A signed number of so many bytes, the highest first.
fn take_number(bytes: &mut &[u8], length: usize) -> Option<i64> {
    let (first, rest) = take(bytes, length)?.split_first()?;
    Some(rest.iter().fold(i64::from(*first as i8), |number, byte| number << 8 | i64::from(*byte)))
}

/// Bytes behind their length, which counts its own four bytes.
fn take_counted<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = take_number(bytes, 4)?;
    take(bytes, usize::try_from(length - 4).ok()?)
}

/// Numbers of so many bytes each, behind their count.
fn take_numbers(bytes: &mut &[u8], length: usize) -> Option<Vec<i64>> {
    (0..take_number(bytes, 2)?).map(|_| take_number(bytes, length)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn framed(messages: &[(u8, &[u8])]) -> Vec<u8> {
        let frame = |(kind, body): &(u8, &[u8])| [&[*kind][..], &(body.len() as u32 + 4).to_be_bytes(), body].concat();
        messages.iter().flat_map(frame).collect()
    }

    #[test]
    fn values_have_the_types_that_the_server_has_described_also_after_an_error() {
        let mut conversation = Conversation::default();
        let mut exchange = |request: &[(u8, &[u8])], answer: &[(u8, &[u8])]| {
            let request = conversation.request(&mut &framed(request)[..]).unwrap().text;
            format!("{request} → {}", conversation.answer(&mut &framed(answer)[..]).unwrap().text)
        };
        let [sync, ready]: [(u8, &[u8]); 2] = [(b'S', b""), (b'Z', b"I")];
        exchange(&[(b'P', b"bad\0SELEC\0\0\0"), (b'D', b"Sbad\0"), sync], &[(b'E', b"Mno\0\0"), ready]);
        // Both the parameter and the column are of the type `real`.
        let column = b"\0\x01price\0\0\0\0\0\0\0\0\0\x02\xbc\0\x04\xff\xff\xff\xff\0\0";
        exchange(
            &[(b'P', b"s\0SELECT $1\0\0\0"), (b'D', b"Ss\0"), sync],
            &[(b'1', b""), (b't', b"\0\x01\0\0\x02\xbc"), (b'T', column), ready],
        );
        let told = exchange(
            &[(b'B', b"\0s\0\0\x01\0\x01\0\x01\0\0\0\x04\x41\x20\0\0\0\x01\0\x01"), sync],
            &[(b'2', b""), (b'D', b"\0\x01\0\0\0\x04\x3f\xc0\0\0"), (b'C', b"SELECT 1\0"), ready],
        );
        assert_eq!(told, "SELECT $1 with (10) → SELECT 1 (1.5)");
    }
}
