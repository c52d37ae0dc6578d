//! What the typed settings of a file say, and the changes that give them other values.

use super::Subject;
use crate::changes::{Intervention, Key};
use crate::changes::{entries, get};
use faultlab_architecture::brief::Brief;
use faultlab_architecture::calls::{Call, CallSettings, Limit, Pool};
use faultlab_architecture::operations::Release;
use faultlab_architecture::{OwnLoad, Route, Service, service_in};
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_experiment::minimal;
use serde::Serialize;
use serde::de::DeserializeOwned;
use toml::{Table, Value};

/// A moment that no run reaches.
const NEVER: Span = Span::from_secs(100_000 * 3_600);

impl Subject {
    pub(crate) fn services(&self) -> impl Iterator<Item = (&str, &Service)> {
        self.config.services.iter().map(|(name, service)| (name.as_str(), service))
    }

    /// The names of the services of which something holds.
    pub(crate) fn services_with(&self, holds: impl Fn(&Service) -> bool) -> Vec<&str> {
        self.services().filter(|(_, service)| holds(service)).map(|(name, _)| name).collect()
    }

    pub(crate) fn service(&self, name: &str) -> Option<&Service> {
        self.config.services.get(name)
    }

    /// The queues, each with the service that consumes its messages.
    pub(crate) fn consumers(&self) -> impl Iterator<Item = (&str, &str)> {
        self.config.queues.iter().map(|(name, queue)| (name.as_str(), queue.consuming_service()))
    }

    /// Whether the user has written this setting of a service.
    pub(crate) fn says(&self, service: &str, setting: &str) -> bool {
        get(&self.written, &["config", "services", service, setting]).is_some()
    }

    /// How many instances of a service run at first.
    pub(crate) fn instances(&self, service: &str) -> Option<usize> {
        Some(self.service(service)?.instances as usize)
    }

    /// Whether an import has made up this service or queue, or has only weak evidence that requests reach it.
    pub(crate) fn is_unconfirmed(&self, name: &str) -> bool {
        self.config.unconfirmed.iter().any(|unconfirmed| unconfirmed == name)
    }

    /// How long the failover of a service takes until its callers know, if it is a database that has one.
    pub(crate) fn failover(&self, service: &str) -> Option<Span> {
        let service = self.service(service)?;
        Some(service.database.as_ref()?.failover).filter(|time| *time < Span::MAX).map(|it| it + service.known_after)
    }

    /// The calls to a service and its endpoints, each with the key by which a change names it. Of calls with one key, this has the first.
    pub(crate) fn keyed_calls(&self, service: &str) -> Vec<(Key, &Call)> {
        let mut found: Vec<(Key, &Call)> = Vec::new();
        for (route, call) in self.config.routes().flat_map(|route| route.calls().map(move |call| (route, call))) {
            for name in call.targets().filter(|name| service_in(name) == service) {
                let key = key_of_calls(route).join(&[name]);
                if found.iter().all(|(other, _)| *other != key) {
                    found.push((key, call));
                }
            }
        }
        found
    }

    /// The same, each with the settings that the file gives it.
    pub(crate) fn call_settings(&self, service: &str) -> impl Iterator<Item = (Key, CallSettings)> {
        self.keyed_calls(service).into_iter().map(|(key, call)| (key, call.settings().or(&self.config.calls)))
    }

    /// The pools of the calls to a service, each with the key of its call.
    pub(crate) fn pools(&self, service: &str) -> impl Iterator<Item = (Key, Pool)> {
        self.call_settings(service).filter_map(|(key, settings)| Some((key, settings.pool?.0)))
    }

    /// The rate limits that the file has, each with its key. A call goes by its index, because several may have one target. Only the
    /// text tells that index, since a single call may be written with or without a list around it.
    pub(crate) fn rate_limits(&self) -> Vec<(Key, Limit)> {
        let written = ["limit", "limit_per_caller"].into_iter().flat_map(|name| all_named(&self.written, name));
        written.filter_map(|(key, value)| Some((key, value.clone().try_into::<Brief<Limit>>().ok()?.0))).collect()
    }

    /// The first call to a service in each list of calls, with the name of its caller.
    pub(crate) fn callers(&self, service: &str) -> Vec<(&str, &Call)> {
        let routes = self.config.routes();
        routes.filter_map(|route| Some((route.service, route.calls().find(|call| call.reaches(service))?))).collect()
    }

    /// The settings of all calls, those of the clients first. Each has only what it says itself.
    pub(crate) fn all_call_settings(&self) -> impl Iterator<Item = CallSettings> {
        let of_services = self.config.routes().flat_map(Route::calls).map(Call::settings);
        [self.load.call, self.config.calls].into_iter().chain(of_services)
    }

    /// The points of the load's curve in their order; none if the load is steady.
    pub(crate) fn curve(&self) -> &[(Span, Rate)] {
        self.load.curve.as_ref().map_or(&[], |curve| curve.points())
    }

