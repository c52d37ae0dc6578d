//! A file of Spring's configuration, and what its place in a project says about it.

use super::setting::{Environment, Setting};
use super::tree::{self, Tree};
use crate::Refusal;
use crate::configured::File;
use crate::names::{PRODUCTION, file_name, without_environment};
use faultlab_core::engine::ordered::OrderedSet;

/// A file, with what its path says.
pub(super) struct Parsed<'f> {
    pub(super) file: &'f File,
    pub(super) documents: Vec<Tree>,
    pub(super) folder: Vec<&'f str>,
    pub(super) stem: &'f str,
    /// The application that it names.
    pub(super) name: Option<String>,
    /// The names under which it asks a config server, if they are not its own.
    pub(super) asks_for: Vec<String>,
    /// The names of the files in its `spring.config.import`.
    pub(super) imports: Vec<String>,
    /// The names that fill in its placeholders.
    pub(super) placeholders: OrderedSet<String>,
}

impl<'f> Parsed<'f> {
    pub(super) fn of(file: &'f File) -> Result<Self, Refusal> {
        let mut folder: Vec<&str> = file.name.split(['/', '\\']).filter(|part| !matches!(*part, "." | "..")).collect();
        folder.pop();
        let last = file_name(&file.target);
        let stem = last.rsplit_once('.').map_or(last, |(stem, _)| stem);
        let documents = tree::parse(&file.text)?;
        let name = |tree| Setting::root(tree, &Environment::default()).at("spring.application.name").text();
        let name = documents.iter().find_map(name).filter(|name| !name.is_empty() && !name.contains(['$', '@']));
        let asked = |tree| Setting::root(tree, &Environment::default()).at("spring.cloud.config.name").words();
        let asks_for = documents.iter().flat_map(asked).filter(|name| !name.contains('$')).collect();
        let imports = |tree| Setting::root(tree, &Environment::default()).at("spring.config.import").words();
        let last_part = |url: String| url.rsplit([':', '/']).next().unwrap_or_default().to_owned();
        let imports = documents.iter().flat_map(imports).map(last_part).collect();
        let written = file.text.split("${").skip(1).filter_map(|rest| rest.split(['}', ':']).next());
        // `POOL_SIZE` also fills in `${pool.size}`.
        let placeholders =
            written.flat_map(|name| [name.to_owned(), name.to_uppercase().replace(['.', '-'], "_")]).collect();
        Ok(Self { file, documents, folder, stem, name, asks_for, imports, placeholders })
    }

    /// Whether it is for tests, or a copy that a build has made.
    pub(super) fn is_spare(&self) -> bool {
        let is_spare = |pair: &[&str]| {
            matches!(
                pair,
                ["src", "test"]
                    | ["target", "classes" | "test-classes"]
                    | ["build", "resources"]
                    | ["bin", "main" | "test" | "src"]
                    | ["out", "production" | "test"]
            )
        };
        let is_of_other_sources = |steps: &[&str]| matches!(steps, ["src", set, "resources"] if *set != "main");
        self.folder.windows(2).any(is_spare) || self.folder.windows(3).any(is_of_other_sources)
    }

    pub(super) fn is_in_jar(&self) -> bool {
        self.is_standard() && self.folder.windows(2).any(|pair| pair == ["src", "main"])
    }

    /// Whether it lies among the sources, but where Spring does not look unless a build copies it from there.
    fn is_off_classpath(&self) -> bool {
        let start = self.folder.windows(2).rposition(|pair| pair == ["src", "main"]);
        start.is_some_and(|start| !matches!(self.folder[start + 2..], ["resources"] | ["resources", "config"]))
    }

    /// Whether Spring loads it, among these files. Without any on the classpath, a build is taken to copy those for production.
    pub(super) fn is_loaded(&self, all: &[&Self]) -> bool {
        let preference = |file: &&&Self| {
            (file.is_off_classpath(), without_environment(&file.file.name, true).1.unwrap_or(PRODUCTION))
        };
        let best = || all.iter().filter(|other| other.module() == self.module()).min_by_key(preference);
        !self.is_off_classpath() || best().is_some_and(|best| best.folder == self.folder)
    }

    /// Whether it is a copy such as `application.example.yml`, beside one of these files.
    pub(super) fn is_copy(&self, standard: &[&Self]) -> bool {
        self.stem.starts_with("application") && standard.iter().any(|other| other.folder == self.folder)
    }

    pub(super) fn is_standard(&self) -> bool {
        matches!(self.stem.split('-').next(), Some("application" | "bootstrap"))
    }

    /// The folder of its project.
    pub(super) fn module(&self) -> &[&'f str] {
        let sources = self.folder.windows(2).rposition(|pair| pair == ["src", "main"]);
        &self.folder[..sources.unwrap_or(self.folder.len() - usize::from(self.is_beside()))]
    }

    /// Whether it lies in a folder `config` beside the program. Such a file counts more than the packaged ones.
    pub(super) fn is_beside(&self) -> bool {
        self.is_standard() && matches!(*self.folder, [.., parent, "config"] if parent != "resources")
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.documents.iter().any(|tree| Setting::root(tree, &Environment::default()).at(path).is_set())
    }

    /// Whether it names a config server.
    pub(super) fn is_client(&self) -> bool {
        self.has("spring.cloud.config.uri") || self.imports_server()
    }

    pub(super) fn imports_server(&self) -> bool {
        self.file.text.contains("configserver:")
    }
}
