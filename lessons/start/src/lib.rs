//! `cargo lab`: compiles the lab if necessary, says how long that takes, and hands over to it.
//!
//! The lab needs a part of Faultlab, which takes a few minutes to compile. A cargo alias cannot say so, and this program has no
//! dependencies, so it runs within a second.
#![allow(clippy::disallowed_types, reason = "it says how long compiling took")]

use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::time::Instant;

/// The profile with which the lab and the answers are compiled: the root's `Cargo.toml` has it.
const PROFILE: &str = "lab";

/// Where cargo puts the lab: among the examples of its profile, whose folder is beside that of this program.
fn lab() -> Option<PathBuf> {
    let target = env::current_exe().ok()?.ancestors().nth(3)?.to_path_buf();
    Some(target.join(PROFILE).join("examples").join(format!("lab{}", env::consts::EXE_SUFFIX)))
}

fn run() -> Result<u8, String> {
    let lab = lab().ok_or("the folder of this program is unknown")?;
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("Cargo.toml");
    let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut build = Command::new(cargo);
    build.args(["build", "--profile", PROFILE, "--example", "lab", "--manifest-path"]).arg(manifest);
    let (first, begin) = (!lab.exists(), Instant::now());
    if first {
        eprintln!("The first start compiles a part of Faultlab. This takes a few minutes, and happens once.");
    } else {
        build.arg("--quiet");
    }
    let built = build.status().map_err(|error| format!("cargo cannot be run: {error}"))?;
    if !built.success() {
        return Err("the lab does not compile: see above".into());
    }
    if first {
        eprintln!("That took {} s. From now on the lab starts at once.\n", begin.elapsed().as_secs());
    }
    let mut command = Command::new(&lab);
    command.args(env::args_os().skip(1));
    // The lab takes the place of this process, so that signals reach it.
    #[cfg(unix)]
    let _ = std::os::unix::process::CommandExt::exec(&mut command);
    let ended = command.status();
    let ended = ended.map_err(|error| format!("{} cannot be run: {error}", lab.display()))?;
    Ok(ended.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(2))
}

/// Runs it with the arguments of this process.
pub fn main() -> ExitCode {
    match run() {
        Ok(code) => ExitCode::from(code),
        Err(why) => {
            eprintln!("error: {why}");
            ExitCode::from(2)
        }
    }
}
