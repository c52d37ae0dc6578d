//! The pattern as a catalogue has it, and the same for the candidates of a shrinker.

use super::file::{self, File};
use super::overlaps::{self, Overlaps};
use super::{Scenario, findings, refusals};
use crate::properties::{Answers, Application, NO_RACES};
use crate::{Nodes, store};
use faultlab_check::{Doubt, Property};
use faultlab_core::engine::{Span, Time};
use faultlab_scenario::study::Study;
use faultlab_scenario::{
    AnyPattern, AnyScenario, Bug, Counter, DearRuns, Document, Headline, Problem, RunReport, ScenarioError,
    SettingInfo, SettingTable, forward,
};

/// All methods of a pattern but `load`.
macro_rules! described_by_nodes {
    () => {
        forward! { |_| Nodes;
            name: &'static str, summary: &'static str, essay: &'static str, roles: &'static [&'static str], bugs: &'static [Bug],
            studies: &'static [Study], counters: &'static [Counter], gauges: Vec<(&'static str, &'static str)>,
            config_settings: Vec<SettingInfo>, load_settings: Vec<SettingInfo>, tables: Vec<SettingTable>, schema: schemars::Schema,
            headlines: &'static [Headline]
        }

        fn claims(&self) -> Vec<Property> {
            let common = Nodes.claims().into_iter().filter(|claim| !Answers::PROMISES.contains(claim));
            let occasional = [NO_RACES].into_iter().chain(Doubt::ALL.map(Doubt::property));
            let of_tests = Answers::PROMISES.into_iter().chain(Application::PROPERTIES).chain(store::PROPERTIES);
            common.chain(occasional).chain(of_tests).collect()
        }
    };
}

/// The pattern. A program that runs its scenarios must call [`init`](super::super::init) first in `main`, as the command does.
pub struct Process;

impl AnyPattern for Process {
    described_by_nodes!();

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        Ok(Box::new(load(name, text)?))
    }
}

fn load(name: &str, text: &str) -> Result<Scenario, ScenarioError> {
    let written = Nodes.load(name, text)?;
    let read = |written: &dyn AnyScenario| {
        let file = File::new(written, name);
        let problems = refusals::problems(&file, text);
        if !problems.is_empty() {
            return Err(ScenarioError::new(name, text, problems));
        }
        // These problems have their places in the completed text, which the user never sees.
        let unplaced = |problem: &Problem| Problem::new(0..0, problem.message.clone(), problem.help.clone());
        Scenario::new(file, None)
            .map_err(|error| ScenarioError::new(name, text, error.problems().map(unplaced).collect()))
    };
    let mut scenario = read(&*written)?;
    for name in written.variants() {
        let variant = written.variant(name).expect("it is listed");
        scenario.variants.push((name.into(), read(&*variant)?.file));
    }
    Ok(scenario)
}

/// Reads only scenarios that ask no more of the same program than this file does. With another environment, a stricter isolation
/// level or no time to converge, a correct program would fail too.
pub(super) struct Candidates<'a> {
    original: &'a File,
    overlaps: Overlaps,
    shortest_gap: Option<u64>,
}

impl<'a> Candidates<'a> {
    /// `explicit` is the file with each of its faults written out.
    pub(super) fn new(original: &'a File, explicit: &Document) -> Self {
        Self { original, overlaps: overlaps::of(explicit), shortest_gap: overlaps::shortest_gap(explicit) }
    }
}

impl AnyPattern for Candidates<'_> {
    described_by_nodes!();

    /// The name of a property that a program states says what has failed, whatever the words of its detail are.
    fn is_same_failure(&self, property: &str, one: &str, other: &str) -> bool {
        let is_stated = self.claims().iter().all(|claim| claim.name != property);
        if is_stated { findings::numbers_agree(one, other) } else { findings::are_alike(one, other) }
    }

    fn dear_runs(&self) -> Option<&dyn DearRuns> {
        Some(self)
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        let scenario = load(name, text)?;
        let document = &scenario.file.document;
        let has_new_overlap =
            self.original.config.is_application() && !overlaps::of(document).is_subset(&self.overlaps);
        let has_shorter_gap = overlaps::shortest_gap(document).is_some_and(|gap| Some(gap) < self.shortest_gap);
        if scenario.file.is_as_fair_as(self.original) && !has_new_overlap && !has_shorter_gap {
            return Ok(Box::new(scenario));
        }
        Err(ScenarioError::new(name, text, vec![Problem::new(0..0, "the candidate asks more of the program", None)]))
    }
}

impl DearRuns for Candidates<'_> {
    fn witnessed(&self, report: &RunReport, property: &str) -> Option<Time> {
        report.observations.failed_history.as_ref().filter(|failed| failed.property == property)?.witnessed()
    }

    fn until(&self, document: &Document) -> Span {
        let duration = document.0.get("duration").and_then(|duration| duration.as_str()?.parse().ok());
        let (config, load) = (file::settings(document, "config"), file::settings(document, "workload"));
        file::until(&config, &load, duration.unwrap_or_default())
    }

    fn set_until(&self, document: &mut Document, until: Span) {
        let table = match file::section(document, "config").get_mut("test") {
            Some(toml::Value::Table(test)) => test,
            _ => file::section(document, "workload"),
        };
        table.insert("until".into(), until.to_string().into());
    }
}
