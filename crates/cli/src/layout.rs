//! Text in lines that fit the terminal.

pub(super) use faultlab_render::document::{Block, Cell, Document, FACT, Table, fact};
use faultlab_render::text::Dictionary;
pub(super) use faultlab_render::text::{broken, columns, one_line};

/// No line is made longer than this, however wide the terminal is: longer ones are hard to read.
pub(super) const WIDEST: usize = 110;

/// How long lines may be: as wide as the terminal, within reason. `COLUMNS` comes first, as in `--help`.
pub(super) fn width() -> usize {
    #[allow(clippy::disallowed_methods, reason = "the command may read the environment")]
    let named = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse::<usize>().ok());
    let terminal = || terminal_size::terminal_size_of(std::io::stdout()).map(|(width, _)| usize::from(width.0));
    named.or_else(terminal).map_or(WIDEST, |width| width.clamp(60, WIDEST))
}

/// A text in lines of at most [`width`] letters, broken between words. The first is thought to begin after `indent`, the others do.
pub(super) fn wrapped(text: &str, indent: &str) -> String {
    broken(text, indent, width())
}

/// So many of these translated hints, each with its number.
pub(super) fn first_hints(hints: &[String], number: usize, words: &Dictionary) -> String {
    let name = |index: usize| words.fill("Hint {1} of {2}", &[&(index + 1).to_string(), &hints.len().to_string()]);
    hints.iter().take(number).enumerate().map(|(index, hint)| fact(&name(index), &wrapped(hint, FACT))).collect()
}
