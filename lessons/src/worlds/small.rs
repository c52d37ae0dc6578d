//! The least that a lesson needs for a world: nodes, what must hold, and perhaps what clients are asked.

use super::erased::{Erasable, Erased, Value};
use crate::prelude::*;
use faultlab_core::sim::{self, workload::Workload};
use faultlab_scenario::{Pattern, Settings};
use std::collections::BTreeMap;
use std::marker::PhantomData;

type Op<P> = <P as Protocol>::Op;
type Ret<P> = <P as Protocol>::Ret;

/// The world of a lesson. [`Simulated`] makes a pattern of it. `Load` is its `[workload]`, if it has one.
pub(crate) trait Small<Load: Settings = NoSettings>: Sync + Send + 'static {
    /// What its nodes say.
    type Protocol: Erasable;
    /// `[config]`, which must have the setting `version`: [`Plain`], [`Numbered`], or what `settings!` makes.
    type Config: Settings;

    /// Its name in reports.
    const NAME: &'static str;
    /// The roles of its servers, for faults that choose by role.
    const ROLES: &'static [&'static str] = &[];
    /// Those of them at which drawn faults aim.
    const AIMS: &'static [&'static str] = Self::ROLES;
    const COUNTERS: &'static [Counter] = &[];
    /// Whether it has timers that [are work](Protocol::is_work).
    const WORKS: bool = false;

    /// What is wrong with the settings. The other functions get only settings without problems.
    fn problems(config: &Self::Config) -> Vec<SettingProblem>;

    /// The nodes.
    fn cluster(config: &Self::Config) -> Cluster<Self::Protocol>;

    /// What must hold.
    fn monitors(config: &Self::Config) -> Vec<AnyMonitor>;

    /// When clients are asked. Default: again as soon as they have answered.
    fn pace(_config: &Self::Config) -> Pace {
        Pace::Closed { think: Span::ZERO.into() }
    }

    /// What a client is asked next. Default: nothing, because the nodes act by themselves.
    fn ask(_config: &Self::Config, _load: &Load, _turn: Turn) -> Option<Op<Self::Protocol>> {
        None
    }

    /// How an operation ended, by its answer.
    fn outcome(_ret: &Ret<Self::Protocol>) -> Outcome {
        Outcome::Ok
    }

    /// Reads an operation that a scenario lists, in the words in which `Debug` prints it. The error says what was expected.
    fn read_op(_text: &str) -> Result<Op<Self::Protocol>, String> {
        Err("the scenarios of this lesson cannot list operations".into())
    }
}

/// A client's turn to be asked.
pub(crate) struct Turn<'a> {
    /// Which client it is, counted from 0.
    pub(crate) client: u64,
    /// Which of its operations this is, counted from 1.
    pub(crate) number: u64,
    pub(crate) chance: &'a mut Stream,
}

settings! {
    /// `[config]` of a world without settings of its own.
    pub(crate) struct Plain {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
    }
}

settings! {
    /// `[config]` of a world whose settings are all numbers.
    pub(crate) struct Numbered {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
        /// The world's own settings.
        numbers: BTreeMap<String, u64> = BTreeMap::new();
    }
}

/// A number that scenarios may set in `config.numbers`.
pub(crate) struct Number {
    pub(crate) name: &'static str,
    pub(crate) default: u64,
    pub(crate) min: u64,
    pub(crate) max: u64,
}

impl Numbered {
    pub(crate) fn get(&self, number: Number) -> u64 {
        self.numbers.get(number.name).copied().unwrap_or(number.default)
    }

    /// The numbers that are none of the `known` ones, or out of range.
    pub(crate) fn problems(&self, known: &[Number]) -> Vec<SettingProblem> {
        let mut problems = Vec::new();
        for (name, value) in &self.numbers {
            if !known.iter().any(|number| number.name == name && (number.min..=number.max).contains(value)) {
                let ranges = known.iter().map(|Number { name, min, max, .. }| format!("`{name}` from {min} to {max}"));
                let help = format!("there are {}", ranges.collect::<Vec<_>>().join(", "));
                problems.push(SettingProblem::config("numbers", format!("`{name}` cannot be {value}"), help));
            }
        }
        problems
    }
}

/// The pattern of a world, as in `Lesson::new(name, &Simulated::<Town>::PATTERN, &PART)`.
pub(crate) struct Simulated<W, Load = NoSettings>(PhantomData<(W, Load)>);

impl<W, Load> Simulated<W, Load> {
    /// The only value.
    pub(crate) const PATTERN: Self = Self(PhantomData);
}

impl<W: Small<Load>, Load: Settings> Pattern for Simulated<W, Load> {
    type Protocol = Erased;
    type Config = W::Config;
    type Load = Load;

    const NAME: &'static str = W::NAME;
    const ROLES: &'static [&'static str] = W::ROLES;
    const AIMS: &'static [&'static str] = W::AIMS;
    const WORKS: bool = W::WORKS;

    fn problems(config: &W::Config, _: &Load) -> Vec<SettingProblem> {
        W::problems(config)
    }

    fn cluster(config: &W::Config, _: &Load) -> sim::Cluster<Erased> {
        W::cluster(config).erase()
    }

    fn load(config: &W::Config, load: &Load) -> (Box<dyn Workload<Erased>>, Pace) {
        (Box::new(Asking::<W, Load> { config: config.clone(), load: load.clone() }), W::pace(config))
    }

    fn read_op(text: &str) -> Result<Value, String> {
        W::read_op(text).map(Value::new)
    }

    fn monitors(config: &W::Config, _: &Load) -> Vec<AnyMonitor> {
        W::monitors(config)
    }

    fn counters() -> &'static [Counter] {
        W::COUNTERS
    }
}

/// The workload of a world.
struct Asking<W: Small<Load>, Load: Settings> {
    config: W::Config,
    load: Load,
}

impl<W: Small<Load>, Load: Settings> Workload<Erased> for Asking<W, Load> {
    fn next(&mut self, client: usize, number: u64, chance: &mut Stream) -> Option<Value> {
        let turn = Turn { client: client as u64, number: number + 1, chance };
        W::ask(&self.config, &self.load, turn).map(Value::new)
    }

    fn outcome(&self, ret: &Value) -> Outcome {
        W::outcome(ret.get())
    }
}
