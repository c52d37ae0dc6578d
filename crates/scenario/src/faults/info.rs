//! What there is to say about every fault, from the types that read it.

use super::nemesis::{Kind, NemesisTable};
use super::table::FaultTable;
use crate::tables::order::{OrderTable, Rule};
use crate::tables::select::Selector;
use faultlab_core::engine::ordered::OrderedMap;
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde::Serialize;
use serde_json::Value;

/// A fault as `faultlab explain` shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FaultInfo {
    /// Its key in a `[[fault]]`.
    pub name: String,
    pub about: String,
    /// What is written there, if it is no table of settings.
    pub written: String,
    /// What its table may hold; empty if it is no table.
    pub settings: Vec<FaultSetting>,
    /// What may stand beside it, for this fault only.
    pub beside: Vec<FaultSetting>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FaultSetting {
    pub name: String,
    /// What is written there, with its unit and its range.
    pub written: String,
    /// Whether it may not be left out.
    pub required: bool,
    /// What it does, and what holds if it is left out.
    pub about: String,
}

/// Every fault that a scenario can have, by name.
pub fn faults() -> Vec<FaultInfo> {
    let schema = Root::new();
    let fault = |(name, property): (&String, &Value)| {
        let table = schema.target(property).filter(|target| target.get("properties").is_some());
        FaultInfo {
            name: name.clone(),
            about: about(property),
            written: if table.is_some() { String::new() } else { schema.written(property) },
            settings: table.map(|table| schema.settings(table)).unwrap_or_default(),
            beside: schema.settings_where(|_, property| owner(property).as_ref() == Some(name)),
        }
    };
    let is_fault = |name: &str, property: &Value| !TIMETABLE.contains(&name) && owner(property).is_none();
    let all = pairs(&schema.0).into_iter();
    all.filter(|(name, property)| is_fault(name, property)).map(fault).collect()
}

/// When a fault begins, ends and begins again: what every `[[fault]]` may say.
pub fn timetable() -> Vec<FaultSetting> {
    Root::new().settings_where(|name, _| TIMETABLE.contains(&name))
}

/// What `[nemesis]` may say, and its kinds with what each does.
pub fn nemesis() -> (Vec<FaultSetting>, Vec<(String, String)>) {
    section::<NemesisTable, Kind>()
}

/// What the `order` of `[network]` may say, and its rules with what each does.
pub fn order() -> (Vec<FaultSetting>, Vec<(String, String)>) {
    section::<OrderTable, Rule>()
}

/// The settings of a table, and what its one choice may be.
fn section<T: JsonSchema, K: JsonSchema>() -> (Vec<FaultSetting>, Vec<(String, String)>) {
    let schema = Root::of::<T>();
    let kinds = Root::of::<K>().0;
    let choices = kinds.get("oneOf").and_then(Value::as_array).into_iter().flatten();
    let kind = |choice: &Value| {
        let name = choice.get("const").or_else(|| choice.get("enum")?.get(0))?.as_str()?;
        Some((name.to_owned(), about(choice)))
    };
    (schema.settings(&schema.0), choices.filter_map(kind).collect())
}

const TIMETABLE: [&str; 5] = ["at", "for", "every", "until", "upon"];

/// How a file names the targets of a fault: what [`FaultSetting::written`] calls `whom`.
pub fn whom() -> String {
    let schema = SchemaSettings::draft07().into_generator().into_root_schema_for::<Selector>();
    about(&schema.to_value())
}

/// The fault that a setting belongs to, if it says so: "With `crash`: ...".
fn owner(property: &Value) -> Option<String> {
    let about = about(property);
    about.strip_prefix("With `")?.split_once('`').map(|(owner, _)| owner.to_string())
}

fn about(value: &Value) -> String {
    value.get("description").and_then(Value::as_str).unwrap_or("").replace('\n', " ")
}

fn pairs(table: &Value) -> Vec<(&String, &Value)> {
    table.get("properties").and_then(Value::as_object).into_iter().flatten().collect()
}

/// The schema of a table.
struct Root(Value);

impl Root {
    fn new() -> Self {
        Self::of::<FaultTable>()
    }

    fn of<T: JsonSchema>() -> Self {
        Self(SchemaSettings::draft07().into_generator().into_root_schema_for::<T>().to_value())
    }

    /// The name of the type that a property refers to.
    fn reference(property: &Value) -> Option<&str> {
        let choices = ["anyOf", "allOf"].iter().filter_map(|key| property.get(key)?.as_array()).flatten();
        let mut references = std::iter::once(property).chain(choices).filter_map(|value| value.get("$ref")?.as_str());
        references.next()?.strip_prefix("#/definitions/")
    }

    /// The type that a property refers to.
    fn target(&self, property: &Value) -> Option<&Value> {
        self.0.get("definitions")?.get(Self::reference(property)?)
    }

