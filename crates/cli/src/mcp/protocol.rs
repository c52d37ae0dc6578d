//! JSON-RPC, and the methods of the Model Context Protocol.
//!
//! Since revision 2026-07-28, each request names its revision in `_meta`. Earlier clients begin with `initialize`. Both are served.

use super::input::Input;
use super::lines::{MOST_BYTES, Unreadable};
use super::tools::{self, TOOLS, Tool};
use faultlab_report::words::clip;
use faultlab_scenario::help_for;
use serde_json::{Value, json};

/// The revisions that this server speaks, the newest first. All but the first begin with `initialize`.
const REVISIONS: [&str; 5] = ["2026-07-28", "2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];

const REVISION: &str = "io.modelcontextprotocol/protocolVersion";
const CAPABILITIES: &str = "io.modelcontextprotocol/clientCapabilities";

const PARSE_ERROR: i32 = -32700;
const INVALID_REQUEST: i32 = -32600;
const METHOD_NOT_FOUND: i32 = -32601;
const INVALID_PARAMS: i32 = -32602;
const UNSUPPORTED_REVISION: i32 = -32022;

/// How long a client may keep the list of tools, in milliseconds.
const FRESH_FOR: u64 = 3_600_000;

/// The most messages in a batch, which revision 2025-03-26 allows.
pub(super) const LARGEST_BATCH: usize = 32;

/// What a message asks of the server.
pub(super) enum Asked {
    Nothing,
    Reply(Value),
    Call(Request, &'static Tool, Input),
    /// The id of the request.
    Cancel(Value),
}

/// What a reply must know of its request.
pub(super) struct Request {
    pub(super) id: Value,
    /// Whether it follows revision 2026-07-28, whose results have more fields.
    is_stateless: bool,
}

/// All that is remembered of a client.
#[derive(Default)]
pub(super) struct Session {
    is_initialized: bool,
}

impl Session {
    pub(super) fn read(&mut self, mut message: Value) -> Asked {
        let id = message.get("id").cloned();
        let is_json_rpc = message["jsonrpc"] == "2.0";
        let Some(method) = message["method"].as_str().filter(|_| is_json_rpc).map(str::to_owned) else {
            // The server asks nothing, so a reply to it means nothing.
            let is_reply = message.get("result").or(message.get("error")).is_some();
            return if is_reply { Asked::Nothing } else { Asked::Reply(invalid(id)) };
        };
        let params = message["params"].take();
        match id {
            None if method == "notifications/cancelled" => Asked::Cancel(params["requestId"].clone()),
            None => Asked::Nothing,
            Some(id) if !is_id(&id) => Asked::Reply(invalid(None)),
            Some(id) => self.request(id, &method, &params).unwrap_or_else(Asked::Reply),
        }
    }

    /// What a request asks, or the error that it gets.
    fn request(&mut self, id: Value, method: &str, params: &Value) -> Result<Asked, Value> {
        let is_stateless = match method {
            "initialize" => false,
            "ping" => params["_meta"][REVISION] == REVISIONS[0],
            _ => self.check_revision(&id, &params["_meta"])?,
        };
        let request = Request { id, is_stateless };
        let capabilities = json!({ "tools": {} });
        let result = match method {
            "initialize" => {
                self.is_initialized = true;
                let known = REVISIONS[1..].iter().find(|known| params["protocolVersion"] == **known);
                request.result(json!({
                    "protocolVersion": known.unwrap_or(&REVISIONS[1]),
                    "capabilities": capabilities,
                    "serverInfo": server_info(),
                    "instructions": tools::INSTRUCTIONS,
                }))
            }
            "server/discover" => Request { is_stateless: true, ..request }.lasting_result(json!({
                "supportedVersions": REVISIONS,
                "capabilities": capabilities,
                "instructions": tools::INSTRUCTIONS,
            })),
            "ping" => request.result(json!({})),
            "tools/list" if !params["cursor"].is_null() => {
                request.error(INVALID_PARAMS, "the list of tools has one page: leave the cursor out")
            }
            "tools/list" => {
                request.lasting_result(json!({ "tools": TOOLS.iter().map(Tool::json).collect::<Vec<_>>() }))
            }
            "tools/call" => return call(request, params),
            _ => {
                let message = format!("there is no method `{}`: use tools/list and tools/call", clip(method, 80));
                request.error(METHOD_NOT_FOUND, &message)
            }
        };
        Ok(Asked::Reply(result))
    }

    /// Whether a request is stateless, or the error that it gets.
    fn check_revision(&self, id: &Value, meta: &Value) -> Result<bool, Value> {
        let refuse = |code, message: &str| error(Some(id.clone()), code, message);
        match meta[REVISION].as_str() {
            None if self.is_initialized => Ok(false),
            Some(revision) if !REVISIONS.contains(&revision) => {
                let mut refusal = refuse(UNSUPPORTED_REVISION, "Unsupported protocol version");
                refusal["error"]["data"] = json!({ "supported": REVISIONS, "requested": clip(revision, 80) });
                Err(refusal)
            }
            Some(_) if meta[CAPABILITIES].is_object() => Ok(true),
            _ => {
                let message = format!("send `initialize` first, or put `{REVISION}` and `{CAPABILITIES}` into `_meta`");
                Err(refuse(INVALID_PARAMS, &message))
            }
        }
    }
}

fn call(request: Request, params: &Value) -> Result<Asked, Value> {
    let name = clip(params["name"].as_str().unwrap_or_default(), 80);
    let Some(tool) = TOOLS.iter().find(|tool| tool.name == name) else {
        let help = help_for("tools", &name, TOOLS.iter().map(|tool| tool.name));
        return Err(request.error(INVALID_PARAMS, &format!("there is no tool `{name}`: {help}")));
    };
    match &params["arguments"] {
        Value::Null => Ok(Asked::Call(request, tool, Input::default())),
        Value::Object(arguments) => Ok(Asked::Call(request, tool, Input(arguments.clone()))),
        _ => Err(request.error(INVALID_PARAMS, "`arguments` must be an object")),
    }
}

impl Request {
    /// The reply to a call. What the assistant can mend is a result too, since clients show it only results.
    pub(super) fn answer(&self, text: &str, is_error: bool) -> Value {
        self.result(json!({ "content": [{ "type": "text", "text": text }], "isError": is_error }))
    }

    /// The reply if another call that is under way has the same id.
    pub(super) fn duplicate(&self) -> Value {
        self.error(INVALID_REQUEST, "another request with this id has no reply yet: choose a new id")
    }

    fn result(&self, mut result: Value) -> Value {
        if self.is_stateless {
            result["resultType"] = "complete".into();
            result["_meta"] = json!({ "io.modelcontextprotocol/serverInfo": server_info() });
        }
        json!({ "jsonrpc": "2.0", "id": self.id, "result": result })
    }

    /// A result that clients may cache.
    fn lasting_result(&self, mut result: Value) -> Value {
        if self.is_stateless {
            result["ttlMs"] = FRESH_FOR.into();
            result["cacheScope"] = "public".into();
        }
        self.result(result)
    }

    fn error(&self, code: i32, message: &str) -> Value {
        error(Some(self.id.clone()), code, message)
    }
}

/// The reply to a line that could not be read.
pub(super) fn unreadable(id: Option<Value>, reason: &Unreadable) -> Value {
    match reason {
        Unreadable::TooLong => {
            let most = MOST_BYTES >> 20;
            let message = format!("the request is larger than {most} MiB: name a file in place of its text");
            error(id, INVALID_REQUEST, &message)
        }
        Unreadable::Malformed(mistake) => {
            error(id, PARSE_ERROR, &format!("the request is not JSON ({mistake}): send one JSON object on each line"))
        }
    }
}

/// The reply to JSON that is no request.
fn invalid(id: Option<Value>) -> Value {
    let message = r#"a request needs "jsonrpc": "2.0", a "method", and a short string or an integer as its "id""#;
    error(id, INVALID_REQUEST, message)
}

fn error(id: Option<Value>, code: i32, message: &str) -> Value {
    let mut reply = json!({ "jsonrpc": "2.0", "error": { "code": code, "message": message } });
    // JSON-RPC has `null` for an id that is not known, but this protocol leaves it out.
    if let Some(id) = id.filter(is_id) {
        reply["id"] = id;
    }
    reply
}

/// A reply repeats the id, so a long one would break the limit of its size.
fn is_id(id: &Value) -> bool {
    id.is_i64() || id.is_u64() || (id.is_string() && id.to_string().len() <= 200)
}

fn server_info() -> Value {
    json!({ "name": "faultlab", "version": env!("CARGO_PKG_VERSION") })
}
