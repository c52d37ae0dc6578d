//! Applications: named services, their test, the faults of processes, and the explanation of a failure.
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

/// For a test that never ends.
const ENDLESS: &str = "config.test.load_only = true\n";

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

/// The second datagram is lost, and the third is overtaken. Of the last two, which are alike, either may be the lost one.
#[test]
#[ignore = "needs Python 3"]
fn a_story_pairs_datagrams_by_their_bytes() {
    let more = "config.services.ledger.command = 'APP swallow'\n\
                [[fault]]\nat = '0s'\ndrop = { kind = 'udp', nth = 2 }\n\
                [[fault]]\nat = '0s'\ndrop = { kind = 'udp', nth = 5 }\n\
                [[fault]]\nat = '1200ms'\nfor = '500ms'\ndelay = { kind = 'udp', by = '900ms' }";
    let place = place("APP shout one two three four again again", more);
    run(&place).exits(UNKNOWN);
    tells(&place, "s/story.txt", &["one\n", "two (never read)\n", "three (read 90", "four\n", "again\n", "again\n"]);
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
fn a_number_of_nodes_is_refused_even_if_it_is_the_default() {
    for nodes in ["config.nodes=3", "config.nodes=5"] {
        let ran = place("APP say done", "").run(&["run", "s.toml", "--set", nodes]);
        says(&ran.exits(BAD_INPUT), "give a service `instances`");
    }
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
fn each_fault_reaches_the_process_and_its_peer_as_in_linux() {
    let stubborn = "config.services.ledger.command = 'APP serve stubborn'\n";
    for (more, fault, story) in [
        ("", "kill = 'ledger'", &["1.000  ledger gets SIGKILL", "ends with b'' after 1s", "1.100  ledger starts"][..]),
        ("", "kill = 'ledger', for = '2s'", &["the connection is refused", "3.000  ledger starts again"]),
        ("", "terminate = 'ledger'", &["ledger ends (signal: SIGTERM)", "ends with b'' after 1s"]),
        (stubborn, "terminate = 'ledger', grace = '1s'", &["ignores SIGTERM", "2.000  ledger gets SIGKILL"]),
        ("", "reset = 'ledger', peer = 'test', port = 80", &["begins: reset", "ConnectionResetError after 1s"]),
        // The probe at 1 s gets no answer, nor does that at 2 s.
        ("", "crash = 'ledger', for = '3s'", &["TimeoutError after 3s", "4.000  ledger starts again"]),
        ("", "crash = 'ledger', for = '500ms'", &["ConnectionResetError after 2s"]),
    ] {
        let place = place("APP hold", &format!("{more}fault = [{{ at = '1s', {fault} }}]"));
        run(&place).exits(PASSED);
        tells(&place, "s/story.txt", story);
    }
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
fn all_that_has_arrived_is_readable_when_a_suspension_ends() {
    let more = "config.services.ledger.command = 'APP serve threads'";
    let place = place("APP look_late", &format!("{more}\nfault = [{{ at = '1s', for = '2s', suspend = 'test' }}]"));
    place.run(&["sweep", "s.toml", "--mix", "written", "--seeds", "8"]).exits(PASSED);
}

#[test]
#[ignore = "needs Python 3"]
fn a_suspension_ends_with_its_process_and_takes_none_of_the_time_to_get_ready() {
    let faults = "fault = [{ at = '1s', for = '4s', suspend = 'ledger' }, { at = '2s', kill = 'ledger' }]";
    let killed = place("APP hold", faults);
    run(&killed).exits(PASSED);
    tells(&killed, "s/story.txt", &["is suspended", "2.100  ledger starts again", "2.100  ledger logs: sees"]);

    let late = "config.services.ledger.command = 'sleep 0.5; APP serve'\nconfig.ready_within = '1s'";
    run(&place("APP say done", &format!("{late}\nfault = [{{ at = '100ms', for = '2s', suspend = 'ledger' }}]")))
        .exits(PASSED);
    let missed = "fault = [{ at = '1s', for = '2s', kill = 'ledger' }, { at = '2s', for = '2s', suspend = 'ledger' }]";
    says(
        &run(&place("APP say done", &format!("expect.ignores = []\n{missed}"))).exits(UNKNOWN),
        "ledger has no process to suspend",
    );
    let endless = place("APP hold", "fault = [{ at = '1s', suspend = 'ledger' }]");
    says(&run(&endless).exits(BAD_INPUT), "this fault does not say how long it lasts");
}

#[test]
#[ignore = "needs Python 3"]
fn a_suspension_lasts_as_long_as_the_faults_that_have_met_its_process() {
    let long = "{ at = '1s', for = '3s', suspend = 'ledger' }";
    let short = "{ at = '2s', for = '10ms', suspend = 'ledger' }";
    for (others, end) in [
        ("", "4.000"),
        ("{ at = '1200ms', kill = 'ledger' }", "2.010"),
        ("{ at = '900ms', for = '500ms', kill = 'ledger' }", "2.010"),
        ("{ at = '1200ms', kill = 'ledger' }, { at = '2s', for = '2500ms', suspend = 'ledger' }", "4.500"),
    ] {
        let place = place("APP say done", &format!("fault = [{long}, {short}, {others}]"));
        run(&place);
        tells(&place, "s/story.txt", &[&format!("{end}  ledger goes on")]);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn of_two_terminations_the_grace_that_ends_first_counts() {
    for (grace, restart) in [("3s", "3.100"), ("100ms", "2.200")] {
        // A suspended process cannot end by itself.
        let faults = format!(
            "fault = [{{ at = '500ms', for = '4s', suspend = 'ledger' }}, {{ at = '1s', terminate = 'ledger' }},
            {{ at = '2s', grace = '{grace}', terminate = 'ledger' }}]"
        );
        let place = place("APP say done", &faults);
        run(&place);
        tells(&place, "s/story.txt", &[&format!("{restart}  ledger starts again")]);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn the_end_of_a_fault_from_before_a_power_failure_does_not_end_a_later_one() {
    for (kind, end) in [("suspend", "4.000  ledger goes on"), ("kill", "4.000  ledger starts again")] {
        // The first fault begins before the power failure, or during it.
        for first in ["1s", "1550ms"] {
            let faults = format!(
                "fault = [{{ at = '{first}', for = '2s', {kind} = 'ledger' }}, {{ at = '1500ms', for = '100ms', crash = 'ledger' }},
                {{ at = '2500ms', for = '1500ms', {kind} = 'ledger' }}]"
            );
            let place = place("APP say done", &faults);
            run(&place);
            tells(&place, "s/story.txt", &[end]);
        }
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_fault_comes_right_after_what_it_waits_for() {
    let paid_once = "config.test.finally = 'APP audit'\n";
    for (upon, code, story) in [
        ("log = 'booked pay-3'", VIOLATED, &["booked pay-3", "gets SIGKILL", "gets no answer"][..]),
        ("call = 'write', file = 'led*', nth = 2", VIOLATED, &["POST /pay-1", "gets SIGKILL", "booked pay-1"]),
        ("call = 'create'", PASSED, &["POST /pay-0", "gets SIGKILL", "booked pay-0"]),
        ("bytes = 'pay-2', on = 'ledger'", VIOLATED, &["POST /pay-2", "gets SIGKILL", "POST /pay-2 (a retry)"]),
        ("file = 'absent'", UNKNOWN, &[]),
    ] {
        let place =
            place("APP pay", &format!("{paid_once}fault = [{{ at = '0s', kill = 'there', upon = {{ {upon} }} }}]"));
        run(&place).exits(code);
        tells(&place, "s/story.txt", story);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn the_final_check_waits_for_a_service_that_is_still_ending() {
    let more = "config.services.ledger.command = 'APP serve stubborn'\nconfig.test.finally = 'APP audit'
fault = [{ at = '2900ms', terminate = 'ledger' }]";
    let place = place("APP say done", more);
    run(&place).exits(PASSED);
    tells(&place, "s/story.txt", &["4.900  ledger gets SIGKILL", "ledger starts again", "finally → ledger"]);
}

#[test]
#[ignore = "needs Python 3"]
fn a_power_failure_leaves_a_job_done_and_a_process_out_of_reach() {
    let job = "config.services.job = { command = 'mkdir made && sync', once = true }\n";
    let crash = "{ at = '1s', for = '1s', crash = 'job' }";
    run(&place("APP say done", &format!("{job}fault = [{crash}]"))).exits(PASSED);
    let killed = place("APP say done", &format!("{job}fault = [{crash}, {{ at = '1500ms', kill = 'job' }}]"));
    says(&run(&killed).exits(UNKNOWN), "every-fault-strikes");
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
fn what_a_killed_program_has_sent_still_arrives() {
    let kill = "fault = [{ at = '0s', kill = 'there', upon = { bytes = '200 OK', on = 'ledger' } }]";
    place("APP say done", kill).run(&["sweep", "s.toml", "--seeds", "8", "--mix", "written"]).exits(PASSED);
}

#[test]
#[ignore = "needs Python 3"]
fn files_are_damaged_and_disk_errors_reach_the_program() {
    let damaged = "fault = [{ at = '1s', corrupt_file = { who = 'ledger', file = 'ledger', damage = 'truncate' } }]";
    let cut = place("APP pay", &format!("config.test.finally = 'APP audit'\n{damaged}"));
    run(&cut).exits(PASSED);
    tells(&cut, "s/story.txt", &["ledger has ledger cut from"]);
    let full = place(
        "APP pay",
        "config.test.finally = 'APP audit'\nfault = [{ at = '1s', for = '1s', disk_full = 'ledger' }]",
    );
    run(&full).exits(PASSED);
    tells(&full, "s/story.txt", &["gets ENOSPC for ledger", "No space left on device", "(a retry)"]);
    let failed = place(
        "APP say done",
        "config.services.log.command = 'APP append'\nfault = [{ at = '1s', for = '300ms', disk_error = 'log' }]",
    );
    run(&failed).exits(PASSED);
    tells(&failed, "s/story.txt", &["fails at 4", "fails at 4"]);
    let more = "config.services.log = { command = 'while true; do echo a >> log; sleep 0.3; done', restart = false }
fault = [{ at = '1s', for = '300ms', disk_full = 'log' }]";
    let ended = place("APP say done", more);
    run(&ended).exits(PASSED);
    tells(&ended, "s/story.txt", &["log ends", "log starts again"]);
}

#[test]
#[ignore = "needs Python 3"]
fn services_begin_with_their_setup_and_in_their_order() {
    let more = "config.services.ledger.setup = 'mkdir data && cp app.py copy'
config.services.ledger.after = ['migrate']
config.services.migrate = { command = 'sh -c \"sleep 1; echo migrated\"', once = true }
config.services.worker = { command = 'sh -c \"echo I am {name}, $(hostname); sleep 99\"', instances = 2, after = ['ledger'] }";
    let place = place("APP say done", more);
    run(&place).exits(PASSED);
    let first = ["migrate logs: migrated", "ledger logs: sees copy data as", "in /var/lib/faultlab"];
    for worker in ["I am worker-1, worker-1", "I am worker-2, worker-2"] {
        tells(&place, "s/story.txt", &[&first[..], &[worker, "test → ledger: GET /", "test ends"]].concat());
    }
    assert!(place.read("out/process/s/summary.json").contains("app.py\": \""));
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
fn a_test_states_what_must_hold_in_four_ways() {
    let unreachable = r#"'{"antithesis_assert":{"hit":true,"must_hit":false,"assert_type":"reachability","message":"No debt","condition":false}}'"#;
    let register = "config.test.model = 'register'";
    let audit = "config.test.finally = 'APP audit'";
    let stating_audit = "config.test.finally = 'APP audit && echo faultlab: always paid true'";
    let read = |answer: &str| format!(r#"APP say '{{"type":"invoke","f":"read"}}' '{answer}' "#);
    for (test, more, code, message) in [
        ("APP say 'faultlab: always paid true'", "", PASSED, "test-succeeds, paid"),
        ("APP say 'faultlab: always paid false order 7'", "", VIOLATED, "test: order 7"),
        ("APP say 'faultlab: always paid false'", "expect.violates = ['paid']", PASSED, "expected violation: paid"),
        (
            "APP say 'faultlab: always no-job-vanishes false'",
            "expect.violates = ['no-job-vanishes']",
            PASSED,
            "expected",
        ),
        ("APP say done", "expect.violates = ['paid']", UNKNOWN, "no program has stated `paid`"),
        ("APP say 'faultlab: always paid maybe'", "", UNKNOWN, "write `faultlab: always NAME true|false DETAIL`"),
        ("APP say 'faultlab: sometimes refund false'", "", PASSED, "Not seen refund"),
        (&format!("APP say {unreachable}"), "", VIOLATED, "no-debt: No debt"),
        (
            "APP say",
            "config.test.finally = 'sh -c \"echo 3 are lost; exit 1\"'",
            VIOLATED,
            "(exit status: 1): 3 are lost",
        ),
        ("APP check_when_stopped", audit, VIOLATED, "test failed (exit status: 1): 7 is lost"),
        ("A=1 APP check_when_stopped", audit, VIOLATED, "7 is lost"),
        ("APP check_when_stopped", audit, VIOLATED, "it failed after SIGTERM"),
        ("echo app.py::test_pay && false", "", VIOLATED, "/app.py::test_pay"),
        ("APP say 'faultlab: always a true faultlab: always b false'", "", VIOLATED, "✗ b"),
        (r#"bash -c 'trap true EXIT; "$@"; exit $?' bash APP check_when_stopped"#, audit, VIOLATED, "exit status: 1"),
        ("APP state_when_stopped | cat", audit, VIOLATED, "7 is lost"),
        (r#"bash -c 'exec > >(cat); exec "$@"' bash APP say 'faultlab: always paid false' "#, "", VIOLATED, "✗ paid"),
        ("APP check_when_stopped || true", audit, PASSED, "test-succeeds"),
        ("APP like_npm APP check_when_stopped", audit, VIOLATED, "7 is lost"),
        ("APP sold_out", ENDLESS, PASSED, "1 succeeded"),
        ("APP say && sleep 99", stating_audit, UNKNOWN, "what it checks at its end is lost"),
        ("APP pay", "config.test.finally = 'true'", UNKNOWN, "`finally` got no answer"),
        ("APP register 1", "", UNKNOWN, "nothing judges them"),
        (
            &read(r#"{"type":"fail"}' '{"type":"invoke","f":"write","value":1,"level":"INFO"}' '{"type":"ok"}"#),
            register,
            UNKNOWN,
            "no `read` of the test succeeded",
        ),
        (r#"APP say '{"msg":"faultlab: always paid false order 7","worker":2}'"#, "", VIOLATED, "test: order 7 "),
        ("APP register 1", register, PASSED, "History"),
        (
            r#"APP say '{"type":"invoke","f":"write","value":1}' '{"type":"ok"}' "#,
            register,
            UNKNOWN,
            "the test only writes",
        ),
        ("APP register 2 'INFO '", register, VIOLATED, "history-fits-model"),
        ("APP say done", register, UNKNOWN, "the test printed no operation"),
        (&read(r#"{"type":"info"}' '{"type":"invoke","f":"read"}' '{"type":"ok"}"#), register, UNKNOWN, "only reads"),
        (&read(r#"{"type":"info","msg":"a log"}' '{"type":"OK","value":7}"#), register, VIOLATED, "history-fits-model"),
        (&read(r#"{"type":"ok","value":7,}"#), register, UNKNOWN, "the history cannot be judged"),
        (&read(r#"{"type":"done","value":7}"#), register, UNKNOWN, "the history cannot be judged"),
        ("APP say \"faultlab: always shown false $PYTEST_ADDOPTS\"", "", VIOLATED, "--capture=no"),
        ("APP say '= FAILURES =' 'E   7 is lost' '1 failed' && false", "", VIOLATED, "(exit status: 1): 7 is lost"),
        ("APP log_tracebacks", "", UNKNOWN, "source code which a traceback quotes"),
        ("APP log_tracebacks register", register, UNKNOWN, "History"),
        (
            r#"bash -xc '"$@"; printf "faultlab: always paid %s\n" true' bash APP say"#,
            "",
            PASSED,
            "test-succeeds, paid",
        ),
        ("APP ignore_stop", audit, UNKNOWN, "test did not end upon SIGTERM"),
    ] {
        says(&run(&place(test, more)).exits(code), message);
    }
    let rare = place("APP say 'faultlab: sometimes refund false'", "");
    let swept = rare.run(&["sweep", "s.toml", "--seeds", "2", "--mix", "calm"]).exits(UNKNOWN);
    says(&swept, "refund: it never happened");
}

#[test]
#[ignore = "needs Python 3"]
fn the_exit_status_of_a_test_is_its_verdict_and_no_pipe_hides_it() {
    for (test, code, message) in [
        ("APP say 'a.py::test_state[FAILED] PASSED' 'AssertionError: handled' '1 skipped'", PASSED, "test-succeeds"),
        ("APP absent 2>&1 | tee log", VIOLATED, "(exit status: 1): KeyError"),
        ("APP absent 2>&1 >report | cat | tail -n 9", VIOLATED, "KeyError"),
        (r#"bash -c '"$@" absent | cat >log' bash APP"#, VIOLATED, "KeyError"),
        ("APP say done; echo x | APP absent | cat", UNKNOWN, "before a pipe"),
        ("{ APP say done; exit 1; } | tee log", UNKNOWN, "before a pipe"),
        ("APP say done; last=$(APP absent | tail -n 1)", UNKNOWN, "before a pipe"),
        ("APP say done; cat absent | tail || true", UNKNOWN, "`cat` failed"),
        ("APP say done; { cat absent || true; } | tail", PASSED, "test-succeeds"),
        ("APP say done | cat; yes | head -n 1", PASSED, "test-succeeds"),
        ("APP say done; test $(echo a | grep -c b) = 0", PASSED, "test-succeeds"),
    ] {
        says(&run(&place(test, "")).exits(code), message);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_test_that_was_cut_off_passes_only_if_it_kept_nothing_for_its_end() {
    let audit = "config.test.finally = 'APP audit'";
    let load = &format!("{ENDLESS}{audit}");
    for (test, more, code, message) in [
        ("APP fetch 0", ENDLESS, PASSED, "sold-once"),
        ("APP fetch 0", load, PASSED, "sold-once"),
        ("APP fetch 0", "", UNKNOWN, "test was cut off"),
        ("APP fetch 0", audit, UNKNOWN, "test was cut off"),
        ("APP say && sleep 99", load, PASSED, "final-check"),
        ("APP say && sleep 99", audit, UNKNOWN, "test was cut off"),
        ("APP pay", audit, PASSED, "test-succeeds"),
        ("APP pay", "", UNKNOWN, "test was cut off"),
        ("APP pay", "fault = [{ at = '1s', kill = 'test' }]", UNKNOWN, "test was cut off"),
        ("APP say 'faultlab: always a true' && sleep 99", ENDLESS, UNKNOWN, "has asked and printed nothing since"),
        // These get more time than the run has.
        ("APP pay 100; echo done", "", PASSED, "test-succeeds"),
        ("echo faultlab: always a true; APP pay 100; APP absent", "", VIOLATED, "KeyError"),
        ("APP pay 100; APP absent", "", VIOLATED, "KeyError"),
    ] {
        says(&run(&place(test, more)).exits(code), message);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_statement_counts_although_its_program_has_not_flushed_or_ended_it() {
    for way in ["buffered /dev/stdout", "buffered /run/faultlab.log", "unended"] {
        let worker = format!("config.services.worker.command = 'APP state_{way}'");
        says(&run(&place("APP say done", &worker)).exits(VIOLATED), "✗ balanced");
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_false_statement_that_a_pipe_or_a_file_swallows_is_no_pass() {
    let pieces = "{ printf 'faultlab: alw'; printf 'ays paid '; printf '%s 7\\n' $v; }";
    for (test, code, message) in [
        ("{ echo faultlab: always paid $v; echo done; } | tail -n 1", UNKNOWN, "to a pipe or a file"),
        ("echo INFO faultlab: always paid $v >app.log", UNKNOWN, "INFO faultlab: always paid false"),
        (&format!("{pieces} >/dev/null"), UNKNOWN, "to a pipe or a file"),
        ("echo faultlab: always paid $v | tee app.log", VIOLATED, "✗ paid"),
        ("echo faultlab: always paid true >app.log", PASSED, "test-succeeds"),
        (r#"echo "print('faultlab: always paid $v')" >check.py"#, PASSED, "test-succeeds"),
        (r"printf '\0faultlab: always paid %s\n' $v >compiled", PASSED, "test-succeeds"),
    ] {
        says(&run(&place(&format!("APP say done; v=false; {test}"), "")).exits(code), message);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_failure_that_a_refusal_may_have_caused_is_no_violation() {
    let refused = format!("true >{}/a || true", env!("CARGO_TARGET_TMPDIR"));
    let ipv6 = format!("{} -c 'import socket; socket.socket(socket.AF_INET6)'", *PYTHON);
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
        (format!("APP say done; {ring}"), "", UNKNOWN, "refused io_uring"),
        (format!("{ipv6} 2>/dev/null || APP absent"), "", VIOLATED, "KeyError"),
    ] {
        says(&run(&place(&test, more)).exits(code), message);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_service_that_ends_without_a_fault_is_a_violation_unless_its_file_allows_that() {
    let worker = |settings: &str| place("APP say done", &format!("config.services.w = {{ {settings} }}"));
    let once = |end: &str| format!("command = 'mkdir ran || exec sleep 99; echo bye; {end}'");
    for (end, how) in [("exit 0", "exit status: 0"), ("exit 3", "exit status: 3"), ("kill -ABRT $$", "signal: SIGABRT")]
    {
        says(&run(&worker(&once(end))).exits(VIOLATED), &format!("w ended by itself ({how}): bye"));
        says(&run(&worker(&(once(end) + ", may_exit = true"))).exits(PASSED), "was started again");
    }
    let passed = run(&worker("command = 'sleep 99'")).exits(PASSED);
    assert!(!passed.out.contains("no-race-reports"), "{}", passed.out);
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
fn faults_that_no_request_meets_leave_a_run_unknown() {
    let late = place("APP say done", "expect.ignores = []\nfault = [{ at = '2s', kill = 'ledger' }]");
    says(&run(&late).exits(UNKNOWN), "before the first fault");
    late.run(&["sweep", "s.toml", "--seeds", "2", "--mix", "written"]).exits(UNKNOWN);
    late.run(&["run", "s.toml", "--no-files", "--set", "expect.ignores=['faults-are-tested']"]).exits(PASSED);
}

#[test]
#[ignore = "needs Python 3"]
fn a_card_of_a_history_shows_the_operations_that_its_finding_names() {
    let place = place("APP register 2", "config.test.model = 'register'");
    run(&place).exits(VIOLATED);
    tells(&place, "s/failure.txt", &["the operations behind the finding", "test → ledger: GET /", "test logs: {"]);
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
fn an_application_that_does_not_work_gets_its_cause_and_a_cure() {
    let ledger = |command: &str| format!("duration = '14s'\nconfig.services.ledger.command = '{command}'");
    let stuck = "config.services.ledger.command = 'APP serve once'\nfault = [{ at = '1s', kill = 'ledger' }]";
    let slow_second_start = "config.test.finally = 'APP audit'
config.services.w = { command = 'test -e a && sleep 99; touch a; echo up; sleep 1', ready = 'up', may_exit = true }";
    let cycle = "config.services.ledger.after = ['a']\nconfig.services.a = { command = 'true', after = ['ledger'] }";
    for (test, more, code, message) in [
        ("APP say done", ledger("sleep 99"), VIOLATED, "ledger did not listen on port 80 within 60s"),
        ("APP say done", ledger("sh -c \"echo no key; exit 3\""), VIOLATED, "(exit status: 3): no key"),
        ("APP say done", ledger("absent"), BAD_INPUT, "`absent` cannot be run: it is not in PATH"),
        ("APP say done", "config.services.ledger.setup = 'echo no room; false'".into(), BAD_INPUT, "its log: no room"),
        ("APP say done", "config.services.ledger.setup = 'sleep 9999'".into(), BAD_INPUT, "it does not end"),
        (
            "APP say done",
            "config.max_time = '10ms'\nconfig.services.ledger.setup = 'while :; do :; done'".into(),
            BAD_INPUT,
            "the setup of `ledger` took more than 12 times `max_time`",
        ),
        (
            "APP say done",
            "config.services.ledger.args = \"'open\"".into(),
            BAD_INPUT,
            "`args` cannot be added: a quote",
        ),
        ("APP pay", "config.until = '2s'".into(), BAD_INPUT, "`until` belongs to [config.test]"),
        ("APP say done", cycle.into(), BAD_INPUT, "wait for each other: a → ledger → a"),
        ("APP say done", "config.services.ledger.after = ['leger']".into(), BAD_INPUT, "did you mean `ledger`"),
        ("APP {ledgr}", String::new(), VIOLATED, "is no placeholder; did you mean `{ledger}`?"),
        ("APP say 'open", String::new(), BAD_INPUT, "a quote is not closed"),
        ("APP say", String::new(), UNKNOWN, "the test printed nothing"),
        ("echo done", String::new(), UNKNOWN, "no request of the test succeeded"),
        ("APP absent", String::new(), VIOLATED, "test failed (exit status: 1): KeyError: 'absent'"),
        ("yes", "config.max_log = '1MB'".into(), UNKNOWN, "log less, or raise `max_log`"),
        ("APP pay", stuck.into(), UNKNOWN, "the test still tried in vain"),
        (
            "APP pay",
            "config.services.ledger.command = 'APP serve tires'".into(),
            UNKNOWN,
            "the test still tried in vain",
        ),
        ("APP say done", "config.services.w.command = 'sleep 99 &'".into(), VIOLATED, "w ended by itself"),
        ("APP pay", slow_second_start.into(), VIOLATED, "w did not log `up`"),
        ("APP say", "config.test.finally = 'sleep 99'".into(), UNKNOWN, "`finally` had not ended"),
    ] {
        says(&run(&place(test, &more)).exits(code), message);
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
fn a_power_failure_is_named_only_if_it_came_before_the_violation() {
    let writer = "config.services.writer.command = 'echo x >file; sleep 99'
        fault = [{ at = '1s', for = '100ms', crash = 'writer' }]";
    for (delay, is_named) in [(0, false), (2, true)] {
        let test = format!("sleep {delay} && echo faultlab: always right false && sleep 99");
        let ran = run(&place(&test, writer)).exits(VIOLATED);
        assert_eq!(ran.out.contains("a power failure took changes back"), is_named, "{}", ran.out);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_service_that_has_recovered_is_in_no_loop_and_a_loop_is_told_by_its_last_end() {
    let with_worker = |settings: &str| {
        let worker = format!("duration = '1800ms'\nconfig.services.worker = {{ {settings}, may_exit = true }}");
        run(&place("APP say done", &worker))
    };
    let fails_thrice = "echo >>starts; test $(wc -l <starts) -gt 3 || exit 1";
    let recovered = with_worker(&format!("command = '{fails_thrice}; sleep 99'")).exits(PASSED);
    says(&recovered, "worker ended by itself (exit status: 1) and was started again");
    with_worker(&format!("command = '{fails_thrice}', once = true")).exits(PASSED);
    let looping = with_worker("command = 'echo >>starts; echo start $(wc -l <starts); sleep 0.3; exit 1'");
    says(&looping.exits(VIOLATED), "worker ended by itself 3 times (exit status: 1): start 3");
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
fn a_card_says_that_writes_were_split() {
    let test = "APP read_once";
    run(&place(test, "")).exits(PASSED);
    let split = place(test, "config.split_writes = '100%'");
    run(&split).exits(VIOLATED);
    tells(&split, "s/failure.txt", &["Reads", "100% of the writes to a socket arrive in two pieces"]);
}

#[test]
#[ignore = "needs Python 3"]
fn a_test_whose_requests_no_longer_work_does_not_pass() {
    let stall = |header: &str| format!("config.services.ledger.command = 'APP stall {header}'");
    let silent = "config.services.w.command = 'sleep 99'";
    let store = "config.services.store = { command = 'APP listen', port = 6379 }";
    let never_back = "config.services.ledger.command = 'mkdir lock || sleep 99; exec APP serve'
        fault = [{ at = '1s', kill = 'ledger' }]";
    for (test, more, code, message) in [
        ("APP half_works DELETE ledger", "", UNKNOWN, "its DELETE requests to ledger failed"),
        ("APP upload DELETE 5000000", "", UNKNOWN, "its DELETE requests to ledger failed"),
        ("APP half_works PATCH ledger", "", UNKNOWN, "its PATCH requests to ledger failed"),
        ("APP half_works GET w", silent, UNKNOWN, "its requests to w failed"),
        (
            "APP half_works GET w",
            &format!("{silent}\nconfig.test.finally = 'APP audit'"),
            UNKNOWN,
            "all of the test's requests to w failed",
        ),
        ("APP fetch 0", "config.services.ledger.command = 'APP serve hangs-late'", UNKNOWN, "still tried in vain"),
        ("APP half_works GET ledger", "config.services.ledger.command = 'APP serve slow'", PASSED, "sold-once"),
        ("APP fetch 9", &stall("Content-Length:9"), UNKNOWN, "still tried in vain"),
        ("APP fetch 9", &stall("Transfer-Encoding:chunked"), UNKNOWN, "still tried in vain"),
        ("APP fetch 9", &stall(""), UNKNOWN, "still tried in vain"),
        ("APP fetch 9", &stall("Content-Type:text/event-stream"), PASSED, "0 no answer"),
        ("APP fetch 9", &stall("Content-Type:application/x-ndjson"), PASSED, "0 no answer"),
        ("APP fetch 0", &stall("Content-Length:9"), PASSED, "0 no answer"),
        ("APP wait_for_job", store, PASSED, "1 no answer"),
        ("APP wait_for_job only", store, UNKNOWN, "still tried in vain"),
        ("APP fetch 0 w", silent, UNKNOWN, "story.txt has its attempts"),
        ("timeout 5 APP pay || true", never_back, VIOLATED, "ledger did not listen on port 80"),
    ] {
        says(&run(&place(test, &format!("{ENDLESS}{more}"))).exits(code), message);
    }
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

#[test]
#[ignore = "needs Python 3"]
fn a_test_that_is_stopped_does_not_give_up() {
    let more = "duration = '12s'\nconfig.services.ledger.command = 'APP serve slow'\nconfig.test.finally = 'APP audit'";
    let place = place("APP half_works GET ledger", &format!("{ENDLESS}{more}"));
    run(&place).exits(PASSED);
    tells(&place, "s/story.txt", &["test gets SIGTERM", "test is ending, with no answer from ledger"]);
}

#[test]
#[ignore = "needs Python 3"]
fn a_card_follows_the_id_for_which_a_test_has_polled() {
    let place = place("APP poll job-3", "");
    run(&place).exits(VIOLATED);
    tells(&place, "s/failure.txt", &["lines about `job-3`"]);
}

#[test]
#[ignore = "needs Python 3"]
fn requests_that_only_look_alike_are_no_retries() {
    let place = place("APP upload PUT 9", ENDLESS);
    run(&place).exits(PASSED);
    let story = place.read("out/process/s/story.txt");
    assert!(story.matches("PUT / 9 bytes").count() > 1 && !story.contains("a retry"), "{story}");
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

/// The tape and the digest come from a version whose tapes had the format 1. A full disk then stopped the node, and plans differed.
#[test]
fn a_tape_of_version_1_replays_under_the_rules_of_its_time() {
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/stored/tape-1");
    let [scenario, tape] = ["s.toml", "tape.jsonl"].map(|name| format!("{stored}/{name}"));
    let plan = ["run", &scenario, "--seed", "2", "--class", "storm", "--tape", &tape, "--no-files", "--json"];
    says(&Place::new().run(&plan).exits(PASSED), "f9f773757c8d2b69788961b63c8f7923");
}
