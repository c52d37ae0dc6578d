//! Test a crate's own binaries under faults in `cargo test`, with tokio or any other runtime. It needs Linux on x86-64.
//!
//! Faultlab starts each program through the executable of the test, so the test needs a `main` of its own:
//!
//! ```toml
//! [dev-dependencies]
//! faultlab = { path = "../faultlab", default-features = false, features = ["application"] }
//!
//! [[test]]
//! name = "faults"
//! harness = false
//! ```
//!
//! ```no_run
//! # macro_rules! env { ($name:literal) => { "" } }
//! // tests/faults.rs
//! use faultlab::application;
//!
//! fn main() {
//!     application::init();
//!     application::test("shop.toml", &[env!("CARGO_BIN_EXE_shop")]).check();
//! }
//! ```
//!
//! `faultlab new shop --application --language rust` writes a crate with such a test.

use crate::testing::Test;
use faultlab_programs::{Process, Scenario, commands};
use faultlab_scenario::study::Study;
use faultlab_scenario::{AnyPattern, AnyScenario, Bug, Counter, Document, Problem, ScenarioError, SettingInfo};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::{env, iter, thread};

/// A run of real programs takes a thousand times as long as one of actors, so a test has fewer.
const SEEDS: u64 = 100;
const CANDIDATES: u32 = 200;

const NEEDS_MAIN: &str = "a test of an application must call `faultlab::application::init()` first in its own `main`
  help: Faultlab starts programs through the test's executable, which a #[test] function cannot arrange. Move the test into
        `fn main()` of a file such as tests/faults.rs, and add this to Cargo.toml:

        [[test]]
        name = \"faults\"
        harness = false
";

static IS_INITIALIZED: AtomicBool = AtomicBool::new(false);

/// Lets this executable start programs. Call it first in `main`: it does not return in a process that is to become such a program.
///
/// # Panics
/// If it is called in a `#[test]` function, where it comes too late.
#[track_caller]
pub fn init() {
    // The standard harness gives each test a thread.
    assert!(thread::current().name() == Some("main"), "{NEEDS_MAIN}");
    faultlab_programs::init();
    IS_INITIALIZED.store(true, Ordering::Relaxed);
}

/// A test of the application in a scenario file, under 100 seeds unless it says otherwise. The path is relative to `Cargo.toml`.
///
/// Each of the `binaries` takes the place of the program with the same file name in the scenario's commands. So a scenario can say
/// `target/debug/shop` for `faultlab sweep`, and the test uses what cargo has just built, under any profile and target folder.
/// Failures are stored with relative paths, and work in another checkout.
///
/// # Panics
/// If [`init`] was not called, or if the file cannot be read.
#[track_caller]
pub fn test(scenario: impl AsRef<Path>, binaries: &[&str]) -> Test {
    assert!(IS_INITIALIZED.load(Ordering::Relaxed), "{NEEDS_MAIN}");
    let file = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).unwrap_or_default().join(scenario);
    let text = match faultlab_scenario::read_text(&file) {
        Ok(text) => text,
        Err(error) => panic!("{} cannot be read: {error}\n  help: give its path from Cargo.toml", file.display()),
    };
    let binaries = Binaries(binaries.iter().map(|path| (*path).to_owned()).collect());
    let test = Test::of_file(binaries.clone(), file.clone(), text.clone(), move |document, folder| {
        binaries.restore(document, &file, &text);
        make_relative(document, folder, &text);
    });
    test.seeds(SEEDS).shrink_by(CANDIDATES)
}

/// The pattern `process`, with these executables in place of those that have the same file names.
#[derive(Clone)]
struct Binaries(Vec<String>);

/// The words of all commands that may name this binary. Loading has made files absolute, so another bare word is a mere argument.
fn mentions<'a>(document: &'a mut Document, binary: &'a str) -> impl Iterator<Item = &'a mut toml::Value> {
    let words = commands(document).flat_map(|command| command.iter_mut().enumerate());
    words.filter_map(move |(index, word)| {
        let path = Path::new(word.as_str()?);
        let is_program = index == 0 || path.is_absolute() && path.is_file();
        (is_program && path.file_name() == Path::new(binary).file_name()).then_some(word)
    })
}

impl Binaries {
    /// Names the programs as the scenario file does, so that `faultlab run` finds them too.
    fn restore(&self, document: &mut Document, file: &Path, text: &str) {
        let Ok(written) = Process.load(&file.to_string_lossy(), text) else { return };
        for binary in &self.0 {
            if let Some(original) = mentions(&mut written.document(), binary).next() {
                mentions(document, binary).for_each(|word| *word = original.clone());
            }
        }
    }
}

impl AnyPattern for Binaries {
    faultlab_scenario::forward! { |_| Process;
        name: &'static str, summary: &'static str, essay: &'static str, roles: &'static [&'static str],
        claims: Vec<crate::check::Property>, bugs: &'static [Bug], studies: &'static [Study], counters: &'static [Counter],
        gauges: Vec<(&'static str, &'static str)>, config_settings: Vec<SettingInfo>, load_settings: Vec<SettingInfo>,
        schema: schemars::Schema
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        let refuse = |problem| Err(ScenarioError::new(name, text, vec![problem]));
        let mut document = Process.load(name, text)?.document();
        for binary in &self.0 {
            // Otherwise the test could pass with an old build.
            if mentions(&mut document, binary).next().is_none() {
                let help = "begin a `command` with a path that ends in this file name, and use no shell syntax in it";
                return refuse(Problem::new(0..0, format!("no command runs {binary}"), Some(help.into())));
            }
            mentions(&mut document, binary).for_each(|word| *word = binary.as_str().into());
        }
        let scenario = Process.load(name, &document.text(&[]))?;
        match Scenario::of(&*scenario).and_then(|scenario| scenario.obstacle(text)) {
            Some(problem) => refuse(problem),
            None => Ok(scenario),
        }
    }
}

/// Makes the paths that loading has made absolute relative to `folder`. Those that are absolute in the scenario's `text` stay.
fn make_relative(document: &mut Document, folder: &Path, text: &str) {
    for word in commands(document).flatten() {
        let Some(path) = word.as_str().filter(|word| word.starts_with('/') && !text.contains(word)) else { continue };
        let mut ancestors = folder.ancestors().enumerate();
        if let Some((up, rest)) =
            ancestors.find_map(|(up, above)| Some((up, Path::new(path).strip_prefix(above).ok()?)))
        {
            let start: PathBuf = if up == 0 { ".".into() } else { iter::repeat_n("..", up).collect() };
            *word = start.join(rest).display().to_string().into();
        }
    }
}
