//! A document as Markdown, as for a comment on a pull request.

use super::{Block, Document, Table, indented, mark};
use crate::text::one_line;

impl Document {
    pub fn markdown(&self) -> String {
        self.markdown_under("###")
    }

    fn markdown_under(&self, title: &str) -> String {
        let block = |(index, block): (usize, &Block)| match block {
            Block::Heading(text) => format!("{} {}\n", if index == 0 { title } else { "####" }, escaped(text)),
            Block::Note(text) => escaped(text) + "\n",
            Block::Statement(subject, text) => format!("**{}:** {}\n", escaped(subject), escaped(text)),
            Block::Fact(name, text) => format!("**{}.** {}\n", escaped(name), escaped(text)),
            Block::Item(is_good, text) => format!("{}{}\n", mark(*is_good), escaped(text)),
            // Nothing in an indented block can end it.
            Block::Code("", code) => indented(code, 4),
            Block::Code(caption, code) => format!("{caption}\n\n{}", indented(code, 4)),
            Block::Table(rows) => table(rows),
            Block::Cards(cards) => Vec::from_iter(cards.iter().map(|card| card.markdown_under("####"))).join("\n"),
            Block::Links(_) | Block::Picture(_) => String::new(),
        };
        Vec::from_iter(self.0.iter().enumerate().map(block).filter(|text| !text.is_empty())).join("\n")
    }
}

fn table(table: &Table) -> String {
    let columns = table.head.len();
    let mut out = String::new();
    for (number, row) in table.all_rows().enumerate() {
        let indent = if row[0].text.starts_with(' ') { "&emsp;" } else { "" };
        let cells = (0..columns).map(|column| row.get(column).map(|cell| escaped(&cell.text)).unwrap_or_default());
        out += &format!("| {indent}{} |\n", cells.collect::<Vec<_>>().join(" | "));
        if number == 0 {
            out += &format!("|---|{}\n", "--:|".repeat(columns.saturating_sub(1)));
        }
    }
    if table.left_out > 0 { out + &format!("\nAnd {} more.\n", table.left_out) } else { out }
}

/// Names and titles stay text. They make no link, no markup and no mention of a person.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for character in one_line(text).trim().chars() {
        match character {
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '|' | '~' | '&' | '$' => out.extend(['\\', character]),
            // GitHub finds these even behind a backslash.
            '@' | '#' => out.extend([character, '\u{2060}']),
            _ => out.push(character),
        }
    }
    out
}
