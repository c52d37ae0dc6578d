//! The settings of Feign's clients, and the circuit breaker that Spring Cloud puts around them.

use super::resilience::{self, Instance, Module};
use super::setting::Setting;
use crate::policy::CallSettings;
use faultlab_core::engine::Span;

const DEFAULT_TIMEOUT: Span = Span::from_secs(60);

pub(super) struct Feign<'s> {
    root: Setting<'s>,
    configs: Setting<'s>,
    /// The settings for all clients.
    pub(super) default: Setting<'s>,
    breakers: Setting<'s>,
}

impl<'s> Feign<'s> {
    pub(super) fn of(root: &Setting<'s>) -> Self {
        let at = |path: &str| root.any(&[&format!("spring.cloud.openfeign.{path}"), &format!("feign.{path}")]);
        let configs = at("client.config");
        let default = configs.at(at("client.default-config").text().as_deref().unwrap_or("default"));
        Self { root: root.clone(), configs, default, breakers: at("circuitbreaker.enabled") }
    }

    /// The settings of single clients.
    pub(super) fn clients(&self) -> Vec<Setting<'s>> {
        let mut clients = self.configs.children();
        clients.retain(|client| client.path != self.default.path && client.name() != "default");
        clients
    }

    /// An application that configures all clients of Feign is taken to make its calls with it.
    pub(super) fn makes_all_calls(&self) -> bool {
        self.default.is_set() || self.breakers.is_set()
    }

    pub(super) fn timeout(&self, client: &Setting) -> Span {
        let timeout = |config: &Setting| config.at("read-timeout").timeout();
        timeout(client).or_else(|| timeout(&self.default)).unwrap_or(DEFAULT_TIMEOUT)
    }

    /// Whether the breakers of a service have the configuration with its name.
    pub(super) fn has_groups(&self) -> bool {
        self.root.at("spring.cloud.openfeign.circuitbreaker.group.enabled").is_on()
    }

    /// What lies around the calls of a service.
    pub(super) fn guards(&self, service: &str) -> Vec<(Module, Instance<'s>)> {
        let modules = if self.breakers.is_on() { resilience::of_spring_cloud(&self.root) } else { &[] };
        let name = if self.has_groups() { service } else { "default" };
        modules.iter().map(|module| (*module, Instance::shared(&self.root, *module, name))).collect()
    }

    /// How a client without settings of its own calls.
    pub(super) fn usual_policy(&self) -> CallSettings {
        let mut policy = CallSettings { timeout: Some(self.timeout(&self.default)), ..Default::default() };
        self.guards("default").iter().for_each(|(_, guard)| guard.apply(&mut policy));
        policy
    }
}
