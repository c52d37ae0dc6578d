//! From text to a scenario that can run.
//!
//! The text is parsed once. A file that is right is then read straight into its types. A file with mistakes is read part by part,
//! so that all of them are found in a time that grows with the file and not with the number of its mistakes.

mod data;
mod loaded;
mod migrate;
mod system;

use super::catalogue::{AnyScenario, Catalogue};
use super::faults::table::FaultTable;
use super::file::OperationTable;
use super::file::{FOUND_BY_TEST, Scenario};
use super::reading::diagnostic::{MOST_PROBLEMS, Problem, ScenarioError, help_for, nearest};
use super::reading::findings::{Findings, Mistake, Wrong};
use super::reading::{cures, foreign, syntax, typography, variants, wording};
use super::running::configured::{AnyConfigured, ReadSettings};
use super::tables::machines::ClockTable;
use super::validate;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::printable::floor_boundary;
use loaded::Loaded;
use schemars::Schema;
use serde::de::DeserializeOwned;
use std::cell::OnceCell;
use std::ops::Range;
use std::sync::Arc;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// What may stand at the top of a file, `pattern` apart.
const TOP: &[&str] = &[
    "title",
    "about",
    "seed",
    "duration",
    "measure_from",
    "config",
    "workload",
    "network",
    "disk",
    "regions",
    "fault",
    "operation",
    "limits",
    "expect",
    "check",
    "schedule",
    "story",
    variants::KEY,
    variants::CHANGE,
];

/// Reads the scenario `text` of the file `name` with the pattern of `catalogue` that it names.
pub fn load(catalogue: &Catalogue, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
    let fail = |problem| Err(ScenarioError::new(name, text, vec![problem]));
    if let Some(other) = foreign::recognise(name, text) {
        return fail(Problem::new(0..0, other.message, other.help));
    }
    let names: Vec<&str> = catalogue.iter().map(|pattern| pattern.name()).collect();
    let tree = tree(name, text)?;
    let Some(pattern) = tree.get_ref().get("pattern") else { return fail(no_pattern(text, tree.get_ref(), &names)) };
    let Some(written) = pattern.get_ref().as_str() else {
        let message = format!("expected the name of a pattern in quotes, found `{}`", &text[pattern.span()]);
        return fail(Problem::new(pattern.span(), message, format!("the patterns are: {}", names.join(", "))));
    };
    match catalogue.iter().find(|known| known.name() == written) {
        Some(known) => known.load(name, text),
        None => {
            let help = help_for("patterns", written, names.iter().copied());
            fail(Problem::new(pattern.span(), format!("there is no pattern `{written}`"), help))
        }
    }
}

/// The text as tables and values, if it is TOML.
fn tree<'t>(name: &str, text: &'t str) -> Result<Spanned<DeTable<'t>>, ScenarioError> {
    let (tree, mut errors) = DeTable::parse_recoverable(text);
    if errors.is_empty() {
        return Ok(tree);
    }
    errors.order_by_key(|error| error.span().map_or(0, |span| span.start));
    // What follows the first error of a line follows from it.
    let mut lines: Vec<Range<usize>> = Vec::new();
    errors.retain(|error| {
        let at = floor_boundary(text, error.span().map_or(0, |span| span.start));
        let is_new = lines.last().is_none_or(|line| at > line.end);
        if is_new {
            let start = text[..at].rfind('\n').map_or(0, |end| end + 1);
            lines.push(start..text[at..].find('\n').map_or(text.len(), |length| at + length));
        }
        is_new
    });
    let (mut problems, explained) = typography::problems(text, &lines);
    let others = errors.iter().zip(&lines).filter(|(_, line)| !explained.contains(&line.start));
    problems.extend(others.map(|(error, line)| syntax::problem(error, text, line)));
    Err(ScenarioError::new(name, text, problems))
}

