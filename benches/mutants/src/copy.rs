//! The copy of the product that has all mutants in it.

use crate::places::{self, Mutated};
use crate::protocol::{PROTOCOLS, Protocol, files};
use crate::suite::Suite;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

/// Sections of the manifest that the copy keeps.
const KEPT: &[&str] = &["[package]", "[features]", "[dependencies]", "[workspace.package]", "[workspace.dependencies]"];

/// The development dependencies that examples use.
const OF_EXAMPLES: &[&str] = &[
    "[dev-dependencies]",
    "bytes =",
    "foca =",
    "proptest.",
    "rand.",
    "rand_chacha.",
    "serde.",
    "serde_json.",
    "toml.",
];

/// The switch between mutants, in the copy. It lies in the lowest crate, so that all others reach it.
const SWITCH: &str = "crates/core/src/mutation.rs";

/// The program that runs the mutants of patterns.
pub const RUNS: &str = "mutant-runs";

/// What its manifest has besides. The profile is that of the product's tests. Dependencies and features are the same for all subjects,
/// so that the compiler can reuse its work on the core.
const ADDED: &str = r#"
[workspace.lints]

[[example]]
name = "mutant-runs"
path = "runs.rs"

[profile.release]
opt-level = "s"
lto = "off"
overflow-checks = true
incremental = true

[profile.release.package.rand_chacha]
opt-level = 3
"#;

/// A folder with the product, all mutants, and the program that runs them.
pub struct Copy {
    product: PathBuf,
    /// Where the copy is, beside its target folder and the list of mutants that do not compile.
    folder: PathBuf,
    /// The files with mutants by their paths in the product, and the number of the first mutant.
    mutated: BTreeMap<String, (usize, Mutated)>,
    refused: BTreeSet<String>,
    /// The patterns and suites that get mutants.
    subjects: BTreeSet<String>,
    /// The compiled programs, by name.
    programs: BTreeMap<String, PathBuf>,
}

impl Copy {
    /// Copies the product with these patterns and suites into a folder, and changes the copy.
    pub fn new(product: &Path, folder: &Path, subjects: &[String]) -> Self {
        let refused = fs::read_to_string(folder.join("refused.tsv")).unwrap_or_default();
        let mut copy = Self {
            product: product.into(),
            folder: folder.into(),
            mutated: BTreeMap::new(),
            refused: refused.lines().map(str::to_owned).collect(),
            subjects: subjects.iter().cloned().collect(),
            programs: BTreeMap::new(),
        };
        copy.write_mutants();
        copy.write_others();
        copy
    }

