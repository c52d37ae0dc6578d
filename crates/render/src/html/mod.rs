//! Pages that are one HTML file: they work offline, without a server and without a build tool.
//!
//! A page consists of JavaScript modules that are [joined into one script](link), styles, and blocks of data. A block is
//! compressed by zlib, written in base64 letters, and unpacked by the browser's own `DecompressionStream`. Base64 has no letter that
//! means anything to HTML, so no text of a user can become part of the page; the title, the one text that stands outside of a block,
//! is escaped. A content security policy forbids every request, and every script but ours.

mod block;
mod link;
#[cfg(test)]
#[path = "tests/unpack.rs"]
pub(super) mod unpack;

pub(super) use block::{Column, Sections};
pub(super) use link::Module;

use base64::prelude::{BASE64_STANDARD, Engine as _};

const HTML: &str = include_str!("page.html");

/// What a page is made of.
pub(super) struct Page<'a> {
    /// What the browser shows as its name.
    pub(super) title: &'a str,
    pub(super) styles: &'a [&'a str],
    /// Its modules, each after all that it imports.
    pub(super) modules: &'a [Module],
    /// What stands there where JavaScript is switched off.
    pub(super) without_script: &'a str,
    /// Its data.
    pub(super) blocks: &'a [Vec<u8>],
}

impl Page<'_> {
    /// The file.
    pub(super) fn assemble(&self) -> String {
        let (title, script) = (escaped(self.title), link::link(self.modules));
        let blocks: Vec<String> = self.blocks.iter().map(|block| BASE64_STANDARD.encode(block)).collect();
        let blocks =
            blocks.iter().flat_map(|block| ["<script type=\"text/plain\" class=\"run\">", block, "</script>\n"]);
        let parts = [
            ("title", vec![&*title]),
            ("style", self.styles.to_vec()),
            ("noscript", vec![self.without_script]),
            ("runs", blocks.collect()),
            ("script", vec![&script]),
        ];
        let lengths = parts.iter().flat_map(|(_, texts)| texts).map(|text| text.len());
        let mut page = String::with_capacity(HTML.len() + lengths.sum::<usize>());
        let mut rest = HTML;
        for (name, texts) in parts {
            let (before, after) =
                rest.split_once(&format!("{{{{{name}}}}}")).expect("the page has a place for each part");
            page.push_str(before);
            page.extend(texts);
            rest = after;
        }
        page + rest
    }
}

/// The text as HTML shows it, in ASCII.
fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;");
    let plain = |letter: char| if letter.is_ascii() { letter.into() } else { format!("&#{};", u32::from(letter)) };
    text.chars().map(plain).collect()
}
