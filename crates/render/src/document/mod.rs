//! A result as headings, facts, tables and notes, which a terminal, Markdown and HTML all show.
//!
//! Texts are plain: each printer escapes them, so names from a user's files make no markup.

mod html;
mod markdown;
mod table;

pub use table::{Cell, Table};

use crate::text::{BAD, BOLD, DIM, GOOD, broken, columns, one_line, styled};

/// Where the text of a fact begins.
pub const FACT: &str = "            ";

#[derive(Default)]
pub struct Document(pub Vec<Block>);

pub enum Block {
    /// The first is the title.
    Heading(String),
    /// A paragraph that a reader may skip.
    Note(String),
    /// A paragraph that begins with its subject and a colon.
    Statement(String, String),
    /// A short name, and a text beside it.
    Fact(String, String),
    /// An item below a heading, which may be marked as good or bad.
    Item(Option<bool>, String),
    /// Lines to paste, after their caption if that is not empty.
    Code(&'static str, String),
    Table(Table),
    /// Small documents, which a page shows in boxes.
    Cards(Vec<Document>),
    /// Labels and addresses. Only a page has them.
    Links(Vec<(String, String)>),
    /// SVG, which is not escaped. Only a page has it.
    Picture(String),
}

impl Document {
    /// The text for a terminal with so many columns.
    pub fn terminal(&self, width: usize) -> String {
        let mut out = String::new();
        let mut previous = None;
        for block in &self.0 {
            let text = block.terminal(width);
            let is_attached = matches!(
                (previous, block),
                (None, _)
                    | (_, Block::Item(..) | Block::Code(..))
                    | (Some(&Block::Heading(_)), Block::Note(_))
                    | (Some(&Block::Fact(..)), Block::Fact(..))
            );
            if !text.is_empty() {
                out += if is_attached { "" } else { "\n" };
                out += &text;
                previous = Some(block);
            }
        }
        out
    }
}

impl Block {
    fn terminal(&self, width: usize) -> String {
        match self {
            Self::Heading(text) => styled(BOLD, &one_line(text)) + "\n",
            Self::Note(text) => styled(DIM, &broken(text, "", width)) + "\n",
            Self::Statement(subject, text) => broken(&format!("{subject}: {text}"), "  ", width) + "\n",
            Self::Fact(name, text) => fact(name, &broken(text, FACT, width)),
            Self::Item(None, text) => format!("  {}\n", broken(text, "  ", width)),
            Self::Item(Some(is_good), text) => {
                let mark = styled(if *is_good { GOOD } else { BAD }, mark(Some(*is_good)).trim_end());
                format!("  {mark} {}\n", broken(text, "    ", width))
            }
            Self::Code("", code) => indented(code, 6),
            Self::Code(caption, code) => indented(caption, 3) + &indented(code, 6),
            Self::Table(table) => table.to_string(),
            Self::Cards(cards) => Vec::from_iter(cards.iter().map(|card| card.terminal(width))).join("\n"),
            Self::Links(_) | Self::Picture(_) => String::new(),
        }
    }
}

fn mark(is_good: Option<bool>) -> &'static str {
    is_good.map_or("", |is_good| if is_good { "✓ " } else { "✗ " })
}

fn indented(text: &str, spaces: usize) -> String {
    text.lines().map(|line| format!("{:spaces$}{line}\n", "")).collect()
}

/// A line, or several, that begin with what they are about; nothing if there is nothing to say.
pub fn fact(name: &str, text: &str) -> String {
    if text.is_empty() {
        return String::new();
    }
    let gap = " ".repeat(FACT.len().saturating_sub(columns(name)));
    format!("{}{gap}{text}\n", styled(BOLD, name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::is_mark;

    fn sample() -> Document {
        let table = Table::new(["Name", "lost"]).rows([["店 <a>", "5%"], ["  part", "100%"]]).left_out(2);
        Document(vec![
            Block::Heading("A *shop*".into()),
            Block::Note("Ask @me about `x`".into()),
            Block::Table(table),
            Block::Fact("Note".into(), "one two three".into()),
            Block::Item(Some(true), "it helps".into()),
            Block::Code("", "a = 1\nb = <2>".into()),
        ])
    }

    #[test]
    fn a_terminal_aligns_wide_characters_and_wraps_facts() {
        let expected = "A *shop*\nAsk @me about `x`\n\nName    lost\n店 <a>    5%\n  part  100%\n\
            and 2 more; --verbose shows all\n\nNote        one two\n            three\n  ✓ it helps\n      a = 1\n      b = <2>\n";
        assert_eq!(sample().terminal(20).replace(is_mark, ""), expected);
    }

    #[test]
    fn texts_make_no_markup() {
        let markdown = sample().markdown();
        assert!(markdown.starts_with("### A \\*shop\\*\n\nAsk @\u{2060}me about \\`x\\`\n"), "{markdown}");
        assert!(
            markdown.contains("|---|--:|\n| 店 \\<a\\> | 5% |\n| &emsp;part | 100% |\n\nAnd 2 more.\n"),
            "{markdown}"
        );
        let html = sample().html("<title>", "en");
        for part in
            ["&lt;title&gt;", "<h1>A *shop*</h1>", "<code>x</code>", "店 &lt;a&gt;</th>", "a = 1\nb = &lt;2&gt;"]
        {
            assert!(html.contains(part), "{part} in {html}");
        }
    }
}
