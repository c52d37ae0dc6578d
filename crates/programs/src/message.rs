//! Maelstrom's protocol: messages, and the names of the nodes.

use super::disk::Disk;
use super::segment::Signal;
use super::services;
use super::settings::{Config, Load};
use super::workload::{Answer, Op};
use faultlab_core::actor::{FaultNews, Node, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::digest::Digest;
use faultlab_history::history::Datum;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::fmt;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, PoisonError};

/// The client that sends `init` and `topology`. It is no node: its messages cannot be lost.
pub(super) const OPERATOR: &str = "c0";

/// How many letters of a message or a line are shown.
const SHOWN: usize = 240;

/// The kind of messages whose type is not kept.
const OTHER: &str = "other";

/// The kind of messages that have no `type`. Between servers the protocol allows any body.
const UNTYPED: &str = "untyped";

pub(super) mod code {
    pub(in super::super) const NOT_SUPPORTED: i64 = 10;
    pub(in super::super) const UNAVAILABLE: i64 = 11;
    pub(in super::super) const MALFORMED: i64 = 12;
    pub(in super::super) const CRASH: i64 = 13;
    pub(in super::super) const NO_SUCH_KEY: i64 = 20;
    pub(in super::super) const OTHER_VALUE: i64 = 22;
    /// These say that the request certainly had no effect.
    pub(in super::super) const DEFINITE: [i64; 9] =
        [1, NOT_SUPPORTED, UNAVAILABLE, MALFORMED, 14, NO_SUCH_KEY, 21, OTHER_VALUE, 30];
}

/// The address of `n0`. The others follow.
const FIRST_ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 1);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Msg {
    /// Its sender, or the client whose request a server forwards.
    pub(super) src: NodeId,
    kind: &'static str,
    /// As the program wrote it.
    pub(super) body: Arc<str>,
    /// What it is if it comes from the machine of a node. It then has no body.
    pub(super) signal: Option<Arc<Signal>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Timer {
    /// The earliest moment that a program waits for.
    Wake,
    Timeout,
    LastReads,
    /// A connection must repeat or acknowledge a segment.
    Transport,
    /// A node asks again whether those are ready that it waits for.
    Probe,
    Launch,
    /// It has not ended in time after `SIGTERM`.
    Grace,
    EndOfTest,
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer;
    type Disk = Disk;

    const RUNS_PROGRAMS: bool = true;

    fn of_fault(node: NodeId, news: FaultNews) -> Option<Self> {
        Some(Self::signal(node, Signal::Fault(news)))
    }

    fn kind(&self) -> &'static str {
        self.kind
    }

    fn size(&self) -> u32 {
        let line = self.body.len() + r#"{"src":"n0","dest":"n1","body":}"#.len();
        self.signal.as_ref().map_or(line, |signal| signal.size()) as u32
    }

    fn waits_for_sync(&self, _sender: &Node<Self>) -> bool {
        matches!(self.signal.as_deref(), Some(Signal::Synced(_)))
    }
}

impl Msg {
    pub(super) fn new(src: NodeId, body: &Value) -> Self {
        Self {
            src,
            kind: intern(body["type"].as_str().unwrap_or_default()),
            body: body.to_string().into(),
            signal: None,
        }
    }

    pub(super) fn signal(src: NodeId, signal: Signal) -> Self {
        Self { src, kind: signal.kind(), body: Arc::default(), signal: Some(Arc::new(signal)) }
    }

    /// The body as values; nil if it is nested too deeply.
    pub(super) fn fields(&self) -> Datum {
        serde_json::from_str(&self.body).unwrap_or_default()
    }

