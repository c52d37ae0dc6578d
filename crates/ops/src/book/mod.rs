//! The book's catalogue, as far as `faultlab explain` needs it: which page or symptom a name means.

pub mod search;

use faultlab_render::text::{Dictionary, without_links};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What `explain` shows of a `page.toml`. The book's generator checks these files.
#[derive(Default, Deserialize, Serialize)]
#[serde(default)]
pub struct Page {
    pub id: String,
    pub name: String,
    pub zh: String,
    pub summary: String,
    /// The first paragraph of the summary in `page.md`, or of the page if it has none.
    pub definition: String,
    pub aliases: Vec<String>,
    pub patterns: Vec<String>,
    pub lessons: Vec<String>,
    pub practice: Vec<Practice>,
    pub cause: Vec<Cause>,
    pub term: Vec<Term>,
    pub relation: Vec<Relation>,
    /// The scenario that the page shows failing.
    pub scenario: Option<String>,
}

#[derive(Deserialize, Serialize)]
pub struct Practice {
    #[serde(rename = "do")]
    pub advice: String,
}

#[derive(Deserialize, Serialize)]
pub struct Cause {
    pub symptom: String,
    pub cause: String,
    pub tell: String,
    pub cure: String,
    pub fails: String,
}

#[derive(Deserialize, Serialize)]
pub struct Term {
    pub name: String,
    #[serde(default, skip_serializing)]
    zh: Option<String>,
    pub meaning: String,
}

#[derive(Deserialize, Serialize)]
pub struct Relation {
    pub page: String,
}

#[derive(Deserialize)]
pub struct Group {
    pub name: String,
    pub pages: Vec<String>,
}

/// `catalogue.toml` and the pages. It is empty in a program that carries no book.
#[derive(Default, Deserialize)]
pub struct Book {
    #[serde(rename = "group")]
    pub groups: Vec<Group>,
    /// By id: what an operator says, and then other words for it.
    pub symptoms: BTreeMap<String, Vec<String>>,
    #[serde(skip)]
    pub pages: Vec<Page>,
    /// Translates into the reader's language. The pages stay in English, as JSON shows them.
    #[serde(skip)]
    pub dictionary: Dictionary,
}

