//! Servers with sockets and disks. The guards are tried only on listeners and folders of the tests themselves.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::{FIXTURES, PYTHON, says};
use super::support::code::{BAD_INPUT, PASSED, UNKNOWN, VIOLATED};
use super::support::{Place, Ran};
use std::net::TcpListener;
use std::os::unix::net::UnixListener;
use std::path::Path;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/servers");

/// A scenario of the test server. Its driver answers by itself.
fn scenario(arguments: &str, duration: &str, more: &str) -> String {
    let nodes = if more.contains("config.nodes") { "" } else { "config.nodes = 1" };
    format!(
        "title = 'T'\npattern = 'process'\nduration = '{duration}'
config.command = ['{python}', '-S', '{FIXTURES}/server.py', {arguments}]
config.driver = ['{python}', '-S', '{FIXTURES}/node.py', 'none']
config.env.KIND = 'echo'\nworkload = {{ clients = 1, until = '2s' }}\n{nodes}\n{more}",
        python = *PYTHON
    )
}

/// Runs a scenario that passes, and returns its log.
fn log_of(text: &str, options: &[&str]) -> String {
    let place = Place::with(&[("s.toml", text)]);
    place.run(&[&["run", "s.toml", "--no-page"], options].concat()).exits(PASSED);
    place.read("out/process/s/nodes.log")
}

/// Runs a command on examples. They get the interpreter itself, and no version manager's wrapper.
fn on_examples(place: &Place, line: &str) -> Ran {
    let words: Vec<String> = line.split(' ').map(|word| word.replace('@', &format!("{EXAMPLES}/"))).collect();
    let path = format!("{}:{}", Path::new(&*PYTHON).parent().unwrap().display(), env!("PATH"));
    place.command(&words.iter().map(String::as_str).collect::<Vec<_>>()).env("PATH", path).output().unwrap().into()
}

