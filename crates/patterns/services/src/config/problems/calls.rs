//! Settings of calls that contradict each other or the network.

use super::super::calls::{Balancing, Breaker, CallSettings, Failures, Stage};
use super::super::{Config, Load, Service, service_in};
use super::Found;
use super::resources::limit_problem;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::SettingProblem;

/// A setting, what is wrong with it, and the cure.
type Wrong = (&'static str, String, &'static str);

impl Found<'_> {
    pub(super) fn settings(&mut self, load: &Load, latency: Span) {
        let config = self.config;
        let shared = keys(&config.calls);
        let mut mistakes: Vec<SettingProblem> = Vec::new();
        let mut retried = false;
        let mut per_connection = false;
        let mut weighted = false;
        for (path, own) in places(config, load) {
            let written = own.or(&config.calls);
            let all = written.with_profile();
            let retries = all.retries.unwrap_or(0) > 0;
            retried |= retries || all.hedge.is_some();
            per_connection |= all.balancer == Some(Balancing::PerConnection);
            weighted |= all.balancer == Some(Balancing::WeightedRoundRobin);
            let mut wrong = contradictions(&written, &all, latency);
            if own.max_connection_age.is_some() && all.balancer != Some(Balancing::PerConnection) {
                wrong.push(ageless());
            }
            for (key, message, help) in wrong {
                // The mistake is shown where its setting is written.
                let is_shared =
                    shared.contains_key(key) && !keys(&own).contains_key(key) || own == CallSettings::default();
                let table = if is_shared { vec!["config".to_owned(), "calls".to_owned()] } else { path.clone() };
                let mistake = SettingProblem::at(table.into_iter().chain([key.to_owned()]), message, help);
                if !mistakes.contains(&mistake) {
                    mistakes.push(mistake);
                }
            }
        }
        let mesh_retries = config.mesh.as_ref().is_some_and(|mesh| mesh.0.profile.is_some());
        for (key, does) in [
            ("budget", "bounds the retries"),
            ("retries_at_once", "bounds the retries"),
            ("retry_on", "says what is retried"),
            ("retry_elsewhere", "says where retries go"),
        ] {
            if shared.contains_key(key) && !retried && !mesh_retries {
                let message = format!("`{key}` {does}, but no call is ever retried");
                self.at(&["config", "calls", key], message, format!("set `retries` or `hedge`, or leave `{key}` out"));
            }
        }
        if config.calls.max_connection_age.is_some() && !per_connection {
            let (key, message, help) = ageless();
            self.at(&["config", "calls", key], message, help);
        }
        for (name, _) in config.services.iter().filter(|(_, table)| !table.weights.is_empty() && !weighted) {
            let help = "set balancer = \"weighted-round-robin\" in [config.calls], or leave `weights` out";
            self.at(&["config", "services", name, "weights"], "no balancer reads these weights", help);
        }
        self.mistakes.extend(mistakes);
        self.pools(load);
    }

    /// The settings of services that concern the pools of their callers.
    fn pools(&mut self, load: &Load) {
        let config = self.config;
        let calls = || config.services.values().flat_map(Service::all_calls);
        for (name, table) in &config.services {
            if table.idle_timeout.is_none() && table.connections.is_none() {
                continue;
            }
            let to_it = calls().filter(|call| call.targets().any(|target| service_in(target) == name));
            let mut pools: Vec<_> = to_it.map(|call| call.pool.or(config.calls.pool)).collect();
            if load.ask.keys().any(|asked| service_in(asked) == name) || load.ask.is_empty() && pools.is_empty() {
                pools.push(load.call.pool.or(config.calls.pool));
            }
            let mut sizes = pools.iter().flatten().map(|pool| pool.0.size).peekable();
            if table.idle_timeout.is_some() && sizes.peek().is_none() {
                let message = format!("no caller of `{name}` keeps idle connections");
                let help = "give its callers a `pool`, or leave `idle_timeout` out";
                self.at(&["config", "services", name, "idle_timeout"], message, help);
            }
            if let Some((connections, size)) = table.connections.zip(sizes.max())
                && connections.0.each != size
            {
                let message = format!("each caller opens {} connections, but a `pool` has {size}", connections.0.each);
                let help = format!("write connections = {{ most = {}, each = {size} }}", connections.0.most);
                self.at(&["config", "services", name, "connections"], message, help);
            }
        }
    }
}

fn ageless() -> Wrong {
    let message = "`max_connection_age` does nothing: only the balancer \"per-connection\" connects anew".to_owned();
    ("max_connection_age", message, "set balancer = \"per-connection\", or leave `max_connection_age` out")
}

/// The settings that a table has, by name.
fn keys(settings: &CallSettings) -> serde_json::Map<String, serde_json::Value> {
    match serde_json::to_value(settings) {
        Ok(serde_json::Value::Object(keys)) => keys,
        _ => serde_json::Map::new(),
    }
}

