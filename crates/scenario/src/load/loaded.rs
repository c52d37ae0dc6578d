//! A scenario that was read, and what can be done with it; and every pattern as an [`AnyPattern`].

use crate::catalogue::{AnyPattern, AnyScenario};
use crate::faults::table::FaultTable;
use crate::file::Scenario;
use crate::file::timetable::Timetable;
use crate::file::write::{self, Document};
use crate::pattern::added::Added;
use crate::pattern::class::Class;
use crate::pattern::headline::Headline;
use crate::pattern::profile::ProfileInfo;
use crate::pattern::settings::{self, SettingInfo, SettingTable};
use crate::pattern::study::{Model, Study};
use crate::pattern::{Bug, Counter, Pattern};
use crate::plans::order::Orders;
use crate::plans::{self, blame, explicit};
use crate::reading::diagnostic::{Problem, ScenarioError};
use crate::running::blueprint::Blueprint;
use crate::running::checking::{self, CheckError, CheckReport};
use crate::running::configured::{self, AnyConfigured};
use crate::running::cutoff::Cutoff;
use crate::running::run::{self, RunOptions, RunReport};
use crate::running::story::{self, Story};
use crate::running::weak::{self, WeakSetting};
use crate::schema;
use crate::validate;
use faultlab_check::exhaustive::{Options, Progress};
use faultlab_check::{Kind, Property, Remark, Verdict, properties_of};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::Span;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::trace::{NodeInfo, RecordId};
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use std::any::Any;
use std::sync::{Arc, OnceLock};
use toml::{Table, Value};

/// A scenario that was read and found valid.
#[derive(Clone)]
pub(super) struct Loaded {
    file: Scenario,
    settings: Arc<dyn AnyConfigured>,
    variants: Vec<Variant>,
    /// What the file says, once plans are drawn: all of them need it.
    said: OnceLock<Document>,
    /// What is to blame under its own seed. The summary and each card need it, and it takes replays.
    blamed: OnceLock<Vec<WeakSetting>>,
}

/// The same scenario with a few settings changed.
#[derive(Clone)]
struct Variant {
    name: String,
    file: Scenario,
    settings: Arc<dyn AnyConfigured>,
}

impl Loaded {
    pub(super) fn of(file: Scenario, settings: Arc<dyn AnyConfigured>) -> Self {
        Self { file, settings, variants: Vec::new(), said: OnceLock::new(), blamed: OnceLock::new() }
    }

    /// Adds a remark for each setting that is to blame for a violation, unless the report has them.
    fn name_settings(&self, report: &mut RunReport) {
        const ABOUT: &str = "Setting";
        if report.stats.remarks().iter().any(|remark| remark.about == ABOUT) {
            return;
        }
        let find = || blame::settings(&self.file, &self.settings, report);
        let blamed = if report.seed == self.file.seed { self.blamed.get_or_init(find).clone() } else { find() };
        for weak in blamed {
            report.stats.add_remark(Remark::new(ABOUT, weak.sentences(&weak.gives_up.join(", "))));
        }
    }

    /// A file of this pattern with these settings, as a document.
    fn write(&self, file: &Scenario) -> Document {
        write::document(file, &self.settings.about().usual, self.settings.tables())
    }

    /// The file with every setting that it says. A document leaves out those that have their default value, but a reader who writes
    /// `nodes = 3` means three nodes. Only the keys of these count.
    fn said(&self) -> Document {
        let mut said = self.document();
        for (table, key) in self.file.written.iter() {
            if let Value::Table(table) = said.0.entry(table).or_insert_with(|| Table::new().into()) {
                table.entry(key).or_insert(true.into());
            }
        }
        said
    }

    /// Adds a variant. One without a title of its own has that of the file and its name.
    pub(super) fn add(&mut self, name: String, mut file: Scenario, settings: Arc<dyn AnyConfigured>) {
        if file.title == self.file.title {
            file.title = format!("{}: {name}", file.title);
        }
        file.story = file.story.and_then(|story| story.of_variant(&name));
        self.variants.push(Variant { name, file, settings });
    }

    /// What is wrong with the cure of its story, once it has all its variants.
    pub(super) fn wrong_cure(&self, locate: validate::Locate<'_>) -> Option<Problem> {
        let variants = Vec::from_iter(self.variants.iter().map(|variant| (&*variant.name, &variant.file)));
        validate::story::cure(&self.file, &variants, locate)
    }
}

impl AnyScenario for Loaded {
    fn title(&self) -> &str {
        &self.file.title
    }

    fn about(&self) -> &str {
        &self.file.about
    }

