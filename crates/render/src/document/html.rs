//! A document as a page that needs no script and no other file.

use super::{Block, Cell, Document, Table, mark};
use crate::text::{BAD, escaped};

impl Document {
    /// `title` is that of the browser's tab, and `lang` a tag such as `en`.
    pub fn html(&self, title: &str, lang: &str) -> String {
        let (title, body) = (escaped(title), self.elements("h1"));
        format!(include_str!("page.html"), lang = lang, title = title, style = include_str!("page.css"), body = body)
    }

    fn elements(&self, title: &str) -> String {
        let element = |(index, block): (usize, &Block)| match block {
            Block::Heading(text) => format!("<{0}>{1}</{0}>", if index == 0 { title } else { "h2" }, escaped(text)),
            Block::Note(text) => format!("<p>{}</p>", prose(text)),
            Block::Statement(subject, text) => format!("<p><b>{}:</b> {}</p>", escaped(subject), prose(text)),
            Block::Fact(name, text) => format!("<p><b>{}.</b> {}</p>", escaped(name), prose(text)),
            Block::Item(is_good, text) => format!("<div>{}{}</div>", mark(*is_good), prose(text)),
            Block::Code(caption, code) => {
                format!("{caption}<pre><code>{}</code></pre>", Vec::from_iter(code.lines().map(escaped)).join("\n"))
            }
            Block::Table(rows) => format!("<div class=\"sheet\"><table>\n{}</table></div>", table(rows)),
            Block::Cards(cards) => {
                let cards: String =
                    cards.iter().map(|card| format!("<article>{}</article>\n", card.elements("h3"))).collect();
                format!("<div class=\"cards\">\n{cards}</div>")
            }
            Block::Links(links) => {
                format!("<div>{}</div>", Vec::from_iter(links.iter().map(|(label, to)| link(label, to))).join(" · "))
            }
            Block::Picture(svg) => format!("<div class=\"sheet\">\n{svg}</div>"),
        };
        self.0.iter().enumerate().map(|block| element(block) + "\n").collect()
    }
}

/// A text with code between its backticks.
fn prose(text: &str) -> String {
    let piece =
        |(index, piece): (usize, &str)| if index % 2 == 1 { format!("<code>{piece}</code>") } else { piece.into() };
    escaped(text).split('`').enumerate().map(piece).collect()
}

fn link(label: &str, address: &str) -> String {
    format!("<a href=\"{}\">{}</a>", escaped(address), escaped(label))
}

fn table(table: &Table) -> String {
    let row = |cells: String| if cells.is_empty() { cells } else { format!("<tr>{cells}</tr>\n") };
    let group = |(label, count): &(&str, usize)| match label.is_empty() {
        true => format!("<td colspan=\"{count}\"></td>"),
        false => format!("<th colspan=\"{count}\">{label}</th>"),
    };
    let groups = row(table.groups.iter().map(group).collect());
    let head = row(table.head.iter().map(|cell| format!("<th scope=\"col\">{}</th>", escaped(&cell.text))).collect());
    let body: String = table.rows.iter().map(|cells| row(cells.iter().enumerate().map(cell).collect())).collect();
    format!("<thead>\n{groups}{head}</thead>\n<tbody>\n{body}</tbody>\n")
}

fn cell((column, Cell { text, style, link: address, badge, bar }): (usize, &Cell)) -> String {
    let indent = if text.starts_with(' ') { "&emsp;" } else { "" };
    let mut content = address.as_ref().map_or_else(|| escaped(text.trim_start()), |address| link(text, address));
    content.extend(badge.map(|badge| format!(" <mark>{badge}</mark>")));
    match bar {
        _ if column == 0 => format!("<th scope=\"row\">{indent}{content}</th>"),
        Some((length, hint)) => {
            format!("<td class=\"bar\" style=\"--bar: {length}%\" title=\"{}\">{content}</td>", escaped(hint))
        }
        None if *style == Some(BAD) => format!("<td class=\"bad\">{content}</td>"),
        None => format!("<td>{content}</td>"),
    }
}