    fn settings(&self, table: &Value) -> Vec<FaultSetting> {
        let required = table.get("required").and_then(Value::as_array);
        let setting = |(name, property): (&String, &Value)| FaultSetting {
            name: name.clone(),
            written: self.written(property),
            required: required.is_some_and(|names| names.iter().any(|required| required == name)),
            about: about(property),
        };
        pairs(table).into_iter().map(setting).collect()
    }

    fn settings_where(&self, wanted: impl Fn(&str, &Value) -> bool) -> Vec<FaultSetting> {
        let mut settings = self.settings(&self.0);
        let properties: OrderedMap<_, _> = pairs(&self.0).into_iter().collect();
        settings.retain(|setting| wanted(&setting.name, properties[&setting.name]));
        settings
    }

    /// What is written in a property's place.
    fn written(&self, property: &Value) -> String {
        let kind = property.get("type").map(|kind| kind.to_string()).unwrap_or_default();
        let bound = |key| property.get(key).and_then(Value::as_u64);
        match self.target(property) {
            Some(_) if Self::reference(property) == Some(&Selector::schema_name()) => "whom".into(),
            Some(target) => values(target).unwrap_or_else(|| about(target)),
            None if kind.contains("boolean") => "true or false".into(),
            None if kind.contains("integer") => match (bound("minimum"), bound("maximum")) {
                (Some(least), Some(most)) => format!("a whole number from {least} to {most}"),
                (Some(least), None) => format!("a whole number, at least {least}"),
                _ => "a whole number".into(),
            },
            None if kind.contains("number") => "a number".into(),
            None if kind.contains("array") => match property.get("items").and_then(Self::reference) {
                Some(item) if item == Selector::schema_name() => "a list, each as nodes are named elsewhere".into(),
                Some(item) => match self.0.pointer(&format!("/definitions/{item}")).map(pairs).as_deref() {
                    None | Some([]) => "a list".into(),
                    Some(fields) => tables_with(fields),
                },
                None => "a list".into(),
            },
            None => "a text".into(),
        }
    }
}

/// A list of tables, by the names of their settings.
fn tables_with(fields: &[(&String, &Value)]) -> String {
    let names: Vec<String> = fields.iter().map(|(name, _)| format!("`{name}`")).collect();
    format!("tables, each with some of {}", names.join(", "))
}

/// The values of a setting that has only a few.
fn values(target: &Value) -> Option<String> {
    let one = |choice: &Value| choice.get("const").or_else(|| choice.get("enum")?.get(0)).map(Value::to_string);
    let values: Option<Vec<String>> = target.get("oneOf")?.as_array()?.iter().map(one).collect();
    values.map(|values| values.join(" or "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::ordered::OrderedSet;

    #[test]
    fn every_kind_of_a_nemesis_is_described() {
        let (settings, kinds) = nemesis();
        assert!(settings.iter().any(|setting| setting.name == "keep_majority" && !setting.about.is_empty()));
        assert_eq!(kinds.len(), 29);
        let phase = settings.iter().find(|setting| setting.name == "phase").unwrap();
        assert!(
            phase.written.starts_with("tables, each with") && phase.written.contains("`kinds`"),
            "{}",
            phase.written
        );
        assert!(kinds.iter().all(|(_, about)| !about.is_empty()), "{kinds:?}");
    }

    #[test]
    fn every_rule_of_an_order_is_described() {
        let (settings, rules) = order();
        let required: Vec<_> =
            settings.iter().filter(|setting| setting.required).map(|setting| &setting.name).collect();
        assert_eq!(required, ["by", "within"]);
        assert!(rules.iter().map(|(name, _)| name).eq(["pct", "pos"]), "{rules:?}");
    }

    #[test]
    fn every_fault_and_every_setting_is_described() {
        let faults = faults();
        let names: Vec<&str> = faults.iter().map(|fault| fault.name.as_str()).collect();
        for name in ["crash", "slow", "one_way", "corrupt_silently"] {
            assert!(names.contains(&name), "{names:?}");
        }
        let kinds: OrderedSet<&str> = FaultTable::all_kinds().map(|kind| kind.name).collect();
        assert!(kinds.into_iter().eq(names.iter().copied().collect::<OrderedSet<_>>()), "{names:?}");
        for fault in &faults {
            assert!(!fault.about.is_empty(), "{}", fault.name);
            assert!(fault.settings.is_empty() != fault.written.is_empty(), "{}", fault.name);
            for setting in fault.settings.iter().chain(&fault.beside) {
                assert!(!setting.about.is_empty() && !setting.written.is_empty(), "{} {}", fault.name, setting.name);
            }
        }
        let beside: Vec<_> = faults.iter().filter(|fault| !fault.beside.is_empty()).map(|fault| &fault.name).collect();
        assert_eq!(beside, ["crash", "reset", "terminate"]);
        assert_eq!(timetable().len(), TIMETABLE.len());
    }
}
