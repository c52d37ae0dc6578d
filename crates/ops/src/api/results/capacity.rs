//! The result of `capacity`.

use super::limit;
use crate::capacity::{Answer, Capacity, Edge, Side, Trial};
use serde_json::{Value, json};

/// The limits, in the unit of the setting.
pub fn json(findings: &Capacity) -> Value {
    let unit = findings.setting.unit;
    let answer = |answer: &Answer| {
        let (result, side) = match answer.edge() {
            Some(edge @ Edge::Between { .. }) => ("limit", edge.side()),
            Some(Edge::Always(_)) => ("always", None),
            Some(Edge::Never(_)) if !answer.is_unknown() => ("never", None),
            _ => ("unknown", None),
        };
        let seeds = answer
            .searches()
            .iter()
            .map(|search| json!({ "seed": search.seed, "limit": search.edge.and_then(Edge::holds) }));
        json!({
            "result": result,
            "holds": side.map(|side| if side == Side::Below { "below" } else { "above" }),
            "limit": answer.median().map(|(limit, _)| limit),
            "limit_text": answer.median().map(|(limit, _)| unit.write(limit)),
            "interval": answer.interval(),
            "cut_short_at": answer.cut_short_at(),
            "refused": answer.refused().map(|(value, reason)| json!({ "value": value, "reason": reason })),
            "seeds": seeds.collect::<Vec<_>>(),
        })
    };
    let objective = |found: &Answer| {
        let mut value = answer(found);
        value["fails_first"] = json!(found.failing().map(|trial| trial.unmet().collect::<Vec<_>>()));
        let relief = found.best_failure().or(found.failing()).and_then(|trial| trial.relief.as_ref());
        value["relief"] = json!(relief.map(|relief| json!({ "at": relief.value, "changes": relief.changes })));
        value["causes"] = json!(limit::causes(findings, found));
        value["caveats"] = json!(limit::caveats(findings, found));
        value["warnings"] = json!(found.unseen());
        value["saturates"] = json!(found.failing().and_then(Trial::bottleneck).map(|service| &service.name));
        value
    };
    let recovery = findings.recovery.as_ref().map(|(overload, found)| {
        let mut value = answer(found);
        value["overload"] = json!(overload.peak.as_millihertz());
        value["overload_ns"] = json!(overload.lasts.as_nanos());
        value
    });
    json!({
        "format_version": 1,
        "version": env!("CARGO_PKG_VERSION"),
        "title": findings.written.title,
        "setting": findings.setting.key.as_deref().unwrap_or("rate"),
        "unit": unit.name(),
        "without_faults": objective(&findings.healthy),
        "with_faults": findings.faulty.as_ref().map(objective),
        "recovery": recovery,
        "notes": findings.notes,
    })
}
