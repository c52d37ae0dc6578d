//! Applications: sweeps, shrinking, replays and other work of several steps. Single runs are in `tests/cases/applications/`.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::{FIXTURES, PYTHON, says};
use super::support::code::{BAD_INPUT, PASSED, UNKNOWN, VIOLATED};
use super::support::{Place, Ran};
use std::collections::BTreeSet;

/// A place with the scenario `s.toml`. In it `APP` runs one of the programs of `application.py`.
fn place(test: &str, more: &str) -> Place {
    let ledger = if more.contains("ledger.command") { "" } else { "config.services.ledger.command = 'APP serve'" };
    let duration = if more.contains("duration") { "" } else { "duration = '6s'" };
    // Many tests here look only at what a fault does to a service, and end before it.
    let expect = if more.contains("expect.") { "" } else { "expect.ignores = ['faults-are-tested']" };
    let text = format!(
        "title = 'T'\npattern = 'process'\n{expect}\n{duration}\n{ledger}\nconfig.services.ledger.port = 80\n\
         config.test.command = '''{test}'''\n{more}"
    );
    let program = std::fs::read_to_string(format!("{FIXTURES}/application.py")).unwrap();
    Place::with(&[("s.toml", &text.replace("APP", &format!("{} -S app.py", *PYTHON))), ("app.py", &program)])
}

fn run(place: &Place) -> Ran {
    place.run(&["run", "s.toml", "--no-page"])
}

/// Asserts that the story of the last run has these parts in this order.
fn tells(place: &Place, file: &str, parts: &[&str]) {
    let story = place.read(&format!("out/process/{file}"));
    let mut rest = story.as_str();
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("no `{part}` at its place in:\n{story}")).1;
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_double_booking_is_found_shrunk_explained_and_replayed() {
    let place = place("APP pay", "config.test.finally = 'APP audit'");
    run(&place).exits(PASSED);
    let swept = place.run(&["sweep", "s.toml", "--seeds", "30", "--fail-fast", "--junit"]).exits(VIOLATED);
    says(&swept, "finally failed (exit status: 1): AssertionError: pay-");
    assert!(place.read("junit.xml").contains("<failure message=\"final-check: finally failed"));
    let shrink = swept.out.lines().find_map(|line| line.strip_prefix("Shrink      faultlab ")).unwrap();
    place.run(&shrink.split(' ').chain(["--out", "small.toml", "--runs", "25"]).collect::<Vec<_>>()).exits(PASSED);
    assert_eq!(place.read("small.toml").matches("[[fault]]").count(), 1);
    says(&place.run(&["run", "small.toml", "--verify", "--no-page"]).exits(PASSED), "Verified");
    tells(
        &place,
        "small/failure.txt",
        &["test → ledger: POST /pay-", "no answer", "(a retry)", "ledger logs: booked pay-"],
    );

    place
        .run(&["run", "small.toml", "--tape", "out/process/small/tape.jsonl", "--out", "again", "--no-page"])
        .exits(PASSED);
    assert_eq!(place.read("out/process/small/story.txt"), place.read("again/process/small/story.txt"));
}

#[test]
#[ignore = "needs Python 3"]
fn a_merged_sweep_is_explained_and_parts_of_other_programs_are_refused() {
    let place = place("APP say 'faultlab: always paid false order 7'", "");
    let sweep =
        |part| place.run(&["sweep", "s.toml", "--seeds", "2", "--mix", "calm", "--shard", part]).exits(VIOLATED);
    for part in ["1/1", "1/2", "2/2"] {
        sweep(part);
    }
    let parts = ["merge", "out/process/s/sweep-1of2", "out/process/s/sweep-2of2", "--out", "both", "--yes"];
    place.run(&parts).exits(VIOLATED);
    place.run(&["merge", "out/process/s/sweep-1of1", "--out", "whole", "--yes"]).exits(VIOLATED);
    assert_eq!(place.read("both/failure.txt"), place.read("whole/failure.txt"));

    place.write("app.py", place.read("app.py").replace("def say(*lines):", "def say(*lines):\n    time.sleep(1)"));
    sweep("2/2");
    says(&place.run(&parts).exits(BAD_INPUT), "the programs differ: app.py");
}

