//! Hard cases for the narrators of consensus, data and transactions.

use super::assert_told;

const BANKS: &str = "config.business = { banks = 2, accounts = 1, balance = 100 }";
const TRANSFER: &str = r#"operation = [{ at = "100ms", client = "c1", ask = "transfer 30 a1 -> a2" }]"#;

/// A scenario with one client, in which a message takes 50 ms.
fn scenario(pattern: &str, duration: &str, lines: &[&str]) -> String {
    let lines = lines.join("\n");
    format!(
        "title = 'case'\npattern = '{pattern}'\nseed = 1\nduration = '{duration}'\nworkload.clients = 1\nnetwork.latency = '50ms'\n{lines}"
    )
}

#[test]
fn a_step_whose_write_fails_is_not_told() {
    let echo = ["workload.requests = 1", "fault = [{ at = '10ms', for = '400ms', disk_full = 'server' }]"];
    assert_told(&scenario("echo", "400ms", &echo), &["c1 sends request 1"], &["recognises"]);
    let crdt = [
        "config = { nodes = 2, data = 'set' }",
        "operation = [{ at = '100ms', client = 'c1', ask = 'add k1' }]",
        "fault = [{ at = '50ms', disk_full = 'n1' }]",
    ];
    assert_told(&scenario("crdt", "500ms", &crdt), &["down"], &["applies an update"]);
}

#[test]
fn a_stalled_disk_holds_a_vote_back() {
    let lines = [BANKS, TRANSFER, "fault = [{ at = '280ms', for = '1s', stall = 'bank2' }]"];
    assert_told(&scenario("two_phase_commit", "1s", &lines), &["The disk of bank2 is stalled"], &["disk of bank1"]);
}

#[test]
fn a_damaged_reply_is_wrong() {
    let lines = ["workload.requests = 1", "fault = [{ at = '0s', corrupt_silently = { to = 'c1', share = '100%' } }]"];
    assert_told(&scenario("echo", "500ms", &lines), &["accepts a wrong reply"], &["gets the reply"]);
}

#[test]
fn an_event_is_not_lost_while_a_copy_travels() {
    let lines = [
        BANKS,
        TRANSFER,
        "config.publishing = 'commit-then-publish'",
        "fault = [
            { at = '100ms', for = '300ms', late_copy = { to = 'broker', by = '1s' } },
            { at = '190ms', for = '100ms', crash = 'broker' },
        ]",
    ];
    assert_told(&scenario("outbox", "2s", &lines), &["credits the money"], &["lost", "went wrong"]);
}

#[test]
fn an_event_that_overtakes_its_commit_is_harm() {
    let stall = "fault = [{ at = '100ms', for = '1s', stall = 'bank1' }]";
    let lines = [BANKS, TRANSFER, "config.publishing = 'publish-then-commit'", stall];
    assert_told(&scenario("outbox", "1s", &lines), &["has not committed the transfer yet", "$30 too much"], &[]);
}

#[test]
fn a_transfer_that_is_booked_twice_is_marked() {
    let lines = [
        BANKS,
        TRANSFER,
        "config.keep = '500ms'",
        "config.scan_interval = '200ms'",
        "fault = [{ at = '0s', for = '1s', late_copy = { by = '3s' } }]",
    ];
    let told = ["books its part twice", "a step took effect twice"];
    assert_told(&scenario("tcc", "4s", &lines), &told, &["left hanging"]);
}

#[test]
fn a_wiped_disk_is_told() {
    let lock = [
        "operation = [{ at = '100ms', client = 'c1', ask = 'Add' }]",
        "fault = [{ at = '2s', for = '100ms', crash = 'storage', wipe = true }]",
    ];
    assert_told(&scenario("lock", "3s", &lock), &["falls from 1 back to 0", "should be 1"], &[]);
    let two_phase_commit = [
        BANKS,
        "operation = [
            { at = '100ms', client = 'c1', ask = 'transfer 30 a1 -> a2' },
            { at = '1s', client = 'c1', ask = 'transfer 10 a2 -> a1' },
        ]",
        "fault = [{ at = '600ms', for = '100ms', crash = 'coordinator', wipe = true }]",
    ];
    assert_told(&scenario("two_phase_commit", "2s", &two_phase_commit), &["bank1: ignores an old id"], &[]);
}

