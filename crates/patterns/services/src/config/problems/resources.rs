//! What is wrong with the cores, weights, bulkheads and limits of a service, and with queues.

use super::super::calls::{Limit, LimitKind};
use super::super::operations::{Scale, ScaleOn};
use super::super::{ScaleProfile, Service};
use super::Found;
use crate::mesh;

/// Why a rate limit cannot work, and the cure.
pub(super) fn limit_problem(limit: Limit) -> Option<(String, &'static str)> {
    let is_whole = limit.rate.as_millihertz().is_multiple_of(1_000);
    (limit.kind == LimitKind::CoarseBucket && !is_whole).then(|| {
        let message = format!("a coarse bucket gains whole tokens each second, and the rate is {}", limit.rate);
        (message, "choose a whole number for each second, or kind = \"token-bucket\"")
    })
}

impl Found<'_> {
    pub(super) fn resources(&mut self, name: &str, table: &Service) {
        let at = |field: &'static str| ["config", "services", name, field];
        if table.startup_work.is_some() && table.cpu().is_none() {
            let message = "`startup_work` keeps the cores busy, and this service has no `cores`";
            self.at(&at("startup_work"), message, "add `cores`, such as cores = 2");
        }
        if table.aged_cache == Some(true) && table.cache.is_none() {
            self.at(&at("aged_cache"), "this service has no `cache`", "add one, such as cache = \"60s\"");
        }
        if let Some(warmup) = table.warmup.filter(|warmup| warmup.0.lasts.is_zero() || warmup.0.slow < 2) {
            let message = format!("{} times as long for {} is no warm-up", warmup.0.slow, warmup.0.lasts);
            self.at(&at("warmup"), message, "choose a `slow` of at least 2 and a `lasts` above 0s");
        }
        if table.weights.len() > table.places() as usize {
            let message = format!("there are {} weights for {} instances", table.weights.len(), table.places());
            self.at(&at("weights"), message, "give one weight for each instance");
        } else if !table.weights.is_empty() && table.weights.iter().all(|weight| *weight == 0) {
            let message = "all weights are 0, so there is nothing to choose";
            self.at(&at("weights"), message, "give at least one instance a weight above 0");
        }
        for (field, limit) in [("limit", table.limit), ("limit_per_caller", table.limit_per_caller)] {
            if let Some((message, help)) = limit.and_then(|limit| limit_problem(limit.0)) {
                self.at(&at(field), message, help);
            }
        }
        for (endpoint, _) in table.endpoints.iter().filter(|(_, endpoint)| endpoint.bulkhead == Some(0)) {
            let path = ["config", "services", name, "endpoints", endpoint, "bulkhead"];
            self.at(&path, "`bulkhead` is 0, so all these requests are refused", "choose at least 1");
        }
        if let Some((message, help)) = table.scale.and_then(|scale| self.signal_problem(name, table, scale.0)) {
            self.at(&at("scale"), message, help);
        }
    }

    /// Why an autoscaler cannot measure what it should.
    fn signal_problem(&self, name: &str, table: &Service, scale: Scale) -> Option<(&'static str, &'static str)> {
        let consumes = self.config.queues.values().any(|queue| queue.consuming_service() == name);
        Some(if scale.profile == Some(ScaleProfile::Knative) && (scale.on.is_some() || scale.backlog.is_some()) {
            let message = "Knative's autoscaler counts requests, so `on` and `backlog` do nothing";
            (message, "leave them out, or choose profile = \"kubernetes\"")
        } else if scale.on.is_some() && scale.backlog.is_some() {
            ("the autoscaler follows either `on` or `backlog`", "leave one of them out")
        } else if scale.on == Some(ScaleOn::Cpu) && table.cpu().is_none() {
            ("the autoscaler measures the cores, and this service has no `cores`", "add `cores`, such as cores = 2")
        } else if scale.backlog.is_some() && !consumes {
            let message = "the autoscaler follows a backlog, and this service consumes no queue";
            (message, "name it as the `consumer` of a queue in [config.queues], or leave `backlog` out")
        } else if scale.backlog == Some(0) {
            ("`backlog` is 0, which no number of instances reaches", "choose at least 1 message for each instance")
        } else {
            return None;
        })
    }

    pub(super) fn queues(&mut self) {
        let config = self.config;
        for (name, queue) in &config.queues {
            let at = |field: &'static str| ["config", "queues", name, field];
            self.name(&["config", "queues", name], "queue");
            if config.services.contains_key(name) || mesh::is_proxy(config, name) {
                let message = format!("`{name}` is the name of a queue, and of a service or a proxy");
                self.at(&["config", "queues", name], message, "give the queue another name");
            } else if queue.consumer.is_empty() {
                let message = format!("the queue `{name}` has no consumer, so no message would ever leave it");
                self.at(&at("consumer"), message, "name the service that reads it, as in consumer = \"billing\"");
            } else if config.queues.contains_key(queue.consuming_service()) {
                let message = format!("`{}` is a queue, and only a service can consume messages", queue.consumer);
                self.at(&at("consumer"), message, "name a service, which may call the other queue");
            } else if let Err((message, help)) = self.find(&queue.consumer) {
                self.at(&at("consumer"), message, help);
            }
            self.memory(&at("memory"), queue.memory.map(|memory| memory.0));
            let numbers =
                [("capacity", Some(queue.capacity)), ("prefetch", queue.prefetch), ("deliveries", queue.deliveries)];
            for (field, _) in numbers.into_iter().filter(|(_, number)| *number == Some(0)) {
                self.at(&at(field), format!("`{field}` is 0, so no message is ever delivered"), "choose at least 1");
            }
            for (field, time) in [("timeout", queue.timeout), ("redeliver_after", queue.redeliver_after)] {
                if time.is_zero() {
                    let message = format!("`{field}` is 0s, so a message could be delivered without a pause");
                    self.at(&at(field), message, "choose a time above 0s");
                }
            }
        }
    }
}
