//! The tests in the folders of the patterns. They are a program of their own, so that the simulators are not compiled a second time.

mod federated {
    mod tests;
}
mod twin {
    mod tests;
}

use faultlab_scenario::study::Model;
use faultlab_scenario::{AnyPattern, AnyScenario, ScenarioError};
use faultlab_search::explore::study::measure_at;

fn load(pattern: &dyn AnyPattern, settings: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
    pattern.load("test.toml", &format!("title = 'A test'\npattern = '{}'\nduration = '5s'\n{settings}", pattern.name()))
}

/// Why a scenario with these settings is refused.
fn refusal(pattern: &dyn AnyPattern, settings: &str) -> String {
    format!("{:?}", load(pattern, settings).err().unwrap_or_else(|| panic!("{settings} is accepted")))
}

#[track_caller]
fn assert_agrees(models: &[Model], name: &str, settings: &[&str], trials: u32) {
    let model = models.iter().find(|model| model.name == name).unwrap();
    let values = model.at(settings.iter().copied()).unwrap();
    for case in 0..(model.cases)(&values).len() {
        let measured = measure_at(model, &values, case, trials, 1);
        assert!(
            measured.comparisons.iter().all(|it| it.agrees),
            "{name}, {}: {:?}",
            measured.case,
            measured.comparisons
        );
    }
}