#[test]
fn a_write_without_an_answer_has_not_failed() {
    let lines = [
        "operation = [{ at = '100ms', client = 'c1', ask = 'put k1=1' }]",
        "fault = [{ at = '0s', drop = { to = 'c1' } }]",
    ];
    assert_told(&scenario("failover", "1s", &lines), &["1 with unknown outcome"], &["1 failed"]);
}

#[test]
fn a_primary_accepts_writes_when_its_replicas_are_back() {
    let lines = [
        "config.min_replicas = 2",
        "operation = [{ at = '700ms', client = 'c1', ask = 'put k1=1' }]",
        "fault = [{ at = '100ms', for = '1500ms', crash = 'n3' }]",
    ];
    assert_told(&scenario("failover", "2s", &lines), &["so it refuses writes", "so it accepts writes"], &[]);
}

#[test]
fn raft_shows_its_requests_and_invents_no_reason_for_a_crash() {
    let lines = [
        "config = { nodes = 3, election_timeout = '300ms..600ms', heartbeat = '100ms' }",
        "operation = [{ at = '1s', client = 'c1', ask = 'put k1=1' }]",
        "fault = [{ at = '900ms', disk_full = 'n1' }]",
    ];
    assert_told(&scenario("raft", "3s", &lines), &["c1: put k1 = 1", "acknowledged"], &["its own removal"]);
}

#[test]
fn a_lock_counts_additions_and_not_writes() {
    let additions =
        "operation = [{ at = '100ms', client = 'c1', ask = 'Add' }, { at = '1s', client = 'c1', ask = 'Add' }]";
    let wiped = [additions, "fault = [{ at = '800ms', for = '50ms', crash = 'lock', wipe = true }]"];
    assert_told(&scenario("lock", "2s", &wiped), &["token 1 again", "for a repeat", "should be 2"], &[]);
    let copied = [additions, "config.fencing = false", "fault = [{ at = '0s', for = '600ms', late_copy.by = '2s' }]"];
    assert_told(&scenario("lock", "3s", &copied), &["A late copy", "should be 2"], &["should be 3"]);
}

#[test]
fn a_transaction_that_a_wiped_disk_loses_is_told() {
    let wipe = |node| format!("fault = [{{ at = '330ms', for = '1s', crash = '{node}', wipe = true }}]");
    for (pattern, node, told, untold) in [
        ("tcc", "manager", "bank1: still reserved", "wait for its return"),
        ("saga", "orchestrator", "has lost its record of saga 1", "wait for its return"),
        ("two_phase_commit", "bank2", "bank2: vote lost", "aborted"),
    ] {
        assert_told(&scenario(pattern, "4s", &[BANKS, TRANSFER, &wipe(node)]), &[told], &[untold]);
    }
}

#[test]
fn a_read_is_stale_although_a_lost_index_is_used_again() {
    let lines = [
        "config = { nodes = 3, election_timeout = '300ms..600ms', heartbeat = '100ms' }",
        "operation = [
            { at = '1s', client = 'c1', ask = 'put k1=1' },
            { at = '2s', client = 'c1', ask = 'put k1=2' },
            { at = '4s', client = 'c1', ask = 'get k1' },
        ]",
        "fault = [{ at = '1800ms', lying_sync = 'all' }, { at = '2600ms', for = '100ms', crash = 'all' }]",
    ];
    assert_told(&scenario("raft", "5s", &lines), &["misses a write", "stale"], &[]);
}