    fn protocols(&self) -> Vec<&'static Protocol> {
        PROTOCOLS.iter().filter(|protocol| self.subjects.contains(protocol.pattern)).collect()
    }

    fn suites(&self) -> Vec<Suite> {
        self.subjects.iter().filter_map(|subject| Suite::named(subject)).collect()
    }

    /// The files of a pattern or a suite that get mutants.
    pub fn files(&self, subject: &str) -> Vec<String> {
        let paths = match PROTOCOLS.iter().find(|protocol| protocol.pattern == subject) {
            Some(protocol) => protocol.files(&self.product),
            None => Suite::named(subject).expect("a pattern or a suite").files(&self.product),
        };
        paths.iter().map(|path| self.name(path)).collect()
    }

    fn write_mutants(&mut self) {
        self.mutated.clear();
        let mut next = 1;
        for protocol in self.protocols() {
            next = self.mutate(&self.files(protocol.pattern), next);
        }
        for suite in self.suites() {
            for file in self.files(suite.name()) {
                self.mutate(&[file], 1);
            }
        }
    }

    /// Writes the files of one protocol with mutants, which are numbered from `next` on. Returns the first free number.
    fn mutate(&mut self, names: &[String], mut next: usize) -> usize {
        let read = |name: &String| match text(&self.product.join(name)) {
            // To shrink a failure takes far longer than to find it.
            source if name.starts_with("examples/") => source.replace(".check();", ".shrink_by(0).check();"),
            source => source,
        };
        let parsed: Vec<_> = names.iter().map(|name| parse(name, read(name))).collect();
        let units = places::units(parsed.iter().map(|(_, file)| file));
        for (name, (source, file)) in names.iter().zip(&parsed) {
            // Two patterns may share a file.
            self.mutated.entry(name.clone()).or_insert_with(|| {
                let (first, mutated) = (next, places::mutate((name, source, file), &units, next, &self.refused));
                write(&self.folder.join("copy").join(name), mutated.text.as_bytes());
                next += mutated.mutants.len();
                (first, mutated)
            });
        }
        next
    }

    /// A file's path in the product.
    fn name(&self, path: &Path) -> String {
        path.strip_prefix(&self.product).expect("a file of the product").display().to_string()
    }

    /// Writes everything else: the other sources, the switch, the program that runs mutants, and the manifest.
    fn write_others(&self) {
        let copy = self.folder.join("copy");
        // A module that has become a folder would be found twice.
        let crates = copy.join("crates");
        let earlier = if crates.exists() { files(&crates) } else { Vec::new() };
        for path in earlier {
            let name = path.strip_prefix(&copy).expect("a file of the copy");
            if name != Path::new(SWITCH) && !self.product.join(name).exists() {
                fs::remove_file(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
            }
        }
        for path in self.sources() {
            let name = self.name(&path);
            if !self.mutated.contains_key(&name) {
                write(&copy.join(&name), &[read(&path), switch(&name).into()].concat());
            }
        }
        // The crate of the lessons gets another folder, since `lessons` has the references with mutants.
        let lessons = self.product.join("lessons");
        let sources = ["src", "course"].into_iter().flat_map(|folder| files(&lessons.join(folder)));
        for path in sources.chain([lessons.join("Cargo.toml")]) {
            write(&copy.join(self.name(&path).replacen("lessons", "graders", 1)), &read(&path));
        }
        for suite in self.suites() {
            suite.write_programs(&self.product, &copy, &self.files(suite.name()));
        }
        let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("product");
        write(&copy.join(SWITCH), &read(&own.join("mutation.rs")));
        for file in ["blame.rs", "conversations.rs", "runs.rs"] {
            write(&copy.join(file), &read(&own.join(file)));
        }
        write(&copy.join("Cargo.lock"), &read(&self.product.join("Cargo.lock")));
        let manifest = text(&self.product.join("Cargo.toml"));
        let mut kept = true;
        let lines = manifest.lines().filter(|line| {
            if line.starts_with('[') {
                kept = KEPT.contains(line);
            }
            kept && !line.starts_with("default-run") || OF_EXAMPLES.iter().any(|begin| line.starts_with(begin))
        });
        let manifest = lines.collect::<Vec<_>>().join("\n").replace("path = \"lessons\"", "path = \"graders\"") + "\n" + ADDED;
        write(&copy.join("Cargo.toml"), manifest.replace("[package]", "[package]\nautobins = false").as_bytes());
    }

    /// All files of the product's crates.
    fn sources(&self) -> impl Iterator<Item = PathBuf> {
        ["src", "crates"].into_iter().flat_map(|folder| files(&self.product.join(folder)))
    }

    fn cargo(&self, jobs: usize) -> Command {
        // Compiling the other groups would take longer than to run the mutants of a small pattern.
        let groups = self.protocols().into_iter().map(Protocol::group);
        let features = groups.chain(self.suites().into_iter().flat_map(Suite::needs).copied()).chain(["basics"]);
        let mut cargo = Command::new("cargo");
        cargo.args(["build", "--release", "--no-default-features", "--features", &Vec::from_iter(features).join(",")]);
        cargo.args(["--keep-going", "--message-format", "json", "--jobs", &jobs.to_string(), "--example", RUNS]);
        for suite in self.suites() {
            cargo.args(self.files(suite.name()).iter().flat_map(|file| ["--test", suite.program(file)]));
        }
        cargo.current_dir(self.folder.join("copy")).env("CARGO_TARGET_DIR", self.folder.join("target"));
        // Only mutants leave code unused.
        cargo.env("RUSTFLAGS", "--cap-lints=allow").stderr(Stdio::inherit());
        cargo
    }

    /// Compiles the copy, and leaves out the mutants that the compiler refuses.
    pub fn build(&mut self, jobs: usize) -> Result<(), String> {
        loop {
            let output = self.cargo(jobs).output().map_err(|error| format!("cargo does not start: {error}"))?;
            let (before, mut errors) = (self.refused.len(), String::new());
            for line in String::from_utf8_lossy(&output.stdout).lines() {
                let message: serde_json::Value = serde_json::from_str(line).map_err(|error| error.to_string())?;
                if let (Some(name), Some(path)) = (message["target"]["name"].as_str(), message["executable"].as_str()) {
                    self.programs.insert(name.into(), path.into());
                } else if message["message"]["level"] == "error" {
                    errors += message["message"]["rendered"].as_str().unwrap_or_default();
                    self.refuse(&message["message"]);
                }
            }
            if output.status.success() {
                // Only now is it certain that the errors were not those of the product.
                let refused: String = self.refused.iter().map(|name| format!("{name}\n")).collect();
                write(&self.folder.join("refused.tsv"), refused.as_bytes());
                return Ok(());
            }
            if self.refused.len() == before {
                return Err(errors + "the copy does not compile, and not because of a mutant");
            }
            eprintln!("{} mutants do not compile; the others are tried again", self.refused.len());
            self.write_mutants();
        }
    }

    /// A program that was built.
    pub fn program(&self, name: &str) -> &Path {
        &self.programs[name]
    }

    /// Leaves out the smallest mutant around an error.
    fn refuse(&mut self, error: &serde_json::Value) {
        for span in error["spans"].as_array().into_iter().flatten().filter(|span| span["is_primary"] == true) {
            let name = span["file_name"].as_str().unwrap_or_default().trim_start_matches("tests/../");
            let Some((_, file)) = self.mutated.get(name) else { continue };
            let at = file.original(span["byte_start"].as_u64().unwrap_or_default() as usize);
            let around = |bytes: &std::ops::Range<usize>| bytes.start <= at && at <= bytes.end;
            let mutants = file.mutants.iter().filter(|mutant| mutant.compiles && around(&mutant.bytes));
            if let Some(mutant) = mutants.min_by_key(|mutant| mutant.bytes.len()) {
                self.refused.insert(mutant.name.clone());
            }
        }
    }

    /// The numbers and names of the mutants of a file.
    pub fn mutants(&self, file: &str) -> impl Iterator<Item = (usize, &str)> {
        let (first, file) = &self.mutated[file];
        (*first..)
            .zip(&file.mutants)
            .filter(|(_, mutant)| mutant.compiles)
            .map(|(number, mutant)| (number, &*mutant.name))
    }

    /// A number that changes with every source of the product and of this program (FNV-1a).
    pub fn version(&self) -> u64 {
        let own = Path::new(env!("CARGO_MANIFEST_DIR"));
        self.sources()
            .chain(files(&own.join("src")))
            .chain(files(&own.join("product")))
            .flat_map(|path| read(&path))
            .fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3))
    }
}

/// What the root of a crate gets in the copy, so that its mutants find the switch as `crate::mutation`.
fn switch(file: &str) -> &'static str {
    let is_group = |protocol: &Protocol| file == format!("crates/patterns/{}/src/lib.rs", protocol.group());
    match file {
        "crates/core/src/lib.rs" => "pub mod mutation;\n",
        _ if file == "src/lib.rs" || PROTOCOLS.iter().any(is_group) => "pub use faultlab_core::mutation;\n",
        _ => "",
    }
}

fn parse(name: &str, source: String) -> (String, syn::File) {
    let file = syn::parse_file(&source).unwrap_or_else(|error| panic!("{name}: {error}"));
    (source, file)
}

fn read(path: &Path) -> Vec<u8> {
    fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

pub fn text(path: &Path) -> String {
    String::from_utf8(read(path)).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Writes a file if it changes, so that cargo compiles no more than it must.
pub fn write(path: &Path, text: &[u8]) {
    if fs::read(path).is_ok_and(|old| old == text) {
        return;
    }
    let folder = path.parent().expect("a file is in a folder");
    let written = fs::create_dir_all(folder).and_then(|()| fs::write(path, text));
    written.unwrap_or_else(|error| panic!("{}: {error}", path.display()));
}
