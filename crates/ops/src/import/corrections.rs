//! The user's corrections of an imported scenario. They live in a file of their own, so a new import does not lose them.

use super::File;
use crate::changes::{self, entries, get};
use crate::{Error, Result};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::printable::printable;
use faultlab_import::Imported;
use faultlab_scenario::{Catalogue, Document, Problem, ScenarioError};
use toml::de::{DeTable, DeValue};
use toml::{Spanned, Table, Value};

#[derive(Debug)]
pub struct Corrected {
    /// The imported text, and then the corrections as one `[[change]]`.
    pub scenario: String,
    /// The services that only the corrections have.
    pub added: Vec<String>,
    /// The calls that the import has found and the corrections leave out, such as `shop → tax`.
    pub dropped: Vec<String>,
}

/// Lays corrections over a scenario. They are written like a scenario, and have only the settings that differ.
///
/// # Errors
/// If the corrections have a mistake, or do not fit the scenario.
pub fn correct(patterns: &Catalogue, imported: &Imported, corrections: &File) -> Result<Corrected> {
    let scenario = &imported.scenario;
    let File { name, text, .. } = corrections;
    let refused = |problems| Error::from(ScenarioError::new(name, text, problems));
    let parsed = DeTable::parse(text).map_err(|error| {
        refused(vec![Problem::new(
            error.span().unwrap_or(0..0),
            error.message(),
            "write TOML, as in a scenario".to_owned(),
        )])
    })?;
    // A cure that `impact` has printed begins with [[change]] already, and may be pasted as it is.
    let mut headers = Vec::new();
    let own = parsed.get_ref().iter().filter(|(key, _)| key.get_ref() != "change");
    own.for_each(|(_, value)| find_headers(value, text, &mut headers));
    headers.sort_unstable();
    let before = changes::table_of(scenario, &[])?;
    let mut whole = format!("{scenario}\n# The corrections of {}\n", printable(name).replace('\n', " "));
    let replaced: Vec<String> =
        replaced(parsed.get_ref(), &before, text).into_iter().map(|key| format!("{key} = \"\"\n")).collect();
    if !replaced.is_empty() {
        whole += &format!("[[change]]\n{}\n", replaced.concat());
    }
    whole += "[[change]]\n";
    let first_line = whole.lines().count();
    let mut copied = 0;
    for header in headers {
        whole.extend([&text[copied..header], "change."]);
        copied = header;
    }
    whole.extend([text[copied..].trim_end(), "\n"]);

    let after = changes::table_of(&whole, &[]).unwrap_or_default();
    let services = entries(get(&after, &["config", "services"])).map(|(name, _)| name);
    let added: Vec<String> =
        services.filter(|name| get(&before, &["config", "services", name]).is_none()).cloned().collect();
    let misfit =
        unknown_call(&before, &after).or_else(|| half_a_time(&before, text)).or_else(|| stale_service(&after, &added));
    if let Some(Misfit { word, from, message, help }) = stale_endpoint(&before, &after).or(misfit) {
        let at = text[from..].find(&word).map_or(0..0, |at| from + at..from + at + word.len());
        return Err(refused(vec![Problem::new(at, message, help.to_owned())]));
    }
    let kept = policies(imported, &before, &after);
    if !kept.is_empty() {
        whole += &format!(
            "\n# What the imported files say about these calls still holds.\n[[change]]\n{}\n",
            kept.join("\n")
        );
    }
    if let Err(error) = faultlab_scenario::load(patterns, name, &whole) {
        // The lines have kept their order. A mistake above them comes of a correction too, but its place says nothing.
        let moved = |problem: &Problem| {
            let line = whole[..problem.at.start].matches('\n').count().checked_sub(first_line);
            let start = text.split_inclusive('\n').take(line.unwrap_or(0)).map(str::len).sum::<usize>();
            let length = line.and_then(|_| text[start..].lines().next()).map_or(0, str::len);
            Problem { at: start..start + length, ..problem.clone() }
        };
        return Err(refused(error.problems().map(moved).collect()));
    }
    let remaining = arrows(&after);
    let dropped = arrows(&before).into_iter().filter(|arrow| !remaining.contains(arrow)).collect();
    Ok(Corrected { scenario: whole, added, dropped })
}

