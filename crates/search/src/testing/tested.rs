//! The pattern of a test, with what the test adds to each run.

use faultlab_check::Property;
use faultlab_scenario::study::Study;
use faultlab_scenario::{Added, AnyPattern, AnyScenario, Bug, Counter, Problem, ScenarioError, SettingInfo};
use std::sync::Arc;
use toml::{Table, Value};

#[derive(Clone)]
enum Source {
    Known(&'static dyn AnyPattern),
    Own(Arc<dyn AnyPattern + Send + Sync>),
}

/// A pattern whose scenarios all have what the test adds. Sweeps and the search for a smaller failure need not know of it.
#[derive(Clone)]
pub(super) struct Tested {
    source: Source,
    pub(super) added: Added,
    /// What a scenario must have exactly as here.
    fixed: Vec<(Place, Option<Value>)>,
}

/// A section of a scenario, or one key in it.
type Place = (&'static str, Option<String>);

fn value_at<'t>(document: &'t Table, (section, key): &Place) -> Option<&'t Value> {
    let section = document.get(*section)?;
    key.as_ref().map_or(Some(section), |key| section.get(key))
}

impl Tested {
    pub(super) fn known(pattern: &'static dyn AnyPattern) -> Self {
        Self { source: Source::Known(pattern), added: Added::default(), fixed: Vec::new() }
    }

    pub(super) fn own(pattern: impl AnyPattern + Send + 'static) -> Self {
        Self { source: Source::Own(Arc::new(pattern)), added: Added::default(), fixed: Vec::new() }
    }

    /// The same for scenarios that have these places exactly as `document` has them, or lack them as it does.
    pub(super) fn with_fixed(&self, document: &Table, places: impl Iterator<Item = Place>) -> Self {
        let fixed = places.map(|place| (place.clone(), value_at(document, &place).cloned()));
        Self { fixed: fixed.collect(), ..self.clone() }
    }

    fn pattern(&self) -> &dyn AnyPattern {
        match &self.source {
            Source::Known(pattern) => *pattern,
            Source::Own(pattern) => &**pattern,
        }
    }

    fn allows(&self, text: &str) -> bool {
        if self.fixed.is_empty() {
            return true;
        }
        let table: Table = text.parse().unwrap_or_default();
        self.fixed.iter().all(|(place, value)| value_at(&table, place) == value.as_ref())
    }
}

impl AnyPattern for Tested {
    faultlab_scenario::forward! { |tested| tested.pattern();
        name: &'static str, summary: &'static str, essay: &'static str, roles: &'static [&'static str], claims: Vec<Property>,
        former_properties: &'static [(&'static str, &'static str)], bugs: &'static [Bug], studies: &'static [Study],
        counters: &'static [Counter], gauges: Vec<(&'static str, &'static str)>, config_settings: Vec<SettingInfo>,
        load_settings: Vec<SettingInfo>, schema: schemars::Schema
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        if !self.allows(text) {
            let problem = Problem::new(0..0, "what the test relies on must stay", None);
            return Err(ScenarioError::new(name, text, vec![problem]));
        }
        self.pattern().load_with(name, text, &self.added)
    }
}
