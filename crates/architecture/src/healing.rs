//! `healing`, `breaks` and `directory` of a service in a scenario file.

use crate::brief::{Brief, brief_settings};
use crate::{Config, Service};
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{Latency, SettingProblem, help_for};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

/// Automation that repairs a service.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Healing {
    /// What is done when, by name, as in slow = { when = "latency > 200ms", action = "restart" }.
    pub runbooks: BTreeMap<String, Runbook>,
    /// On how many instances all runbooks together act in a time, as in 2 or { most = 2, per = "10m" }: no bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<Brief<ActionLimit>>,
    /// How long after an action no other one is carried out: not at all.
    pub pause: Span,
    /// The only runbook that may change the number of instances, or "scale" if only the autoscaler may. If left out, all may.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// The most instances that runbooks scale up to. The least number is `instances`.
    pub max: u32,
    /// How long callers have known that an instance is not to be used before it is restarted. At 0s its requests are cut off.
    pub drain: Span,
    /// How long a zone gets no requests after a runbook has left it.
    pub away: Span,
}

impl Default for Healing {
    fn default() -> Self {
        Self {
            runbooks: BTreeMap::new(),
            limit: None,
            pause: Span::ZERO,
            owner: None,
            max: 10,
            drain: Span::ZERO,
            away: Span::from_secs(300),
        }
    }
}

brief_settings! {
    /// On how many instances runbooks act.
    pub struct ActionLimit, as in "2 or { most = 2, per = \"10m\" }" {
        /// So many at most.
        most: u32 = 1;
        /// In any interval of this length.
        per: Span = Span::from_secs(600);
    }
}

/// A runbook: when it acts, and how.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Runbook {
    /// When it acts: a limit, as in "errors > 50%" (the default), "latency > 200ms", "queue > 20" or "load < 30%", or a detector that learns
    /// what is normal, as in "latency: cusum", "latency: ewma" or "latency: three-sigma".
    pub when: When,
    /// What it does: "restart" (the default) an instance, "scale-up" or "scale-down" by one, "roll-back" the release, "leave-zone", or
    /// "fail-over" to the next of several instances of which one is asked.
    pub action: Action,
    /// How often it looks.
    pub every: Span,
    /// In how many looks in a row the condition must hold.
    pub looks: u32,
    /// From how many looks a detector learns what is normal.
    pub learn: u32,
    /// Whether the action is only recorded.
    pub dry_run: bool,
}

impl Default for Runbook {
    fn default() -> Self {
        let when = When { gauge: Gauge::Errors, rule: Rule::Above(500_000) };
        Self { when, action: Action::Restart, every: Span::from_secs(10), looks: 1, learn: 20, dry_run: false }
    }
}

/// What a runbook does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// Ends what runs on an instance and starts it again.
    Restart,
    /// Adds an instance.
    ScaleUp,
    /// Removes an instance.
    ScaleDown,
    /// Goes back to the version before the release.
    RollBack,
    /// Sends no requests to the instances of a zone.
    LeaveZone,
    /// Sends all requests to the next instance.
    FailOver,
}

impl Action {
    /// In a word or two.
    pub fn words(self) -> &'static str {
        match self {
            Self::Restart => "restart",
            Self::ScaleUp => "scale up",
            Self::ScaleDown => "scale down",
            Self::RollBack => "roll back",
            Self::LeaveZone => "leave a zone",
            Self::FailOver => "fail over",
        }
    }

    /// Whether it changes the number of instances.
    pub fn scales(self) -> bool {
        matches!(self, Self::ScaleUp | Self::ScaleDown)
    }

    pub fn undoes(self, other: Self) -> bool {
        self.scales() && other.scales() && self != other
    }
}

/// A number that runbooks look at.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Gauge {
    /// The share of requests that failed, in parts per million. An instance that does not answer fails all.
    Errors,
    /// How long requests were there, in microseconds.
    Latency,
    /// How many requests wait at an instance, in thousandths.
    Queue,
    /// How many requests were there for each worker, those that wait included, in millionths.
    Load,
}

impl Gauge {
    const ALL: [(Self, &'static str, &'static str); 4] = [
        (Self::Errors, "errors", "5%"),
        (Self::Latency, "latency", "200ms"),
        (Self::Queue, "queue", "20"),
        (Self::Load, "load", "80%"),
    ];

    /// Its name in scenario files.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|known| known.0 == self).map_or("", |known| known.1)
    }

    fn read(self, text: &str) -> Option<i64> {
        match self {
            Self::Errors | Self::Load => text.parse::<Share>().ok().map(|share| share.as_ppm().into()),
            Self::Latency => text.parse::<Span>().ok().map(|span| (span.as_nanos() / 1_000) as i64),
            Self::Queue => text.parse::<u32>().ok().map(|count| i64::from(count) * 1_000),
        }
    }

    /// A value as it is written in scenario files.
    pub fn write(self, value: i64) -> String {
        match self {
            Self::Errors | Self::Load => format!("{}%", (value + 5_000) / 10_000),
            Self::Latency => Span::from_micros(value.unsigned_abs()).to_string(),
            Self::Queue => ((value + 500) / 1_000).to_string(),
        }
    }

    /// Differences that are too small to matter count as noise for a detector.
    pub fn noise(self) -> u64 {
        match self {
            Self::Errors | Self::Load => 10_000,
            Self::Latency => 100,
            Self::Queue => 500,
        }
    }
}

