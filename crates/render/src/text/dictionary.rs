//! Translations, from the gettext files that the site is translated with.

use std::collections::BTreeMap;
use std::str::FromStr;

/// A language that people read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Locale {
    /// The language of the sources.
    #[default]
    English,
    /// Simplified Chinese.
    Chinese,
}

impl Locale {
    /// What the option `--lang` says, or else the variable `FAULTLAB_LANG`.
    ///
    /// # Errors
    /// If the variable names another language.
    pub fn chosen(option: Option<Self>) -> Result<Self, String> {
        #[allow(clippy::disallowed_methods, reason = "the language of a text decides nothing")]
        let variable = std::env::var("FAULTLAB_LANG").unwrap_or_default();
        option.map_or_else(|| variable.parse().map_err(|cure| format!("FAULTLAB_LANG is `{variable}`: {cure}")), Ok)
    }
}

impl FromStr for Locale {
    type Err = &'static str;

    fn from_str(tag: &str) -> Result<Self, Self::Err> {
        match tag.to_lowercase().replace('_', "-").as_str() {
            "" | "en" => Ok(Self::English),
            "zh" | "zh-cn" => Ok(Self::Chinese),
            _ => Err("choose `en` or `zh-CN`"),
        }
    }
}

/// An entry of a gettext file.
pub(crate) struct Entry {
    /// Empty if it has none.
    pub(crate) context: String,
    pub(crate) english: String,
    pub(crate) translation: String,
}

impl Entry {
    /// Those of a file that are neither empty nor fuzzy.
    pub(crate) fn all(file: &str) -> Vec<Self> {
        let is_fuzzy = |line: &str| line.starts_with("#,") && line.contains("fuzzy");
        let read = |entry: &str| {
            let [context, english, translation] = ["msgctxt ", "msgid ", "msgstr "].map(|word| field(entry, word));
            (!english.is_empty() && !translation.is_empty()).then_some(Self { context, english, translation })
        };
        let file = file.replace("\r\n", "\n");
        file.split("\n\n").filter(|entry| !entry.lines().any(is_fuzzy)).filter_map(read).collect()
    }
}

/// Translations by their English. The default has none, so everything stays in English.
#[derive(Clone, Debug, Default)]
pub struct Dictionary(BTreeMap<String, String>);

impl Dictionary {
    /// Reads the texts of gettext files. An entry that is empty, fuzzy or has a context is left out.
    pub fn read<'a>(files: impl IntoIterator<Item = &'a str>) -> Self {
        let entries = files.into_iter().flat_map(Entry::all).filter(|entry| entry.context.is_empty());
        Self(entries.map(|entry| (key(&entry.english), without_markup(&entry.translation))).collect())
    }

    /// The translation of one paragraph.
    pub(crate) fn get(&self, english: &str) -> Option<&str> {
        self.0.get(&key(english)).map(String::as_str)
    }

    /// A text with each of its paragraphs translated. One without a translation stays as it is.
    pub fn tr(&self, text: &str) -> String {
        let paragraph = |english| self.get(english).unwrap_or(english);
        text.split("\n\n").map(paragraph).collect::<Vec<_>>().join("\n\n")
    }

    /// A translated sentence, with these parts in the places of `{1}`, `{2}` and so on.
    pub fn fill(&self, text: &str, parts: &[&str]) -> String {
        let fill = |piece: &str| {
            let (number, rest) = piece.split_once('}')?;
            Some(format!("{}{rest}", parts.get(number.parse::<usize>().ok()?.checked_sub(1)?)?))
        };
        let sentence = self.tr(text);
        let mut pieces = sentence.split('{');
        let first = pieces.next().unwrap_or_default().to_owned();
        pieces.fold(first, |out, piece| out + &fill(piece).unwrap_or_else(|| format!("{{{piece}")))
    }
}

/// The string after a keyword. Editors may continue it on further lines.
fn field(entry: &str, keyword: &str) -> String {
    let mut lines = entry.lines().skip_while(|line| !line.starts_with(keyword));
    let first = lines.next().map(|line| &line[keyword.len()..]);
    let strings = first.into_iter().chain(lines.take_while(|line| line.starts_with('"')));
    strings.filter_map(|string| serde_json::from_str::<String>(string).ok()).collect()
}

/// The site gives a claim a capital letter where the terminal does not, so in a sentence the case does not count.
fn key(english: &str) -> String {
    let text = without_markup(english);
    if text.ends_with('.') { text.to_lowercase() } else { text }
}

/// Markdown on one line, without strong emphasis, escapes and the addresses of links.
fn without_markup(markdown: &str) -> String {
    let mut text = markdown.split_whitespace().collect::<Vec<_>>().join(" ").replace("**", "");
    while let Some((before, rest)) = text.split_once("](") {
        let (before, label) = before.rsplit_once('[').unwrap_or(("", before));
        let after = rest.split_once(')').map_or("", |(_, after)| after);
        text = format!("{before}{label}{after}");
    }
    text.replace("\\*", "*").replace("\\[", "[").replace("\\]", "]")
}

#[cfg(test)]
mod tests {
    use super::Dictionary;

    const FILE: &str = r#"msgid "It **opens**, see [retries](1)."
msgstr ""
"它会**打开**，"
"参见[重试](1)。"

#, fuzzy
msgid "Old"
msgstr "旧"

msgid "{1} of {2} right."
msgstr "{2} 题中答对 {1} 题。"
"#;

    #[test]
    fn a_paragraph_is_found_whatever_its_lines_and_links() {
        let dictionary = Dictionary::read([FILE]);
        assert_eq!(
            dictionary.tr("It **opens**,\nsee [retries](../retries/page.md).\n\nOld"),
            "它会打开，参见重试。\n\nOld"
        );
        assert_eq!(dictionary.fill("{1} of {2} right.", &["{2}", "3"]), "3 题中答对 {2} 题。");
    }
}
