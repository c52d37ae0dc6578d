//! One small file for each kind of false alarm, and for the two bugs that hid among them.

use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, Class, Orders};
use faultlab_search::explore::outcome::Outcome;

fn load(pattern: &str, duration: &str, rest: &str) -> Box<dyn AnyScenario> {
    let text = format!("title = 'A known case'\npattern = '{pattern}'\nduration = '{duration}'\n{rest}");
    scenario::load(patterns::ALL, "case.toml", &text).unwrap_or_else(|error| panic!("{error}"))
}

fn run(pattern: &str, duration: &str, rest: &str, class: Class, seed: u64) -> Outcome {
    Outcome::of(&*load(pattern, duration, rest), class, Orders::default(), seed)
}

#[track_caller]
fn passes(pattern: &str, duration: &str, rest: &str) {
    let outcome = run(pattern, duration, rest, Class::Written, 1);
    assert_eq!(outcome.verdict, Verdict::Pass, "{:?} {:?}", outcome.first, outcome.unknown);
}

/// The run has a violation, and a setting whose text begins like this is blamed for the first.
#[track_caller]
fn is_explained_by(setting: &str, pattern: &str, duration: &str, rest: &str, class: Class, seed: u64) {
    let plan = load(pattern, duration, rest).draw(class, Orders::default(), seed);
    let first = run(pattern, duration, rest, class, seed).first.expect("a violation");
    let blamed = plan.blamed_settings(&first.property);
    assert!(blamed.iter().any(|weak| weak.setting.starts_with(setting)), "{}: {blamed:?}", first.property);
}

#[test]
fn a_busy_node_has_not_lost_its_timer() {
    passes("services", "2s", "nodes.work = '100us'");
    let file = "config.coordinators = 3\nworkload = { clients = 1, pace.rate = '10/s' }\nnetwork.duplicate = '0.1%'\n\
        nodes.work = '1ms'\nfault = [{ at = '4s', for = '100ms', crash = 'random' }]";
    assert_eq!(run("two_phase_commit", "10s", file, Class::Swarm, 8_019_006).first, None);
}

#[test]
fn a_client_may_be_busy_in_an_open_loop() {
    passes("lock", "5s", "workload.pace.rate = '20/s'");
    passes(
        "configuration",
        "8s",
        "config.request_timeout = '200ms'\nworkload.pace.rate = '100/s'\nnetwork.latency = '50ms'",
    );
}

#[test]
fn a_message_that_is_lost_at_time_zero_is_a_fault() {
    let file = "workload.pace = { rate = '1/s', arrivals = 'constant' }\ndisk.sync = '0s'\nnetwork.loss = '50%'";
    for seed in 0..20 {
        assert_eq!(run("outbox", "1s", file, Class::Written, seed).first, None, "seed {seed}");
    }
}

#[test]
fn a_lock_may_be_held_as_long_as_the_timeouts_allow() {
    passes(
        "two_phase_commit",
        "30s",
        "config = { locks = 'queue', vote_timeout = '10s', idle_timeout = '30s', give_up = '60s' }",
    );
}

#[test]
fn the_clock_of_an_instance_does_not_measure_its_lease() {
    let faults =
        "{ at = '10s', partition = [['i1'], ['r1']] }, { at = '11s', clock_step = { who = 'i1', by = '-2s' } }";
    passes("registry", "30s", &format!("config = {{ registry = 'single', registries = 1 }}\nfault = [{faults}]"));
}

#[test]
fn recovery_is_compared_with_the_time_before_the_fault() {
    let pause = "fault = [{ at = '20s', for = '1s', pause = 'shop' }]";
    passes("services", "60s", "config.services.shop.errors = '30%'\nworkload.pace.rate = '2/s'");
    passes("services", "60s", &format!("config.services.shop.errors = '30%'\n{pause}"));
    let slow = "config.services.shop = { time = '15s', workers = 100 }\nconfig.calls.timeout = '60s'\nworkload.pace.rate = '1/s'";
    passes("services", "60s", slow);
    passes("services", "60s", &format!("{slow}\n{pause}"));
}

