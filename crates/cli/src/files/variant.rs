//! One variant of a scenario, as commands name it: the file, `#`, and the variant's name.
//!
//! Every command that takes a scenario file takes a variant in the same way, as in `faultlab compare storm.toml 'storm.toml#a short queue'`.
//! Nothing after the `#` means the file without its variants.

use super::carried;
use crate::Context;
use faultlab_core::engine::digest::Digest;
use std::path::{Path, PathBuf};

/// The longest part of a folder's name that is made from a user's text, in letters. File systems allow 255 bytes.
const LONGEST_NAME: usize = 48;

/// The file, and what follows the `#`. Both may have this sign in their names, so the longest name of a file that exists counts.
pub(super) fn split(path: &Path) -> (&Path, Option<&str>) {
    let is_file = |file: &Path| carried::on_disk(file).is_file();
    let Some(text) = path.to_str().filter(|text| text.contains('#') && !path.exists() && !is_file(path)) else {
        return (path, None);
    };
    let splits = || text.rmatch_indices('#').map(|(at, _)| (Path::new(&text[..at]), Some(&text[at + 1..])));
    let on_disk = splits().find(|(file, _)| is_file(file));
    let with_extension = || splits().find(|(file, _)| file.extension().is_some_and(|it| it == "toml"));
    // The name of a built-in scenario has no such sign.
    on_disk.or_else(with_extension).or_else(|| splits().next_back()).unwrap_or((path, None))
}

/// The name of the variant that a path names; `None` for a file as it is written.
pub(crate) fn name_of(path: &Path) -> Option<&str> {
    split(path).1.filter(|name| !name.is_empty())
}

/// Whether a path names a variant of the same file as another.
pub(crate) fn is_variant_of(path: &Path, other: &Path) -> bool {
    name_of(path).is_some() && super::file_of(path) == super::file_of(other)
}

/// Each path, and after each file the variants in it. What cannot be read is reported when it is its turn.
pub(crate) fn with_variants(cx: &Context, paths: Vec<PathBuf>) -> Vec<PathBuf> {
    let each = |path: PathBuf| {
        let scenario = split(&path).1.is_none().then(|| super::load(cx, &path).ok()).flatten();
        let named = |name: &str| PathBuf::from(format!("{}#{name}", path.display()));
        let variants: Vec<PathBuf> = scenario.iter().flat_map(|scenario| scenario.variants()).map(named).collect();
        std::iter::once(path).chain(variants)
    };
    paths.into_iter().flat_map(each).collect()
}

/// Another run of the same file, and the way to its page from the page of this one.
#[derive(serde::Serialize)]
pub(crate) struct Sibling {
    /// Empty for the file without its variants.
    name: String,
    page: String,
}

/// The other runs of the file that has this place among the paths of a command. They stand next to it.
pub(crate) fn siblings(cx: &Context, paths: &[PathBuf], place: usize) -> Vec<Sibling> {
    let (file, own) = split(&paths[place]);
    let is_near = |path: &&PathBuf| split(path).0 == file;
    let before = paths[..place].iter().rev().take_while(is_near).collect::<Vec<_>>().into_iter().rev();
    let others = before.chain(paths[place + 1..].iter().take_while(is_near));
    let up = if own.is_some_and(|name| !name.is_empty()) { "../../" } else { "" };
    let names = names_in(cx, file);
    let sibling = |path: &PathBuf| {
        let results = results_among(cx, path, &names);
        let below = results.components().skip(1).map(|part| part.as_os_str().to_string_lossy() + "/");
        let page = format!("{up}{}report.html", below.collect::<String>());
        Sibling { name: split(path).1.unwrap_or_default().to_owned(), page }
    };
    others.map(sibling).collect()
}

/// The folder for the results of a scenario below that of its pattern: `storm`, `storm/variants/a-short-queue`, or with `--set`
/// `storm-with-seed-2`.
pub(crate) fn results_of(cx: &Context, path: &Path) -> PathBuf {
    results_among(cx, path, &names_in(cx, path))
}

/// The same, in a file whose variants have these names.
fn results_among(cx: &Context, path: &Path, names: &[String]) -> PathBuf {
    let mut folder = split(path).0.file_stem().unwrap_or_default().to_owned();
    if !cx.changes.is_empty() {
        folder.push(format!("-with-{}", folder_name(&cx.changes.join(" "), &[])));
    }
    match name_of(path) {
        Some(name) => Path::new(&folder).join("variants").join(folder_name(name, names)),
        None => folder.into(),
    }
}

/// The names of the variants in the file of a path.
fn names_in(cx: &Context, path: &Path) -> Vec<String> {
    let file = super::table_of(cx, path);
    let variants = file.get("variants").and_then(toml::Value::as_table);
    variants.map(|variants| variants.keys().cloned().collect()).unwrap_or_default()
}

/// The words of a name, joined by hyphens. If others have the same words, as `+10%` and `-10%` do, a digest tells them apart.
fn folder_name(name: &str, others: &[String]) -> String {
    let own = words(name);
    let is_taken = others.iter().any(|other| other != name && words(other) == own);
    if !is_taken && own.chars().count() <= LONGEST_NAME {
        return own;
    }
    let start: String = own.chars().take(LONGEST_NAME).collect();
    let digest = format!("{:032x}", Digest::of(&name));
    format!("{start}-{}", &digest[..8])
}

fn words(name: &str) -> String {
    let words = name.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let words: Vec<String> = words.map(str::to_lowercase).collect();
    if words.is_empty() { "unnamed".to_owned() } else { words.join("-") }
}