#[test]
#[ignore = "needs Python 3"]
fn shrinking_does_not_make_faults_overlap() {
    let more = "config.services.ledger.instances = 2
fault = [{ at = '2050ms', kill = 'ledger-1' }, { at = '2350ms', kill = 'ledger-2' }]";
    let place = place("APP lose_both", more);
    place.run(&["shrink", "s.toml", "--out", "small.toml", "--runs", "30"]).exits(PASSED);
    let small = place.read("small.toml");
    let times: Vec<&str> = small.lines().filter(|line| line.starts_with("at = ")).collect();
    assert!(times.len() == 2 && times[0] != times[1], "{small}");
}

#[test]
#[ignore = "needs Python 3"]
fn a_suspended_program_gets_connections_and_reads_them_in_any_order() {
    let under = |fault: &str| {
        let more = "config.services.ledger.command = 'APP serve threads'";
        place("APP queue_up", &format!("{more}\nfault = [{{ at = '1s', for = '2s', {fault} = 'ledger' }}]"))
    };
    let suspended = under("suspend");
    let order = |seed: u32| {
        suspended.run(&["run", "s.toml", "--no-page", "--seed", &seed.to_string()]).exits(PASSED);
        tells(&suspended, "s/story.txt", &["1.000  ledger is suspended", "3.000  ledger goes on", "booked"]);
        suspended.read("out/process/s/nodes.log").contains("order: first second")
    };
    assert_eq!((1..=12).map(order).collect::<BTreeSet<_>>().len(), 2);
    says(&run(&under("pause")).exits(VIOLATED), "TimeoutError");
}