    fn story_in(&self, report: &RunReport) -> Option<Story> {
        story::of(self.file.story.as_ref().filter(|_| report.seed == self.file.seed)?, report)
    }

    fn pattern(&self) -> &'static str {
        self.settings.about().name
    }

    fn seed(&self) -> u64 {
        self.file.seed
    }

    fn duration(&self) -> Span {
        self.file.duration
    }

    fn violates(&self) -> &[String] {
        &self.file.expect.violates
    }

    fn faults(&self) -> Vec<&'static str> {
        let kinds: OrderedSet<_> = self.file.fault.iter().flat_map(FaultTable::kinds).map(|kind| kind.name).collect();
        kinds.into_iter().collect()
    }

    fn with_cancellation(&self, cancellation: Option<&Cancellation>) -> Box<dyn AnyScenario> {
        let mut copy = self.clone();
        copy.file.cancellation = cancellation.cloned();
        Box::new(copy)
    }

    fn run(&self, options: &RunOptions) -> RunReport {
        let mut report = run::run(&self.file, &*self.settings, options, options.trace);
        // Sweeps keep no trace, and have no time for replays. Programs are never replayed.
        if options.trace || report.verdict == Verdict::Fail && self.settings.about().runs_programs {
            self.name_settings(&mut report);
        }
        report
    }

    fn run_with_graph(&self, options: &RunOptions) -> RunReport {
        run::run(&self.file, &*self.settings, options, true)
    }

    fn run_outline(&self, gauges: bool) -> RunReport {
        run::outline(&self.file, &*self.settings, gauges)
    }

    fn run_until(&self, seed: u64, cutoff: Cutoff) -> RunReport {
        run::until(&self.file, &*self.settings, seed, cutoff)
    }

    fn check_causes(&self, report: &mut RunReport) {
        run::check_causes(&self.file, &*self.settings, report);
        self.name_settings(report);
    }

    fn with_timetable(&self, timetable: Timetable) -> Option<Box<dyn AnyScenario>> {
        let mut file = self.file.clone();
        file.duration = timetable.duration;
        file.fault = timetable.faults;
        file.operation = timetable.operations;
        if !validate::problems(&file, &*self.settings, &|_| 0..0).is_empty() {
            return None;
        }
        Some(Box::new(Self::of(file, self.settings.clone())))
    }

    fn check(&self, options: &Options, watch: &mut dyn FnMut(&Progress) -> bool) -> Result<CheckReport, CheckError> {
        checking::check(&self.file, &*self.settings, options, watch)
    }

    fn has_check_table(&self) -> bool {
        self.file.check.is_some()
    }

    fn weak_settings(&self) -> Vec<WeakSetting> {
        weak::settings(&self.file, &*self.settings).into_iter().map(|(weak, _)| weak).collect()
    }

    fn blamed_settings(&self, property: &str) -> Vec<WeakSetting> {
        let must_happen = |claim: &Property| claim.name == property && claim.kind == Kind::Sometimes;
        if !self.weak_settings().iter().any(|weak| weak.explains(property))
            && !self.settings.properties().iter().any(must_happen)
            && property != faultlab_check::PROGRESS.name
        {
            return Vec::new();
        }
        let blamed = self.blamed.get_or_init(|| {
            let report = run::run(&self.file, &*self.settings, &RunOptions::default(), false);
            blame::settings(&self.file, &self.settings, &report)
        });
        blamed.iter().filter(|weak| weak.explains(property)).cloned().collect()
    }

    fn states(&self, options: &RunOptions, window: Interval, last: RecordId) -> States {
        run::states(&self.file, &*self.settings, options, window, last)
    }

    fn nodes(&self) -> Vec<(String, bool)> {
        self.settings.nodes().into_iter().map(|info| (info.name, info.client)).collect()
    }

    fn placement(&self) -> Vec<NodeInfo> {
        self.settings.nodes()
    }

    fn explicit(&self, targets: &[Vec<Vec<String>>]) -> Document {
        self.write(&explicit::explicit(&self.file, &*self.settings, targets))
    }

    fn document(&self) -> Document {
        self.write(&self.file)
    }

    fn settings_document(&self) -> Document {
        let [config, workload] = self.settings.whole_tables();
        let clocks: Vec<Table> = self.file.clock.iter().map(write::as_table).collect();
        Document(Table::from_iter([
            ("config".into(), config.into()),
            ("workload".into(), workload.into()),
            ("network".into(), write::as_table(&self.file.network).into()),
            ("disk".into(), write::as_table(&self.file.disk).into()),
            ("clock".into(), clocks.into()),
        ]))
    }

    fn variants(&self) -> Vec<&str> {
        self.variants.iter().map(|variant| variant.name.as_str()).collect()
    }

    fn variant(&self, name: &str) -> Option<Box<dyn AnyScenario>> {
        let variant = self.variants.iter().find(|variant| variant.name == name)?;
        let file = Scenario { cancellation: self.file.cancellation.clone(), ..variant.file.clone() };
        Some(Box::new(Self::of(file, variant.settings.clone())))
    }

    fn world(&self, seed: u64) -> Option<Box<dyn Any>> {
        let run = Blueprint::of(&self.file, &self.settings.about(), self.settings.nodes(), seed);
        Some(self.settings.any_world(&run))
    }

    fn draw(&self, class: Class, orders: Orders, seed: u64) -> Box<dyn AnyScenario> {
        let said = self.said.get_or_init(|| self.said());
        let (file, settings) = plans::draw(&self.file, &self.settings, &said.0, class, orders, seed);
        Box::new(Self::of(file, settings))
    }
}

