//! Scenario files in, output files out.

mod batch;
pub(super) mod carried;

mod lock;
mod record;
mod variant;

pub(super) use batch::{Batch, Place, quit};
pub(super) use lock::take as lock;
pub(super) use record::{check_file, check_results, forget, is_forced, with_force};
pub(super) use variant::{Sibling, is_variant_of, name_of, results_of, siblings, with_variants};

use super::judge::bytes;
use super::output::Failure;
use crate::Context;
use faultlab_core::engine::ordered::Sorting;
use faultlab_ops::{Limits, Loaded, Source};
use faultlab_scenario::{AnyScenario, Class, Orders, nearest, sandbox};
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// The scenario files that the paths mean: files as they are, folders with all `*.toml` below them, sorted.
pub(super) fn find(cx: &Context, paths: &[PathBuf]) -> super::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for path in paths {
        let place = carried::on_disk(path);
        if !place.is_dir() {
            match carried::below(cx, path) {
                none if none.is_empty() => found.push(path.clone()),
                carried => found.extend(carried),
            }
            continue;
        }
        let before = found.len();
        collect(&place, &mut found).map_err(|error| unreadable(path, &error))?;
        if found.len() == before {
            let message = format!("there is no scenario in the folder {}", path.display());
            return Err(Failure::input(message, "a scenario is a file that ends in .toml"));
        }
    }
    Ok(found)
}

/// Folders are not followed through symbolic links, which may form cycles; hidden ones are not looked into.
fn collect(folder: &Path, found: &mut Vec<PathBuf>) -> io::Result<()> {
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.order_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let path = entry.path();
        if entry.file_type()?.is_dir() {
            if !entry.file_name().as_encoded_bytes().starts_with(b".") {
                collect(&path, found)?;
            }
        } else if path.extension().is_some_and(|extension| extension == "toml") {
            found.push(path);
        }
    }
    Ok(())
}

/// Reads a scenario with the changes of `--set`.
pub(super) fn load(cx: &Context, path: &Path) -> super::Result<Box<dyn AnyScenario>> {
    open(cx, path).map(Loaded::into_scenario)
}

/// The same for an operation.
pub(super) fn open(cx: &Context, path: &Path) -> super::Result<Loaded> {
    open_with(cx, path, |_| ())
}

/// The same for one plan of the scenario.
pub(super) fn open_plan(
    cx: &Context,
    path: &Path,
    seed: Option<u64>,
    class: Class,
    orders: Orders,
) -> super::Result<Loaded> {
    open_with(cx, path, |source| {
        source.seed = seed;
        source.class = class;
        source.orders = orders;
    })
}

/// Reads a scenario that is only shown or listed, and so needs none of its other files.
pub(super) fn inspect(cx: &Context, path: &Path) -> super::Result<Loaded> {
    read_with(cx, path, |_| ())
}

fn open_with(cx: &Context, path: &Path, adjust: impl FnOnce(&mut Source)) -> super::Result<Loaded> {
    let file = file_of(path);
    if carried::starts_programs(cx, file) {
        let name = file.display();
        let copy = format!("{}.toml", file.file_stem().unwrap_or_default().display());
        let message = format!("{name} starts programs, so it runs only as a copy with its files");
        let help = format!("write them with `faultlab show {name} --out {copy}`, and then use {copy}");
        return Err(Failure::input(message, help));
    }
    read_with(cx, path, adjust)
}

fn read_with(cx: &Context, path: &Path, adjust: impl FnOnce(&mut Source)) -> super::Result<Loaded> {
    let (file, variant) = variant::split(path);
    let mut source = Source::new(name_of_source(file), read_text(cx, file)?);
    source.variant = variant.map(str::to_owned);
    source.changes = cx.changes.clone();
    adjust(&mut source);

    load_source(cx, source, &Limits::default())
}

/// Paths within a scenario begin at the folder of its file. So its name is where the file really is.
pub(super) fn name_of_source(file: &Path) -> String {
    carried::on_disk(file).display().to_string()
}

