//! `[config.client]`, and what can be wrong with it.

use super::{http, result_of, template};
use crate::command;
use crate::settings::{Config, Load};
use crate::workload::Kind;
use faultlab_scenario::{SettingProblem, help_for};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What a built-in client speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "ClientProtocol")]
pub(crate) enum Protocol {
    /// That of Redis, Valkey and others.
    Resp,
    /// HTTP/1.1, with the `requests` that the file names.
    Http,
    /// The JSON gateway of etcd.
    Etcd,
}

/// A built-in client, in place of a driver.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "BuiltInClient")]
pub(crate) struct Settings {
    /// "resp", "http" or "etcd".
    pub(super) protocol: Protocol,
    /// The server that all clients ask, such as "n2". Default: c1 asks n0, c2 asks n1, and so on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) server: Option<String>,
    /// The port of that server. Default: its `ready`, or else the usual port of the protocol.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) port: Option<u16>,
    /// What is sent for each request of the workload: { add = "PUT /set/{element}" } or { add = "SADD set {element}" }. "resp" has defaults.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) requests: BTreeMap<String, String>,
    /// For "http": where an answer in JSON has its result, as a JSON pointer: { read = "/items" }. Default: the whole body.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) results: BTreeMap<String, String>,
    /// For "resp": the server is a Sentinel, which knows the primary by this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) sentinel: Option<String>,
    /// For "resp": a request succeeds only when so many replicas have caught up, by `WAIT`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) replicas: u32,
    /// For "etcd": a member answers reads without asking the others.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) serializable: bool,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Settings {
    pub(super) fn usual_port(&self) -> u16 {
        match self.protocol {
            Protocol::Resp if self.sentinel.is_some() => 26_379,
            Protocol::Resp => 6_379,
            Protocol::Http => 80,
            Protocol::Etcd => 2_379,
        }
    }
}

