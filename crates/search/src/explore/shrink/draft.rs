//! A scenario as a search holds it: cheap to copy, to cut and to compare.
//!
//! Drafts share their settings, faults and operations, and each of these is read once. So a cut needs neither text nor a parser.

use super::trials::Trial;
use super::{Size, count_settings};
use faultlab_core::engine::Span;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_scenario::{AnyPattern, AnyScenario, Document, FaultTable, OperationTable, Timetable, made};
use std::hash::Hash;
use std::ops::Range;
use std::sync::{Arc, OnceLock};
use toml::{Table, Value};

/// A scenario that may or may not be valid.
#[derive(Clone)]
pub(super) struct Draft {
    seed: u64,
    duration: Span,
    settings: Arc<Settings>,
    faults: Vec<Arc<Entry>>,
    operations: Vec<Arc<Entry>>,
    /// Drafts that differ only in their seeds share it.
    scenario: Arc<Loaded>,
}

/// A scenario that is read when it is first needed; `None` if it is not valid.
type Loaded = OnceLock<Option<Box<dyn AnyScenario>>>;

/// The lists of a scenario that can be long.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum List {
    Faults,
    Operations,
}

/// A document without faults and operations. Its seed is that of the first draft that had it.
struct Settings {
    document: Document,
    digest: u128,
    scenario: Loaded,
}

/// A fault or an operation.
pub(super) struct Entry {
    pub(super) table: Table,
    pub(super) at: Span,
    digest: u128,
    fault: Option<FaultTable>,
    operation: Option<OperationTable>,
}

impl List {
    const ALL: [Self; 2] = [Self::Faults, Self::Operations];

    fn key(self) -> &'static str {
        match self {
            Self::Faults => "fault",
            Self::Operations => "operation",
        }
    }
}

impl Entry {
    pub(super) fn new(list: List, table: Table) -> Arc<Self> {
        Arc::new(Self {
            at: span(table.get("at")).unwrap_or(Span::ZERO),
            digest: digest(table.iter()),
            fault: (list == List::Faults).then(|| made(&table)).flatten(),
            operation: (list == List::Operations).then(|| made(&table)).flatten(),
            table,
        })
    }
}

impl Draft {
    pub(super) fn new(document: Document) -> Self {
        Self::sharing(document, None)
    }

    /// The draft of a document. What `known` has too is not read again.
    fn sharing(mut document: Document, known: Option<&Self>) -> Self {
        let [faults, operations] = List::ALL.map(|list| {
            let known = known.map_or(&[][..], |known| known.list(list));
            let known: OrderedMap<u128, &Arc<Entry>> = known.iter().map(|entry| (entry.digest, entry)).collect();
            let entry = |value| match value {
                Value::Table(table) => Some(match known.get(&digest(table.iter())) {
                    Some(entry) => Arc::clone(entry),
                    None => Entry::new(list, table),
                }),
                _ => None,
            };
            match document.0.get_mut(list.key()) {
                Some(Value::Array(values)) => std::mem::take(values).into_iter().filter_map(entry).collect(),
                _ => Vec::new(),
            }
        });
        // Unlike `remove`, this keeps the order of the other sections.
        document.0.retain(|key, _| List::ALL.iter().all(|list| list.key() != key));
        let seed = document.0.get("seed").and_then(Value::as_integer).map_or(1, i64::unsigned_abs);
        let duration = span(document.0.get("duration")).unwrap_or(Span::ZERO);
        let digest = digest(document.0.iter().filter(|(key, _)| !["seed", "duration"].contains(&key.as_str())));
        let settings = match known.filter(|known| known.settings.digest == digest && known.duration == duration) {
            Some(known) => known.settings.clone(),
            None => Arc::new(Settings { document, digest, scenario: OnceLock::new() }),
        };
        Self { seed, duration, settings, faults, operations, scenario: Arc::default() }
    }

    /// What would stand in its file.
    pub(super) fn document(&self) -> Document {
        let mut document = self.settings.document.clone();
        document.0.insert("seed".into(), Value::Integer(self.seed as i64));
        for list in List::ALL.into_iter().filter(|list| !self.list(*list).is_empty()) {
            let tables = self.list(list).iter().map(|entry| Value::Table(entry.table.clone()));
            document.0.insert(list.key().into(), Value::Array(tables.collect()));
        }
        document
    }

    pub(super) fn seed(&self) -> u64 {
        self.seed
    }

    pub(super) fn duration(&self) -> Span {
        self.duration
    }

    /// Its sections, without faults and operations.
    pub(super) fn settings(&self) -> &Table {
        &self.settings.document.0
    }

    pub(super) fn list(&self, list: List) -> &[Arc<Entry>] {
        match list {
            List::Faults => &self.faults,
            List::Operations => &self.operations,
        }
    }

    pub(super) fn size(&self) -> Size {
        let operations = Some(self.operations.len()).filter(|count| *count > 0);
        Size { faults: self.faults.len(), operations, settings: count_settings(self.settings()) }
    }

    /// Equal drafts have equal digests.
    pub(super) fn digest(&self) -> u128 {
        let mut digest = Digest::default();
        (self.seed, self.duration.as_nanos(), self.settings.digest, self.faults.len()).hash(&mut digest);
        self.faults.iter().chain(&self.operations).for_each(|entry| entry.digest.hash(&mut digest));
        digest.value()
    }

