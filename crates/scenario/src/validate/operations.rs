//! Operations that no client can perform.

use super::{Collector, node_names};
use crate::file::Scenario;
use crate::reading::diagnostic::help_for;
use crate::running::configured::{AnyConfigured, Refusal};
use faultlab_core::engine::trace::NodeInfo;

/// What is wrong with the list of operations in this cluster.
pub(super) fn problems(file: &Scenario, settings: &dyn AnyConfigured, infos: &[NodeInfo], found: &mut Collector<'_>) {
    let clients: Vec<NodeInfo> = infos.iter().filter(|info| info.client).cloned().collect();
    if clients.is_empty() && !file.operation.is_empty() {
        let message = format!("{} has no clients that could ask for an operation", settings.about().name);
        return found.add(&["operation", "0", "client"], message, "leave `[[operation]]` out");
    }
    for (index, operation) in file.operation.iter().enumerate() {
        let number = index.to_string();
        let place = |key: &'static str| ["operation", number.as_str(), key];
        if operation.at >= file.duration {
            let message = format!("the operation begins at {}, but the run is over at {}", operation.at, file.duration);
            found.add(&place("at"), message, "begin earlier or run longer");
        }
        if !clients.iter().any(|info| info.name == operation.client) {
            let help = help_for("clients", &operation.client, node_names(&clients));
            found.add(&place("client"), format!("no client is called `{}`", operation.client), help);
        }
        match settings.check_op(&operation.ask) {
            Ok(()) => {}
            Err(Refusal::Unread(expected)) => {
                let message = format!("`{}` is no operation of {}", operation.ask, settings.about().name);
                found.add(&place("ask"), message, expected);
            }
            Err(Refusal::Impossible(why)) => {
                found.add(&place("ask"), why, "ask for something else, or change `[config]`");
            }
        }
    }
}
