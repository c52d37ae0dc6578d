//! `faultlab explain`: finds what a name means. That is a pattern, a topic, a fault, a product, a property, or a page or symptom of the
//! book's catalogue, in this order.

mod overview;
mod page;
mod pattern;
mod product;

use super::layout::wrapped;
use super::output::{self, BOLD, Failure, styled};
use super::{Context, Exit, faults, format, lab, limits};
use faultlab_check::{NO_PANIC, PROGRESS, Property, SETTLING, migrate};
use faultlab_ops::book::search::{self, Kind};
use faultlab_ops::book::{Book, Entry};
use faultlab_render::text::Locale;
use faultlab_scenario::{EVERY_FAULT, NO_HANG, nearest};

use std::path::PathBuf;

/// The owner of the properties that all runs have.
const EVERY_PATTERN: &str = "every pattern";

/// The folder of scenarios in a clone.
const SCENARIOS: &str = "scenarios";

/// How many pages and symptoms answer a question in Chinese.
const MOST_CHOICES: usize = 5;

/// Explain a pattern, a product, a symptom, a property or a fault
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// A pattern such as `raft` or `circuit breaker`, a product such as `redis`, a symptom such as `charged twice`, a property such as
    /// `election-safety`, a fault such as `one_way`, or a topic: `symptoms`, `products`, `faults`, `nemesis` for random faults, `order`
    /// for the order of messages, `scenario` for all settings of a scenario file, or `limits` [default: list what can be explained]
    #[arg(value_name = "NAME")]
    name: Vec<String>,

    /// More than one screen: a pattern's essay, settings, properties, counters, studies, bugs and scenarios, or all about a symptom
    #[arg(long, conflicts_with = "bugs", requires = "name")]
    full: bool,

    /// How the lessons' patterns depend on each other, and the learning paths through them
    #[arg(long, conflicts_with_all = ["name", "bugs", "json"])]
    graph: bool,

    /// Only the pattern's planted bugs
    #[arg(long)]
    bugs: bool,

    /// Where to look for scenarios
    #[arg(long, value_name = "PATH", default_value = SCENARIOS)]
    scenarios: PathBuf,

    /// Print JSON
    #[arg(long)]
    json: bool,

    /// The language of pages, symptoms and summaries: `en` or `zh-CN` [default: the variable FAULTLAB_LANG, or `en`]
    #[arg(long, value_name = "LANG")]
    lang: Option<Locale>,
}

impl Arguments {
    /// A question about one name, or with an empty name about all, without further options.
    pub(super) fn about(name: &str, full: bool) -> Self {
        let scenarios = SCENARIOS.into();
        Self { name: vec![name.to_owned()], full, graph: false, bugs: false, scenarios, json: false, lang: None }
    }
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    if arguments.graph {
        return lab::graph(cx);
    }
    output::result(&text(cx, arguments)?)?;
    let is_in_english = arguments.lang.is_none() && Locale::chosen(None) == Ok(Locale::English);
    if is_in_english && !arguments.json && arguments.name.concat().contains(search::is_chinese) {
        output::note("加上 --lang zh-CN 可以显示中文（由模型翻译）。");
    }
    Ok(Exit::Passed)
}

/// The explanation that the arguments ask for.
pub(super) fn text(cx: &Context, arguments: &Arguments) -> super::Result<String> {
    let mut book = Book::read(cx.book());
    let locale = Locale::chosen(arguments.lang).map_err(|why| Failure::input(why, "or use the option `--lang`"))?;
    book.dictionary = cx.dictionary(locale);
    let name = arguments.name.join(" ");
    if name.is_empty() {
        return Ok(overview::topics(cx, &book));
    }
    // The simulator's names are all in lower case.
    let lower = name.to_lowercase();
    let text = of_pattern(cx, &lower, &book, arguments)
        .or_else(|| of_topic(cx, &lower, arguments))
        .or_else(|| of_product(cx, &lower, &book, arguments.json))
        .or_else(|| of_property(cx, &lower, &book, arguments.json))
        .or_else(|| of_book(cx, &lower, &book, arguments));
    text.ok_or_else(|| match overview::TOPICS.contains(&lower.as_str()) {
        true => Failure::input(format!("the topic `{lower}` has no JSON"), "leave out --json"),
        false => unknown(cx, &name, &book),
    })
}

fn of_pattern(cx: &Context, name: &str, book: &Book, arguments: &Arguments) -> Option<String> {
    let found = cx.pattern(name)?;
    Some(if arguments.json {
        pattern::json(found)
    } else if arguments.bugs {
        pattern::bugs(cx, found, &arguments.scenarios)
    } else if arguments.full {
        pattern::full(cx, found, &arguments.scenarios)
    } else {
        overview::brief(found, book)
    })
}

fn of_topic(cx: &Context, name: &str, arguments: &Arguments) -> Option<String> {
    let scenarios = &arguments.scenarios;
    Some(match (name, arguments.json) {
        ("nemesis", false) => faults::nemesis(cx, scenarios),
        ("order", false) => faults::order(cx, scenarios),
        ("scenario", false) => format::text(cx),
        ("limits", false) => limits::text(),
        ("limits", true) => limits::json(),
        (_, false) => faults::text(cx, &faults::named(name)?, scenarios),
        (_, true) => faults::json(cx, &faults::named(name)?, scenarios),
    })
}

