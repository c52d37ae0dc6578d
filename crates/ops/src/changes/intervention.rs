//! One thing that the user or an experiment changes in a scenario.

use faultlab_core::engine::{Rate, Span};
use faultlab_scenario::Document;
use serde::Serialize;
use std::fmt;
use std::str::FromStr;
use toml::{Table, Value};

/// A setting with its new value. It is shown as `--set` takes it, so that the user can repeat every run.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Intervention {
    pub(crate) key: Key,
    pub(super) value: Value,
}

/// The tables on the way to a setting, and its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Key(pub(crate) Vec<String>);

impl Key {
    pub(crate) fn of(parts: &[&str]) -> Self {
        Self(Vec::new()).join(parts)
    }

    /// A setting of a service.
    pub(crate) fn service(name: &str, setting: &[&str]) -> Self {
        Self::of(&["config", "services", name]).join(setting)
    }

    pub(crate) fn join(&self, parts: &[&str]) -> Self {
        Self(self.parts().iter().chain(parts).map(ToString::to_string).collect())
    }

    pub(crate) fn parts(&self) -> Vec<&str> {
        self.0.iter().map(String::as_str).collect()
    }

    pub(crate) fn set(self, value: impl Serialize) -> Intervention {
        Intervention { key: self, value: Value::try_from(value).expect("a setting has a form in TOML") }
    }

    /// Takes the setting out of the file, as an empty text does in any change.
    pub(crate) fn remove(self) -> Intervention {
        self.set("")
    }
}

impl Intervention {
    pub(crate) fn duration(length: Span) -> Self {
        Key::of(&["duration"]).set(length)
    }

    pub(crate) fn seed(seed: u64) -> Self {
        // TOML has no greater numbers.
        Key::of(&["seed"]).set(seed & i64::MAX as u64)
    }

    pub(crate) fn rate(rate: Rate) -> Self {
        Key::of(&["workload", "pace", "rate"]).set(rate)
    }

    pub(crate) fn curve(points: &[(Span, Rate)]) -> Self {
        let points = points.iter().map(|(time, rate)| (time.to_string(), rate.to_string().into()));
        Key::of(&["workload", "curve"]).set(Table::from_iter(points))
    }

    /// Spreads the instances over so many places of a kind: `zone` or `machine`.
    pub(crate) fn places(kind: &str, count: usize) -> Self {
        Key::of(&["config", &format!("{kind}s")]).set(count)
    }

    /// These in place of the file's own.
    pub(crate) fn faults(faults: impl IntoIterator<Item = TimedFault>) -> Self {
        Key::of(&["fault"]).set(Vec::from_iter(faults))
    }

    /// As a line of a file, which `--set` takes too.
    pub(crate) fn line(&self) -> String {
        format!("{} = {}", self.key, self.value)
    }
}

/// An entry of `[[fault]]`.
#[derive(Serialize)]
pub(crate) struct TimedFault {
    pub(crate) at: Span,
    /// Without it, the fault lasts to the end of the run.
    #[serde(rename = "for")]
    pub(crate) lasts: Option<Span>,
    #[serde(flatten)]
    pub(crate) action: Action,
}

/// What a fault does. A `Value` selects nodes.
#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Action {
    Slow { who: Value, work: u32 },
    Errors { who: Value },
    Crash(Value),
    Partition([Value; 2]),
    Surge(u32),
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.0.iter().map(|part| Document::key(part).to_string())).join("."))
    }
}

impl fmt::Display for Intervention {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A shell would need quotes quoted again, so a text has them only if it could be read as another value.
        match self.value.as_str().filter(|text| text.parse::<Value>().is_err()) {
            Some(text) => write!(f, "{}={text}", self.key),
            None => write!(f, "{}={}", self.key, self.value),
        }
    }
}

/// What is no value of TOML is a text.
impl FromStr for Intervention {
    type Err = &'static str;

    fn from_str(change: &str) -> Result<Self, Self::Err> {
        let (key, value) = change.split_once('=').ok_or("there is no =")?;
        let key = Key(super::keys(key).ok_or("there is no name of a setting before the =")?);
        let parsed = toml::from_str::<Table>(&format!("it = {value}")).ok().and_then(|mut one| one.remove("it"));
        Ok(Self { key, value: parsed.unwrap_or_else(|| value.trim().into()) })
    }
}

/// Each as `--set` takes it.
pub(crate) fn as_arguments(changes: &[Intervention]) -> Vec<String> {
    changes.iter().map(ToString::to_string).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_written_forms_make_the_same_change() {
        let second = Span::from_secs(1);
        let crash = TimedFault { at: second, lasts: None, action: Action::Crash("a \"b\"".into()) };
        let surge = TimedFault { at: second, lasts: Some(second), action: Action::Surge(2) };
        for change in [
            Key::service("eu.shop", &["origin"]).set("12"),
            Key::of(&["expect", "success_rate"]).set(">= 99%"),
            Key::of(&["seed"]).remove(),
            Intervention::curve(&[(Span::from_millis(1_001), Rate::per_second(5))]),
            Intervention::faults([crash, surge]),
        ] {
            assert_eq!([change.to_string(), change.line()].map(|it| it.parse()), [Ok(change.clone()), Ok(change)]);
        }
    }
}
