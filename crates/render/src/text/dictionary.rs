//! Translations, from the gettext files that the site is translated with.

use faultlab_core::engine::Text;
use faultlab_core::engine::text::fill;
use std::collections::BTreeMap;
use std::str::FromStr;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Locale {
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
        Self::chosen_or(option, Self::default())
    }

    /// The same, where a language that was `remembered` counts if neither says anything.
    ///
    /// # Errors
    /// If the variable names another language.
    pub fn chosen_or(option: Option<Self>, remembered: Self) -> Result<Self, String> {
        #[allow(clippy::disallowed_methods, reason = "the language of a text decides nothing")]
        let variable = std::env::var("FAULTLAB_LANG").unwrap_or_default();
        let option = option.or(variable.is_empty().then_some(remembered));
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
pub struct Dictionary {
    texts: BTreeMap<String, String>,
}

/// Contexts of the site whose entries the command needs too.
const SHARED: [&str; 3] = ["", "lab", "grades"];

impl Dictionary {
    /// Reads the texts of gettext files. An entry that is empty, fuzzy or only for the site is left out.
    pub fn read<'a>(files: impl IntoIterator<Item = &'a str>) -> Self {
        let entries = files.into_iter().flat_map(Entry::all).filter(|entry| SHARED.contains(&&*entry.context));
        entries.map(|entry| (entry.english, entry.translation)).collect()
    }

    pub(crate) fn get(&self, english: &str) -> Option<&str> {
        self.texts.get(&key(english)).map(String::as_str)
    }

    /// A text with each of its paragraphs translated. One without a translation stays as it is.
    pub fn tr(&self, text: &str) -> String {
        let paragraph = |english| self.get(english).unwrap_or(english);
        text.split("\n\n").map(paragraph).collect::<Vec<_>>().join("\n\n")
    }

    /// A translated sentence, with these parts in the places of `{1}`, `{2}` and so on.
    pub fn fill(&self, text: &str, parts: &[&str]) -> String {
        fill(&self.tr(text), &[&[""], parts].concat())
    }

    /// A text with its template and its values translated. Values between backticks are code, and stay.
    pub fn say(&self, text: &Text) -> String {
        let template = self.tr(text.template());
        let value = |(index, value): (usize, &Text)| match template.contains(&format!("`{{{index}}}`")) {
            true => value.to_string(),
            false => self.say(value),
        };
        // Chinese has no space between sentences.
        fill(&template, &Vec::from_iter(text.values().iter().enumerate().map(value))).replace("。 ", "。")
    }

    pub fn is_empty(&self) -> bool {
        self.texts.is_empty()
    }
}

impl FromIterator<(String, String)> for Dictionary {
    fn from_iter<I: IntoIterator<Item = (String, String)>>(entries: I) -> Self {
        let entry = |(english, translation): (String, String)| (key(&english), without_markup(&translation));
        Self { texts: entries.into_iter().map(entry).collect() }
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
    without_links(markdown.split_whitespace().collect::<Vec<_>>().join(" ").replace("**", ""))
        .replace("\\*", "*")
        .replace("\\[", "[")
        .replace("\\]", "]")
}

/// Markdown with only the labels of its links.
pub fn without_links(mut text: String) -> String {
    while let Some((before, rest)) = text.split_once("](") {
        let (before, label) = before.rsplit_once('[').unwrap_or(("", before));
        let after = rest.split_once(')').map_or("", |(_, after)| after);
        text = format!("{before}{label}{after}");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::Dictionary;
    use faultlab_core::text;

    const FILE: &str = r#"msgid "It **opens**, see [retries](1)."
msgstr ""
"它会**打开**，"
"参见[重试](1)。"

#, fuzzy
msgid "Old"
msgstr "旧"

msgid "{0} gets {1}"
msgstr "{0} 得到 {1}"

msgctxt "lab"
msgid "{0} gets {1} votes."
msgstr "{0} 得到 {1} 票。"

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

    #[test]
    fn a_text_is_translated_by_its_template_whatever_its_values_say() {
        let votes = text!("{} gets {} votes.", "a gets b. {1}", 3);
        let nested = text!("({votes})");
        assert_eq!(Dictionary::read([FILE]).say(&nested), "(a gets b. {1} 得到 3 票。)");
    }
}
