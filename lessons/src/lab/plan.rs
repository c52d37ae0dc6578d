//! The plan of a project: the file in which the reader chooses which defences run.

use super::{Chosen, Lab, Result};
use crate::exercises::write;
use crate::folder::overlay;
use crate::syllabus::Plan;
use serde::Deserialize;
use std::io;
use toml::Spanned;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    defences: Vec<Spanned<String>>,
}

impl Lab<'_> {
    /// Writes a plan without defences, unless there is one or the project was passed without.
    pub(super) fn begin_plan(&self, chosen: &Chosen) -> Result<()> {
        let Some((plan, path)) = chosen.syllabus.plan.as_ref().zip(chosen.plan.as_ref()) else { return Ok(()) };
        if path.exists() || self.progress.of(chosen.name()).passed {
            return Ok(());
        }
        let most = plan.most.to_string();
        let mut text = format!(
            "# {}\n#\n",
            self.fill("Choose at most {1} of these defences, and run `faultlab lab check`.", &[&most])
        );
        for (name, about) in &plan.defences {
            text += &format!("#   {:<18}{}\n", format!("{name:?}"), self.tr(about));
        }
        write(path, &self.console.respell(&format!("{text}\ndefences = []\n")))
    }

    /// Lets the scenarios of a project run the defences of the reader's plan. Without that file they run those of the lesson.
    pub(super) fn follow_plan(&self, chosen: &mut Chosen) -> Result<()> {
        let Some((plan, path)) = chosen.syllabus.plan.as_ref().zip(chosen.plan.as_ref()) else { return Ok(()) };
        let text = match faultlab_scenario::read_text(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            text => text.map_err(|error| format!("{} cannot be read: {error}", self.shown(path)))?,
        };
        let names = defences(plan, &text).map_err(|(offset, why)| {
            format!("{}:{}: {why}", self.shown(path), 1 + text[..offset].matches('\n').count())
        })?;
        let (own, given): (Vec<String>, Vec<String>) =
            names.into_iter().partition(|name| chosen.lesson.parts.contains(&name.as_str()));
        overlay(&mut chosen.folder.syllabus.every_scenario, &toml::toml!(config = { policies = own, given = given }));
        Ok(())
    }
}

/// The defences that a file names, or the place of its mistake and the cure.
fn defences(plan: &Plan, text: &str) -> std::result::Result<Vec<String>, (usize, String)> {
    let file: File = toml::from_str(text).map_err(|error| {
        let cure = "the file has one line, such as defences = [\"hedging\"]";
        (error.span().map_or(0, |span| span.start), format!("{}: {cure}", error.message()))
    })?;
    let mut names: Vec<String> = Vec::new();
    for name in file.defences {
        let (offset, name) = (name.span().start, name.into_inner());
        if !plan.defences.contains_key(&name) {
            let known: Vec<&str> = plan.defences.keys().map(String::as_str).collect();
            return Err((offset, format!("there is no defence `{name}`: choose from {}", known.join(", "))));
        }
        if names.contains(&name) {
            return Err((offset, format!("`{name}` is chosen twice: remove one")));
        }
        if names.len() == plan.most {
            return Err((offset, format!("the shop can afford {} defences: remove one", plan.most)));
        }
        names.push(name);
    }
    // The order of the list must not change a run.
    names.sort();
    Ok(names)
}
