//! Values for the settings of a pattern, drawn from its JSON Schema.
//!
//! The schema gives the type, the range and the default of each setting. Most ranges end at numbers that no run could handle, so values are
//! drawn around the default: from a tenth of it to ten times as much.

use super::file::value;
use super::schema::{Schema, choices, is_required, properties};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use serde_json::Value as Json;
use toml::{Table, Value};

/// Factors by which a value differs from its default, in tenths.
const FACTORS: [u64; 7] = [1, 3, 5, 20, 20, 40, 100];

/// Loads that change with time, as a table and as the text of a CSV file.
const CURVES: &[&str] =
    &["{ 0s = '5/s', 2s = '60/s' }", "{ 1s = '40/s', 3s = '0/s', 8s = '20/s' }", r#""time,rate\n0,10\n2,50\n5,20\n""#];

impl Schema {
    /// A value for a setting; `None` if its schema does not say enough, as for a name.
    pub(super) fn draw(&self, setting: &Json, rng: &mut Stream) -> Option<Value> {
        self.draw_near(setting, &setting["default"], rng)
    }

    fn draw_near(&self, schema: &Json, default: &Json, rng: &mut Stream) -> Option<Value> {
        let (name, schema) = self.resolve(schema);
        match name {
            "Duration" => return Some(lengths(default, rng).max.to_string().into()),
            "DurationRange" | "Latency" => return Some(lengths(default, rng).to_string().into()),
            "Share" => return Some(rng.one_of(&["1%", "5%", "10%", "25%", "50%"]).into()),
            "Rate" => return Some(rng.one_of(&["2/s", "20/s", "100/s", "500/s"]).into()),
            "Size" => return Some(rng.one_of(&["1kB", "100kB", "10MB"]).into()),
            "Bandwidth" => return Some(rng.one_of(&["100kB/s", "10MB/s"]).into()),
            "Cores" => return Some(rng.one_of(&[1, 2, 8]).into()),
            "Amount" => return Some(value(rng.one_of(&["1", "2", "'50%'"]))),
            "BreakerWindow" => return Some(rng.one_of(&["1s", "10s"]).into()),
            "When" => return Some(rng.one_of(&["errors > 5%", "errors > 50%"]).into()),
            "Pace" => return Some(pace(default, rng)),
            "Curve" => return Some(value(rng.one_of(CURVES))),
            _ => {}
        }
        if choices(schema).next().is_some() {
            // A table that may also be written as one text is drawn as the table.
            let forms = choices(schema).filter(|choice| choice["type"] != "null" && !choice["type"].is_array());
            return self.draw_near(pick(&forms.collect::<Vec<_>>(), rng)?, default, rng);
        }
        if let Some(words) = schema["enum"].as_array() {
            return Value::try_from(pick(words, rng)?).ok();
        }
        if !schema["const"].is_null() {
            return Value::try_from(&schema["const"]).ok();
        }
        match schema["type"].as_str().or(schema["type"][0].as_str())? {
            "boolean" => Some(default.as_bool().map_or(rng.below(2) == 0, |default| !default).into()),
            "integer" => Some(number(schema, default, rng).into()),
            "number" => {
                let default = default.as_f64().filter(|default| *default != 0.0).unwrap_or(0.1);
                Some((default * rng.one_of(&FACTORS) as f64 / 10.0).into())
            }
            "array" => {
                (0..=rng.below(2)).map(|_| self.draw(&schema["items"], rng)).collect::<Option<_>>().map(Value::Array)
            }
            // Such as endpoints and runbooks, whose names the file chooses.
            "object" if schema["additionalProperties"].is_object() => {
                let entry = self.draw(&schema["additionalProperties"], rng)?;
                Some(Table::from_iter([("shop".to_owned(), entry)]).into())
            }
            "object" => Some(self.table(schema, rng).into()),
            _ => None,
        }
    }

    /// A table with its required settings and a few others.
    fn table(&self, schema: &Json, rng: &mut Stream) -> Table {
        let count = properties(schema).count() as u64;
        let mut table = Table::new();
        for (name, setting) in properties(schema) {
            if is_required(schema, name) || rng.below(count + 2) < 3 {
                table.extend(self.draw_setting(name, setting, rng).map(|value| (name.clone(), value)));
            }
        }
        table
    }

    /// A value for the setting with this key, also if it names something else in the file.
    pub(super) fn draw_setting(&self, key: &str, setting: &Json, rng: &mut Stream) -> Option<Value> {
        match key {
            "one_of" => Some(value(rng.one_of(&["{ cart = 1 }", "{ cart = 9, database = 1 }"]))),
            "calls" if setting["type"] == "array" || setting["type"][0] == "array" => Some(value("['cart']")),
            // Raft's changes of members name servers.
            "to" | "add" | "add_learner" | "remove" if self.resolve(setting).1["minimum"].is_null() => {
                Some(format!("n{}", 1 + rng.below(7)).into())
            }
            "members" if setting["items"]["type"] == "string" => Some(value("['n1', 'n2', 'n4']")),
            "reads" if setting["items"]["type"] == "string" => Some(value("['shop']")),
            "owner" => Some(rng.one_of(&["shop", "scale"]).into()),
            "unconfirmed" => Some(value("['shop']")),
            "origin" => Some("Deployment/shop".into()),
            _ => self.draw(setting, rng),
        }
    }

    /// A few settings of the table with this name among the definitions.
    pub(super) fn some_of(&self, definition: &str, rng: &mut Stream) -> Table {
        self.table(&self.0["definitions"][definition], rng)
    }
}

fn pick<'c, T>(choices: &'c [T], rng: &mut Stream) -> Option<&'c T> {
    choices.get(rng.below(choices.len().max(1) as u64) as usize)
}

/// Lengths of time around a default. A setting that is off by default gets any length.
fn lengths(default: &Json, rng: &mut Stream) -> SpanRange {
    let default = default.as_str().and_then(|text| text.parse::<SpanRange>().ok());
    let Some(SpanRange { min, max }) = default.filter(|range| !range.max.is_zero()) else {
        return Span::from_millis(rng.one_of(&[1, 10, 100, 500, 2_000, 5_000])).into();
    };
    let tenths = rng.one_of(&FACTORS);
    SpanRange::new(min.times(tenths) / 10, max.times(tenths) / 10)
}

/// A number around a default, within its range. Small numbers count nodes, and stay small.
fn number(schema: &Json, default: &Json, rng: &mut Stream) -> i64 {
    let drawn = match default.as_u64().unwrap_or(0) {
        small @ 0..=10 => rng.below(2 * small.max(2) + 2),
        large => large * rng.one_of(&FACTORS) / 10,
    };
    let least = schema["minimum"].as_u64().unwrap_or(0);
    drawn.clamp(least, schema["maximum"].as_u64().unwrap_or(u64::MAX)) as i64
}

/// A closed loop or an open one.
fn pace(default: &Json, rng: &mut Stream) -> Value {
    let mut pace = Table::new();
    if rng.below(2) == 0 {
        pace.insert("think".into(), lengths(&default["think"], rng).to_string().into());
    } else {
        pace.insert("rate".into(), rng.one_of(&["1/s", "10/s", "20/s", "100/s", "300/s"]).into());
        pace.insert("arrivals".into(), rng.one_of(&["poisson", "constant"]).into());
    }
    pace.into()
}
