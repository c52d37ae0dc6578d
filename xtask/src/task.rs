//! A task, and the process that runs it.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

const PRELUDE: &str =
    "target=$XTASK_TARGET modules=$XTASK_TARGET/modules-quick PATH=$PATH:$XTASK_TARGET/servers/usr/bin";

/// A script for bash, which runs in the root of the repository and stops at its first error.
///
/// It gets its arguments as `"$@"`, the build folder as `$target`, and the folder of the test
/// modules as `$modules`. A task that needs `command` finds it in `$FAULTLAB`.
pub(crate) struct Task {
    pub(crate) name: &'static str,
    pub(crate) about: &'static str,
    pub(crate) script: &'static str,
    /// The arguments that choose its sample, as one types them. Without any, the gate runs it whole.
    pub(crate) sample: &'static str,
    pub(crate) needs: &'static [&'static str],
    pub(crate) build: Build,
}

/// How cargo compiles in a task.
#[derive(PartialEq)]
pub(crate) enum Build {
    Plain,
    /// The profile `dev` gets the settings of `thorough`, so that one build serves all suites.
    Optimised,
    /// In a build folder of its own, so that it can run beside the tests.
    Background,
}

pub(crate) const fn task(name: &'static str, about: &'static str) -> Task {
    Task { name, about, script: "", sample: "", needs: &[], build: Build::Plain }
}

impl Task {
    pub(crate) const fn runs(self, script: &'static str) -> Self {
        Self { script, ..self }
    }

    pub(crate) const fn sample(self, sample: &'static str) -> Self {
        Self { sample, ..self }
    }

    pub(crate) const fn needs(self, needs: &'static [&'static str]) -> Self {
        Self { needs, ..self }
    }

    pub(crate) const fn optimised(self) -> Self {
        Self { build: Build::Optimised, ..self }
    }

    pub(crate) const fn background(self) -> Self {
        Self { build: Build::Background, ..self }
    }

    /// Bash, about to run the script. A higher niceness gives way to other processes.
    pub(crate) fn process(&self, is_sample: bool, arguments: &[String], niceness: u8) -> Command {
        let sample = if is_sample { self.sample } else { "" };
        let script = format!("{PRELUDE}\nset -- {sample} \"$@\"\n{}", self.script);
        let mut process = Command::new("nice");
        process.args(["-n", &niceness.to_string(), "bash", "-O", "extglob", "-euo", "pipefail", "-c"]);
        process.args([&script, self.name]).args(arguments).current_dir(root());

        // `cargo run` has set these for xtask, and the programs under test would take them for their own.
        for (name, _) in env::vars_os() {
            if ["CARGO_MANIFEST_", "CARGO_PKG_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
                process.env_remove(name);
            }
        }
        let target = target();
        process.env("XTASK_TARGET", &target);
        if self.name == "command" || self.needs.contains(&"command") {
            process.env("FAULTLAB", path_in("FAULTLAB").unwrap_or_else(|| target.join("xtask/faultlab")));
        }
        match self.build {
            Build::Plain => {}
            Build::Optimised => {
                process.envs([("CARGO_PROFILE_DEV_OPT_LEVEL", "s"), ("CARGO_PROFILE_DEV_LTO", "off")]);
            }
            Build::Background => {
                process.env("CARGO_TARGET_DIR", target.join("checks"));
            }
        }
        process
    }
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("xtask is a folder of the repository")
}

pub(crate) fn target() -> PathBuf {
    path_in("CARGO_TARGET_DIR").unwrap_or_else(|| root().join("target"))
}

/// The path in a variable. Scripts run in other folders, so it is made absolute.
fn path_in(variable: &str) -> Option<PathBuf> {
    std::path::absolute(env::var_os(variable)?).ok()
}
