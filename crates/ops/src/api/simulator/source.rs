//! The source in a request, and what is said about it.

use super::Simulator;
use super::request::Source;
use crate::api::refusal::{Refusal, Result};
use crate::api::{answers, json};
use crate::{Error, Loaded};
use faultlab_scenario::{Class, Problem, ScenarioError, help_for};
use serde_json::Value;
use std::ops::Range;
use toml::de::DeTable;

/// What messages call a scenario that has no file.
pub(super) const NAME: &str = "scenario.toml";

/// The answer to `load`.
pub(super) fn describe(loaded: &Loaded, source: &Source) -> Value {
    let plan = loaded.plan();
    let has_variant = source.variant.as_ref().is_some_and(|name| !name.is_empty());
    let is_changed = has_variant || !source.set.is_empty() || source.seed.is_some() || source.class.is_some();
    json::value(answers::Loaded {
        title: plan.title(),
        about: plan.about(),
        pattern: plan.pattern(),
        seed: plan.seed(),
        duration_ns: plan.duration().as_nanos(),
        variants: loaded.variants(),
        nodes: plan.nodes().into_iter().map(|(name, client)| answers::Node { name, client }).collect(),
        text: if is_changed { plan.document().text(&[]) } else { source.text.clone() },
    })
}

impl Simulator<'_> {
    /// Reads a source. `everywhere` has the patterns of all simulators that the caller has.
    pub(super) fn load(&self, request: &Source, everywhere: &[String]) -> Result<Loaded> {
        let text = &request.text;
        let mut source = crate::Source::new(NAME, text);
        source.variant.clone_from(&request.variant);
        source.changes.clone_from(&request.set);
        source.seed = request.seed;
        source.class = request.class.unwrap_or(Class::Written);
        crate::load(self.patterns, source, &self.limits.of_operations()).map_err(|error| match &error {
            Error::Scenario(mistakes) => self.refuse(text, mistakes, everywhere),
            Error::StartsPrograms(Some(at)) => mistake(text, at.clone(), error.message(), error.help().into()),
            _ => error.into(),
        })
    }

    /// The mistakes of a text. Where they are about its pattern, they name those of all simulators.
    fn refuse(&self, text: &str, error: &ScenarioError, everywhere: &[String]) -> Refusal {
        let mut refusal = Refusal::of(text, error);
        if everywhere.is_empty() {
            return refusal;
        }
        let (file, _) = DeTable::parse_recoverable(text);
        let named = file.get_ref().get("pattern").and_then(|value| Some((value.get_ref().as_str()?, value.span())));
        if let Some((name, at)) = named.filter(|(name, _)| self.pattern(name).is_err()) {
            let help = help_for("patterns", name, everywhere.iter().map(String::as_str));
            let elsewhere = everywhere.iter().find(|other| *other == name).cloned();
            return Refusal { elsewhere, ..mistake(text, at, format!("there is no pattern `{name}`"), help) };
        }
        let own: Vec<&str> = self.patterns.iter().map(|pattern| pattern.name()).collect();
        let [own, all] = [own.join(", "), everywhere.join(", ")].map(|names| format!("the patterns are: {names}"));
        for help in refusal.mistakes.iter_mut().map(|mistake| &mut mistake.help).chain([&mut refusal.help]) {
            *help = help.replace(&own, &all);
        }
        refusal
    }
}

fn mistake(text: &str, at: Range<usize>, message: String, help: String) -> Refusal {
    Refusal::of(text, &ScenarioError::new(NAME, text, vec![Problem::new(at, message, help)]))
}
