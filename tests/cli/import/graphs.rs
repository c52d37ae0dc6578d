//! Who calls whom how often: what becomes of counts, names and circles.

use super::{imported, services_of};
use faultlab_import::Importer;

/// A graph of dependencies, with the number of calls of each pair.
fn graph(calls: &[(&str, &str, u64)]) -> String {
    let one =
        |(from, to, count): &(&str, &str, u64)| format!(r#"{{"parent":"{from}","child":"{to}","callCount":{count}}}"#);
    imported("dependencies.json", &format!("[{}]", calls.iter().map(one).collect::<Vec<_>>().join(",")))
}

#[test]
fn counts_become_shares_and_times() {
    let text = graph(&[
        ("web", "shop", 100),
        ("shop", "a", 20),
        ("shop", "b", 100),
        ("shop", "c", 103),
        ("shop", "d", 300),
        ("shop", "e", 150),
    ]);
    let calls = r#"calls = [{ to = "a", share = "20%" }, "b", "c", { to = "d", times = 3 }, { to = "e", share = "75%", times = 2 }]"#;
    let line = text.split("\nshop").nth(1).unwrap().split("\na").next().unwrap();
    assert_eq!(
        line.split_whitespace().collect::<Vec<_>>().join(" ").replace("[ {", "[{").replace(", ]", "]"),
        format!("= {{ {calls} }}")
    );
}

#[test]
fn calls_that_fail_are_errors_of_the_service() {
    let text = r#"[{"parent":"shop","child":"orders","callCount":100},{"parent":"shop","child":"stock","callCount":20},
        {"parent":"orders","child":"stock","callCount":300,"errorCount":32}]"#;
    assert_eq!(
        services_of(&imported("dependencies.json", text)),
        "[config.services]\n\
         shop   = { calls = [\"orders\", { to = \"stock\", share = \"20%\" }] }\n\
         orders = { calls = [{ to = \"stock\", times = 3 }] }\n\
         stock  = { errors = \"10%\" }"
    );
}

#[test]
fn the_rarest_call_of_a_circle_goes() {
    let circle = graph(&[("a", "b", 90), ("b", "c", 30), ("c", "a", 50), ("c", "d", 10), ("d", "d", 80)]);
    assert_eq!(circle.matches("would close a cycle of calls").count(), 2, "{circle}");
    assert!(circle.contains("# Calls c as well. That is left out, because it would close a cycle of calls.\nb"));
    assert!(circle.contains("# Calls itself as well. That is left out, because it would close a cycle of calls.\nd"));
    let tree = graph(&[("a", "b", 1), ("a", "c", 1), ("b", "d", 1), ("c", "d", 1)]);
    assert!(!tree.contains("circle"), "{tree}");
    assert_eq!(tree.matches("calls = [").count(), 3, "{tree}");
}

/// Each service of a chain calls the next one as often as said, and the last one rarely.
fn chain(times: u64) -> String {
    let name = |place: usize| format!("s{place:02}");
    let script = |place: usize| {
        let often = format!("  - call: {}\n", name(place + 1)).repeat(times as usize);
        format!("- name: {}\n  script:\n{often}  - call: {{service: s24, probability: 1}}\n", name(place))
    };
    imported("chain.yaml", &format!("services:\n{}- name: s24\n", (0..24).map(script).collect::<String>()))
}

#[test]
fn only_what_is_too_large_is_thinned() {
    let large = chain(2);
    // Two to the power of 24 is too much however rare the other calls are.
    assert!(large.contains("fewer than 100% of a service's requests make are left out"), "{large}");
    assert!(!large.contains("share"), "{large}");
    let small = chain(1);
    assert!(!small.contains("left out") && small.matches("share = \"1%\"").count() == 24, "{small}");
}

#[test]
fn a_busy_service_gets_enough_workers() {
    let text = "services:\n- name: a\n  isEntrypoint: true\n  script:\n  - sleep: 10ms\n  - call: b\n  - call: b\n\
                - name: b\n  errorRate: 5%\n  script:\n  - sleep: 300ms\n";
    let text = imported("topology.yaml", text);
    // 100 requests a second stay for 611 ms; 200 stay for 300 ms.
    assert!(text.contains("a = { workers = 200, time = \"10ms\""), "{text}");
    assert!(text.contains("b = { workers = 200, time = \"300ms\", errors = \"5%\" }"), "{text}");
    // Both calls succeed in 90.25 % of all cases.
    assert!(text.contains("ignores = [\"it-recovers\"]"), "{text}");
}

#[test]
fn names_stay_recognisable_and_apart() {
    let names = ["Order Service", "shop.orders:8080", "库存", "_x_", "a/b", "A-B", "a b"];
    let text = graph(&names.map(|name| ("orders", name, 1)));
    let calls = r#"calls = ["A-B", "Order-Service", "x", "a-b-b", "a-b-c", "shop-orders-8080", "service"]"#;
    assert!(text.contains(calls), "{text}");
}

/// Nodes are named after their services: `kafka-1` is the first instance of `kafka`, and `c1` a client.
#[test]
fn no_service_has_the_name_of_an_instance() {
    let text =
        "services:\n  kafka: {image: a, scale: 2}\n  kafka-1: {image: a}\n  zoo-1: {image: a}\n  c1: {image: a}\n";
    let services = services_of(&imported("compose.yml", text));
    let names: Vec<&str> =
        services.lines().skip(1).filter_map(|line| line.split(" = ").next()).map(str::trim).collect();
    assert_eq!(names, ["kafka", "kafka1", "zoo-1", "c1-b"]);
}

#[test]
fn a_script_becomes_time_and_stages() {
    let text = "defaults: {numReplicas: 2, errorRate: 0.1%}\nservices:\n- name: a\n- name: b\n  numReplicas: 3\n  script:\n  \
                - sleep: 1m1.5s\n  - - call: a\n    - call: {service: a, probability: 20}\n  - sleep: 10ms\n  - call: a\n";
    let text = imported("topology.yaml", text);
    assert!(text.contains("b = { instances = 3, workers = 1000, time = \"61.51s\", errors = \"0.1%\""), "{text}");
    assert!(text.contains("[\"a\", { to = \"a\", share = \"20%\" }],\n    \"a\",\n"), "{text}");
    assert!(text.contains("\na = { instances = 2, errors = \"0.1%\" }"), "{text}");
}

#[test]
fn mistakes_in_a_script_have_their_line() {
    for (text, line) in [
        ("services:\n- name: a\n  script:\n  - call: b\n", 4),
        ("services:\n- name: a\n  script:\n  - sleep: 10\n", 4),
        ("services:\n- name: a\n- name: a\n", 3),
    ] {
        let refusal = Importer::new(None).add("topology.yaml", text).unwrap_err();
        assert_eq!(refusal.line, line, "{refusal}");
    }
}