/// The calls of clients and of all services: where each stands in the file, and what it says itself.
fn places(config: &Config, load: &Load) -> Vec<(Vec<String>, CallSettings)> {
    let mut places = vec![(vec!["workload".to_owned(), "call".to_owned()], load.call)];
    let mut add = |table: &[&str], stages: &[Stage]| {
        for (index, stage) in stages.iter().enumerate() {
            for (inner, call) in stage.calls().enumerate() {
                let mut path: Vec<String> = table.iter().map(|key| (*key).to_owned()).collect();
                path.extend(["calls".to_owned(), index.to_string()]);
                path.extend((stage.0.len() > 1).then(|| inner.to_string()));
                places.push((path, call.settings()));
            }
        }
    };
    for (name, table) in &config.services {
        add(&["config", "services", name], &table.calls);
        for (endpoint, inner) in &table.endpoints {
            add(&["config", "services", name, "endpoints", endpoint], &inner.calls);
        }
    }
    places
}

/// What is wrong with the settings of one call: those that are `written` in the file, and `all` with those of its profile.
fn contradictions(written: &CallSettings, all: &CallSettings, latency: Span) -> Vec<Wrong> {
    let mut wrong = Vec::new();
    let timeout = all.attempt_timeout();
    if let (Some(each), Some(total)) = (written.timeout, written.total_timeout)
        && total < each
        && each < Span::MAX
    {
        let message = format!("the whole call may take {total}, which is less than the {each} of one attempt");
        wrong.push((
            "total_timeout",
            message,
            "choose a `total_timeout` of at least `timeout`, or leave `timeout` out",
        ));
    } else if timeout <= latency.times(2) {
        let key = if all.timeout == Some(timeout) || all.total_timeout.is_none() { "timeout" } else { "total_timeout" };
        let message =
            format!("no answer can come within the timeout of {timeout}: a message takes at least {latency} each way");
        wrong.push((key, message, "choose a longer `timeout`, or a faster network"));
    }
    if let Some(hedge) = all.hedge.filter(|hedge| *hedge >= timeout) {
        let message = format!("a second instance would be asked after {hedge}, but the call ends after {timeout}");
        wrong.push(("hedge", message, "choose a `hedge` that is shorter than the `timeout`"));
    }
    if all.retry_on.is_some_and(Failures::is_empty) {
        let help = "name kinds such as [\"refused\", \"reset\"], or set retries = 0";
        wrong.push(("retry_on", "`retry_on` is empty, so nothing is retried".into(), help));
    }
    if all.reconnect.is_some_and(|reconnect| reconnect.0.first.min(reconnect.0.most) < Span::from_millis(1)) {
        let message = "a caller would try to connect without a pause".into();
        wrong.push(("reconnect", message, "choose a `first` and a `most` of at least 1ms, such as \"1s\""));
    }
    let chooses_each_time = |balancer: Balancing| !balancer.is_by_key() && balancer != Balancing::PerConnection;
    if all.slow_start.is_some() && !all.balancer.is_none_or(chooses_each_time) {
        let message = "`slow_start` needs a balancer that is free to choose for each request".into();
        wrong.push(("slow_start", message, "choose one such as \"round-robin\", or leave `slow_start` out"));
    }
    if all.eject.is_some_and(|eject| eject.0.every.is_some_and(Span::is_zero)) {
        wrong.push(("eject", "`every` is 0s".into(), "choose an interval such as \"10s\", or leave `every` out"));
    }
    if all.eject_on.is_some_and(Failures::is_empty) {
        let help = "name kinds such as [\"refused\", \"timeout\"], or leave `eject` out";
        wrong.push(("eject_on", "`eject_on` is empty, so no instance is left out".into(), help));
    }
    if all.pool.is_some_and(|pool| pool.0.size == 0) {
        wrong.push(("pool", "the pool has no connection".into(), "choose a `size` of at least 1"));
    }
    wrong.extend(all.breaker.and_then(|breaker| breaker_problem(breaker.0)));
    wrong.extend(all.limit.and_then(|limit| limit_problem(limit.0)).map(|(message, help)| ("limit", message, help)));
    wrong
}

fn breaker_problem(breaker: Breaker) -> Option<Wrong> {
    let for_rates = breaker.window.is_some() || breaker.least.is_some() || breaker.probes.is_some();
    let (message, help) = if breaker.slow_rate.is_some() && breaker.slow_call.is_none() {
        ("`slow_rate` is set, but not which calls are slow", "add `slow_call`, such as slow_call = \"2s\"")
    } else if for_rates && !breaker.counts_rates() {
        let message = "`window`, `least` and `probes` belong to a breaker that counts rates";
        (message, "add `failure_rate` or `slow_call`, or leave them out")
    } else if breaker.counts_rates() && breaker.failures != Breaker::default().failures {
        (
            "a breaker counts either failures in a row or rates",
            "leave out `failures`, or `failure_rate` and `slow_call`",
        )
    } else if [breaker.failure_rate, breaker.slow_rate].contains(&Some(Share::NEVER)) || breaker.probes == Some(0) {
        ("a rate or the number of `probes` is 0", "choose rates above 0%, and at least 1 probe")
    } else {
        return None;
    };
    Some(("breaker", message.to_owned(), help))
}
