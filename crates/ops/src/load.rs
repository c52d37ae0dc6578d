//! From the text of a scenario, with a variant and changes, to a scenario that operations take.

use crate::changes::{self, Key};
use crate::{Cancellation, Error, Limits, Result};
use faultlab_scenario::{AnyPattern, AnyScenario, Catalogue, Class, LimitsTable, Orders, Problem, nearest};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use toml::de::DeTable;
use toml::{Table, Value};

/// The pattern that starts programs.
const PROCESS: &str = "process";

/// A scenario, as in `faultlab run FILE#VARIANT --set .. --seed .. --class .. --order ..`.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Source {
    /// The path of its file, for messages. The paths of data files that the scenario names begin at its folder, and may lead
    /// to any CSV file that this process can read.
    pub name: String,
    /// What the file says.
    pub text: String,
    /// One of its variants. Without one, or with an empty name, the file counts as it is written.
    pub variant: Option<String>,
    /// Changes of its settings, such as `network.loss=1%`. An empty value removes a setting.
    pub changes: Vec<String>,
    /// A seed in place of the file's own.
    pub seed: Option<u64>,
    /// How the seed varies the settings and faults, as in a sweep.
    pub class: Class,
    /// From which orders of delivery the seed chooses.
    pub orders: Orders,
}

impl Source {
    /// A file as it is written.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            text: text.into(),
            variant: None,
            changes: Vec::new(),
            seed: None,
            class: Class::Written,
            orders: Orders::default(),
        }
    }

    fn variant(&self) -> Option<&str> {
        self.variant.as_deref().filter(|name| !name.is_empty())
    }
}

/// A source that was read without a mistake.
pub struct Loaded {
    source: Source,
    pattern: &'static dyn AnyPattern,
    scenario: Box<dyn AnyScenario>,
    variants: Vec<String>,
    /// The text of the whole file with the changes, if there are any.
    changed: Option<String>,
    plan: Mutex<Option<Arc<dyn AnyScenario>>>,
    /// How many events the scenario allows, once a limit has asked.
    events: OnceLock<u64>,
    /// The token of the operation for which this copy was made.
    pub(crate) cancellation: Option<Cancellation>,
}

/// Reads a source with the pattern that it names. If it allows more events than `limits` do, one more change lowers them.
///
/// # Errors
/// If the text has mistakes, a change or the variant does not fit it, or the limits forbid it.
pub fn load(patterns: &Catalogue, source: Source, limits: &Limits) -> Result<Loaded> {
    check_size(&source, limits)?;
    if source.seed.is_some_and(|seed| i64::try_from(seed).is_err()) {
        return Err(Error::input("the seed is too large", format!("choose one from 0 to {}", i64::MAX)));
    }
    let (file, changed) = match source.changes.is_empty() {
        true => (read(patterns, &source, limits)?, None),
        false => match read_changed(patterns, &source, limits) {
            Ok((file, text)) => (file, Some(text)),
            // Mending other mistakes would be of no use.
            Err(error @ Error::StartsPrograms(_)) => return Err(error),
            // The mistakes of the unchanged text have lines, so they come first.
            Err(error) => return read(patterns, &source, limits).and(Err(error)),
        },
    };
    let pattern = patterns.iter().find(|pattern| pattern.name() == file.pattern());
    let pattern = *pattern.expect("a scenario is read by a pattern of the catalogue");
    let variants = file.variants().into_iter().map(str::to_owned).collect();
    let scenario = choose_variant(file, &source)?;
    let loaded = Loaded {
        source,
        pattern,
        scenario,
        variants,
        changed,
        plan: Mutex::default(),
        events: OnceLock::new(),
        cancellation: None,
    };
    Ok(loaded.bounded(limits)?.unwrap_or(loaded))
}

impl Loaded {
    /// What was read.
    pub fn source(&self) -> &Source {
        &self.source
    }

