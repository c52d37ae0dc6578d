//! The built-in clients. One takes the place of a driver on that driver's node, and starts no process.
//!
//! | file | job |
//! |---|---|
//! | this one | the loop that reads a request and writes its answer |
//! | `settings`, `template` | `[config.client]`, and the text of a request with its placeholders |
//! | `socket` | a TCP connection made of packets, for which a client can wait |
//! | `resp`, `http`, `etcd` | one protocol each |
//!
//! A client is an `async` function, which each step of its node polls once.

mod etcd;
pub(super) mod http;
mod resp;
mod settings;
mod socket;
mod template;

pub(super) use settings::{Settings, mistakes};
pub(super) use socket::Socket;

use super::message::{Directory, code, excerpt};
use super::node::{Plan, SUCCESS};
use super::workload::Kind;
use faultlab_core::engine::{NodeId, Span};
use faultlab_ptrace::{Clocks, Event, Program, Step, Trouble};
use serde_json::{Value, json};
use settings::Protocol;
use std::collections::BTreeSet;
use std::net::SocketAddrV4;
use std::pin::Pin;
use std::task::{Context, Waker};

/// The code of an error of Maelstrom's protocol, and its text.
pub(super) struct Error(i64, String);

impl Error {
    /// The request certainly had no effect.
    fn refused(text: impl Into<String>) -> Self {
        Self(code::UNAVAILABLE, text.into())
    }

    /// It may or may not have taken effect.
    fn unknown(text: impl Into<String>) -> Self {
        Self(code::CRASH, text.into())
    }

    pub(super) fn may_have_effect(&self) -> bool {
        self.0 == code::CRASH
    }

    pub(super) fn into_text(self) -> String {
        self.1
    }

    fn no_such_key() -> Self {
        Self(code::NO_SUCH_KEY, "no such key".into())
    }

    /// The condition of a `cas`, an `acquire` or a `release` did not hold.
    fn mismatch(request: &Request) -> Self {
        let text = match request.name() {
            "acquire" => "the lock is taken",
            "release" => "this owner does not hold the lock",
            _ => "the key has another value",
        };
        Self(code::OTHER_VALUE, text.into())
    }
}

/// The body of a client's request.
struct Request(Value);

impl Request {
    fn name(&self) -> &str {
        self.0["type"].as_str().unwrap_or_default()
    }

    /// The field of its answer that has its result, if it has one.
    fn result(&self) -> Option<&'static str> {
        result_of(self.name())
    }
}

fn result_of(request: &str) -> Option<&'static str> {
    match request {
        "read" => Some("value"),
        "generate" => Some("id"),
        "acquire" => Some("token"),
        "take" => Some("job"),
        _ => None,
    }
}

/// Servers answer with the digits of the numbers that they were given.
pub(super) fn number_or_text(text: &str) -> Value {
    text.parse::<i64>().ok().filter(|number| number.to_string() == text).map_or_else(|| text.into(), Value::from)
}

struct Client {
    settings: Settings,
    kind: Kind,
    server: SocketAddrV4,
    /// How long a request may take, with its connection.
    timeout: Span,
    socket: Socket,
    /// The requests that it has warned of, those that had a status 2xx, and those whose pointer of `results` has led to a value.
    warned: BTreeSet<String>,
    served: BTreeSet<String>,
    pointed: BTreeSet<String>,
}

impl Client {
    async fn serve(mut self) {
        loop {
            let mut message: Value = serde_json::from_str(&self.socket.next_line().await).unwrap_or_default();
            let request = Request(message["body"].take());
            let mut answer = match self.ask(&request).await {
                Ok(value) => {
                    let mut answer = json!({ "type": format!("{}_ok", request.name()) });
                    request.result().into_iter().for_each(|field| answer[field] = value.clone());
                    answer
                }
                Err(Error(code, text)) => json!({ "type": "error", "code": code, "text": text }),
            };
            answer["in_reply_to"] = request.0["msg_id"].clone();
            self.socket.print(json!({ "src": message["dest"], "dest": message["src"], "body": answer }).to_string());
        }
    }

