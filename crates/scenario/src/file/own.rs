//! A scenario without the settings of its pattern.
//!
//! The code for scenario files is compiled once for all patterns. So it reads `[config]` and `[workload]` as tables whose content it
//! skips; the pattern reads them by itself.

use super::Scenario;
use crate::tables::check::CheckTable;
use crate::tables::schedule::ScheduleTable;
use crate::tables::story::StoryTable;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use std::borrow::Cow;
use std::fmt;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

/// A scenario without the settings of its pattern.
#[derive(Clone, Debug)]
pub(crate) struct Common {
    pub(crate) base: Base,
    pub(crate) check: Option<CheckTable>,
    pub(crate) schedule: Option<ScheduleTable>,
    /// It is true of this very run, so plans and documents leave it out.
    pub(crate) story: Option<StoryTable>,
    /// The settings that stand in the text, each as its table and its key. Some may have their default value.
    pub(crate) written: Arc<[(String, String)]>,
    /// Whether a test in Rust has kept it. It may then name properties that exist only in that test.
    pub(crate) is_regression: bool,
}

/// How the first comment of a regression begins. Stored files have no other sign of their origin.
pub const FOUND_BY_TEST: &str = "Found by the test ";

impl Common {
    /// Whether the text has this setting.
    pub(crate) fn writes(&self, table: &str, key: &str) -> bool {
        self.written.iter().any(|written| written.0 == table && written.1 == key)
    }
}

/// The tables that [`Scenario`] has. That type is closed, so newer tables lie beside it.
pub(crate) type Base = Scenario<OwnTable, OwnTable>;

impl Deref for Common {
    type Target = Base;

    fn deref(&self) -> &Base {
        &self.base
    }
}

impl DerefMut for Common {
    fn deref_mut(&mut self) -> &mut Base {
        &mut self.base
    }
}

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