/// Reads a source with the patterns of this program.
pub(super) fn load_source(cx: &Context, source: Source, limits: &Limits) -> super::Result<Loaded> {
    let file = PathBuf::from(&source.name);
    faultlab_ops::load(&cx.patterns, source, limits).map_err(|failure| match failure {
        Failure::Scenario(_) => importable(&file).unwrap_or(failure),
        _ => failure,
    })
}

/// The file of a variant, or the file itself.
pub(super) fn file_of(path: &Path) -> &Path {
    variant::split(path).0
}

/// What a scenario file says, without a look at whether it is right.
pub(super) fn text_of(cx: &Context, path: &Path) -> Option<String> {
    let path = file_of(path);
    let on_disk = fs::read(carried::on_disk(path)).ok().and_then(|bytes| faultlab_scenario::decode("", &bytes).ok());
    on_disk.or_else(|| carried::text(cx, path).map(str::to_owned))
}

/// The same as a table, with the changes of `--set`; empty if it cannot be read.
pub(super) fn table_of(cx: &Context, path: &Path) -> toml::Table {
    // A pipe can be read only once.
    let place = carried::on_disk(file_of(path));
    let text = (place.is_file() || !place.exists()).then(|| text_of(cx, path)).flatten();
    text.and_then(|text| faultlab_ops::changes::table_of(&text, &cx.changes).ok()).unwrap_or_default()
}

/// Refuses a path that lies outside the folder to which `faultlab mcp` is confined.
pub(super) fn permit(path: &Path) -> super::Result<()> {
    let refuse = |(cause, help)| Err(Failure::input(format!("cannot read {}: {cause}", path.display()), help));
    sandbox::refusal(path).map_or(Ok(()), refuse)
}

/// Reads the text of a scenario file, from the disk or from the program.
pub(super) fn read_text(cx: &Context, path: &Path) -> super::Result<String> {
    permit(path)?;
    let place = carried::on_disk(path);
    permit(&place)?;
    let name = place.display().to_string();
    let mut bytes = Vec::new();
    let file = fs::File::open(&place);
    match (
        file.and_then(|file| file.take(faultlab_scenario::MOST_BYTES as u64 + 1).read_to_end(&mut bytes)),
        carried::text(cx, path),
    ) {
        // A file that is called `log` must not hide the scenario `log/acks`.
        (Err(error), Some(text)) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
            bytes.extend_from_slice(text.as_bytes());
        }
        (read, _) => drop(read.map_err(|error| unreadable_among(path, &error, carried::names(cx).collect()))?),
    }
    faultlab_scenario::text_of(&name, &bytes)
        .map_err(|wrong| importable(path).unwrap_or_else(|| Failure::input(wrong.message, wrong.help)))
}

/// What to say of a file that is no scenario, but can become one.
fn importable(path: &Path) -> Option<Failure> {
    // A pipe has been read already, and TOML is what scenarios are written in.
    let is_toml = path.extension().is_some_and(|extension| extension == "toml");
    let text = if path.is_file() && !is_toml { bytes::text(path, "").ok()? } else { return None };
    let (what, name) = (faultlab_import::recognised(&text)?, path.display());
    let help = format!("make a scenario of it: `faultlab import {name} --out shop.toml`");
    Some(Failure::input(format!("{name}: this is {what}, not a scenario"), help))
}

pub(super) fn unreadable(path: &Path, error: &io::Error) -> Failure {
    unreadable_among(path, error, Vec::new())
}

/// The same where the user may have meant one of these built-in names.
fn unreadable_among(path: &Path, error: &io::Error, built_in: Vec<&str>) -> Failure {
    let help = match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory => similar(path, built_in),
        io::ErrorKind::PermissionDenied => "check its permissions".into(),
        _ => "check the path".into(),
    };
    Failure::input(format!("{}: {}", path.display(), said(error)), help)
}

/// What the system said, without its number.
pub(super) fn said(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::NotFound => "there is no such file or folder".into(),
        io::ErrorKind::NotADirectory => "a file is in the place of a folder".into(),
        io::ErrorKind::AlreadyExists => "a file is in the place of a folder".into(),
        io::ErrorKind::IsADirectory => "a folder is in the place of a file".into(),
        io::ErrorKind::PermissionDenied => "there is no permission".into(),
        io::ErrorKind::StorageFull => "the disk is full".into(),
        io::ErrorKind::QuotaExceeded => "the quota is used up".into(),
        io::ErrorKind::FileTooLarge => "no file may be that large here".into(),
        _ => error.to_string(),
    }
}

