//! From a whole question, in English or Chinese, to the pages, symptoms, scenarios and settings that it is about.
//!
//! A word counts more if few entries have it, and more in a name than in a description. Chinese has no spaces, so its words are all
//! pairs of neighbouring characters.

use super::{Book, Entry, plain, words};

use faultlab_core::engine::ordered::Sorting;
use faultlab_render::text::{Dictionary, one_line};
use faultlab_report::words::clip;
use faultlab_scenario::{AnyPattern, Catalogue, SettingInfo};
use std::cmp::Reverse;

/// What was found.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Page,
    Symptom,
    Scenario,
    Setting,
}

/// Something that a search can find.
pub struct Found {
    pub kind: Kind,
    /// The name that commands or files know it by.
    pub name: String,
    pub about: String,
    pub scenarios: Vec<String>,
    /// The patterns of the simulator that a page or a setting belongs to.
    pub patterns: Vec<String>,
    /// The words of each of its names.
    names: Vec<Vec<String>>,
    text: Vec<String>,
}

/// Words that make a question, and say nothing about its subject.
const ASKING: &str = "about after all any at be but by can could do does for from get has have how i if in it me need on or \
    should so some still that them there they this us use we what when where which who why will with would you";

/// Words that many messages of errors have, whatever went wrong.
const VAGUE: [&str; 2] = ["too", "many"];

/// How much more a word counts in a name than in a description.
const IN_A_NAME: u32 = 3;

/// All that can be found.
pub struct Index {
    book: Book,
    entries: Vec<Found>,
}

impl Index {
    /// Indexes the files of the book's catalogue, some scenario files, and the settings of patterns.
    pub fn new<'s>(
        book: &[(String, &str)],
        chinese: &Dictionary,
        scenarios: impl Iterator<Item = &'s (String, &'s str)>,
        patterns: &Catalogue,
    ) -> Self {
        let book = Book::read(book);
        let mut entries = of_book(&book, chinese);
        entries.extend(scenarios.filter_map(|(file, text)| of_scenario(file, text)));
        entries.extend(patterns.iter().flat_map(|pattern| of_settings(*pattern)));
        Self { book, entries }
    }

    /// Everything that shares a word with the question, the best first.
    pub fn search(&self, question: &str) -> Vec<&Found> {
        let mut wanted = subject(question);
        let found = self.ranked(&wanted);
        if !question.contains(is_chinese) {
            return found;
        }
        // Only pages and symptoms are indexed in Chinese. The English name of the best one finds the rest.
        let is_of_book = |found: &&Found| matches!(found.kind, Kind::Page | Kind::Symptom);
        let mut found: Vec<_> = found.into_iter().filter(is_of_book).collect();
        wanted.extend(found.iter().take(1).flat_map(|best| terms(&best.name)));
        found.extend(self.ranked(&wanted).into_iter().filter(|found| !is_of_book(found)));
        found
    }

    /// The symptom that a description is about, if one is close enough. A word or two in common are no match.
    pub fn symptom(&self, description: &str) -> Option<&Found> {
        let wanted = subject(description);
        let fits = |found: &&Found| {
            let is_shared = |word: &&String| found.weight(word, &wanted) > 0 && !VAGUE.contains(&word.as_str());
            let shared: Vec<&String> = wanted.iter().filter(is_shared).collect();
            let in_names = shared.iter().filter(|word| found.weight(word, &wanted) > 1).count();
            // Half of the pairs in a Chinese sentence lie across two words, and can match nothing.
            let size = |word: &String| if word.contains(is_chinese) && !shared.contains(&word) { 1 } else { 2 };
            let part = |words: &mut dyn Iterator<Item = &String>| {
                words.map(|word| size(word) * self.rarity(word)).sum::<u32>()
            };
            found.is_named_in(description)
                || in_names > 0 && shared.len() > 1 && part(&mut shared.iter().copied()) * 3 >= part(&mut wanted.iter())
        };
        self.ranked(&wanted).into_iter().filter(|found| found.kind == Kind::Symptom).take(3).find(fits)
    }

    /// A word counts more if few entries have it.
    fn rarity(&self, word: &String) -> u32 {
        let having = self.entries.iter().filter(|found| found.weight(word, &[]) > 0).count();
        (2 * self.entries.len() / having.max(1)).max(1).ilog2()
    }

    /// Every symptom, in the order of their names.
    pub fn symptoms(&self) -> impl Iterator<Item = &Found> {
        self.entries.iter().filter(|found| found.kind == Kind::Symptom)
    }

    /// The causes of a symptom: what each is, how to tell it, how to cure it, its page, and a scenario that shows it.
    pub fn causes(&self, symptom: &str) -> Vec<[String; 5]> {
        let mut causes = Vec::new();
        for page in &self.book.pages {
            for cause in page.cause.iter().filter(|cause| cause.symptom == symptom) {
                causes.push([&cause.cause, &cause.tell, &cause.cure, &page.id, &cause.fails].map(|text| plain(text)));
            }
        }
        causes
    }

    fn ranked(&self, wanted: &[String]) -> Vec<&Found> {
        let mut scores = vec![0; self.entries.len()];
        for (place, word) in wanted.iter().enumerate() {
            if wanted[..place].contains(word) {
                continue;
            }
            let rarity = self.rarity(word);
            for (score, found) in scores.iter_mut().zip(self.entries.iter()) {
                *score += rarity * found.weight(word, wanted);
            }
        }
        let mut found: Vec<_> = self.entries.iter().zip(scores).filter(|(_, score)| *score > 0).collect();
        found.order_by_key(|(_, score)| Reverse(*score));
        found.into_iter().map(|(found, _)| found).collect()
    }
}

