//! Failures that are kept: a scenario file for each, in one folder for all tests of a package.

use faultlab_scenario::read_text;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// The folder beside Cargo.toml.
const FOLDER: &str = "faultlab-regressions";

/// The failures that a test has kept.
pub(super) struct Regressions {
    folder: PathBuf,
    /// How the names of its files begin.
    prefix: String,
}

/// The test that runs on this thread, as test runners name threads.
pub(super) fn test_name() -> Option<String> {
    std::thread::current().name().filter(|name| *name != "main").map(str::to_owned)
}

impl Regressions {
    /// Those of the test that is running. Cargo says where the package is; without it the current folder serves.
    ///
    /// Tests of one name may lie in several files of a package, each of a pattern of its own; so that is a part of the name.
    pub(super) fn of_this_test(pattern: &str, folder: Option<&Path>) -> Self {
        let package = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).unwrap_or_default();
        let folder = folder.map_or_else(|| package.join(FOLDER), Path::to_owned);
        let name = test_name().unwrap_or_else(|| "main".into());
        Self { folder, prefix: format!("{pattern}--{}--", name.replace("::", "-")) }
    }

    /// The files and their texts, by name.
    pub(super) fn read(&self) -> Result<Vec<(PathBuf, String)>, (PathBuf, io::Error)> {
        let entries = match fs::read_dir(&self.folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.map_err(|error| (self.folder.clone(), error))?,
        };
        let mut files: Vec<PathBuf> =
            entries.flatten().map(|entry| entry.path()).filter(|path| self.owns(path)).collect();
        files.sort();
        files
            .into_iter()
            .map(|file| read_text(&file).map(|text| (file.clone(), text)).map_err(|error| (file, error)))
            .collect()
    }

    fn owns(&self, path: &Path) -> bool {
        let name = path.file_name().and_then(|name| name.to_str());
        name.is_some_and(|name| name.starts_with(&self.prefix) && name.ends_with(".toml"))
    }

    /// Creates the folder, and returns its path without links.
    pub(super) fn create_folder(&self) -> io::Result<PathBuf> {
        fs::create_dir_all(&self.folder)?;
        self.folder.canonicalize()
    }

    /// Keeps a scenario that breaks `property`. Nothing is overwritten: a second failure of the same property gets a number.
    pub(super) fn keep(&self, property: &str, text: &str) -> Result<PathBuf, (PathBuf, io::Error)> {
        let place = (1..).map(|number| self.place(property, number)).find(|place| !place.exists());
        let place = place.expect("there is no end of numbers");
        self.write(&place, text).map(|()| place.clone()).map_err(|error| (place, error))
    }

    fn place(&self, property: &str, number: u32) -> PathBuf {
        let number = if number == 1 { String::new() } else { format!("-{number}") };
        self.folder.join(format!("{}{property}{number}.toml", self.prefix))
    }

    /// Whole or not at all.
    fn write(&self, place: &Path, text: &str) -> io::Result<()> {
        fs::create_dir_all(&self.folder)?;
        let mut draft = tempfile(place)?;
        draft.1.write_all(text.as_bytes())?;
        draft.1.sync_all()?;
        fs::rename(draft.0, place)
    }
}

/// A file beside `place` that no other process writes.
fn tempfile(place: &Path) -> io::Result<(PathBuf, fs::File)> {
    let draft = place.with_extension(format!("toml.{}", std::process::id()));
    fs::File::create(&draft).map(|file| (draft, file))
}
