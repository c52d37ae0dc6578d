//! Charts as files.

use crate::Result;
use crate::files::Batch;
use crate::output::{self, Failure};
use faultlab_render::charts::{self, Chart, ChartError, Format};

/// SVG, and with `--png` that format too.
pub(crate) fn formats(png: bool) -> impl Iterator<Item = Format> {
    [Format::Svg].into_iter().chain(png.then_some(Format::Png))
}

/// Adds a chart in these [`formats`]. `name` has no extension.
pub(crate) fn add(
    batch: &mut Batch,
    name: &str,
    png: bool,
    draw: impl Fn(Format) -> std::result::Result<Chart, ChartError>,
) -> Result<()> {
    formats(png).try_for_each(|format| {
        batch.put(&format!("{name}.{}", format.extension()), draw(format).map_err(undrawable)?.bytes)
    })
}

/// A chart that cannot be drawn.
pub(crate) fn undrawable(error: ChartError) -> Failure {
    Failure::input(
        format!("the charts cannot be drawn: {error}"),
        "nothing that was measured is lost; please report this",
    )
}

/// Says which letters of a text charts of pixels cannot show.
pub(crate) fn warn_of_letters(text: &str) {
    let missing = charts::missing_letters(text);
    if !missing.is_empty() {
        output::note(&format!("The PNG charts cannot show these letters: {missing}. The SVG charts can."));
    }
}
