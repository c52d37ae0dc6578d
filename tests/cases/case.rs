//! A case: its inputs, its variants, and the facts that must hold.

use crate::{Result, binary, fact, operations};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

pub(crate) const FILE: &str = "case.toml";

/// Texts by their paths from the folder of the case.
pub(crate) type Files = BTreeMap<String, String>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Case {
    why: String,
    pub(crate) ignore: Option<String>,
    command: Option<String>,
    #[serde(default)]
    binary: bool,
    /// Inputs that many cases share, by their paths from the root of the repository.
    #[serde(default)]
    shared: BTreeMap<String, String>,
    #[serde(default)]
    facts: Vec<String>,
    #[serde(default, rename = "variant")]
    variants: Vec<Variant>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Variant {
    command: Option<String>,
    write: Files,
    replace: BTreeMap<String, Vec<(String, String)>>,
    append: Files,
    facts: Vec<String>,
}

impl Case {
    pub(crate) fn read(folder: &Path) -> Result<Self> {
        Self::parse(&fs::read_to_string(folder.join(FILE))?)
    }

    pub(crate) fn parse(text: &str) -> Result<Self> {
        let mut case: Self = toml::from_str(text)?;
        if case.ignore.as_ref().is_some_and(|reason| !reason.starts_with("long") && !reason.starts_with("needs ")) {
            return Err("`ignore` must be \"long\" or \"needs PROGRAM\"".into());
        }
        if case.variants.is_empty() {
            case.variants.push(Variant::default());
        }
        Ok(case)
    }

    /// Runs all variants, and reports every fact that does not hold.
    pub(crate) fn check(&self, inputs: &Files) -> Result<()> {
        let mut failures = Vec::new();
        for (number, variant) in (1..).zip(&self.variants) {
            if let Err(error) = self.check_variant(variant, inputs.clone()) {
                failures.push(format!("variant {number}: {error}"));
            }
        }
        if failures.is_empty() { Ok(()) } else { Err(format!("{}\n{}", self.why.trim(), failures.join("\n")).into()) }
    }

    /// The words of the command of the first variant, and its inputs.
    pub(crate) fn first_run(&self, inputs: Files) -> Result<(Vec<String>, Files)> {
        self.prepare(&self.variants[0], inputs)
    }

    fn prepare(&self, variant: &Variant, mut files: Files) -> Result<(Vec<String>, Files)> {
        for (name, path) in &self.shared {
            let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path));
            files.insert(name.clone(), text.map_err(|error| format!("{path}: {error}"))?);
        }
        variant.change(&mut files)?;
        let command = variant.command.as_ref().or(self.command.as_ref()).ok_or("it has no `command`")?;
        let words = shlex::split(command).ok_or("its `command` has an open quote")?;
        Ok((words, files))
    }

    fn check_variant(&self, variant: &Variant, files: Files) -> Result<()> {
        let facts = Vec::from_iter(self.facts.iter().chain(&variant.facts));
        if facts.is_empty() {
            return Err("it has no facts".into());
        }
        let (words, files) = self.prepare(variant, files)?;
        let command = words.join(" ");
        let result = if self.binary { binary::run(&words, &files)? } else { operations::run(&words, &files)? };
        // Otherwise every fact of absence would hold for an operation that was refused.
        if let Some(error) = result.get("error").filter(|_| !facts.iter().any(|fact| fact.starts_with("error"))) {
            return Err(format!("`{command}` was refused: {error}").into());
        }
        let broken = facts.iter().filter_map(|it| Some(format!("\n  {it}\n    {}", fact::check(it, &result).err()?)));
        match String::from_iter(broken) {
            none if none.is_empty() => Ok(()),
            broken => Err(format!("`{command}`{broken}").into()),
        }
    }
}

impl Variant {
    fn change(&self, files: &mut Files) -> Result<()> {
        let missing = |name| format!("there is no input {name}");
        files.extend(self.write.clone());
        for (name, pairs) in &self.replace {
            let text = files.get_mut(name).ok_or_else(|| missing(name))?;
            for (old, new) in pairs {
                if !text.contains(old) {
                    return Err(format!("{name} has no `{old}` to replace").into());
                }
                *text = text.replace(old, new);
            }
        }
        for (name, more) in &self.append {
            files.get_mut(name).ok_or_else(|| missing(name))?.push_str(more);
        }
        Ok(())
    }
}

/// All files below a folder, but for that of the case.
pub(crate) fn inputs(root: &Path) -> Result<Files> {
    let mut files = Files::new();
    let mut paths = vec![root.to_owned()];
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            for entry in fs::read_dir(path)? {
                paths.push(entry?.path());
            }
        } else if path != root.join(FILE) {
            let text = fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?;
            files.insert(relative_name(root, &path), text);
        }
    }
    Ok(files)
}

/// It has slashes on every system.
pub(crate) fn relative_name(root: &Path, path: &Path) -> String {
    path.strip_prefix(root).unwrap().to_string_lossy().replace('\\', "/")
}
