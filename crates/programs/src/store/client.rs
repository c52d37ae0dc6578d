//! A client of a store. It starts no process.
//!
//! It has a key of its own, whose value it always knows, so it notices a wrong answer at once. All clients also share a key, and log
//! their operations on that for the judge of histories.

use super::{Stage, USUAL_PORT};
use crate::client::{self, Socket, http, number_or_text};
use crate::message::{Directory, excerpt};
use crate::node::Plan;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_ptrace::Program;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::net::SocketAddrV4;

const SHARED_KEY: &str = "shared";

/// How a line with a [`Note`] begins.
const MARK: &str = "store-client ";

/// How long an attempt may take. A write without a session cannot be repeated, so it gets longer.
const TIMEOUT: Span = Span::from_millis(400);
const ONLY_TIMEOUT: Span = Span::from_secs(2);

/// How much longer a patient client waits while there are faults.
const PATIENCE: Span = Span::from_millis(1_600);

const RETRY_PAUSE: Span = Span::from_millis(40);
const LONGEST_THOUGHT: Span = Span::from_millis(250);

/// What a client tells the rules. It goes through the client's log, since only that is on the tape.
#[derive(Deserialize, Serialize)]
pub(crate) enum Note {
    Refused { server: u32, why: String },
    Session { reply: Reply, number: i64 },
    Written { reply: Reply, is_first_attempt: bool },
    Read { reply: Reply },
    Offered { value: String },
    Seen { reply: Reply, value: String },
    Wrong { reply: Reply, kind: Wrong, text: String },
}

impl Note {
    pub(crate) fn read(line: &str) -> Option<Self> {
        serde_json::from_str(line.strip_prefix(MARK)?).ok()
    }
}

/// Which server has answered, and when it was asked.
#[derive(Clone, Copy, Deserialize, Serialize)]
pub(crate) struct Reply {
    server: u32,
    asked: u64,
}

impl Reply {
    pub(super) fn node(self) -> NodeId {
        NodeId(self.server)
    }

    pub(super) fn asked(self) -> Time {
        Time::from_nanos(self.asked)
    }
}

#[derive(Clone, Copy, Deserialize, Serialize)]
pub(crate) enum Wrong {
    /// The status or the body is none that the interface has.
    Interface,
    /// A request that cannot be repeated has got no answer in time.
    Silence,
    /// A `cas` has succeeded, although the key has another value.
    Swapped,
    /// A read, or a `cas`, has not found the last value.
    Stale,
    Lost,
    /// A repeated request has got another answer than the first.
    Repeated,
    SessionLost,
    /// An old request has taken effect again.
    LateCopy,
    /// A `PUT`, which has no condition, has got the answer of a `cas` that failed.
    PutRefused,
}

/// The client ends at the first wrong answer, because it no longer knows what to expect.
type Outcome<T = ()> = Result<T, Note>;

#[derive(Clone)]
struct Request {
    method: &'static str,
    path: String,
    body: String,
}

struct Answer {
    reply: Reply,
    is_first_attempt: bool,
    status: u16,
    json: Option<Value>,
    /// The request and the answer, for a finding.
    told: String,
}

impl Answer {
    fn wrong<T>(&self, kind: Wrong, why: &str) -> Outcome<T> {
        Err(Note::Wrong { reply: self.reply, kind, text: format!("{}, {why}", self.told) })
    }
}

/// Each finds mistakes that the others would miss.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Habit {
    Usual,
    /// It still waits for a leader that was cut off when that one returns.
    Patient,
    /// It mostly reads, so it is seldom held up by a write when a new leader begins.
    Reader,
}

struct Client {
    socket: Socket,
    stage: Stage,
    habit: Habit,
    servers: Vec<SocketAddrV4>,
    /// The server that it asks next.
    current: usize,
    random: Stream,
    until: u64,
    session: Option<i64>,
    seq: u64,
    /// The last number that it has written. Each client has its own thousands, so a value tells its write.
    number: u64,
    key: String,
    value: String,
    /// Its last request with a `seq`, and whether that took effect.
    last: Option<(Request, bool)>,
    /// A write to its key that a later one has replaced.
    old_write: Option<Request>,
    shared: String,
}

