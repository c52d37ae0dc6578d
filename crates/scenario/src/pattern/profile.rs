//! What a profile takes from a real product, where that stands in the product's source, and what the model does differently.
//!
//! A description names settings and never repeats their values. They are read from the profile, so the two cannot disagree.

use super::settings::as_toml;
use crate::faults::table::FaultTable;
use serde::Serialize;
use serde_json::Value;
use std::fmt::Display;

/// The description of a profile, as `faultlab explain PRODUCT` prints it.
///
/// ```
/// use faultlab_scenario::ProfileInfo;
///
/// #[derive(serde::Serialize)]
/// struct Config {
///     retries: u32,
/// }
///
/// let info = ProfileInfo::new("courier", "config", Some("courier"), &Config { retries: 2 }, &Config { retries: 0 })
///     .title("Courier's client")
///     .read("example/courier", "1.4")
///     .value("retries", "client/config.go", "MaxRetries")
///     .difference("Retries do not back off.");
/// assert_eq!(info.values[0].value, "2");
/// assert!(info.mistakes().is_empty());
/// ```
#[derive(Clone, Debug, Serialize)]
pub struct ProfileInfo {
    /// The product's name for `faultlab explain`. A product can have several profiles.
    pub product: &'static str,
    /// More names that find this description.
    pub other_names: &'static [&'static str],
    /// Which part of the product the profile stands for, in one line.
    pub title: &'static str,
    /// The table of scenario files that has the setting `profile`.
    pub table: &'static str,
    /// The value of that setting. `None` if the pattern's own defaults are those of the product.
    pub profile: Option<&'static str>,
    pub upstreams: Vec<Upstream>,
    /// The values that come from the product or stand in for it.
    pub values: Vec<ProfileValue>,
    /// Behaviour that the model shares with the product.
    pub rules: Vec<ProfileRule>,
    /// Where the model is known to differ from the product.
    pub differences: Vec<&'static str>,
    /// The differences that matter only under some faults, each with their kinds.
    #[serde(skip)]
    occasions: Vec<(&'static str, &'static [&'static str])>,
    #[serde(skip)]
    settings: Value,
    /// The settings without the profile.
    #[serde(skip)]
    defaults: Value,
    #[serde(skip)]
    wrong_lines: Vec<String>,
}

/// A source that was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Upstream {
    /// A repository on GitHub as `owner/name`, or the title of a document.
    pub repository: &'static str,
    /// The version or commit.
    pub version: &'static str,
}

/// A value of a profile, and where it comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ProfileValue {
    /// The name of the setting or constant.
    pub name: &'static str,
    /// The value as a scenario file writes it; `none` for a setting that is left out.
    pub value: String,
    /// Whether a scenario file can change it.
    pub is_setting: bool,
    pub repository: Option<&'static str>,
    /// The upstream file. `None` if the value is an assumption.
    pub file: Option<&'static str>,
    /// Its upstream name, or how it follows from the file.
    pub note: &'static str,
}

/// Behaviour that the model shares with a product.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ProfileRule {
    /// The behaviour, in a sentence.
    pub text: &'static str,
    pub repository: &'static str,
    /// The upstream file.
    pub file: &'static str,
}

/// How a setting that is left out is shown.
const NONE: &str = "none";

impl ProfileInfo {
    /// Begins the description of `profile` in `table`. `settings` are the values under the profile, and `defaults` those without it.
    ///
    /// # Panics
    /// If the settings are no plain data.
    pub fn new<S: Serialize>(
        product: &'static str,
        table: &'static str,
        profile: Option<&'static str>,
        settings: &S,
        defaults: &S,
    ) -> Self {
        let plain = |settings| serde_json::to_value(settings).expect("settings are plain data");
        Self {
            product,
            other_names: &[],
            title: "",
            table,
            profile,
            upstreams: Vec::new(),
            values: Vec::new(),
            rules: Vec::new(),
            differences: Vec::new(),
            occasions: Vec::new(),
            settings: plain(settings),
            defaults: plain(defaults),
            wrong_lines: Vec::new(),
        }
    }

    /// Says which part of the product the profile stands for.
    #[must_use]
    pub fn title(self, title: &'static str) -> Self {
        Self { title, ..self }
    }