/// Which values of a gauge are not normal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Rule {
    Above(i64),
    Below(i64),
    /// Those that are much higher than the first ones, by three standard deviations.
    ThreeSigma,
    /// The same for an average that forgets.
    Ewma,
    /// Those whose distances from the first ones add up.
    Cusum,
}

impl Rule {
    const DETECTORS: [(&'static str, Self); 3] =
        [("three-sigma", Self::ThreeSigma), ("ewma", Self::Ewma), ("cusum", Self::Cusum)];

    /// Whether a value breaks a fixed limit. `None` if there is none.
    pub fn holds(self, value: i64) -> Option<bool> {
        match self {
            Self::Above(limit) => Some(value > limit),
            Self::Below(limit) => Some(value < limit),
            Self::ThreeSigma | Self::Ewma | Self::Cusum => None,
        }
    }
}

/// A gauge and its rule, as in "latency > 200ms".
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct When {
    /// What it looks at.
    pub gauge: Gauge,
    /// When it acts.
    pub rule: Rule,
}

impl When {
    /// Reads a condition.
    pub fn read(text: &str) -> Result<Self, String> {
        let at = text.find([':', '<', '>']).ok_or_else(|| {
            format!("`{text}` is no condition: write it as in \"latency > 200ms\" or \"latency: cusum\"")
        })?;
        let name = text[..at].trim();
        let sign = &text[at..=at];
        let value = text[at + 1..].trim();
        let Some((gauge, _, example)) = Gauge::ALL.into_iter().find(|known| known.1 == name) else {
            let known = Gauge::ALL.map(|known| known.1).join("`, `");
            return Err(format!("there is no gauge `{name}`: choose one of `{known}`"));
        };
        let rule = if sign == ":" {
            let found = Rule::DETECTORS.into_iter().find(|known| known.0 == value).map(|known| known.1);
            let known = Rule::DETECTORS.map(|known| known.0).join("`, `");
            found.ok_or_else(|| format!("there is no detector `{value}`: choose one of `{known}`"))?
        } else {
            let expected = || format!("`{value}` is no value of `{name}`: write it as in \"{name} {sign} {example}\"");
            let limit = gauge.read(value).ok_or_else(expected)?;
            if sign == ">" { Rule::Above(limit) } else { Rule::Below(limit) }
        };
        Ok(Self { gauge, rule })
    }
}

impl fmt::Display for When {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let exact = |value: i64| match self.gauge {
            Gauge::Errors | Gauge::Load => Share::from_ppm(value as u32).to_string(),
            Gauge::Latency | Gauge::Queue => self.gauge.write(value),
        };
        let name = self.gauge.name();
        match self.rule {
            Rule::Above(limit) => write!(f, "{name} > {}", exact(limit)),
            Rule::Below(limit) => write!(f, "{name} < {}", exact(limit)),
            rule => {
                let detector = Rule::DETECTORS.iter().find(|known| known.1 == rule).map_or("", |known| known.0);
                write!(f, "{name}: {detector}")
            }
        }
    }
}

impl<'de> Deserialize<'de> for When {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = String::deserialize(from)?;
        Self::read(&text).map_err(serde::de::Error::custom)
    }
}

impl Serialize for When {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}

impl JsonSchema for When {
    fn schema_name() -> Cow<'static, str> {
        "When".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "examples": ["latency > 200ms", "errors > 5%", "latency: cusum"] })
    }
}

/// Instances that fail after a while, until they are restarted: a leak, a full disk, a lost connection.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Breaks {
    /// How long an instance works until it begins to fail all requests.
    pub after: Latency,
    /// How often a restart helps.
    pub helps: Share,
}

impl Default for Breaks {
    fn default() -> Self {
        Self { after: Latency::exponential(Span::from_secs(600)), helps: Share::ALWAYS }
    }
}

brief_settings! {
    /// Callers learn of instances from a directory such as DNS, into which workers write what the controller plans.
    pub struct Directory, as in "2 or { workers = 2, compare = true }" {
        /// How many workers write each plan.
        workers: u32 = 2;
        /// How long one of them needs to write a plan, and to clean up after that.
        takes: Span = Span::from_secs(1);
        /// Whether the directory itself refuses a plan that is older than the one in use. Otherwise workers look before they begin.
        compare: bool = false;
        /// After how long plans are deleted.
        keep: Span = Span::from_secs(30);
        /// Whether the plan in use is never deleted.
        spare: bool = false;
    }
}