#[test]
fn recovery_is_unknown_without_the_time_or_the_operations_to_show_it() {
    let verdict =
        |rest: &str| run("services", "20s", &format!("config.services.shop = {{}}\n{rest}"), Class::Written, 1).verdict;
    assert_eq!(verdict("fault = [{ at = '5s', crash = 'shop' }]"), Verdict::Fail);
    assert_eq!(verdict("fault = [{ at = '5s', for = '12s', crash = 'shop' }]"), Verdict::Unknown, "it starts for 10 s");
    assert_eq!(verdict("fault = [{ at = '5s', crash = 'shop' }]\nworkload.pace.rate = '0.5/s'"), Verdict::Unknown);
}

/// Two timers turned it to the next server, one after the other, and so back to the dead one.
#[test]
fn an_operator_gets_away_from_a_dead_api_server() {
    for api in ["api1", "api2"] {
        passes("operator", "200s", &format!("config.lease = '60s'\nfault = [{{ at = '8999ms', crash = '{api}' }}]"));
    }
    let file = "config.lease = '60s'\nworkload.members = 7\n\
        network = { latency = '100us..500us', duplicate = '0.1%', bandwidth = '12MB/s' }\n\
        clock = [{ node = 'all', drift = '-200ppm' }]\nfault = [{ at = '120s', for = '3s', partition = ['minority', 'rest'] }]";
    assert_eq!(run("operator", "300s", file, Class::Swarm, 8_030_012).first, None);
}

/// The centre lost a rollback and kept the next revision, so most instances were given the one that had been withdrawn.
#[test]
fn a_crash_leaves_no_gap_between_revisions() {
    let file = "config = { stages = ['20%', '100%'], stage_time = '1s' }\n\
        workload = { clients = 3, rollbacks = '50%', pace.think = '0s..10ms' }\ndisk = { sync = '50ms', on_crash = 'subset' }\n\
        fault = [{ at = '1s', for = '10ms', every = '330ms', until = '19s', crash = 's1' }]";
    assert_eq!(run("configuration", "20s", file, Class::Written, 3).first, None);
}

#[test]
fn a_coarse_tick_delays_every_timer_of_raft() {
    let file = "config = { clock_drift = '25%', snapshot_after = 40000, tick = '2s' }\nworkload = { keys = 5, pace.rate = '10/s' }";
    assert_eq!(run("raft", "30s", file, Class::Calm, 1_006_000_002).first, None);
}

#[test]
fn a_service_that_mostly_fails_has_nothing_to_recover_to() {
    let file = "config.services.shop.wait = '500ms'\nfault = [{ at = '3s', for = '300ms', crash = 'shop' }]";
    assert_eq!(run("services", "30s", file, Class::Written, 1).verdict, Verdict::Unknown);
}

#[test]
fn a_leader_with_a_tiny_lease_was_still_elected() {
    let file = "config = { leader_lease = '1ms', standby = 2 }\nnetwork.latency = '1ms'\nnodes.work = '100us'";
    let outcome = run("raft", "30s", file, Class::Written, 1_238_000_000);
    assert!(outcome.broken().all(|name| name != "leaders-return-when-healthy"));
}

#[test]
fn a_stage_is_short_on_a_fast_clock() {
    let file = "config = { groups = 1, poll_every = '60s', reconnect = '0s..4s', validate = false }\n\
        workload = { rollbacks = '10%', pace.think = '5s..15s' }\nnetwork = { fifo = true, bandwidth = '12MB/s' }\n\
        clock = [{ node = 'all', offset = '10m', drift = '30%' }]\n\
        fault = [{ at = '3s', for = '300ms', crash = 'random' }, { at = '15s', for = '1s', crash = 'random' }]";
    assert_eq!(run("configuration", "30s", file, Class::Swarm, 1_143_000_001).first, None);
}

#[test]
fn a_stage_and_a_poll_are_long_on_a_slow_clock() {
    let slow =
        "clock = [{ node = 'all', drift = '-45%' }]\noperation = [{ at = '4s', client = 'c1', ask = 'Publish(Good)' }]";
    let stages = "config = { stages = ['20%', '100%'], stage_time = '1s', stalls_after = '1s' }\n\
        fault = [{ at = '1s', crash = 'app-2' }]";
    passes("configuration", "15s", &format!("{stages}\n{slow}"));
    passes("configuration", "60s", &format!("config = {{ follow = 'poll', poll_every = '10s' }}\n{slow}"));
}

