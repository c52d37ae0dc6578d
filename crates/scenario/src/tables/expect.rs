//! What a scenario expects, as written in `[expect]`.

use super::select::Selector;
use faultlab_core::engine::{Share, Span, Time};
use faultlab_core::sim::Settle;
use faultlab_core::sim::fault::Targets;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;

/// A second phase at the end of the run: some servers are healed, all other faults stay, and the healed servers must
/// converge.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SettleTable {
    /// How long they have, counted back from the end of the run. Clients send no new requests in this time.
    pub within: Span,
    /// The servers that are healed: names, "majority", "all", ... Default "majority".
    #[serde(default = "majority")]
    pub core: Selector,
}

fn majority() -> Selector {
    Selector(Targets::Majority)
}

impl SettleTable {
    /// When the phase begins in a run of this length.
    pub(crate) fn at(&self, duration: Span) -> Span {
        Span::from_nanos(duration.as_nanos().saturating_sub(self.within.as_nanos()))
    }

    /// The phase as the simulator takes it.
    pub(crate) fn begin(&self, duration: Span) -> Settle {
        Settle { at: Time::ZERO + self.at(duration), core: self.core.0.clone() }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expect {
    /// Whether and how a core must converge at the end of the run.
    pub settle: Option<SettleTable>,
    /// How long after the last fault an operation must have completed.
    pub settles_within: Option<Span>,
    /// Properties that must break, all of them and no others: this scenario demonstrates how.
    pub violates: Vec<String>,
    pub ignores: Vec<String>,
    /// Bounds on counters, quantiles and shares, in the order of the file.
    pub bounds: Vec<(String, Bound)>,
}

/// A bound on a number: `"<= 4"`, `"0"`, `"> 90%"`, `"< 40ms"`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bound {
    relation: Relation,
    /// What is bounded, in its own unit.
    pub limit: Limit,
}

/// The number of a bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    Count(u64),
    Time(Span),
    Share(Share),
}

impl Limit {
    /// A count, nanoseconds, or parts per million.
    pub fn number(self) -> u64 {
        match self {
            Self::Count(count) => count,
            Self::Time(span) => span.as_nanos(),
            Self::Share(share) => share.as_ppm().into(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Relation {
    Less,
    AtMost,
    Equal,
    AtLeast,
    More,
}

impl Bound {
    /// Whether a number keeps this bound; the number is in the unit of [`Limit`]: a count, nanoseconds, or parts per million.
    pub fn allows(&self, number: u64) -> bool {
        self.range().is_some_and(|[least, most]| (least..=most).contains(&number))
    }

    /// The least and the most that it allows, unless that is nothing.
    fn range(&self) -> Option<[u64; 2]> {
        let limit = self.limit.number();
        Some(match self.relation {
            Relation::Less => [0, limit.checked_sub(1)?],
            Relation::AtMost => [0, limit],
            Relation::Equal => [limit, limit],
            Relation::AtLeast => [limit, u64::MAX],
            Relation::More => [limit.checked_add(1)?, u64::MAX],
        })
    }

    fn parse(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let relations = [
            ("<=", Relation::AtMost),
            (">=", Relation::AtLeast),
            ("==", Relation::Equal),
            ("<", Relation::Less),
            (">", Relation::More),
            ("=", Relation::Equal),
        ];
        let found = relations.iter().find_map(|(sign, relation)| Some((*relation, text.strip_prefix(sign)?)));
        let (relation, number) = found.unwrap_or((Relation::Equal, text));
        let number = number.trim();
        let limit = if let Ok(count) = number.parse() {
            Limit::Count(count)
        } else if number.ends_with('%') {
            Limit::Share(number.parse().map_err(|error: faultlab_core::engine::units::UnitError| error.to_string())?)
        } else if let Ok(span) = number.parse() {
            Limit::Time(span)
        } else {
            return Err(format!("`{text}` is no bound: expected such as \"<= 4\", \"< 40ms\", \">= 90%\" or a number"));
        };
        Ok(Self { relation, limit })
    }
}

/// As it is written: `<= 4`.
impl fmt::Display for Bound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = match self.relation {
            Relation::Less => "<",
            Relation::AtMost => "<=",
            Relation::Equal => "=",
            Relation::AtLeast => ">=",
            Relation::More => ">",
        };
        match self.limit {
            Limit::Count(count) => write!(f, "{sign} {count}"),
            Limit::Time(span) => write!(f, "{sign} {span}"),
            Limit::Share(share) => write!(f, "{sign} {share}"),
        }
    }
}

impl<'de> Deserialize<'de> for Bound {
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct BoundVisitor;

        impl Visitor<'_> for BoundVisitor {
            type Value = Bound;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a bound such as \"<= 4\", \"< 40ms\", \">= 90%\" or a number")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Bound, E> {
                Bound::parse(text).map_err(E::custom)
            }

            fn visit_i64<E: de::Error>(self, number: i64) -> Result<Bound, E> {
                Bound::parse(&number.to_string()).map_err(E::custom)
            }
        }

