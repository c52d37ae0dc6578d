//! The text that a tool returns. An assistant's context is small, so a reply stays below 8,000 bytes with all its JSON.

use crate::Result;
use crate::layout::fact;
use crate::output::{Failure, Report as _, plain};
use faultlab_report::words::clip;

/// The most bytes of a text as JSON writes it. The rest of a reply has less than 500.
const MOST_BYTES: usize = 7_400;

/// The most bytes of a fact, such as a link.
pub(super) const LONGEST_FACT: usize = 3_000;

/// The most bytes of one page of a long text.
const PAGE: usize = 6_800;

/// The most letters of a line. JSON needs up to four bytes for each.
const LONGEST_LINE: usize = 1_500;

/// A body, which is cut if it is too long, and facts below it, which are kept.
pub(super) struct Answer {
    body: String,
    facts: String,
    pub(super) is_error: bool,
}

impl Answer {
    pub(super) fn new(body: &str) -> Self {
        Self { body: plain(body), facts: String::new(), is_error: false }
    }

    pub(super) fn error(failure: &Failure) -> Self {
        Self { is_error: true, ..Self::new(&failure.text()) }
    }

    /// One page of a long text, counted from 1.
    pub(super) fn page(text: &str, number: u64) -> Result<Self> {
        let pages = pages(&plain(text), PAGE);
        let count = pages.len() as u64;
        if !(1..=count).contains(&number) {
            return Err(Failure::input(format!("there is no page {number}"), format!("ask for page 1 to {count}")));
        }
        let place = match number < count {
            true => format!("{number} of {count}; call again with page = {}", number + 1),
            false if count > 1 => format!("{number} of {count}"),
            false => String::new(),
        };
        Ok(Self::new(&pages[number as usize - 1]).with("Page", &place))
    }

    /// The same with one more fact. An empty one is left out.
    pub(super) fn with(mut self, name: &str, text: &str) -> Self {
        let line = plain(&fact(name, text));
        // A part of a command or a link would be worse than none.
        let fits = size(&self.facts) + size(&line) <= 2 * LONGEST_FACT;
        self.facts += &if fits { line } else { plain(&fact(name, "is too long to show")) };
        self
    }

    pub(super) fn text(&self) -> String {
        let pages = pages(&self.body, MOST_BYTES - size(&self.facts) - 100);
        let cut = match pages[1..].iter().map(|page| page.lines().count()).sum() {
            0_usize => String::new(),
            lines => format!("\n[{lines} more lines are left out]"),
        };
        format!("{}{cut}\n\n{}", pages[0].trim_end(), self.facts).trim().to_owned()
    }
}

/// How many bytes JSON needs for a text that has no control characters but line breaks and tabs.
fn size(text: &str) -> usize {
    text.len() + text.matches(['"', '\\', '\n', '\r', '\t']).count()
}

/// The text in parts of at most so many bytes, broken between lines. There is at least one.
fn pages(text: &str, most: usize) -> Vec<String> {
    let mut pages = Vec::new();
    let mut page = String::new();
    for line in text.lines() {
        let line = clip(line, LONGEST_LINE.min(most / 4 - 1)) + "\n";
        if size(&page) + size(&line) > most {
            pages.push(std::mem::take(&mut page));
        }
        page += &line;
    }
    pages.push(page);
    pages
}