    /// Gives more names that find this description.
    #[must_use]
    pub fn also(self, other_names: &'static [&'static str]) -> Self {
        Self { other_names, ..self }
    }

    /// Names a source that was read. The files of the lines that follow are in it.
    #[must_use]
    pub fn read(mut self, repository: &'static str, version: &'static str) -> Self {
        self.upstreams.push(Upstream { repository, version });
        self
    }

    /// Says where the value of a setting comes from. Dots lead into tables, as in `eject.failures`.
    #[must_use]
    pub fn value(mut self, setting: &'static str, file: &'static str, note: &'static str) -> Self {
        let value = self.written(setting, true);
        self.with(setting, value, true, Some(file), note)
    }

    /// Says why the profile leaves a setting out.
    #[must_use]
    pub fn unset(mut self, setting: &'static str, file: &'static str, note: &'static str) -> Self {
        let value = self.written(setting, false);
        self.with(setting, value, true, Some(file), note)
    }

    /// Says where a value comes from that is no setting. Pass the constant that the model itself uses.
    #[must_use]
    pub fn constant(self, name: &'static str, value: impl Display, file: &'static str, note: &'static str) -> Self {
        self.with(name, value.to_string(), false, Some(file), note)
    }

    /// Gives the reason for a value that no upstream file states.
    #[must_use]
    pub fn assumed(mut self, setting: &'static str, reason: &'static str) -> Self {
        let value = self.written(setting, true);
        self.with(setting, value, true, None, reason)
    }

    /// Names behaviour that the model shares with the product.
    #[must_use]
    pub fn rule(mut self, text: &'static str, file: &'static str) -> Self {
        let repository = self.repository_of(file);
        self.rules.push(ProfileRule { text, repository, file });
        self
    }

    /// Names a known difference between the model and the product.
    #[must_use]
    pub fn difference(mut self, text: &'static str) -> Self {
        self.differences.push(text);
        self
    }

    /// Names a known difference that can change a result under these kinds of faults. A run that has one of them repeats it.
    #[must_use]
    pub fn difference_under(mut self, kinds: &'static [&'static str], text: &'static str) -> Self {
        let unknown = kinds.iter().filter(|kind| FaultTable::all_kinds().all(|known| known.name != **kind));
        self.wrong_lines.extend(unknown.map(|kind| format!("`{kind}` is no kind of fault")));
        self.occasions.push((text, kinds));
        self.difference(text)
    }

    /// The known differences that matter if the kinds of faults have occurred for which `has_occurred` is true.
    pub fn differences_met(&self, has_occurred: impl Fn(&str) -> bool) -> impl Iterator<Item = &'static str> {
        let met = self.occasions.iter().filter(move |(_, kinds)| kinds.iter().any(|kind| has_occurred(kind)));
        met.map(|(text, _)| *text)
    }

    /// Whether this is the name of the product, of the profile, or one of the other names.
    pub fn is_named(&self, name: &str) -> bool {
        self.product == name || self.profile == Some(name) || self.other_names.contains(&name)
    }

    /// Where the description is incomplete, or disagrees with the profile. A test should demand that there is no such place.
    pub fn mistakes(&self) -> Vec<String> {
        let mut found = self.wrong_lines.clone();
        self.find_undescribed("", &self.settings, &self.defaults, &mut found);
        let parts = [
            ("title", self.title.is_empty()),
            ("source", self.upstreams.is_empty()),
            ("known difference", self.differences.is_empty()),
        ];
        let missing = parts.into_iter().filter(|(_, is_missing)| *is_missing);
        found.extend(missing.map(|(part, _)| format!("it names no {part}")));
        found
    }

    /// Collects the settings at or below `path` that the profile changes and that no line describes.
    fn find_undescribed(&self, path: &str, value: &Value, default: &Value, found: &mut Vec<String>) {
        let is_described = self.values.iter().any(|line| line.is_setting && line.name == path);
        if value == default || is_described || path == "profile" {
            return;
        }
        let Some(table) = value.as_object() else {
            found.push(format!("the profile changes `{path}`, and no line says why"));
            return;
        };
        let removed = default.as_object().into_iter().flatten().filter(|(name, _)| !table.contains_key(*name));
        for (name, _) in table.iter().chain(removed) {
            let inner = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            self.find_undescribed(&inner, &value[name], &default[name], found);
        }
    }

    /// The value of a setting under the profile, which the line expects to be set or not.
    fn written(&mut self, setting: &str, expects_value: bool) -> String {
        let value = setting.split('.').fold(&self.settings, |table, name| &table[name]);
        let written = if value.is_null() { NONE.into() } else { as_toml(value) };
        if value.is_null() == expects_value {
            self.wrong_lines.push(format!("`{setting}` is {written}, and its line says otherwise"));
        }
        written
    }

    /// The source that was named last.
    fn repository_of(&mut self, file: &str) -> &'static str {
        if self.upstreams.is_empty() {
            self.wrong_lines.push(format!("no `read` says which repository has {file}"));
        }
        self.upstreams.last().map_or("", |upstream| upstream.repository)
    }

    fn with(
        mut self,
        name: &'static str,
        value: String,
        is_setting: bool,
        file: Option<&'static str>,
        note: &'static str,
    ) -> Self {
        let repository = file.map(|file| self.repository_of(file));
        self.values.push(ProfileValue { name, value, is_setting, repository, file, note });
        self
    }
}
