//! Plans with a single long fault: each tolerated kind on each server, one after the other.
//!
//! Drawn faults are mostly short and overlap. So they seldom leave a program alone with one fault until all its timeouts have passed.

use super::super::Scenario;
use super::{ENTITY, FAMILY, Plan, variations};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, SpanRange};
use faultlab_scenario::Class;
use toml::Value;

/// Each round of seeds has these plans anew, with other times and another seed.
const ROUND: u64 = 4 * FAMILY;
/// They take every fourth seed of a round, until all have been tried.
const SPACING: u64 = 4;

/// The plan with this number, if it is one of these.
pub(super) fn plan(scenario: &Scenario, number: u64) -> Option<Plan> {
    if number % SPACING != SPACING - 1 {
        return None;
    }
    let kinds = scenario.file.config.tolerated();
    let count = kinds.len() as u64 * u64::from(scenario.file.config.servers());
    let (place, places) = (number % ROUND / SPACING, ROUND / SPACING);
    if place >= count {
        return None;
    }
    // If they do not fit into one round, the next one goes on.
    let index = (number / ROUND * places + place) % count;
    let (server, kind) = (index / kinds.len() as u64, kinds[(index % kinds.len() as u64) as usize]);

    let mut of_kind = scenario.file.clone();
    of_kind.set("tolerates", Value::try_from([kind]).expect("kinds are words"));
    let mut faults = Plan::drawn(&of_kind, Class::Storm, number).faults.into_iter();
    let mut fault = faults.find(|fault| !fault.contains_key("upon"))?;

    // With one seed for all, the same server leads in each plan, and so one of them hits it.
    let calm = Plan::drawn(&scenario.file, Class::Calm, number - number % ROUND);
    let (from, until) = (calm.file.faults_from().unwrap_or_default(), calm.file.until());
    let rng = &mut Stream::new(number, Domain::Plan, ENTITY);
    let at = from + rng.span(SpanRange::new((until - from) / 4, (until - from) / 2));
    fault.insert("at".into(), at.to_string().into());
    if let Some(lasts) = fault.get_mut("for") {
        *lasts = rng.span(SpanRange::new((until - at) / 2, until - at)).to_string().into();
    }
    variations::aim(&mut fault, &calm.file.plan(0).machines.get(NodeId(server as u32)).name);
    Some(Plan { faults: vec![fault], ..calm }).filter(|plan| plan.scenario().is_some())
}
