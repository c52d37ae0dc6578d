//! What `lesson.toml` says.

use faultlab_core::engine::Text;
use faultlab_core::text;
use faultlab_scenario::Class;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// `lesson.toml`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Syllabus {
    pub title: String,
    /// What it is about, in one line.
    pub summary: String,
    /// Where it stands in the contents.
    pub topic: Topic,
    /// How long it takes.
    pub minutes: u32,
    /// From 1, easy, to 5.
    pub difficulty: u8,
    /// How many lines the reader writes, roughly.
    pub lines: u32,
    /// Lessons to know before.
    #[serde(default)]
    pub requires: Vec<String>,
    /// Lessons whose patterns are used together with this one's.
    #[serde(default)]
    pub composes_with: Vec<String>,
    /// Lessons whose patterns solve the same problem in a way that does not go together with this one's.
    #[serde(default)]
    pub conflicts_with: Vec<String>,
    /// Lessons whose patterns this one's makes unnecessary.
    #[serde(default)]
    pub replaces: Vec<String>,
    /// The learning paths that lead to it. A path also has the lessons that its lessons require.
    #[serde(default)]
    pub paths: Vec<String>,
    /// What the reader can do afterwards.
    pub objectives: Vec<String>,
    /// What it leaves out.
    #[serde(default)]
    pub out_of_scope: Vec<String>,
    /// The incident that it begins with.
    pub story: String,
    /// What is checked, in this order.
    pub check: Vec<Check>,
    /// What all scenarios have, unless they say otherwise.
    #[serde(default)]
    pub every_scenario: toml::Table,
    /// The scenarios, by name. `pattern` and `config.version` go without saying.
    pub scenario: toml::Table,
    #[serde(default)]
    pub question: Vec<Question>,
    /// A setting to vary.
    pub experiment: Option<Experiment>,
    pub picture: Option<crate::picture::Picture>,
    /// Advice that belongs to no single mistake of `mistakes.rs`. The first that fits counts.
    #[serde(default)]
    pub advice: Vec<Advice>,
    /// The folder in `demos/` whose program has this pattern.
    pub demo: Option<String>,
    /// What the reader chooses from, in a project.
    pub plan: Option<Plan>,
}

/// The defences of a project. Those that are its parts run the reader's answers, and the others their references.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Plan {
    /// How many the reader may choose.
    pub most: usize,
    /// What each does, by the name of its lesson.
    pub defences: BTreeMap<String, String>,
}

/// A section of the contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Topic {
    /// Loss, duplicates and crashes.
    Basics,
    Calls,
    /// Who is there, and who is well.
    Discovery,
    /// Leaders, logs and locks.
    Agreement,
    /// Replicas and shards.
    Data,
    /// Changes at several services.
    Transactions,
    /// Configuration, releases and tracing.
    Operations,
    /// Several exercises together.
    Project,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// Nothing bad happens.
    Safety,
    /// Something good does.
    Liveness,
    /// It does not cost too much.
    Cost,
}

impl Kind {
    pub const ALL: [Self; 3] = [Self::Safety, Self::Liveness, Self::Cost];
}

/// One thing that an answer must stand.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Check {
    pub name: String,
    pub kind: Kind,
    /// What it asks, as a claim.
    pub asks: String,
    /// The cases that it tries, by name. A check has cases or a scenario.
    #[serde(default)]
    pub cases: Vec<String>,
    #[serde(default)]
    pub scenario: String,
    /// `written`, or how much more than the file says is drawn from the seed: `calm`, `faults`, `swarm`, `storm`, `zombies`.
    #[serde(default = "written")]
    pub class: Class,
    /// Under how many seeds while the reader works.
    #[serde(default)]
    pub seeds: u64,
    /// Under how many others when the lesson is graded.
    #[serde(default)]
    pub hidden: u64,
    /// Whether it tries every order of events within the scenario's `[check]` table, in place of seeds.
    #[serde(default)]
    pub every_order: bool,
    /// Versions with a mistake that the reader's own property must catch here: [`hunt`](crate::hunt).
    #[serde(default)]
    pub catches: Vec<String>,
}

