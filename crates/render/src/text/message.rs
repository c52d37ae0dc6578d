//! A text that keeps its template, so that it can be translated after it was put together.

use super::dictionary::filled;
use std::borrow::Cow;
use std::fmt;

/// A template with `{0}`, `{1}` and so on, and the values for these. It is shown and serialised in English.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    pub(super) template: Cow<'static, str>,
    pub(super) values: Vec<Message>,
}

impl Message {
    pub fn new(template: &'static str, values: impl IntoIterator<Item = Self>) -> Self {
        Self { template: template.into(), values: values.into_iter().collect() }
    }

    /// A number or a word.
    pub fn value(value: impl ToString) -> Self {
        Self { template: value.to_string().into(), values: Vec::new() }
    }

    /// The text with each template, also those of its values, as `translate` gives it.
    pub(super) fn text(&self, translate: &dyn Fn(&Self) -> Option<String>) -> String {
        let values: Vec<String> = self.values.iter().map(|value| value.text(translate)).collect();
        filled(translate(self).as_deref().unwrap_or(&self.template), |number| values.get(number).map(String::as_str))
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&|_| None))
    }
}

impl serde::Serialize for Message {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}
