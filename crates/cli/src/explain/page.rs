//! Pages and symptoms of the book's catalogue, on one screen each.

use crate::Context;
use crate::layout::{Cell, FACT, Table, fact, width, wrapped};
use crate::output::{BOLD, DIM, styled};
use crate::text::replay;
use faultlab_ops::book::{Book, Cause, Entry, Page};
use std::fmt::Write as _;
use std::path::Path;

/// A symptom with more causes lists them without their details.
const CAUSES_ON_A_SCREEN: usize = 4;

/// A page or a symptom. `name` is what the user asked for.
pub(super) fn text(cx: &Context, book: &Book, entry: Entry, name: &str, full: bool) -> String {
    match entry {
        Entry::Page(page) => of_page(cx, book, page, name),
        Entry::Symptom(id) => of_symptom(cx, book, id, full),
    }
}

/// The same for programs: always a list, since a search may find several.
pub(super) fn json(book: &Book, entries: &[Entry]) -> String {
    let value = |entry: &Entry| match *entry {
        Entry::Page(page) => serde_json::json!({ "page": page }),
        Entry::Symptom(id) => {
            let causes = causes(book, id).map(|(page, cause)| serde_json::json!({ "page": page.id, "cause": cause }));
            serde_json::json!({ "symptom": id, "names": book.symptoms[id], "causes": causes.collect::<Vec<_>>() })
        }
    };
    crate::json::pretty(&entries.iter().map(value).collect::<Vec<_>>())
}

fn line(name: &str, text: &str) -> String {
    fact(name, &wrapped(text, FACT))
}

fn of_page(cx: &Context, book: &Book, page: &Page, name: &str) -> String {
    let mut out = format!("{}\n{}\n\n", styled(BOLD, &book.tr(&page.name)), wrapped(&book.tr(&page.summary), ""));
    let definition = match page.term(name) {
        Some(term) => format!("{}: {}", term.name, book.tr(&term.meaning)),
        None => book.tr(&page.definition),
    };
    let _ = writeln!(out, "{}\n", wrapped(&definition, ""));
    for (place, practice) in page.practice.iter().enumerate() {
        out += &line(&if place == 0 { book.tr("Do") } else { String::new() }, &book.tr(&practice.advice));
    }
    let mut symptoms: Vec<&str> = page.cause.iter().map(|cause| cause.symptom.as_str()).collect();
    symptoms.dedup();
    out += &line(&book.tr("Symptoms"), &symptoms.join(", "));
    let related = page.relation.iter().map(|relation| relation.page.as_str());
    let known: Vec<&str> = related.filter(|id| book.pages.iter().any(|other| other.id == *id)).collect();
    out += &line(&book.tr("See also"), &known.join(", "));
    out + &ways_on(cx, book, page)
}

/// What to run and to read after a page's summary, or after the description of its product.
pub(super) fn ways_on(cx: &Context, book: &Book, page: &Page) -> String {
    let run = page.scenario.as_ref().map(|scenario| replay(cx, Path::new(scenario), ""));
    let patterns: Vec<String> = page.patterns.iter().map(|name| format!("faultlab explain {name} --full")).collect();
    let lesson = page.lessons.first().map(|name| format!("faultlab lab start {name}"));
    [
        fact(&book.tr("See it fail"), &run.unwrap_or_default()),
        fact(&book.tr("Simulator"), &patterns.join(&format!("\n{FACT}"))),
        fact(&book.tr("Lesson"), &lesson.unwrap_or_default()),
        fact(&book.tr("Book"), &format!("catalogue/{}/", page.id)),
    ]
    .concat()
}

fn causes<'b>(book: &'b Book, symptom: &'b str) -> impl Iterator<Item = (&'b Page, &'b Cause)> {
    let all = book.pages.iter().flat_map(|page| page.cause.iter().map(move |cause| (page, cause)));
    all.filter(move |(_, cause)| cause.symptom == symptom)
}

fn of_symptom(cx: &Context, book: &Book, id: &str, full: bool) -> String {
    let mut out = format!("{}\n", styled(BOLD, &book.tr(&book.symptoms[id][0])));
    if causes(book, id).count() > CAUSES_ON_A_SCREEN && !full {
        let rows = causes(book, id).map(|(page, cause)| [Cell::styled(BOLD, &page.id), book.tr(&cause.cause).into()]);
        out += &Table::list().indent(2).widths(&[19]).gap(1).wrap(width()).rows(rows).to_string();
        let more = book.dictionary.fill(
            "{1} has a check, a cure and a scenario for each cause.",
            &[&format!("`faultlab explain {id} --full`")],
        );
        return format!("{out}\n{}\n", styled(DIM, &more));
    }
    for (page, cause) in causes(book, id) {
        out.push('\n');
        out += &line(&book.tr("Cause"), &book.tr(&cause.cause));
        out += &line(&book.tr("Check"), &book.tr(&cause.tell));
        out += &line(&book.tr("Cure"), &format!("{} (faultlab explain {})", book.tr(&cause.cure), page.id));
        out += &fact(&book.tr("See it"), &replay(cx, Path::new(&cause.fails), ""));
    }
    out
}

/// Several entries, a line each, with the name that explains it.
pub(super) fn choices<'b>(book: &'b Book, entries: impl IntoIterator<Item = Entry<'b>>) -> String {
    let rows = entries.into_iter().map(|entry| {
        let title = match entry {
            Entry::Page(page) => &page.name,
            Entry::Symptom(id) => &book.symptoms[id][0],
        };
        [Cell::styled(BOLD, entry.id()), book.tr(title).into()]
    });
    let table = Table::list().indent(2).widths(&[22]).gap(1).rows(rows);
    format!("{table}\n{}\n", styled(DIM, &book.tr("`faultlab explain NAME` explains one of them.")))
}

/// Entries that only share some words with a question.
pub(super) fn similar<'b>(book: &'b Book, entries: Vec<Entry<'b>>) -> String {
    let warning = book.tr("No page or symptom matches that. These only have some words in common with it:");
    format!("{warning}\n{}", choices(book, entries))
}
