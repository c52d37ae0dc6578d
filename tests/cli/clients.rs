//! The built-in clients, against real servers and beside the drivers in Python.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::{FIXTURES, PYTHON, says};
use super::support::code::{BAD_INPUT, PASSED, UNKNOWN, VIOLATED};
use super::support::{Place, Ran};

const REDIS: &str = "config.command = ['redis-server', '--protected-mode', 'no', '--save', '']";
const RESP: &str = "config.client.protocol = 'resp'";

fn place(kind: &str, more: &str) -> Place {
    let text = format!(
        "title = 'T'\npattern = 'process'\nduration = '4s'\nconfig.nodes = 1\nworkload.kind = '{kind}'\nworkload.clients = 2
workload.pace.rate = '40/s'\nworkload.until = '2s'\nworkload.finish = '1s'\nworkload.timeout = '400ms'\n{more}"
    );
    Place::with(&[("s.toml", &text)])
}

/// The setting that starts `rest.py` in one of its ways.
fn rest(way: &str) -> String {
    format!("config.command = ['{}', '-S', '{FIXTURES}/rest.py', '{way}']", *PYTHON)
}

fn run(kind: &str, more: &str) -> Ran {
    place(kind, more).run(&["run", "s.toml", "--no-files"])
}

#[test]
#[ignore = "needs Redis"]
fn each_workload_passes_on_redis_and_fails_if_that_forgets() {
    for kind in ["g-set", "lin-kv", "g-counter", "pn-counter", "unique-ids", "lock", "job-queue"] {
        run(kind, &format!("{REDIS}\n{RESP}")).exits(PASSED);
        run(kind, &format!("{REDIS}\n{RESP}\nfault = [{{ at = '1s', kill = 'n0' }}]")).exits(VIOLATED);
    }
}

