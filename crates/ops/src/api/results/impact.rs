//! The results of `impact`.

use crate::impact::{Comparison, Difference, Fault, Harm, Loss, Part, Ranking, Row, Target, Tried};
use faultlab_core::engine::{Share, Span};
use serde_json::{Map, Value, json};
use std::path::Path;

/// The ranking. If its scenarios lie in a folder, each row names its file there.
pub fn json(ranking: &Ranking, folder: Option<&Path>) -> Value {
    let rows = |rows: &[Row]| rows.iter().map(|one| row(one, folder)).collect::<Vec<_>>();
    json!({
        "format_version": 1,
        "version": env!("CARGO_PKG_VERSION"),
        "title": ranking.title,
        "seed": ranking.seed,
        "fault_ns": ranking.lasts.as_nanos(),
        "watched_ns": ranking.watched.as_nanos(),
        "late_after_ns": ranking.late_after.as_nanos(),
        "objective_missed": ranking.missed,
        "resolution_ppm": ranking.resolution.as_ppm(),
        "slow": ranking.slow,
        "peak": ranking.peak_factor,
        "requests_during_fault": ranking.requests,
        "single_points_of_failure": ranking.single_points(),
        "rows": rows(&ranking.rows),
        "events": rows(&ranking.events),
        "notes": ranking.notes,
    })
}

/// The ranking of the new version, with the differences under `against`.
pub fn comparison(comparison: &Comparison, folder: Option<&Path>) -> Value {
    let side = |(share, recovers): (Share, bool)| json!({ "share_ppm": share.as_ppm(), "recovers": recovers });
    let difference = |difference: &Difference| {
        json!({
            "target": difference.target.name,
            "kind": difference.target.scope.name(),
            "worst_of_its_kind": difference.is_worst_place,
            "fault": difference.fault.name(),
            "part": difference.part,
            "destroyed_only": difference.is_of_destroyed,
            "old": difference.old.map(side),
            "new": side(difference.new),
            "recovery_ns": difference.recovery.map(|[old, new]| json!({ "old": old.as_nanos(), "new": new.as_nanos() })),
            "cause": difference.cause,
        })
    };
    let unranked = || json!({ "format_version": 1, "version": env!("CARGO_PKG_VERSION"), "title": comparison.title });
    let mut value = comparison.ranking.as_ref().map_or_else(unranked, |ranking| json(ranking, folder));
    value["against"] = json!({
        "without_faults": comparison.without_faults,
        "mended": comparison.mended,
        "renamed": comparison.renamed.iter().map(|(old, new)| json!({ "old": old, "new": new })).collect::<Vec<_>>(),
        "notes": comparison.notes,
        "worse": comparison.worse.iter().map(difference).collect::<Vec<_>>(),
        "better": comparison.better.iter().map(difference).collect::<Vec<_>>(),
    });
    value
}

/// One failure, before the ranking is complete.
pub fn failure(target: &Target, fault: Fault, loss: &Loss) -> Value {
    json!({
        "target": target.name,
        "kind": target.scope.name(),
        "instances": target.scope.instances(),
        "role": target.role(),
        "assumed": target.assumed,
        "fault": fault.name(),
        "result": numbers(loss),
    })
}

fn row(row: &Row, folder: Option<&Path>) -> Value {
    let fault = |(fault, loss): (Fault, &Loss)| (fault.name().to_owned(), numbers(loss));
    let harm_of = |Harm { target, fault, before, after, .. }: &Harm| {
        json!({
            "target": target.name,
            "kind": target.scope.name(),
            "fault": fault.name(),
            "before": numbers(before),
            "result": numbers(after),
        })
    };
    let cure = |Tried { cure, loss, helps, remains, harm, .. }: &Tried| {
        json!({
            "cure": cure.name,
            "helps": helps,
            "changes": cure.changes,
            "result": numbers(loss),
            "remains": remains.as_ref().map(|(fault, loss)| json!({ "fault": fault.name(), "result": numbers(loss) })),
            "harm": harm.as_ref().map(harm_of),
            "caveat": cure.caveat,
            "manifests": cure.manifests,
        })
    };
    json!({
        "target": row.target.name,
        "kind": row.target.scope.name(),
        "instances": row.target.scope.instances(),
        "role": row.target.role(),
        "assumed": row.target.assumed,
        "scenario": folder.map(|folder| folder.join(&row.target.file).display().to_string()),
        "worst": row.worst().0.name(),
        "faults": row.faults().map(fault).collect::<Map<_, _>>(),
        "cures": row.cures.iter().map(cure).collect::<Vec<_>>(),
    })
}

fn numbers(loss: &Loss) -> Value {
    let part = |part: &Part| json!({ "name": part.name, "queue": part.is_queue, "share_ppm": part.share.as_ppm() });
    json!({
        "lost": loss.lost,
        "late": loss.late,
        "share_ppm": loss.share().as_ppm(),
        "share_of_all_ppm": loss.of_all.as_ppm(),
        "parts": loss.parts.iter().filter(|part| part.stands_out).map(part).collect::<Vec<_>>(),
        "shares_ppm": Map::from_iter(loss.parts.iter().map(|part| (part.name.clone(), part.share.as_ppm().into()))),
        "recovers": loss.is_complete.then_some(loss.recovery.is_some()),
        "recovery_ns": loss.recovery.filter(|_| loss.is_complete).map(Span::as_nanos),
        "latency_p99_ns": loss.p99.map(Span::as_nanos),
        "guessed": loss.guessed,
    })
}
