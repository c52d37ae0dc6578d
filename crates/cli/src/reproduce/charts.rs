//! The charts of a study.

use crate::files::Batch;
use crate::numbers::count;
use crate::{Context, output};
use faultlab_core::engine::Span;
use faultlab_ops::api::results::study::Sheet;
use faultlab_render::charts::{self, Chart, ChartError, Curve, Curves, Format, Known, Laws, Place, Point};
use faultlab_scenario::study::{By, Figure, Law, Line, Published, Statistic};
use faultlab_search::explore::study::{Comparison, Measured};
use std::path::Path;

pub(super) const FOLDER: &str = "studies";

/// Draws and writes every figure of the study.
pub(super) fn draw(cx: &Context, out: &Path, png: bool, sheet: &Sheet) -> crate::Result<()> {
    let folder = out.join(FOLDER);
    let mut batch = Batch::new(cx, &folder)?;
    let mut written = Vec::new();
    let mut add = |name: &str, draw: &dyn Fn(Format) -> Result<Chart, ChartError>| -> crate::Result<()> {
        written.extend(crate::charts::formats(png).map(|format| folder.join(format!("{name}.{}", format.extension()))));
        crate::charts::add(&mut batch, name, png, draw)
    };
    for figure in sheet.figures {
        let curves = curves(sheet, figure);
        let end = if figure.name.is_empty() { String::new() } else { format!("-{}", figure.name) };
        add(&format!("{}{end}", sheet.name), &|format| charts::draw_curves(&curves, format))?;
    }
    if let Some(law) = &sheet.law {
        let laws = laws(sheet, law);
        add(sheet.name, &|format| charts::draw_laws(&laws, format))?;
    }
    batch.finish()?;
    for place in written {
        output::wrote(&place);
    }
    Ok(())
}

/// The curves of a figure, with what is known about them.
fn curves(sheet: &Sheet, figure: &Figure) -> Curves {
    let all: Vec<usize> = (0..sheet.parts.len()).collect();
    let shown = if figure.cases.is_empty() { &all } else { figure.cases };
    Curves {
        title: figure.title.to_owned(),
        origin: origin(sheet),
        curves: shown.iter().map(|place| curve(&sheet.parts[*place].measured)).collect(),
    }
}

/// Where a chart comes from.
fn origin(sheet: &Sheet) -> String {
    format!(
        "faultlab reproduce {}  ·  {} a case  ·  Faultlab {}",
        sheet.name,
        count(u64::from(sheet.parts.first().map_or(0, |part| part.measured.trials)), "trial"),
        env!("CARGO_PKG_VERSION")
    )
}

/// The formulas of a law, with what was measured.
fn laws(sheet: &Sheet, law: &Law) -> Laws {
    const STEPS: u32 = 200;
    let point = |(case, at): &(usize, f64)| {
        let shares = sheet.parts[*case]
            .measured
            .comparisons
            .iter()
            .find(|comparison| comparison.published.statistic == Statistic::Share);
        let estimate = shares.and_then(|comparison| comparison.measured)?;
        Some(Point { at: *at, value: estimate.value, interval: (estimate.low, estimate.high) })
    };
    let line = |line: &Line| charts::Law {
        name: line.name.to_owned(),
        heights: (0..=STEPS).map(|step| (line.formula)(law.upto * f64::from(step) / f64::from(STEPS))).collect(),
        points: line.cases.iter().filter_map(point).collect(),
    };
    Laws {
        title: law.title.to_owned(),
        origin: origin(sheet),
        across: law.across.to_owned(),
        upto: law.upto,
        laws: law.lines.iter().map(line).collect(),
    }
}

fn curve(measured: &Measured) -> Curve {
    let known = |comparison: &Comparison| {
        let Published { statistic, value, by, .. } = comparison.published;
        let place = match statistic {
            Statistic::Quantile(per_mille) => Place::Quantile(per_mille),
            Statistic::LongestOf(_) => Place::Quantile(1_000),
            Statistic::Mean => Place::Mean,
            Statistic::Share | Statistic::Longer(_) => return None,
        };
        Some(Known { length: Span::from_nanos((value * 1e6) as u64), place, printed: matches!(by, By::Print(_)) })
    };
    Curve {
        name: measured.case.clone(),
        lengths: measured.lengths.clone(),
        trials: measured.trials,
        known: measured.comparisons.iter().filter_map(known).collect(),
    }
}
