//! `import` and `judge`: tools for files that are no scenarios.

use super::Call;
use crate::import::{self, Render, Sources, report};
use crate::judge::{self, inputs, print};
use crate::mcp::answer::Answer;
use crate::mcp::arguments;
use crate::mcp::input::{parsed, typed};
use crate::mcp::source;
use crate::output::Failure;
use crate::{Result, files};
use faultlab_history::judgement::Consistency;
use faultlab_ops::import::{File, verify};
use faultlab_ops::judge::{Input, Options};
use std::path::{Path, PathBuf};

/// What the command in an answer calls a text that came with the call.
const SYSTEM: &str = "system.txt";
const HISTORY: &str = "history.txt";

pub(super) fn import(call: &Call, given: arguments::Import) -> Result<Answer> {
    let text = given.text.as_deref();
    let mut paths = permitted(given.files.unwrap_or_default())?;
    if paths.is_empty() && text.is_none() {
        return Err(Failure::input("there is nothing to import", "give `files` or `text`"));
    }
    let sources = Sources::find(call.cx(), &paths.iter().map(PathBuf::from).collect::<Vec<_>>(), Render::Never)?;
    let files = sources.read().chain(text.map(|text| Ok(File::new(SYSTEM, text))));
    let import = faultlab_ops::import(files, &import::options(), &mut call.control())?;
    let imported = &import.imported;
    let verification =
        (!given.no_check.unwrap_or_default()).then(|| verify(&call.cx().patterns, imported, &mut call.control()));
    let checks = verification.transpose()?.map(|verification| report::checks(imported, &verification));
    let report = report::summary(imported) + &report::notes(&import) + &sources.report() + &checks.unwrap_or_default();
    let loaded = source::load(call.cx(), source::in_memory(call, "imported", &imported.scenario)?)?;
    paths.extend(text.map(|_| SYSTEM.to_owned()));
    let options = typed(&call.input.options(&["no_check"]));
    let command = format!("{} import{}{options} --out={}", call.cx().program, typed(&paths), loaded.source().name);
    let answer = Answer::new(&format!("{report}\n```toml\n{}```", imported.scenario)).with("Command", &command);
    // At the load of a real system a whole run could take all the time of the call, so there is no digest.
    Ok(source::attest(call, &loaded, answer, None))
}

pub(super) fn judge(call: &Call, given: arguments::Judge) -> Result<Answer> {
    let choices = || format!("choose one of {}", Consistency::ALL.map(|(name, _)| name).join(", "));
    let mut options = Options::default();
    options.model = given.model;
    options.consistency =
        parsed("consistency", given.consistency, |name| judge::named(&Consistency::ALL, name).ok_or_else(choices))?;
    options.isolation = given.isolation;
    options.initial = parsed("initial", given.initial, judge::value)?;
    let (path, input) = match (given.file.as_deref(), given.text.as_deref()) {
        (Some(file), None) => {
            let path = permitted(vec![file.to_owned()])?.remove(0);
            let input = inputs::read(Path::new(&path))?;
            (path, input)
        }
        (None, Some(text)) => (HISTORY.to_owned(), Input::new(HISTORY, text)),
        _ => return Err(Failure::input("give either `file` or `text`", "`file` is a path, and `text` a history")),
    };
    let ruling = faultlab_ops::judge(input, &options, &mut call.control()).map_err(inputs::with_advice)?;
    let answer = Answer::new(&print::summary(Path::new(&path), &ruling.assessment));
    let options = call.input.options(&["model", "consistency", "isolation", "initial"]);
    Ok(answer.with("Command", &format!("{} judge{}{}", call.cx().program, typed(&[path]), typed(&options))))
}

/// Paths within the folder, as a command takes them. There `-` would be standard input, and `-x` an option.
fn permitted(paths: Vec<String>) -> Result<Vec<String>> {
    let each = |path: String| {
        files::permit(Path::new(&path))?;
        Ok(if path.starts_with('-') { format!("./{path}") } else { path })
    };
    paths.into_iter().map(each).collect()
}
