//! The client for a service with HTTP/1.1, whose requests the scenario names.

use super::super::message::excerpt;
use super::super::wire::http::{self, Body};
use super::super::workload::{Function, Kind};
use super::{Client, Error, Request, number_or_text, template};
use serde_json::Value;

pub(super) struct Answer {
    pub(super) status: u16,
    pub(super) body: String,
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

pub(super) async fn ask(client: &Client, request: &Request) -> Result<Value, Error> {
    let template = client.settings.requests.get(request.name());
    let (method, path, body) = template.and_then(|it| parts(it)).expect("a scenario with others is refused");
    let answer = send(client, method, &template::fill(path, request), &template::fill(body, request)).await?;
    match (answer.status, request.name(), client.kind) {
        (200..300, ..) if request.result().is_none() => Ok(Value::Null),
        (200..300, name, kind) => {
            result(&answer.body, client.settings.results.get(name), (name, kind) == ("read", Kind::GSet))
        }
        (404, "read", Kind::LinKv) | (404, "take", _) => Ok(Value::Null),
        (404, "cas", _) => Err(Error::no_such_key()),
        (404, "release", _) => Err(Error::mismatch(request)),
        (409 | 412 | 423, name, _) if Function::is_conditional(name) => Err(Error::mismatch(request)),
        _ => Err(answer.into_error()),
    }
}

pub(super) async fn send(client: &Client, method: &str, path: &str, body: &str) -> Result<Answer, Error> {
    if !client.socket.is_connected() {
        client.socket.connect(client.server).await?;
    }
    let mut head = format!("{method} {path} HTTP/1.1\r\nHost: {}\r\n", client.server);
    if !body.is_empty() {
        let is_json = serde_json::from_str::<Value>(body).is_ok();
        head += if is_json { "Content-Type: application/json\r\n" } else { "Content-Type: text/plain\r\n" };
    }
    if !body.is_empty() || method != "GET" {
        head += &format!("Content-Length: {}\r\n", body.len());
    }
    let answer = client.socket.exchange(format!("{head}\r\n{body}").as_bytes(), read).await?;
    if answer.closes {
        client.socket.close();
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

/// What a body says. One that fits no result stays as it is, and the workload reports it.
fn result(body: &str, pointer: Option<&String>, is_set: bool) -> Result<Value, Error> {
    let values: Result<Vec<Value>, _> = serde_json::Deserializer::from_str(body).into_iter().collect();
    let found = match (values.as_deref(), pointer) {
        (Ok([]), _) if !is_set => Some(Value::Null),
        (Ok([value]), Some(pointer)) => value.pointer(pointer).cloned(),
        (_, Some(_)) => None,
        (Ok([value]), None) if !is_set || !value.is_number() => Some(value.clone()),
        (Ok(values), None) if is_set => Some(values.into()),
        _ => Some(body.trim().into()),
    };
    let missing = || Error::unknown(format!("no `{}` in {}", pointer.map_or("", String::as_str), excerpt(body.trim())));
    found.map(with_numbers).ok_or_else(missing)
}

fn with_numbers(value: Value) -> Value {
    match value {
        Value::String(text) => number_or_text(&text),
        Value::Array(items) => items.into_iter().map(with_numbers).collect(),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_result_is_json_or_a_list_of_numbers() {
        for (body, pointer, is_set, expected) in [
            ("", None, true, Some(json!([]))),
            ("7\n", None, true, Some(json!([7]))),
            ("7\n8\n", None, true, Some(json!([7, 8]))),
            (r#"["7", 8]"#, None, true, Some(json!([7, 8]))),
            (r#"{"all": [7]}"#, Some("/all"), true, Some(json!([7]))),
            (r#"{"all": [7]}"#, Some("/al"), true, None),
            ("", Some("/all"), true, None),
            ("<html>", None, true, Some(json!("<html>"))),
            ("", None, false, Some(Value::Null)),
            ("\"7\"", None, false, Some(json!(7))),
            ("7 8", None, false, Some(json!("7 8"))),
        ] {
            assert_eq!(result(body, pointer.map(String::from).as_ref(), is_set).ok(), expected, "{body}");
        }
    }
}
