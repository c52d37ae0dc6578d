//! The result of `impact`.

use faultlab_core::engine::Span;
use faultlab_ops::impact::{Fault, Loss, Ranking, Row};
use serde_json::{Value, json};
use std::path::Path;

/// The ranking. If its scenarios lie in a folder, each row names its file there.
pub fn json(ranking: &Ranking, folder: Option<&Path>) -> Value {
    let numbers = |loss: &Loss| {
        json!({
            "lost": loss.lost,
            "recovers": loss.is_complete.then_some(loss.recovery.is_some()),
            "recovery_ns": loss.recovery.filter(|_| loss.is_complete).map(Span::as_nanos),
            "latency_p99_ns": loss.p99.map(Span::as_nanos),
        })
    };
    let row = |row: &Row| {
        let fault = |(fault, loss): (Fault, &Loss)| (fault.name().to_owned(), numbers(loss));
        let cures = row.cures.iter().map(|(cure, loss)| {
            let helps = loss.is_better_than(row.worst().1);
            json!({ "cure": cure.name, "helps": helps, "changes": cure.changes, "result": numbers(loss) })
        });
        json!({
            "target": row.target.name,
            "kind": row.target.scope.name(),
            "instances": row.target.scope.instances(),
            "scenario": folder.map(|folder| folder.join(&row.target.file).display().to_string()),
            "worst": row.worst().0.name(),
            "faults": row.faults().map(fault).collect::<serde_json::Map<_, _>>(),
            "cures": cures.collect::<Vec<_>>(),
        })
    };
    json!({
        "format_version": 1,
        "version": env!("CARGO_PKG_VERSION"),
        "title": ranking.title,
        "seed": ranking.seed,
        "fault_ns": ranking.lasts.as_nanos(),
        "watched_ns": ranking.watched.as_nanos(),
        "slow": ranking.slow,
        "requests_during_fault": ranking.requests,
        "single_points_of_failure": ranking.single_points(),
        "rows": ranking.rows.iter().map(row).collect::<Vec<_>>(),
    })
}