    /// The result of a request; null if it has none.
    async fn ask(&mut self, request: &Request) -> Result<Value, Error> {
        self.socket.allow(self.timeout);
        let value = match self.settings.protocol {
            _ if request.name() == "init" => Value::Null,
            Protocol::Resp => resp::ask(self, request).await?,
            Protocol::Http => http::ask(self, request).await?,
            Protocol::Etcd => etcd::ask(self, request).await?,
        };
        let is_single = |value: &Value| !value.is_array() && !value.is_object();
        let result = match (request.result(), self.kind, &value) {
            (None, ..) | (_, Kind::UniqueIds, _) => Some(value.clone()),
            (_, Kind::GSet, Value::Array(items)) => items.iter().all(is_single).then(|| value.clone()),
            (_, Kind::GSet, _) => value.is_null().then_some(Value::Null),
            (_, Kind::GCounter | Kind::PnCounter, Value::Null) => Some(0.into()),
            (_, Kind::Lock, Value::Bool(false)) => return Err(Error::mismatch(request)),
            (_, Kind::Lock, Value::Bool(true)) => Some(Value::Null),
            // A query for the first of something answers with a list.
            (_, _, Value::Array(items)) if items.len() <= 1 => Some(value[0].clone()).filter(is_single),
            _ => Some(value.clone()).filter(is_single),
        };
        let expected = if self.kind == Kind::GSet { "list of numbers" } else { "single value" };
        result.ok_or_else(|| self.suspect(request, format!("{} is no {expected}", excerpt(&value.to_string()))))
    }

    /// An answer that points to a mistake in the scenario, and not to a fault. It says nothing about the request, and the user hears of it.
    fn suspect(&mut self, request: &Request, text: String) -> Error {
        self.warn(request, format!("could not use an answer to `{}` ({text})", request.name()));
        Error::unknown(text)
    }

    fn warn(&mut self, request: &Request, text: String) {
        if self.warned.insert(request.name().into()) {
            self.socket.warn(format!("{text}; check [config.client]"));
        }
    }
}

struct Running {
    socket: Socket,
    client: Pin<Box<dyn Future<Output = ()> + Send>>,
    is_terminated: bool,
    is_suspended: bool,
}

/// Starts the client of a driver's node.
pub(super) fn start(settings: &Settings, plan: &Plan, node: NodeId, seed: u64) -> Box<dyn Program> {
    let server = plan.machines.get(node).after[0];
    let ready = plan.machines.get(server).port.filter(|port| *port != 0);
    let port = settings.port.or(ready).unwrap_or(settings.usual_port());
    let socket = Socket::new(Directory::address(node), seed);
    let client = Client {
        settings: settings.clone(),
        kind: plan.load.kind,
        server: SocketAddrV4::new(Directory::address(server), port),
        // It gives up a little before the workload does, which so learns whether the request was sent at all.
        timeout: Span::from_nanos(plan.load.timeout().as_nanos() / 10 * 9),
        socket: socket.clone(),
        warned: BTreeSet::new(),
        served: BTreeSet::new(),
        pointed: BTreeSet::new(),
    };
    running(socket, client.serve())
}

/// A program that does this work with this socket, and then ends.
pub(super) fn running(socket: Socket, work: impl Future<Output = ()> + Send + 'static) -> Box<dyn Program> {
    Box::new(Running { socket, client: Box::pin(work), is_terminated: false, is_suspended: false })
}

impl Program for Running {
    fn step(&mut self, clocks: Clocks, line: Option<&str>) -> Step {
        if self.is_terminated {
            return Trouble::Ended("signal: SIGTERM".into()).into();
        }
        self.socket.begin_step(clocks.steady, line);
        if self.is_suspended {
            return Step::default();
        }
        let has_ended = self.client.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_ready();
        let mut step = self.socket.end_step();
        step.trouble = has_ended.then(|| Trouble::Ended(SUCCESS.into()));
        step
    }

    fn notify(&mut self, event: &Event) {
        match event {
            Event::Packet(packet) => self.socket.deliver(packet),
            Event::Terminate => self.is_terminated = true,
            Event::Suspend | Event::Kill => self.is_suspended = true,
            Event::Resume => self.is_suspended = false,
            _ => {}
        }
    }
}
