//! What a pattern must offer to be run by scenario files.
//!
//! [`Pattern`] is typed: it names its protocol, its settings and its load. What does not depend on these types is in `about`.

pub(super) mod about;
pub(super) mod added;
pub(super) mod class;
pub(super) mod gauge;
pub(super) mod headline;
pub(crate) mod narrator;
pub(super) mod notation;
pub(crate) mod observer;
pub(super) mod pace;
pub(super) mod premises;
pub(super) mod profile;
pub(super) mod purpose;
pub(super) mod settings;
pub mod study;
pub(super) mod system;
pub(super) mod tradeoff;

use crate::file;
use crate::tables::latency::Latency;
use crate::tables::measure::Measure;
use crate::tables::network::NetworkTable;
use class::Class;
use faultlab_check::Monitor;
use faultlab_core::actor::Protocol;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Span, Text, network};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_report::drawing::Drawing;
use faultlab_report::graph::CallGraph;
use gauge::Gauge;
use headline::Headline;
use observer::Observer;
use premises::Premises;
use profile::ProfileInfo;
use settings::{SettingProblem, Settings};
use study::{Model, Study};
use tradeoff::Tradeoff;

pub use faultlab_core::actor::Counter;

/// A bug that can be planted: one `if` each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Bug {
    /// Its name in `[config] bug = ".."`.
    pub name: &'static str,
    /// What is wrong, and when it does harm.
    pub about: &'static str,
    /// Where it happened in reality, or who warned of it.
    pub history: &'static str,
    /// The property that catches it.
    pub caught_by: &'static str,
    /// The scenario, in the folder of scenarios, in which it does.
    pub scenario: &'static str,
}

/// The conditions under which a pattern keeps its guarantees; what a sweep draws stays within them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tolerance {
    /// The shortest timeout of any node. Messages are delayed by only a part of it, because otherwise nothing but timeouts would happen.
    pub patience: Span,
    /// How wrong clocks may run, either way.
    pub drift: Share,
    /// Whether a crash may keep later writes and lose earlier ones, where neither was durable. A log that is written in order does
    /// not have to put up with that.
    pub any_write_lost: bool,
}