/// What to say about a file that names no pattern.
fn no_pattern(text: &str, table: &DeTable<'_>, patterns: &[&str]) -> Problem {
    if text.trim().is_empty() {
        let help = "a scenario says at least title = \"..\", pattern = \"..\" and duration = \"20s\"";
        return Problem::new(0..0, "the file is empty", help.to_string());
    }
    let known = format!("the patterns are: {}", patterns.join(", "));
    let keys: Vec<_> = table.iter().map(|(key, _)| key).collect();
    let others = keys.iter().filter(|key| !TOP.contains(&key.get_ref().as_ref()));
    match others.clone().find(|key| nearest(key.get_ref(), ["pattern"]).is_some()) {
        Some(key) => {
            let message = format!("unknown setting `{}`", key.get_ref());
            Problem::new(key.span(), message, "did you mean `pattern`?".to_string())
        }
        None => {
            let help = format!("write pattern = \"..\" at the top; {known}");
            Problem::new(0..0, "the scenario names no pattern", help)
        }
    }
}

/// Reads a scenario of the pattern that has these settings and this schema; `name` is the file's, for messages.
fn read(
    name: &str,
    text: &str,
    settings: ReadSettings<'_>,
    schema: &dyn Fn() -> Schema,
) -> Result<Loaded, ScenarioError> {
    let refused = |problems| ScenarioError::new(name, text, problems);
    let mut tree = tree(name, text)?.into_inner();
    variants::apply_changes(&mut tree).map_err(|problem| refused(vec![problem]))?;
    let changed = variants::take(&mut tree).map_err(refused)?;
    data::include(&mut tree, name).map_err(refused)?;
    let (file, own) = read_one(&tree, text, settings, schema).map_err(refused)?;
    let mut loaded = Loaded::of(file, own);
    let mut problems = Vec::new();
    for (variant, mut tree) in changed {
        match data::include(&mut tree, name).and_then(|()| read_one(&tree, text, settings, schema)) {
            Ok((file, settings)) => loaded.add(variant, file, settings),
            Err(wrong) => problems.extend(wrong.into_iter().map(|problem| variants::mistake(problem, &variant))),
        }
    }
    if problems.is_empty() {
        problems.extend(loaded.wrong_cure(&|path| locate(&tree, path)));
    }
    if problems.is_empty() { Ok(loaded) } else { Err(refused(problems)) }
}

/// Reads a scenario from its table, and checks it.
fn read_one(
    tree: &DeTable<'_>,
    text: &str,
    settings: ReadSettings<'_>,
    schema: &dyn Fn() -> Schema,
) -> Result<(Scenario, Arc<dyn AnyConfigured>), Vec<Problem>> {
    let (mut file, settings) = parse(tree, settings).map_err(|mistakes| worded(mistakes, text, schema))?;
    let mut comments = text.lines().map_while(|line| line.strip_prefix('#'));
    file.is_regression = comments.any(|comment| comment.trim_start().starts_with(FOUND_BY_TEST));
    let table = |name: &str| tree.get(name).and_then(|table| table.get_ref().as_table());
    settings.about().usual.fill(&mut file, |name, key| table(name).is_some_and(|table| table.contains_key(key)));
    let problems = validate::problems(&file, &*settings, &|path| locate(tree, path));
    if !problems.is_empty() {
        return Err(problems);
    }
    migrate::use_present_names(&mut file.expect, &*settings);
    Ok((file, settings))
}

