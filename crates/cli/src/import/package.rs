//! Helm charts and kustomizations: folders that only their own tool can turn into manifests.

use super::HELP;
use crate::Context;
use crate::judge::bytes;
use crate::output::Failure;
use crate::text::quoted;
use crate::{Result, files};
use faultlab_core::engine::ordered::OrderedSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub(super) const CHART: &str = "Chart.yaml";
const KUSTOMIZATIONS: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// Keys of a kustomization without which the same services run. The listed files can be read, with a note.
const MINOR_KEYS: [&str; 5] = ["namespace", "images", "labels", "commonLabels", "commonAnnotations"];
const GENERATORS: [&str; 3] = ["configMapGenerator", "secretGenerator", "generatorOptions"];

/// Folders whose children are variants of one system, even if they share no file.
const VARIANTS: [&str; 4] = ["overlays", "environments", "envs", "clusters"];

/// A chart, or a kustomization with all that it includes.
#[derive(Default)]
pub(super) struct Package {
    /// Its `Chart.yaml` or `kustomization.yaml`.
    pub(super) file: PathBuf,
    /// The real paths of all files that it names, patches among them.
    pub(super) parts: OrderedSet<PathBuf>,
    /// The real paths of the manifests that it lists.
    pub(super) manifests: OrderedSet<PathBuf>,
    /// What it lists and is not on the disk, such as a base in another repository.
    remote: OrderedSet<String>,
    /// The keys that change the manifests.
    pub(super) changes: OrderedSet<String>,
    /// Whether it generates a ConfigMap of variables. They often hold the addresses of calls.
    sets_variables: bool,
    /// The files that set labels or a namespace. Where these differ, they may be all that tells two workloads apart.
    labelling: OrderedSet<PathBuf>,
    /// Whether it is only for others to include: a component, or a library chart.
    pub(super) is_library: bool,
}

pub(super) fn is_package(file: &Path) -> bool {
    file.ends_with(CHART) || KUSTOMIZATIONS.iter().any(|name| file.ends_with(name))
}

/// A path without links and `..`, so that two ways to one file are equal.
pub(super) fn real(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}

impl Package {
    pub(super) fn read(file: &Path) -> Result<Self> {
        let text = bytes::text(file, HELP)?;
        let is_library = words(&text).iter().any(|pair| matches!(pair, ("kind", "Component") | ("type", "library")));
        let mut package = Self { file: file.to_owned(), is_library, ..Self::default() };
        let mut unread = if package.is_chart() { Vec::new() } else { vec![(real(file), true)] };
        while let Some((file, is_base)) = unread.pop() {
            for (key, word) in words(&bytes::text(&file, HELP)?) {
                if matches!(key, "apiVersion" | "kind" | "metadata") {
                    continue;
                }
                let is_listed = is_base && matches!(key, "resources" | "bases");
                package.changes.extend((!is_listed).then(|| key.to_owned()));
                package
                    .labelling
                    .extend(matches!(key, "namespace" | "labels" | "commonLabels").then(|| file.with_file_name("")));
                package.sets_variables |= key == "configMapGenerator" && matches!(word, "literals:" | "envs:");
                let Some(part) = file_at(&file.with_file_name(word)).filter(|_| !MINOR_KEYS.contains(&key)) else {
                    package.remote.extend(is_listed.then(|| word.to_owned()));
                    continue;
                };
                if package.parts.insert(part.clone()) && is_package(&part) {
                    unread.push((part, is_listed));
                } else if is_listed && !is_package(&part) {
                    package.manifests.insert(part);
                }
            }
        }
        Ok(package)
    }

    pub(super) fn is_chart(&self) -> bool {
        self.file.ends_with(CHART)
    }

    /// Whether its manifests can be read as they are.
    pub(super) fn is_plain(&self) -> bool {
        let is_minor = |key: &String| MINOR_KEYS.contains(&key.as_str()) || GENERATORS.contains(&key.as_str());
        !self.manifests.is_empty()
            && self.remote.is_empty()
            && !self.sets_variables
            && self.labelling.len() < 2
            && self.changes.iter().all(is_minor)
    }

    /// Whether the two are variants of one system, such as the overlays `dev` and `prod`.
    pub(super) fn is_variant_of(&self, other: &Self) -> bool {
        let [parent, other_parent] = [self, other].map(|package| package.file.ancestors().nth(2));
        let has_variants = parent.is_some_and(|parent| VARIANTS.iter().any(|name| parent.ends_with(name)));
        has_variants && parent == other_parent
            || self.manifests.iter().any(|manifest| other.manifests.contains(manifest))
            || self.remote.iter().any(|base| other.remote.contains(base))
    }

    /// A relative one begins with a dot, so that no tool takes it for an option or a repository.
    pub(super) fn folder(&self) -> PathBuf {
        Path::new(".").join(self.file.with_file_name("")).components().collect()
    }

    fn tool(&self) -> (&'static str, &'static [&'static str]) {
        match self.is_chart() {
            true => ("helm", &["template"]),
            false if self.changes.contains("helmCharts") => ("kubectl", &["kustomize", "--enable-helm"]),
            false => ("kubectl", &["kustomize"]),
        }
    }

    /// What renders it, as it is typed in a shell.
    pub(super) fn command(&self) -> String {
        let (program, arguments) = self.tool();
        let folder = self.folder().to_string_lossy().replace(char::is_control, "?");
        format!("{program} {} {}", arguments.join(" "), quoted(&folder))
    }

    /// Runs that command, and returns the manifests.
    pub(super) fn render(&self, cx: &Context) -> Result<String> {
        let (program, arguments) = self.tool();
        let mut command = Command::new(program);
        command.args(arguments).arg(self.folder()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let output = cx.interrupt.run(&mut command).map_err(|error| {
            let help = format!("install {program}, or run `{}` elsewhere and import its output", self.command());
            Failure::input(format!("{program} cannot be started: {}", files::said(&error)), help)
        })?;
        if !output.status.success() {
            let message = format!("`{}` failed: {}", self.command(), String::from_utf8_lossy(&output.stderr).trim());
            return Err(Failure::input(message, "run it yourself with what it needs, and import its output"));
        }
        bytes::text_of(&self.file, &output.stdout[..], "render fewer services")
    }
}

/// The file that a path in a kustomization means: a folder stands for its own kustomization.
fn file_at(path: &Path) -> Option<PathBuf> {
    let mut candidates = KUSTOMIZATIONS.iter().map(|name| path.join(name)).chain([path.to_owned()]);
    candidates.find(|file| file.is_file() && files::permit(file).is_ok()).map(|file| real(&file))
}

/// The words of a YAML text, each with its top-level key. Paths stand under many keys, so any word may be one.
/// An unusual layout gives unknown keys or missing files, and such a kustomization is left to its tool.
fn words(text: &str) -> Vec<(&str, &str)> {
    let mut key = "";
    let mut words = Vec::new();
    for line in text.lines() {
        let mut rest = line.split('#').next().unwrap_or_default();
        if !rest.starts_with([' ', '-'])
            && let Some((name, value)) = rest.split_once(':')
        {
            key = name;
            rest = value;
        }
        let all = rest.split([' ', '\t', ',', '[', ']', '{', '}', '"', '\'', '=']);
        words.extend(all.filter(|word| !matches!(*word, "" | "-" | "---")).map(|word| (key, word)));
    }
    words
}
