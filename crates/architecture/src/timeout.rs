//! A length of time that may be "none", which stands for [`Span::MAX`].

use faultlab_core::engine::Span;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;

const NONE: &str = "none";

/// Such a time as a file has it.
pub struct Written(Span);

impl Serialize for Written {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0 == Span::MAX { serializer.serialize_str(NONE) } else { self.0.serialize(serializer) }
    }
}

impl<'de> Deserialize<'de> for Written {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self(Span::ZERO))
    }
}

/// All but "none" is left to [`Span`], which knows the cures for the usual mistakes.
impl Visitor<'_> for Written {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a length of time such as \"150ms\", or \"none\"")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self, E> {
        if text == NONE {
            Ok(Self(Span::MAX))
        } else {
            Span::deserialize(de::value::StrDeserializer::new(text)).map(Self)
        }
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Self, E> {
        Span::deserialize(de::value::I64Deserializer::new(number)).map(Self)
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Self, E> {
        Span::deserialize(de::value::F64Deserializer::new(number)).map(Self)
    }
}

impl JsonSchema for Written {
    fn schema_name() -> Cow<'static, str> {
        "DurationOrNone".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({ "anyOf": [generator.subschema_for::<Span>(), { "type": "string", "const": NONE }] })
    }
}

pub fn serialize<S: Serializer>(time: &Span, serializer: S) -> Result<S::Ok, S::Error> {
    Written(*time).serialize(serializer)
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Span, D::Error> {
    Written::deserialize(deserializer).map(|written| written.0)
}

/// The same for a setting that may be left out.
pub mod optional {
    use super::{Deserialize, Deserializer, Serialize, Serializer, Span, Written};

    pub fn serialize<S: Serializer>(time: &Option<Span>, serializer: S) -> Result<S::Ok, S::Error> {
        time.map(Written).serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Span>, D::Error> {
        Ok(Option::<Written>::deserialize(from)?.map(|written| written.0))
    }
}
