//! The text of a request, in which `{key}` and the like stand for the fields of an operation. Other braces stay.

use super::Request;
use serde_json::Value;

pub(super) fn fill(template: &str, request: &Request) -> String {
    let field = |name: &str| match request.0.get(name)? {
        Value::String(text) => Some(text.clone()),
        other => Some(other.to_string()),
    };
    let mut parts = template.split('{');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| match part.split_once('}').and_then(|(name, rest)| Some((field(name)?, rest))) {
        Some((value, rest)) => text + &value + rest,
        None => text + "{" + part,
    })
}

pub(super) fn placeholders(template: &str) -> impl Iterator<Item = &str> {
    let names = template.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0));
    names.filter(|name| !name.is_empty() && name.chars().all(|letter| letter.is_ascii_lowercase() || letter == '_'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_fields_of_the_request_are_filled_in() {
        let request = Request(serde_json::json!({ "key": "{value}", "value": 7 }));
        let template = r#"PUT /{key} {"new":{value},"tag":{T}} {"#;
        assert_eq!(fill(template, &request), r#"PUT /{value} {"new":7,"tag":{T}} {"#);
        assert!(placeholders(template).eq(["key", "value"]));
    }
}