/// A correction that is valid, and does not fit the import.
struct Misfit {
    /// What shows its place in the file.
    word: String,
    /// It stands at this byte or later.
    from: usize,
    message: String,
    help: &'static str,
}

/// A table that names a call which a list does not have has taken the place of that list.
fn unknown_call(before: &Table, after: &Table) -> Option<Misfit> {
    lists_of_calls(after).into_iter().find_map(|(caller, key, calls)| {
        let keys = changes::keys(&key)?;
        let is_known = |name| get(before, &keys.iter().chain([name]).map(String::as_str).collect::<Vec<_>>()).is_some();
        let (name, _) = entries(Some(calls)).find(|(name, _)| !is_known(*name))?;
        let help = "correct a call that the import has found, or write the whole list of `calls`";
        Some(Misfit { word: name.clone(), from: 0, message: format!("{caller} has no call of `{name}`"), help })
    })
}

/// The guessed `wait` would come on top of a time that was measured whole.
fn half_a_time(before: &Table, corrections: &str) -> Option<Misfit> {
    let own = changes::table_of(corrections, &[]).ok()?;
    let (name, _) = entries(get(&own, &["config", "services"])).find(|(name, settings)| {
        let is_split = get(before, &["config", "services", name, "wait"]).is_some();
        is_split && settings.get("time").is_some() && settings.get("wait").is_none()
    })?;
    let message =
        format!("{name} has a CPU limit, so its `time` is only what needs a core, and the rest is its `wait`");
    let mut file = DeTable::parse(corrections).ok()?.into_inner();
    faultlab_scenario::apply_changes(&mut file).ok()?;
    let service = file.get("config")?.get_ref().get("services")?.get_ref().get(name.as_str())?.get_ref();
    let from = service.as_table()?.get_key_value("time")?.0.span().start;
    Some(Misfit { word: "time".to_owned(), from, message, help: "correct both; a `wait` may be \"0s\"" })
}

/// Clients would ask such a service, and take their requests away from the real ones.
fn stale_service(after: &Table, added: &[String]) -> Option<Misfit> {
    let name = added.iter().find(|service| !takes_part(after, service))?;
    let message = format!("no imported file has the service `{name}`, and it neither calls nor is called");
    let help = "if it was renamed or removed, do the same here; a new service needs a call, or a place in `ask`";
    Some(Misfit { word: name.clone(), from: 0, message, help })
}

/// A correction of an endpoint that has another name now would make a new one, which no request reaches.
fn stale_endpoint(before: &Table, after: &Table) -> Option<Misfit> {
    let endpoints =
        |file, service| entries(get(file, &["config", "services", service, "endpoints"])).map(|(name, _)| name);
    entries(get(before, &["config", "services"])).find_map(|(service, _)| {
        let imported = Vec::from_iter(endpoints(before, service).cloned());
        let is_stale = |name: &&String| !imported.contains(name) && !takes_part(after, &format!("{service}/{name}"));
        let name = endpoints(after, service).find(is_stale)?;
        let others = if imported.is_empty() { "none".to_owned() } else { imported.join(", ") };
        let message = format!("{service} has no endpoint `{name}`, and nothing asks for it; it has {others}");
        let help = "use the name that the import gives it now; a new endpoint needs a call, or a place in `ask`";
        Some(Misfit { word: name.clone(), from: 0, message, help })
    })
}

fn arrows(file: &Table) -> OrderedSet<String> {
    let mut arrows = OrderedSet::new();
    for (caller, _, list) in lists_of_calls(file) {
        arrows.extend(changes::calls(list).into_iter().flat_map(changes::targets).map(|to| format!("{caller} → {to}")));
    }
    arrows
}

