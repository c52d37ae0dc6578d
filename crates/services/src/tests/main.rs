//! The tests of the pattern. They are a program of their own, so that the simulator is not compiled a second time.

mod healing;
mod services;

use faultlab_scenario::Pattern;
use faultlab_scenario::study::Model;
use faultlab_services::Services;

fn model(name: &str) -> &'static Model {
    Services::models().iter().find(|model| model.name == name).unwrap_or_else(|| panic!("there is no model {name}"))
}

/// What the formula of a model gives.
fn formula(name: &str, settings: &[&'static str]) -> f64 {
    let model = model(name);
    let values = model.at(settings.iter().copied()).unwrap_or_else(|mistake| panic!("{settings:?}: {mistake:?}"));
    (model.cases)(&values)[0].published[0].value
}
