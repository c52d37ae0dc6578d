//! Requests about the text of a `services` scenario, for the page that draws it.
//!
//! | `do` | other fields | the answer |
//! |---|---|---|
//! | `outline` | | its [`Outline`] |
//! | `set` | `path`, and a `value` unless the setting is to go | the new `text` |
//! | `connect`, `disconnect` | `from`, `to` | the same |
//! | `rename` | `name`, `to` | the same |
//! | `delete` | `name` | the same |
//!
//! Each request has the `text`. It must be TOML, but may have other mistakes: the reader needs the drawing and its forms to fix them.

mod document;
mod edits;
mod mentions;
mod system;

pub use system::Outline;

use crate::api::refusal;
use document::Path;
use serde::Deserialize;
use serde_json::json;
use system::System;
use toml::Value;

#[derive(Deserialize)]
struct Request {
    text: String,
    #[serde(flatten)]
    action: Action,
}

#[derive(Deserialize)]
#[serde(tag = "do", rename_all = "lowercase")]
enum Action {
    Outline,
    Set { path: Path, value: Option<Value> },
    Connect { from: String, to: String },
    Disconnect { from: String, to: String },
    Rename { name: String, to: String },
    Delete { name: String },
}

/// The answer to a request, as a line of JSON.
pub fn answer(request: &str) -> String {
    refusal::answer(request, |Request { text, action }| {
        let system = System::read(text)?;
        let edited = match action {
            Action::Outline => return Ok(json!(system.outline())),
            Action::Set { path, value } => system.edit(&path, value),
            Action::Connect { from, to } => system.connect(&from, &to),
            Action::Disconnect { from, to } => system.disconnect(&from, &to),
            Action::Rename { name, to } => system.rename(&name, &to),
            Action::Delete { name } => system.delete(&name),
        };
        Ok(json!({ "text": edited?.text }))
    })
}
