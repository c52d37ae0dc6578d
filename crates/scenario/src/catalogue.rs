//! Patterns and scenarios whose types are hidden, as commands, sweeps and tests use them.
//!
//! `load` turns every [`Pattern`](super::Pattern) into an [`AnyPattern`]. Types are erased once a run this way, not once a message.

use super::file::timetable::Timetable;
use super::file::write::Document;
use super::pattern::added::Added;
use super::pattern::class::Class;
use super::pattern::headline::Headline;
use super::pattern::profile::ProfileInfo;
use super::pattern::settings::{SettingInfo, SettingTable};
use super::pattern::study::{Model, Study};
use super::pattern::{Bug, Counter};
use super::plans::order::Orders;
use super::reading::diagnostic::{Problem, ScenarioError};
use super::running::checking::{CheckError, CheckReport};
use super::running::cutoff::Cutoff;
use super::running::run::{RunOptions, RunReport};
use super::running::story::Story;
use super::running::weak::WeakSetting;
use faultlab_check::Property;
use faultlab_check::exhaustive::{Options, Progress};
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::trace::{NodeInfo, RecordId};
use faultlab_core::engine::{Span, Time};
use faultlab_report::failure::Failure;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use std::any::Any;

/// Methods without arguments that another value answers.
#[macro_export]
macro_rules! forward {
    (|$this:pat_param| $to:expr; $($method:ident: $result:ty),*) => {
        $(fn $method(&self) -> $result {
            let $this = self;
            $to.$method()
        })*
    };
}

/// A pattern whose types are hidden.
pub trait AnyPattern: Sync {
    /// [`Pattern::NAME`](super::Pattern::NAME).
    fn name(&self) -> &'static str;
    /// [`Pattern::SUMMARY`](super::Pattern::SUMMARY).
    fn summary(&self) -> &'static str;
    /// [`Pattern::ESSAY`](super::Pattern::ESSAY).
    fn essay(&self) -> &'static str;
    /// [`Pattern::ROLES`](super::Pattern::ROLES).
    fn roles(&self) -> &'static [&'static str];
    /// The kinds of messages that faults can select; none if the protocol does not list them.
    fn kinds(&self) -> Vec<&'static str> {
        Vec::new()
    }
    /// The properties that its runs are judged by under default settings.
    fn claims(&self) -> Vec<Property>;
    /// The same under some of the settings that sweeps draw, with repetitions.
    fn drawn_claims(&self) -> Vec<Property> {
        Vec::new()
    }
    /// [`Pattern::FORMER_PROPERTIES`](super::Pattern::FORMER_PROPERTIES).
    fn former_properties(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
    /// [`Pattern::SELF_CHECKS`](super::Pattern::SELF_CHECKS).
    fn self_checks(&self) -> &'static [&'static str] {
        &[]
    }
    /// [`Pattern::HEADLINES`](super::Pattern::HEADLINES).
    fn headlines(&self) -> &'static [Headline] {
        &[]
    }
    /// [`Pattern::MIX`](super::Pattern::MIX).
    fn mix(&self) -> &'static [(Class, u32)] {
        &[]
    }
    /// [`Pattern::profiles`](super::Pattern::profiles).
    fn profiles(&self) -> Vec<ProfileInfo> {
        Vec::new()
    }
    /// [`Pattern::bugs`](super::Pattern::bugs).
    fn bugs(&self) -> &'static [Bug];
    /// [`Pattern::studies`](super::Pattern::studies).
    fn studies(&self) -> &'static [Study];
    /// [`Pattern::models`](super::Pattern::models).
    fn models(&self) -> &'static [Model] {
        &[]
    }
    /// [`Pattern::counters`](super::Pattern::counters).
    fn counters(&self) -> &'static [Counter];
    /// The name of each of [`Pattern::gauges`](super::Pattern::gauges), and what it shows.
    fn gauges(&self) -> Vec<(&'static str, &'static str)>;
    /// The settings of `[config]`, with their defaults.
    fn config_settings(&self) -> Vec<SettingInfo>;
    /// The settings of `[workload]`, with their defaults.
    fn load_settings(&self) -> Vec<SettingInfo>;
    /// The tables within both, with their settings.
    fn tables(&self) -> Vec<SettingTable> {
        Vec::new()
    }
    /// The JSON Schema of this pattern's scenario files.
    fn schema(&self) -> schemars::Schema;
    /// Reads a scenario of this pattern; `name` is the file's, for messages.
    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError>;
    /// Whether two violations of a property, by their texts, are of one kind. Shrinking keeps the kind.
    fn is_same_failure(&self, _property: &str, _one: &str, _other: &str) -> bool {
        true
    }
    /// What lets a shrinker do with few runs, if each of them starts programs.
    fn dear_runs(&self) -> Option<&dyn DearRuns> {
        None
    }
    /// Reads a scenario, with what a test adds to each run.
    fn load_with(&self, name: &str, text: &str, added: &Added) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        if added.is_empty() {
            return self.load(name, text);
        }
        let message = format!("nothing can be added to runs of `{}`: it is no `Pattern` and no `System`", self.name());
        Err(ScenarioError::new(name, text, vec![Problem::new(0..0, message, None)]))
    }
}