/// What a name can mean.
#[derive(Clone, Copy)]
pub enum Entry<'b> {
    Page(&'b Page),
    Symptom(&'b str),
}

impl Term {
    fn names(&self) -> impl Iterator<Item = &String> {
        [&self.name].into_iter().chain(&self.zh)
    }
}

impl Page {
    fn read(files: &[(String, &str)], id: &str) -> Option<Self> {
        let page: Self = toml::from_str(file(files, &format!("{id}/page.toml"))?).ok()?;
        let markdown = file(files, &format!("{id}/page.md"))?;
        let summary = markdown.split_once("\n## Summary\n").map_or(markdown, |(_, summary)| summary);
        let mut paragraphs = summary.split("\n\n").map(str::trim);
        let definition = paragraphs.find(|paragraph| !paragraph.starts_with(['#', '`', '|']));
        let mut failures =
            markdown.lines().skip_while(|line| !line.starts_with("## ") || !line.to_lowercase().contains("fail"));
        let scenario = failures.find(|line| line.starts_with("scenario")).and_then(|line| line.split('"').nth(1));
        Some(Self {
            id: id.into(),
            definition: plain(definition.unwrap_or_default()),
            scenario: scenario.map(String::from),
            ..page
        })
    }

    /// Its own names, which come before the terms that it defines.
    fn names(&self) -> impl Iterator<Item = &String> {
        [&self.id, &self.name, &self.zh].into_iter().chain(&self.aliases)
    }

    /// The term of the glossary that has this name.
    pub fn term(&self, name: &str) -> Option<&Term> {
        // A page's Chinese name may be that of a term too, and then means the page.
        self.term.iter().find(|term| {
            (name.is_ascii() || name != self.zh.to_lowercase()) && term.names().any(|own| words(own) == words(name))
        })
    }
}

impl Book {
    pub fn read(files: &[(String, &str)]) -> Self {
        let book: Self = file(files, "catalogue.toml").and_then(|text| toml::from_str(text).ok()).unwrap_or_default();
        let pages = book.groups.iter().flat_map(|group| &group.pages).filter_map(|id| Page::read(files, id)).collect();
        Self { pages, ..book }
    }

    /// Markdown as one line in the reader's language.
    pub fn tr(&self, markdown: &str) -> String {
        self.dictionary.tr(&plain(markdown))
    }

    /// Every name of a page or a symptom, with what it means.
    pub fn names(&self) -> impl Iterator<Item = (&str, Entry<'_>)> {
        let pages = self.pages.iter().flat_map(|page| page.names().map(move |name| (name, Entry::Page(page))));
        let symptoms = self
            .symptoms
            .iter()
            .flat_map(|(id, says)| [id].into_iter().chain(says).map(move |name| (name, Entry::Symptom(id))));
        let terms = self
            .pages
            .iter()
            .flat_map(|page| page.term.iter().flat_map(Term::names).map(move |name| (name, Entry::Page(page))));
        pages.chain(symptoms).chain(terms).map(|(name, entry)| (name.as_str(), entry))
    }

    /// What has exactly this name, in any spelling: `Rate-Limits` is `rate limit`.
    pub fn named(&self, name: &str) -> Option<Entry<'_>> {
        let wanted = words(name).concat();
        self.names().find(|(known, _)| !wanted.is_empty() && words(known).concat() == wanted).map(|(_, entry)| entry)
    }

    /// What has the most of these words in one of its names, and at least half of them.
    pub fn search(&self, text: &str) -> Vec<Entry<'_>> {
        let wanted = words(text);
        let shared = |name: &str| {
            let known = words(name);
            wanted.iter().filter(|word| known.contains(word)).count()
        };
        let most = self.names().map(|(name, _)| shared(name)).max().unwrap_or(0);
        // A single word in common with a longer text is chance.
        let is_enough = most >= wanted.len().clamp(1, 2) && 2 * most >= wanted.len();
        let mut found: Vec<Entry> = Vec::new();
        for (name, entry) in self.names() {
            if is_enough && shared(name) == most && found.iter().all(|other| other.id() != entry.id()) {
                found.push(entry);
            }
        }
        found
    }
}

impl<'b> Entry<'b> {
    pub fn id(self) -> &'b str {
        match self {
            Self::Page(page) => &page.id,
            Self::Symptom(id) => id,
        }
    }
}

/// The text of one of these files.
pub fn file<'f>(files: &[(String, &'f str)], name: &str) -> Option<&'f str> {
    files.iter().find(|(known, _)| known == name).map(|(_, text)| *text)
}

/// The words that matter, in lower case and without their endings.
fn words(text: &str) -> Vec<String> {
    const FILLERS: [&str; 12] = ["a", "an", "and", "are", "is", "my", "of", "our", "the", "to", "was", "were"];
    let stem = |word: &str| {
        let word = word.strip_suffix("ies").map_or(word.to_owned(), |stem| format!("{stem}y"));
        let stems = ["ing", "ed", "es", "s", "e"].into_iter().filter_map(|ending| word.strip_suffix(ending));
        stems.into_iter().find(|stem| stem.len() > 3).unwrap_or(&word).to_owned()
    };
    let lower = text.to_lowercase();
    let all = lower.split(|letter: char| !letter.is_alphanumeric());
    all.filter(|word| !word.is_empty() && !FILLERS.contains(word)).map(stem).collect()
}

/// Markdown as one line for a terminal: without emphasis, addresses, and sentences whose numbers only the book's build knows.
pub fn plain(markdown: &str) -> String {
    let line = markdown.replace('\n', " ").replace("**", "");
    let text: String = line.split_inclusive(". ").filter(|sentence| !sentence.contains("{{")).collect();

    without_links(text).trim().into()
}