#[test]
fn a_wrong_clock_is_not_told_as_real_time() {
    let failover = ["fault = [{ at = '0s', clock_drift = { who = 'all', by = '20%' } }, { at = '1s', crash = 'n1' }]"];
    assert_told(&scenario("failover", "2s", &failover), &["by its own clock, the monitor"], &["ms, the monitor"]);
    let fault =
        "fault = [{ at = '280ms', pause = 'c1' }, { at = '300ms', clock_step = { who = 'manager', by = '60s' } }]";
    let tcc = [BANKS, TRANSFER, "config.scan_interval = '500ms'", fault];
    assert_told(&scenario("tcc", "2s", &tcc), &["By its own clock, the manager"], &["The manager has waited"]);
}

#[test]
fn a_wiped_log_loses_its_old_records_and_not_the_new_ones() {
    let lines = [
        "config = { partitions = 1, consumers = 1 }",
        "workload.pace = { rate = '1/s', arrivals = 'constant' }",
        "fault = [{ at = '2500ms', for = '200ms', crash = 'all', wipe = true }]",
    ];
    assert_told(&scenario("log", "5s", &lines), &["3 acknowledged records are lost"], &["the latest leader lacks"]);
}

#[test]
fn a_wiped_outbox_takes_its_debit_with_it() {
    let fault = "fault = [
        { at = '0s', partition = [['bank1'], ['broker']] },
        { at = '1s', for = '500ms', crash = 'bank1', wipe = true },
    ]";
    let told = ["loses its commit of transfer 1", "bank1: commit undone"];
    assert_told(&scenario("outbox", "2s", &[BANKS, TRANSFER, fault]), &told, &["from nowhere", "on its way"]);
}

#[test]
fn a_wiped_broker_is_told_at_its_crash() {
    let fault = "fault = [{ at = '0s', crash = 'bank2' }, { at = '1s', for = '100ms', crash = 'broker', wipe = true }]";
    let told = ["broker had the only stored copy", "money may be lost", "No copy of the event"];
    assert_told(&scenario("outbox", "3s", &[BANKS, TRANSFER, fault]), &told, &["on its way"]);
}

#[test]
fn a_decision_is_not_shown_before_it_is_on_disk() {
    let lines = [BANKS, TRANSFER, "fault = [{ at = '290ms', stall = 'coordinator' }]"];
    assert_told(&scenario("two_phase_commit", "1s", &lines), &["decision not on disk yet"], &["coordinator: commit"]);
}

#[test]
fn a_wiped_primary_lacks_what_its_replicas_have() {
    let lines = [
        "operation = [{ at = '500ms', client = 'c1', ask = 'put k2=1' }]",
        "fault = [{ at = '1s', for = '10ms', crash = 'n1', wipe = true }]",
    ];
    assert_told(&scenario("failover", "2s", &lines), &["n1 restarts with no data", "n1 lacks a write"], &[]);
}

#[test]
fn a_request_that_reuses_a_number_is_not_told_as_a_repeat() {
    let scenario = r#"
        title = "A wiped client"
        pattern = "echo"
        duration = "3s"
        config = { delivery = "exactly-once", timeout = "1s" }
        workload = { clients = 1, requests = 3 }
        network = { latency = "200ms" }
        fault = [{ at = "350ms", crash = "c1", wipe = true, for = "750ms" }]
    "#;
    assert_told(scenario, &["mistakes request 2 of c1 for an earlier one", "wrong reply"], &["recognises"]);
}

#[test]
fn late_work_is_told_and_does_not_change_how_a_transaction_has_ended() {
    let lines = [
        BANKS,
        "operation = [{ at = '100ms', client = 'c1', ask = 'transfer 300 a1 -> a2' }]",
        "fault = [{ at = '0s', late_copy = { kind = 'work', by = '1s' } }]",
    ];
    let told = ["bank1 votes no", "reaches bank1 late", "bank1 drops the late work"];
    assert_told(&scenario("two_phase_commit", "8s", &lines), &told, &["is not asked for its vote"]);
}