#[test]
#[ignore = "needs Redis"]
fn an_error_of_redis_counts_as_a_failure_only_if_it_promises_that() {
    let half_done = r#"config.client.requests.add = """EVAL "redis.call('SADD', 'set', ARGV[1])
        if ARGV[1] % 2 == 0 then error('late') end" 0 {element}""""#;
    run("g-set", &format!("{REDIS}\n{RESP}\n{half_done}")).exits(PASSED);
    let misspelt = run("g-set", &format!("{REDIS}\n{RESP}\nconfig.client.requests.add = 'SAD set {{element}}'"));
    says(&misspelt.exits(UNKNOWN), "could not use an answer to `add` (ERR unknown command");
}

#[test]
#[ignore = "needs Redis"]
fn a_result_of_another_form_is_named_and_not_taken_for_a_value() {
    for (kind, request, code, message) in [
        ("job-queue", "take = 'ZRANGE jobs 0 0'", PASSED, "no job was lost"),
        ("job-queue", "take = 'ZRANGE jobs 0 0 WITHSCORES'", VIOLATED, "is no single value"),
        ("g-set", "read = 'SSCAN set 0'", VIOLATED, "is no list of numbers"),
    ] {
        says(&run(kind, &format!("{REDIS}\n{RESP}\nconfig.client.requests.{request}")).exits(code), message);
    }
}

#[test]
#[ignore = "needs Redis"]
fn shrinking_leaves_a_server_its_time_to_recover() {
    let place = place("g-set", &format!("{REDIS}\n{RESP}\nfault = [{{ at = '500ms', kill = 'n0' }}]"));
    place.run(&["shrink", "s.toml", "--out", "small.toml"]).exits(PASSED);
    let small = place.read("small.toml");
    assert!(small.contains("duration = \"4s\"") && small.matches("ask =").count() == 1, "{small}");
    says(&place.run(&["run", "small.toml", "--no-files"]).exits(PASSED), "spread unfinished");
}

#[test]
#[ignore = "needs Python 3 and Redis"]
fn the_client_of_redis_gets_the_answers_that_the_driver_gets() {
    let examples = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/servers");
    let driver = format!("config.driver = ['{}', '-B', '{examples}/redis_driver.py', 'n0']", *PYTHON);
    let asks = ["read 0", "cas 0 1 2", "write 0 1", "cas 0 3 4", "cas 0 1 0", "read 0", "cas 0 0 2", "read 0"];
    let operation = |(index, ask)| format!("{{ at = '{}ms', client = 'c1', ask = '{ask}' }}", 200 * (index + 1));
    let operations = asks.iter().enumerate().map(operation).collect::<Vec<_>>().join(", ");
    let [built_in, driven] = [RESP, &driver].map(|client| {
        let place = place("lin-kv", &format!("{REDIS}\n{client}\noperation = [{operations}]"));
        place.run(&["run", "s.toml", "--no-page"]);
        let events = place.read("out/process/s/history.jsonl");
        let events = events.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        events.map(|event| (event["type"].clone(), event["value"].clone())).collect::<Vec<_>>()
    });
    assert_eq!(built_in.len(), 1 + 2 * asks.len());
    assert_eq!(built_in, driven);
}

#[test]
#[ignore = "needs Python 3"]
fn the_client_of_http_reads_each_form_of_an_answer() {
    let add = |field| format!(r#"add = 'POST /add {{"element": {{{field}}}}}'"#);
    let set = format!("requests = {{ {}, read = 'GET /set' }}, results.read = '/items'", add("element"));
    let sum = format!("requests = {{ {}, read = 'GET /sum' }}", add("delta"));
    let keys = "requests = { read = 'GET /get/{key}', write = 'POST /put/{key} {value}', cas = 'POST /cas/{key}/{from}/{to}' }";
    let wrapped = format!("{keys}, results.read = '/value'");
    let lock = "requests = { acquire = 'POST /lock/{owner}', release = 'POST /unlock/{owner}' }";
    let jobs = "requests = { enqueue = 'POST /push/{job}', take = 'POST /take', acknowledge = 'POST /done/{job}' }";
    for (kind, client, way, code, message) in [
        ("g-set", &*set, "closes", PASSED, "History"),
        ("g-set", &set, "chunks", PASSED, "History"),
        ("g-set", &set, "long", PASSED, "History"),
        ("g-set", &set, "fails-late", PASSED, "History"),
        ("g-set", &set, "loses", VIOLATED, "lost:"),
        ("g-set", &set.replace("/items", "/item"), "usual", VIOLATED, "no `/item` in"),
        ("g-set", &set.replace(", results.read = '/items'", ""), "usual", VIOLATED, "is no list of numbers"),
        ("pn-counter", &sum, "usual", PASSED, "History"),
        ("pn-counter", &sum.replace("/sum", "/get/sum"), "usual", VIOLATED, "got 404 for `/get/sum`"),
        ("unique-ids", "requests.generate = 'POST /id'", "usual", PASSED, "History"),
        ("lin-kv", keys, "usual", PASSED, "History"),
        ("lin-kv", keys, "loses", VIOLATED, "✗ linearizable"),
        ("lin-kv", &wrapped, "omits", PASSED, "History"),
        ("lin-kv", &wrapped, "omits-and-forgets", VIOLATED, "✗ linearizable"),
        ("lock", lock, "usual", PASSED, "with growing tokens"),
        ("lock", lock, "loses", VIOLATED, "held twice"),
        ("job-queue", jobs, "usual", PASSED, "no job was lost"),
    ] {
        let command = rest(way);
        let ran = run(kind, &format!("{command}\nconfig.client = {{ protocol = 'http', {client} }}"));
        says(&ran.exits(code), message);
    }
    // With a wrong pointer, only the reads of keys without a value succeed.
    let command = rest("usual");
    let place = place("lin-kv", &format!("{command}\nconfig.client = {{ protocol = 'http', {wrapped} }}"));
    let ran = place.run(&["run", "s.toml", "--no-files", "--set", "duration=8s", "--set", "workload.until=6s"]);
    says(&ran.exits(UNKNOWN), "no read returned a value");
}

#[test]
#[ignore = "needs Python 3"]
fn a_server_that_fails_all_requests_after_its_restart_does_not_pass() {
    let command = rest("stays-broken");
    let client = "config.client = { protocol = 'http', requests.generate = 'POST /id' }";
    for fault in ["kill", "terminate"] {
        let place = place("unique-ids", &format!("{command}\n{client}\nfault = [{{ at = '1s', {fault} = 'n0' }}]"));
        says(&place.run(&["run", "s.toml", "--no-files"]).exits(UNKNOWN), "requests all failed");
    }
}

#[test]
fn wrong_settings_of_a_client_are_refused_with_their_line() {
    for (kind, client, message) in [
        ("g-set", "protocol = 'grpc'", "resp"),
        ("kafka", "protocol = 'resp'", "does not know the workload"),
        ("g-set", "protocol = 'etcd'", "choose lin-kv"),
        ("g-set", "protocol = 'resp', server = 'n1'", "there is no server `n1`"),
        ("g-set", "protocol = 'resp', serializable = true", "has no effect with this protocol"),
        ("g-set", "protocol = 'resp', requests.ad = 'SADD s {element}'", "did you mean `add`"),
        ("g-set", "protocol = 'resp', requests.add = 'SADD s {elem}'", "use {element}"),
        ("g-set", "protocol = 'resp', requests.add = 'SADD s 1'", "would not learn the `element`"),
        ("g-set", "protocol = 'resp', requests.read = 'GET \"s'", "close each quote"),
        ("lock", "protocol = 'resp', requests.acquire = 'SET l {owner} PX {lease_ms}'", "has a `lease`"),
        ("unique-ids", "protocol = 'http'", "requests.generate = \"POST /generate\""),
        ("unique-ids", "protocol = 'http', requests.generate = '/id'", "no request of HTTP"),
        ("unique-ids", "protocol = 'http', requests.generate = 'GET /', results.generate = 'id'", "no JSON pointer"),
    ] {
        let ran = run(kind, &format!("config.client = {{ {client} }}\nconfig.command = ['true']")).exits(BAD_INPUT);
        says(&ran, message);
        says(&ran, "s.toml:11:");
    }
}
