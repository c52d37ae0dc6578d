//! How long something takes, as written in a file.

use super::tail;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{Span, SpanRange};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;

/// A distribution for lengths of time as written: a length, a range, an exponential distribution by its mean, or a long tail by its median and its 99th
/// percentile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Latency {
    distribution: Distribution,
    written: Written,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Written {
    Range(SpanRange),
    Exponential(Exponential),
    LongTail(LongTail),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct Exponential {
    mean: Span,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct LongTail {
    median: Span,
    p99: Span,
}

/// A distribution as a table: by its mean, or by its median and its p99.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Numbers {
    mean: Option<Span>,
    median: Option<Span>,
    p99: Option<Span>,
}

impl Latency {
    /// The exponential distribution with this mean: most lengths are short, and some are several times the mean. Service times and the gaps
    /// between independent requests are often assumed to follow it.
    pub fn exponential(mean: Span) -> Self {
        Self { distribution: Distribution::memoryless(mean), written: Written::Exponential(Exponential { mean }) }
    }

    /// The distribution from which lengths are drawn.
    pub fn distribution(&self) -> &Distribution {
        &self.distribution
    }
}

impl From<SpanRange> for Latency {
    fn from(range: SpanRange) -> Self {
        Self { distribution: range.into(), written: Written::Range(range) }
    }
}

impl Serialize for Latency {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.written {
            Written::Range(range) => range.serialize(serializer),
            Written::Exponential(exponential) => exponential.serialize(serializer),
            Written::LongTail(tail) => tail.serialize(serializer),
        }
    }
}

struct LatencyVisitor;

impl<'de> Visitor<'de> for LatencyVisitor {
    type Value = Latency;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a length of time, a range such as \"1ms..8ms\", { mean = \"8ms\" }, or { median = \"2ms\", p99 = \"40ms\" }")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Latency, E> {
        text.parse::<SpanRange>().map(Latency::from).map_err(E::custom)
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Latency, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Latency, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Latency, A::Error> {
        let Numbers { mean, median, p99 } = Numbers::deserialize(MapAccessDeserializer::new(map))?;
        match mean {
            Some(_) if median.is_some() || p99.is_some() => {
                return Err(de::Error::custom(
                    "`mean` stands alone: the distribution is exponential, which fixes the median and the p99",
                ));
            }
            Some(Span::ZERO) => return Err(de::Error::custom("a mean of 0s makes every length 0s: write \"0s\"")),
            Some(mean) => return Ok(Latency::exponential(mean)),
            None => {}
        }
        let median = median.ok_or_else(|| de::Error::missing_field("median"))?;
        let p99 = p99.ok_or_else(|| de::Error::missing_field("p99"))?;
        let tail = LongTail { median, p99 };
        if median.is_zero() || p99 < median {
            let text = format!("a long tail needs 0 < median <= p99, but the median is {median} and the p99 {p99}");
            return Err(de::Error::custom(text));
        }
        Ok(Latency { distribution: tail::log_normal(median, p99), written: Written::LongTail(tail) })
    }
}

impl<'de> Deserialize<'de> for Latency {
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(LatencyVisitor)
    }
}

impl JsonSchema for Latency {
    fn schema_name() -> Cow<'static, str> {
        "Latency".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let range = generator.subschema_for::<SpanRange>();
        let span = generator.subschema_for::<Span>();
        json_schema!({
            "description": "How long something takes: a length, a range, an exponential distribution by its mean, or a long tail by its median and 99th percentile",
            "anyOf": [
                range,
                {
                    "type": "object",
                    "required": ["mean"],
                    "properties": { "mean": span },
                    "additionalProperties": false,
                },
                {
                    "type": "object",
                    "required": ["median", "p99"],
                    "properties": { "median": span, "p99": span },
                    "additionalProperties": false,
                },
            ],
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, PartialEq, Deserialize, Serialize)]
    struct File {
        time: Latency,
    }

    fn read(time: &str) -> Result<File, String> {
        toml::from_str(&format!("time = {time}")).map_err(|error: toml::de::Error| error.message().to_owned())
    }

    #[test]
    fn a_distribution_is_written_as_it_was_read() {
        for time in ["\"5ms\"", "\"1ms..8ms\"", "{ mean = \"8ms\" }", "{ median = \"2ms\", p99 = \"40ms\" }"] {
            let file = read(time).unwrap();
            assert_eq!(toml::from_str::<File>(&toml::to_string(&file).unwrap()).unwrap(), file, "{time}");
        }
        assert_eq!(read("{ mean = \"8ms\" }").unwrap().time, Latency::exponential(Span::from_millis(8)));
    }

    #[test]
    fn a_table_that_is_no_distribution_is_refused_with_a_way_out() {
        let said = |time: &str| read(time).unwrap_err();
        assert_eq!(said("{ mean = \"0s\" }"), "a mean of 0s makes every length 0s: write \"0s\"");
        assert!(said("{ mean = \"5ms\", p99 = \"9ms\" }").starts_with("`mean` stands alone"));
        assert_eq!(said("{ median = \"5ms\" }"), "missing field `p99`");
        assert!(said("{ median = \"5ms\", p99 = \"1ms\" }").starts_with("a long tail needs"));
    }
}
