//! The passes of a search, each of which takes away one kind of thing, and their order.

use super::draft::{self, Entry, List};
use super::search::Search;
use super::{Broken, ddmin, end, load, messages, names, numbers, seeds, settings};
use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::trace::{RecordKind, Trace};
use faultlab_scenario::Document;
use std::sync::Arc;
use toml::{Table, Value};

/// A pass, with its name for people.
type Pass = (&'static str, fn(&mut Search<'_>));

const START: [Pass; 2] = [("repetitions", explicit), ("the end of the run", end::shorten)];

/// A search may be stopped at any time, so it begins with the passes that save most for the fewest runs.
const FIRST: [Pass; 8] = [
    ("faults without effect", without_effect),
    ("kinds of faults", kinds_of_faults),
    ("a shorter run, with other seeds", seeds::sooner),
    ("faults without effect", without_effect),
    ("settings", settings::minimise),
    ("operations", list_operations),
    ("operations", |search| ddmin::roughly(search, List::Operations)),
    ("operations, with other seeds", seeds::fewer_operations),
];

/// The passes that shorten the lists.
const LISTS: [Pass; 3] = [
    ("faults without effect", without_effect),
    ("faults", |search| ddmin::minimise(search, List::Faults)),
    ("operations", |search| ddmin::minimise(search, List::Operations)),
];

/// The same with few runs.
const ROUGHLY: [Pass; 3] = [
    ("faults without effect", without_effect),
    ("faults", |search| ddmin::roughly(search, List::Faults)),
    ("operations", |search| ddmin::roughly(search, List::Operations)),
];

/// The passes that take away the rest.
const REST: [Pass; 8] = [
    ("settings", settings::minimise),
    ("operations", list_operations),
    ("kinds of faults", kinds_of_faults),
    ("details of faults", details_of_faults),
    ("clients and servers", names::fewer),
    ("single messages", messages::freeze),
    ("their numbers", messages::recount),
    ("the end of the run", end::shorten),
];

const NUMBERS: [Pass; 1] = [("numbers", numbers::simplify)];

/// These make the result easier to read, and further cuts harder.
const LAST: [Pass; 4] = [
    ("numbers", numbers::simplify),
    ("the end of the run", end::tighten),
    ("numbers", numbers::duration),
    ("names", name),
];

/// Where runs start programs, a search can afford some dozens of them. It cuts first what makes them shorter, tries no other seeds, and
/// repeats only the passes over the lists.
const DEAR: [Pass; 17] = [
    ("repetitions", explicit),
    ("the end of the run", end::trim),
    ("faults without effect", without_effect),
    ("faults", |search| ddmin::minimise(search, List::Faults)),
    ("operations", list_operations),
    ("operations", |search| ddmin::minimise(search, List::Operations)),
    ("the end of the run", load::bisect),
    ("settings", settings::all_at_once),
    ("settings", settings::minimise),
    ("details of faults", details_of_faults),
    ("clients and servers", names::fewer),
    ("single messages", messages::freeze),
    ("numbers", numbers::simplify),
    // A fault that was moved may now do alone what needed several.
    ("faults", |search| ddmin::minimise(search, List::Faults)),
    ("pairs of faults", |search| ddmin::pairs(search, List::Faults)),
    ("operations", |search| ddmin::minimise(search, List::Operations)),
    ("names", name),
];

/// Rounds of all passes; each begins where the last one could do no more.
const MOST_ROUNDS: usize = 6;

/// The whole search.
pub(super) fn run(search: &mut Search<'_>) {
    if search.trial.pattern.dear_runs().is_some() {
        return apply(search, &DEAR);
    }
    apply(search, &START);
    let start = (search.best.clone(), search.found.clone());
    reduce(search);
    // Cuts can lead to a scenario that fails by rare luck, and then no further cut succeeds. Another failure may lead elsewhere.
    if seeds::is_large(search) && !search.stopped {
        search.pass = "another failure";
        search.detour(start, |search| {
            search.work_on_seeds = 0;
            if seeds::another(search) {
                search.work_on_seeds = 0;
                reduce(search);
            }
        });
    }
    apply(search, &LAST);
}

/// Takes away all that can go.
fn reduce(search: &mut Search<'_>) {
    apply(search, &FIRST);
    apply(search, &LISTS);
    for _ in 0..MOST_ROUNDS {
        match seeds::is_large(search) {
            // Rounds of a large scenario cost much, and other seeds gain more.
            true => apply(search, &REST),
            false => rounds(search, &[&REST, &LISTS, &NUMBERS]),
        }
        let before = search.accepted;
        while fewer(search) {}
        if search.accepted == before {
            return;
        }
        apply(search, &LISTS);
    }
}

/// Makes a cut under another seed, and then those that this seed allows. Whether there was one.
fn fewer(search: &mut Search<'_>) -> bool {
    search.pass = "less, with other seeds";
    let found = !search.stopped && seeds::fewer(search);
    if found {
        let before = search.work();
        apply(search, if seeds::is_large(search) { &ROUGHLY } else { &LISTS });
        search.work_on_seeds += search.work() - before;
    }
    found
}

/// Repeats passes until nothing more can go.
fn rounds(search: &mut Search<'_>, passes: &[&[Pass]]) {
    for _ in 0..MOST_ROUNDS {
        let before = search.accepted;
        passes.iter().for_each(|passes| apply(search, passes));
        if search.accepted == before {
            return;
        }
    }
}

fn apply(search: &mut Search<'_>, passes: &[Pass]) {
    for (name, pass) in passes {
        if !search.stopped {
            search.pass = name;
            pass(search);
        }
    }
}