    /// The pattern that it names.
    pub fn pattern(&self) -> &'static dyn AnyPattern {
        self.pattern
    }

    /// The chosen variant with the changes. Plans are drawn from it.
    pub fn scenario(&self) -> &dyn AnyScenario {
        &*self.scenario
    }

    /// The same as a value of its own.
    pub fn into_scenario(self) -> Box<dyn AnyScenario> {
        self.scenario
    }

    /// The names of all variants in the file.
    pub fn variants(&self) -> &[String] {
        &self.variants
    }

    /// A text that says the [`scenario`](Self::scenario), in the user's own words unless it is a variant.
    pub fn text(&self) -> String {
        match self.source.variant() {
            Some(_) => self.scenario.document().text(&[]),
            None => self.changed.as_ref().unwrap_or(&self.source.text).clone(),
        }
    }

    /// The plan that the source's seed and class lead to. It is drawn once, since the plan of real programs keeps their tape.
    pub fn plan(&self) -> Arc<dyn AnyScenario> {
        let Source { seed, class, orders, .. } = self.source;
        let draw = || self.scenario.draw(class, orders, seed.unwrap_or(self.scenario.seed())).into();
        self.drawn_plan().get_or_insert_with(draw).clone()
    }

    fn drawn_plan(&self) -> MutexGuard<'_, Option<Arc<dyn AnyScenario>>> {
        self.plan.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A copy whose runs this token stops.
    pub(crate) fn with_cancellation(&self, token: &Cancellation) -> Self {
        Self {
            source: self.source.clone(),
            pattern: self.pattern,
            scenario: self.scenario.with_cancellation(Some(token)),
            variants: self.variants.clone(),
            changed: self.changed.clone(),
            plan: self.drawn_plan().as_ref().map(|plan| plan.with_cancellation(Some(token)).into()).into(),
            events: self.events.clone(),
            cancellation: Some(token.clone()),
        }
    }

    /// Takes over the plan of such a copy, with the tape and the findings of its runs.
    pub(crate) fn adopt_plan(&self, copy: &Self) {
        if let Some(plan) = &*copy.drawn_plan() {
            *self.drawn_plan() = Some(plan.with_cancellation(None).into());
        }
    }

    /// The same with fewer events, if it allows more than the limits do.
    pub(crate) fn bounded(&self, limits: &Limits) -> Result<Option<Self>> {
        check_size(&self.source, limits)?;
        if self.pattern.name() == PROCESS && !limits.allows_programs {
            return Err(Error::StartsPrograms(None));
        }
        // No file can name more, and writing the document takes time.
        if i64::try_from(limits.events).is_err() || self.events() <= limits.events {
            return Ok(None);
        }
        let lower = [Key::of(&["limits", "events"]).set(limits.events)];
        let mut source = self.source.clone();
        source.changes.push(lower[0].to_string());
        let mut bounded = load(&[self.pattern], source, &Limits { events: u64::MAX, ..*limits })?;
        // No change reaches a variant that removes the whole table.
        if bounded.events() > limits.events {
            let table = changes::applied(bounded.scenario.document().0, &lower)?;
            bounded.scenario = load_table(&[self.pattern], &self.source.name, &table, &lower)?.0;
            bounded.events = OnceLock::from(limits.events);
        }
        Ok(Some(bounded))
    }

    fn events(&self) -> u64 {
        *self.events.get_or_init(|| max_events(&self.scenario.document().0))
    }
}

/// After how many events a run of this file is stopped.
pub(crate) fn max_events(file: &Table) -> u64 {
    let own = changes::get(file, &["limits", "events"]).and_then(Value::as_integer);
    own.map_or(LimitsTable::default().events, i64::unsigned_abs)
}

fn check_size(source: &Source, limits: &Limits) -> Result<()> {
    if source.text.len() > limits.bytes { Err(Error::TooLarge(limits.bytes)) } else { Ok(()) }
}

fn read(patterns: &Catalogue, Source { name, text, .. }: &Source, limits: &Limits) -> Result<Box<dyn AnyScenario>> {
    if !limits.allows_programs {
        let (file, _) = DeTable::parse_recoverable(text);
        let pattern = file.get_ref().get("pattern");
        if let Some(pattern) = pattern.filter(|pattern| pattern.get_ref().as_str() == Some(PROCESS)) {
            return Err(Error::StartsPrograms(Some(pattern.span())));
        }
    }
    Ok(faultlab_scenario::load(patterns, name, text)?)
}

fn read_changed(patterns: &Catalogue, source: &Source, limits: &Limits) -> Result<(Box<dyn AnyScenario>, String)> {
    let table = changes::table_of(&source.text, &source.changes)?;
    if !limits.allows_programs && table.get("pattern").and_then(Value::as_str) == Some(PROCESS) {
        return Err(Error::StartsPrograms(None));
    }
    load_table(patterns, &source.name, &table, &source.changes)
}

/// Reads the table that these changes have made of a file, and returns its text too.
pub fn load_table(
    patterns: &Catalogue,
    name: &str,
    table: &Table,
    changes: &[impl ToString],
) -> Result<(Box<dyn AnyScenario>, String)> {
    let text = toml::to_string(table).expect("what was read can be written");
    match faultlab_scenario::load(patterns, name, &text) {
        Ok(scenario) => Ok((scenario, text)),
        Err(error) => {
            let problem = error.problems().next().cloned().unwrap_or(Problem::new(0..0, "", None));
            Err(Error::Changed {
                name: name.to_owned(),
                changes: changes.iter().map(ToString::to_string).collect(),
                problem,
            })
        }
    }
}

fn choose_variant(file: Box<dyn AnyScenario>, source: &Source) -> Result<Box<dyn AnyScenario>> {
    let Some(name) = source.variant() else { return Ok(file) };
    file.variant(name).ok_or_else(|| {
        let known = file.variants();
        let help = match nearest(name, known.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None if known.is_empty() => "it has no variants: write them below [variants]".to_owned(),
            None => format!("its variants are: {}", known.join(", ")),
        };
        Error::input(format!("{} has no variant `{name}`", source.name), help)
    })
}