#[test]
#[ignore = "needs Python 3"]
fn a_program_that_starts_again_has_a_new_process_id_and_new_uuids() {
    let more = "config.services.w.command = '''
if [ -e pid ] && kill -0 $(cat pid); then exit 1; fi
echo $$ >pid
for _ in 1 2; do echo id $(cut -c1-8 /proc/sys/kernel/random/uuid); done
sleep 99'''
fault = [{ at = '1s', kill = 'w' }]";
    let place = place("APP say done", more);
    run(&place).exits(PASSED);
    let story = place.read("out/process/s/story.txt");
    let ids: std::collections::BTreeSet<_> = story.lines().filter_map(|line| line.split("logs: id ").nth(1)).collect();
    assert_eq!(ids.len(), 4, "{story}");
}

#[test]
#[ignore = "needs Python 3"]
fn a_variant_replaces_the_args_of_a_service_and_keeps_its_command() {
    let more = "config.services.job = { command = 'echo got', args = 'one', once = true }
variants.other.config.services.job.args = '{name} app.py'";
    let place = place("APP say done", more);
    place.run(&["run", "s.toml#", "--no-page"]).exits(PASSED);
    tells(&place, "s/story.txt", &["job logs: got one\n"]);
    place.run(&["run", "s.toml#other", "--no-page"]).exits(PASSED);
    tells(&place, "s/variants/other/story.txt", &["job logs: got job /", "/app.py\n"]);
}

#[test]
#[ignore = "needs Python 3"]
fn a_sweep_that_stops_early_claims_nothing_about_its_other_seeds() {
    let failing = place("APP say 'faultlab: sometimes refund false' 'faultlab: always paid false'", "");
    let sweep = |more: &[&str]| failing.run(&[&["sweep", "s.toml", "--seeds", "2"], more].concat()).exits(VIOLATED);
    says(&sweep(&[]), "refund: it never happened");
    for stopped in [sweep(&["--fail-fast"]), sweep(&["--fail-fast", "--verbose"])] {
        assert!(!stopped.out.to_lowercase().contains("never happened"), "{}", stopped.out);
    }

    let place = place("APP say done", "");
    let endless = ["sweep", "s.toml", "--seeds", "100000", "--mix", "calm", "--jobs", "1"];
    let interrupted = place.interrupt_sweep(&endless, "out/process/s/sweep/sweep.jsonl");
    says(&interrupted.exits(UNKNOWN), "a sweep of programs starts again from its first seed");
}

#[test]
#[ignore = "needs Python 3"]
fn setups_lie_in_the_past_and_draw_random_bytes_of_their_own() {
    let service = |name: &str, pause: u32| {
        format!(
            "config.services.{name}.setup = 'sleep {pause}; date +%s%N >made; cat /proc/sys/kernel/random/uuid >id'
config.services.{name}.command = 'test $(cat made) -lt $(date +%s%N); echo id $(cat id); sleep 99'\n"
        )
    };
    let place = place("APP say done", &[service("a", 0), service("b", 0), service("c", 30)].concat());
    run(&place).exits(PASSED);
    let story = place.read("out/process/s/story.txt");
    let ids: std::collections::BTreeSet<_> = story.lines().filter_map(|line| line.split("logs: id ").nth(1)).collect();
    assert_eq!(ids.len(), 3, "{story}");
}

#[test]
#[ignore = "needs Python 3"]
fn a_failure_that_a_refusal_may_have_caused_is_no_violation() {
    let refused = format!("true >{}/a || true", env!("CARGO_TARGET_TMPDIR"));
    let ipv6 = format!("{} -c 'import socket; socket.socket(socket.AF_INET6)'", *PYTHON);
    let after_ipv4 = ipv6.replace("import socket;", "import socket; socket.socket();");
    // As Redis does, it carries on with the socket that it has.
    let without_ipv6 = format!(
        "{} -c 'import socket\nown = socket.socket()\ntry: socket.socket(socket.AF_INET6)\nexcept OSError: own.listen()\nexit(7)'",
        *PYTHON
    );
    let ring = format!("{} -c 'import ctypes; exit(ctypes.CDLL(None).syscall(425, 1, 0) < 0)'", *PYTHON);
    let accepts = "expect.ignores = ['run-is-faithful']";
    let service = &format!("config.services.w.command = \"{ipv6}\"");
    let later = &format!("config.services.w.command = 'sleep 3; {refused}; sleep 99'");
    for (test, more, code, message) in [
        (format!("{refused}; APP absent"), "", UNKNOWN, "that may be because test could not change"),
        (format!("{refused}; APP absent"), accepts, VIOLATED, "KeyError"),
        ("APP absent".into(), later, VIOLATED, "KeyError"),
        (format!("APP say done; {ipv6}"), "", UNKNOWN, "such as IPv6"),
        ("APP say done".into(), service, UNKNOWN, "such as IPv6"),
        (format!("APP say done; {ipv6} 2>/dev/null"), "", UNKNOWN, "refused IPv6"),
        (format!("APP say done; {after_ipv4} 2>/dev/null"), "", UNKNOWN, "refused IPv6"),
        (format!("{without_ipv6} 2>/dev/null"), "", VIOLATED, "exit status: 7"),
        (format!("APP say done; {ring}"), "", UNKNOWN, "refused io_uring"),
        (format!("{ipv6} 2>/dev/null || APP absent"), "", VIOLATED, "KeyError"),
    ] {
        says(&run(&place(&test, more)).exits(code), message);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_run_goes_on_until_it_can_be_judged_and_so_does_its_tape() {
    // Like a broker that waits for its old registration to expire.
    let slow = "config.services.ledger.command = 'mkdir ran || sleep 15; APP serve'\nconfig.test.finally = 'APP audit'
        config.test.load_only = true\nfault = [{ at = '1s', kill = 'ledger' }]";
    // Linux resends after 0.2, 0.6, 1.4, 3, 6.2 and 12.6 s, and the partition lasts for 6.5 s.
    let stalled = "duration = '10s'\nconfig.test.until = '7500ms'\nconfig.test.load_only = true
        config.services.ledger.command = 'APP serve threads'
        config.services.sender = { command = 'APP post_late', after = ['ledger'] }\nconfig.test.finally = 'APP count 1'
        fault = [{ at = '900ms', for = '6500ms', partition = [['sender'], ['ledger']] }]";
    for (more, event) in [(slow, "ledger keeps the run going"), (stalled, "booked late")] {
        let place = place("APP say done", more);
        says(&place.run(&["run", "s.toml", "--no-page", "--verify"]).exits(PASSED), "Verified");
        tells(&place, "s/story.txt", &[event, "finally → ledger"]);
        place
            .run(&["run", "s.toml", "--tape", "out/process/s/tape.jsonl", "--out", "again", "--no-page"])
            .exits(PASSED);
        assert!(place.read("out/process/s/trace.jsonl") == place.read("again/process/s/trace.jsonl"));
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_doubt_reaches_each_form_of_a_result() {
    let outside = env!("CARGO_TARGET_TMPDIR");
    let place = place(&format!("for name in a b c; do true >{outside}/$name || true; done; APP say done"), "");
    for command in [
        "run s.toml --no-files",
        "run s.toml --no-files --quiet",
        "run s.toml --no-files --json",
        "sweep s.toml --seeds 2 --mix calm",
        "sweep s.toml --seeds 2 --mix calm --json",
    ] {
        let ran = place.run(&Vec::from_iter(command.split(' '))).exits(UNKNOWN);
        says(&ran, "could not change");
    }
}

#[test]
#[ignore = "needs Python 3"]
fn shrinking_leaves_a_test_the_time_that_its_final_check_counts_on() {
    let lost = "config.test.finally = 'APP count 15'\nfault = [{ at = '2s', for = '100ms', crash = 'ledger' }]";
    for test in ["APP pay 15", "APP pay"] {
        let place = place(test, lost);
        place.run(&["shrink", "s.toml", "--out", "small.toml"]).exits(PASSED);
        assert!(place.read("small.toml").contains("crash ="), "{}", place.read("small.toml"));
        let duration = |file| place.read(file).parse::<toml::Table>().unwrap()["duration"].clone();
        assert_eq!(duration("small.toml"), duration("s.toml"), "the check keeps its time too");
    }
}

#[test]
#[ignore = "needs Python 3"]
fn shrinking_makes_no_fault_longer() {
    let place = place("APP lose_one", "fault = [{ at = '1300ms', for = '650ms', kill = 'ledger' }]");
    place.run(&["shrink", "s.toml", "--out", "small.toml"]).exits(PASSED);
    assert!(place.read("small.toml").contains("for = \"100ms\""), "{}", place.read("small.toml"));
}

#[test]
#[ignore = "needs Python 3"]
fn random_faults_can_spare_the_start() {
    let more = "config.test.finally = 'APP audit'\nconfig.tolerates = ['pause']";
    let late = place("APP pay", &format!("{more}\nconfig.test.from = '2s'"));
    for seed in ["1", "2", "3"] {
        late.run(&["run", "s.toml", "--seed", seed, "--class", "storm", "--no-page"]);
        let story = late.read("out/process/s/story.txt");
        let first = story.lines().find(|line| line.contains("fault begins")).expect("a storm has faults");
        assert!(first.trim_start().starts_with("2."), "{first}");
    }
    // Shrinking reads a drawn plan as a file with a nemesis of its own.
    let nemesis = "nemesis = { kinds = ['pause'], every = '200ms..400ms', for = '100ms', keep_majority = false }";
    let own = place("APP pay", &format!("{more}\nconfig.test.from = '2s'\n{nemesis}"));
    own.run(&["run", "s.toml", "--no-page"]);
    let story = own.read("out/process/s/story.txt");
    assert!(
        story.lines().find(|line| line.contains("fault begins")).unwrap().trim_start().starts_with("2."),
        "{story}"
    );
    let never = place("APP pay", &format!("{more}\nconfig.test.from = '3s'"));
    assert!(run(&never).exits(BAD_INPUT).err.contains("`from` leaves no time for random faults"));

    let blocked = place("APP pay", &format!("{more}\nfault = [{{ at = '0s', for = '3500ms', pause = 'ledger' }}]"));
    let blocked = blocked.run(&["run", "s.toml", "--set", "duration=10s", "--set", "config.test.until=3s"]);
    says(&blocked.exits(UNKNOWN), "the services were not ready before `until`");
}

/// Sweeps one of the ways of `stores.py`.
fn sweep_store(way: &str, options: &[&str]) -> Ran {
    let command = format!("config.command=['{}', '-S', '{FIXTURES}/stores.py', '{way}']", *PYTHON);
    Place::new().run(&[&["sweep", &format!("{FIXTURES}/stores.toml"), "--set", &command], options].concat())
}

#[test]
#[ignore = "long, and needs Python 3"]
fn a_default_sweep_tells_wrong_ways_to_store_a_record_from_right_ones() {
    let listed = std::process::Command::new(&*PYTHON).arg(format!("{FIXTURES}/stores.py")).output().unwrap().stdout;
    let ways = String::from_utf8(listed).unwrap();
    assert!(ways.lines().count() > 20);
    for (verdict, way) in ways.lines().map(|line| line.split_once(' ').unwrap()) {
        // `benches/applications.sh` gives the right ones 200 seeds.
        let (seeds, code) = if verdict == "wrong" { ("50", VIOLATED) } else { ("8", PASSED) };
        sweep_store(way, &["--seeds", seeds, "--fail-fast"]).exits(code);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn crash_points_find_the_one_moment_and_name_the_mildest_file_system() {
    let short = ["--crash-points", "--set", "workload.until=200ms", "--set", "duration=2s"];
    says(&sweep_store("fsync", &short).exits(PASSED), "Each is tried in 5 ways");
    for (way, message) in
        [("unlink-before-rename", "lost"), ("mkdir-without-parent-sync", "under the rules of ext4 this seed passes")]
    {
        says(&sweep_store(way, &short).exits(VIOLATED), message);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_sweep_that_leaves_crash_points_out_is_unknown() {
    let few = ["--crash-points", "--set", "workload.until=200ms", "--set", "duration=2s", "--seeds", "2"];
    says(&sweep_store("fsync", &few).exits(UNKNOWN), "only 2 of the");
}

#[test]
#[ignore = "long, and needs Go, Python 3, PostgreSQL and Redis"]
fn the_shop_passes_and_a_sweep_finds_its_double_charge() {
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/shop");
    let read = |name| std::fs::read_to_string(format!("{source}/{name}")).unwrap();
    let place = Place::with(&[("shop.toml", &read("shop.toml")), ("schema.sql", &read("schema.sql"))]);
    let mut build = std::process::Command::new("go");
    assert!(build.args(["build", "-o"]).arg(place.path("shop")).current_dir(source).status().unwrap().success());
    let ran = place.run(&["run", "shop.toml#", "--verify", "--no-page"]).exits(PASSED);
    assert!(!ran.out.contains("Note"), "{}", ran.out);
    // The tracer then answers `epoll` in another way.
    let again = place.command(&["run", "shop.toml#", "--no-page", "--out", "again"]);
    let mut old_kernel = std::process::Command::new(&*PYTHON);
    old_kernel.arg(format!("{FIXTURES}/old_kernel.py")).arg(again.get_program()).args(again.get_args());
    Ran::from(old_kernel.current_dir(place.path("")).output().unwrap()).exits(PASSED);
    assert!(place.read("out/process/shop/trace.jsonl") == place.read("again/process/shop/trace.jsonl"));
    place.run(&["sweep", "shop.toml#no-idempotency-key", "--seeds", "30", "--fail-fast"]).exits(VIOLATED);
    let card = "shop/variants/no-idempotency-key/sweep/failure.txt";
    tells(&place, card, &["was charged", "POST /orders/order-", "(a retry)", "INSERT INTO charges"]);
}

#[test]
#[ignore = "needs Redis"]
fn redis_survives_the_faults_of_its_process_but_not_a_damaged_log() {
    let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/servers/redis_restarts.toml");
    says(&Place::new().run(&["run", scenario, "--no-files"]).exits(PASSED), "2 passed (1 with an expected");
}

/// The tape has the format 1. A full disk then stopped the node, and plans differed.
#[test]
fn a_tape_of_version_1_replays_under_the_rules_of_its_time() {
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/stored/tape-1");
    let [scenario, tape] = ["s.toml", "tape.jsonl"].map(|name| format!("{stored}/{name}"));
    let plan = ["run", &scenario, "--seed", "2", "--class", "storm", "--tape", &tape, "--no-files", "--json"];
    says(&Place::new().run(&plan).exits(PASSED), "1f888000cb52b66fc58190e8e4fabc3b");
}
