//! From what a judge found to its judgement: headline, text, data and picture, alike for all workloads.
//!
//! A judge sorts elements into classes, such as the lost ones. A class keeps the number of its elements, but only the first few by
//! name and fewer still with an explanation, so that a history with a million lost elements costs no more than one.

use crate::Verdict;
use crate::history::{Datum, History};
use crate::judgement::Judgement;
use crate::story::{Picture, Story};
use faultlab_core::text;
use serde_json::{Map, Value, json};

/// How many elements of a class are named.
const NAMED: usize = 32;
/// How many of them are named in the text.
const LISTED: usize = 8;
/// How many letters of an operation are shown: a read may return thousands of values.
const LETTERS: usize = 160;

/// Why an element is in its class.
pub(super) struct Case {
    /// The conflict, in a sentence.
    pub(super) conflict: String,
    /// The operation that contradicts.
    pub(super) culprit: u32,
    /// The operations that it contradicts.
    pub(super) against: Vec<u32>,
}

/// Elements that share an outcome.
pub(super) struct Class {
    name: &'static str,
    is_wrong: bool,
    count: usize,
    elements: Vec<Datum>,
    first: Option<Case>,
}

impl Class {
    /// A class whose elements break the promise.
    pub(super) fn wrong(name: &'static str) -> Self {
        Self { name, is_wrong: true, count: 0, elements: Vec::new(), first: None }
    }

    /// A class that is worth knowing and breaks nothing.
    pub(super) fn noted(name: &'static str) -> Self {
        Self { is_wrong: false, ..Self::wrong(name) }
    }

    /// The same class, if something may explain it.
    pub(super) fn into_noted(self) -> Self {
        Self { is_wrong: false, ..self }
    }

    /// Takes an element in; `why` is asked for the first one only.
    pub(super) fn add(&mut self, element: &Datum, why: impl FnOnce() -> Case) {
        self.count(element, 1);
        if self.first.is_none() {
            self.first = Some(why());
        }
    }

    /// Takes an element in that counts several times and needs no explanation.
    pub(super) fn count(&mut self, element: &Datum, times: usize) {
        self.count += times;
        if self.elements.len() < NAMED {
            self.elements.push(element.clone());
        }
    }

    /// How many elements it has.
    pub(super) fn len(&self) -> usize {
        self.count
    }

    /// `2 lost (5, 6)`.
    fn tell(&self) -> String {
        let names: Vec<String> = self.elements.iter().take(LISTED).map(Datum::to_string).collect();
        let more = if self.count > names.len() { ", …" } else { "" };
        format!("{} {} ({}{more})", self.count, self.name, names.join(", "))
    }
}

/// All that a judge found out.
pub(super) struct Findings {
    /// The classes; of those that are wrong, the first one that has an element makes the headline.
    pub(super) classes: Vec<Class>,
    /// Why a history that shows nothing wrong does not pass, if it does not.
    pub(super) doubt: Option<String>,
    /// The headline of a history that passes.
    pub(super) pass: String,
}

impl Findings {
    /// The judgement.
    pub(super) fn judgement(self, history: &History) -> Judgement {
        let mut detail = Map::new();
        for class in &self.classes {
            detail.insert(class.name.replace(' ', "_"), json!({ "count": class.count, "elements": class.elements }));
        }
        let found: Vec<String> = self.classes.iter().filter(|class| class.count > 0).map(Class::tell).collect();
        let wrong = self.classes.iter().find(|class| class.is_wrong && class.count > 0);
        let Some((class, case)) = wrong.and_then(|class| class.first.as_ref().map(|case| (class, case))) else {
            let judgement = self.doubt.map_or_else(|| Judgement::pass(self.pass), Judgement::unknown);
            let text = if found.is_empty() { String::new() } else { format!("In all: {}.\n", found.join(", ")) };
            return Judgement { text, detail: Value::Object(detail), ..judgement };
        };
        detail.insert("anomaly".into(), class.name.into());
        detail.insert("conflict".into(), case.conflict.clone().into());
        detail.insert("culprit".into(), data(history, case.culprit));
        let mut shown = case.against.clone();
        shown.push(case.culprit);
        shown.sort_unstable();
        shown.dedup();
        let mut text = format!("{}.\n\n", case.conflict);
        for place in &shown {
            let mark = if *place == case.culprit { '✗' } else { ' ' };
            text.push_str(&format!("  {mark} {}\n", brief(history, *place)));
        }
        text.push_str(&format!("\nIn all: {}.\n", found.join(", ")));
        Judgement {
            verdict: Verdict::Fail,
            headline: text!("{}: {}", class.name, case.conflict),
            text,
            detail: Value::Object(detail),
            picture: Some(picture(history, class.name, case, &shown)),
        }
    }
}

fn picture(history: &History, class: &str, case: &Case, shown: &[u32]) -> Picture {
    let title = format!("Violation: {class}");
    let mut story = Story::of(history, title, case.conflict.clone(), shown, &[], &[case.culprit]);
    for bar in &mut story.bars {
        bar.label = shorten(&bar.label, 40);
    }
    Picture::Lanes(story)
}

/// An operation in words, but not all of what a long read returned.
pub(super) fn brief(history: &History, place: u32) -> String {
    let operation = &history.operations[place as usize];
    let (asked, whole) = (history.asked(operation), history.tell(operation));
    whole.replacen(&asked, &shorten(&asked, LETTERS), 1)
}

/// The process of an operation and the line where it ended, or began if it did not end.
pub(super) fn by(history: &History, place: u32) -> String {
    let operation = &history.operations[place as usize];
    let at = operation.ended().unwrap_or(operation.invoked);
    let at = if at.line > 0 { format!("line {}", at.line) } else { history.when(at) };
    format!("{}, {at}", history.who(operation.process))
}

/// `1 value`, `2 values`.
pub(super) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

fn shorten(text: &str, letters: usize) -> String {
    if text.chars().count() <= letters {
        return text.to_owned();
    }
    text.chars().take(letters - 1).chain(['…']).collect()
}

fn data(history: &History, place: u32) -> Value {
    let operation = &history.operations[place as usize];
    json!({
        "process": history.process(operation),
        "f": history.function(operation),
        "key": operation.key,
        "line": operation.invoked.line,
        "end_line": operation.ended().map(|at| at.line),
        "text": brief(history, place),
    })
}
