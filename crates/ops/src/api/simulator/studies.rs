//! Studies, and the CAP laboratory.

use super::Simulator;
use crate::api::cap::{Experiment, STORES};
use crate::api::json;
use crate::api::refusal::{Refusal, Result};
use crate::api::results::study::Sheet;
use faultlab_scenario::help_for;
use std::str::FromStr;

impl Simulator<'_> {
    pub(super) fn study(&self, name: &str, set: &[String], trials: Option<u32>) -> Result {
        let studies = self.patterns.iter().flat_map(|pattern| pattern.studies());
        let models = self.patterns.iter().flat_map(|pattern| pattern.models());
        // A study and a model may share a name: the one has chosen cases, the other parameters.
        let study = studies.clone().find(|study| study.name == name);
        let sheet = match (study, models.clone().find(|model| model.name == name)) {
            (Some(study), _) if set.is_empty() => {
                Sheet::of_study(study, Some(self.runs("trials", trials, study.trials)?), 1)
            }
            (_, Some(model)) => {
                let values = model.at(set.iter().map(String::as_str));
                let values = values.map_err(|mistake| Refusal::new(mistake.message, mistake.help))?;
                Sheet::of_model(model, &values, Some(self.runs("trials", trials, model.trials)?), 1)
            }
            (Some(_), None) => return Err(Refusal::new(format!("`{name}` has no parameters"), "leave them out")),
            (None, None) => {
                let names = studies.map(|study| study.name).chain(models.map(|model| model.name));
                return Err(Refusal::new(format!("there is no study `{name}`"), help_for("studies", name, names)));
            }
        };
        Ok(json::value(sheet.summary()))
    }

    /// The stores belong to several groups of patterns, so a request is about one of them.
    pub(super) fn cap(&self, name: &str, set: &[String]) -> Result {
        let Some(store) = STORES.iter().find(|store| store.name == name) else {
            let help = help_for("stores", name, STORES.iter().map(|store| store.name));
            return Err(Refusal::new(format!("there is no store `{name}`"), help));
        };
        let mut experiment = Experiment::USUAL;
        for change in set {
            let help = "write a change as partition=5s; the options of `faultlab cap` are the names";
            apply(&mut experiment, change)
                .ok_or_else(|| Refusal::new(format!("`{change}` is no condition of the experiment"), help))?;
        }
        if let Some((message, help)) = experiment.problem() {
            return Err(Refusal::new(message, help));
        }
        let run = store.run_with(self.patterns, &experiment, &experiment.requests(), |plan| plan.run_outline(false));
        let run = run.map_err(|error| Refusal { mistakes: Vec::new(), ..Refusal::of("", &error) })?;
        Ok(crate::api::json::value(run.numbers(&experiment)))
    }
}

fn apply(experiment: &mut Experiment, change: &str) -> Option<()> {
    fn parse<T: FromStr>(value: &str) -> Option<T> {
        value.parse().ok()
    }

    match change.split_once('=')? {
        ("partition", value) => experiment.partition = parse(value)?,
        ("sites", value) => experiment.sites = parse(value)?,
        ("minority", value) => experiment.minority = Some(parse(value)?),
        ("latency", value) => experiment.latency = parse(value)?,
        ("detection", value) => experiment.detection = parse(value)?,
        ("seed", value) => experiment.seed = parse::<u32>(value)?.into(),
        _ => return None,
    }
    Some(())
}
