//! The folder of a learner's store. `store.toml` says how to build and run it, and `progress.txt` names the stages that it has passed.

use crate::files::{self, Batch, Place};
use crate::layout::fact;
use crate::output::{self, Failure};
use crate::{Context, Result};
use faultlab_ops::store::FILE;
use faultlab_render::text::{Dictionary, Locale};
use faultlab_scenario::{Problem, ScenarioError};
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::process::Command;

const PROGRESS: &str = "progress.txt";

const GO: [(&str, &str); 4] = [
    ("go.mod", "module store\n\ngo 1.22\n"),
    ("main.go", include_str!("starter/main.go.txt")),
    ("status.go", include_str!("starter/status.go.txt")),
    (".gitignore", "/bin\n/out\n"),
];

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    build: Option<String>,
    run: String,
    lang: Option<String>,
}

pub(super) struct Project {
    build: Option<String>,
    pub(super) run: String,
    pub(super) locale: Locale,
}

impl Project {
    /// The store in the present folder. One in a folder further up is never taken, since its commands would run unseen.
    pub(super) fn here(cx: &Context) -> Result<Option<Self>> {
        if Path::new(FILE).symlink_metadata().is_err() {
            return Ok(None);
        }
        let text = files::read_text(cx, Path::new(FILE))?;
        let settings: Settings = toml::from_str(&text).map_err(|error| {
            let help = "the file has `run`, and may have `build` and `lang`: run = \"python3 store.py\"";
            let problem = Problem::new(error.span().unwrap_or_default(), error.message(), Some(help.to_owned()));
            Failure::Scenario(Box::new(ScenarioError::new(FILE, &text, vec![problem])))
        })?;
        let locale = settings.lang.unwrap_or_default().parse();
        let locale = locale.map_err(|cure: &str| Failure::input(format!("{FILE}: `lang` is no language"), cure))?;
        Ok(Some(Self { build: settings.build, run: settings.run, locale }))
    }

    /// The compiler's messages go to standard error.
    pub(super) fn build(&self, cx: &Context) -> Result<()> {
        let Some(command) = &self.build else { return Ok(()) };
        let built = cx.interrupt.run(Command::new("sh").args(["-ec", command]).stdout(std::io::stderr()));
        let (why, help) = match built.map(|built| built.status) {
            Ok(status) if status.success() => return Ok(()),
            // The shell's status for a program that it cannot find.
            Ok(status) if status.code() == Some(127) => (status.to_string(), "install the compiler that it names"),
            Ok(status) => (status.to_string(), "mend the errors above"),
            Err(error) => (files::said(&error), "install a shell with the name `sh`"),
        };
        let message = format!("your store does not compile: `{command}` failed ({why})");
        Err(Failure::input(message, format!("{help}, or change `build` in {FILE}")))
    }
}

/// Writes a new store. Files that exist stay as they are.
pub(super) fn start(
    cx: &Context,
    folder: &Path,
    run: Option<&str>,
    build: Option<&str>,
    locale: Locale,
    words: &Dictionary,
) -> Result<String> {
    if folder.join(FILE).symlink_metadata().is_ok() {
        let help = "go on with `faultlab store` in that folder, or name another folder";
        return Err(Failure::input(format!("{} exists already", folder.join(FILE).display()), help));
    }
    let settings = Settings {
        build: build.or(run.is_none().then_some("go build -o bin/store .")).map(String::from),
        run: run.unwrap_or("bin/store").into(),
        lang: (locale == Locale::Chinese).then(|| "zh-CN".into()),
    };
    let settings = toml::to_string(&settings).expect("these are strings");
    let starter = if run.is_none() { &GO[..] } else { &[(".gitignore", "/out\n")] };
    let is_new = |(name, _): &&(&str, &str)| folder.join(name).symlink_metadata().is_err();
    let written: Vec<(&str, &str)> = starter.iter().filter(is_new).copied().chain([(FILE, &*settings)]).collect();
    let mut batch = Batch::at(cx, folder, Place::Working)?;
    for (name, text) in &written {
        batch.put(name, text)?;
    }
    batch.finish()?;
    if !faultlab_ptrace::CAN_SIMULATE {
        output::note(
            "Faultlab checks a store only on Linux x86-64, so use such a virtual machine or container for that.",
        );
    }
    let names = written.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
    let enter = match folder == Path::new(".") {
        true => String::new(),
        false => format!("cd {} && ", crate::text::quoted(&folder.display().to_string())),
    };
    Ok(fact(&words.tr("Wrote"), &names) + &fact(&words.tr("Next"), &format!("{enter}faultlab store show")))
}

/// The stages that the store in the present folder has passed.
pub(super) fn passed() -> Vec<String> {
    std::fs::read_to_string(PROGRESS).unwrap_or_default().lines().map(|line| line.trim().to_owned()).collect()
}

/// Notes how the last check of a stage has ended. Other lines of the file stay.
pub(super) fn note(cx: &Context, stage: &str, has_passed: bool) -> Result<()> {
    let mut lines = passed();
    if lines.iter().any(|line| line == stage) == has_passed {
        return Ok(());
    }
    lines.retain(|line| line != stage);
    lines.extend(has_passed.then(|| stage.to_owned()));
    let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
    files::write_at(cx, Path::new(PROGRESS), Place::Working, text)
}