pub(crate) fn start(stage: Stage, plan: &Plan, node: NodeId, seed: u64) -> Box<dyn Program> {
    let servers = plan.machines.iter().filter(|(_, machine)| machine.job.is_service());
    let servers: Vec<_> =
        servers.map(|(node, it)| SocketAddrV4::new(Directory::address(node), it.port.unwrap_or(USUAL_PORT))).collect();
    let own = node.index() - servers.len() + 1;
    let socket = Socket::new(Directory::address(node), seed);
    // The first entry that waits is replaced by one without a command, so it takes a second to get another client's result.
    let third = if stage.has_reads() { Habit::Reader } else { Habit::Patient };
    let mut client = Client {
        socket: socket.clone(),
        stage,
        habit: [third, Habit::Patient, Habit::Usual][own % 3],
        current: own % servers.len(),
        servers,
        random: Stream::new(seed, Domain::Client, node.0.into()),
        until: plan.until.as_nanos(),
        session: None,
        seq: 0,
        number: own as u64 * 1_000,
        key: format!("key-{own}"),
        value: String::new(),
        last: None,
        old_write: None,
        shared: "0".into(),
    };
    client::running(socket, async move {
        match stage {
            Stage::Election => {}
            Stage::Replication => client.send_writes().await,
            _ => client.work().await.unwrap_or_else(|note| client.note(&note)),
        }
    })
}

/// What it asks for.
impl Client {
    /// Writes that need no answer. Each goes to the next server that takes it, so a leader that is cut off gets some too.
    async fn send_writes(&mut self) {
        while self.think().await {
            let value = self.fresh();
            let request = self.change("PUT", &format!("/keys/{}", self.key), json!({ "value": value }));
            for _ in 0..self.servers.len() {
                self.move_on();
                match self.attempt(&request, RETRY_PAUSE).await {
                    Ok(http::Answer { status: 421, .. }) | Err((false, _)) => {}
                    _ => break,
                }
            }
        }
    }

    async fn work(&mut self) -> Outcome {
        self.begin().await?;
        while self.think().await {
            let only_reads = self.habit == Habit::Reader && self.stage >= Stage::Disk && self.random.below(3) > 0;
            match self.random.below(9) {
                // A single server can be wrong only about the write of another client.
                _ if only_reads && self.stage == Stage::Disk => self.read_shared().await?,
                _ if only_reads => self.verify().await?,
                0 | 1 => self.write_own().await?,
                2 => self.swap_own().await?,
                3 | 4 => self.repeat().await?,
                5 => self.send_late_copy().await?,
                6 if self.stage.has_sessions() => self.repeat_refusal().await?,
                _ if self.stage.has_reads() => self.use_shared().await?,
                _ => self.swap_own().await?,
            }
        }
        // The faults are over, so a write must work, and the last one must have outlasted them.
        self.swap_own().await
    }

