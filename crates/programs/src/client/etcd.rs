//! The client for etcd, through the JSON gateway of its API version 3.

use super::{Client, Error, Request, http, number_or_text, template};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

pub(super) async fn ask(client: &Client, request: &Request) -> Result<Value, Error> {
    let [key, value, from, to] =
        ["{key}", "{value}", "{from}", "{to}"].map(|field| STANDARD.encode(template::fill(field, request)));
    match request.name() {
        "read" => {
            let found =
                post(client, "range", json!({ "key": key, "serializable": client.settings.serializable })).await?;
            let bytes = found["kvs"][0]["value"].as_str().and_then(|text| STANDARD.decode(text).ok());
            Ok(bytes.map_or(Value::Null, |bytes| number_or_text(&String::from_utf8_lossy(&bytes))))
        }
        "write" => post(client, "put", json!({ "key": key, "value": value })).await,
        _ => {
            let transaction = json!({
                "compare": [{ "key": key, "target": "VALUE", "value": from }],
                "success": [{ "request_put": { "key": key, "value": to } }],
                "failure": [{ "request_range": { "key": key } }],
            });
            let done = post(client, "txn", transaction).await?;
            match done["succeeded"].as_bool() {
                Some(true) => Ok(Value::Null),
                _ if done["responses"][0]["response_range"]["kvs"].is_null() => Err(Error::no_such_key()),
                _ => Err(Error::mismatch(request)),
            }
        }
    }
}

async fn post(client: &Client, call: &str, body: Value) -> Result<Value, Error> {
    let answer =
        http::send(&client.socket, client.server, "POST", &format!("/v3/kv/{call}"), &body.to_string()).await?;
    // The gateway leaves out what is empty or false, so only the header shows that this is its answer.
    let body = serde_json::from_str::<Value>(&answer.body).ok();
    body.filter(|body| answer.status == 200 && body["header"].is_object()).ok_or_else(|| answer.into_error())
}