impl<T: Pattern> AnyPattern for T {
    fn name(&self) -> &'static str {
        T::NAME
    }

    fn summary(&self) -> &'static str {
        T::SUMMARY
    }

    fn essay(&self) -> &'static str {
        T::ESSAY
    }

    fn roles(&self) -> &'static [&'static str] {
        T::ROLES
    }

    fn kinds(&self) -> Vec<&'static str> {
        T::Protocol::kinds()
    }

    fn claims(&self) -> Vec<Property> {
        let monitors = T::monitors(&T::Config::default(), &T::Load::default());
        properties_of(&monitors)
    }

    fn drawn_claims(&self) -> Vec<Property> {
        let load = T::Load::default();
        let mut claims = Vec::new();
        for seed in 0..32 {
            let mut config = T::Config::default();
            T::vary(&mut config, Class::Swarm, &mut Stream::new(seed, Domain::Plan, 0));
            if T::problems(&config, &load).is_empty() {
                claims.extend(properties_of(&T::monitors(&config, &load)));
            }
        }
        claims
    }

    fn former_properties(&self) -> &'static [(&'static str, &'static str)] {
        T::FORMER_PROPERTIES
    }

    fn self_checks(&self) -> &'static [&'static str] {
        T::SELF_CHECKS
    }

    fn headlines(&self) -> &'static [Headline] {
        T::HEADLINES
    }

    fn mix(&self) -> &'static [(Class, u32)] {
        T::MIX
    }

    fn profiles(&self) -> Vec<ProfileInfo> {
        T::profiles()
    }

    fn bugs(&self) -> &'static [Bug] {
        T::bugs()
    }

    fn studies(&self) -> &'static [Study] {
        T::studies()
    }

    fn models(&self) -> &'static [Model] {
        T::models()
    }

    fn counters(&self) -> &'static [Counter] {
        T::counters()
    }

    fn gauges(&self) -> Vec<(&'static str, &'static str)> {
        T::gauges().iter().map(|gauge| (gauge.name, gauge.about)).collect()
    }

    fn config_settings(&self) -> Vec<SettingInfo> {
        settings::settings_of::<T::Config>()
    }

    fn load_settings(&self) -> Vec<SettingInfo> {
        settings::settings_of::<T::Load>()
    }

    fn tables(&self) -> Vec<SettingTable> {
        settings::tables_of::<T::Config, T::Load>()
    }

    fn schema(&self) -> schemars::Schema {
        schema::of_pattern::<T>()
    }

    fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        self.load_with(name, text, &Added::default())
    }

    fn load_with(&self, name: &str, text: &str, added: &Added) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        fits::<T::Protocol>(added, T::NAME, name, text)?;
        let settings: configured::ReadSettings<'_> =
            &|file, findings, most| configured::read::<T>(file, findings, most, added);
        Ok(Box::new(super::read(name, text, settings, &|| schema::of_pattern::<T>())?))
    }
}

/// What a test adds must be written for the pattern's protocol.
pub(super) fn fits<P: Protocol>(added: &Added, pattern: &str, name: &str, text: &str) -> Result<(), ScenarioError> {
    let Some(other) = added.misfit::<P>() else { return Ok(()) };
    let own = std::any::type_name::<P>();
    let message = format!("the test adds something for the protocol {other}, but `{pattern}` has the protocol {own}");
    let help = format!("write it for World<{own}>");
    Err(ScenarioError::new(name, text, vec![Problem::new(0..0, message, help)]))
}