/// The scenario that a file describes, or everything that keeps it from being read.
fn parse(file: &DeTable<'_>, settings: ReadSettings<'_>) -> Result<(Scenario, Arc<dyn AnyConfigured>), Vec<Mistake>> {
    let findings = Findings::default();
    if let Some(common) = common(file, &findings, 1)
        && let Some(settings) = settings(file, &findings, 1)
    {
        return Ok((common, settings));
    }
    // Only these lists can be long, so each of their tables is read once, by itself.
    let findings = Findings::default();
    tables::<FaultTable>(file, "fault", &findings);
    tables::<OperationTable>(file, "operation", &findings);
    tables::<ClockTable>(file, "clock", &findings);
    common(file, &findings, MOST_PROBLEMS);
    settings(file, &findings, MOST_PROBLEMS);
    let mut mistakes = findings.into_mistakes();
    mistakes.retain(|mistake| mistake.at != (0..0));
    let missing = ["title", "pattern", "duration"].into_iter().filter(|name| !file.contains_key(*name));
    mistakes.extend(missing.map(|name| Mistake { at: 0..0, table: Vec::new(), wrong: Wrong::Missing(name.into()) }));
    Err(mistakes)
}

/// Reads all but the settings of the pattern.
fn common<'t>(file: &'t DeTable<'_>, findings: &Findings<'t>, most: usize) -> Option<Scenario> {
    Some(Scenario { written: written(file).into(), ..findings.read(file, 0..0, most)? })
}

/// The table and the key of each setting that stands in a table of the file.
fn written(file: &DeTable<'_>) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for (name, value) in file.iter() {
        for (key, _) in value.get_ref().as_table().into_iter().flat_map(|table| table.iter()) {
            all.push((name.get_ref().to_string(), key.get_ref().to_string()));
        }
    }
    all
}

/// Reads each table of a list for its mistakes, and then leaves the list out.
fn tables<'t, T: DeserializeOwned>(file: &'t DeTable<'_>, key: &'static str, findings: &Findings<'t>) {
    let Some((name, list)) = file.get_key_value(key) else { return };
    let Some(items) = list.get_ref().as_array() else { return };
    let tables: Option<Vec<_>> = items.iter().map(|item| Some((item.get_ref().as_table()?, item.span()))).collect();
    for (table, at) in tables.iter().flatten() {
        findings.within(key, || findings.read::<T>(table, at.clone(), MOST_PROBLEMS));
    }
    if tables.is_some() {
        findings.leave_out(&name.span());
    }
}

/// The mistakes in words. Only those that are shown need them.
fn worded(mut mistakes: Vec<Mistake>, text: &str, schema: &dyn Fn() -> Schema) -> Vec<Problem> {
    mistakes.order_by_key(|mistake| mistake.at.start);
    let places = OnceCell::new();
    let places = || places.get_or_init(|| cures::places(schema().as_value())).as_slice();
    let worded = |(index, mistake): (usize, Mistake)| match index < MOST_PROBLEMS {
        true => wording::problem(mistake, text, &places),
        false => Problem::new(mistake.at, String::new(), None),
    };
    mistakes.into_iter().enumerate().map(worded).collect()
}

/// Where the value under `path` stands; the nearest table around it if it was left out.
pub fn locate(file: &DeTable<'_>, path: &[&str]) -> Range<usize> {
    let mut found = 0..0;
    let mut value: Option<&DeValue<'_>> = None;
    for (depth, key) in path.iter().enumerate() {
        let next = match (value, depth) {
            (None, 0) => file.get(*key),
            (Some(DeValue::Table(table)), _) => table.get(*key),
            (Some(DeValue::Array(list)), _) => key.parse::<usize>().ok().and_then(|index| list.get(index)),
            _ => None,
        };
        let Some(next) = next else { break };
        found = next.span();
        value = Some(next.get_ref());
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_found_down_to_the_element() {
        let text = "a = 1\n[b]\nc = [1, 22]\n[[d]]\ne = \"x\"\n[[d]]\ne = \"yy\"\n";
        let file = DeTable::parse(text).unwrap();
        let at = |path: &[&str]| &text[locate(file.get_ref(), path)];
        assert_eq!(at(&["b", "c", "1"]), "22");
        assert_eq!(at(&["d", "1", "e"]), "\"yy\"");
        assert!(at(&["b", "missing"]).starts_with("[b]"));
    }
}
