//! A system that is a value, as an [`AnyPattern`].

use crate::catalogue::{AnyPattern, AnyScenario};
use crate::pattern::added::Added;
use crate::pattern::settings::SettingInfo;
use crate::pattern::study::Study;
use crate::pattern::system::{System, SystemPattern, Value, Valued};
use crate::pattern::{Bug, Counter};
use crate::reading::diagnostic::ScenarioError;
use crate::running::configured;
use crate::schema;
use faultlab_check::{Property, properties_of};
use faultlab_core::actor::Protocol;

impl<S: System> AnyPattern for SystemPattern<S> {
    fn name(&self) -> &'static str {
        S::NAME
    }

    fn summary(&self) -> &'static str {
        ""
    }

    fn essay(&self) -> &'static str {
        ""
    }

    fn roles(&self) -> &'static [&'static str] {
        S::ROLES
    }

    fn kinds(&self) -> Vec<&'static str> {
        S::Protocol::kinds()
    }

    fn claims(&self) -> Vec<Property> {
        properties_of(&self.0.monitors())
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn studies(&self) -> &'static [Study] {
        &[]
    }

    fn counters(&self) -> &'static [Counter] {
        &[]
    }

    fn gauges(&self) -> Vec<(&'static str, &'static str)> {
        Vec::new()
    }

    fn config_settings(&self) -> Vec<SettingInfo> {
        Vec::new()
    }

    fn load_settings(&self) -> Vec<SettingInfo> {
        Vec::new()
    }

    fn schema(&self) -> schemars::Schema {
        schema::of_pattern::<Valued<S>>()
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        self.load_with(name, text, &Added::default())
    }

    fn load_with(&self, name: &str, text: &str, added: &Added) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        super::loaded::fits::<S::Protocol>(added, S::NAME, name, text)?;
        let value = || Value(Some(self.0.clone()));
        let settings: configured::ReadSettings<'_> =
            &|file, findings, most| configured::read_value::<Valued<S>>(value(), file, findings, most, added);
        Ok(Box::new(super::read(name, text, settings, &|| schema::of_pattern::<Valued<S>>())?))
    }
}