#[test]
fn the_id_of_an_aborted_transaction_is_told_as_old() {
    let lines = [
        BANKS,
        "operation = [
            { at = '100ms', client = 'c1', ask = 'transfer 300 a1 -> a2' },
            { at = '700ms', client = 'c1', ask = 'transfer 10 a1 -> a2' },
            { at = '2s', client = 'c1', ask = 'transfer 10 a2 -> a1' },
        ]",
        "fault = [{ at = '1500ms', for = '100ms', crash = 'coordinator', wipe = true }]",
    ];
    let told = ["takes the id of transaction 3 for an old one"];
    assert_told(&scenario("two_phase_commit", "5s", &lines), &told, &["Not all participants answer"]);
}

#[test]
fn a_write_without_the_lock_is_blamed_and_not_the_holder_that_writes_after_it() {
    let lines = [
        "config = { fencing = false, lease = '1s', work = '200ms', gap = '200ms' }",
        "operation = [{ at = '100ms', client = 'c1', ask = 'Add' }, { at = '1800ms', client = 'c2', ask = 'Add' }]",
        "fault = [{ at = '600ms', for = '1500ms', pause = 'c1' }]",
    ];
    let told = ["c1 no longer holds the lock, but the storage accepts", "c1 has written 1 with an older token"];
    assert_told(&scenario("lock", "4s", &lines).replace("clients = 1", "clients = 2"), &told, &["too long ago"]);
}

#[test]
fn records_are_told_as_lost_before_a_partition_has_a_new_leader() {
    let lines = [
        "config = { partitions = 1, min_insync_replicas = 1, flush_every = '2500ms', delivery_timeout = '3s' }",
        "workload.pace = { rate = '1/s', arrivals = 'constant' }",
        "fault = [{ at = '1500ms', partition = [['b1'], ['b2', 'b3']] }, { at = '4500ms', crash = 'b1' }]",
    ];
    assert_told(&scenario("log", "5500ms", &lines), &["are on no broker any more", "2 lost"], &["now leads"]);
}

#[test]
fn a_commit_without_a_decision_is_harm() {
    let crash = "fault = [{ at = '320ms', for = '100ms', crash = 'coordinator' }]";
    let lines = [BANKS, TRANSFER, "config.bug = 'presume-commit'", crash];
    assert_told(&scenario("two_phase_commit", "3s", &lines), &["has logged no decision", "1 went wrong"], &[]);
    assert_told(&scenario("two_phase_commit", "3s", &[BANKS, TRANSFER, crash]), &[], &["went wrong"]);
}

#[test]
fn a_token_that_is_granted_twice_in_a_row_is_a_violation() {
    let lines = [
        "config.bug = 'token-in-memory'",
        "operation = [{ at = '100ms', client = 'c1', ask = 'Add' }, { at = '2s', client = 'c1', ask = 'Add' }]",
        "fault = [{ at = '1600ms', for = '100ms', crash = 'lock' }]",
    ];
    let text = scenario("lock", "5s", &lines);
    assert_told(&text, &["token 1, which has been granted before"], &[]);
    assert!(super::traced("case", &text).violations().any(|(property, _)| property == "tokens-ascend"));
}

#[test]
fn a_wiped_primary_lacks_only_the_writes_from_before_its_crash() {
    let lines = [
        "config = { servers = 3, monitors = 1, wait = 0, fencing = false, down_after = '500ms' }",
        "operation = [
            { at = '500ms', client = 'c1', ask = 'put k1=1' },
            { at = '1500ms', client = 'c1', ask = 'put k2=2' },
        ]",
        "fault = [{ at = '1s', for = '100ms', crash = 'n1', wipe = true }]",
    ];
    assert_told(&scenario("failover", "4s", &lines), &["1 missing on the primary"], &["2 missing", "does not have"]);
}

