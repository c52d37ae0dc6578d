//! Results as JSON. The command prints the same with `--json`, and the browser's types are generated
//! from these by `tests/browser_types.rs`.

pub mod capacity;
pub mod impact;
pub mod judge;
pub mod limit;
pub mod run;
pub mod shrink;
pub mod study;

use schemars::JsonSchema;
use serde::Serialize;

/// What a result that scripts store begins with.
#[derive(Serialize, JsonSchema)]
struct Head {
    format_version: u32,
    version: &'static str,
    title: String,
}

impl Head {
    fn of(title: &str) -> Self {
        Self { format_version: 1, version: env!("CARGO_PKG_VERSION"), title: title.to_owned() }
    }
}
