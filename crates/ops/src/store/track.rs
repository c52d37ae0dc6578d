//! The stages. `book/src/store/stages.toml` has their scenarios, and the pages beside it have all their texts.
//!
//! In these pages each paragraph and each item of a list is one line.

use crate::book::plain;
use crate::{Error, Result};
use faultlab_core::engine::Span;
use faultlab_render::text::Dictionary;
use faultlab_scenario::help_for;
use serde::Deserialize;
use toml::{Table, Value, toml};

/// How long a run goes on after its faults.
const SETTLE: Span = Span::from_secs(3);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Track {
    #[serde(rename = "stage")]
    pub stages: Vec<Stage>,
    #[serde(skip)]
    mistakes: &'static str,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stage {
    pub name: String,
    #[serde(skip)]
    pub page: &'static str,
    /// The stage whose rules it has, if it has none of its own.
    rules: Option<String>,
    /// Files of the reference.
    pub solution: Vec<String>,
    #[serde(rename = "scenario")]
    pub scenarios: Vec<Scenario>,
    pub sweep: Scenario,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    pub name: String,
    pub servers: u32,
    pub seeds: u64,
    /// When clients and faults stop.
    until: Span,
    /// The kinds of random faults. Only a sweep has any.
    #[serde(default)]
    pub tolerates: Vec<String>,
    /// Further tables of its file, such as `fault` and `disk`.
    #[serde(default)]
    with: Table,
}

impl Track {
    /// Reads the track from the files of the book.
    pub fn read(book: &[(String, &'static str)]) -> Result<Self> {
        let carried = |name: &str| crate::book::file(book, &format!("store/{name}"));
        let missing = || Error::input("this program does not have the track", "use the command `faultlab` itself");
        let mut track: Self =
            toml::from_str(carried("stages.toml").ok_or_else(missing)?).expect("a test runs each stage");
        for stage in &mut track.stages {
            stage.page = carried(&format!("{}.md", stage.name)).expect("a test shows each stage");
        }
        track.mistakes = carried("mistakes.md").unwrap_or_default();
        Ok(track)
    }

    /// The paragraphs below the name of a mistake: what it is, and what to do.
    pub fn advice(&self, mistake: &str, words: &Dictionary) -> Vec<String> {
        section(self.mistakes, &format!("### `{mistake}`")).map(|line| prose(line, words)).collect()
    }

    pub fn next(&self, passed: &[String]) -> Option<&Stage> {
        self.stages.iter().find(|stage| !passed.contains(&stage.name))
    }

    pub fn last(&self) -> &Stage {
        self.stages.last().expect("the track has stages")
    }

    /// The stage with this name or number; without one, the next.
    pub fn choose(&self, asked: Option<&str>, passed: &[String]) -> Result<&Stage> {
        let Some(asked) = asked else { return Ok(self.next(passed).unwrap_or(self.last())) };
        let numbered = asked.parse::<usize>().ok().and_then(|number| self.stages.get(number.checked_sub(1)?));
        numbered.or(self.stages.iter().find(|stage| stage.name == asked)).ok_or_else(|| {
            let help = help_for("stages", asked, self.stages.iter().map(|stage| stage.name.as_str()));
            Error::input(format!("there is no stage `{asked}`"), help)
        })
    }
}

impl Stage {
    pub fn title(&self, words: &Dictionary) -> String {
        prose(self.page.lines().next().unwrap_or_default().trim_start_matches("# "), words)
    }

    pub fn hints(&self) -> Vec<&'static str> {
        section(self.page, "## Hints").filter_map(|line| Some(item(line)?.1)).collect()
    }

    pub fn scenario(&self, name: &str) -> Result<&Scenario> {
        self.scenarios.iter().find(|scenario| scenario.name == name).ok_or_else(|| {
            let help = match name == self.sweep.name {
                true => "the random faults come last in each check: leave out --scenario, and choose --seeds".into(),
                false => help_for("scenarios", name, self.scenarios.iter().map(|scenario| scenario.name.as_str())),
            };
            Error::input(format!("the stage `{}` has no scenario `{name}`", self.name), help)
        })
    }

    /// The file of one of its scenarios, for a store that this command runs.
    pub(super) fn file(&self, scenario: &Scenario, command: &str) -> String {
        let title = format!("Your store, stage {}: {}", self.name, scenario.name);
        let rules = self.rules.as_ref().unwrap_or(&self.name).as_str();
        let [until, duration] = [scenario.until, scenario.until + SETTLE].map(|time| time.to_string());
        let tolerates = Value::from(scenario.tolerates.clone());
        let servers = scenario.servers;
        let mut file = toml! {
            title = title
            pattern = "process"
            duration = duration

            [config]
            tolerates = tolerates
            roles = { leader = "raft-status role=leader", follower = "raft-status role=follower", candidate = "raft-status role=candidate" }
            ready_within = "2s"
            max_time = "5s"
            max_log = "4MB"

            [config.services.kv]
            command = command
            instances = servers
            port = 8080

            [config.test]
            store = rules
            instances = 3
            from = "100ms"
            until = until

            // Which server has which role is up to the store, so a fault may find no target.
            [expect]
            ignores = ["every-fault-strikes"]
        };
        file.extend(scenario.with.clone());
        faultlab_scenario::Document(file).text(&[])
    }
}

/// The lines between this heading and the next that are not empty.
fn section(page: &'static str, heading: &str) -> impl Iterator<Item = &'static str> {
    let below = page.lines().skip_while(move |line| *line != heading).skip(1);
    below.take_while(|line| !line.starts_with('#')).filter(|line| !line.is_empty())
}

/// The mark and the text of an item of a list.
pub fn item(line: &str) -> Option<(&str, &str)> {
    let is_mark = |mark: &str| mark == "-" || mark.strip_suffix('.').is_some_and(|it| it.parse::<u8>().is_ok());
    line.split_once(' ').filter(|(mark, _)| is_mark(mark))
}

/// A line of Markdown in the reader's language.
pub fn prose(line: &str, words: &Dictionary) -> String {
    words.tr(&plain(line))
}