#[test]
fn a_tick_that_splits_every_vote_is_named() {
    let text = "title = 'Ticks'\npattern = 'raft'\nduration = '10s'\nconfig.tick = '2s'";
    let weak = scenario::load(patterns::ALL, "case.toml", text).unwrap().weak_settings();
    assert!(weak.iter().any(|weak| weak.explains("leaders-return-when-healthy")));
}

#[test]
fn an_overloaded_transactional_producer_goes_on_committing() {
    let commits = |rate: &str| {
        let file = format!("config.transactions = true\nworkload = {{ clients = 1, pace.rate = '{rate}' }}");
        let outcome = run("log", "8s", &file, Class::Written, 1);
        assert_eq!(outcome.first, None);
        outcome.operations[0]
    };
    assert!(commits("200/s") >= commits("10/s"));
}

#[test]
fn a_transaction_that_was_given_up_stays_open_until_its_timeout() {
    let file = "config = { transactions = true, transaction_timeout = '5s', delivery_timeout = '400ms' }\n\
        network.latency = '2ms'\noperation = [{ at = '1s', client = 'p1', ask = 'Send { key: 1, records: 1 }' }]\n\
        fault = [{ at = '900ms', for = '1s', one_way = { from = 'p1', to = 'b*' } }]";
    let outcome = run("log", "10s", file, Class::Written, 1);
    assert_eq!((outcome.first, outcome.counters["aborts"]), (None, 1));
}

#[test]
fn a_hint_expires_with_the_grace_of_tombstones() {
    for (grace, handoffs) in [("1s", 0), ("1h", 1)] {
        let file = format!(
            "config = {{ profile = 'cassandra', nodes = 3, tombstone_grace = '{grace}' }}\n\
            fault = [{{ at = '500ms', for = '10s', crash = 'n3' }}]\noperation = [{{ at = '1s', client = 'c1', ask = 'put k1=7' }}]"
        );
        let outcome = run("quorum", "30s", &file, Class::Written, 1);
        assert_eq!((outcome.first, outcome.counters["handoffs"]), (None, handoffs));
    }
}

#[test]
fn a_surety_is_checked_before_anything_is_given() {
    let file = "config = { isolation = 'none', business = { accounts = 2, balance = 30 } }\n\
        workload = { clients = 8, deals.surety = '100%', pace.think = '0s' }";
    passes("saga", "5s", file);
}

#[test]
fn a_registry_counts_renewals_from_its_start_and_not_from_its_crash() {
    let file = "config = { registries = 1, self_preservation = '25%', preserve_window = '10s', startup = '13s' }\n\
        workload.clients = 1\noperation = [{ at = '1s', client = 'c1', ask = 'call' }]\n\
        fault = [{ at = '16s', for = '1s', crash = ['r1', 'i2'] }, { at = '26s', for = '1s', crash = ['i1', 'i3', 'i4', 'i5'] }]";
    assert_eq!(run("registry", "37s", file, Class::Written, 7_000_309).first, None);
}

#[test]
fn an_overload_shows_in_a_short_baseline() {
    let file = "config.services = { shop.calls = ['cart'], cart = {} }\nconfig.calls.timeout = '5s'\nnodes.work = '10ms'\n\
        fault = [{ at = '1s', for = '1s', surge = 3 }]";
    assert_eq!(run("services", "10s", file, Class::Written, 1).verdict, Verdict::Unknown);
}

#[test]
fn a_late_watch_does_not_cut_a_client_off_from_news() {
    let file = "config = { registry = 'single', registries = 1, instances = 2, lifetime = '8s', ping_every = '20s', stale_after = '1s' }\n\
        workload.clients = 1\nnetwork.latency = '5ms'\n\
        fault = [{ at = '0s', for = '20ms', delay = { kind = 'watch', by = '1500ms' } }]";
    passes("registry", "12s", file);
}

