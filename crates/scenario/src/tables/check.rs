//! `[check]`: the bounds within which `faultlab check` tries every order.

use super::select::Selector;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

/// The bounds within which `faultlab check` tries every order of events. Runs and sweeps do not read them.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct CheckTable {
    /// How many operations the clients get, in turn. Default: every `[[operation]]`, or else one of the workload.
    pub(crate) operations: Option<u8>,
    /// How often timers fire in a run, all together, besides those in `timer`.
    pub(crate) timers: Most,
    /// How often the timers fire whose node and name contain a text: { election = 2, "n1 heartbeat" = 1 }.
    pub(crate) timer: BTreeMap<String, Most>,
    /// How often a node crashes and restarts in a run.
    pub(crate) crashes: u8,
    /// The nodes that may crash. Default: all servers.
    pub(crate) may_crash: Option<Selector>,
    /// How many messages are in flight from one node to another. When one more is sent, the oldest is lost.
    pub(crate) messages: Most,
    /// Whether a message can arrive after the next timer of any node has fired. If not, it is lost then: there are far fewer states.
    pub(crate) late_messages: bool,
    /// How often a message arrives once more in a run.
    pub(crate) duplicates: Most,
    /// How many messages are lost on links that keep their order, or with `liveness`. Otherwise any number is lost.
    pub(crate) losses: u8,
    /// The highest values of gauges of the pattern: { term = 2 }.
    pub(crate) at_most: BTreeMap<String, u64>,
    /// How many values of a random choice are tried. If it has more, they are spread evenly from the first to the last.
    #[schemars(range(min = 2))]
    pub(crate) choices: u16,
    /// Whether clocks advance when a timer fires.
    pub(crate) clocks: Clocks,
    /// When a write becomes durable, unless its node crashes. Default: `at-once`, and `any-time` for disks without a barrier.
    pub(crate) syncs: Option<When>,
    /// When a client begins its next operation.
    pub(crate) requests: When,
    /// Servers that all nodes and properties treat alike. States that differ only in which is which count as one.
    pub(crate) alike: Option<Selector>,
    /// Whether to look for fair runs in which a node waits for ever.
    pub(crate) liveness: bool,
}

impl Default for CheckTable {
    fn default() -> Self {
        Self {
            operations: None,
            timers: Most(Some(1)),
            timer: BTreeMap::new(),
            crashes: 0,
            may_crash: None,
            messages: Most(None),
            duplicates: Most(Some(0)),
            losses: 0,
            late_messages: true,
            at_most: BTreeMap::new(),
            choices: 8,
            clocks: Clocks::Running,
            syncs: None,
            requests: When::AnyTime,
            alike: None,
            liveness: false,
        }
    }
}

/// Whether clocks advance in a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Clocks {
    /// A timer that fires moves the time to the moment at which it is due, unless that has passed.
    Running,
    /// Timers fire, but every clock shows the same time for ever. For nodes that decide nothing by the clock: there are far fewer states.
    Stopped,
}

/// When something happens in a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum When {
    /// In the step that makes it possible.
    AtOnce,
    /// In a step of its own, in every order with the others.
    AnyTime,
}

/// A small number, or `"any"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Most(pub(crate) Option<u8>);

impl Visitor<'_> for Most {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number from 0 to 255, or \"any\"")
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Self, E> {
        u8::try_from(number)
            .map(|most| Self(Some(most)))
            .map_err(|_| E::invalid_value(Unexpected::Signed(number), &self))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Self, E> {
        self.visit_i64(number.try_into().unwrap_or(i64::MAX))
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self, E> {
        if text == "any" { Ok(Self(None)) } else { Err(E::invalid_value(Unexpected::Str(text), &self)) }
    }
}

impl<'de> Deserialize<'de> for Most {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self(None))
    }
}

impl Serialize for Most {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Some(most) => serializer.serialize_u8(most),
            None => serializer.serialize_str("any"),
        }
    }
}

impl JsonSchema for Most {
    fn schema_name() -> Cow<'static, str> {
        "Most".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "description": "a small number, or \"any\"",
            "anyOf": [{ "type": "integer", "minimum": 0, "maximum": 255 }, { "const": "any" }],
        })
    }
}
