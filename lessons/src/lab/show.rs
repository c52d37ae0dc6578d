//! `run`: a scenario of a lesson, to look at.

use super::{Exit, Lab, Result};
use crate::job::{Scene, Showing};
use crate::part::YOURS;
use faultlab_check::Verdict;
use std::path::Path;

/// What to run.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The lesson
    lesson: Option<String>,
    /// The scenario, or a .toml file of your own; without one, they are listed
    scenario: Option<String>,
    /// Whose version runs: yours, reference, naive, or another known mistake
    #[arg(long = "as", value_name = "VERSION", default_value = YOURS)]
    version: String,
    /// A seed in place of the scenario's own
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
}

impl Lab<'_> {
    pub(super) fn show(&mut self, arguments: &Arguments) -> Result {
        let mut chosen = self.choose(arguments.lesson.as_deref())?;
        if arguments.version == YOURS {
            self.follow_plan(&mut chosen)?;
        }
        let Some(name) = &arguments.scenario else {
            let scenarios = chosen.scenarios();
            self.say(format!("Scenarios: {}", scenarios.join(", ")));
            self.say(format!("Versions:  {YOURS}, {}", chosen.lesson.versions().join(", ")));
            self.say(format!("\nFor instance: faultlab lab run {} {} --as naive", chosen.name(), scenarios[0]));
            return Ok(Exit::Passed);
        };
        let version = &arguments.version;
        let scene = match name.strip_suffix(".toml") {
            Some(file) => {
                let text = faultlab_scenario::read_text(&self.here.join(name));
                let text = text.map_err(|error| format!("{name} cannot be read: {error}"))?;
                Scene { name: file.to_owned(), text, version: version.clone() }
            }
            None => chosen.scene(name, version)?,
        };
        let stem = Path::new(name).file_stem().unwrap_or_default().to_string_lossy();
        let page = self.page(&chosen, &format!("{stem}_{version}.html"));
        let showing = Showing { scene, seed: arguments.seed, page: Some(page.clone()) };
        let shown = self.worker(&chosen, version)?.show(showing)?;
        self.say(shown.text.trim_end());
        self.console.note(format!("\n{}", self.fill("Look at it: {1} in a browser", &[&self.shown(&page)])));
        Ok(match shown.verdict {
            Verdict::Pass => Exit::Passed,
            Verdict::Fail => Exit::Failed,
            Verdict::Unknown => Exit::Unknown,
        })
    }
}