        deserializer.deserialize_any(BoundVisitor)
    }
}

impl Serialize for Bound {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl Serialize for Expect {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        if let Some(span) = &self.settles_within {
            map.serialize_entry("settles_within", span)?;
        }
        if let Some(settle) = &self.settle {
            map.serialize_entry("settle", settle)?;
        }
        for (name, list) in [("violates", &self.violates), ("ignores", &self.ignores)] {
            if !list.is_empty() {
                map.serialize_entry(name, list)?;
            }
        }
        for (name, bound) in &self.bounds {
            map.serialize_entry(name, bound)?;
        }
        map.end()
    }
}

impl<'de> Deserialize<'de> for Expect {
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct ExpectVisitor;

        impl<'de> Visitor<'de> for ExpectVisitor {
            type Value = Expect;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a table of expectations")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Expect, A::Error> {
                let mut expect = Expect::default();
                while let Some(key) = map.next_key::<String>()? {
                    match key.as_str() {
                        "settles_within" => expect.settles_within = Some(map.next_value()?),
                        "settle" => expect.settle = Some(map.next_value()?),
                        "violates" => expect.violates = map.next_value()?,
                        "ignores" => expect.ignores = map.next_value()?,
                        _ => expect.bounds.push((key, map.next_value()?)),
                    }
                }
                Ok(expect)
            }
        }

        deserializer.deserialize_map(ExpectVisitor)
    }
}

impl JsonSchema for Expect {
    fn schema_name() -> Cow<'static, str> {
        "Expect".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut span = generator.subschema_for::<Span>();
        span.insert("description".into(), "How long after the last fault an operation must have completed".into());
        let settle = generator.subschema_for::<SettleTable>();
        json_schema!({
            "description": "What must hold. A pattern's own properties always must, unless `violates` or `ignores` names them.",
            "type": "object",
            "properties": {
                "settles_within": span,
                "settle": settle,
                "violates": {
                    "description": "Properties that must break, all of them and no others: this scenario demonstrates how",
                    "type": "array", "items": { "type": "string" },
                },
                "ignores": { "description": "Properties that are not judged", "type": "array", "items": { "type": "string" } },
            },
            "additionalProperties": {
                "description": "A bound on a counter, a latency quantile, the success rate or the availability",
                "anyOf": [{ "type": "integer", "minimum": 0 }, { "type": "string", "examples": ["<= 4", "< 40ms", ">= 90%"] }],
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bounds_mean_what_they_say() {
        let allows = |text, number| Bound::parse(text).unwrap().allows(number);
        assert!(allows("<= 4", 4) && !allows("< 4", 4) && allows("4", 4) && !allows("> 4", 4) && allows(">=4", 5));
        assert!(allows("< 40ms", 39_999_999) && !allows("< 40ms", 40_000_000));
        assert!(allows(">= 90%", 900_000));
        assert!(Bound::parse("about 4").is_err());
    }
}
