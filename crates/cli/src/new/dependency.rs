//! What stands behind `faultlab = ` in the manifest of a new crate: something that cargo can build tomorrow, too.
//!
//! No registry has Faultlab, so a version would not do. The folder where this command was compiled will, unless it is gone or belongs to cargo's
//! cache, which cargo empties. A command that came by `cargo install --git URL` is listed beside its folder, in `.crates.toml`, with
//! the URL and the commit.

use crate::Context;
use std::path::{Path, PathBuf};
use std::{env, fs};
use toml::{Table, Value};

/// Where the new crate gets Faultlab from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Dependency {
    Folder(PathBuf),
    /// A repository, and the commit if it is known.
    Git(String, Option<String>),
}

impl Dependency {
    /// The source that this command was built from; `None` if it cannot be found any more.
    pub(super) fn own(cx: &Context) -> Option<Self> {
        // Cargo may take its copy of a repository away again, so the repository comes first.
        let source = Path::new(cx.build.source);
        installed().or_else(|| is_source(source).then(|| Self::Folder(source.to_owned())))
    }

    /// The source in a folder that the reader names.
    pub(super) fn at(folder: &Path) -> Option<Self> {
        is_source(folder).then(|| Self::Folder(std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned())))
    }

    /// As the manifest has it, with one feature of Faultlab or none.
    pub(super) fn text(&self, feature: Option<&str>) -> String {
        let quoted = |text: &str| Value::String(text.to_owned()).to_string();
        let from = match self {
            Self::Folder(folder) => format!("path = {}", quoted(&folder.display().to_string())),
            Self::Git(url, None) => format!("git = {}", quoted(url)),
            Self::Git(url, Some(commit)) => format!("git = {}, rev = {}", quoted(url), quoted(commit)),
        };
        let features = feature.map(|name| format!(", features = [{}]", quoted(name))).unwrap_or_default();
        format!("{{ {from}, default-features = false{features} }}")
    }
}

/// Whether the source of Faultlab is in this folder.
fn is_source(folder: &Path) -> bool {
    let manifest = fs::read_to_string(folder.join("Cargo.toml")).ok().and_then(|text| text.parse::<Table>().ok());
    let name = manifest.as_ref().and_then(|manifest| manifest.get("package")?.get("name")?.as_str());
    name == Some("faultlab") && folder.join("src/lib.rs").is_file()
}

/// What cargo noted when it installed this command from a repository.
fn installed() -> Option<Dependency> {
    let program = env::current_exe().ok()?;
    let list = fs::read_to_string(program.parent()?.parent()?.join(".crates.toml")).ok()?;
    noted(&list)
}

/// The repository of Faultlab in a list such as `"faultlab 0.1.0 (git+https://host/faultlab?branch=main#0123abc)" = ["faultlab"]`.
fn noted(list: &str) -> Option<Dependency> {
    let list: Table = list.parse().ok()?;
    let prefix = concat!("faultlab ", env!("CARGO_PKG_VERSION"), " (git+");
    let source = list.get("v1")?.as_table()?.keys().find_map(|key| key.strip_prefix(prefix)?.strip_suffix(')'))?;
    let (url, commit) = source.rsplit_once('#')?;
    let url = url.split_once('?').map_or(url, |(url, _)| url);
    Some(Dependency::Git(url.to_owned(), Some(commit.to_owned())))
}