/// The name of a request, and its fields.
type Shape = (&'static str, &'static [&'static str]);

/// The requests of a workload, if the clients know it.
fn requests(load: &Load) -> Option<&'static [Shape]> {
    Some(match load.kind {
        Kind::UniqueIds => &[("generate", &[])],
        Kind::GSet => &[("add", &["element"]), ("read", &[])],
        Kind::GCounter | Kind::PnCounter => &[("add", &["delta"]), ("read", &[])],
        Kind::LinKv => &[("read", &["key"]), ("write", &["key", "value"]), ("cas", &["key", "from", "to"])],
        Kind::Lock if load.lease.is_some() => &[("acquire", &["owner", "lease_ms"]), ("release", &["owner"])],
        Kind::Lock => &[("acquire", &["owner"]), ("release", &["owner"])],
        Kind::JobQueue => &[("enqueue", &["job"]), ("take", &[]), ("acknowledge", &["job"])],
        _ => return None,
    })
}

fn mistake(keys: &[&str], message: impl Into<String>, help: impl Into<String>) -> SettingProblem {
    SettingProblem::at(["config", "client"].iter().chain(keys).copied(), message, help)
}

pub(crate) fn mistakes(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let Some(settings) = config.client.as_ref().filter(|_| !config.is_application()) else { return Vec::new() };
    let mut found = Vec::new();
    if !config.driver.is_empty() {
        found.push(mistake(&[], "a built-in client takes the place of a `driver`", "keep one of the two"));
    }
    let is_server = |name: &&String| (0..config.nodes.min(100)).any(|number| **name == format!("n{number}"));
    if let Some(name) = settings.server.as_ref().filter(|name| !is_server(name)) {
        let help = format!("name one from n0 to n{}", config.nodes.saturating_sub(1));
        found.push(mistake(&["server"], format!("there is no server `{name}`"), help));
    }
    if settings.port == Some(0) {
        found.push(mistake(&["port"], "0 is no port", "name the port on which the server listens"));
    }
    let protocol = settings.protocol;
    for (key, is_idle) in [
        ("requests", !settings.requests.is_empty() && protocol == Protocol::Etcd),
        ("results", !settings.results.is_empty() && protocol != Protocol::Http),
        ("sentinel", settings.sentinel.is_some() && protocol != Protocol::Resp),
        ("replicas", settings.replicas > 0 && protocol != Protocol::Resp),
        ("serializable", settings.serializable && protocol != Protocol::Etcd),
    ] {
        found.extend(
            is_idle.then(|| mistake(&[key], format!("`{key}` has no effect with this protocol"), "leave it out")),
        );
    }
    match (requests(load), protocol) {
        (_, Protocol::Etcd) if load.kind == Kind::LinKv => {}
        (Some(shapes), Protocol::Resp | Protocol::Http) => found.extend(in_requests(settings, shapes)),
        _ => {
            let kinds = match protocol {
                Protocol::Etcd => "lin-kv",
                _ => "g-set, lin-kv, g-counter, pn-counter, unique-ids, lock or job-queue",
            };
            let help = format!("choose {kinds} as the `kind` in [workload], or write a `driver`");
            found.push(mistake(&["protocol"], "this client does not know the workload", help));
        }
    }
    found
}

fn in_requests(settings: &Settings, shapes: &[Shape]) -> Vec<SettingProblem> {
    let mut found = Vec::new();
    let names = || shapes.iter().map(|(name, _)| *name);
    for name in settings.requests.keys().filter(|name| !names().any(|known| known == *name)) {
        let help = help_for("requests", name, names());
        found.push(mistake(&["requests", name], format!("the workload has no request `{name}`"), help));
    }
    for (name, pointer) in &settings.results {
        if !names().any(|known| known == name && result_of(known).is_some()) {
            found.push(mistake(&["results", name], format!("the workload has no result of `{name}`"), "leave it out"));
        } else if !pointer.starts_with('/') {
            let help = "begin each step with a slash, as in \"/data/value\"";
            found.push(mistake(&["results", name], format!("`{pointer}` is no JSON pointer"), help));
        }
    }
    for (name, fields) in shapes {
        let path: String = fields.iter().map(|field| format!("/{{{field}}}")).collect();
        match settings.requests.get(*name) {
            Some(text) => {
                let wrong = in_template(text, settings.protocol, fields);
                found.extend(wrong.map(|(message, help)| mistake(&["requests", name], message, help)));
            }
            None if settings.protocol == Protocol::Http => {
                let help = format!("add such as requests.{name} = \"POST /{name}{path}\"");
                found.push(mistake(&["requests"], format!("nothing says what to send for `{name}`"), help));
            }
            None => {}
        }
    }
    found
}

/// What is wrong with the text of a request that has these fields, and what to do.
fn in_template(text: &str, protocol: Protocol, fields: &[&str]) -> Option<(String, String)> {
    if protocol == Protocol::Http && http::parts(text).is_none() {
        let help = "write a method other than HEAD, a path and perhaps a body, as in \"PUT /keys/{key} {value}\"";
        return Some(("this is no request of HTTP".into(), help.into()));
    }
    if protocol == Protocol::Resp && command::words_of(text).is_none_or(|words| words.is_empty()) {
        let help = "write its words, and close each quote, as in \"SET {key} {value}\"";
        return Some(("this is no command of Redis".into(), help.into()));
    }
    let used: Vec<&str> = template::placeholders(text).collect();
    if let Some(name) = used.iter().find(|name| !fields.contains(name)) {
        let known = fields.iter().map(|field| format!("{{{field}}}")).collect::<Vec<_>>().join(", ");
        let help = match *name {
            "lease_ms" if fields.contains(&"owner") => "only `acquire` has it, if [workload] has a `lease`".into(),
            _ if fields.is_empty() => "this request has no fields; write a hash tag of Redis in capitals".into(),
            _ => format!("use {known}; write a hash tag of Redis in capitals"),
        };
        return Some((format!("there is no field for `{{{name}}}`"), help));
    }
    // A server may have a lease of its own.
    let missing = fields.iter().find(|field| **field != "lease_ms" && !used.contains(field))?;
    Some((format!("the server would not learn the `{missing}` of this request"), format!("put {{{missing}}} into it")))
}
