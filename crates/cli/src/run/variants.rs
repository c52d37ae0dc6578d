//! The chart that overlays the runs of a file and its variants. It lies among the charts of the file's own run.

use super::Row;
use crate::files::{self, Batch};
use crate::{Context, Result, charts};
use faultlab_render::charts::{Course, draw_variants};
use faultlab_scenario::RunReport;
use std::path::{Path, PathBuf};

const CHART: &str = "charts/variants";

/// What the chart shows of a run; `None` without a trace.
pub(super) fn course(path: &Path, report: &RunReport) -> Option<Course> {
    let name = files::name_of(path).unwrap_or("as written").to_owned();
    let gauges = Vec::from_iter(report.measures.iter().filter_map(|(headline, _)| headline.gauge_name()));
    Some(Course::of(name, report.trace.as_ref()?, &report.stats.series, &gauges))
}

/// Writes the chart of each file that has run with its variants, and returns where.
pub(super) fn write_charts(cx: &Context, paths: &[PathBuf], rows: &[Row], png: bool) -> Result<Vec<PathBuf>> {
    let runs = Vec::from_iter(paths.iter().zip(rows));
    let mut written = Vec::new();
    for runs in runs.chunk_by(|(one, _), (next, _)| files::is_variant_of(next, one)) {
        let [(path, Row { outcome: Ok(report), folder: Some(folder), .. }), _, ..] = runs else { continue };
        let courses = Vec::from_iter(runs.iter().filter_map(|(_, row)| row.course.clone()));
        if files::name_of(path).is_some() || courses.iter().all(Course::is_empty) {
            continue;
        }
        let origin = format!("the variants of one file  ·  pattern {}  ·  seed {}", report.pattern, report.seed);
        let mut batch = Batch::new(cx, folder)?;
        charts::add(&mut batch, CHART, png, |format| draw_variants(&report.title, &origin, &courses, format))?;
        batch.finish()?;
        written.push(folder.join(CHART).with_extension("svg"));
    }
    Ok(written)
}
