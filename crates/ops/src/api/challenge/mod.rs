//! Challenges: change the settings of a scenario until it passes.
//!
//! A challenge is a data file, such as those in `book/src/challenges`. An *answer* is its scenario with other settings. `rules` refuses
//! an answer that changes anything else, and `grade` runs it. The command and the playground both use this module.

mod grade;
mod rules;

use faultlab_core::engine::Text;
use faultlab_core::text;
pub use grade::{Cost, Grade, Outcome, SEEDS};

use faultlab_scenario::{AnyScenario, Catalogue, Document, Problem, ScenarioError};
use serde::{Deserialize, Serialize};
use toml::Table;

/// The most events of a run. It keeps a check short, whatever the settings are.
const EVENTS: u32 = 100_000;

/// What the file of a challenge says.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Challenge {
    /// One line.
    pub title: String,
    /// How hard it is.
    pub level: Level,
    /// The page of the catalogue that explains it.
    pub page: String,
    /// What has happened, and what is wanted.
    pub story: String,
    /// From a question to nearly the answer.
    pub hints: Vec<String>,
    /// The trade-off, shown when the challenge is solved.
    pub lesson: String,
    /// The reference solution, as changes in the form of `--set`.
    pub solution: Vec<String>,
    /// Tempting answers, which a test shows to fail.
    pub wrong: Vec<Wrong>,
    /// What the settings may cost.
    pub budget: Option<Budget>,
    /// The scenario without a title. An answer must pass it and each of its variants.
    scenario: String,
    /// The name of the scenario itself, beside those of its variants.
    #[serde(default)]
    situation: String,
    /// The variants that answers from an earlier version of the challenge lack.
    #[serde(default)]
    added_variants: Vec<String>,
    /// The keys that an answer may change, with all that is below them, and what they mean.
    settings: Table,
    /// What the bounds and the important properties mean in the story.
    goals: Table,
}

/// How hard a challenge is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Level {
    /// One idea.
    Easy,
    /// Settings that depend on each other.
    Medium,
    /// Several mechanisms, or little room.
    Hard,
}

impl Level {
    /// Its name in files.
    pub fn word(self) -> &'static str {
        match self {
            Self::Easy => "easy",
            Self::Medium => "medium",
            Self::Hard => "hard",
        }
    }
}

/// An answer that looks right and is not.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wrong {
    /// Its changes to the scenario.
    pub set: Vec<String>,
    /// The bound or property that it misses, or `budget`.
    pub fails: String,
}

/// A limit on settings that cost money.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Budget {
    /// The most that an answer may spend.
    pub most: i64,
    /// What is counted, such as `instances`.
    pub unit: String,
    /// For each setting that is a count, what one costs.
    prices: Table,
}

/// What a reader needs to begin.
#[derive(Debug, Serialize, schemars::JsonSchema)]
pub struct Brief {
    /// The scenario to edit.
    pub start: String,
    /// What may be changed.
    pub settings: Vec<Setting>,
    /// What must be reached.
    pub goals: Vec<Goal>,
    /// The budget in words.
    #[schemars(with = "Option<String>")]
    pub budget: Option<Text>,
}

/// A setting that an answer may change.
#[derive(Debug, Serialize, schemars::JsonSchema)]
#[non_exhaustive]
pub struct Setting {
    /// Its key: `config.calls.timeout`.
    pub key: String,
    /// What it means.
    pub about: String,
}

/// A bound or a property in one situation.
#[derive(Debug, Serialize, schemars::JsonSchema)]
pub struct Goal {
    /// The variant of the scenario; empty if there is only one situation.
    pub situation: String,
    /// The name of the bound or property.
    pub name: String,
    /// What it means in the story.
    pub about: String,
    /// The bound; empty for a property.
    pub wanted: String,
}

/// The scenario of an answer, or one of its variants.
struct Situation {
    name: String,
    scenario: Box<dyn AnyScenario>,
}

impl Challenge {
    /// Reads the file `name` of a challenge.
    pub fn read(name: &str, text: &str) -> Result<Self, ScenarioError> {
        toml::from_str(text).map_err(|error| {
            let problem = Problem::new(error.span().unwrap_or(0..0), error.message(), None);
            ScenarioError::new(name, text, vec![problem])
        })
    }

    /// The scenario that a reader starts with.
    pub fn start(&self) -> String {
        let keys: String = self.settings.keys().map(|key| format!("#   {key}\n")).collect();
        let title = toml::Value::from(self.title.as_str());
        let scenario = self.scenario.trim();
        format!("# You may change only:\n{keys}\ntitle    = {title}\n{scenario}\n\n[limits]\nevents = {EVENTS}\n")
    }

    /// The scenario to edit, and the terms of the challenge.
    pub fn brief(&self, patterns: &Catalogue) -> Result<Brief, ScenarioError> {
        let start = self.start();
        let situations = self.situations(patterns, "challenge.toml", &start)?;
        let mut goals = Vec::new();
        for situation in &situations {
            let Document(file) = situation.scenario.document();
            let properties = patterns.iter().filter(|pattern| pattern.name() == situation.scenario.pattern());
            let properties: Vec<_> = properties.flat_map(|pattern| pattern.claims()).collect();
            for name in self.goals.keys() {
                let bound = file.get("expect").and_then(|expect| expect.get(name)).and_then(toml::Value::as_str);
                if bound.is_some() || properties.iter().any(|property| property.name == name) {
                    goals.push(self.goal(situation, name, name, bound.unwrap_or_default()));
                }
            }
        }
        let setting = |(key, about): (&String, &toml::Value)| Setting {
            key: key.clone(),
            about: about.as_str().unwrap_or_default().to_owned(),
        };
        let settings = self.settings.iter().map(setting).collect();
        Ok(Brief { start, settings, goals, budget: self.budget.as_ref().map(Budget::sentence) })
    }

    /// A goal in the words of the story, or else in the `usual` ones.
    fn goal(&self, situation: &Situation, name: &str, usual: &str, wanted: &str) -> Goal {
        Goal {
            situation: situation.name.clone(),
            name: name.to_owned(),
            about: self.goals.get(name).and_then(toml::Value::as_str).unwrap_or(usual).to_owned(),
            wanted: wanted.to_owned(),
        }
    }

    fn situations(&self, patterns: &Catalogue, file: &str, text: &str) -> Result<Vec<Situation>, ScenarioError> {
        let scenario = faultlab_scenario::load(patterns, file, text)?;
        let variant = |name: &str| Some(Situation { name: name.to_owned(), scenario: scenario.variant(name)? });
        let mut situations: Vec<Situation> = scenario.variants().into_iter().filter_map(variant).collect();
        situations.insert(0, Situation { name: self.situation.clone(), scenario });
        Ok(situations)
    }
}

impl Budget {
    fn sentence(&self) -> Text {
        let term = |(key, price): (&String, &toml::Value)| match price.as_integer() {
            Some(1) => key.clone(),
            _ => format!("{price} × {key}"),
        };
        let terms: Vec<String> = self.prices.iter().map(term).collect();
        text!("at most {} {}: {}", self.most, self.unit, terms.join(" + "))
    }
}
