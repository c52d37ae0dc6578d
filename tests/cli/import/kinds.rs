//! What a file is, by what it holds.

use faultlab::import::{Importer, recognised};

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
        ("a:\n  image: b\n", "a compose file"),
        (r#"{"name":"shop","services":{"a":{"image":"traceID"}}}"#, "a compose file"),
    ] {
        assert_eq!(recognised(text), Some(kind), "{text}");
    }
}

#[test]
fn what_is_something_else_is_named() {
    for (text, expected) in [
        (" \n", "empty"),
        ("<!doctype html><p>Log in", "a web page"),
        (r#"{"log":{"version":"1.2","creator":{},"entries":[]}}"#, "HAR"),
        ("apiVersion: v1\nkind: Service\n", "Kubernetes"),
        (r#"{"apiVersion":"v1","kind":"List"}"#, "Kubernetes"),
        (r#"{"resourceLogs":[]}"#, "logs"),
        ("title = \"x\"\npattern = \"raft\"\n", "scenario"),
        ("[]", "no trace"),
        ("hello there", "neither"),
    ] {
        let refusal = Importer::new(None).add("a file", text).unwrap_err();
        assert!(refusal.message.contains(expected), "{text}: {refusal}");
    }
}