/// Help for a path that does not exist: a scenario or folder nearby whose name is similar.
fn similar(path: &Path, built_in: Vec<&str>) -> String {
    let folder = path.ancestors().skip(1).find(|folder| folder.is_dir()).unwrap_or(Path::new(""));
    let name = |path: &Path| path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let beside = fs::read_dir(if folder.as_os_str().is_empty() { Path::new(".") } else { folder });
    let beside = beside.into_iter().flatten().flatten().map(|entry| folder.join(entry.file_name()));
    let mut known: Vec<PathBuf> =
        beside.filter(|path| path.is_dir() || path.extension() == Some("toml".as_ref())).collect();
    known.sort();
    let names: Vec<String> = known.iter().map(|path| name(path)).collect();
    let mut missing = path.strip_prefix(folder).unwrap_or(path).components();
    let first = missing.next().map(|part| name(Path::new(part.as_os_str()))).unwrap_or_default();
    let near = nearest(&first, names.iter().map(String::as_str));
    match near.and_then(|near| names.iter().position(|name| name == near)) {
        Some(place) => {
            let whole = known[place].join(missing.as_path());
            let meant =
                if missing.as_path().as_os_str().is_empty() || !whole.exists() { &known[place] } else { &whole };
            format!("did you mean {}?", meant.display())
        }
        None => match nearest(&path.display().to_string(), built_in) {
            Some(name) => format!("did you mean {name}?"),
            None => "`faultlab list` shows the scenarios that are here".into(),
        },
    }
}

/// Refuses a place for a result that is one of the command's inputs, by whatever path or link.
pub(super) fn keep_inputs<P: AsRef<Path>>(place: &Path, inputs: &[P]) -> super::Result<()> {
    match inputs.iter().map(|input| variant::split(input.as_ref()).0).find(|input| is_same(input, place)) {
        None => Ok(()),
        Some(input) => {
            let message = format!("{} is an input, and the result would replace it", input.display());
            Err(Failure::input(message, "choose another name for the result"))
        }
    }
}

/// Whether two paths lead to the same file, which is there.
fn is_same(one: &Path, other: &Path) -> bool {
    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt;
        // Hard links have no path that is the real one.
        let number = |path: &Path| fs::metadata(path).ok().map(|file| (file.dev(), file.ino()));
        number(one).is_some_and(|one| number(other) == Some(one))
    }
    #[cfg(not(unix))]
    one.canonicalize().is_ok_and(|one| other.canonicalize().is_ok_and(|other| one == other))
}

/// The folder of a file, and its name.
pub(super) fn split(place: &Path) -> super::Result<(&Path, String)> {
    let no_file = || Failure::input(format!("{} is not a file", place.display()), "give the name of a file");
    let name = place.file_name().ok_or_else(no_file)?;
    Ok((place.parent().unwrap_or(Path::new("")), name.to_string_lossy().into_owned()))
}

/// Writes one file that the user has named.
pub(super) fn write(cx: &Context, place: &Path, text: &str) -> super::Result<()> {
    write_at(cx, place, Place::Named, text)
}

/// Writes one file, whole or not at all.
pub(super) fn write_at(cx: &Context, place: &Path, kind: Place, content: impl AsRef<[u8]>) -> super::Result<()> {
    let (folder, name) = split(place)?;
    let mut batch = Batch::at(cx, folder, kind)?;
    batch.put(&name, content)?;
    batch.finish()
}

pub(super) fn unwritable(path: &Path, error: &io::Error) -> Failure {
    let help = match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::FileTooLarge | io::ErrorKind::QuotaExceeded => {
            "make room and run the same command again, or choose another folder with --out"
        }
        _ => "choose another folder with --out",
    };
    Failure::input(format!("{} cannot be written: {}", path.display(), said(error)), help)
}
