//! A lesson's text as a file that needs no book: in the reader's two languages, and with a command in the place of each link.

use super::{Chosen, Lab, Result};
use crate::Lesson;
use crate::exercises::{self, create};
use crate::language::Language;
use std::fs;
use std::path::PathBuf;

/// In a lesson's text, this stands above the block with the declaration of its exercise.
const EXERCISE: &str = "<!-- exercise -->";

impl Lab<'_> {
    /// Writes the text and its picture beside the answer. Returns where the text is.
    pub(super) fn write_handout(&self, chosen: &Chosen) -> Result<PathBuf> {
        let name = self.root.join(exercises::FOLDER).join(chosen.name());
        let extension = if self.dictionary.is_empty() { "md" } else { "zh-CN.md" };
        let language = chosen.language().unwrap_or(Language::Rust);
        let mut path = name.with_extension(extension);
        // A copy for another language may have the reader's notes, so it stays.
        if fs::read_to_string(&path).is_ok_and(|old| !old.contains(&format!("<!-- For {}.", language.name()))) {
            path = name.with_extension(format!("{}.{extension}", language.name()));
        }
        create(&path, || Ok(self.console.respell(&self.handout(chosen, language)?)))?;
        if let Some(picture) = &chosen.syllabus.picture {
            create(&name.with_extension("svg"), || picture.svg(chosen))?;
        }
        Ok(path)
    }

    fn handout(&self, chosen: &Chosen, language: Language) -> Result<String> {
        let mut out = format!(
            "<!-- For {}. `faultlab lab start` writes this file again if you delete it. -->\n",
            language.name()
        );
        // Even parts are prose, and odd ones are blocks of code.
        let mut is_exercise = false;
        for (place, part) in chosen.text("lesson.md")?.split("\n```").enumerate() {
            if place % 2 == 0 {
                is_exercise = part.ends_with(EXERCISE);
                let blocks = part.trim_end_matches(EXERCISE).split("\n\n").map(|block| self.block(block));
                out += &chosen.respell(&blocks.collect::<Vec<_>>().join("\n\n"));
            } else if let Some(stub) = language.translated_stub(chosen.lesson, &self.dictionary).filter(|_| is_exercise)
            {
                out += &format!("```{}\n{}{}\n```", language.name(), stub.types, stub.functions.trim_end());
            } else {
                out += &format!("\n```{part}\n```");
            }
        }
        Ok(out)
    }

    /// A heading, a paragraph, a picture, a list or a table. The book translates each item and each cell apart.
    fn block(&self, block: &str) -> String {
        let mut pieces: Vec<String> = Vec::new();
        for line in block.split('\n') {
            match pieces.last_mut() {
                Some(piece)
                    if !piece.is_empty() && !line.is_empty() && marker(line).is_empty() && !line.starts_with('|') =>
                {
                    *piece += &format!("\n{line}");
                }
                _ => pieces.push(line.to_owned()),
            }
        }
        let piece = |piece: &String| {
            if piece.starts_with('|') {
                return piece
                    .split(" | ")
                    .map(|cell| self.within(cell, signs_around(cell)))
                    .collect::<Vec<_>>()
                    .join(" | ");
            }
            if let Some((words, file)) = piece.strip_prefix("![").and_then(|rest| rest.rsplit_once("](")) {
                return format!("![{}]({file}", self.tr(words));
            }
            let (marker, text) = piece.split_at(marker(piece).len());
            format!("{marker}{}", self.within(text, if is_italic(text) { &['*'] } else { &[] }))
        };
        pieces.iter().map(piece).collect::<Vec<_>>().join("\n")
    }

    /// Translates what stands between these signs, and says how to follow its links.
    fn within(&self, text: &str, signs: &[char]) -> String {
        let inner = text.trim_matches(signs);
        let (english, ways) = without_links(inner);
        let translation = match self.tr(inner) {
            same if same == inner => english,
            translation if ways.is_empty() => translation,
            translation => format!("{translation}（{}）", ways.join("，")),
        };
        text.replacen(inner, &translation, 1)
    }
}

fn is_italic(text: &str) -> bool {
    text.starts_with('*') && !text.starts_with("**") && text.ends_with('*')
}

/// What is no part of the text of a table's cell.
fn signs_around(cell: &str) -> &'static [char] {
    if is_italic(cell.trim_matches(['|', ' '])) { &['|', ' ', '*'] } else { &['|', ' '] }
}

/// What makes a line a heading, a quotation or an item of a list.
fn marker(line: &str) -> &str {
    let Some((first, _)) = line.split_once(' ') else { return "" };
    let is_number = first.strip_suffix('.').is_some_and(|number| number.len() == 1 && number.parse::<u8>().is_ok());
    if is_number || matches!(first, "#" | "##" | "###" | "-" | ">") { &line[..=first.len()] } else { "" }
}

/// Replaces each link within the book by its words and the way there. Also returns the ways of all links.
fn without_links(text: &str) -> (String, Vec<String>) {
    let (mut out, mut ways) = (String::new(), Vec::new());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("](")
        && let Some((target, after)) = after.split_once(')')
    {
        let (prose, words) = before.rsplit_once('[').unwrap_or(("", before));
        let way = way_to(target);
        out += &format!("{prose}{words} ({way})");
        ways.push(way);
        rest = after;
    }
    (out + rest, ways)
}

/// The command that shows what a link leads to, or else its address.
fn way_to(target: &str) -> String {
    let file = target.split('#').next().unwrap_or_default();
    if let Some(page) = file.strip_prefix("../catalogue/").and_then(|file| file.strip_suffix("/page.md")) {
        return format!("`faultlab explain {page}`");
    }
    match (file.strip_suffix(".md").and_then(Lesson::named), file.strip_prefix("../")) {
        (Some(lesson), _) => format!("`faultlab lab start {}`", lesson.name()),
        (None, Some(file)) => format!("`book/src/{file}` in Faultlab's repository"),
        (None, None) => format!("<{target}>"),
    }
}
