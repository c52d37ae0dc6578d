//! A run for scripts: what `--json` prints, and `summary.json`.

use super::{Data, summary, unpromised};
use crate::Context;
use faultlab_check::PropertyStatus;
use faultlab_scenario::{AnyScenario, RunReport, WeakSetting};
use serde::Serialize;

/// The data of a run, and what its summary says about settings.
#[derive(Serialize)]
pub(crate) struct Json<'a> {
    #[serde(flatten)]
    data: Data<'a>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    weak_settings: Vec<Cause<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unpromised: Vec<Unpromised>,
}

/// A setting that is to blame for a violation.
#[derive(Serialize)]
pub(crate) struct Cause<'a> {
    property: &'a str,
    setting: String,
    reason: &'static str,
    cure: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    replay: Option<String>,
}

/// A guarantee that has held although a setting gives it up.
#[derive(Serialize)]
pub(crate) struct Unpromised {
    property: &'static str,
    setting: String,
}

impl Unpromised {
    pub(crate) fn all(names: Vec<(&'static str, String)>) -> Vec<Self> {
        names.into_iter().map(|(property, setting)| Self { property, setting }).collect()
    }
}

impl<'a> Json<'a> {
    pub(crate) fn of(cx: &Context, scenario: &dyn AnyScenario, report: &'a RunReport) -> Self {
        let judged = report.properties.iter().map(|property| &property.judged);
        let violated =
            judged.filter(|it| matches!(it.standing, PropertyStatus::Broken(_) | PropertyStatus::NeverHappened));
        let causes = |name| scenario.blamed_settings(name).into_iter().map(move |weak| Cause::new(name, weak));
        Self {
            data: summary(cx, report),
            weak_settings: violated.flat_map(|judged| causes(judged.claim.name)).collect(),
            unpromised: Unpromised::all(unpromised(cx, scenario, report)),
        }
    }
}

impl<'a> Cause<'a> {
    pub(crate) fn new(property: &'a str, weak: WeakSetting) -> Self {
        let WeakSetting { setting, reason, cure, replay, .. } = weak;
        Self { property, setting: setting.into(), reason, cure, replay: replay.map(String::from) }
    }
}
