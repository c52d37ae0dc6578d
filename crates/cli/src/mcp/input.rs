//! The arguments of a call. One table for each tool gives both their JSON Schema and their checks.

use crate::Result;
use crate::output::Failure;
use crate::text::quoted;
use faultlab_report::words::clip;
use faultlab_scenario::help_for;
use serde_json::{Map, Value, json};

/// The most letters of a name, a path or a question.
const LONGEST_WORD: usize = 2_000;

/// The most entries of a list.
const LONGEST_LIST: usize = 200;

/// An argument that a tool takes.
pub(super) struct Parameter {
    pub(super) name: &'static str,
    pub(super) kind: Kind,
    pub(super) about: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// A short string that a call must have.
    Required,
    /// A short string.
    Word,
    /// A list of short strings.
    Words,
    /// The text of a file.
    Text,
    /// A whole number from 0 on.
    Number,
    Flag,
}

impl Parameter {
    pub(super) fn schema(&self) -> Value {
        let mut schema = match self.kind {
            Kind::Required | Kind::Word | Kind::Text => json!({ "type": "string" }),
            Kind::Words => json!({ "type": "array", "items": { "type": "string" } }),
            Kind::Number => json!({ "type": "integer" }),
            Kind::Flag => json!({ "type": "boolean" }),
        };
        schema["description"] = self.about.into();
        schema
    }

    fn check(&self, value: &Value) -> Result<()> {
        let is_word = |value: &Value| value.as_str().is_some_and(|word| word.chars().count() <= LONGEST_WORD);
        let is_list = |list: &Vec<Value>| list.len() <= LONGEST_LIST && list.iter().all(is_word);
        let (fits, wanted) = match self.kind {
            Kind::Required | Kind::Word => (is_word(value), format!("a string of at most {LONGEST_WORD} characters")),
            Kind::Words => {
                (value.as_array().is_some_and(is_list), format!("a list of at most {LONGEST_LIST} short strings"))
            }
            Kind::Text => (value.is_string(), "a string".into()),
            Kind::Number => (whole_number(value).is_some(), format!("a whole number from 0 to {}", i64::MAX)),
            Kind::Flag => (value.is_boolean(), "true or false".into()),
        };
        // Some assistants send `null` for what they leave out.
        match fits || (value.is_null() && self.kind != Kind::Required) {
            true => Ok(()),
            false => Err(Failure::input(format!("`{}` must be {wanted}", self.name), self.about)),
        }
    }
}

/// In JSON Schema `3.0` and `1e3` are integers too. Above 2^53 such a number may not be the one that was written.
fn whole_number(value: &Value) -> Option<u64> {
    const EXACT: f64 = (1_u64 << 53) as f64;
    let with_point = value.as_f64().filter(|number| number.fract() == 0.0 && (0.0..EXACT).contains(number));
    value.as_u64().filter(|_| value.is_i64()).or(with_point.map(|number| number as u64))
}

/// What a call was given.
#[derive(Default)]
pub(super) struct Input(pub(super) Map<String, Value>);

impl Input {
    pub(super) fn check(&self, parameters: &[&Parameter]) -> Result<()> {
        let names = || parameters.iter().map(|parameter| parameter.name);
        if let Some(unknown) = self.0.keys().find(|given| names().all(|name| name != *given)) {
            let unknown = clip(unknown, 80);
            let message = format!("this tool has no argument `{unknown}`");
            return Err(Failure::input(message, help_for("arguments", &unknown, names())));
        }
        parameters.iter().try_for_each(|parameter| parameter.check(self.get(parameter.name)))
    }

    fn get(&self, name: &str) -> &Value {
        self.0.get(name).unwrap_or(&Value::Null)
    }

    /// A string; `None` if it is empty.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        self.get(name).as_str().filter(|text| !text.is_empty())
    }

    pub(super) fn words(&self, name: &str) -> Vec<String> {
        self.get(name).as_array().into_iter().flatten().filter_map(Value::as_str).map(str::to_owned).collect()
    }

    pub(super) fn number(&self, name: &str) -> Option<u64> {
        whole_number(self.get(name))
    }

    pub(super) fn flag(&self, name: &str) -> bool {
        self.get(name) == true
    }

    /// A string that says a value, which `parse` reads.
    pub(super) fn parsed<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&str) -> std::result::Result<T, String>,
    ) -> Result<Option<T>> {
        let Some(text) = self.text(name) else { return Ok(None) };
        let message = |why| format!("`{name}` cannot be `{}`: {why}", clip(text, 80));
        parse(text).map(Some).map_err(|why| Failure::input(message(why), "correct the argument, or leave it out"))
    }

    /// Those of these arguments that were given, as options in the command that an answer shows.
    pub(super) fn options(&self, names: &[&str]) -> Vec<String> {
        let option = |name: &&str| {
            let option = format!("--{}", name.replace('_', "-"));
            match self.get(name) {
                Value::Bool(true) => Some(option),
                Value::Number(_) => self.number(name).map(|number| format!("{option}={number}")),
                _ => self.text(name).map(|text| format!("{option}={text}")),
            }
        };
        names.iter().filter_map(option).collect()
    }
}

/// Words as they follow a command in a shell.
pub(super) fn typed(words: &[String]) -> String {
    words.iter().map(|word| format!(" {}", quoted(word))).collect()
}
