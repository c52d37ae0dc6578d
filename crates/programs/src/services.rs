//! Maelstrom's services: three key-value stores and a source of timestamps. Partitions among the servers do not cut them off.

use super::SERVER_MESSAGES;
use super::disk::Disk;
use super::message::{Msg, code};
use faultlab_core::actor::{Actor, Context, Protocol, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_history::history::Datum;
use serde_json::{Value, json};

pub(super) const NAMES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

/// How many states a read of `seq-kv` chooses from.
const STATES: u64 = 32;

/// The services in the order of their names.
pub(super) fn all() -> [Service; 4] {
    let kinds =
        [Kind::Linearizable, Kind::Sequential(OrderedMap::new()), Kind::LastWriteWins { merged: 0 }, Kind::Timestamps];
    kinds.map(|kind| Service { kind, version: 0, writes: OrderedMap::new() })
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Kind {
    Linearizable,
    /// With the newest version that each node has seen.
    Sequential(OrderedMap<NodeId, u64>),
    /// Two replicas. Each has its own writes, and those of the other up to the version of their last merge.
    LastWriteWins {
        merged: u64,
    },
    Timestamps,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Write {
    version: u64,
    replica: u64,
    value: Datum,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Service {
    kind: Kind,
    /// How many writes or timestamps there were.
    version: u64,
    /// For each key the writes that a read may still return, the oldest first.
    writes: OrderedMap<Datum, Vec<Write>>,
}

fn error(code: i64, text: &str) -> Value {
    json!({ "type": "error", "code": code, "text": text })
}

/// The answer to a request that finds this value, and the value that it writes.
fn apply(kind: &str, request: &Datum, found: Option<&Datum>) -> (Value, Option<Datum>) {
    let field = |name| request.get(name).cloned().unwrap_or_default();
    let swapped = || (json!({ "type": "cas_ok" }), Some(field("to")));
    match (kind, found) {
        ("write", _) => (json!({ "type": "write_ok" }), Some(field("value"))),
        ("cas", None) if field("create_if_not_exists") == Datum::Bool(true) => swapped(),
        (_, None) => (error(code::NO_SUCH_KEY, "key does not exist"), None),
        ("cas", Some(found)) if *found == field("from") => swapped(),
        ("cas", Some(found)) => {
            (error(code::OTHER_VALUE, &format!("current value {found} is not {}", field("from"))), None)
        }
        (_, Some(found)) => (json!({ "type": "read_ok", "value": to_json(found) }), None),
    }
}

/// A stored value as it came. A `Datum` keeps fractions and very large numbers as words.
fn to_json(value: &Datum) -> Value {
    match value {
        Datum::Word(number) => number.parse().unwrap_or_default(),
        Datum::List(items) => items.iter().map(to_json).collect(),
        Datum::Map(pairs) => {
            pairs.iter().map(|(key, value)| (key.word().unwrap_or_default(), to_json(value))).collect()
        }
        plain => json!(plain),
    }
}

impl Service {
    /// The newest value of a key among the writes up to a version and those of a replica.
    fn find(&self, key: &Datum, version: u64, replica: Option<u64>) -> Option<&Datum> {
        let is_visible = |write: &&Write| write.version <= version || Some(write.replica) == replica;
        self.writes.get(key)?.iter().rfind(is_visible).map(|write| &write.value)
    }

    /// The oldest version that a request may see.
    fn oldest(&self) -> u64 {
        match self.kind {
            Kind::Sequential(_) => self.version.saturating_sub(STATES - 1),
            Kind::LastWriteWins { merged } => merged,
            _ => self.version,
        }
    }

    /// Draws the state that a request of this node meets: a version, and perhaps a replica.
    fn draw_view(&mut self, from: NodeId, ctx: &mut Context<Msg>) -> (u64, Option<u64>) {
        let oldest = self.oldest();
        match &mut self.kind {
            Kind::Sequential(seen) => {
                let oldest = seen.get(&from).map_or(oldest, |seen| oldest.max(*seen));
                (oldest + ctx.choose(self.version - oldest + 1), None)
            }
            Kind::LastWriteWins { merged } => {
                if ctx.choose(2) == 0 {
                    *merged = self.version;
                }
                (*merged, Some(ctx.choose(2)))
            }
            _ => (oldest, None),
        }
    }

    fn serve(&mut self, from: NodeId, kind: &str, request: &Datum, ctx: &mut Context<Msg>) -> Value {
        let Some(key) = request.get("key") else { return error(code::MALFORMED, "the request has no key") };
        let (mut version, replica) = self.draw_view(from, ctx);
        // A sequential store may answer from the past only if the request changes nothing there.
        let changes = |found| apply(kind, request, found).1.is_some_and(|value| Some(&value) != found);
        if matches!(self.kind, Kind::Sequential(_)) && changes(self.find(key, version, None)) {
            version = self.version;
        }
        let (answer, written) = apply(kind, request, self.find(key, version, replica));
        if let Some(value) = written.filter(|_| version == self.version || replica.is_some()) {
            self.version += 1;
            version = self.version;
            let oldest = self.oldest();
            let writes = self.writes.entry(key.clone()).or_default();
            writes.push(Write { version, replica: replica.unwrap_or(0), value });
            writes.drain(..writes.partition_point(|write| write.version <= oldest).saturating_sub(1));
        }
        if let Kind::Sequential(seen) = &mut self.kind {
            seen.insert(from, version);
        }
        answer
    }
}

impl Actor<Msg> for Service {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let request = message.fields();
        let mut answer = match (self.kind == Kind::Timestamps, message.kind()) {
            (true, "ts") => {
                self.version += 1;
                json!({ "type": "ts_ok", "ts": self.version - 1 })
            }
            (false, kind @ ("read" | "write" | "cas")) => self.serve(from, kind, &request, ctx),
            // Answering an answer could go on for ever.
            _ if request.get("in_reply_to").is_some() => return,
            (_, other) => error(code::NOT_SUPPORTED, &format!("this service has no request `{other}`")),
        };
        if let Some(id) = request.get("msg_id") {
            answer["in_reply_to"] = to_json(id);
        }
        ctx.count(SERVER_MESSAGES, 1);
        ctx.send(message.src, Msg::new(ctx.id(), &answer));
    }

    fn role(&self) -> &'static str {
        "service"
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.number(if self.kind == Kind::Timestamps { "timestamps" } else { "writes" }, self.version);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::actor::{Effect, Input, Node};
    use faultlab_core::engine::LocalTime;
    use faultlab_core::engine::random::{Domain, Stream};

    /// A service, as a function from a sender and its request to the answer.
    fn service(name: &str) -> impl FnMut(u32, Value) -> Value {
        let (service, _) = all().into_iter().zip(NAMES).find(|(_, known)| *known == name).unwrap();
        let mut node = Node::new(NodeId(9), service);
        let mut choices = Stream::new(1, Domain::Node, 0);
        move |from, body| {
            let mut effects = Vec::new();
            let input = Input::Message { from: NodeId(from), message: Msg::new(NodeId(from), &body) };
            node.handle(LocalTime::default(), input, &mut choices, &mut effects);
            let Some(Effect::Send { message, .. }) = effects.pop() else { panic!("{body} has no answer") };
            serde_json::from_str(&message.body).unwrap()
        }
    }

    /// In Maelstrom's protocol, 20 is `key-does-not-exist` and 22 is `precondition-failed`.
    #[test]
    fn the_linearizable_store_answers_as_that_of_maelstrom() {
        let mut ask = service("lin-kv");
        let value = json!({ "list": [1, -2.5, "3", null, true], "large": u64::MAX });
        let create = json!({ "type": "cas", "key": 1, "from": 0, "to": 1, "create_if_not_exists": true });
        assert_eq!(ask(0, json!({ "type": "read", "key": 1 }))["code"], 20);
        assert_eq!(ask(0, json!({ "type": "cas", "key": 1, "from": 0, "to": 1 }))["code"], 20);
        assert_eq!(ask(0, create.clone())["type"], "cas_ok");
        assert_eq!(ask(1, create)["code"], 22);
        assert_eq!(ask(1, json!({ "type": "cas", "key": 1, "from": 1, "to": value }))["type"], "cas_ok");
        let read = ask(0, json!({ "type": "read", "key": 1, "msg_id": 4 }));
        assert_eq!(read, json!({ "type": "read_ok", "value": value, "in_reply_to": 4 }));
    }

    #[test]
    fn the_sequential_store_shows_others_the_past_but_never_goes_back() {
        let mut ask = service("seq-kv");
        let read = json!({ "type": "read", "key": "k" });
        let mut seen = Vec::new();
        for value in 0..100 {
            ask(0, json!({ "type": "write", "key": "k", "value": value }));
            assert_eq!(ask(0, read.clone())["value"], value, "a node reads its own write");
            seen.push(ask(1, read.clone())["value"].as_u64());
        }
        assert!(seen.is_sorted(), "{seen:?}");
        assert!(seen.iter().zip(0..).any(|(seen, latest)| *seen != Some(latest)), "no read was stale");
    }
}
