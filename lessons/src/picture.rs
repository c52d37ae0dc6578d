//! The picture of a lesson: counters of its runs over time, as SVG.

use crate::folder::Folder;
use faultlab_core::engine::Span;
use faultlab_core::engine::trace::RecordKind;
use faultlab_scenario::{RunOptions, RunReport};
use serde::Deserialize;
use std::collections::BTreeSet;
use std::fmt::Write as _;

/// The edges of the area with the curves.
const LEFT: u64 = 56;
const RIGHT: u64 = 620;
const TOP: u64 = 44;
const BOTTOM: u64 = 224;

/// The colour and the dashes of each curve, so that colour is not the only difference.
const PENS: [(&str, &str); 4] = [("#c2410c", "7 4"), ("#1d4ed8", "none"), ("#475569", "2 3"), ("#047857", "9 3 2 3")];

/// `[picture]` of `lesson.toml`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Picture {
    /// What is counted, with the unit.
    pub title: String,
    pub scenario: String,
    /// Over how long each point adds up.
    pub every: Span,
    /// At most four curves.
    pub curves: Vec<Curve>,
}

/// One counter of one version.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Curve {
    /// Its name in the legend.
    pub label: String,
    /// Whose version runs.
    #[serde(default = "crate::syllabus::reference")]
    pub version: String,
    pub count: String,
}

impl Picture {
    /// Runs the scenario for a curve.
    fn measure(&self, folder: &Folder, curve: &Curve) -> Result<(String, Vec<u64>), String> {
        let scenario = folder.scene(&self.scenario, &curve.version)?.load(folder.lesson, None)?;
        let report = scenario.run(&RunOptions { trace: true, ..RunOptions::default() });
        if !report.counters.contains_key(curve.count.as_str()) {
            return Err(format!("lesson.toml: no run counts `{}`", curve.count));
        }
        Ok((curve.label.clone(), self.sums(&report, &curve.count)))
    }

    /// The sum of a counter in each interval of a run.
    fn sums(&self, report: &RunReport, count: &str) -> Vec<u64> {
        let every = self.every.as_nanos().max(1);
        let mut sums = vec![0; (report.duration.as_nanos() / every) as usize];
        for record in report.trace.iter().flat_map(|trace| &trace.records) {
            if let RecordKind::Note { name, amount } = record.what
                && name == count
                && let Some(sum) = sums.get_mut((record.time.as_nanos() / every) as usize)
            {
                *sum += amount;
            }
        }
        sums
    }

    /// Runs the scenario and draws it.
    pub fn svg(&self, folder: &Folder) -> Result<String, String> {
        let curves = self.curves.iter().map(|curve| self.measure(folder, curve)).collect::<Result<Vec<_>, _>>()?;
        Ok(self.draw(&curves))
    }

    /// Draws its counters for a run of the reader's answer and one of the reference. None if they show no difference.
    pub(crate) fn compare(&self, yours: &RunReport, reference: &RunReport) -> Option<String> {
        let counts: BTreeSet<&str> = self.curves.iter().map(|curve| curve.count.as_str()).collect();
        let mut curves = Vec::new();
        for count in counts {
            let [own, right] = [yours, reference].map(|report| self.sums(report, count));
            // One point is no curve.
            if own != right && own.len() > 1 {
                curves.extend([
                    (format!("{count}, with your answer"), own),
                    (format!("{count}, with the reference"), right),
                ]);
            }
        }
        (!curves.is_empty()).then(|| self.draw(&curves))
    }

    /// Draws curves, each with its label.
    fn draw(&self, curves: &[(String, Vec<u64>)]) -> String {
        let most = curves.iter().flat_map(|(_, sums)| sums).copied().max().unwrap_or(0).max(1);
        let points = curves.iter().map(|(_, sums)| sums.len()).max().unwrap_or(0).max(1) as u64;
        let top = most.next_multiple_of(step(most));
        let y = |value: u64| BOTTOM - value * (BOTTOM - TOP) / top;
        let x = |halves: u64| LEFT + halves * (RIGHT - LEFT) / (2 * points);
        let height = BOTTOM + 38 + 20 * curves.len() as u64;
        let mut out = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 640 {height}\" width=\"640\" font-family=\"sans-serif\" \
             font-size=\"14\" fill=\"#1c2733\">\n<rect width=\"640\" height=\"{height}\" fill=\"#fff\"/>\n\
             <text x=\"{LEFT}\" y=\"24\" font-weight=\"bold\">{}</text>\n",
            escaped(&self.title)
        );
        for value in (0..=top).step_by(step(most) as usize) {
            let _ = writeln!(out, "<path d=\"M{LEFT} {}H{RIGHT}\" stroke=\"#d8dee6\"/>", y(value));
            let _ = writeln!(out, "<text x=\"{}\" y=\"{}\" text-anchor=\"end\">{value}</text>", LEFT - 8, y(value) + 5);
        }
        for point in (0..=points).step_by(step(points) as usize) {
            let (x, y, time) = (x(2 * point), BOTTOM + 20, self.every.times(point));
            let _ = writeln!(out, "<text x=\"{x}\" y=\"{y}\" text-anchor=\"middle\">{time}</text>");
        }
        let legend = (BOTTOM + 44..).step_by(20);
        for (((label, sums), (colour, dashes)), row) in curves.iter().zip(PENS).zip(legend) {
            let pen = format!("fill=\"none\" stroke=\"{colour}\" stroke-width=\"2\" stroke-dasharray=\"{dashes}\"");
            let line: Vec<String> =
                (0..).zip(sums).map(|(point, sum)| format!("{},{}", x(2 * point + 1), y(*sum))).collect();
            let _ = writeln!(out, "<polyline points=\"{}\" {pen}/>", line.join(" "));
            let _ = writeln!(out, "<path d=\"M{LEFT} {}h32\" {pen}/>", row - 5);
            let _ = writeln!(out, "<text x=\"{}\" y=\"{row}\">{}</text>", LEFT + 40, escaped(label));
        }
        out + "</svg>\n"
    }
}

/// A round distance that gives at most six marks up to this value.
fn step(most: u64) -> u64 {
    let mut steps = (0..18).flat_map(|power| [1, 2, 5].map(|digit| digit * 10u64.pow(power)));
    steps.find(|step| most <= 6 * step).unwrap_or(most)
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}
