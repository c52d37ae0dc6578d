//! Grading: the rules, then the budget, then a few runs of each situation.

use super::rules::{self, Change};
use super::{Budget, Challenge, Goal, Situation};
use crate::changes;
use faultlab_core::engine::Text;
use faultlab_core::sim::End;
use faultlab_core::text;
use faultlab_scenario::{Catalogue, Problem, RunOptions, RunReport, ScenarioError, Status};
use serde::Serialize;
use toml::{Table, Value};

/// With how many seeds each situation must pass.
pub const SEEDS: u64 = 10;

/// All answers meet the same seeds, so an edit cannot roll the dice again. They are far from those that scenario files use.
const FIRST_SEED: u64 = 100_000;

/// What became of an answer that keeps the rules.
#[derive(Debug, Serialize, schemars::JsonSchema)]
pub struct Grade {
    /// Whether it is within the budget and has passed all runs.
    pub solved: bool,
    /// The result in a sentence.
    #[schemars(with = "String")]
    pub headline: Text,
    /// What it spends, if the challenge has a budget.
    pub cost: Option<Cost>,
    /// The first seed that failed, or else the last one. None if the answer fails for another reason than a run.
    pub seed: Option<u64>,
    /// The goals with that seed, and all other properties that broke.
    pub goals: Vec<Outcome>,
}

/// What an answer spends.
#[derive(Debug, Serialize, schemars::JsonSchema)]
pub struct Cost {
    /// The sum of the prices.
    pub spent: i64,
    /// The budget.
    pub most: i64,
    /// What is counted.
    pub unit: String,
}

/// How a goal fared in a run.
#[derive(Debug, Serialize, schemars::JsonSchema)]
#[non_exhaustive]
pub struct Outcome {
    /// The goal.
    #[serde(flatten)]
    pub goal: Goal,
    /// The number, or what was seen when the property broke.
    #[schemars(with = "String")]
    pub actual: Text,
    /// Whether it was reached.
    pub met: bool,
}

impl Challenge {
    /// Grades the answer `text` of the file `file`. `before_run` is called with the seed of each run.
    ///
    /// # Errors
    /// The answer is no valid scenario, or changes what the challenge does not allow.
    pub fn grade(
        &self,
        patterns: &Catalogue,
        file: &str,
        text: &str,
        before_run: &mut dyn FnMut(u64),
    ) -> Result<Grade, ScenarioError> {
        let text = &self.with_added_variants(text);
        let refused = |problems| ScenarioError::new(file, text, problems);
        let situations = self.situations(patterns, file, text);
        let start: Table = toml::from_str(&self.start()).unwrap_or_default();
        let answer: Table = toml::from_str(text).unwrap_or_default();
        let changes = rules::changes(&start, &answer);
        let forbidden: Vec<&Change> = changes.iter().filter(|change| !self.allows(change)).collect();
        // The reader of scenarios explains bad syntax and a misspelt setting better than the rules do.
        let is_typo = answer.is_empty() || forbidden.iter().all(|change| change.path[0] == "config");
        if !forbidden.is_empty() && (situations.is_ok() || !is_typo) {
            return Err(refused(forbidden.iter().map(|change| self.refuse(change, text)).collect()));
        }
        let situations = situations?;

        let cost = self.budget.as_ref().map(|budget| budget.cost(&answer, text));
        let cost = cost.transpose().map_err(|problem| refused(vec![problem]))?;
        if let Some(Cost { spent, most, unit }) = cost.as_ref().filter(|cost| cost.spent > cost.most) {
            let headline = text!("Not solved: these settings need {} {}, and the budget is {}.", spent, unit, most);
            return Ok(Grade { solved: false, headline, cost, seed: None, goals: Vec::new() });
        }

        let headline = text!("Solved: all goals are met with {} unseen seeds.", SEEDS);
        let mut grade = Grade { solved: true, headline, cost, seed: None, goals: Vec::new() };
        for (passed, seed) in (FIRST_SEED..FIRST_SEED + SEEDS).enumerate() {
            grade.seed = Some(seed);
            grade.goals.clear();
            for situation in &situations {
                before_run(seed);
                let report = situation.scenario.run(&RunOptions { seed: Some(seed), trace: false });
                grade.goals.extend(self.outcomes(situation, &report));
            }
            let missed = grade.goals.iter().filter(|outcome| !outcome.met).count();
            if missed > 0 {
                grade.solved = false;
                grade.headline = failure(missed, passed, seed);
                return Ok(grade);
            }
        }
        // No number of runs shows that a guarantee holds, so what the pattern knows of its settings decides.
        // Recovery does not count: nothing promises it, so nearly any settings give it up.
        let weak: Vec<_> = situations.iter().flat_map(|it| it.scenario.weak_settings()).collect();
        for Outcome { goal, actual, met } in grade.goals.iter_mut().filter(|it| it.goal.name != "it-recovers") {
            if let Some(weak) = weak.iter().find(|weak| weak.explains(&goal.name)) {
                *met = false;
                *actual = text!("not guaranteed with {}: {}", weak.setting, weak.reason);
                grade.solved = false;
                grade.seed = None;
                grade.headline = text!("Not solved: the runs pass by luck, and these settings are not safe.");
            }
        }
        Ok(grade)
    }

