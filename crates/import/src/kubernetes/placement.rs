//! How the pods of a workload are replaced, and the machine to which they are pinned.

use super::Object;
use crate::document::Node;
use crate::operation::{Amount, Rollout};
use faultlab_core::engine::Share;

const HOSTNAME: &str = "kubernetes.io/hostname";

/// The strategy of a Deployment, unless it is the default.
pub(super) fn rollout(workload: &Object) -> Option<Rollout> {
    let strategy = workload.node.at("spec.strategy").filter(|_| workload.kind == "Deployment")?;
    let default = Rollout::default();
    if strategy.at("type").and_then(|kind| kind.one_of(&["RollingUpdate", "Recreate"])) == Some("Recreate") {
        return Some(Rollout { recreate: true, ..default });
    }
    let bound = |key| strategy.at("rollingUpdate")?.at(key)?.parsed(amount);
    let rollout = Rollout {
        recreate: false,
        max_surge: bound("maxSurge").unwrap_or(default.max_surge),
        max_unavailable: bound("maxUnavailable").unwrap_or(default.max_unavailable),
    };
    (rollout != default).then_some(rollout)
}

fn amount(text: &str) -> Option<Amount> {
    Some(match text.strip_suffix('%') {
        // No rollout starts more new pods than the workload has.
        Some(percent) => Amount::Share(Share::from_ppm(percent.parse::<u32>().ok()?.min(100) * 10_000)),
        None => Amount::Instances(text.parse().ok()?),
    })
}

/// The only node on which a pod may run. A rule that allows several stays unread, and so is reported.
pub(super) fn machine(pod: &Node) -> Option<String> {
    // In a pod that runs, `nodeName` is only what the scheduler has chosen.
    let named = pod.at("spec.nodeName").filter(|_| pod.at("status.phase").is_none());
    let selected = || pod.at("spec.nodeSelector")?.get(HOSTNAME).map(|name| &**name);
    let name = named.or_else(selected).or_else(|| required(pod))?;
    name.parsed(|name| (!name.is_empty() && !name.contains(['$', '{'])).then(|| name.to_owned()))
}

/// A node must fit one of the terms of an affinity, and all expressions of that.
fn required(pod: &Node) -> Option<&Node> {
    let affinity = pod.at("spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution")?;
    let [term] = affinity.items_at("nodeSelectorTerms") else { return None };
    let mut expressions = term.items_at("matchExpressions").iter().chain(term.items_at("matchFields"));
    expressions.find_map(|expression| {
        let [name] = expression.items_at("values") else { return None };
        let [key, operator] = ["key", "operator"].map(|key| expression.at(key).and_then(Node::peek));
        let pins = matches!(key, Some(HOSTNAME | "metadata.name")) && operator == Some("In");
        pins.then_some(&**name).inspect(|_| ["key", "operator"].into_iter().for_each(|key| expression.dismiss_at(key)))
    })
}
