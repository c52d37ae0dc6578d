//! The settings that a test names. They describe the system under test, so a shrunk failure and a kept one follow them.

use super::{Test, TestFailure};
use faultlab_scenario::Document;
use toml::{Table, Value};

const SECTIONS: [&str; 5] = ["config", "workload", "network", "disk", "nodes"];

/// These are faults, which shrinking replaces with the single messages that matter.
const RANDOM_FAULTS: [&str; 4] = ["loss", "duplicate", "reorder", "reorder_delay"];

/// How the comment begins with which a regression lists them.
const LIST: &str = "These settings follow the test:";

/// A section, and a key in it.
type Setting = (&'static str, String);

impl Test {
    /// Those in its text and in its values.
    pub(super) fn fixed_settings(&self) -> Vec<Setting> {
        let said: Table = self.text.parse().unwrap_or_default();
        let mut settings = Vec::new();
        for section in SECTIONS {
            let value =
                self.values.iter().find(|(name, _)| *name == section).and_then(|(_, value)| value.as_ref().ok());
            let keys = value.or(said.get(section)).and_then(Value::as_table).into_iter().flat_map(Table::keys);
            let keys = keys.filter(|key| section != "network" || !RANDOM_FAULTS.contains(&key.as_str()));
            settings.extend(keys.map(|key| (section, key.clone())));
        }
        settings
    }

    /// The comment for a regression. That of an application has none, because its paths are rewritten.
    pub(super) fn list_of_fixed_settings(&self) -> Option<String> {
        let names = self.fixed_settings().into_iter().map(|(section, key)| format!(" {section}.{key}"));
        self.file.is_none().then(|| format!("{LIST}{}", names.collect::<String>()))
    }

    /// A regression with the values that the test has now, if these are others than when it was kept.
    ///
    /// A built-in pattern is mended by a change of its settings. The old values would make the regression fail for ever.
    pub(super) fn with_present_settings(&self, text: &str) -> Result<Option<String>, TestFailure> {
        let comments: Vec<String> = text.lines().map_while(|line| Some(line.strip_prefix("# ")?.to_owned())).collect();
        let list = comments.iter().find_map(|comment| comment.strip_prefix(LIST));
        // A file that is no TOML is reported when it is loaded.
        let Some((list, kept)) = list.zip(text.parse::<Table>().ok()) else { return Ok(None) };
        let then = list.split_whitespace().filter_map(|name| {
            let (section, key) = name.split_once('.')?;
            Some((SECTIONS.into_iter().find(|known| *known == section)?, key.to_owned()))
        });
        let present = self.scenario_of_this_test()?.document().0;
        let mut updated = kept.clone();
        for (section, key) in then.chain(self.fixed_settings()) {
            let value = present.get(section).and_then(|table| table.get(&key));
            if value == kept.get(section).and_then(|table| table.get(&key)) {
                continue;
            }
            if let Value::Table(table) = updated.entry(section).or_insert_with(|| Table::new().into()) {
                match value {
                    Some(value) => table.insert(key, value.clone()),
                    None => table.remove(&key),
                };
            }
        }
        Ok((updated != kept).then(|| Document(updated).text(&comments)))
    }
}