/// The words of a question that say what it is about.
fn subject(question: &str) -> Vec<String> {
    let asking = words(ASKING);
    terms(question).into_iter().filter(|word| !asking.contains(word)).collect()
}

impl Found {
    fn new(kind: Kind, name: &str, about: &str, names: &[&str], text: &str) -> Self {
        Self {
            kind,
            name: name.to_owned(),
            about: clip(&one_line(about), 240),
            scenarios: Vec::new(),
            patterns: Vec::new(),
            names: names.iter().map(|name| terms(name)).collect(),
            text: terms(text),
        }
    }

    /// Whether a question has all words of one of its names.
    pub fn is_named_in(&self, question: &str) -> bool {
        let words = terms(question);
        self.names.iter().any(|name| name.iter().all(|word| words.contains(word)))
    }

    /// How much one word of a question counts here. A name counts double if the question has all its words.
    fn weight(&self, word: &String, question: &[String]) -> u32 {
        let weight = |name: &Vec<String>| match name.iter().all(|part| question.contains(part)) {
            true => 2 * IN_A_NAME,
            false => IN_A_NAME,
        };
        let in_names = self.names.iter().filter(|name| name.contains(word)).map(weight).max();
        in_names.unwrap_or_else(|| self.text.contains(word).into())
    }
}

fn of_book(book: &Book, chinese: &Dictionary) -> Vec<Found> {
    let all: Vec<(&str, Entry)> = book.names().collect();
    let names = |id: &str, is_page: bool| -> Vec<&str> {
        let is_it = |entry: &Entry| entry.id() == id && matches!(entry, Entry::Page(_)) == is_page;
        all.iter().filter(|(_, entry)| is_it(entry)).map(|(name, _)| *name).collect()
    };

    let in_chinese = |text: &str| chinese.tr(&plain(text));
    let in_both = |text: &str| format!("{text} {}", in_chinese(text));
    let mut index = Vec::new();
    for page in &book.pages {
        let advice = page.practice.iter().map(|practice| &practice.advice);
        let causes = page.cause.iter().flat_map(|cause| [&cause.cause, &cause.cure]);
        let text = [&page.summary, &page.definition].into_iter().chain(advice).chain(causes);
        let text = text.map(|text| in_both(text)).collect::<Vec<_>>().join(" ");
        let about = format!("{}. {}", page.name, plain(&page.summary));
        let found = Found::new(Kind::Page, &page.id, &about, &names(&page.id, true), &text);
        index.push(Found {
            scenarios: page.scenario.iter().cloned().collect(),
            patterns: page.patterns.clone(),
            ..found
        });
    }
    for (id, says) in &book.symptoms {
        let mut text = Vec::new();
        for page in &book.pages {
            for cause in page.cause.iter().filter(|cause| cause.symptom == *id) {
                text.extend([&cause.cause, &cause.tell, &page.name].map(|text| in_both(text)));
            }
        }
        let said_in_chinese = in_chinese(&says[0]);
        let names = [names(id, false), vec![&said_in_chinese]].concat();
        index.push(Found::new(Kind::Symptom, id, &says[0], &names, &text.join(" ")));
    }
    index
}

fn of_scenario(file: &str, text: &str) -> Option<Found> {
    let table: toml::Table = toml::from_str(text).ok()?;
    let name = file.strip_suffix(".toml")?;
    let title = table.get("title")?.as_str()?;
    let about = table.get("about").and_then(toml::Value::as_str).unwrap_or_default();
    Some(Found::new(Kind::Scenario, name, title, &[name, title], about))
}

fn of_settings(pattern: &dyn AnyPattern) -> Vec<Found> {
    let mut tables = vec![("config".to_owned(), pattern.config_settings())];
    tables.push(("workload".to_owned(), pattern.load_settings()));
    tables.extend(pattern.tables().into_iter().map(|table| (table.path, table.settings)));
    let mut index = Vec::new();
    for (table, settings) in tables {
        for SettingInfo { name, default, about } in settings {
            let default = if default.is_empty() { default } else { format!(", default {default}") };
            let shown = format!("({}{default}) {about}", pattern.name());
            let text = format!("{} {table} {about}", pattern.name());
            let found = Found::new(Kind::Setting, &format!("{table}.{name}"), &shown, &[&name], &text);
            index.push(Found { patterns: vec![pattern.name().to_owned()], ..found });
        }
    }
    index
}

pub fn is_chinese(letter: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&letter)
}

/// The English words of a text, and its pairs of Chinese characters.
fn terms(text: &str) -> Vec<String> {
    let mut terms = words(&text.replace(is_chinese, " "));
    for run in text.split(|letter| !is_chinese(letter)).filter(|run| !run.is_empty()) {
        let letters: Vec<char> = run.chars().collect();
        terms.extend(letters.windows(letters.len().min(2)).map(|pair| pair.iter().collect::<String>()));
    }
    terms
}