#[test]
fn a_node_that_was_paused_in_its_work_has_not_lost_its_timer() {
    let file = "config = { api_servers = 1, hosts = 1 }\nworkload.resize_only = true\nnodes.work = '5ms'\n\
        network = { latency = '100ms..200ms', loss = '1%' }\nclock = [{ node = 'all', drift = '200ppm' }]";
    assert_eq!(run("operator", "30s", file, Class::Storm, 5_179_000_002).first, None);
}

#[test]
fn a_backlog_that_grows_without_the_fault_too_is_no_failure_to_recover() {
    let file = "nodes.work = '5ms'\nregions.far = ['service']\nnetwork.fifo = true\n\
        network.link = [{ from = { region = 'far' }, to = '*', both_ways = true, latency = '20ms..40ms' }]\n\
        fault = [{ at = '3s', for = '333ms', slow = { who = 'random', disk = 10 } }]";
    assert_eq!(run("services", "10s", file, Class::Written, 5_140_000_000).unknown, ["it-recovers"]);
}

#[test]
fn failures_that_begin_by_themselves_after_a_fault_are_no_failure_to_recover() {
    let file = "config.services = { shop.limit = '20/s', idle = {} }\nworkload.curve = { 0s = '5/s', 5s = '100/s' }\n\
        workload.ask.shop = 1\nfault = [{ at = '4s', for = '100ms', pause = 'idle' }]";
    assert_eq!(run("services", "20s", file, Class::Written, 1).unknown, ["it-recovers"]);
}

#[test]
fn a_coarse_tick_is_blamed_for_split_votes() {
    let file = "config = { op_timeout = '600ms', snapshot_keep = 10000, tick = '2s' }\nworkload.pace.think = '0s..2ms'\n\
        network = { latency = '100us..500us', loss = '0.1%' }\nclock = [{ node = 'n1', offset = '50ms', drift = '200ppm' }]\n\
        fault = [{ at = '18s', pause = { one = 'pre-candidate' } }]";
    is_explained_by("tick", "raft", "30s", file, Class::Calm, 11_066_000_007);
}

#[test]
fn a_coarse_tick_is_blamed_for_late_heartbeats() {
    let file = "config = { check_quorum = false, nodes = 6, election_timeout = '1s..2s', heartbeat = '100ms', tick = '2s' }\n\
        workload = { clients = 1, pace.rate = '1/s' }\nclock = [{ node = 'all', offset = '10m', drift = '-200ppm' }]";
    is_explained_by("tick", "raft", "300s", file, Class::Swarm, 112);
}

#[test]
fn a_disk_with_two_weaknesses_is_blamed_for_a_lost_record() {
    let file = "config = { concurrency = 'parallel', coordination = 'orchestrated', refuse = '5%', scan_interval = '4s..6s', business.price = 50 }\n\
        workload = { deals.spread = 3, pace.rate = '20/s' }\nnetwork = { latency = '100ms..200ms', fifo = true }\n\
        disk = { sync = '50ms', barrier = false, lying_sync = 'all' }\nlimits.events = 60000";
    is_explained_by("[disk] barrier", "saga", "60s", file, Class::Storm, 11_115_000_008);
}

#[test]
fn a_clock_that_is_set_back_is_blamed_for_a_late_retry() {
    let file = "config.retry_limit = 0\nworkload.pace.think = '40ms..160ms'\ndisk.sync = '50ms'\n\
        network = { latency = '100us..500us', loss = '0%', bandwidth = '12MB/s', queue = '16kB' }\n\
        nemesis = { kinds = ['pause', 'isolate', 'restart'], phase = [{ for = '1s', kinds = [] }, { for = '1s', kinds = ['crash'] }] }\n\
        fault = [{ at = '36s', for = '12s', clock_step = { who = 'random', by = '10m' } }]";
    is_explained_by("a wrong clock", "saga", "60s", file, Class::Faults, 11_158_000_005);
}

#[test]
fn the_timeout_of_a_queue_is_blamed_for_places_that_lost_deliveries_keep() {
    let file = "config.services = { shop.calls = ['orders'], billing = {} }\n\
        config.queues.orders = { consumer = 'billing', prefetch = 4, capacity = 1000000 }\n\
        fault = [{ at = '2s', for = '300ms', drop = { from = 'orders', every = 2 } }]";
    is_explained_by("queues.orders.timeout", "services", "10s", file, Class::Written, 1);
}