    /// Opens a session, and tries a key without a value and one with the empty string.
    async fn begin(&mut self) -> Outcome {
        if self.stage == Stage::Sessions {
            self.use_unknown_session().await?;
        }
        if self.stage.has_sessions() {
            self.open_session().await?;
        }
        let key = self.key.clone();
        if self.stage.has_reads()
            && let (answer, Some(_)) = self.read(&key).await?
        {
            return answer.wrong(Wrong::Interface, "and not 404, although the key has never been written");
        }
        if let (answer, true) = self.swap(&key, "", "1").await? {
            return answer.wrong(Wrong::Swapped, "although the key has no value");
        }
        self.write(&key, "").await?;
        self.verify().await?;
        if let (answer, true) = self.swap(&key, "other", "1").await? {
            return answer.wrong(Wrong::Swapped, r#"although the value is """#);
        }
        Ok(())
    }

    async fn open_session(&mut self) -> Outcome {
        let answer = self.call(&Request { method: "POST", path: "/sessions".into(), body: String::new() }).await?;
        let number = answer.json.as_ref().and_then(|body| body["session"].as_i64());
        let Some(number) = number.filter(|number| answer.status == 200 && *number > 0) else {
            return answer.wrong(Wrong::Interface, r#"and not 200 with a number above 0, such as {"session": 7}"#);
        };
        self.note(&Note::Session { reply: answer.reply, number });
        self.session = Some(number);
        self.seq = 0;
        Ok(())
    }

    async fn use_unknown_session(&mut self) -> Outcome {
        // A store is unlikely to give out this number, whether it counts or draws them.
        let body = json!({ "value": "1", "session": 2_000_000_011, "seq": 1 }).to_string();
        let answer = self.call(&Request { method: "PUT", path: format!("/keys/{}", self.key), body }).await?;
        match answer.status {
            410 => Ok(()),
            _ => answer.wrong(Wrong::Interface, "and not 410, although that session was never opened"),
        }
    }

    /// A `cas` fails, a new session makes its condition true, and the old one repeats it.
    async fn repeat_refusal(&mut self) -> Outcome {
        let (key, from, to) = (self.key.clone(), self.fresh(), self.fresh());
        let request = self.change("POST", &format!("/keys/{key}/cas"), json!({ "from": from, "value": to }));
        if let (answer, true) = self.submit(&request).await? {
            return answer.wrong(Wrong::Swapped, &format!("although the value is {}", json!(self.value)));
        }
        self.open_session().await?;
        self.write(&key, &from).await?;
        self.value = from;
        let answer = self.call(&request).await?;
        match self.has_taken_effect(&request, &answer)? {
            true => answer.wrong(Wrong::Repeated, r#"but the same request had got {"ok":false} before"#),
            false => Ok(()),
        }
    }

    async fn write_own(&mut self) -> Outcome {
        // Some values have characters that a file format must escape.
        let value = self.fresh() + self.random.one_of(&["", "", "", " \"é\"\n"]);
        let request = self.write(&self.key.clone(), &value).await?;
        self.old_write.get_or_insert(request);
        self.value = value;
        self.verify().await
    }

    async fn swap_own(&mut self) -> Outcome {
        let (key, from, to) = (self.key.clone(), self.value.clone(), self.fresh());
        let (answer, is_swapped) = self.swap(&key, &from, &to).await?;
        if is_swapped {
            self.value = to;
            return Ok(());
        }
        // Only this swap can have written the new value.
        match self.swap(&key, &to, &to).await? {
            (_, true) => answer.wrong(Wrong::Repeated, "although an earlier attempt of that request had swapped"),
            (_, false) => answer.wrong(Wrong::Lost, &format!("although the last value written is {}", json!(from))),
        }
    }

    /// Sends the last request again, as if its answer had been lost.
    async fn repeat(&mut self) -> Outcome {
        let Some((request, first)) = self.last.clone() else { return self.verify().await };
        let answer = self.call(&request).await?;
        if self.has_taken_effect(&request, &answer)? != first {
            return answer.wrong(Wrong::Repeated, &format!(r#"but the same request had got {{"ok":{first}}} before"#));
        }
        self.swap_own().await
    }

    /// Sends an old write, as if it had been held up in the network.
    async fn send_late_copy(&mut self) -> Outcome {
        let Some(request) = self.old_write.take().filter(|_| self.session.is_some()) else { return Ok(()) };
        self.swap_own().await?;
        let answer = self.call(&request).await?;
        let (key, value) = (self.key.clone(), self.value.clone());
        if self.swap(&key, &value, &value).await?.1 {
            return Ok(());
        }
        // If the copy was refused, the last write must have been lost before.
        let kind = if answer.status == 410 { Wrong::Lost } else { Wrong::LateCopy };
        answer
            .wrong(kind, &format!("and after that old request the key lacks the last value written, {}", json!(value)))
    }

    /// Makes sure that its key has the last value. A read tries the other servers first, in case one wrongly believes that it leads.
    async fn verify(&mut self) -> Outcome {
        let (key, value) = (self.key.clone(), self.value.clone());
        let why = format!("although the last value written is {}", json!(value));
        if !self.stage.has_reads() {
            let (answer, is_swapped) = self.swap(&key, &value, &value).await?;
            return if is_swapped { Ok(()) } else { answer.wrong(Wrong::Lost, &why) };
        }
        self.move_on();
        match self.read(&key).await? {
            (answer, found) if found.as_ref() == Some(&value) => self.note(&Note::Read { reply: answer.reply }),
            (answer, _) => return answer.wrong(Wrong::Stale, &why),
        }
        Ok(())
    }

    async fn use_shared(&mut self) -> Outcome {
        let (from, to) = (self.shared.clone(), self.fresh());
        self.note(&Note::Offered { value: to.clone() });
        if self.random.below(2) == 0 {
            self.log_shared("invoke", "write", number_or_text(&to));
            self.write(SHARED_KEY, &to).await?;
            self.log_shared("ok", "write", number_or_text(&to));
        } else {
            self.log_shared("invoke", "cas", json!([number_or_text(&from), number_or_text(&to)]));
            let (_, is_swapped) = self.swap(SHARED_KEY, &from, &to).await?;
            self.log_shared("ok", "cas", is_swapped.into());
        }
        // A read of its own key after a pause may reach a new leader that has not committed anything yet.
        self.think().await;
        self.verify().await?;
        self.read_shared().await
    }

    async fn read_shared(&mut self) -> Outcome {
        self.log_shared("invoke", "read", Value::Null);
        let (answer, found) = self.read(SHARED_KEY).await?;
        self.log_shared("ok", "read", found.as_deref().map_or(Value::Null, number_or_text));
        if let Some(value) = found {
            self.note(&Note::Seen { reply: answer.reply, value: value.clone() });
            self.shared = value;
        }
        Ok(())
    }

    /// Adds an event to the history.
    fn log_shared(&self, kind: &str, f: &str, value: Value) {
        self.socket.log(json!({ "type": kind, "f": f, "key": SHARED_KEY, "value": value }).to_string());
    }
}

/// How it asks.
impl Client {
    async fn read(&mut self, key: &str) -> Outcome<(Answer, Option<String>)> {
        let answer = self.call(&Request { method: "GET", path: format!("/keys/{key}"), body: String::new() }).await?;
        let value = match (answer.status, &answer.json) {
            (200, Some(Value::String(value))) => Some(value.clone()),
            (404, _) => None,
            _ => {
                return answer.wrong(Wrong::Interface, r#"and neither 404 nor 200 with a string of JSON, such as "7""#);
            }
        };
        Ok((answer, value))
    }

    async fn write(&mut self, key: &str, value: &str) -> Outcome<Request> {
        let request = self.change("PUT", &format!("/keys/{key}"), json!({ "value": value }));
        self.submit(&request).await?;
        Ok(request)
    }

    async fn swap(&mut self, key: &str, from: &str, to: &str) -> Outcome<(Answer, bool)> {
        let request = self.change("POST", &format!("/keys/{key}/cas"), json!({ "from": from, "value": to }));
        self.submit(&request).await
    }

    /// Numbers a request once, so that all its attempts are the same to the store.
    fn change(&mut self, method: &'static str, path: &str, mut body: Value) -> Request {
        if let Some(session) = self.session {
            self.seq += 1;
            body["session"] = session.into();
            body["seq"] = self.seq.into();
        }
        Request { method, path: path.into(), body: body.to_string() }
    }

    async fn submit(&mut self, request: &Request) -> Outcome<(Answer, bool)> {
        let answer = self.call(request).await?;
        let has_taken_effect = self.has_taken_effect(request, &answer)?;
        if has_taken_effect {
            self.note(&Note::Written { reply: answer.reply, is_first_attempt: answer.is_first_attempt });
        }
        self.last = self.session.map(|_| (request.clone(), has_taken_effect));
        Ok((answer, has_taken_effect))
    }

    fn has_taken_effect(&self, request: &Request, answer: &Answer) -> Outcome<bool> {
        match (answer.status, answer.json.as_ref().and_then(|body| body["ok"].as_bool())) {
            (200, Some(ok)) if ok || request.method != "PUT" => Ok(ok),
            (410, _) if self.session.is_some() => {
                answer.wrong(Wrong::SessionLost, "although that is its latest request")
            }
            (200, Some(_)) => answer.wrong(Wrong::PutRefused, r#"and not 200 with {"ok": true}"#),
            _ if request.method == "PUT" => answer.wrong(Wrong::Interface, r#"and not 200 with {"ok": true}"#),
            _ => answer.wrong(Wrong::Interface, r#"and not 200 with {"ok": true} or {"ok": false}"#),
        }
    }

    /// Asks one server after the other until one gives a definite answer.
    async fn call(&mut self, request: &Request) -> Outcome<Answer> {
        let may_repeat = self.stage.has_sessions() || request.method == "GET";
        let mut is_first_attempt = true;
        loop {
            let reply = Reply { server: self.current as u32, asked: self.socket.now() };
            let timeout = match self.habit {
                _ if !self.stage.has_sessions() => ONLY_TIMEOUT,
                Habit::Patient => TIMEOUT + PATIENCE.min(Span::from_nanos(self.until.saturating_sub(reply.asked))),
                _ => TIMEOUT,
            };
            let asked = format!("`{}`", format!("{} {} {}", request.method, request.path, request.body).trim_end());
            let (is_unknown, why) = match self.attempt(request, timeout).await {
                Ok(http::Answer { status: 421, .. }) => (false, "421".to_owned()),
                Ok(http::Answer { status: status @ (500 | 502..), body, .. }) => {
                    (true, format!("{status} {}", excerpt(body.trim())))
                }
                Ok(http::Answer { status, body, .. }) => {
                    let told = format!("{asked} got `{}`", format!("{status} {}", excerpt(body.trim())).trim_end());
                    let json = serde_json::from_str(&body).ok();
                    return Ok(Answer { reply, is_first_attempt, status, json, told });
                }
                Err(failure) => failure,
            };
            if is_unknown && !may_repeat {
                let is_late = self.socket.now() - reply.asked >= timeout.as_nanos();
                let kind = if is_late { Wrong::Silence } else { Wrong::Interface };
                return Err(Note::Wrong { reply, kind, text: format!("{asked} failed: {why}") });
            }
            self.note(&Note::Refused { server: reply.server, why });
            is_first_attempt = false;
            self.move_on();
            self.socket.sleep(RETRY_PAUSE).await;
        }
    }

    /// The error says whether the request was sent, and why it got no answer.
    async fn attempt(&self, request: &Request, timeout: Span) -> Result<http::Answer, (bool, String)> {
        self.socket.allow(timeout);
        let answer = http::send(&self.socket, self.servers[self.current], request.method, &request.path, &request.body);
        answer.await.map_err(|error| (error.may_have_effect(), error.into_text()))
    }

    fn move_on(&mut self) {
        self.current = (self.current + 1) % self.servers.len();
    }

    /// Waits a moment. Returns whether there is time for another request.
    async fn think(&mut self) -> bool {
        self.socket.sleep(self.random.span(SpanRange::new(Span::ZERO, LONGEST_THOUGHT))).await;
        self.socket.now() < self.until
    }

    fn fresh(&mut self) -> String {
        self.number += 1;
        self.number.to_string()
    }

    fn note(&self, note: &Note) {
        self.socket.log(format!("{MARK}{}", serde_json::to_string(note).expect("a note is plain data")));
    }
}