#[test]
#[ignore = "needs Python 3"]
fn sockets_and_timers_behave_as_those_of_linux() {
    let faults = "expect.ignores = ['faults-are-tested']\nconfig.nodes = 2\nfault = [
    { at = '3s', for = '30s', degrade = { from = 'n0', to = 'n1', both_ways = true, loss = '10%', duplicate = '20%', reorder = '30%' } },
    { at = '41s', for = '1s', crash = 'n0' },
    { at = '50s', partition = ['n0', 'n1'] },
]";
    let log = log_of(&scenario("'network'", "200s", faults), &["--verify"]);
    for line in [
        "taken EADDRINUSE after 0s",
        "closed port ECONNREFUSED after 0s",
        "udp (b'from 10.0.0.2', ('10.0.0.1', 53)) after 0s",
        "silence EAGAIN after 1s",
        "loopback b'abcd' after 1s",
        "bulk (True, True)",
        "sendfile (True, True)",
        "old ECONNRESET after 0s",
        "impatient timeout after 2s",
        "patient ETIMEDOUT after 127s",
        "timerfd True after 2s",
        "expirations 4",
        "alarm None after 3s",
        "pipe True",
        "piped True",
        "child 5000003 True",
    ] {
        assert!(log.contains(line), "no `{line}` in:\n{log}");
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_power_failure_takes_back_what_was_not_synced() {
    let crash = "{ at = '5s', for = '1s', crash = 'n0' }";
    let found = |more: &str| {
        let log = log_of(&scenario("'disk'", "9s", more), &[]);
        (log.rsplit_once("found ").unwrap().1.lines().next().unwrap().to_owned(), log)
    };
    let synced = |log: &str| format!("{{'cut': 'cut', 'gone': 'gone', 'log': '{log}', 'old': 'old'}}");
    let (files, log) = found(&format!("disk.sync = '1s'\nfault = [{crash}]"));
    assert_eq!(files, synced("log"));
    assert!(log.contains("sync None after 1s"), "{log}");
    assert_eq!(found(&format!("disk.lying_sync = 'n0'\nfault = [{crash}]")).0, "{}");
    assert_eq!(found(&format!("fault = [{{ at = '0s', for = '5500ms', stall = 'n0' }}, {crash}]")).0, "{}");
    let torn: Vec<String> =
        (1..=6).map(|seed| found(&format!("seed = {seed}\ndisk.on_crash = 'torn'\nfault = [{crash}]")).0).collect();
    assert!(torn.iter().any(|files| files.contains("log-appended")), "{torn:?}");
    assert!(torn.iter().all(|files| files.contains("'gone'") || files.contains("'old': 'new'")), "{torn:?}");
}

#[test]
#[ignore = "needs Python 3"]
fn a_server_that_misbehaves_gets_its_log_and_a_cure() {
    let outside = Place::with(&[("kept", "kept")]);
    let folder = outside.path("").canonicalize().unwrap().display().to_string();
    let tcp = TcpListener::bind("127.0.0.1:0").unwrap();
    let unix = UnixListener::bind(outside.path("socket")).unwrap();
    let port = tcp.local_addr().unwrap().port();
    for (arguments, code, message) in [
        ("'deaf'".into(), VIOLATED, "n0 did not listen on any port within 60s"),
        ("'loopback'".into(), VIOLATED, "(only on 127.0.0.1:80)"),
        ("'daemon'".into(), VIOLATED, "must stay in the foreground"),
        ("'forks'".into(), UNKNOWN, "too many threads or processes"),
        ("'option'".into(), UNKNOWN, "was refused socket option 13 of level 6"),
        (format!("'connects', '{port}'"), VIOLATED, "loopback stays within the node"),
        (format!("'unix', '{folder}'"), UNKNOWN, "which is outside the run"),
        (format!("'writes', '{folder}'"), UNKNOWN, "which is outside its folder"),
        ("'spins'".into(), UNKNOWN, "a loop that never sleeps"),
    ] {
        let more = if arguments == "'spins'" { "config.max_time = '2s'" } else { "" };
        let place = Place::with(&[("s.toml", &scenario(&arguments, "12s", more))]);
        let ran = place.run(&["run", "s.toml", "--no-files"]).exits(code);
        says(&ran, message);
        says(&ran, "log: started");
    }
    tcp.set_nonblocking(true).unwrap();
    unix.set_nonblocking(true).unwrap();
    assert!(tcp.accept().is_err() && unix.accept().is_err());
    assert!(outside.read("kept") == "kept" && !outside.path("new").exists());
}

#[test]
#[ignore = "needs Python 3"]
fn a_server_that_is_held_up_gets_its_time_to_listen_again() {
    for (kind, lasts) in [("pause", "800ms"), ("pause", "3s"), ("suspend", "800ms"), ("stall", "3s")] {
        let more = format!("config.ready_within = '1s'\nfault = [{{ at = '50ms', for = '{lasts}', {kind} = 'n0' }}]");
        let run = |flaw| Place::with(&[("s.toml", &scenario(flaw, "8s", &more))]).run(&["run", "s.toml", "--no-files"]);
        run("'slow'").exits(PASSED);
        says(&run("'deaf'").exits(VIOLATED), "did not listen on any port within 1s");
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_server_that_has_not_listened_since_its_restart_is_named() {
    let text = scenario("'deaf'", "5s", "fault = [{ at = '1s', for = '100ms', crash = 'n0' }]");
    let ran = Place::with(&[("s.toml", &text)]).run(&["run", "s.toml", "--no-files"]).exits(VIOLATED);
    says(&ran, "n0 did not listen on any port within 60s");
}

#[test]
#[ignore = "needs Python 3"]
fn wrong_settings_of_servers_are_refused_with_their_line() {
    for (more, message) in [
        ("config.time = 'real'", "only in simulated time"),
        ("config.program = [{ nodes = ['n1'], command = ['sh'] }]", "there is no server `n1`"),
        ("config.program = [{ nodes = ['n0'], command = ['absent'] }]", "not in PATH"),
        ("config.files = { '../up' = '' }", "is no name of a file"),
        ("config.roles = { leeder = 'elected' }", "did you mean `leader`"),
    ] {
        let place = Place::with(&[("s.toml", &scenario("'deaf'", "9s", more))]);
        let ran = place.run(&["run", "s.toml"]).exits(BAD_INPUT);
        says(&ran, message);
        says(&ran, "s.toml:9:");
    }
}

#[test]
#[ignore = "needs Python 3 and NATS"]
fn a_replica_of_nats_that_is_cut_off_is_not_taken_for_a_loss() {
    let cut_off = "--set fault=[{at='12s',partition=['n0','rest']}] --set duration=42s --set workload.finish=22s";
    let ran = on_examples(&Place::new(), &format!("run @nats.toml# --no-files --set variants={{}} {cut_off}"));
    says(&ran.exits(UNKNOWN), "the last request of c1 was still open");
}

#[test]
#[ignore = "needs Python 3 and Redis"]
fn settings_without_effect_leave_a_run_unknown() {
    let place = Place::new();
    let usual = on_examples(&place, "run @redis.toml# --no-files").exits(PASSED);
    assert!(!usual.out.contains("no effect"), "{}", usual.out);
    let misspelt = "run @redis.toml# --no-files --set config.files.setting=x --set workload.keys=16";
    let unknown = on_examples(&place, misspelt).exits(UNKNOWN);
    says(&unknown, "no program opened the file `setting` of [config.files]");
    says(&unknown, "`keys` in [workload] has no effect");
    let alone = "sweep @redis.toml# --seeds 4 --quiet --set fault=[] --set config.tolerates=[\"partition\"]";
    says(&on_examples(&place, alone).exits(UNKNOWN), "no fault had an effect in any seed");
    let overruled = format!("{alone} --fresh --set nemesis={{kinds=[\"pause\"],keep_majority=false}}");
    says(
        &on_examples(&place, &overruled.replace(" --quiet", "")),
        "`tolerates` in [config] has no effect beside a [nemesis]",
    );
}

#[test]
#[ignore = "needs Python 3 and Redis"]
fn redis_loses_a_write_unless_it_syncs_and_the_run_replays() {
    let place = Place::new();
    says(
        &on_examples(&place, "run @redis.toml @service.toml --no-files").exits(PASSED),
        "4 passed (2 with an expected",
    );
    says(&on_examples(&place, "run @sentinel.toml#no-wait --verify --no-page").exits(PASSED), "Verified");
    on_examples(&place, "run @redis.toml#").exits(PASSED);
    on_examples(&place, "run @redis.toml# --tape out/process/redis/tape.jsonl --out again --no-page").exits(PASSED);
    assert!(place.read("out/process/redis/trace.jsonl") == place.read("again/process/redis/trace.jsonl"));
}

#[test]
#[ignore = "needs Python 3 and etcd"]
fn etcd_repeats_its_stale_read_and_fails_over_as_its_model_does() {
    let place = Place::new();
    says(&on_examples(&place, "run @etcd.toml#serializable --verify --no-page").exits(PASSED), "Verified");
    let card = place.read("out/process/etcd/variants/serializable/failure.txt");
    assert!(["became leader", "is asked by c", "answers: read_ok"].iter().all(|part| card.contains(part)), "{card}");
    // The witness of the stale read lets the first cut drop the end of the run.
    on_examples(&place, "shrink @etcd.toml#serializable --runs 1 --out small.toml").exits(PASSED);
    assert!(!place.read("small.toml").contains("duration = \"10s\""), "{}", place.read("small.toml"));
    let blackout = "run @etcd.toml# --no-files --set fault.1.crash=all --set config.env.ETCD_UNSAFE_NO_FSYNC=\"true\"";
    says(&on_examples(&place, blackout).exits(UNKNOWN), "no request to 3 servers succeeded after their restarts");
    // At the rate of the files a run has so few operations that under some seeds no `cas` succeeds, and its verdict is unknown.
    let compared =
        on_examples(&place, "compare @raft_model.toml @etcd.toml --same-faults --set workload.pace.rate=40/s")
            .exits(PASSED);
    says(&compared, "runs that passed 1 of 1 1 of 1");
    assert!(!compared.out.contains("none"), "{}", compared.out);
    says(&on_examples(&place, "compare @raft_model.toml @redis.toml --same-faults").exits(BAD_INPUT), "same number");
}
