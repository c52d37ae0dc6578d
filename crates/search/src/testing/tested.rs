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
    /// Sections that a scenario must have exactly as here.
    fixed: Vec<(&'static str, Option<Value>)>,
}

impl Tested {
    pub(super) fn known(pattern: &'static dyn AnyPattern) -> Self {
        Self { source: Source::Known(pattern), added: Added::default(), fixed: Vec::new() }
    }

    pub(super) fn own(pattern: impl AnyPattern + Send + 'static) -> Self {
        Self { source: Source::Own(Arc::new(pattern)), added: Added::default(), fixed: Vec::new() }
    }

    /// The same for scenarios that have these sections exactly as `document` has them, or lack them as it does.
    pub(super) fn with_fixed(&self, document: &Table, sections: &[&'static str]) -> Self {
        let fixed = sections.iter().map(|section| (*section, document.get(*section).cloned()));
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
        self.fixed.iter().all(|(section, value)| table.get(*section) == value.as_ref())
    }
}

impl AnyPattern for Tested {
    fn name(&self) -> &'static str {
        self.pattern().name()
    }

    fn summary(&self) -> &'static str {
        self.pattern().summary()
    }

    fn essay(&self) -> &'static str {
        self.pattern().essay()
    }

    fn roles(&self) -> &'static [&'static str] {
        self.pattern().roles()
    }

    fn claims(&self) -> Vec<Property> {
        self.pattern().claims()
    }

    fn bugs(&self) -> &'static [Bug] {
        self.pattern().bugs()
    }

    fn studies(&self) -> &'static [Study] {
        self.pattern().studies()
    }

    fn counters(&self) -> &'static [Counter] {
        self.pattern().counters()
    }

    fn gauges(&self) -> Vec<(&'static str, &'static str)> {
        self.pattern().gauges()
    }

    fn config_settings(&self) -> Vec<SettingInfo> {
        self.pattern().config_settings()
    }

    fn load_settings(&self) -> Vec<SettingInfo> {
        self.pattern().load_settings()
    }

    fn schema(&self) -> schemars::Schema {
        self.pattern().schema()
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        if !self.allows(text) {
            let problem = Problem::new(0..0, "what the test relies on must stay", None);
            return Err(ScenarioError::new(name, text, vec![problem]));
        }
        self.pattern().load_with(name, text, &self.added)
    }
}
