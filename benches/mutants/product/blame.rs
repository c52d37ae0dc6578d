//! Asks whether a card would blame a setting for what a mutant did. The mistake is in the code, so that would mislead.

use faultlab::mutation::{self, NONE};
use faultlab::patterns;
use faultlab_scenario::{AnyScenario};
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicUsize, Ordering};

/// A file in which a setting is to blame, and the property that it costs.
const CONTROL: (&str, &str) = (
    "title = 'Control'\npattern = 'echo'\nduration = '20s'\nconfig.delivery = 'at-least-once'\nnetwork.loss = '5%'",
    "no-request-is-executed-twice",
);

/// Counts the questions and their answers.
#[derive(Default)]
pub struct Inquiry {
    asked: AtomicUsize,
    blamed: AtomicUsize,
    /// The replays panicked, or did not end.
    unanswered: AtomicUsize,
}

impl Inquiry {
    /// Makes sure that the question gets a "yes" where a setting is to blame.
    pub fn checked() -> Self {
        let (text, property) = CONTROL;
        let scenario = faultlab_scenario::load(patterns::ALL, "control", text).expect("the control is a scenario");
        mutation::activate(NONE, u64::MAX);
        assert!(blamed(&*scenario, property).is_some_and(|settings| !settings.is_empty()), "the control blames nothing");
        Self::default()
    }

    /// Asks about a property that a scenario breaks with the active mutant, and prints every answer but "no".
    pub fn ask(&self, scenario: &dyn AnyScenario, property: &str, case: &str) {
        self.asked.fetch_add(1, Ordering::Relaxed);
        let (count, answer) = match blamed(scenario, property) {
            Some(settings) if settings.is_empty() => return,
            Some(settings) => (&self.blamed, format!("blamed: {}", settings.join("; "))),
            None => (&self.unanswered, "no answer".to_owned()),
        };
        count.fetch_add(1, Ordering::Relaxed);
        eprintln!("{answer}\t{property}\t{case}");
    }

    pub fn summary(&self) -> String {
        let [asked, blamed, unanswered] =
            [&self.asked, &self.blamed, &self.unanswered].map(|count| count.load(Ordering::Relaxed));
        format!("of {asked} failures, {blamed} are blamed on a setting, and {unanswered} got no answer")
    }
}

fn blamed(scenario: &dyn AnyScenario, property: &str) -> Option<Vec<String>> {
    let settings = panic::catch_unwind(AssertUnwindSafe(|| scenario.blamed_settings(property))).ok()?;
    Some(settings.into_iter().map(|weak| weak.setting.to_string()).collect())
}
