//! The curve of each objective, from the runs that the searches made.

use super::{Arguments, report};
use crate::files::Batch;

use crate::{Context, Result, text};
use faultlab_core::engine::ordered::Sorting;
use faultlab_ops::capacity::{Answer, Capacity, Trial, Unit};
use faultlab_render::charts::{self, Objective, Probes};
use faultlab_scenario::Expectation;

/// Adds the chart, and returns the name of its file. An objective without a number has none.
pub(super) fn add(
    cx: &Context,
    batch: &mut Batch,
    findings: &Capacity,
    arguments: &Arguments,
) -> Result<Option<&'static str>> {
    let Capacity { setting, written, .. } = findings;
    if written.expectations.is_empty() {
        return Ok(None);
    }
    let vary = setting.key().map(|key| format!(" --vary {key}")).unwrap_or_default();
    let capacity = charts::Capacity {
        title: written.title.clone(),
        origin: format!(
            "{}  ·  Faultlab {}",
            text::command(cx, "capacity", &arguments.file, &vary),
            env!("CARGO_PKG_VERSION")
        ),
        across: format!("{}{}", setting.key().unwrap_or("requests".into()), setting.unit.axis()),
        objectives: written.expectations.iter().map(objective).collect(),
        searches: report::answers(findings).map(|(name, answer)| probes(&name, answer, setting.unit)).collect(),
    };
    crate::charts::add(batch, "capacity", arguments.png, |format| charts::draw_capacity(&capacity, format))?;
    Ok(Some("capacity.svg"))
}

/// Whether the bound is on a share that should be nearly whole. The chart then shows what is missing, where 99 % and 99.9 % lie apart.
fn is_nearly_whole(bound: &Expectation) -> bool {
    matches!(Unit::of(bound.bound.limit), (Unit::PartsPerMillion, 900_000..))
}

/// A number of this bound, as the chart takes it.
fn drawn(bound: &Expectation, (unit, number): (Unit, u64)) -> u64 {
    unit.thousandths(if is_nearly_whole(bound) { 1_000_000_u64.saturating_sub(number) } else { number })
}

fn objective(bound: &Expectation) -> Objective {
    let (unit, limit) = Unit::of(bound.bound.limit);
    let name = format!("{}{}{}", if is_nearly_whole(bound) { "100% minus " } else { "" }, bound.name, unit.axis());
    let is_logarithmic = unit == Unit::Nanoseconds || is_nearly_whole(bound);
    Objective { name, limit: drawn(bound, (unit, limit)), is_logarithmic }
}

fn probes(name: &str, answer: &Answer, unit: Unit) -> Probes {
    let number = |bound: &Expectation| Unit::read(&bound.actual).map(|number| drawn(bound, number));
    let run = |trial: &Trial| (unit.thousandths(trial.value), trial.report.expectations.iter().map(number).collect());
    let mut runs: Vec<_> = answer.searches()[0].trials.iter().map(run).collect();
    runs.order_by_key(|(value, _)| *value);
    let joined = runs.len();
    runs.extend(answer.searches()[1..].iter().flat_map(|search| &search.trials).map(run));
    Probes {
        name: format!("{name}: {}", report::limit(answer, unit)),
        interval: answer.interval().map(|(least, most)| (unit.thousandths(least), unit.thousandths(most))),
        runs,
        joined,
    }
}