impl Check {
    /// So many of what it counts.
    pub fn counted(&self, count: u64) -> Text {
        match (self.cases.is_empty(), self.every_order, count) {
            (false, _, 1) => text!("1 case"),
            (false, _, _) => text!("{count} cases"),
            (true, false, 1) => text!("1 run"),
            (true, false, _) => text!("{count} runs"),
            (true, true, 1) => text!("1 state"),
            (true, true, _) => text!("{count} states"),
        }
    }
}

fn written() -> Class {
    Class::Written
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Advice {
    /// Its name: that of the case, the property or the bound that broke, unless `broke` lists them.
    pub name: String,
    #[serde(default)]
    pub broke: Vec<String>,
    /// In which checks it must have broken; any if none is named.
    #[serde(default)]
    pub checks: Vec<String>,
    /// What the answer must have been, as in `yours is ..`; anything if it is empty.
    #[serde(default)]
    pub yours: String,
    /// What the mistake is. This is told at once.
    pub look: String,
    /// What helps, one step at a time: a question, a pointer, the way without the code.
    pub hints: Vec<String>,
}

impl Advice {
    /// Whether it is for what broke in a check.
    pub(crate) fn fits(&self, check: &str, broke: &crate::job::Broke) -> bool {
        let named = |list: &[String], name: &str| list.iter().any(|listed| listed == name);
        let broken = if self.broke.is_empty() { self.name == broke.what } else { named(&self.broke, &broke.what) };
        let answered = self.yours.is_empty() || broke.story.contains(&format!("yours is {}", self.yours));
        broken && answered && (self.checks.is_empty() || named(&self.checks, check))
    }
}

/// A question that the simulator answers.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    pub asks: String,
    /// Answers to choose from. One of them is right.
    #[serde(default)]
    pub choices: Vec<String>,
    pub scenario: String,
    /// Whose version runs.
    #[serde(default = "reference")]
    pub version: String,
    /// The answer: the name of one of the run's numbers, or `broke` for the property that breaks first, `nothing` if none does.
    pub answer: String,
    /// How far off a number may be, in percent.
    #[serde(default)]
    pub within: u64,
    pub why: String,
}

/// What choices are called.
pub const LETTERS: [&str; 6] = ["a", "b", "c", "d", "e", "f"];

impl Question {
    /// Whether the reader's answer is right, or close enough: a choice by its letter, or the answer itself.
    pub fn accepts(&self, said: &str, answer: &str) -> bool {
        let said = said.trim().trim_end_matches([')', '.']).to_lowercase();
        let chosen = LETTERS.iter().position(|letter| said == *letter).and_then(|place| self.choices.get(place));
        let said = chosen.unwrap_or(&said).replace(['_', ',', '`'], "");
        match (said.parse::<u64>(), answer.parse::<u64>()) {
            (Ok(said), Ok(answer)) => said.abs_diff(answer) * 100 <= answer * self.within,
            _ => said.eq_ignore_ascii_case(answer),
        }
    }
}

/// One setting is varied, and a count is compared with a formula.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    pub title: String,
    /// The formula, in words and signs.
    pub formula: String,
    pub scenario: String,
    /// Whose version runs.
    #[serde(default = "reference")]
    pub version: String,
    /// What is turned: a setting of the scenario, such as `network.loss`.
    pub vary: String,
    pub values: Vec<toml::Value>,
    pub count: String,
    /// Per what: another count, or `run`.
    pub per: String,
    /// What the formula gives for each value, if there is one.
    #[serde(default)]
    pub expected: Vec<f64>,
    pub seeds: u64,
    /// What can be answered only by looking.
    pub asks: Vec<String>,
}

pub(crate) fn reference() -> String {
    crate::part::REFERENCE.to_owned()
}
