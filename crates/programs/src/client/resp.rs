//! The client for Redis and the other servers that speak RESP.

use super::{Client, Error, Request, number_or_text, template};
use crate::command;
use crate::message::excerpt;
use crate::wire::resp::{self, Reply};
use crate::workload::Kind;
use serde_json::Value;
use std::net::SocketAddrV4;

/// The errors with which Redis refuses a command before that changes anything. After others a script may have done a part of its work.
const REFUSALS: [&str; 11] = [
    "ASK",
    "BUSY",
    "CLUSTERDOWN",
    "LOADING",
    "MASTERDOWN",
    "MISCONF",
    "MOVED",
    "NOREPLICAS",
    "OOM",
    "READONLY",
    "TRYAGAIN",
];

// Redis runs a script as one step.
const CAS: &str = r#"EVAL "local old = redis.call('GET', KEYS[1])
    if old == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return 1 end return old and 0" 1 {key} {from} {to}"#;

/// The braces give both keys one slot of a cluster.
const ACQUIRE: &str = r#"EVAL "if redis.call('SET', KEYS[1], ARGV[1], 'NX', unpack(ARGV, 2))
    then return redis.call('INCR', KEYS[2]) end" 2 lock {lock}token {owner}"#;

/// Only the owner may delete the lock: its lease may have run out, and another may hold it now.
const RELEASE: &str =
    r#"EVAL "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end" 1 lock {owner}"#;

/// The score of a job is the time in milliseconds at which it is due. A job that is taken is due again half a second later.
const TAKE: &str = r#"EVAL "local time = redis.call('TIME')
    local now = time[1] * 1000 + math.floor(time[2] / 1000)
    local job = redis.call('ZRANGEBYSCORE', KEYS[1], 0, now, 'LIMIT', 0, 1)[1]
    if job then redis.call('ZADD', KEYS[1], now + 500, job) end return job" 1 jobs"#;

fn usual_command(request: &Request, kind: Kind) -> String {
    let command = match (request.name(), kind) {
        ("add", Kind::GSet) => "SADD set {element}",
        ("read", Kind::GSet) => "SMEMBERS set",
        ("read", Kind::LinKv) => "GET {key}",
        ("write", _) => "SET {key} {value}",
        ("cas", _) => CAS,
        ("add", _) => "INCRBY counter {delta}",
        ("read", _) => "GET counter",
        ("generate", _) => "INCR id",
        ("acquire", _) if request.0.get("lease_ms").is_some() => return format!("{ACQUIRE} PX {{lease_ms}}"),
        ("acquire", _) => ACQUIRE,
        ("release", _) => RELEASE,
        ("enqueue", _) => "ZADD jobs 0 {job}",
        ("take", _) => TAKE,
        _ => "ZREM jobs {job}",
    };
    command.into()
}

pub(super) async fn ask(client: &mut Client, request: &Request) -> Result<Value, Error> {
    let own = client.settings.requests.get(request.name()).cloned();
    let words = command::words_of(&own.unwrap_or_else(|| usual_command(request, client.kind))).unwrap_or_default();
    let words: Vec<String> = words.iter().map(|word| template::fill(word, request)).collect();
    if !client.socket.is_connected() {
        let server = primary(client).await?;
        client.socket.connect(server).await?;
    }
    let mut reply = call(client, &words).await;
    if let Some(owner) = reply.as_ref().err().and_then(|Error(_, text)| moved_to(text)) {
        client.socket.connect(owner).await?;
        reply = call(client, &words).await;
    }
    let value = reply.map_err(|Error(code, text)| match text.split(' ').next() {
        Some("ERR" | "WRONGTYPE" | "NOAUTH" | "NOPERM") => client.suspect(request, excerpt(&text)),
        _ => Error(code, text),
    })?;
    // The request itself has taken effect, whatever happens now.
    replicate(client).await.map_err(|Error(_, text)| Error::unknown(text))?;
    let is_no = value.is_null() || value == 0;
    match (request.name(), client.kind) {
        ("cas", _) if value.is_null() => Err(Error::no_such_key()),
        ("cas" | "acquire" | "release", _) if is_no => Err(Error::mismatch(request)),
        ("acquire", _) if value == "OK" => Ok(Value::Null),
        ("read", Kind::GSet) => Ok(sorted(value)),
        _ => Ok(value),
    }
}

/// The server that takes requests.
async fn primary(client: &Client) -> Result<SocketAddrV4, Error> {
    let Some(name) = &client.settings.sentinel else { return Ok(client.server) };
    client.socket.connect(client.server).await?;
    let answer = call(client, &["SENTINEL", "get-master-addr-by-name", name]).await;
    client.socket.close();
    let answer = answer.map_err(|Error(_, text)| Error::refused(format!("Sentinel: {text}")))?;
    let address = answer[0].as_str().and_then(|host| format!("{host}:{}", answer[1]).parse().ok());
    address.ok_or_else(|| Error::refused(format!("Sentinel knows no IP address of a primary `{name}`")))
}

/// Where a cluster sends its client: `MOVED 3999 10.0.0.2:6379`.
fn moved_to(error: &str) -> Option<SocketAddrV4> {
    error.strip_prefix("MOVED ")?.split(' ').nth(1)?.parse().ok()
}

/// Waits until enough replicas have all that the request has seen. A read must wait too: it may have seen a write that no replica has.
async fn replicate(client: &Client) -> Result<(), Error> {
    let replicas = client.settings.replicas;
    if replicas == 0 {
        return Ok(());
    }
    // `WAIT` waits for the last write of its own connection. A message is replicated like a write, and leaves no key.
    call(client, &["PUBLISH", "faultlab", "wait"]).await?;
    // To Redis 0 means for ever.
    let milliseconds = (client.timeout.as_nanos() / 2_000_000).max(1);
    match call(client, &["WAIT", &replicas.to_string(), &milliseconds.to_string()]).await?.as_u64() {
        Some(count) if count >= replicas.into() => Ok(()),
        _ => Err(Error::unknown("too few replicas have answered")),
    }
}

async fn call(client: &Client, words: &[impl AsRef<str>]) -> Result<Value, Error> {
    let strings = words.iter().map(|word| format!("${}\r\n{}\r\n", word.as_ref().len(), word.as_ref()));
    let request = format!("*{}\r\n{}", words.len(), strings.collect::<String>());
    let read = |bytes: &mut &[u8], _| resp::read(bytes).map(|reply| value(&reply));
    client.socket.exchange(request.as_bytes(), read).await?.map_err(|text| {
        // The next request asks again who the primary is.
        client.socket.close();
        let is_refusal = REFUSALS.contains(&text.split(' ').next().unwrap_or_default());
        if is_refusal { Error::refused(text) } else { Error::unknown(text) }
    })
}

fn value(reply: &Reply<'_>) -> Result<Value, String> {
    match reply {
        Reply::Text(bytes) => Ok(number_or_text(&String::from_utf8_lossy(bytes))),
        Reply::Error(bytes) => Err(String::from_utf8_lossy(bytes).into()),
        Reply::Nil => Ok(Value::Null),
        Reply::List(items) => items.iter().map(value).collect(),
    }
}

/// The order of a set is that of a hash table.
fn sorted(mut set: Value) -> Value {
    set.as_array_mut().into_iter().for_each(|elements| elements.sort_by_key(Value::as_i64));
    set
}
