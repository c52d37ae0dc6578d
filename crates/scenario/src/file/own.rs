//! A pattern's own tables, as the rest of a scenario sees them.
//!
//! The code for scenario files is compiled once for all patterns. So it reads `[config]` and `[workload]` as tables whose content it
//! skips; the pattern reads them by itself.

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use std::borrow::Cow;
use std::fmt;

/// `[config]` or `[workload]`, which the pattern reads by itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct OwnTable {}

impl<'de> Deserialize<'de> for OwnTable {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct AnyTable;

        impl<'de> Visitor<'de> for AnyTable {
            type Value = OwnTable;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a table")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<OwnTable, A::Error> {
                while map.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
                Ok(OwnTable {})
            }
        }

        deserializer.deserialize_map(AnyTable)
    }
}

impl JsonSchema for OwnTable {
    fn schema_name() -> Cow<'static, str> {
        "OwnTable".into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "object" })
    }
}
