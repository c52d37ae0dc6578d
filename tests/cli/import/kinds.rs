//! What a file is, by what it holds.

use faultlab_import::recognised;

#[test]
fn a_file_is_known_by_what_it_holds() {
    for (text, kind) in [
        (r#"{"resourceSpans":[]}"#, "traces"),
        (r#"{"result":{"resource_spans":[]}}"#, "traces"),
        (r#"{"data":[{"traceID":"1","spans":[]}]}"#, "traces"),
        (r#"[[{"traceId":"1","id":"1"}]]"#, "traces"),
        (r#"{"data":[{"parent":"a","child":"b","callCount":1}]}"#, "a graph of dependencies"),
        ("services:\n- name: a\n", "a topology of isotope"),
        ("services:\n  a: {image: b}\n", "a compose file"),
        ("apiVersion: v1\nkind: Service\n", "a Kubernetes manifest"),
        (r#"{"apiVersion":"v1","kind":"List"}"#, "a Kubernetes manifest"),
        ("static_resources: {}\n", "a configuration of Envoy"),
        ("Name: order.rpc\nListenOn: :8080\n", "a configuration of go-zero"),
        ("name: order.rpc\nlistenon: :8080\n", "a configuration of go-zero"),
        ("spring:\n  application:\n    name: @project.name@\n", "a configuration of Spring"),
        ("server.port=8081\n", "a configuration of Spring"),
        ("eureka:\n  image: b\n", "a compose file"),
        ("note: a\n---\napiVersion: v1\nkind: Service\n", "a Kubernetes manifest"),
        ("# HELP up Whether it is up.\nup{job=\"a\"} 1\n", "series of Prometheus"),
        (r#"{"status":"success","data":{"resultType":"vector","result":[]}}"#, "series of Prometheus"),
        ("a:\n  image: b\n", "a compose file"),
        (r#"{"name":"shop","services":{"a":{"image":"traceID"}}}"#, "a compose file"),
    ] {
        assert_eq!(recognised(text), Some(kind), "{text}");
    }
}