/// A list that holds references to the entries of other lists does not compile their patterns once more.
impl AnyPattern for &dyn AnyPattern {
    crate::forward! { |pattern| **pattern;
        name: &'static str, summary: &'static str, essay: &'static str, roles: &'static [&'static str], kinds: Vec<&'static str>,
        claims: Vec<Property>, bugs: &'static [Bug], studies: &'static [Study], models: &'static [Model], counters: &'static [Counter],
        gauges: Vec<(&'static str, &'static str)>, config_settings: Vec<SettingInfo>, load_settings: Vec<SettingInfo>,
        tables: Vec<SettingTable>, profiles: Vec<ProfileInfo>, drawn_claims: Vec<Property>,
        schema: schemars::Schema, former_properties: &'static [(&'static str, &'static str)],
        self_checks: &'static [&'static str], headlines: &'static [Headline], mix: &'static [(Class, u32)]
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        (**self).load(name, text)
    }

    fn load_with(&self, name: &str, text: &str, added: &Added) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        (**self).load_with(name, text, added)
    }
}

/// A scenario whose types are hidden.
pub trait AnyScenario: Send + Sync {
    /// Its title.
    fn title(&self) -> &str;
    /// What to look for.
    fn about(&self) -> &str;
    /// Its pattern.
    fn pattern(&self) -> &'static str;
    /// Its seed.
    fn seed(&self) -> u64;
    /// Its simulated time.
    fn duration(&self) -> Span;
    /// The properties that it demonstrates to break.
    fn violates(&self) -> &[String];
    /// The names of its nodes, and whether each is a client.
    fn nodes(&self) -> Vec<(String, bool)>;
    /// Its nodes, in the zones and on the machines where the pattern has put them.
    fn placement(&self) -> Vec<NodeInfo> {
        Vec::new()
    }
    /// The same run as a document without a nemesis: every fault once, at its moment, and with the names of its targets
    /// as far as [`RunReport::struck`] has them.
    fn explicit(&self, targets: &[Vec<Vec<String>>]) -> Document;
    /// The kinds of its faults, each once.
    fn faults(&self) -> Vec<&'static str>;
    /// The same scenario with this token in the limits of its runs, and of the runs of its plans and variants. It keeps what it has
    /// learnt from runs so far.
    fn with_cancellation(&self, cancellation: Option<&Cancellation>) -> Box<dyn AnyScenario>;
    /// Runs it.
    fn run(&self, options: &RunOptions) -> RunReport;
    /// Runs it, and measures its [call graph](RunReport::graph) even without a trace.
    fn run_with_graph(&self, options: &RunOptions) -> RunReport {
        self.run(options)
    }
    /// Runs it for charts over time. The report has the history, and the gauges if they are asked for. Its trace need only have faults,
    /// crashes, roles, notes and operations, and its failures need not be explained.
    fn run_outline(&self, _gauges: bool) -> RunReport {
        self.run(&RunOptions { seed: None, trace: true })
    }
    /// Checks the causes in the call graph of one of its runs, by runs without some of its faults, and names the settings that are to
    /// blame.
    fn check_causes(&self, _report: &mut RunReport) {}
    /// Runs it under a seed and without a trace. The run need not go beyond the cutoff.
    fn run_until(&self, seed: u64, _cutoff: Cutoff) -> RunReport {
        self.run(&RunOptions { seed: Some(seed), trace: false })
    }
    /// The same scenario with another timetable, made without text. `None` if that is not valid, or if this kind of scenario can only be
    /// read from text.
    fn with_timetable(&self, _timetable: Timetable) -> Option<Box<dyn AnyScenario>> {
        None
    }
    /// The pattern that reads the candidates when it is shrunk, if that is stricter than its own.
    fn shrinking_pattern(&self) -> Option<Box<dyn AnyPattern + '_>> {
        None
    }
    /// Tries every order of events within the bounds of its `[check]` table. The search goes on while `watch` returns true.
    ///
    /// # Errors
    /// If the bounds or the options do not fit the nodes.
    fn check(&self, options: &Options, watch: &mut dyn FnMut(&Progress) -> bool) -> Result<CheckReport, CheckError> {
        let _ = (options, watch);
        Err(CheckError::new(format!("the nodes of `{}` cannot be copied", self.pattern()), "sweep it instead"))
    }
    /// Whether its file sets the bounds of a check.
    fn has_check_table(&self) -> bool {
        false
    }
    /// Its settings that give up some of its properties, so that these can break without a bug.
    fn weak_settings(&self) -> Vec<WeakSetting> {
        Vec::new()
    }
    /// Those of them that have violated a property under its own seed, as that run and its replays without them show.
    fn blamed_settings(&self, _property: &str) -> Vec<WeakSetting> {
        Vec::new()
    }
    /// The card of a failure under its own seed, with the [settings that are to blame](Self::blamed_settings).
    fn card(&self, failure: &Failure, replay: &str) -> String {
        self.card_with(failure, Vec::new(), replay)
    }
    /// The same with more facts, each with its label.
    fn card_with(&self, failure: &Failure, mut facts: Vec<(&'static str, String)>, replay: &str) -> String {
        let weak = self.blamed_settings(failure.property).into_iter();
        facts.extend(weak.map(|weak| ("Setting", weak.sentences("this property"))));
        failure.card_with(&facts, replay)
    }
    /// Runs it once more and looks at the states of its nodes within a window of time, no longer than up to a record.
    fn states(&self, options: &RunOptions, window: Interval, last: RecordId) -> States;
    /// What would stand in its file, without what goes without saying.
    fn document(&self) -> Document;
    /// At least its `[config]`, `[workload]`, `[network]`, `[disk]` and clocks, to compare with those of a plan. Writing the faults of a
    /// plan would take a tenth as long as its run.
    fn settings_document(&self) -> Document {
        self.document()
    }
    /// Its `[story]` in a run with a trace. The captions are about the scenario's own seed, so other runs have none.
    fn story_in(&self, _report: &RunReport) -> Option<Story> {
        None
    }
    /// The names of the variants in its file, in their order.
    fn variants(&self) -> Vec<&str> {
        Vec::new()
    }
    /// One of its variants: a scenario of its own.
    fn variant(&self, _name: &str) -> Option<Box<dyn AnyScenario>> {
        None
    }
    /// The [`World`](faultlab_core::sim::World) of this scenario under a seed, at its beginning; its protocol is that of the pattern.
    fn world(&self, _seed: u64) -> Option<Box<dyn Any>> {
        None
    }
    /// The scenario as its own type, for a pattern whose scenarios can do more than this trait says.
    fn as_any(&self) -> Option<&dyn Any> {
        None
    }
    /// If its seeds are the numbers of plans that have faults in every class: how many of them a sweep must run at least.
    fn numbered_plans(&self) -> Option<u64> {
        None
    }
    /// The plan that a seed leads to: a scenario of its own. Of which order its messages come, if the file does not say it, is drawn
    /// from `orders`.
    fn draw(&self, class: Class, orders: Orders, seed: u64) -> Box<dyn AnyScenario>;
}

/// The patterns that scenarios can name.
pub type Catalogue = [&'static dyn AnyPattern];

/// Patterns about one subject.
///
/// The simulator is compiled for a pattern in the crate that first names it as an [`AnyPattern`]. So each crate of patterns has its own
/// group, and the crates compile side by side.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct Group {
    /// Its name, which is that of its folder.
    pub name: &'static str,
    /// Its subject, in a few words.
    pub about: &'static str,
    /// Its patterns, the simplest first.
    pub patterns: &'static Catalogue,
}

impl Group {
    /// A group of these patterns.
    pub const fn new(name: &'static str, about: &'static str, patterns: &'static Catalogue) -> Self {
        Self { name, about, patterns }
    }
}

/// The timetable of a pattern whose runs cost a thousand times as much as those of a model.
pub trait DearRuns {
    /// For a property that is judged at the end: when its violation had become certain, if that is known.
    fn witnessed(&self, report: &RunReport, property: &str) -> Option<Time>;
    /// When the clients stop. The rest of the run is for recovery and the last checks.
    fn until(&self, document: &Document) -> Span;
    /// Writes that moment into the document.
    fn set_until(&self, document: &mut Document, until: Span);
}
