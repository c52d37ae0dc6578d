//! What is wrong with a graph, with the place in the file and the cure.

mod calls;
mod platform;
mod resources;

use super::calls::{Call, Stage};
use super::operations::Release;
use super::{Config, Load, ScaleProfile, Service};
use crate::mesh;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{SettingProblem, help_for};

/// The most nodes of a graph.
const MOST_NODES: u64 = 20_000;
/// The most calls that one request may lead to.
const MOST_CALLS: u64 = 1_000_000;

/// The mistakes that are found, each with its place.
struct Found<'c> {
    config: &'c Config,
    mistakes: Vec<SettingProblem>,
}

/// What is wrong with a graph on a network whose messages take at least `latency`.
pub(in super::super) fn mistakes(config: &Config, load: &Load, latency: Span) -> Vec<SettingProblem> {
    let mut found = Found { config, mistakes: Vec::new() };
    found.graph(load);
    found.mistakes.extend(mesh::problems(config));
    for (name, table) in &config.services {
        found.service(name, table);
        found.resources(name, table);
        found.platform(name, table);
    }
    found.queues();
    if found.mistakes.is_empty() {
        found.cycles();
    }
    found.settings(load, latency);
    found.mistakes
}

impl Found<'_> {
    fn at(&mut self, path: &[&str], message: impl Into<String>, help: impl Into<String>) {
        self.mistakes.push(SettingProblem::at(path.iter().copied(), message, help));
    }

    fn graph(&mut self, load: &Load) {
        if self.config.services.is_empty() {
            let help = "add at least one, such as [config.services] shop = {}";
            self.at(&["config", "services"], "there is no service", help);
        }
        if self.config.zones == 0 {
            self.at(&["config", "zones"], "`zones` is 0, and every instance lies in one", "choose at least 1");
        }
        if let Some(machines) = self.config.machines.filter(|machines| *machines < self.config.zones.max(1)) {
            let message = format!("there are {machines} machines, and each zone needs one");
            self.at(&["config", "machines"], message, format!("choose at least {}", self.config.zones.max(1)));
        }
        let nodes: u64 = self.config.services.values().map(|table| u64::from(table.places())).sum();
        if nodes > MOST_NODES {
            let message =
                format!("there are {nodes} instances of all services, and at most {MOST_NODES} can be simulated");
            self.at(&["config", "services"], message, "choose fewer `instances`");
        }
        for name in self.config.tracing.iter().flat_map(|tracing| tracing.services.keys()) {
            if !self.config.services.contains_key(name) {
                let known = self.config.services.keys().map(String::as_str);
                let help = help_for("services", name, known);
                self.at(&["config", "tracing", "services", name], format!("there is no service `{name}`"), help);
            }
        }
        if let Some(tracing) = &self.config.tracing {
            if tracing.least.is_some() && (tracing.adaptive.is_some() || tracing.share.is_none()) {
                let message = "`least` keeps traces that the `share` would drop, and here no `share` drops any";
                self.at(&["config", "tracing", "least"], message, "add `share`, such as \"1%\", or leave `least` out");
            }
            if tracing.adaptive.is_some() && tracing.share.is_some() {
                let message = "`adaptive` sets the share of the traces that are kept, and `share` does too";
                self.at(&["config", "tracing", "share"], message, "leave one of them out");
            }
        }
        let is_asked = |(name, table): (&String, &Service)| {
            table.load.is_none() && !self.config.services.values().flat_map(Service::called).any(|other| other == name)
        };
        let has_own_load = self.config.services.values().any(|table| table.load.is_some());
        if has_own_load && load.ask.is_empty() && !self.config.services.iter().any(is_asked) {
            let message = "clients have nothing to ask: each service has a `load` of its own, or is called by another";
            self.at(&["config", "services"], message, "name what they ask in [workload], as in ask = { shop = 1 }");
        }
        for (name, weight) in &load.ask {
            if let Err((message, help)) = self.find(name) {
                self.at(&["workload", "ask", name], message, help);
            } else if *weight == 0 {
                self.at(
                    &["workload", "ask", name],
                    format!("`{name}` has the weight 0, so no client asks it"),
                    "leave it out",
                );
            }
        }
    }

    /// Why a name stands for nothing.
    fn find(&self, name: &str) -> Result<(), (String, String)> {
        let (service, endpoint) =
            name.split_once('/').map_or((name, None), |(service, endpoint)| (service, Some(endpoint)));
        if self.config.queues.contains_key(service) {
            let wrong = (format!("`{service}` is a queue, and has no endpoints"), format!("call \"{service}\""));
            return if endpoint.is_some() { Err(wrong) } else { Ok(()) };
        }
        let Some(table) = self.config.services.get(service) else {
            let known = self.config.services.keys().chain(self.config.queues.keys()).map(String::as_str);
            return Err((format!("there is no service `{service}`"), help_for("services", service, known)));
        };
        match endpoint {
            Some(endpoint) if !table.endpoints.contains_key(endpoint) => {
                let message = format!("the service `{service}` has no endpoint `{endpoint}`");
                let known: Vec<&str> = table.endpoints.keys().map(String::as_str).collect();
                let help = match known.is_empty() {
                    true => format!("call \"{service}\", or declare it: endpoints = {{ {endpoint} = {{}} }}"),
                    false => help_for("endpoints", endpoint, known),
                };
                Err((message, help))
            }
            _ => Ok(()),
        }
    }

    /// Checks the name at the end of a path.
    fn name(&mut self, path: &[&str; 3], what: &str) {
        let [.., name] = path;
        let fits = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
        if name.is_empty() || !name.chars().all(fits) {
            self.at(path, format!("`{name}` cannot be the name of a {what}"), "use letters, digits, `-`, `_` and `.`");
        }
    }

    fn service(&mut self, name: &str, table: &Service) {
        let at = |field: &'static str| vec!["config", "services", name, field];
        self.name(&["config", "services", name], "service");
        if table.instances == 0 && !table.sleeps() {
            self.at(&at("instances"), "`instances` is 0, so the service never answers", "choose at least 1");
        }
        if table.workers == 0 {
            self.at(&at("workers"), "`workers` is 0, so no request is ever worked on", "choose at least 1");
        }
        self.bounds(name, table);
        if !table.known_after.is_zero() && !table.is_operated() {
            let message = "no instance ever comes or goes, so callers have nothing to learn";
            self.at(
                &at("known_after"),
                message,
                "add `platform`, `probe`, `scale` or `release`, or leave `known_after` out",
            );
        }
        if let Some(release) = &table.release {
            self.release(name, &release.0, table.rollout.is_some());
        }
        if table.scale.as_ref().is_some_and(|scale| scale.0.max < table.instances) {
            let max = table.scale.as_ref().map_or(0, |scale| scale.0.max);
            let message =
                format!("`scale` allows at most {max} instances, and there are {} from the beginning", table.instances);
            self.at(&at("scale"), message, "choose a greater `max`, or fewer `instances`");
        }
        if let Some(probe) = table.probe.as_ref().filter(|probe| probe.0.timeout > probe.0.every) {
            let message =
                format!("a probe may take {}, but the next one comes after {}", probe.0.timeout, probe.0.every);
            self.at(&at("probe"), message, "choose a `timeout` that is shorter than `every`");
        }
        if let Some(probe) = table.probe.as_ref().map(|probe| &probe.0)
            && (probe.failures == 0 || probe.successes == 0 || probe.every.is_zero())
        {
            let message = format!(
                "instances are probed every {}, left out after {} failures and asked again after {} successes",
                probe.every, probe.failures, probe.successes
            );
            self.at(&at("probe"), message, "choose an `every` above 0s, and at least 1 failure and 1 success");
        }
        if table.scale.as_ref().is_some_and(|scale| scale.0.every.is_zero() || scale.0.target == Share::NEVER) {
            self.at(
                &at("scale"),
                "the autoscaler needs an interval and a target",
                "choose an `every` and a `target` above 0",
            );
        }
        if table.cache.is_some()
            && table.calls.is_empty()
            && table.endpoints.values().all(|endpoint| endpoint.calls.is_empty())
        {
            let message = format!("`{name}` has a cache, but it calls no service whose answers it could keep");
            self.at(&at("cache"), message, "add `calls`, or put the cache into the service that calls this one");
        }
        self.mistakes.extend(super::healing::problems(name, table, self.config));
        self.stages(&["config", "services", name, "calls"], &table.calls);
        for (endpoint, inner) in &table.endpoints {
            self.stages(&["config", "services", name, "endpoints", endpoint, "calls"], &inner.calls);
        }
    }

    /// Numbers that an autoscaler and a limit on connections need.
    fn bounds(&mut self, name: &str, table: &Service) {
        let at = |field: &'static str| vec!["config", "services", name, field];
        if let Some(scale) = table.scale.as_ref().map(|scale| &scale.0)
            && let Some(min) = scale.min
        {
            if min > scale.max {
                let message = format!("`min` is {min}, which is more than `max`, {}", scale.max);
                self.at(&at("scale"), message, "choose a `min` that is at most `max`");
            }
            if min == 0 && scale.profile != Some(ScaleProfile::Knative) {
                let message = "Kubernetes' autoscaler goes by how busy instances are, so it cannot start the first one";
                let help =
                    "choose a `min` of at least 1, or profile = \"knative\", which counts the requests that wait";
                self.at(&at("scale"), message, help);
            }
        }
        if let Some(scale) = table.scale.as_ref().map(|scale| &scale.0) {
            let mut ramps = [scale.up, scale.down].into_iter().flatten();
            if scale.profile == Some(ScaleProfile::Knative) && (scale.tolerance.is_some() || ramps.next().is_some()) {
                let message = "`tolerance`, `up` and `down` are settings of Kubernetes' autoscaler";
                self.at(&at("scale"), message, "leave them out, or choose profile = \"kubernetes\"");
            } else if ramps.any(|ramp| ramp.0.per.is_zero()) {
                self.at(&at("scale"), "a limit on changes needs a period", "choose a `per` above 0s, such as \"15s\"");
            }
        }
        if let Some(connections) = table.connections.as_ref().map(|connections| &connections.0)
            && (connections.each == 0 || connections.each > connections.most)
        {
            let message = format!(
                "each caller opens {} connections, and {} are accepted in all",
                connections.each, connections.most
            );
            self.at(&at("connections"), message, "choose an `each` from 1 to `most`");
        }
    }

    /// Settings of a release that contradict each other, or do nothing.
    fn release(&mut self, name: &str, release: &Release, has_rollout: bool) {
        let usual = Release::default();
        let shifts = release.step.is_some();
        let needs_step = [
            ("most", release.most.is_some()),
            ("failures", release.failures != usual.failures),
            ("sticky", release.sticky),
        ];
        let mut found: Vec<(String, &str)> = Vec::new();
        for (setting, _) in needs_step.into_iter().filter(|(_, is_set)| *is_set && !shifts) {
            let message = format!("`{setting}` does nothing: without `step` the new version gets no share of its own");
            found.push((message, "add `step`, such as step = \"10%\", or leave the setting out"));
        }
        if has_rollout && (release.surge, release.missing) != (usual.surge, usual.missing) {
            let message = "`surge` and `missing` do nothing: the `rollout` of the service takes their place";
            found.push((message.to_owned(), "set `max_surge` and `max_unavailable` there"));
        }
        if shifts && release.canary.is_none() {
            let message = "the new version gets more requests after each check, but no time from check to check is set";
            found.push((message.to_owned(), "add `canary`, such as canary = \"1m\""));
        }
        if !shifts && release.canary.is_none() && release.requests != usual.requests {
            let message = "`requests` does nothing: without `canary` there is no check";
            found.push((message.to_owned(), "add `canary`, or leave `requests` out"));
        }
        if release.step == Some(Share::NEVER) || release.canary.is_some_and(Span::is_zero) || release.failures == 0 {
            let message = "the new version would never get on: a `step`, a time from check to check and a number of `failures` must be above 0";
            found.push((message.to_owned(), "choose a `step`, a `canary` and `failures` above 0"));
        }
        if let (Some(step), Some(most)) = (release.step, release.most)
            && most < step
        {
            let message = format!("the first share is {step}, which is more than `most`, {most}");
            found.push((message, "choose a `step` that is at most `most`"));
        }
        let hidden = !release.errors_after.is_zero() || release.errors_above > Share::NEVER;
        if hidden && release.errors == Share::NEVER {
            let message = "it is set when the new version fails requests, but not how many";
            found.push((message.to_owned(), "add `errors`, such as errors = \"20%\""));
        }
        for (message, help) in found {
            self.at(&["config", "services", name, "release"], message, help);
        }
    }

    fn stages(&mut self, path: &[&str], stages: &[Stage]) {
        for (index, stage) in stages.iter().enumerate() {
            let stage_index = index.to_string();
            for (inner, call) in stage.calls().enumerate() {
                let inner = inner.to_string();
                let mut path = path.to_vec();
                path.push(&stage_index);
                if stage.0.len() > 1 {
                    path.push(&inner);
                }
                self.call(&path, call);
            }
        }
    }

    fn call(&mut self, path: &[&str], call: &Call) {
        if call.to.is_empty() == call.one_of.is_empty() {
            let message = match call.to.is_empty() {
                true => "this call names no service",
                false => "this call has both `to` and `one_of`",
            };
            return self.at(path, message, "write either to = \"name\" or one_of = { a = 9, b = 1 }");
        }
        for name in call.targets() {
            if let Err((message, help)) = self.find(name) {
                self.at(&[path, &["one_of", name]].concat(), message, help);
            }
        }
        if !call.one_of.is_empty() && call.one_of.values().all(|weight| *weight == 0) {
            let message = "all weights are 0, so there is nothing to choose";
            self.at(&[path, &["one_of"]].concat(), message, "give at least one of them a weight above 0");
        }
        if call.times == 0 || call.share == Share::NEVER {
            self.at(
                path,
                format!("`{}` is called by no request", call.targets().collect::<Vec<_>>().join("` or `")),
                "leave the call out, or choose `times` and `share` above 0",
            );
        }
    }

    /// Looks for requests that lead back to themselves, and for those that lead to too many others.
    fn cycles(&mut self) {
        let mut sizes = OrderedMap::new();
        let names: Vec<String> = self
            .config
            .services
            .iter()
            .flat_map(|(name, table)| {
                std::iter::once(name.clone())
                    .chain(table.endpoints.keys().map(move |endpoint| format!("{name}/{endpoint}")))
            })
            .collect();
        for name in &names {
            if let Err(cycle) = self.size(name, &mut Vec::new(), &mut sizes) {
                let from = cycle.iter().find(|name| !self.config.queues.contains_key(*name)).unwrap_or(&cycle[0]);
                let from = super::service_in(from);
                let message = format!("a request would never end: {}", cycle.join(" calls "));
                let help = "leave out one of these calls, or let it go to an endpoint that does not lead back";
                return self.at(&["config", "services", from, "calls"], message, help);
            }
        }
        if let Some((name, size)) = sizes.iter().find(|(_, size)| **size > MOST_CALLS) {
            let from = name.split('/').next().unwrap_or_default().to_owned();
            let message = format!("one request to `{name}` leads to {size} others, and {MOST_CALLS} is the most");
            self.at(&["config", "services", &from, "calls"], message, "choose a smaller `times`");
        }
    }

    /// How many calls a request leads to; an error names the cycle.
    fn size(
        &self,
        name: &str,
        path: &mut Vec<String>,
        sizes: &mut OrderedMap<String, u64>,
    ) -> Result<u64, Vec<String>> {
        if let Some(size) = sizes.get(name) {
            return Ok(*size);
        }
        if let Some(begin) = path.iter().position(|above| above == name) {
            return Err(path[begin..].iter().cloned().chain([name.to_owned()]).collect());
        }
        if let Some(queue) = self.config.queues.get(name) {
            path.push(name.to_owned());
            let size = self.size(&queue.consumer, path, sizes)?;
            path.pop();
            return Ok(size.saturating_add(1));
        }
        let (service, endpoint) =
            name.split_once('/').map_or((name, None), |(service, endpoint)| (service, Some(endpoint)));
        let table = &self.config.services[service];
        let stages = endpoint.map_or(&table.calls, |endpoint| &table.endpoints[endpoint].calls);
        path.push(name.to_owned());
        let mut sum = 0_u64;
        for call in stages.iter().flat_map(Stage::calls) {
            let mut inner = 0;
            for target in call.targets() {
                inner = inner.max(self.size(target, path, sizes)?);
            }
            sum = sum.saturating_add(u64::from(call.times).saturating_mul(inner.saturating_add(1)));
        }
        path.pop();
        sizes.insert(name.to_owned(), sum);
        Ok(sum)
    }
}
