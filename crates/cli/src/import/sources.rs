//! What an import reads: the files that the user's paths mean, and the manifests of the packages among them.

use super::package::{Package, is_package, real};
use super::{HELP, STDIN, folders};
use crate::judge::bytes;
use crate::layout::{FACT, fact, wrapped};
use crate::output::{self, Failure};
use crate::{Context, Result};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_ops::import::File;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

/// Whether `kubectl` and `helm` may be started.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Render {
    Always,
    Ask,
    Never,
}

/// A file that is yet to be read.
struct Found {
    path: PathBuf,
    /// The folder that the user named, unless the user named the file.
    folder: Option<String>,
}

impl Found {
    fn read(&self) -> Result<File> {
        let mut file = match self.path == Path::new("-") {
            true => File::new(STDIN, bytes::text_of(Path::new(STDIN), io::stdin().lock(), HELP)?),
            false => File::new(self.path.display().to_string(), bytes::text(&self.path, HELP)?),
        };
        file.found_in.clone_from(&self.folder);
        Ok(file)
    }

    fn is_manifest(&self) -> bool {
        self.read().is_ok_and(|file| file.text.lines().any(|line| line.starts_with("apiVersion:")))
    }
}

#[derive(Default)]
pub(crate) struct Sources {
    /// All files that were met, whether they are read or not.
    pub(super) paths: Vec<PathBuf>,
    files: Vec<Found>,
    rendered: Vec<File>,
    notes: Vec<String>,
}

impl Sources {
    pub(crate) fn find(cx: &Context, paths: &[PathBuf], render: Render) -> Result<Self> {
        let mut sources = Self::default();
        let mut skipped = Vec::new();
        for path in paths {
            let folder = path.is_dir().then(|| path.display().to_string());
            let below = if path.is_dir() { folders::files_below(path, &mut skipped)? } else { vec![path.clone()] };
            sources.paths.extend_from_slice(&below);
            sources.files.extend(below.into_iter().map(|path| Found { path, folder: folder.clone() }));
        }
        sources.note("Not read unless you name them", &skipped);
        let packages = sources.take_packages(paths)?;
        refuse_variants(cx, &packages)?;
        let mut unrendered = Vec::new();
        for package in &packages {
            if package.is_plain() && render != Render::Always {
                sources.add_listed(package);
            } else {
                unrendered.push(package);
            }
        }
        if render == Render::Always || render == Render::Ask && user_agrees(&unrendered) {
            unrendered.iter().try_for_each(|package| sources.add_rendered(cx, package))?;
        } else {
            sources.leave_out(cx, &unrendered, paths)?;
        }
        Ok(sources)
    }

    /// The texts, one at a time.
    pub(crate) fn read(&self) -> impl Iterator<Item = Result<File>> {
        self.files.iter().map(Found::read).chain(self.rendered.iter().cloned().map(Ok))
    }

    /// What was rendered, and what was left out.
    pub(crate) fn report(&self) -> String {
        let notes: Vec<String> = self.notes.iter().map(|note| wrapped(note, FACT)).collect();
        fact("Folders", &notes.join(&format!("\n{FACT}")))
    }

    fn note(&mut self, what: &str, paths: &[PathBuf]) {
        self.notes.extend((!paths.is_empty()).then(|| format!("{what}: {}.", listed(paths))));
    }

    /// Removes all that belongs to a package from the files, and returns the packages that no other includes.
    fn take_packages(&mut self, paths: &[PathBuf]) -> Result<Vec<Package>> {
        let mut packages = OrderedMap::new();
        for found in self.files.extract_if(.., |found| is_package(&found.path)) {
            packages.insert(real(&found.path), Package::read(&found.path)?);
        }
        let parts: OrderedSet<PathBuf> = packages.values().flat_map(|package| package.parts.iter().cloned()).collect();
        self.files.retain(|found| !parts.contains(&real(&found.path)));
        self.paths.extend(parts.iter().cloned());
        // Kustomize does not apply a manifest that only lies in its folder. It may well be a patch that is out of use.
        let folders: OrderedSet<&Path> = packages.keys().filter_map(|file| file.parent()).collect();
        let is_inside = |path: &Path| real(path).ancestors().any(|folder| folders.contains(folder));
        let is_unused = |found: &mut Found| found.folder.is_some() && is_inside(&found.path) && found.is_manifest();
        let mut unused: Vec<PathBuf> = self.files.extract_if(.., is_unused).map(|found| found.path).collect();
        // One that includes itself stays, or else a cycle would vanish as a whole.
        let outermost = packages.into_iter().filter(|(file, own)| !parts.contains(file) || own.parts.contains(file));
        let mut outermost: Vec<Package> = outermost.map(|(_, package)| package).collect();
        // To name the folder of a kustomization is to choose it, and not the others below it.
        let named: Vec<PathBuf> = paths.iter().map(|path| real(path)).collect();
        let folder_of = |package: &Package| real(&package.folder());
        let chosen: Vec<PathBuf> = outermost.iter().map(folder_of).filter(|folder| named.contains(folder)).collect();
        let is_below = |folder: PathBuf| !chosen.contains(&folder) && chosen.iter().any(|top| folder.starts_with(top));
        let unlisted = outermost.extract_if(.., |package| package.is_library || is_below(folder_of(package)));
        unused.extend(unlisted.map(|package| package.folder()));
        self.note("Left out, because no kustomization or chart here lists them", &unused);
        Ok(outermost)
    }