impl Healing {
    /// The most instances that runbooks can make.
    pub fn most(&self) -> u32 {
        let adds = self.runbooks.values().any(|runbook| runbook.action == Action::ScaleUp);
        if adds { self.max } else { 0 }
    }

    /// Whether one instance answers and the others stand by.
    pub fn stands_by(&self) -> bool {
        self.runbooks.values().any(|runbook| runbook.action == Action::FailOver)
    }
}

/// What is wrong with the automation of a service.
pub fn problems(name: &str, table: &Service, config: &Config) -> Vec<SettingProblem> {
    let mut found = Vec::new();
    let mut at = |path: &[&str], message: String, help: &str| {
        let all: Vec<&str> = ["config", "services", name].into_iter().chain(path.iter().copied()).collect();
        found.push(SettingProblem::at(all, message, help));
    };
    if let Some(directory) = table.directory.as_ref().filter(|directory| directory.0.workers == 0) {
        let message = format!("{} workers write into the directory, so it never changes", directory.0.workers);
        at(&["directory"], message, "choose at least 1");
    }
    let Some(healing) = &table.healing else { return found };
    if healing.runbooks.is_empty() {
        let help = "add one, such as runbooks = { ill = { when = \"errors > 50%\", action = \"restart\" } }";
        at(&["healing"], "`healing` has no runbook, so nothing is repaired".into(), help);
    }
    if healing.limit.as_ref().is_some_and(|limit| limit.0.most == 0 || limit.0.per.is_zero()) {
        let message = "the limit allows no action, or it is one of no time".into();
        at(&["healing", "limit"], message, "choose a `most` of at least 1 and a `per` above 0s, or `dry_run = true`");
    }
    let scales = |runbook: &Runbook| runbook.action.scales();
    if let Some(owner) = &healing.owner {
        let known = healing.runbooks.iter().filter(|(_, runbook)| scales(runbook)).map(|(name, _)| &**name);
        let known: Vec<&str> = known.chain(table.scale.as_ref().map(|_| "scale")).collect();
        if known.is_empty() {
            let message = "`owner` decides who changes the number of instances, and nothing here does".into();
            at(&["healing", "owner"], message, "leave it out");
        } else if !known.contains(&&**owner) {
            let message = format!("`{owner}` does not change the number of instances");
            at(&["healing", "owner"], message, &help_for("owners", owner, known));
        }
    }
    for (own, runbook) in &healing.runbooks {
        let node = format!("{name}-{own}");
        let fits = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
        let place = ["healing", "runbooks", own];
        if !own.starts_with(|letter: char| letter.is_ascii_alphabetic()) || !own.chars().all(fits) {
            let help = "begin with a letter, and use letters, digits, `-`, `_` and `.`";
            at(&place, format!("`{own}` cannot be the name of a runbook"), help);
        } else if ["controller", "directory", "worker", "proxy", "scale"].contains(&&**own)
            || config.services.contains_key(&node)
        {
            at(&place, format!("the node `{node}` of this runbook would have the name of another one"), "rename it");
        }
        if runbook.every.is_zero() || runbook.looks == 0 {
            let message = "a runbook that never looks, or acts before it has looked, is none".into();
            at(&place, message, "choose an `every` above 0s and at least 1 for `looks`");
        }
        if runbook.when.rule.holds(0).is_none() && runbook.learn < 2 {
            let message = format!("`{}` learns what is normal from {} looks", runbook.when, runbook.learn);
            at(&place, message, "choose at least 2 for `learn`; 20 are better");
        }
        let in_zone = table.instances.div_ceil(config.zones.max(1));
        let impossible = match runbook.action {
            Action::ScaleUp if healing.max <= table.instances => {
                let message =
                    format!("it cannot add to {} instances, because `max` is {}", table.instances, healing.max);
                Some((message, "choose a greater `max` in `healing`"))
            }
            Action::RollBack if table.release.is_none() => {
                Some(("there is no release to roll back".into(), "add `release`, or choose another action"))
            }
            Action::LeaveZone if config.zones < 2 || table.instances < 2 || table.machine.is_some() => {
                let message = "all instances lie in one zone, so it cannot be left".into();
                Some((message, "set `zones` in [config] and have instances in two of them"))
            }
            Action::LeaveZone if healing.limit.as_ref().is_some_and(|limit| limit.0.most < in_zone) => {
                let message = format!("a zone has up to {in_zone} instances, and the limit allows fewer at once");
                Some((message, "choose a greater `limit`"))
            }
            Action::FailOver if table.instances < 2 => {
                Some(("there is no second instance to fail over to".into(), "choose at least 2 `instances`"))
            }
            _ => None,
        };
        if let Some((message, help)) = impossible {
            at(&place, format!("`{own}` can never act: {message}"), help);
        }
    }
    found
}