    /// Reads a line of a server: its receiver, which is `None` for the [`OPERATOR`], and the message. The error says what is wrong.
    pub(super) fn parse(line: &str, server: NodeId, directory: Directory) -> Result<(Option<NodeId>, Self), String> {
        #[derive(Deserialize)]
        #[serde(expecting = "an object", deny_unknown_fields)]
        struct Envelope<'a> {
            src: String,
            dest: String,
            #[serde(borrow)]
            body: &'a RawValue,
            /// A node that forwards a message may leave these as they came.
            #[serde(default, rename = "id")]
            _id: IgnoredAny,
            #[serde(default, rename = "now")]
            _now: IgnoredAny,
        }
        #[derive(Deserialize)]
        struct Head {
            #[serde(default)]
            r#type: Value,
        }
        let Envelope { src, dest, body, .. } = serde_json::from_str(line).map_err(|error| match error.is_data() {
            true => format!("is no message ({})", excerpt(&error.to_string().replace("line 1 ", ""))),
            false => "is not JSON".into(),
        })?;
        let head = serde_json::from_str::<Head>(body.get()).ok().filter(|_| body.get().starts_with('{'));
        let head = head.ok_or("has a `body` that is no object, or has two types")?;
        let src = directory.find(&src).ok_or("does not have the node's own name as its `src`")?;
        if src != server && !directory.is_client(src) {
            let aside = if directory.is_driver(server) { "" } else { " (Maelstrom allows this)" };
            return Err(format!("has another server's name as its `src`{aside}"));
        }
        let to =
            (dest != OPERATOR).then(|| directory.find(&dest).ok_or("has a `dest` that does not exist")).transpose()?;
        Ok((
            to,
            Self { src, kind: head.r#type.as_str().map_or(UNTYPED, intern), body: body.get().into(), signal: None },
        ))
    }
}

/// The type, the payload, and last the numbers that pair requests and answers: `broadcast message=7 msg_id=1`.
impl fmt::Debug for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(signal) = &self.signal {
            return signal.fmt(f);
        }
        let fields: BTreeMap<String, &RawValue> = serde_json::from_str(&self.body).unwrap_or_default();
        let fields = fields.iter().filter(|(name, _)| *name != "type" || [OTHER, UNTYPED].contains(&self.kind));
        let (numbers, payload): (Vec<_>, Vec<_>) =
            fields.partition(|(name, _)| matches!(name.as_str(), "msg_id" | "in_reply_to"));
        let mut text = self.kind.to_owned();
        text.extend(payload.iter().chain(&numbers).map(|(name, value)| format!(" {name}={value}")));
        f.write_str(&excerpt(&text))?;
        // Traces are compared by their text, so it must depend on what is left out.
        if text.len() > SHOWN {
            write!(f, " ({} bytes, digest {:08x})", self.body.len(), Digest::of(&self.body) as u32)?;
        }
        Ok(())
    }
}

/// A field that Maelstrom refuses in a successful answer: any but the reserved ones and the answer's own.
pub(super) fn surplus<'a>(body: &'a Datum, own: Option<&str>) -> Option<&'a str> {
    let Datum::Map(fields) = body else { return None };
    let mut names = fields.iter().filter_map(|(name, _)| name.word());
    names.find(|name| !["type", "in_reply_to", "msg_id"].contains(name) && Some(*name) != own)
}

/// The beginning of a text that may be very long.
pub(super) fn excerpt(text: &str) -> String {
    text.char_indices().nth(SHOWN).map_or_else(|| text.into(), |(end, _)| format!("{}…", &text[..end]))
}

/// Kinds of messages live for ever, and programs invent them. So only the first 256 keep their names.
fn intern(kind: &str) -> &'static str {
    static KINDS: Mutex<Vec<&str>> = Mutex::new(Vec::new());
    let mut kinds = KINDS.lock().unwrap_or_else(PoisonError::into_inner);
    if !kinds.contains(&kind) && kinds.len() < 256 && kind.len() <= 64 {
        kinds.push(String::leak(kind.into()));
    }
    kinds.iter().find(|known| **known == kind).unwrap_or(&OTHER)
}

/// The nodes by their numbers: first the servers, then the services, then the clients, then their drivers.
///
/// An application has no services of Maelstrom and no clients. Its instances count as servers, and its test as drivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Directory {
    first_service: u32,
    first_client: u32,
    first_driver: u32,
    end: u32,
}

impl Directory {
    pub(super) fn of(config: &Config, load: &Load) -> Self {
        if let Some(test) = &config.test {
            let servers = config.servers();
            let end = servers + test.instances + u32::from(test.finally.is_some());
            return Self { first_service: servers, first_client: servers, first_driver: servers, end };
        }
        let first_client = config.nodes + services::NAMES.len() as u32;
        let first_driver = first_client + load.clients(config);
        let drivers = if config.has_driver() { load.clients(config) } else { 0 };
        Self { first_service: config.nodes, first_client, first_driver, end: first_driver + drivers }
    }

    pub(super) fn servers(self) -> impl Iterator<Item = NodeId> + Clone {
        (0..self.first_service).map(NodeId)
    }

