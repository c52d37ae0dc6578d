//! Single runs of a test with drawn parts, for the facade's strategies of proptest.

use super::search::card;
use super::{Broken, Found, Passed, Test, TestFailure, again};
use crate::explore::outcome::Outcome;
use faultlab_check::Verdict;
use faultlab_scenario::{AnyScenario, Class, Document, Orders};
use std::fmt::{self, Debug};
use toml::{Table, Value};

/// A part of a scenario: single faults, settings or lists of operations, each as it stands in a file.
#[derive(Clone, PartialEq)]
pub struct Part(Vec<Table>);

impl FromIterator<Table> for Part {
    fn from_iter<I: IntoIterator<Item = Table>>(items: I) -> Self {
        Self(items.into_iter().collect())
    }
}

/// In one line, as proptest shows what it found.
impl Debug for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut whole = Table::new();
        self.0.iter().for_each(|item| merge(&mut whole, item));
        write!(f, "{}", Value::Table(whole))
    }
}

impl Test {
    /// The test with this part added to its scenario. A fault or a setting that makes no sense beside what is there is left out.
    pub fn with(mut self, part: &Part) -> Self {
        for item in &part.0 {
            // What cannot be read is reported when the test runs.
            let Ok(mut table) = self.text.parse() else { break };
            merge(&mut table, item);
            let text = Document(table).text(&[]);
            if item.contains_key(OPERATION) || self.load("a drawn scenario", &text).is_ok() {
                self.text = text;
            }
        }
        self
    }

    /// Runs the scenario once, as it stands: no seeds, no drawn plans, no shrinking, and no failures kept.
    ///
    /// # Errors
    /// [`TestFailure`] says what went wrong; `?` hands it to proptest.
    pub fn once(&self) -> Result<Passed, TestFailure> {
        let scenario = self.scenario_of_this_test()?;
        let (class, seed) = (Class::Written, scenario.seed());
        let outcome = Outcome::of(&*scenario, class, Orders::default(), seed);
        if let Some(property) = self.broken(&outcome) {
            return Err(TestFailure::Broken(Box::new(Broken {
                found: Found::Now { seed, class },
                property: property.to_owned(),
                card: card(&*scenario, property, &again(), None),
                scenario: scenario.document().text(&[]),
                file: None,
            })));
        }
        self.missed(&*scenario, &outcome).map_or(Ok(()), Err)?;
        match outcome.verdict {
            Verdict::Unknown => Err(TestFailure::Unknown { seed, class, properties: outcome.unknown }),
            _ => Ok(Passed { seeds: seed..seed + 1, events: outcome.events }),
        }
    }
}

/// The scenario of a test, for strategies that need to know its nodes. Panics if it has mistakes.
pub fn scenario_of(test: &Test) -> Box<dyn AnyScenario> {
    test.scenario_of_this_test().unwrap_or_else(|trouble| panic!("{trouble}"))
}

/// Faults and operations are added to those that are there; of settings the last one counts.
fn merge(into: &mut Table, part: &Table) {
    for (name, value) in part {
        match (into.get_mut(name), value) {
            (Some(Value::Table(into)), Value::Table(part)) => merge(into, part),
            (Some(Value::Array(into)), Value::Array(part)) if [FAULT, OPERATION].contains(&name.as_str()) => {
                into.extend(part.iter().cloned())
            }
            _ => drop(into.insert(name.clone(), value.clone())),
        }
    }
}

pub const FAULT: &str = "fault";
pub const OPERATION: &str = "operation";