    fn add_listed(&mut self, package: &Package) {
        let here = real(Path::new("."));
        for manifest in &package.manifests {
            self.files.push(Found { path: manifest.strip_prefix(&here).unwrap_or(manifest).to_owned(), folder: None });
        }
        if !package.changes.is_empty() {
            let keys = package.changes.iter().cloned().collect::<Vec<_>>().join(", ");
            self.notes.push(format!("{} and its bases: not applied without --render: {keys}.", package.file.display()));
        }
    }

    fn add_rendered(&mut self, cx: &Context, package: &Package) -> Result<()> {
        self.rendered.push(File::new(format!("{} (rendered)", package.folder().display()), package.render(cx)?));
        let limit =
            if package.is_chart() { ", with its default values. Nothing else in that folder is read" } else { "" };
        self.notes.push(format!("Rendered by `{}`{limit}.", package.command()));
        Ok(())
    }

    /// Leaves out packages with a note. If that leaves no service of one of the user's paths, it is refused.
    fn leave_out(&mut self, cx: &Context, packages: &[&Package], paths: &[PathBuf]) -> Result<()> {
        for path in paths {
            let Some(first) = packages.iter().find(|package| package.file.starts_with(path)) else { continue };
            let others = self.files.iter().filter(|found| real(&found.path).starts_with(real(path)));
            let others = others.map(Found::read);
            if faultlab_ops::import(others, &super::options(), &mut faultlab_ops::Control::default()).is_err() {
                let what = if first.is_chart() { "a Helm chart" } else { "a kustomization" };
                let message = format!("{}: this describes {what}, which is not rendered", first.file.display());
                return Err(Failure::input(message, cure(cx, packages)));
            }
        }
        if !packages.is_empty() {
            let folders = listed(&packages.iter().map(|package| package.folder()).collect::<Vec<_>>());
            self.notes.push(format!(
                "Not rendered, so their services are left out: {folders}. To have them, {} with your other files.",
                cure(cx, packages)
            ));
        }
        Ok(())
    }
}

fn refuse_variants(cx: &Context, packages: &[Package]) -> Result<()> {
    let has_variant = |one: &&Package| packages.iter().any(|other| one.file != other.file && one.is_variant_of(other));
    let variants: Vec<&Package> = packages.iter().filter(has_variant).collect();
    let Some(first) = variants.first() else { return Ok(()) };
    let choices = listed(&variants.iter().map(|variant| variant.folder()).collect::<Vec<_>>());
    let help = format!("name one of them and {}", cure(cx, &[first]));
    Err(Failure::input(format!("these are variants of one system, and cannot be mixed: {choices}"), help))
}

fn cure(cx: &Context, packages: &[&Package]) -> String {
    let commands: Vec<String> = packages.iter().map(|package| package.command()).collect();
    let all = if let [only] = &commands[..] { only.clone() } else { format!("({})", commands.join("; echo ---; ")) };
    format!("add --render to the command, or run `{all} | {} import -`", cx.program)
}

/// Shows the commands and asks, if there is a terminal. No answer is a no.
fn user_agrees(packages: &[&Package]) -> bool {
    if packages.is_empty() || !io::stdin().is_terminal() || !io::stderr().is_terminal() {
        return false;
    }
    let commands: String = packages.iter().map(|package| format!("\n  {}", package.command())).collect();
    output::note(&format!("These commands render manifests, and may download files:{commands}"));
    crate::consent::is_confirmed()
}

/// The first of many paths.
fn listed(paths: &[PathBuf]) -> String {
    const SHOWN: usize = 8;
    let mut names: Vec<String> = paths.iter().take(SHOWN).map(|path| path.display().to_string()).collect();
    names.extend((paths.len() > SHOWN).then(|| format!("and {} more", paths.len() - SHOWN)));
    names.join(", ")
}
