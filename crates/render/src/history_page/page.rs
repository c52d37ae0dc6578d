//! The page: its modules, its styles, and the history that it shows.

use super::block;
use crate::html::{Module, Page};
use faultlab_history::history::{History, Incident};
use faultlab_history::judgement::Judged;
use faultlab_history::linearizability::Order;

#[derive(Clone, Copy)]
pub struct Shown<'a> {
    pub title: &'a str,
    pub history: &'a History,
    pub judged: &'a Judged,
    /// The legal order of each key, if the model has any.
    pub orders: &'a [Order],
    pub nemesis: &'a [Incident],
}

/// How many operations a browser can show smoothly.
pub const MOST_OPERATIONS: usize = 1_000_000;

/// Modules by their paths below `src/`, with their texts.
macro_rules! modules {
    ($($path:literal),* $(,)?) => {
        [$(($path, include_str!(concat!("../", $path)))),*]
    };
}

/// The modules of the page, each after all that it imports.
const MODULES: &[Module] = &modules![
    "explorer/page/run/numbers.js",
    "explorer/page/run/bytes.js",
    "explorer/page/run/load.js",
    "explorer/page/view/stretch.js",
    "explorer/page/view/scale.js",
    "explorer/page/view/colours.js",
    "explorer/page/draw/canvas.js",
    "explorer/page/draw/brush.js",
    "explorer/page/panel/dom.js",
    "explorer/page/app/pointer.js",
    "history_page/page/text/strings.js",
    "history_page/page/data/history.js",
    "history_page/page/data/sorted.js",
    "history_page/page/data/axis.js",
    "history_page/page/data/way.js",
    "history_page/page/data/words.js",
    "history_page/page/data/lanes.js",
    "history_page/page/data/contradiction.js",
    "history_page/page/data/search.js",
    "history_page/page/view/address.js",
    "history_page/page/view/moments.js",
    "history_page/page/view/standing.js",
    "history_page/page/draw/sheet.js",
    "history_page/page/draw/bars.js",
    "history_page/page/draw/order.js",
    "history_page/page/draw/cycle.js",
    "history_page/page/draw/nemesis.js",
    "history_page/page/draw/diagram.js",
    "history_page/page/draw/overview.js",
    "history_page/page/panel/toolbar.js",
    "history_page/page/panel/legend.js",
    "history_page/page/panel/operation.js",
    "history_page/page/panel/order.js",
    "history_page/page/panel/verdict.js",
    "history_page/page/panel/help.js",
    "history_page/page/app/walk.js",
    "history_page/page/app/keys.js",
    "history_page/page/app/skeleton.js",
    "history_page/page/app/page.js",
    "history_page/page/app/main.js",
];

const STYLES: &[&str] = &[include_str!("../explorer/page/page.css"), include_str!("page/history.css")];

const WITHOUT_SCRIPT: &str = "This page draws the history with JavaScript, which is switched off. `faultlab judge` says \
                              the same in words, and `--svg` draws the violation.";

pub fn page(shown: &Shown) -> String {
    let blocks = [block::encode(shown)];
    Page { title: shown.title, styles: STYLES, modules: MODULES, without_script: WITHOUT_SCRIPT, blocks: &blocks }
        .assemble()
}
