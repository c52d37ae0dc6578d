//! Runs a case with the command itself, which applications need to start their programs.

use crate::Result;
use crate::case::Files;
use serde_json::{Value, json};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use std::{env, fs};

/// It begins with the folder of Python itself, because a version manager's wrapper takes longer than a run.
static PATH: LazyLock<OsString> = LazyLock::new(|| {
    let script = "import os, sys; print(os.path.dirname(sys.executable), end='')";
    let asked = Command::new("python3").args(["-c", script]).output().expect("this case needs `python3` in PATH");
    let python = PathBuf::from(String::from_utf8(asked.stdout).unwrap());
    let others = env::var_os("PATH").unwrap_or_default();
    env::join_paths([python].into_iter().chain(env::split_paths(&others))).unwrap()
});

/// The summary of the run of `s.toml` if it has one, with the exit code, the output, the story and the failure card.
pub(crate) fn run(arguments: &[String], files: &Files) -> Result<Value> {
    let folder = tempfile::tempdir()?;
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap())?;
        fs::write(path, text)?;
    }
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultlab"));
    for variable in ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "COLUMNS", "FAULTLAB_LANG"] {
        command.env_remove(variable);
    }
    let ended = command.args(arguments).current_dir(&folder).env("PATH", &*PATH).output()?;
    let output = String::from_utf8([ended.stdout, ended.stderr].concat())?;
    if output.contains("this is a fault of faultlab") {
        return Err(output.into());
    }
    let written = |name| fs::read_to_string(folder.path().join(Path::new("out/process/s").join(name))).ok();
    let mut result = written("summary.json").map_or(Ok(json!({})), |text| serde_json::from_str(&text))?;
    result["exit"] = json!(ended.status.code());
    result["output"] = json!(output);
    result["story"] = json!(written("story.txt"));
    result["card"] = json!(written("failure.txt"));
    Ok(result)
}
