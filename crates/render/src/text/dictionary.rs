//! Translations, from the gettext files that the site is translated with.

use super::Message;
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
    /// The entries that have values, with their translations.
    forms: Vec<(String, String)>,
}

/// Contexts of the site whose entries the command needs too.
const SHARED: [&str; 3] = ["", "lab", "grades"];

impl Dictionary {
    /// Reads the texts of gettext files. An entry that is empty, fuzzy or only for the site is left out.
    pub fn read<'a>(files: impl IntoIterator<Item = &'a str>) -> Self {
        let entries = files.into_iter().flat_map(Entry::all).filter(|entry| SHARED.contains(&&*entry.context));
        let (forms, texts): (Vec<_>, Vec<_>) = entries.partition(|entry| entry.english.contains("{0}"));
        let text = |entry: Entry| (key(&entry.english), without_markup(&entry.translation));
        let form = |entry: Entry| (without_markup(&entry.english), without_markup(&entry.translation));
        Self { texts: texts.into_iter().map(text).collect(), forms: forms.into_iter().map(form).collect() }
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
        filled(&self.tr(text), |number| parts.get(number.checked_sub(1)?).copied())
    }

    /// A message with its template and its values translated.
    pub fn say(&self, message: &Message) -> String {
        message.text(&|Message { template, .. }| {
            let form = self.forms.iter().find(|(form, _)| form == template).map(|(_, translation)| &**translation);
            form.or_else(|| self.get(template)).map(str::to_owned)
        })
    }

    pub fn is_empty(&self) -> bool {
        self.texts.is_empty()
    }

    /// Translates a text that a program has put together from sentences and values, by the forms with `{0}` that the site uses for the
    /// same. A sentence without a translation stays as it is.
    pub fn recognised(&self, text: &str) -> String {
        if self.is_empty() {
            return text.to_owned();
        }
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let sentences: Vec<&str> = text.split_inclusive(". ").collect();
        let (mut out, mut done) = (String::new(), 0);
        while done < sentences.len() {
            // An entry may have several sentences, and the longest counts.
            let found = |end: usize| Some((end, self.entry_or_form(sentences[done..end].concat().trim_end())?));
            let found = (done + 1..=sentences.len()).rev().find_map(found);
            let (end, translation) = found.unwrap_or_else(|| (done + 1, sentences[done].to_owned()));
            out += &translation;
            done = end;
        }
        out
    }

    /// Of several forms, that one counts which leaves the least of the text to its values.
    fn entry_or_form(&self, text: &str) -> Option<String> {
        if let Some(translation) = self.get(text) {
            return Some(translation.to_owned());
        }
        let fitting = self.forms.iter().filter_map(|(form, translation)| Some((values_in(form, text)?, translation)));
        let within_sentences = fitting.filter(|(values, _)| values.iter().all(|it| *it != text && !it.contains(". ")));
        let (values, translation) = within_sentences.min_by_key(|(values, _)| values.concat().len())?;
        let is_code = |number: usize| translation.contains(&format!("`{{{number}}}`"));
        let value =
            |(number, value): (usize, &str)| if is_code(number) { value.to_owned() } else { self.recognised(value) };
        let values: Vec<String> = values.into_iter().enumerate().map(value).collect();
        Some(filled(translation, |number| values.get(number).map(String::as_str)))
    }
}

/// A form with a value in the place of each number in braces.
pub(super) fn filled<'a>(form: &str, value: impl Fn(usize) -> Option<&'a str>) -> String {
    let fill = |piece: &str| {
        let (number, rest) = piece.split_once('}')?;
        Some(format!("{}{rest}", value(number.parse().ok()?)?))
    };
    let mut pieces = form.split('{');
    let first = pieces.next().unwrap_or_default().to_owned();
    pieces.fold(first, |out, piece| out + &fill(piece).unwrap_or_else(|| format!("{{{piece}")))
}

/// What a text has where its form has `{0}`, `{1}` and so on, in this order.
fn values_in<'a>(form: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let (first, mut form) = form.split_once("{0}")?;
    let mut rest = text.strip_prefix(first)?;
    let mut values = Vec::new();
    while let Some((words, later)) = form.split_once(&format!("{{{}}}", values.len() + 1)) {
        let (value, after) = rest.split_once(words)?;
        values.push(value);
        (form, rest) = (later, after);
    }
    values.push(rest.strip_suffix(form)?);
    Some(values)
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
    use super::{Dictionary, Message};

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
    fn a_message_is_translated_by_its_template_whatever_its_values_say() {
        let votes = Message::new("{0} gets {1} votes.", [Message::value("a gets b. {1}"), Message::value(3)]);
        assert_eq!(votes.to_string(), "a gets b. {1} gets 3 votes.");
        let nested = Message::new("({0})", [votes]);
        assert_eq!(Dictionary::read([FILE]).say(&nested), "(a gets b. {1} 得到 3 票。)");
    }

    #[test]
    fn sentences_are_translated_one_by_one_by_the_form_that_fits_best() {
        let text = "n1 gets 3 votes. It opens, see retries. No entry. n2 gets [1, 2]";
        assert_eq!(
            Dictionary::read([FILE]).recognised(text),
            "n1 得到 3 票。它会打开，参见重试。No entry. n2 得到 [1, 2]"
        );
        assert_eq!(Dictionary::default().recognised(text), text);
    }
}
