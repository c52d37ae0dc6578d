//! The tests in the folders of the patterns. They are a program of their own, so that the simulators are not compiled a second time.

mod bft {
    mod tests;
}
mod chain {
    mod tests;
}
mod trust {
    mod tests;
}

use faultlab_scenario::AnyPattern;
use faultlab_scenario::study::{Model, Values};
use faultlab_search::explore::study::measure_at;

fn model(pattern: &dyn AnyPattern, name: &str, settings: &[&str]) -> (&'static Model, Values) {
    let model = pattern.models().iter().find(|model| model.name == name).unwrap();
    (model, model.at(settings.iter().copied()).unwrap())
}

/// What the formula of a model gives for each case.
fn predicted(pattern: &dyn AnyPattern, name: &str, settings: &[&str]) -> Vec<f64> {
    let (model, values) = model(pattern, name, settings);
    (model.cases)(&values).iter().map(|case| case.published[0].value).collect()
}

#[track_caller]
fn assert_agrees(pattern: &dyn AnyPattern, name: &str, settings: &[&str], trials: u32) {
    let (model, values) = model(pattern, name, settings);
    for case in 0..(model.cases)(&values).len() {
        let measured = measure_at(model, &values, case, trials, 1);
        assert!(measured.comparisons.iter().all(|it| it.agrees), "{name} {settings:?}: {:?}", measured.comparisons);
    }
}

/// Why a file with this `[config]` is refused.
fn refusal(pattern: &dyn AnyPattern, settings: &str) -> String {
    let text = format!("title = 'A test'\npattern = '{}'\nduration = '1s'\n[config]\n{settings}\n", pattern.name());
    format!("{:?}", pattern.load("test.toml", &text).map(|_| ()).unwrap_err())
}
