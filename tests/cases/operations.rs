//! Calls the operation that a command names, and returns its result as JSON. Only this file knows `ops`.

use crate::Result;
use crate::case::Files;
use faultlab::patterns::ALL;
use faultlab_ops::api::results;
use faultlab_ops::{self as ops, Control, Limits, Loaded, Source};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fmt::Display;
use std::str::FromStr;

/// The words of a command after the first. An operation takes the options that it knows.
struct Arguments<'c> {
    paths: Vec<&'c str>,
    options: Vec<(&'c str, &'c str)>,
    files: &'c Files,
}

impl<'c> Arguments<'c> {
    fn parse(words: &'c [String], files: &'c Files) -> Result<Self> {
        let mut arguments = Self { paths: Vec::new(), options: Vec::new(), files };
        let mut words = words.iter();
        while let Some(word) = words.next() {
            match word.starts_with("--") {
                true => arguments.options.push((word, words.next().ok_or_else(|| format!("{word} has no value"))?)),
                false => arguments.paths.push(word),
            }
        }
        Ok(arguments)
    }

    fn take<T: FromStr<Err: Display>>(&mut self, name: &str) -> Result<Option<T>> {
        let Some(index) = self.options.iter().position(|(own, _)| *own == name) else { return Ok(None) };
        Ok(Some(self.options.remove(index).1.parse().map_err(|error| format!("{name}: {error}"))?))
    }

    fn text(&self, name: &str) -> Result<&'c str> {
        Ok(self.files.get(name).ok_or_else(|| format!("there is no input {name}"))?)
    }

    fn scenario(&mut self) -> Result<Loaded> {
        let [name] = self.paths[..] else { return Err("the command must name one scenario".into()) };
        let mut source = Source::new(name, self.text(name)?);
        source.seed = self.take("--seed")?;
        while let Some(change) = self.take("--set")? {
            source.changes.push(change);
        }
        Ok(ops::load(ALL, source, &Limits::default())?)
    }
}

/// If the operation is refused, the result has only `error`.
pub(crate) fn run(words: &[String], files: &Files) -> Result<Value> {
    let (name, rest) = words.split_first().ok_or("the command is empty")?;
    let mut arguments = Arguments::parse(rest, files)?;
    let result = match name.as_str() {
        "import" => import(&mut arguments),
        "impact" => impact(&mut arguments),
        "capacity" => capacity(&mut arguments),
        "run" => one_run(&mut arguments),
        _ => return Err(format!("`{name}` is not an operation of cases").into()),
    };
    let result = match result {
        Ok(result) => result,
        Err(error) => {
            let error = error.downcast::<ops::Error>()?;
            json!({ "error": { "message": error.message(), "help": error.help(), "text": error.to_string() } })
        }
    };
    match arguments.options.first() {
        Some((unknown, _)) => Err(format!("`{name}` has no option {unknown} in cases").into()),
        None => Ok(result),
    }
}

fn import(arguments: &mut Arguments) -> Result<Value> {
    let corrections: Option<String> = arguments.take("--corrections")?;
    let file = |name: &str| arguments.text(name).map(|text| ops::import::File::new(name, text));
    let named = arguments.paths.iter().map(|name| file(name)).collect::<Result<Vec<_>>>()?;
    let beside = |compose: &str, path: &str| read_beside(arguments.files, compose, path).map(Ok);
    let mut options = ops::import::Options::default();
    options.beside = Some(&beside);
    let imported = ops::import(named.into_iter().map(Ok), &options, &mut Control::default())?.imported;
    let text = match corrections {
        Some(name) => ops::import::correct(ALL, &imported, &file(&name)?)?.scenario,
        None => imported.scenario.clone(),
    };
    let ignored = imported.ignored().iter().map(|field| {
        let last_keys = &field.path[field.path.len().saturating_sub(2)..];
        json!({
            "field": format!("{} {}", field.kind, last_keys.join(".")).trim(),
            "files": Vec::from_iter(field.places.iter().map(|(file, _)| file)),
            "lines": Vec::from_iter(field.places.iter().map(|(_, line)| line)),
            "explained": field.reason.is_some(),
            "reason": field.reason,
        })
    });
    let mut result: Value = toml::from_str(&text)?;
    let services = result["config"]["services"].as_object().into_iter().flat_map(|services| services.keys());
    result["services"] = json!(BTreeSet::from_iter(services));
    result["ignored"] = ignored.collect();
    result["notes"] = json!(imported.notes());
    result["recorded_rate"] = json!(imported.recorded().and_then(|recorded| recorded.rate));
    result["text"] = json!(text.replace("\n# ", "\n"));
    Ok(result)
}

