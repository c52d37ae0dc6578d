//! The client for a service with HTTP/1.1, whose requests the scenario names.

use super::{Client, Error, Request, Socket, number_or_text, template};
use crate::message::excerpt;
use crate::wire::http::{self, Body};
use crate::workload::{Function, Kind};
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::net::SocketAddrV4;

pub(crate) struct Answer {
    pub(crate) status: u16,
    pub(crate) body: String,
    closes: bool,
}

impl Answer {
    /// No status promises that a request had no effect.
    pub(super) fn into_error(self) -> Error {
        Error::unknown(format!("status {} {}", self.status, excerpt(self.body.trim())))
    }
}

/// The method, the path and the body of `PUT /keys/1 {"value": 2}`.
pub(super) fn parts(template: &str) -> Option<(&str, &str, &str)> {
    let (method, rest) = template.trim().split_once(' ')?;
    let (path, body) = rest.trim_start().split_once(char::is_whitespace).unwrap_or((rest.trim_start(), ""));
    let is_method = method != "HEAD" && method.chars().all(|letter| letter.is_ascii_uppercase());
    (is_method && path.starts_with('/')).then_some((method, path, body.trim_start()))
}

pub(super) async fn ask(client: &mut Client, request: &Request) -> Result<Value, Error> {
    let template = client.settings.requests.get(request.name());
    let (method, path, body) = template.and_then(|it| parts(it)).expect("a scenario with others is refused");
    let answer =
        send(&client.socket, client.server, method, &template::fill(path, request), &template::fill(body, request))
            .await?;
    client.served.extend((200..300).contains(&answer.status).then(|| request.name().into()));
    match (answer.status, request.name(), client.kind) {
        (200..300, ..) if request.result().is_none() => Ok(Value::Null),
        (200..300, name, kind) => {
            let value = values(
                &answer.body,
                (name, kind) == ("read", Kind::GSet) && !client.settings.results.contains_key(name),
            );
            select(client, request, value)
        }
        (404, "take", _) => Ok(Value::Null),
        (404, "read", _) => {
            // The path may be misspelt. Among several keys, one without a value is usual.
            if client.served.contains("add") && !client.served.contains("read") {
                client.warn(request, format!("got 404 for `{path}` after an `add`, and took that for no value"));
            }
            Ok(Value::Null)
        }
        (404, "cas", _) => Err(Error::no_such_key()),
        (404, "release", _) => Err(Error::mismatch(request)),
        (409 | 412 | 423, name, _) if Function::is_conditional(name) => Err(Error::mismatch(request)),
        (408 | 409 | 423 | 429 | 500.., ..) => Err(answer.into_error()),
        _ => Err(client.suspect(request, answer.into_error().1)),
    }
}

pub(crate) async fn send(
    socket: &Socket,
    server: SocketAddrV4,
    method: &str,
    path: &str,
    body: &str,
) -> Result<Answer, Error> {
    if !socket.is_connected() || socket.peer() != Some(server) {
        socket.connect(server).await?;
    }
    let mut head = format!("{method} {path} HTTP/1.1\r\nHost: {server}\r\n");
    if !body.is_empty() {
        let is_json = serde_json::from_str::<Value>(body).is_ok();
        head += if is_json { "Content-Type: application/json\r\n" } else { "Content-Type: text/plain\r\n" };
    }
    if !body.is_empty() || method != "GET" {
        head += &format!("Content-Length: {}\r\n", body.len());
    }
    let answer = socket.exchange(format!("{head}\r\n{body}").as_bytes(), read).await?;
    if answer.closes {
        socket.close();
    }
    Ok(answer)
}

fn read(bytes: &mut &[u8], is_closed: bool) -> Option<Answer> {
    http::skip_interim(bytes)?;
    let answer = http::parse(bytes, if is_closed { Body::UntilClose } else { Body::Announced })?;
    let says = |word: &str| answer.header("connection").is_some_and(|value| value.eq_ignore_ascii_case(word));
    Some(Answer {
        status: answer.status()?.get(..3)?.parse().ok()?,
        body: String::from_utf8_lossy(&answer.body).into(),
        closes: says("close") || answer.head.starts_with("HTTP/1.0") && !says("keep-alive"),
    })
}

/// The part of a body that `results` names.
///
/// Many servers leave out a field that is empty. That counts as null only once the field was seen, since its name may be misspelt.
fn select(client: &mut Client, request: &Request, body: Value) -> Result<Value, Error> {
    let Some(pointer) = client.settings.results.get(request.name()) else { return Ok(body) };
    match body.pointer(pointer) {
        Some(value) => {
            client.pointed.insert(request.name().into());
            Ok(value.clone())
        }
        None if body.is_null() && client.kind != Kind::GSet => Ok(Value::Null),
        None if body.is_object() && client.pointed.contains(request.name()) => Ok(Value::Null),
        None => Err(client.suspect(request, format!("no `{pointer}` in {}", excerpt(&body.to_string())))),
    }
}

/// What a body says: JSON, or else its text. A list may also have spaces or line ends between its numbers.
fn values(body: &str, is_list: bool) -> Value {
    // Unlike the raw values, these have a limit on their depth.
    if serde_json::Deserializer::from_str(body).into_iter::<Value>().any(|value| value.is_err()) {
        return body.trim().into();
    }
    let mut all: Vec<Value> = serde_json::Deserializer::from_str(body).into_iter().flatten().map(exact).collect();
    match &all[..] {
        _ if is_list && all.iter().all(Value::is_number) => all.into(),
        [] | [_] => all.pop().unwrap_or_default(),
        _ => body.trim().into(),
    }
}

/// A number that is not a whole one of 64 bits stays as its text. As a float, two long ids would be equal.
fn exact(raw: &RawValue) -> Value {
    let text = raw.get();
    if let Ok(items) = serde_json::from_str::<Vec<&RawValue>>(text) {
        return items.into_iter().map(exact).collect();
    }
    if let Ok(fields) = serde_json::from_str::<BTreeMap<String, &RawValue>>(text) {
        return fields.into_iter().map(|(name, value)| (name, exact(value))).collect();
    }
    match serde_json::from_str(text).unwrap_or_default() {
        Value::String(text) => number_or_text(&text),
        Value::Number(_) => number_or_text(text.strip_suffix(".0").unwrap_or(text)),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_body_is_json_or_a_list_of_numbers() {
        for (body, is_list, expected) in [
            ("", true, json!([])),
            ("7\n", true, json!([7])),
            ("7\r\n8\r\n", true, json!([7, 8])),
            (r#"["7", 8.0]"#, true, json!([7, 8])),
            ("<html>", true, json!("<html>")),
            ("", false, Value::Null),
            ("7 8", false, json!("7 8")),
            (r#"{"id": 10000000000000000000001}"#, false, json!({ "id": "10000000000000000000001" })),
            ("1e-401", false, json!("1e-401")),
            ("\"007\"", false, json!("007")),
            (&"[".repeat(100_000), false, json!("[".repeat(100_000))),
        ] {
            assert_eq!(values(body, is_list), expected, "{body}");
        }
    }
}
