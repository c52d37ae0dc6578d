//! What a timeout teaches a client is never lost, whichever other timer fires first: it asks another server next.
//!
//! Each scenario kills the server that the clients ask, and gives them settings in which a second timer interferes. A client
//! that forgets the silence of its server stays with it until the run ends.

use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_scenario as scenario;
use faultlab_scenario::RunOptions;

/// The name of each scenario, its pattern, and its text below the first lines.
const SCENARIOS: &[(&str, &str, &str)] = &[
    (
        "an operation is given up at the moment when the server counts as silent",
        "raft",
        r#"
        config = { nodes = 3, op_timeout = "200ms", request_timeout = "200ms" }
        fault  = [{ at = "5s", crash = { role = "leader" } }]
        expect = { availability = ">= 90%" }
        "#,
    ),
    (
        "operations wait in a queue, so little of their time is left when they are sent",
        "raft",
        r#"
        config   = { nodes = 3, op_timeout = "500ms" }
        workload = { pace = { rate = "200/s" } }
        fault    = [{ at = "5s", crash = { role = "leader" } }]
        expect   = { availability = ">= 90%", ignores = ["linearizable"] }
        "#,
    ),
    (
        "an operator gives up a step before it could ask a second server",
        "raft",
        r#"
        config   = { nodes = 3 }
        workload = { reconfigure = [
            { at = "5s", remove = "n1", within = "200ms" },
            { at = "6s", remove = "n1", within = "200ms" },
            { at = "7s", remove = "n1", within = "200ms" },
        ] }
        fault    = [{ at = "1s", crash = "n1" }]
        expect   = { admin_steps = ">= 1" }
        "#,
    ),
    (
        "a health checker reports more often than it waits for an answer",
        "registry",
        r#"
        config = { registry = "peers", registries = 3, services = 1, instances = 4, lease = "60s", discovery = "poll", poll_every = "500ms", request_timeout = "300ms", eject_after = 0, checks = { every = "100ms", timeout = "50ms", rise = 1, fall = 3 } }
        fault  = [{ at = "4s", crash = "r1" }, { at = "5s", pause = "i1" }]
        expect = { failed_calls = "<= 10", ignores = ["lists-follow-the-history"] }
        "#,
    ),
];

#[test]
#[ignore = "long"]
fn clients_leave_a_dead_server() {
    for (name, pattern, text) in SCENARIOS {
        let text = format!("title = 'A test'\npattern = '{pattern}'\nduration = '20s'\n{text}");
        let scenario = scenario::load(patterns::ALL, "test.toml", &text).unwrap_or_else(|error| panic!("{error:?}"));
        let report = scenario.run(&RunOptions::default());
        assert_eq!(report.verdict, Verdict::Pass, "{name}: {:?}", report.expectations);
    }
}