#[test]
fn a_loss_is_taken_back_when_a_delayed_copy_arrives() {
    let faults = "fault = [{ at = '400ms', for = '1500ms', clog = { from = 'n1', to = ['n2', 'n3'] } }, { at = '1s', crash = 'n1' }]";
    for (pattern, config, write) in [
        ("quorum", "{ nodes = 3, r = 1, w = 1, sync_every = '2s' }", "put k1=1"),
        ("crdt", "{ nodes = 3, data = 'set', durable = false }", "add k1"),
        ("failover", "{ servers = 3, wait = 0, fencing = false, down_after = '2s', persistence = 'none' }", "put k1=1"),
    ] {
        let operation = format!("operation = [{{ at = '500ms', client = 'c1', ask = '{write}' }}]");
        let text = scenario(pattern, "3s", &[&format!("config = {config}"), &operation, faults]);
        assert_told(&text, &["is lost", "not lost after all"], &[]);
        let report = super::traced("case", &text);
        let rows = report.drawing().unwrap().narration.tables.iter().flat_map(|table| &table.rows);
        let mut last_cells = rows.filter_map(|row| row.states.last()).flat_map(|(_, cells)| cells);
        assert_eq!(last_cells.find(|cell| cell.text.contains("lost")), None, "{pattern}");
    }
}

/// The balances that the row of account a1 shows, one after the other.
fn balances_of_a1(scenario: &str) -> Vec<String> {
    let report = super::traced("case", scenario);
    let mut rows = report.drawing().unwrap().narration.tables.iter().flat_map(|table| &table.rows);
    let account = rows.find(|row| row.name == "account a1").unwrap();
    account.states.iter().filter_map(|(_, cells)| Some(cells.first()?.text.to_string())).collect()
}

#[test]
fn a_transfer_within_one_bank_shows_although_its_reply_is_lost() {
    let lines = [
        "config = { business = { banks = 2, accounts = 2, balance = 100 }, resend = '3s', retry = '3s' }",
        "operation = [{ at = '100ms', client = 'c1', ask = 'transfer 30 a1 -> a3' }]",
        "fault = [{ at = '0s', drop = { from = 'bank1' } }]",
    ];
    assert_eq!(balances_of_a1(&scenario("two_phase_commit", "400ms", &lines)).last().unwrap(), "$70");
}

#[test]
fn a_retry_within_one_bank_is_not_told_as_the_commit() {
    let lines = [
        "config.business = { banks = 2, accounts = 2, balance = 100 }",
        "operation = [{ at = '100ms', client = 'c1', ask = 'transfer 30 a1 -> a3' }]",
        "fault = [{ at = '220ms', for = '100ms', crash = 'coordinator' }]",
    ];
    let told = ["transaction 1, and has committed it", "already carried out the request of transaction 2"];
    assert_told(&scenario("two_phase_commit", "3s", &lines), &told, &["transaction 2, and has committed it"]);
}

#[test]
fn two_open_transactions_with_one_id_are_not_mixed_up() {
    let lines = [
        "disk.sync = '2ms'",
        "operation = [
            { at = '1s', client = 'c1', ask = 'transfer 30 a1 -> a2' },
            { at = '1160ms', client = 'c2', ask = 'transfer 7 a5 -> a6' },
        ]",
        "fault = [
            { at = '900ms', for = '200ms', drop = { kind = 'commit', to = 'bank2' } },
            { at = '1055ms', for = '100ms', crash = 'coordinator', wipe = true },
        ]",
    ];
    let text = scenario("two_phase_commit", "8s", &lines).replace("clients = 1", "clients = 2").replace("50ms", "10ms");
    assert_told(&text, &["so the tables end here"], &["from nowhere", "has aborted it"]);
    assert_eq!(super::traced("case", &text).violations().count(), 0);
}

#[test]
fn an_abort_ends_an_overdraft_that_was_only_reserved() {
    let lines = [
        BANKS,
        "config.bug = 'vote-unchecked'",
        "operation = [{ at = '100ms', client = 'c1', ask = 'transfer 130 a1 -> a2' }]",
        "fault = [{ at = '0s', drop = { kind = 'vote', from = 'bank2' } }]",
    ];
    let balances = balances_of_a1(&scenario("two_phase_commit", "5s", &lines));
    assert_eq!(balances[balances.len() - 2..], ["-$30, overdrawn", "$100"]);
}
