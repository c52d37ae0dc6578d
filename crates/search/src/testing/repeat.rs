//! Whether a seed gives the same run twice.

use super::TestFailure;
use crate::explore::mix::Mix;
use faultlab_core::engine::trace::{Record, Trace};
use faultlab_scenario::{AnyScenario, Orders, RunOptions};

const CURE: &str = "An actor depends on something that the seed does not decide. Use `BTreeMap` in place of `HashMap`, `ctx.clock()` in place of \
    the real time, and the random numbers of `ctx`, and keep no state in a `static`.";

/// Fails for the first of these seeds whose two runs differ.
pub(super) fn verify(
    scenario: &dyn AnyScenario,
    mix: Mix,
    seeds: impl Iterator<Item = u64>,
) -> Result<(), TestFailure> {
    for seed in seeds {
        let class = mix.class(seed);
        let plan = scenario.draw(class, Orders::default(), seed);
        // The runs with a trace are the ones compared: another pair of runs might agree by chance.
        let [first, second] = [(); 2].map(|()| plan.run(&RunOptions { trace: true, ..RunOptions::default() }));
        let traces = first.trace.as_ref().zip(second.trace.as_ref());
        let difference = traces.and_then(|(first, second)| first_difference(first, second));
        if difference.is_some() || first.digest != second.digest {
            let difference =
                difference.unwrap_or_else(|| "  They differ in something that a trace does not show.\n".into());
            let head = format!("seed {seed} of class `{class}` does not repeat: two runs of it differ");
            return Err(TestFailure::Scenario(format!("{head}\n\n{difference}\n{CURE}")));
        }
    }
    Ok(())
}

fn first_difference(first: &Trace, second: &Trace) -> Option<String> {
    let length = first.records.len().max(second.records.len());
    let index = (0..length).find(|index| first.records.get(*index) != second.records.get(*index))?;
    let tell = |record: Option<&Record>| match record {
        Some(record) => {
            let node = record.node.map_or("", |node| &first.header.nodes[node.index()].name);
            format!("{} {node} {:?}", record.time, record.what)
        }
        None => "nothing more".into(),
    };
    let [one, other] = [first, second].map(|trace| tell(trace.records.get(index)));
    let common = index.checked_sub(1).map(|last| format!("  Both runs:   {}\n", tell(first.records.get(last))));
    Some(format!("{}  First run:   {one}\n  Second run:  {other}\n", common.unwrap_or_default()))
}