/// The text of a file that a compose file names, or the names in a folder.
fn read_beside(files: &Files, compose: &str, path: &str) -> Option<String> {
    let mut steps = Vec::from_iter(compose.split('/'));
    steps.pop();
    for step in path.split('/').filter(|step| !["", "."].contains(step)) {
        match step {
            ".." => _ = steps.pop()?,
            _ => steps.push(step),
        }
    }
    if !path.ends_with('/') {
        return files.get(&steps.join("/")).cloned();
    }
    let folder = String::from_iter(steps.iter().map(|step| format!("{step}/")));
    let names = BTreeSet::from_iter(files.keys().filter_map(|name| name.strip_prefix(&folder)?.split('/').next()));
    (!names.is_empty()).then(|| Vec::from_iter(names).join("\n"))
}

fn impact(arguments: &mut Arguments) -> Result<Value> {
    let mut options = ops::impact::Options::default();
    options.lasts = arguments.take("--for")?;
    options.cures = arguments.take("--cures")?.unwrap_or(options.cures);
    if let Some(old) = arguments.take::<String>("--against")? {
        let old = ops::load(ALL, Source::new(&old, arguments.text(&old)?), &Limits::default())?;
        let comparison = ops::impact::compare(&arguments.scenario()?, &old, &options, &mut Control::default())?;
        let mut result = json!(results::impact::Comparison::of(&comparison, None));
        result["verdict"] = json!(comparison.verdict());
        return Ok(with_worst_losses(result));
    }
    let tolerated = arguments.take("--tolerate")?;
    let ranking = ops::impact(&arguments.scenario()?, &options, &mut Control::default())?;
    let mut result = json!(results::impact::Ranking::of(&ranking, None));
    result["complete"] = json!(ranking.is_complete());
    result["untested"] = json!(ranking.untested());
    if let Some(share) = tolerated {
        result["verdict"] = json!(ranking.verdict(share));
        result["exceeding"] = ranking.exceeding(share).map(|row| row.target.name.as_str()).collect();
    }
    Ok(with_worst_losses(result))
}

/// A path cannot follow `worst` to its entry of `faults`, so each event gets that as `worst_loss`.
fn with_worst_losses(mut ranking: Value) -> Value {
    for event in ranking["events"].as_array_mut().into_iter().flatten() {
        event["worst_loss"] = event["faults"][event["worst"].as_str().unwrap()].clone();
    }
    ranking
}

fn capacity(arguments: &mut Arguments) -> Result<Value> {
    let mut options = ops::capacity::Options::default();
    options.vary = arguments.take("--vary")?;
    options.rate = arguments.take("--rate")?;
    options.lose = arguments.take("--lose")?;
    options.seeds = arguments.take("--seeds")?.unwrap_or(options.seeds);
    let capacity = ops::capacity(&arguments.scenario()?, &options, &mut Control::default())?;
    let mut result = json!(results::capacity::Capacity::of(&capacity));
    let tried = capacity.healthy.searches().iter().flat_map(|search| &search.trials).map(|trial| trial.value);
    result["without_faults"]["tried"] = json!(BTreeSet::from_iter(tried));
    result["without_faults"]["fails_again_at"] = json!(capacity.healthy.fails_again_at());
    result["conflict"] = json!(capacity.has_conflict());
    result["verdict"] = json!(capacity.verdict());
    Ok(result)
}

fn one_run(arguments: &mut Arguments) -> Result<Value> {
    let loaded = arguments.scenario()?;
    let report = ops::run(&loaded, &ops::run::Options::default(), &mut Control::default())?;
    Ok(serde_json::to_value(results::run::Data::of(&report, loaded.pattern().self_checks()))?)
}
