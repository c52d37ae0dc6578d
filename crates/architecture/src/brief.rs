//! Settings that have a short form: `breaker = 5` for `breaker = { failures = 5 }`.

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

/// A table of settings of which one is enough most of the time.
pub trait Short: Sized {
    /// Both forms, for error messages.
    const EXPECTS: &'static str;

    /// Reads the short form.
    fn read(text: &str) -> Result<Self, String>;

    /// The short form; `None` if it does not say everything.
    fn write(&self) -> Option<String>;
}

/// A setting that is written in either form.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Brief<T>(pub T);

struct Either<T>(PhantomData<T>);

impl<'de, T: Short + Deserialize<'de>> Visitor<'de> for Either<T> {
    type Value = Brief<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(T::EXPECTS)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Brief<T>, E> {
        T::read(text).map(Brief).map_err(E::custom)
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Brief<T>, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Brief<T>, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Brief<T>, A::Error> {
        T::deserialize(MapAccessDeserializer::new(map)).map(Brief)
    }
}

impl<'de, T: Short + Deserialize<'de>> Deserialize<'de> for Brief<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Either(PhantomData))
    }
}

impl<T: Short + Serialize> Serialize for Brief<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.write() {
            None => self.0.serialize(serializer),
            Some(text) => write_short(&text, serializer),
        }
    }
}

impl<T: JsonSchema> JsonSchema for Brief<T> {
    fn schema_name() -> Cow<'static, str> {
        format!("Brief{}", T::schema_name()).into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let long = generator.subschema_for::<T>();
        json_schema!({ "anyOf": [{ "type": ["string", "number"] }, long] })
    }
}

/// Makes a table of settings whose first one is its short form.
#[macro_export]
macro_rules! brief_settings {
    (
        $(#[$about:meta])+
        pub struct $name:ident, as in $example:literal {
            $(#[$first_doc:meta])+ $first:ident: $first_kind:ty = $first_default:expr;
            $($(#[$doc:meta])+ $field:ident: $kind:ty = $default:expr;)*
        }
    ) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
        $(#[$about])+
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            $(#[$first_doc])+ pub $first: $first_kind,
            $($(#[$doc])+ pub $field: $kind,)*
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $first: $first_default, $($field: $default,)* }
            }
        }

        $crate::short_form! { $name, $first: $first_kind, as in $example }
    };
}

/// Lets one setting of a table stand for the whole.
#[macro_export]
macro_rules! short_form {
    ($name:ident, $first:ident: $first_kind:ty, as in $example:literal) => {
        impl $crate::brief::Short for $name {
            const EXPECTS: &'static str = $example;

            fn read(text: &str) -> Result<Self, String> {
                let wrong = |_| format!("`{text}` is neither of its forms: write {}", Self::EXPECTS);
                let $first = text.parse::<$first_kind>().map_err(wrong)?;
                Ok(Self { $first, ..Self::default() })
            }

            fn write(&self) -> Option<String> {
                (*self == Self { $first: self.$first, ..Self::default() }).then(|| self.$first.to_string())
            }
        }
    };
}

/// Lets a value that has `FromStr` and `Display` be written as a number or as a text.
#[macro_export]
macro_rules! number_or_text {
    ($name:ident, as in $example:literal) => {
        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let text = deserializer.deserialize_any($crate::brief::Text($example))?;
                text.parse().map_err(serde::de::Error::custom)
            }
        }

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                $crate::brief::write_short(&self.to_string(), serializer)
            }
        }

        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!({ "type": ["string", "number"] })
            }
        }
    };
}
pub use crate::{brief_settings, number_or_text, short_form};

/// Reads a number or a text as a text. It holds examples for error messages.
pub struct Text(pub &'static str);

impl Visitor<'_> for Text {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<String, E> {
        Ok(text.to_owned())
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<String, E> {
        Ok(number.to_string())
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<String, E> {
        Ok(number.to_string())
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<String, E> {
        Ok(number.to_string())
    }
}

/// Writes a text, without quotes if it is a whole number.
pub fn write_short<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    match text.parse::<u32>() {
        Ok(number) => serializer.serialize_u32(number),
        Err(_) => serializer.serialize_str(text),
    }
}