fn of_product(cx: &Context, name: &str, book: &Book, json: bool) -> Option<String> {
    let text = product::explain(cx, name, json)?;
    Some(match book.named(name) {
        Some(Entry::Page(page)) if !json => format!("{text}\n{}", page::ways_on(cx, book, page)),
        _ => text,
    })
}

fn of_property(cx: &Context, name: &str, book: &Book, json: bool) -> Option<String> {
    let mut found: Vec<_> = claims(cx).filter(|(_, claim)| claim.name == name).collect();
    if found.is_empty() {
        let present =
            cx.patterns.iter().map(|pattern| (pattern.name(), migrate::present(pattern.former_properties(), name)));
        let is_meant = |(owner, claim): &(&str, Property)| {
            present.clone().any(|(pattern, present)| claim.name == present && [pattern, EVERY_PATTERN].contains(owner))
        };
        found = claims(cx).filter(is_meant).collect();
    }
    // Some properties exist only under other settings than the defaults.
    if found.is_empty() && name.contains('-') {
        for pattern in cx.patterns.iter() {
            let claim = pattern.drawn_claims().into_iter().find(|claim| claim.name == name);
            found.extend(claim.map(|claim| (pattern.name(), claim)));
        }
    }
    match (found.is_empty(), json) {
        (true, _) => None,
        (false, true) => Some(property_json(&found)),
        (false, false) => Some(found.iter().map(|(pattern, claim)| property(book, pattern, claim)).collect()),
    }
}

fn of_book(cx: &Context, name: &str, book: &Book, arguments: &Arguments) -> Option<String> {
    let found = match book.named(name) {
        Some(entry) => vec![entry],
        None if name == "symptoms" => book.symptoms.keys().map(|id| Entry::Symptom(id)).collect(),
        // A misspelt property has ordinary words in it, and its correction is the better answer.
        None if name.contains('-') && nearest(name, claims(cx).map(|(_, claim)| claim.name)).is_some() => Vec::new(),
        None if name.contains(search::is_chinese) => {
            let mut found = cx.index().search(name);
            found.retain(|found| matches!(found.kind, Kind::Page | Kind::Symptom));
            found.truncate(MOST_CHOICES);
            let entries: Vec<_> = found.iter().filter_map(|found| book.named(&found.name)).collect();
            let is_match = found.iter().any(|found| found.is_named_in(name)) || cx.index().symptom(name).is_some();
            if !is_match && !entries.is_empty() {
                // JSON has no way to say that an entry is only similar.
                return (!arguments.json).then(|| page::similar(book, entries));
            }
            entries
        }
        None => book.search(name),
    };
    match found[..] {
        [] => None,
        _ if arguments.json => Some(page::json(book, &found)),
        // These two options are about the pattern of the simulator that is behind a page.
        [Entry::Page(page)] if (arguments.full || arguments.bugs) && !page.patterns.is_empty() => {
            of_pattern(cx, &page.patterns[0], book, arguments)
        }
        [entry] => Some(page::text(cx, book, entry, name, arguments.full)),
        _ => Some(page::choices(book, found.iter().copied())),
    }
}

/// Every property with its pattern's name, those that every run is judged by first.
fn claims(cx: &Context) -> impl Iterator<Item = (&'static str, Property)> {
    let own = cx.patterns.iter().flat_map(|pattern| pattern.claims().into_iter().map(|claim| (pattern.name(), claim)));
    [NO_PANIC, PROGRESS, SETTLING, EVERY_FAULT, NO_HANG].into_iter().map(|claim| (EVERY_PATTERN, claim)).chain(own)
}

fn unknown(cx: &Context, name: &str, book: &Book) -> Failure {
    let faults = faultlab_scenario::faults();
    let mut known: Vec<&str> = cx.patterns.iter().map(|pattern| pattern.name()).collect();
    for (_, claim) in claims(cx) {
        known.push(claim.name);
    }
    for topic in overview::TOPICS.into_iter().chain(product::names(cx)) {
        known.push(topic);
    }
    known.extend(faults.iter().map(|fault| fault.name.as_str()));
    known.extend(book.names().map(|(name, _)| name));
    let help = match nearest(name, known) {
        Some(best) => format!("did you mean `{best}`?"),
        None => "`faultlab explain` lists the patterns and topics, and `faultlab explain symptoms` the symptoms".into(),
    };
    Failure::input(format!("there is no pattern, product, symptom, property or fault `{name}`"), help)
}

fn property(book: &Book, pattern: &str, claim: &Property) -> String {
    let sentence = book.dictionary.tr(&format!("{}.", claim.claim));
    let why = wrapped(&book.dictionary.tr(claim.why), "  ");
    format!("{} ({pattern}, {}): {sentence}\n  {why}\n", styled(BOLD, claim.name), claim.kind.word())
}

fn property_json(found: &[(&str, Property)]) -> String {
    #[derive(serde::Serialize)]
    struct Json<'a> {
        pattern: &'a str,
        #[serde(flatten)]
        property: &'a Property,
    }
    crate::json::pretty(&Vec::from_iter(found.iter().map(|(pattern, property)| Json { pattern, property })))
}
