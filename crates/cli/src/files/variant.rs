//! One variant of a scenario, as commands name it: the file, `#`, and the variant's name.
//!
//! Every command that takes a scenario file takes a variant in the same way, as in `faultlab compare storm.toml 'storm.toml#a short queue'`.
//! Nothing after the `#` means the file without its variants.

use super::super::output::Failure;
use faultlab_scenario::{AnyScenario, nearest};
use std::path::{Path, PathBuf};

/// The file, and what follows the `#`. A file may have this sign in its name.
pub(super) fn split(path: &Path) -> (&Path, Option<&str>) {
    let parts = path.to_str().filter(|_| !path.exists()).and_then(|text| text.rsplit_once('#'));
    parts.map_or((path, None), |(file, name)| (Path::new(file), Some(name)))
}

/// The variant of a scenario that a path names.
pub(super) fn choose(path: &Path, scenario: Box<dyn AnyScenario>) -> super::super::Result<Box<dyn AnyScenario>> {
    let (file, Some(name)) = split(path) else { return Ok(scenario) };
    if name.is_empty() {
        return Ok(scenario);
    }
    scenario.variant(name).ok_or_else(|| {
        let known = scenario.variants();
        let help = match (nearest(name, known.iter().copied()), known.is_empty()) {
            (Some(near), _) => format!("did you mean `{near}`?"),
            (None, true) => "it has no variants: write them below [variants]".to_owned(),
            (None, false) => format!("its variants are: {}", known.join(", ")),
        };
        Failure::input(format!("{} has no variant `{name}`", file.display()), help)
    })
}

/// Each path, and after each file the variants in it. What cannot be read is reported when it is its turn.
pub(crate) fn with_variants(paths: Vec<PathBuf>) -> Vec<PathBuf> {
    let each = |path: PathBuf| {
        let scenario = split(&path).1.is_none().then(|| super::load(&path).ok()).flatten();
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
pub(crate) fn siblings(paths: &[PathBuf], place: usize) -> Vec<Sibling> {
    let (file, own) = split(&paths[place]);
    let is_near = |path: &&PathBuf| split(path).0 == file;
    let before = paths[..place].iter().rev().take_while(is_near).collect::<Vec<_>>().into_iter().rev();
    let others = before.chain(paths[place + 1..].iter().take_while(is_near));
    let up = if own.is_some_and(|name| !name.is_empty()) { "../../" } else { "" };
    let sibling = |path: &PathBuf| {
        let results = results_of(path);
        let below = results.components().skip(1).map(|part| part.as_os_str().to_string_lossy() + "/");
        let page = format!("{up}{}report.html", below.collect::<String>());
        Sibling { name: split(path).1.unwrap_or_default().to_owned(), page }
    };
    others.map(sibling).collect()
}

/// The folder for the results of a scenario below that of its pattern: `storm`, or `storm/variants/a-short-queue`.
pub(crate) fn results_of(path: &Path) -> PathBuf {
    let (file, variant) = split(path);
    let folder = PathBuf::from(file.file_stem().unwrap_or_default());
    let Some(name) = variant.filter(|name| !name.is_empty()) else { return folder };
    let letters = name.chars().map(|letter| if letter.is_alphanumeric() { letter } else { ' ' });
    let words: Vec<String> = letters.collect::<String>().split_whitespace().map(str::to_lowercase).collect();
    folder.join("variants").join(if words.is_empty() { "unnamed".to_owned() } else { words.join("-") })
}