    /// The changes with which caches begin as after a long time in service.
    pub(crate) fn aged_caches(&self) -> Vec<Intervention> {
        let cached = self.services_with(|service| service.cache.is_some() && service.aged_cache.is_none());
        cached.into_iter().map(|name| Key::service(name, &["aged_cache"]).set(true)).collect()
    }

    /// The changes that put off the file's own releases beyond any run, and make their versions sound. They keep their way of rolling out.
    pub(crate) fn without_releases(&self) -> Vec<Intervention> {
        let sound = |release: Release| Release {
            at: NEVER,
            errors: Share::NEVER,
            errors_after: Span::ZERO,
            errors_above: Share::NEVER,
            converts: false,
            ..release
        };
        self.services().filter_map(|(name, it)| Some(self.set(name, "release", &sound(it.release?.0)))).collect()
    }

    /// The own loads that begin late or last only for a while, each with the name of its service.
    pub(crate) fn batch_jobs(&self) -> impl Iterator<Item = (&str, OwnLoad)> {
        let loads = self.services().filter_map(|(name, it)| Some((name, it.load?.0)));
        loads.filter(|(_, load)| load.lasts.is_some() || !load.from.is_zero())
    }

    /// The changes that put off those too.
    pub(crate) fn without_batch_jobs(&self) -> Vec<Intervention> {
        self.batch_jobs().map(|(name, _)| Key::service(name, &["load", "from"]).set(NEVER)).collect()
    }

    /// What a pattern without services plans for a moment, such as a resharding. All of them call that moment `at`.
    pub(crate) fn plans(&self) -> impl Iterator<Item = (Key, Span)> {
        let is_plan = |key: &Key| self.config.services.is_empty() && ["config", "workload"].contains(&&*key.0[0]);
        let plans = all_named(&self.written, "at").into_iter().filter(move |(key, _)| is_plan(key));
        plans.filter_map(|(key, at)| Some((key, at.as_str()?.parse().ok()?)))
    }

    /// The changes that put off all releases, batch jobs and plans.
    pub(crate) fn without_events(&self) -> Vec<Intervention> {
        let plans = self.plans().map(|(key, _)| key.set(NEVER)).collect();
        [self.without_releases(), self.without_batch_jobs(), plans].concat()
    }

    /// The changes that make clients ask at a steady rate.
    pub(crate) fn at_rate(&self, rate: Rate) -> Vec<Intervention> {
        let others = [&["workload", "pace", "think"][..], &["workload", "curve"]].into_iter();
        let said = others.filter(|keys| get(&self.written, keys).is_some());
        [Intervention::rate(rate)].into_iter().chain(said.map(|keys| Key::of(keys).remove())).collect()
    }

    /// A table of settings as a change writes it under this key: without the defaults. `--set` replaces a table and `[[change]]` adds to
    /// it, so for both to give the same, it keeps the fields that the file has there.
    pub(crate) fn concise<T: Serialize + DeserializeOwned + PartialEq>(&self, key: &Key, settings: &T) -> Value {
        let written = get(&self.written, &key.parts());
        let all = Table::try_from(settings).expect("settings are a table");
        let is_written = |name: &str| written.is_some_and(|written| written.get(name).is_some());
        let with = |names: &[&String]| {
            let fields = all.iter().filter(|(name, _)| is_written(name) || names.contains(name));
            Value::Table(fields.map(|(name, value)| (name.clone(), value.clone())).collect())
        };
        with(&minimal(all.keys().collect(), |names| T::deserialize(with(names)).is_ok_and(|read| read == *settings)))
    }

    /// The change that gives a service this table of settings.
    pub(crate) fn set<T>(&self, service: &str, setting: &str, settings: &T) -> Intervention
    where
        T: Serialize + DeserializeOwned + PartialEq,
    {
        let key = Key::service(service, &[setting]);
        let value = self.concise(&key, settings);
        key.set(value)
    }
}

/// All settings of this name at any depth, each with its whole key.
pub(crate) fn all_named<'t>(table: &'t Table, name: &str) -> Vec<(Key, &'t Value)> {
    let mut open: Vec<_> = table.iter().map(|(key, value)| (Key::of(&[key]), value)).collect();
    let mut found = Vec::new();
    while let Some((path, value)) = open.pop() {
        found.extend(value.get(name).map(|setting| (path.join(&[name]), setting)));
        open.extend(entries(Some(value)).map(|(key, inner)| (path.join(&[key]), inner)));
        let items = value.as_array().into_iter().flatten().enumerate();
        open.extend(items.map(|(index, item)| (path.join(&[&index.to_string()]), item)));
    }
    found
}

fn key_of_calls(Route { service, endpoint, .. }: Route) -> Key {
    match endpoint {
        Some(name) => Key::service(service, &["endpoints", name, "calls"]),
        None => Key::service(service, &["calls"]),
    }
}