/// A pattern of distributed systems, ready to run.
pub trait Pattern: Sync + Send + 'static {
    /// What its nodes say.
    type Protocol: Protocol;
    /// `[config]`.
    type Config: Settings;
    /// `[workload]`.
    type Load: Settings;

    /// Its name in scenario files.
    const NAME: &'static str;
    /// What it is, in one line.
    const SUMMARY: &'static str = "";
    /// What it is, why it exists, how it fails: Markdown.
    const ESSAY: &'static str = "";
    /// Explains the abbreviations in its messages and states to readers of a failure; empty if they need no explanation.
    const NOTATION: &'static str = "";
    /// Whether `#3` in a violation is the id of a node, which reports then replace by its name. In other texts it may mean anything.
    const WRITES_NODE_IDS: bool = false;
    /// The roles that its servers take.
    const ROLES: &'static [&'static str] = &[];

    /// Whether its nodes do work that takes time, so that a fault can slow it down whatever `[nodes] work` says: by timers that are
    /// [work](Protocol::is_work), or by [`Context::work`](faultlab_core::actor::Context::work).
    const WORKS: bool = false;

    /// Names that properties had in an earlier version, each with the property that covers it now. Files, options and tests may still use
    /// them.
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] = &[];

    /// The properties that check the model itself, and promise its users nothing. No valid settings may break them. Summaries name them
    /// only if they break. Default: every property is a guarantee.
    const SELF_CHECKS: &'static [&'static str] = &[];

    /// The two to five measures that its users ask about, the most important first. A table of variants shows the first three in which its runs differ.
    const HEADLINES: &'static [Headline] = &[];

    /// How long a message travels if the file does not say it. Default: 1 to 10 ms, as between cities.
    fn latency() -> Latency {
        NetworkTable::default().latency
    }

    /// How many messages of one sender may be in flight if the file does not say it.
    const MAX_IN_FLIGHT: u32 = network::MAX_IN_FLIGHT;

    /// How many inputs may wait at a busy or paused node if the file does not say it.
    const INBOX: u32 = file::INBOX;

    /// How many records a trace keeps if the file does not say it.
    const TRACE: usize = file::TRACE;

    /// What is wrong with these settings; called before anything is built from them.
    fn problems(_config: &Self::Config, _load: &Self::Load) -> Vec<SettingProblem> {
        Vec::new()
    }

    /// The same for a pattern whose settings must fit a network on which messages take at least `latency`. It replaces `problems`.
    fn problems_under(config: &Self::Config, load: &Self::Load, _latency: Span) -> Vec<SettingProblem> {
        Self::problems(config, load)
    }

    /// The servers and clients.
    fn cluster(config: &Self::Config, load: &Self::Load) -> Cluster<Self::Protocol>;

    /// What clients are asked, and when.
    fn load(config: &Self::Config, load: &Self::Load) -> (Box<dyn workload::Workload<Self::Protocol>>, workload::Pace);

    /// When clients are no longer asked, if that is before the end of the run.
    fn load_until(_load: &Self::Load) -> Option<Span> {
        None
    }

    /// Reads an operation in the words in which its `Debug` shows it; the error says what was expected. For operations that
    /// derive both `Debug` and `Deserialize` it is [`read_debug(text)`](notation::read_debug). A pattern that cannot has failures
    /// shrunk to a shorter workload, and not to single operations.
    fn read_op(_text: &str) -> Result<<Self::Protocol as Protocol>::Op, String> {
        Err("this pattern reads no operations: its `Pattern::read_op` could return `read_debug(text)`".into())
    }

    /// Whether an operation can be asked for under these settings; the error says why not, as in "there is no a9".
    ///
    /// # Errors
    /// If it names what does not exist, or what these settings leave out.
    fn check_op(_config: &Self::Config, _op: &<Self::Protocol as Protocol>::Op) -> Result<(), String> {
        Ok(())
    }

    /// The roles that the faults of drawn plans target. A server in such a role should matter at that moment.
    const AIMS: &'static [&'static str] = Self::ROLES;

    /// Whether drawn plans also crash and pause its clients. Its properties must then expect operations that end without an answer.
    const CLIENTS_FAIL: bool = false;

    /// Whether drawn plans also set the clocks of its nodes forwards and backwards. It must then measure lengths of time with
    /// [`Context::steady`](faultlab_core::actor::Context::steady) and timers alone.
    const CLOCKS_STEP: bool = false;

    /// The roles in which some drawn plans crash up to three servers that never restart. A role that is listed twice is drawn twice as
    /// often. Its properties must then demand progress only while enough servers run. Default: every server restarts.
    const STAY_DOWN: &'static [&'static str] = &[];

    /// The keys of the timeouts in `[config]` and its tables, and of the periods that must stay in proportion to them. [`vary`](Self::vary)
    /// draws them for the default network. In the plans of a file with a slower one, they grow with its round trip.
    const TIMEOUTS: &'static [&'static str] = &[];

    /// The settings of `[config]` that describe the deployment, such as its size. If a file names a `profile`, only these are drawn.
    const DEPLOYMENT: &'static [&'static str] = &[];

    /// The shares of the classes in its sweeps, in seeds. Choose them by events: a healthy system does more work, so a seed of a gentle
    /// class may cost three of a storm. Default: those of `Mix::default()`.
    const MIX: &'static [(Class, u32)] = &[];

    /// Draws other settings that should serve as well under the faults of this class: in swarms and storms more or fewer servers,
    /// small batches, tight timeouts. What a scenario file says outlives it.
    fn vary(_config: &mut Self::Config, _class: Class, _rng: &mut Stream) {}

    /// Draws another load for these settings: more or fewer clients, and what an operator does meanwhile.
    fn vary_load(_config: &Self::Config, _load: &mut Self::Load, _class: Class, _rng: &mut Stream) {}

    /// What it tolerates under these settings. Default: timeouts of a tenth of a second, clocks of any speed, and writes that are
    /// lost from the end.
    fn tolerance(_config: &Self::Config) -> Tolerance {
        Tolerance { patience: Span::from_millis(100), drift: Share::from_ppm(500_000), any_write_lost: false }
    }

    /// The nodes of the core that have not converged, and what each waits for, as in "waits for a leader"; empty when all
    /// have. Looked at when a scenario asks for settling, besides the operations that are still open.
    fn unsettled(_world: &World<Self::Protocol>, _core: &[NodeId]) -> Vec<(NodeId, String)> {
        Vec::new()
    }

    /// The same for a pattern whose texts are translated.
    fn unsettled_texts(world: &World<Self::Protocol>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        Self::unsettled(world, core).into_iter().map(|(node, text)| (node, text.into())).collect()
    }

    /// The pattern's properties.
    fn monitors(config: &Self::Config, load: &Self::Load) -> Vec<Box<dyn Monitor<Self::Protocol>>>;

    /// Says what a run needs to put each property to the test. One that is switched off, or that had nothing to judge, is not listed as
    /// holding. What the counts of a run do not tell, a monitor says by [`Findings::untested`](faultlab_check::Findings::untested).
    fn premises(_config: &Self::Config, _run: &mut Premises) {}

    /// The settings that give up a property. Reports name them beside a violation that they have caused, and sweeps do not draw them.
    fn tradeoffs(_config: &Self::Config) -> Vec<Tradeoff> {
        Vec::new()
    }

    /// The same for a pattern whose tradeoffs also depend on `[workload]`. Replays do not change that table.
    fn tradeoffs_under(config: &Self::Config, _load: &Self::Load) -> Vec<Tradeoff> {
        Self::tradeoffs(config)
    }

    /// What measures its call graph from the beginning of this world, if its nodes are services that call each other.
    fn graph_observer(
        _config: &Self::Config,
        _load: &Self::Load,
        _world: &World<Self::Protocol>,
    ) -> Option<Box<dyn Observer<Self::Protocol, CallGraph>>> {
        None
    }

    /// What gathers its own picture from the beginning of this world, for the charts and the run explorer. A
    /// [`Narrator`](crate::Narrator) is the shortest way to one.
    fn drawing(
        _config: &Self::Config,
        _load: &Self::Load,
        _world: &World<Self::Protocol>,
    ) -> Option<Box<dyn Observer<Self::Protocol, Drawing>>> {
        None
    }

    /// Numbers of its nodes that are worth watching over a run.
    fn gauges() -> &'static [Gauge<Self::Protocol>] {
        &[]
    }

    /// Whether the values of a gauge are added up over the nodes that have the same name and another number, such as `shop-1` and
    /// `shop-2`. That makes sense for the length of a queue, and not for a term.
    fn is_summed(_gauge: &str) -> bool {
        false
    }

    /// For each of its profiles: where the values come from, and what differs from the real product.
    fn profiles() -> Vec<ProfileInfo> {
        Vec::new()
    }

    /// The bugs that can be planted.
    fn bugs() -> &'static [Bug] {
        &[]
    }

    /// Published results about it, and how to measure them here.
    fn studies() -> &'static [Study] {
        &[]
    }

    /// Published results at parameters that the reader chooses. One with the name of a [study](Self::studies) takes its place as soon as a
    /// parameter is set.
    fn models() -> &'static [Model] {
        &[]
    }

    /// What `[expect]` can bound besides its headlines, its counters and the measures of every run.
    fn measures() -> &'static [Measure] {
        &[]
    }

    /// The counters that its nodes note.
    fn counters() -> &'static [Counter] {
        &[]
    }
}