    /// An answer that was begun before the challenge got further variants is graded with them too.
    fn with_added_variants(&self, text: &str) -> String {
        let [start, answer] = [&self.start(), text].map(|text| toml::from_str::<Table>(text).unwrap_or_default());
        let variant = |file: &Table, name: &String| file.get("variants")?.get(name).cloned();
        let missing = self.added_variants.iter().filter(|name| variant(&answer, name).is_none());
        let missing: Table = missing.filter_map(|name| Some((name.clone(), variant(&start, name)?))).collect();
        match missing.is_empty() {
            true => text.to_owned(),
            false => format!("{text}\n{}", Table::from_iter([("variants".to_owned(), missing.into())])),
        }
    }

    /// The goals of the story in one run, and whatever else keeps the run from passing.
    fn outcomes(&self, situation: &Situation, report: &RunReport) -> Vec<Outcome> {
        if report.end == End::EventLimit {
            let goal = self.goal(situation, "events", "The run ends within its limit of events", "");
            let actual = text!("it was stopped at {}, because these settings send too many messages", report.ended);
            return vec![Outcome { goal, actual, met: false }];
        }
        let mut outcomes = Vec::new();
        for bound in &report.expectations {
            let goal = self.goal(situation, &bound.name, &bound.name, &bound.bound.to_string());
            outcomes.push(Outcome { goal, actual: shortened(&bound.actual).into(), met: bound.status == Status::Met });
        }
        for property in &report.properties {
            let claim = &property.judged.claim;
            let met = matches!(property.status, Status::Met | Status::Ignored);
            if !met || self.goals.contains_key(claim.name) {
                let seen = report.violations().find(|(name, _)| *name == claim.name).map(|(_, seen)| seen);
                let goal = self.goal(situation, claim.name, claim.claim, "");
                outcomes.push(Outcome { goal, actual: seen.unwrap_or_default(), met });
            }
        }
        // The order of the challenge's file, with other properties last.
        let place = |outcome: &Outcome| self.goals.keys().position(|name| *name == outcome.goal.name);
        outcomes.sort_by_key(|outcome| place(outcome).unwrap_or(usize::MAX));
        outcomes
    }
}

/// A measurement with at most two decimals. It is cut and not rounded, so that 99.999% never reads as 100%.
fn shortened(number: &str) -> String {
    let Some((whole, rest)) = number.split_once('.') else { return number.to_owned() };
    let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
    format!("{whole}.{}{}", &rest[..digits.min(2)], &rest[digits..])
}

fn failure(missed: usize, passed: usize, seed: u64) -> Text {
    let headline = match missed {
        1 => text!("Not solved: one goal is missed with seed {}.", seed),
        _ => text!("Not solved: {} goals are missed with seed {}.", missed, seed),
    };
    if passed == 0 {
        return headline;
    }
    text!("{} An earlier seed passed, so the settings need more margin.", headline)
}

impl Budget {
    fn cost(&self, answer: &Table, text: &str) -> Result<Cost, Problem> {
        let answer = Value::Table(answer.clone());
        let mut spent: i64 = 0;
        for (key, price) in &self.prices {
            let path = changes::keys(key).unwrap_or_default();
            let count = path.iter().try_fold(&answer, |value, key| value.get(key)).and_then(Value::as_integer);
            let Some(count) = count else {
                let message = format!("`{key}` counts towards the budget, so it cannot be left out");
                return Err(rules::problem(text, &path, message, "write it as a whole number".into()));
            };
            spent = spent.saturating_add(count.saturating_mul(price.as_integer().unwrap_or(1)));
        }
        Ok(Cost { spent, most: self.most, unit: self.unit.clone() })
    }
}