/// The changes that give calls in a corrected list the imported settings which they leave out. Without these, a comparison would not
/// notice that a timeout in the user's files has changed.
fn policies(imported: &Imported, before: &Table, after: &Table) -> Vec<String> {
    const OF_THE_CALL_ITSELF: [&str; 5] = ["to", "one_of", "share", "times", "optional"];
    let lists = lists_of_calls(before);
    let mut kept = Vec::new();
    for (_, key, new) in lists_of_calls(after) {
        let old = lists.iter().find(|(_, own, _)| *own == key).map_or(Vec::new(), |(.., old)| changes::calls(old));
        for new in changes::calls(new) {
            let targets = changes::targets(new);
            let Some(target) = targets.first() else { continue };
            let of_mesh = || imported.policy_of(target.split('/').next().unwrap_or(target)).join("\n").parse().ok();
            let old = old.iter().find(|old| changes::targets(old) == targets);
            let mut settings: Table = old.map_or_else(of_mesh, |old| old.as_table().cloned()).unwrap_or_default();
            settings.retain(|name, _| !OF_THE_CALL_ITSELF.contains(&name) && new.get(name).is_none());
            if !settings.is_empty() {
                kept.push(format!("{key}.{} = {}", Document::key(target), Value::from(settings)));
            }
        }
    }
    kept
}

/// The keys of the imported settings that the corrections give a whole new value. `{ mean = "20ms" }` is no addition to a median.
fn replaced(corrections: &DeTable, imported: &Table, text: &str) -> Vec<String> {
    const VALUES: [&str; 4] = ["ask", "pace", "time", "wait"];
    let mut keys = Vec::new();
    for (name, value) in corrections {
        let name: &str = name.get_ref();
        let (Some(new), Some(old)) = (value.get_ref().as_table(), imported.get(name).and_then(Value::as_table)) else {
            continue;
        };
        let key = Document::key(name);
        match VALUES.contains(&name) && text[value.span()].starts_with('{') {
            true => keys.push(key.to_string()),
            false => keys.extend(replaced(new, old, text).into_iter().map(|inner| format!("{key}.{inner}"))),
        }
    }
    keys
}

/// Whether anything asks a service or an endpoint such as `shop/pay`, or the service calls another.
fn takes_part(file: &Table, target: &str) -> bool {
    let lists = lists_of_calls(file);
    let called = lists.iter().flat_map(|(.., list)| changes::calls(list)).flat_map(changes::targets);
    let asked = entries(get(file, &["workload", "ask"])).map(|(name, _)| name.as_str());
    let consumers = entries(get(file, &["config", "queues"])).filter_map(|(_, queue)| queue.get("consumer")?.as_str());
    let callers = lists.iter().filter_map(|(caller, ..)| caller.split('/').next());
    called
        .chain(asked)
        .chain(consumers)
        .chain(callers)
        .any(|name| name == target || name.split('/').next() == Some(target))
}

/// Notes where the key of each header such as `[config.calls]` or `[[fault]]` begins.
fn find_headers(value: &Spanned<DeValue>, text: &str, found: &mut Vec<usize>) {
    match value.get_ref() {
        DeValue::Table(table) => {
            let written = &text[value.span().start..];
            let brackets = written.len() - written.trim_start_matches('[').len();
            found.extend((brackets > 0).then_some(value.span().start + brackets));
            table.values().for_each(|inner| find_headers(inner, text, found));
        }
        DeValue::Array(list) => list.iter().for_each(|inner| find_headers(inner, text, found)),
        _ => {}
    }
}

/// The `calls` of all services and endpoints, each with the name of its service and with its key.
fn lists_of_calls(file: &Table) -> Vec<(&str, String, &Value)> {
    let mut lists = Vec::new();
    for (service, settings) in entries(get(file, &["config", "services"])) {
        let path = format!("config.services.{}", Document::key(service));
        let endpoints = entries(settings.get("endpoints"));
        let endpoints =
            endpoints.map(|(name, settings)| (format!("{path}.endpoints.{}", Document::key(name)), settings));
        for (path, settings) in [(path.clone(), settings)].into_iter().chain(endpoints) {
            lists.extend(settings.get("calls").map(|calls| (service.as_str(), format!("{path}.calls"), calls)));
        }
    }
    lists
}
