//! JSON as tracing tools write it: loosely.
//!
//! A number may be a text, a value may be wrapped in an object that names its type, and one object may stand where a list belongs. [`Word`]
//! and [`Many`] read all of these. They borrow from the text where they can, because a file may have millions of values, of which few matter.

use super::Refusal;
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

/// Reads all documents of a text: exporters write one in a file, or one in a line.
pub(super) fn each<'t, T: Deserialize<'t>>(text: &'t str, mut take: impl FnMut(T)) -> Result<(), Refusal> {
    for document in serde_json::Deserializer::from_str(text).into_iter::<T>() {
        take(document.map_err(|error| refusal(&error))?);
    }
    Ok(())
}

fn refusal(error: &serde_json::Error) -> Refusal {
    if error.is_eof() {
        return Refusal::at(error.line(), "the text ends too early", "the file may have been cut off; export it again");
    }
    let said = error.to_string();
    let said = said.split(" at line ").next().unwrap_or_default();
    // The value that was found in place of the expected one may be a secret.
    let said = said.rfind(", expected ").map_or(said, |comma| &said[comma + 2..]);
    Refusal::at(
        error.line(),
        format!("this cannot be read as JSON: {said}"),
        "export the file again, or correct this line",
    )
}

/// A text, a number or a switch, as a text. OTLP wraps its values: `{"stringValue": "x"}` is `x`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Word<'t>(Cow<'t, str>);

impl Word<'_> {
    /// The whole number that it is; zero if it is none.
    pub(super) fn number(&self) -> u64 {
        self.0.parse().unwrap_or_else(|_| self.0.parse::<f64>().map_or(0, |number| number as u64))
    }
}

impl<'t> From<&'t str> for Word<'t> {
    fn from(text: &'t str) -> Self {
        Self(text.into())
    }
}

impl std::ops::Deref for Word<'_> {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

struct WordVisitor;

impl<'de> Visitor<'de> for WordVisitor {
    type Value = Word<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a text or a number")
    }

    fn visit_borrowed_str<E: de::Error>(self, text: &'de str) -> Result<Self::Value, E> {
        Ok(Word(Cow::Borrowed(text)))
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self::Value, E> {
        Ok(Word(Cow::Owned(text.to_owned())))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Self::Value, E> {
        Ok(Word(Cow::Owned(number.to_string())))
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Self::Value, E> {
        Ok(Word(Cow::Owned(number.to_string())))
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Self::Value, E> {
        Ok(Word(Cow::Owned(number.to_string())))
    }

    fn visit_bool<E: de::Error>(self, switch: bool) -> Result<Self::Value, E> {
        Ok(Word(Cow::Borrowed(if switch { "true" } else { "false" })))
    }

    fn visit_unit<E: de::Error>(self) -> Result<Self::Value, E> {
        Ok(Word::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
        while list.next_element::<IgnoredAny>()?.is_some() {}
        Ok(Word::default())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let first = map.next_entry::<IgnoredAny, Word<'de>>()?;
        while map.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
        Ok(first.map(|(_, value)| value).unwrap_or_default())
    }
}

impl<'de: 't, 't> Deserialize<'de> for Word<'t> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(WordVisitor)
    }
}

/// For an object that may be `null`.
pub(super) fn or_default<'de, D: Deserializer<'de>, T: Default + Deserialize<'de>>(from: D) -> Result<T, D::Error> {
    Option::<T>::deserialize(from).map(Option::unwrap_or_default)
}

/// Objects in a list, in lists of lists, or one alone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Many<T>(pub(super) Vec<T>);

impl<T> Default for Many<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

struct ManyVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ManyVisitor<T> {
    type Value = Many<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object or a list of objects")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Self::Value, E> {
        Ok(Many::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
        let mut all = Vec::new();
        while let Some(Many(more)) = list.next_element::<Many<T>>()? {
            all.extend(more);
        }
        Ok(Many(all))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Self::Value, A::Error> {
        T::deserialize(MapAccessDeserializer::new(map)).map(|one| Many(vec![one]))
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Many<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ManyVisitor(PhantomData))
    }
}
