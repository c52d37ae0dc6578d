//! Renaming a service that is not a known product changes nothing else in an import.
//!
//! Each service in the inputs of the cases gets a neutral name, and then some drawn ones. The results must be the same.

use crate::case::{self, Case, Files};
use crate::{Result, operations, subfolders};
use libtest_mimic::Trial;
use serde_json::Value;
use std::path::Path;

const NEUTRAL: &str = "zebra";

/// Names that say nothing, although rules once went by most of them.
const ORDINARY: &str = "admin admin-server registry gift-registry discovery config configuration monitor stats dashboard \
    backend api bff graphql public-api client spa bot clock keycloak-users invoices quokka yy7 long_name_of_a_service";

/// Names that suggest a role. They count only while no program has the address of the service.
const CONVENTIONAL: &str = "worker mail-worker scheduler consumer cron migrate backup seed logger monitoring load \
    traffic loadgenerator flower frontend portal storefront payment-gateway auth-proxy router lb";

const DRAWS: usize = 2;

pub(crate) fn trials(root: &Path) -> Vec<Trial> {
    let mut trials = Vec::new();
    for kind in ["compose", "kubernetes"] {
        for (title, names, has_caller) in [("ordinary", ORDINARY, false), ("conventional", CONVENTIONAL, true)] {
            let folder = root.join("import").join(kind);
            let test = move || Ok(check(&folder, names, has_caller)?);
            // Each takes hundreds of imports, so it is long.
            trials.push(Trial::test(format!("import/renaming/{kind}-{title}-names"), test).with_ignored_flag(true));
        }
    }
    trials
}

#[expect(clippy::disallowed_methods, reason = "the variable only chooses which names are tried")]
fn check(folder: &Path, names: &str, has_caller: bool) -> Result<()> {
    let names = Vec::from_iter(names.split_whitespace());
    let mut seed: u64 = std::env::var("FAULTLAB_RENAMING_SEED").map_or(Ok(1), |seed| seed.parse())?;
    let mut draw = || {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        names[(seed >> 33) as usize % names.len()]
    };
    let mut folders = subfolders(folder);
    folders.sort();
    let mut failures = Vec::new();
    let mut compared = 0;
    for folder in folders {
        let (mut command, mut files) = Case::read(&folder)?.first_run(case::inputs(&folder)?)?;
        // Recordings and the files of proxies have readers of their own.
        if !command[1..].iter().all(|file| file.ends_with(".yml") || file.ends_with(".yaml")) {
            continue;
        }
        let result = operations::run(&command, &files)?;
        let services = result["config"]["services"].as_object().into_iter().flatten();
        let programs = services.filter(|(_, service)| service["stateful"].is_null());
        let all_text = String::from_iter(files.values().map(|text| text.to_lowercase()));
        let is_compose = command[1].contains("compose");
        command.extend(has_caller.then(|| "caller.yml".to_owned()));
        for (old, _) in programs.filter(|(name, _)| all_text.contains(*name)) {
            files.insert("caller.yml".to_owned(), caller_of(old, is_compose));
            let import = |name| operations::run(&command, &renamed(&files, old, name));
            let neutral = import(NEUTRAL)?;
            // A name that the files use already would refer to something.
            for name in (0..DRAWS).map(|_| draw()).filter(|name| !all_text.contains(name)) {
                compared += 1;
                let expected = lines(&neutral, name, has_caller);
                let found = lines(&import(name)?, name, has_caller);
                let only_in = |one: &[String], other: &[String]| {
                    Vec::from_iter(one.iter().filter(|it| !other.contains(it)).cloned())
                };
                if found != expected {
                    let [lost, new] = [only_in(&expected, &found), only_in(&found, &expected)];
                    failures.push(format!("{}: {old} as {name} loses {lost:?} and gains {new:?}", folder.display()));
                }
            }
        }
    }
    assert!(compared > 100, "only {compared} imports were compared");
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

/// A file with a backend that has the address of a service.
fn caller_of(service: &str, is_compose: bool) -> String {
    if is_compose {
        return format!("services: {{witness: {{image: acme/witness, ports: [80], command: 'http://{service}'}}}}");
    }
    let pod = format!(
        "{{containers: [{{image: acme/witness, ports: [{{containerPort: 80}}], args: ['http://{service}']}}]}}"
    );
    format!("{{apiVersion: v1, kind: Pod, metadata: {{name: witness}}, spec: {pod}}}")
}

/// Replaces a word wherever it stands alone, except in images, which say what runs.
fn renamed(files: &Files, old: &str, new: &str) -> Files {
    let is_part = |character: char| character.is_alphanumeric() || "-_".contains(character);
    let rename = |text: &String| {
        let mut out = String::new();
        for piece in text.split_inclusive(|character| !is_part(character)) {
            let word = piece.trim_end_matches(|character| !is_part(character));
            let is_image = out.rsplit_once(' ').is_some_and(|(before, _)| before.ends_with("image:"));
            out += if word == old && !is_image { new } else { word };
            out += &piece[word.len()..];
        }
        out
    };
    files.iter().map(|(name, text)| (name.clone(), rename(text))).collect()
}

/// Each value of a result with its path, and without the name. A note may say that a conventional name was overruled.
fn lines(result: &Value, name: &str, skips_notes: bool) -> Vec<String> {
    let mut lines = Vec::new();
    let mut open = vec![(String::new(), result)];
    while let Some((path, value)) = open.pop() {
        match (&*path, value) {
            (".text", _) => {}
            (".notes", _) if skips_notes => {}
            // These are sorted by names.
            (".notes" | ".services" | ".config.unconfirmed", Value::Array(texts)) => {
                let words =
                    texts.iter().filter_map(Value::as_str).flat_map(|text| text.split([' ', ',', '.', '(', ')']));
                lines.extend(words.map(|word| format!("{path}: {word}")));
            }
            (_, Value::Array(items)) => {
                open.extend(items.iter().enumerate().map(|(index, it)| (format!("{path}.{index}"), it)))
            }
            (_, Value::Object(table)) => open.extend(table.iter().map(|(key, it)| (format!("{path}.{key}"), it))),
            _ => lines.push(format!("{path} = {value}")),
        }
    }
    // The name may also be a word of the scenario, as `config` is. So it is replaced in both results.
    lines.iter_mut().for_each(|line| *line = line.replace(name, NEUTRAL));
    lines.sort();
    lines
}