/// Takes away what is only expected of a run, and does not change it.
pub(super) fn forget_expectations(document: &mut Document) {
    document.0.remove("about");
    if let Some(Value::Table(expect)) = document.0.get_mut("expect") {
        expect.retain(|name, _| name.starts_with("settle"));
        if expect.is_empty() {
            document.0.remove("expect");
        }
    }
}

/// Says what the scenario shows, what it breaks, and what it is too short for.
pub(super) fn say(document: &mut Document, broken: &Broken, violated: &[&'static str], missed: &[&'static str]) {
    let title = format!("The smallest scenario that violates {}", broken.property);
    let about = format!("At {}: {}", broken.time, broken.text);
    document.0.insert("title".into(), Value::String(title));
    document.0.insert("about".into(), Value::String(about));
    let list = |names: &[&str]| names.iter().map(|name| Value::String((*name).to_owned())).collect();
    let expect = document.0.entry("expect").or_insert_with(|| Value::Table(Table::new()));
    if let Value::Table(expect) = expect {
        expect.insert("violates".into(), Value::Array(list(violated)));
        if !missed.is_empty() {
            expect.insert("ignores".into(), Value::Array(list(missed)));
        }
    }
}

/// A nemesis and repeated faults become single faults, which can be taken away one by one.
fn explicit(search: &mut Search<'_>) {
    write_out(search, &[]);
}

/// Faults that had no effect until the violation go at once.
fn without_effect(search: &mut Search<'_>) {
    let idle = &search.found.idle;
    let candidate = search.best.keeping(List::Faults, |place, _| idle.get(place) != Some(&true));
    search.attempt(&candidate);
}

/// At last faults say the names of their targets, in place of a rule to choose them.
fn name(search: &mut Search<'_>) {
    if search.size().faults > 0
        && let Some(report) = search.traced()
    {
        write_out(search, &report.struck);
    }
}

/// Writes each fault once, with the names of its targets as far as they are given.
fn write_out(search: &mut Search<'_>, targets: &[Vec<Vec<String>>]) {
    let Some(scenario) = draft::load(search.trial.pattern, &search.best.document()) else { return };
    let written = search.best.edited(|document| replace(document, scenario.explicit(targets), &["nemesis", "fault"]));
    match search.trial.pattern.dear_runs() {
        Some(dear) => load::attempt_trimmed(search, dear, &written),
        None => drop(search.attempt(&written)),
    }
}

/// Puts sections of another document in the place of one's own.
fn replace(document: &mut Document, mut other: Document, sections: &[&str]) {
    for section in sections {
        document.0.retain(|key, _| key != *section);
        if let Some(value) = other.0.remove(*section) {
            document.0.insert((*section).to_owned(), value);
        }
    }
}

/// What a fault says beside what it does.
const CIRCUMSTANCES: [&str; 10] =
    ["at", "for", "every", "until", "upon", "wipe", "restart_delay", "grace", "peer", "port"];

/// What a fault may say without need.
const BESIDE: [&str; 5] = ["every", "until", "upon", "wipe", "restart_delay"];

/// All faults at once, then all of a kind.
fn kinds_of_faults(search: &mut Search<'_>) {
    search.attempt(&search.best.keeping(List::Faults, |_, _| false));
    let kinds: OrderedSet<String> = search.best.list(List::Faults).iter().map(|fault| kind(fault)).collect();
    let kinds: Vec<String> = kinds.into_iter().collect();
    search.attempt_each(kinds.len(), &|place, best| best.keeping(List::Faults, |_, fault| kind(fault) != kinds[place]));
}

/// What a fault does, as its key in the file.
fn kind(fault: &Entry) -> String {
    fault.table.keys().filter(|key| !CIRCUMSTANCES.contains(&key.as_str())).cloned().collect()
}

/// What single faults say beyond what they do.
fn details_of_faults(search: &mut Search<'_>) {
    let mut details = Vec::new();
    for (place, fault) in search.best.list(List::Faults).iter().enumerate() {
        details.extend(BESIDE.into_iter().filter(|key| fault.table.contains_key(*key)).map(|key| (place, key)));
    }
    search.attempt_each(details.len(), &|detail, best| {
        let (place, key) = details[detail];
        best.edited(|document| {
            if let Some(Value::Table(fault)) = document.0.get_mut("fault").and_then(|faults| faults.get_mut(place)) {
                fault.remove(key);
            }
        })
    });
}

/// Lists what the clients were asked, each operation at its moment.
fn list_operations(search: &mut Search<'_>) {
    if search.size().operations.is_none() {
        let Some(trace) = search.traced().and_then(|report| report.trace) else { return };
        let asked = asked(&trace, search.found.witnessed.unwrap_or(search.found.broken.time));
        search.attempt(&search.best.with(List::Operations, asked.into_iter()));
    }
}

/// What clients were asked in a run until a moment, as a file lists it. If that is nothing, it is the first operation after it.
fn asked(trace: &Trace, until: Time) -> Vec<Arc<Entry>> {
    let mut asked = Vec::new();
    for record in &trace.records {
        let (RecordKind::Invoke { text, .. }, Some(client)) = (&record.what, record.node) else { continue };
        if record.time > until && !asked.is_empty() {
            break;
        }
        let Some(client) = trace.header.nodes.get(client.index()) else { continue };
        let at = record.time.since(Time::ZERO).to_string();
        let fields = [("at", at), ("client", client.name.clone()), ("ask", text.clone())];
        let fields = fields.into_iter().map(|(key, value)| (key.to_owned(), Value::String(value)));
        asked.push(Entry::new(List::Operations, fields.collect()));
    }
    asked
}
