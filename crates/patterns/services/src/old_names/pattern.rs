//! The pattern of a released version, and the functions that take its settings. They convert these, and leave the rest to the present code.
//!
//! Each version has this file as a module of its own, so `super` means its settings.

use super::{Call, CallSettings, Config, Load, Mesh, Service};
use crate::Services as Now;
use crate::config::brief::Brief;
use crate::mesh::settings::Placing;
use crate::message::{Msg, Visit};
use crate::old_names::released::{Released, written_as};
use crate::topology::{self, Place};
use crate::{config, healing, mesh};
use faultlab_check::Monitor;
use faultlab_core::engine::Span;
use faultlab_core::engine::random::Stream;
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_report::graph::CallGraph;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Latency, Measure, Mistake, Observer, Pattern, Premises, ProfileInfo,
    SettingProblem, Tolerance, Tradeoff, study,
};
use std::borrow::Cow;

pub struct Services;

impl Pattern for Services {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = Now::NAME;
    const SUMMARY: &'static str = Now::SUMMARY;
    const ESSAY: &'static str = Now::ESSAY;
    const ROLES: &'static [&'static str] = Now::ROLES;
    const WORKS: bool = Now::WORKS;
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] = Now::FORMER_PROPERTIES;
    const SELF_CHECKS: &'static [&'static str] = Now::SELF_CHECKS;
    const HEADLINES: &'static [Headline] = Now::HEADLINES;
    const TIMEOUTS: &'static [&'static str] = Now::TIMEOUTS;
    const TRACE: usize = Now::TRACE;
    const MAX_IN_FLIGHT: u32 = Now::MAX_IN_FLIGHT;
    const INBOX: u32 = Now::INBOX;

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        Now::problems(&config.now(), &load.now())
    }

    fn mistakes(config: &Config, load: &Load, latency: Span) -> Vec<Mistake> {
        Now::mistakes(&config.now(), &load.now(), latency)
    }

    fn latency() -> Latency {
        Now::latency()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        Now::cluster(&config.now(), &load.now())
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        Now::load(&config.now(), &load.now())
    }

    fn read_op(text: &str) -> Result<Visit, String> {
        Now::read_op(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        let mut now = config.now();
        Now::vary(&mut now, class, rng);
        *config = Config::from_now(&now);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        let mut now = load.now();
        Now::vary_load(&config.now(), &mut now, class, rng);
        *load = Load::from_now(&now);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Now::tolerance(&config.now())
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        Now::monitors(&config.now(), &load.now())
    }

    fn premises(config: &Config, run: &mut Premises) {
        Now::premises(&config.now(), run);
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        Now::tradeoffs(&config.now())
    }

    fn tradeoffs_under(config: &Config, load: &Load) -> Vec<Tradeoff> {
        Now::tradeoffs_under(&config.now(), &load.now())
    }

    fn graph_observer(config: &Config, load: &Load, world: &World<Msg>) -> Option<Box<dyn Observer<Msg, CallGraph>>> {
        Now::graph_observer(&config.now(), &load.now(), world)
    }

    fn profiles() -> Vec<ProfileInfo> {
        Now::profiles()
    }

    fn measures() -> &'static [Measure] {
        Now::measures()
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        Now::gauges()
    }

    fn is_summed(gauge: &str) -> bool {
        Now::is_summed(gauge)
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Now::bugs()
    }

    fn models() -> &'static [study::Model] {
        Now::models()
    }

    fn counters() -> &'static [Counter] {
        Now::counters()
    }
}

pub struct Topology<'c> {
    released: &'c Config,
    config: config::Config,
    load: config::Load,
}

impl<'c> Topology<'c> {
    pub fn new(config: &'c Config, load: &'c Load) -> Self {
        Self { released: config, config: config.now(), load: load.now() }
    }

    fn now(&self) -> topology::Topology<'_> {
        topology::Topology::new(&self.config, &self.load)
    }

    pub fn services(&self) -> Vec<&'c str> {
        let name = |name: &str| self.released.services.get_key_value(name).map_or("", |(name, _)| name.as_str());
        self.now().services().into_iter().map(name).collect()
    }

    pub fn find(&self, name: &str) -> Option<Place> {
        self.now().find(name)
    }

    pub fn asked(&self) -> Vec<(Place, u32)> {
        self.now().asked()
    }

    pub fn cluster(&self) -> Cluster<Msg> {
        self.now().cluster()
    }
}

pub fn expanded(config: &Config) -> Cow<'_, Config> {
    Cow::Owned(Config::from_now(&mesh::expanded(&config.now())))
}

pub fn is_proxy(config: &Config, name: &str) -> bool {
    mesh::is_proxy(&config.now(), name)
}

pub fn proxies(config: &Config) -> Option<&Mesh> {
    config.mesh.as_ref().map(|mesh| &mesh.0).filter(|mesh| mesh.place != Placing::Library)
}

pub fn mesh_problems(config: &Config) -> Vec<Mistake> {
    mesh::settings::problems(&config.now())
}

pub fn healing_problems(name: &str, table: &Service, config: &Config) -> Vec<Mistake> {
    healing::settings::problems(name, &table.now(), &config.now())
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stage(pub Vec<Brief<Call>>);

impl Released for Stage {
    type Now = config::calls::Stage;

    fn now(&self) -> Self::Now {
        config::calls::Stage(self.0.now())
    }

    fn from_now(now: &Self::Now) -> Self {
        Self(Released::from_now(&now.0))
    }
}

written_as!(Stage, config::calls::Stage);

impl CallSettings {
    pub fn or(&self, others: &Self) -> Self {
        Self::from_now(&self.now().or(&others.now()))
    }
}

impl Call {
    pub fn to(name: impl Into<String>) -> Self {
        Self::from_now(&config::calls::Call::to(name))
    }

    pub fn settings(&self) -> CallSettings {
        CallSettings::from_now(&self.now().settings())
    }
}

impl Stage {
    pub fn calls(&self) -> impl Iterator<Item = &Call> {
        self.0.iter().map(|call| &call.0)
    }
}

impl Service {
    pub fn places(&self) -> u32 {
        self.now().places()
    }

    pub fn least(&self) -> u32 {
        self.now().least()
    }

    pub fn sleeps(&self) -> bool {
        self.now().sleeps()
    }

    pub fn is_operated(&self) -> bool {
        self.now().is_operated()
    }
}

impl Load {
    pub fn problems(&self) -> Vec<SettingProblem> {
        self.now().problems()
    }

    pub fn vary(&mut self, class: Class, rng: &mut Stream) {
        let mut now = self.now();
        now.vary(class, rng);
        *self = Self::from_now(&now);
    }
}