    pub(super) fn clients(self) -> impl Iterator<Item = NodeId> {
        (self.first_client..self.first_driver).map(NodeId)
    }

    pub(super) fn is_client(self, node: NodeId) -> bool {
        (self.first_client..self.first_driver).contains(&node.0)
    }

    pub(super) fn drivers(self) -> impl Iterator<Item = NodeId> {
        (self.first_driver..self.end).map(NodeId)
    }

    pub(super) fn is_driver(self, node: NodeId) -> bool {
        node.0 >= self.first_driver
    }

    /// The nodes that run programs.
    pub(super) fn machines(self) -> impl Iterator<Item = NodeId> {
        self.servers().chain(self.drivers())
    }

    pub(super) fn address(node: NodeId) -> Ipv4Addr {
        Ipv4Addr::from_bits(FIRST_ADDRESS.to_bits() + node.0)
    }

    pub(super) fn node_at(address: Ipv4Addr) -> NodeId {
        NodeId(address.to_bits().wrapping_sub(FIRST_ADDRESS.to_bits()))
    }

    /// The server of a driver's client. That of a server is the server itself.
    pub(super) fn server_behind(self, node: NodeId) -> NodeId {
        node.0.checked_sub(self.first_driver).map_or(node, |place| NodeId(place % self.first_service))
    }

    /// The server that the client of this name asks.
    pub(super) fn server_of(self, client: &str) -> Option<NodeId> {
        Some(NodeId(self.find(client)?.0.checked_sub(self.first_client)? % self.first_service))
    }

    pub(super) fn name(self, node: NodeId) -> String {
        match node.0.checked_sub(self.first_service) {
            None => format!("n{}", node.0),
            Some(_) if self.is_client(node) => format!("c{}", node.0 - self.first_client + 1),
            Some(_) if self.is_driver(node) => format!("d{}", node.0 - self.first_driver + 1),
            Some(place) => services::NAMES[place as usize].into(),
        }
    }

    fn find(self, name: &str) -> Option<NodeId> {
        let number = match name.split_at_checked(1)? {
            ("n", number) => number.parse().ok()?,
            ("c", number) => (self.first_client - 1).checked_add(number.parse().ok()?)?,
            ("d", number) => (self.first_driver - 1).checked_add(number.parse().ok()?)?,
            _ => self.first_service + services::NAMES.iter().position(|known| *known == name)? as u32,
        };
        Some(NodeId(number)).filter(|node| number < self.end && self.name(*node) == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Three servers, the services, and two clients with their drivers.
    const NODES: Directory = Directory { first_service: 3, first_client: 7, first_driver: 9, end: 11 };

    #[test]
    fn each_node_has_one_name() {
        let names = ["n0", "n1", "n2", "lin-kv", "seq-kv", "lww-kv", "lin-tso", "c1", "c2", "d1", "d2"];
        for (node, name) in (0..).map(NodeId).zip(names) {
            assert_eq!(NODES.name(node), name);
            assert_eq!(NODES.find(name), Some(node));
        }
        for name in ["", "n", "n3", "n01", "n+1", "c0", "c3", "d0", "d3", "c4294967295", "ü1"] {
            assert_eq!(NODES.find(name), None, "{name}");
        }
    }

    #[test]
    fn a_line_is_a_message_of_maelstrom_or_has_a_cause() {
        let parse = |line| Msg::parse(line, NodeId(1), NODES);
        let (to, message) =
            parse(r#"{"src":"n1","dest":"c1","body":{"type":"echo_ok","in_reply_to":1,"echo":"hi"}}"#).unwrap();
        assert_eq!(to, Some(NodeId(7)));
        assert_eq!(format!("{message:?}"), r#"echo_ok echo="hi" in_reply_to=1"#);
        for (line, cause) in [
            ("starting up", "is not JSON"),
            (r#"{"src":"n1","body":{}}"#, "missing field `dest`"),
            (r#"{"src":"n1","dest":"n2","body":[]}"#, "`body` that is no object"),
            (r#"{"src":"n0","dest":"n2","body":{}}"#, "another server's name"),
            (r#"{"src":"n1","dest":"n3","body":{}}"#, "`dest` that does not exist"),
        ] {
            let said = parse(line).unwrap_err();
            assert!(said.contains(cause), "{line}: {said}");
        }
    }
}