    /// The draft as a scenario, if it is valid. Its seed may be another one, so a run must say the seed.
    pub(super) fn scenario(&self, trial: &Trial) -> Option<&dyn AnyScenario> {
        let make = || {
            let scenario = self.assemble(trial.pattern).or_else(|| load(trial.pattern, &self.document()))?;
            Some(if trial.cancellation.is_some() { scenario.with_cancellation(trial.cancellation) } else { scenario })
        };
        self.scenario.get_or_init(make).as_deref()
    }

    /// The scenario from values. That is not possible for every pattern.
    fn assemble(&self, pattern: &dyn AnyPattern) -> Option<Box<dyn AnyScenario>> {
        let settings = self.settings.scenario.get_or_init(|| load(pattern, &self.settings.document)).as_ref()?;
        settings.with_timetable(Timetable {
            duration: self.duration,
            faults: self.faults.iter().map(|entry| entry.fault.clone()).collect::<Option<_>>()?,
            operations: self.operations.iter().map(|entry| entry.operation.clone()).collect::<Option<_>>()?,
        })
    }

    /// The same with any change to its document. The methods below are cheaper.
    pub(super) fn edited(&self, change: impl FnOnce(&mut Document)) -> Self {
        let mut document = self.document();
        change(&mut document);
        Self::sharing(document, Some(self))
    }

    /// The same under a later seed. No file can say one above `i64::MAX`.
    pub(super) fn reseeded(&self, step: u64) -> Self {
        Self { seed: self.seed.wrapping_add(step) & i64::MAX as u64, ..self.clone() }
    }

    /// The same with other entries. One operation always stays: without any the workload would ask its own again.
    pub(super) fn with(&self, list: List, entries: impl Iterator<Item = Arc<Entry>>) -> Self {
        let mut draft = Self { scenario: Arc::default(), ..self.clone() };
        let entries: Vec<_> = entries.collect();
        match list {
            List::Faults => draft.faults = entries,
            List::Operations if entries.is_empty() => draft.operations.truncate(1),
            List::Operations => draft.operations = entries,
        }
        draft
    }

    /// The same with only the entries that `keep` wants, by their places.
    pub(super) fn keeping(&self, list: List, keep: impl Fn(usize, &Entry) -> bool) -> Self {
        let kept = self.list(list).iter().enumerate().filter(|(place, entry)| keep(*place, entry));
        self.with(list, kept.map(|(_, entry)| entry.clone()))
    }

    /// The same without a piece of a list.
    pub(super) fn without(&self, list: List, piece: &Range<usize>) -> Self {
        self.keeping(list, |place, _| !piece.contains(&place))
    }

    /// The same with another duration, and without what would begin later.
    pub(super) fn ending_at(&self, end: Span) -> Self {
        self.before(end).lasting(end)
    }

    /// The settings are read again with the new duration. If the pattern refuses it, no run is spent on the draft.
    fn lasting(&self, duration: Span) -> Self {
        let mut document = self.settings.document.clone();
        document.0.insert("duration".into(), Value::String(duration.to_string()));
        let settings = Arc::new(Settings { document, digest: self.settings.digest, scenario: OnceLock::new() });
        Self { duration, settings, scenario: Arc::default(), ..self.clone() }
    }

    /// The same without what begins at `end` or later.
    pub(super) fn before(&self, end: Span) -> Self {
        let is_early = |_, entry: &Entry| entry.at < end;
        self.keeping(List::Faults, is_early).keeping(List::Operations, is_early)
    }

    /// The same without a stretch of time: what follows it comes sooner. A fault that outlasts it keeps what is left of it.
    pub(super) fn skipping(&self, gap: Range<Span>) -> Self {
        let sooner = |time: Span| {
            let skipped = time.clamp(gap.start, gap.end).as_nanos() - gap.start.as_nanos();
            Span::from_nanos(time.as_nanos() - skipped)
        };
        let mut draft = self.lasting(sooner(self.duration));
        for list in List::ALL {
            let moved = |entry: &Arc<Entry>| {
                let mut table = entry.table.clone();
                let at = sooner(entry.at);
                table.insert("at".into(), Value::String(at.to_string()));
                if let Some(lasts) = span(table.get("for")) {
                    let lasts = sooner(entry.at + lasts).as_nanos() - at.as_nanos();
                    if lasts == 0 {
                        return None;
                    }
                    table.insert("for".into(), Value::String(Span::from_nanos(lasts).to_string()));
                } else if list == List::Operations && gap.contains(&entry.at) {
                    return None;
                }
                Some(if table == entry.table { entry.clone() } else { Entry::new(list, table) })
            };
            draft = draft.with(list, self.list(list).iter().filter_map(moved));
        }
        draft
    }
}

/// Reads a document as its file would be read.
pub(super) fn load(pattern: &dyn AnyPattern, document: &Document) -> Option<Box<dyn AnyScenario>> {
    pattern.load("candidate", &document.text(&[])).ok()
}

/// A length of time as a file says it.
pub(super) fn span(value: Option<&Value>) -> Option<Span> {
    value?.as_str()?.parse().ok()
}

/// The digest of a table. The order of its keys does not count.
fn digest<'t>(table: impl Iterator<Item = (&'t String, &'t Value)>) -> u128 {
    table.map(|(key, value)| Digest::of(&(key, digest_of(value)))).fold(0, u128::wrapping_add)
}

fn digest_of(value: &Value) -> u128 {
    match value {
        Value::Table(table) => digest(table.iter()),
        Value::Array(items) => Digest::of(&items.iter().map(digest_of).collect::<Vec<_>>()),
        Value::String(text) => Digest::of(&(true, text)),
        other => Digest::of(&(false, other.to_string())),
    }
}
