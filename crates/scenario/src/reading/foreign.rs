//! Files of other kinds that are given in place of a scenario: each is named, with the command that reads it.

/// Why a file is not text, or not a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreadable {
    /// Its name, and what is wrong with it.
    pub message: String,
    pub help: String,
}

/// What another kind of file is, and what to do with it; `None` if the text may be a scenario.
pub(crate) fn recognise(name: &str, text: &str) -> Option<Unreadable> {
    let text = text.trim_start();
    let start = &text[..floor_boundary(text, 4_000)];
    let has = |part: &str| start.contains(part);
    let is_json =
        start.starts_with('{') || start.strip_prefix('[').is_some_and(|rest| rest.trim_start().starts_with('{'));
    let is_history = has(":invoke") || has("\"invoke\"") || has("\"format\":\"faultlab-history\"");
    let (what, help) = if is_json && has("faultlab-trace") {
        ("the trace of a run", format!("show it: faultlab export {name}; compare it with another: faultlab diff"))
    } else if is_history && (is_json || has("jepsen") || has(" :invoke ") || has("\t:invoke\t")) {
        ("a history of operations", format!("judge it: faultlab judge {name}"))
    } else if is_json && has("\"probe\"") {
        ("the journal of a sweep", "give its scenario to `faultlab sweep`, which continues it".into())
    } else if is_json && has("\"pattern\"") && has("\"format_version\"") {
        ("the summary of a run", "give the scenario that was run".into())
    } else if is_json {
        ("JSON", "a scenario is written in TOML, such as title = \"..\"".into())
    } else if start.starts_with("<svg") || start.starts_with("<?xml") && has("<svg") {
        ("a picture", "give the scenario that it was drawn from".into())
    } else if start.get(..14).is_some_and(|tag| tag.eq_ignore_ascii_case("<!doctype html"))
        || start.starts_with("<html")
    {
        ("a web page", "open it in a browser; `faultlab run` takes a scenario".into())
    } else if start.starts_with('<') {
        ("XML", "a scenario is written in TOML, such as title = \"..\"".into())
    } else if start.starts_with("```") {
        ("TOML within the fences of Markdown", "remove the lines that begin with ```".into())
    } else if is_yaml(start) {
        ("YAML", "a scenario is written in TOML: title = \"..\" in place of title: ..".into())
    } else {
        return None;
    };
    Some(Unreadable { message: format!("{name} is {what}, not a scenario"), help })
}

/// Whether the first setting is written with a colon.
fn is_yaml(start: &str) -> bool {
    let mut lines = start.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let is_key = |key: &str| !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    lines.next().is_some_and(|line| line == "---" || line.split_once(':').is_some_and(|(key, _)| is_key(key)))
}

use faultlab_core::engine::printable::floor_boundary;

#[cfg(test)]
mod tests {
    use super::{Unreadable, recognise};

    #[test]
    fn the_files_of_other_commands_are_known() {
        let known = [
            ("{:process 0, :type :invoke, :f :read, :value nil}", "history", "faultlab judge x"),
            ("[{:process 0, :type :invoke, :f :read}]", "history", "faultlab judge x"),
            ("INFO  jepsen.util - 0\t:invoke\t:read\tnil", "history", "faultlab judge x"),
            ("{\"format\":\"faultlab-trace\"}\n{\"kind\":\"invoke\"}", "trace", "faultlab export x"),
            ("{\n  \"format_version\": 1,\n  \"pattern\": \"echo\"", "summary", "scenario"),
            ("{\"a\": 1}", "JSON", "TOML"),
            ("<!DOCTYPE html>", "web page", "browser"),
            ("<svg xmlns=\"..\">", "picture", "scenario"),
            ("# A test\ntitle: A test\n", "YAML", "TOML"),
            ("```toml\ntitle = \"x\"\n```", "Markdown", "```"),
        ];
        for (text, what, cure) in known {
            let Unreadable { message, help } = recognise("x", text).expect(text);
            assert!(message.contains(what) && help.contains(cure), "{text}: {message}; {help}");
        }
    }

    #[test]
    fn a_scenario_is_a_scenario() {
        for text in
            ["", "title = \"at 10:30 {\"", "[config]\nnodes = 3", "[[fault]]\nat = \"1s\"", "# a: b\n\"title\" = 'x'"]
        {
            assert_eq!(recognise("x", text), None, "{text}");
        }
    }
}
