//! Small files, each with what a run must say about one property. `cases/` has a file of them for each pattern.

use super::load;
use crate::common::walk;
use faultlab_scenario::{AnyScenario, RunOptions, Status};
use serde::Deserialize;
use std::path::Path;

#[derive(Deserialize)]
struct Cases {
    case: Vec<Case>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    about: String,
    duration: String,
    /// The rest of the scenario.
    file: String,
    property: String,
    /// `held`, `untested`, `unknown` or `violated`.
    is: String,
    #[serde(default)]
    blamed: Vec<String>,
    /// What each blamed setting says about its cure.
    replay: Option<String>,
}

fn standing(file: &dyn AnyScenario, property: &str) -> &'static str {
    let report = file.run(&RunOptions::default());
    let judged = report.properties.iter().find(|it| it.judged.claim.name == property).expect(property);
    match judged.status {
        Status::Unmet => "violated",
        Status::Unknown => "unknown",
        _ if report.why_untested(property).is_some() => "untested",
        _ => "held",
    }
}

#[test]
#[ignore = "long"]
fn each_case_gets_its_verdict() {
    let mut wrong = Vec::new();
    for path in walk::files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/library/verdicts/cases"), "toml") {
        let pattern = path.file_stem().unwrap().to_str().unwrap();
        let cases: Cases = toml::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
        for case in cases.case {
            let file = load(pattern, &case.duration, &case.file);
            let is = standing(&*file, &case.property);
            let blamed = if is == "violated" { file.blamed_settings(&case.property) } else { Vec::new() };
            let is_right = is == case.is
                && blamed.iter().map(|weak| &weak.setting).eq(&case.blamed)
                && blamed.iter().all(|weak| case.replay.is_none() || weak.replay.as_deref() == case.replay.as_deref());
            if !is_right {
                wrong.push(format!("{pattern}: {} It is {is}, with {blamed:?}", case.about));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
