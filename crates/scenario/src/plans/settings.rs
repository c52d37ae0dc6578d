//! Other settings of the pattern for a plan, which are still those of the system that the file names.
//!
//! [`Pattern::vary`](crate::Pattern::vary) knows nothing of the file. So its draw is corrected here: what the file writes stays, a
//! profile keeps its mechanism, timeouts fit the file's network, and no guarantee of the file is given up.

use super::timeouts::{self, Timeouts};
use super::{Quantity, is_sensible};
use crate::file::Scenario;
use crate::pattern::class::Class;
use crate::pattern::tradeoff::Tradeoff;
use crate::running::configured::AnyConfigured;
use crate::running::weak;
use faultlab_check::Kind;
use faultlab_core::engine::random::Stream;
use std::sync::Arc;
use toml::{Table, Value};

/// How often settings are drawn until they give up no guarantee. After that the plan has those of the file.
const DRAWS: usize = 32;

/// Other settings of the pattern, and then another load that fits them. `plan` is `file` with another network.
pub(super) fn draw(
    file: &Scenario,
    plan: &Scenario,
    own: &Arc<dyn AnyConfigured>,
    class: Class,
    rng: &dyn Fn(Quantity) -> Stream,
    said: &Table,
) -> Arc<dyn AnyConfigured> {
    let section = |name| said.get(name).and_then(Value::as_table);
    let sensible = |varied: &Arc<dyn AnyConfigured>| is_sensible(plan, &**varied);
    let has_profile = ["config", "workload"].iter().filter_map(|name| said.get(*name)).any(names_a_profile);
    let round_trip = timeouts::round_trip(file, said);
    let stream = &mut rng(Quantity::Settings);
    let mut settings = own.clone();
    for _ in 0..DRAWS {
        let drawn = own.vary(class, stream, section("config"));
        let fitted = match round_trip {
            _ if has_profile => own.with_config(&deployment(&**own, &*drawn)).filter(sensible),
            Some(round_trip) => {
                let timeouts = Timeouts { keys: own.about().timeouts, round_trip };
                let choices = timeouts.fit(config(&**own), config(&*drawn), section("config"));
                choices.iter().filter_map(|table| own.with_config(table)).find(sensible)
            }
            None => Some(drawn).filter(sensible),
        };
        let Some(fitted) = fitted else { break };
        if !gives_up_more(file, &**own, &*fitted) {
            settings = fitted;
            break;
        }
    }
    let varied = settings.vary_load(class, &mut rng(Quantity::Load), section("workload"));
    Some(varied).filter(sensible).unwrap_or(settings)
}

fn config(settings: &dyn AnyConfigured) -> Table {
    let [config, _] = settings.whole_tables();
    config
}

fn names_a_profile(value: &Value) -> bool {
    match value {
        Value::Table(table) => table.contains_key("profile") || table.values().any(names_a_profile),
        Value::Array(list) => list.iter().any(names_a_profile),
        _ => false,
    }
}

/// The file's `[config]`, with the drawn values of the settings that describe the deployment and not the product.
fn deployment(own: &dyn AnyConfigured, drawn: &dyn AnyConfigured) -> Table {
    let keys = own.about().deployment;
    let mut table = config(own);
    table.extend(config(drawn).into_iter().filter(|(key, _)| keys.contains(&key.as_str())));
    table
}

/// Whether the drawn settings have a tradeoff that the file has not, against a property by which they are judged.
fn gives_up_more(file: &Scenario, own: &dyn AnyConfigured, drawn: &dyn AnyConfigured) -> bool {
    let known = weak::tradeoffs(file, own);
    let mut new: Vec<Tradeoff> = weak::tradeoffs(file, drawn);
    new.retain(|tradeoff| !known.iter().any(|known| known.reason == tradeoff.reason));
    if new.is_empty() {
        return false;
    }
    // No plan is held to recovery in time.
    let mut judged = drawn.properties().into_iter().filter(|property| property.kind != Kind::Settles);
    judged.any(|property| new.iter().any(|tradeoff| tradeoff.properties.contains(&property.name)))
}
