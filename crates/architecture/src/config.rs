//! `[config]` of a scenario: the services and queues, and how they are called.

use crate::brief::Brief;
use crate::bugs::Bug;
use crate::calls::{Call, CallSettings, Stage};
use crate::mesh::Mesh;
use crate::tracing::{OnCall, Tracing};
use crate::{Guessed, MessageQueue, Service};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Settings of a graph of services.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The services by name, as in shop = { calls = ["inventory"] }.
    pub services: BTreeMap<String, Service>,
    /// Queues of messages by name, as in orders = { consumer = "billing" }. Services and clients call them like services.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub queues: BTreeMap<String, MessageQueue>,
    /// How services are called, by clients and by each other.
    pub calls: CallSettings,
    /// Over how many zones instances and clients are spread: the first of each lies in the first zone, the second in the second.
    pub zones: u32,
    /// On how many machines the instances run. The first machine lies in the first zone, the second in the second. If left out, each
    /// instance has a machine of its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub machines: Option<u32>,
    /// What an import has guessed, as in ["rate", "time", "calls", "workers", "timeout", "retries"]. `impact` marks the results that
    /// rest on it. It changes nothing in a run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub guessed: Vec<Guessed>,
    /// The queues, services and calls that an import has made up or has only weak evidence for, as in ["mail-queue", "cart -> db"]. It
    /// changes nothing in a run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unconfirmed: Vec<String>,
    /// Who makes the calls of services: their own "library" (the default), a "sidecar" for each instance, a "node-proxy" that some share, or a
    /// "gateway" for all, as in "sidecar" or { place = "sidecar", time = "1ms" }.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mesh: Option<Brief<Mesh>>,
    /// How requests are traced, and which traces are kept: { headers = "w3c", share = "1%" }. If left out, nothing is said
    /// about traces.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tracing: Option<Tracing>,
    /// Who looks for the cause of an incident, and with what: { signals = ["metrics", "logs", "traces"] }. If left out, incidents are not examined.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_call: Option<OnCall>,
    /// A bug to plant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug: Option<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        let services = BTreeMap::from([("service".to_owned(), Service::default())]);
        Self {
            services,
            queues: BTreeMap::new(),
            calls: CallSettings::default(),
            zones: 1,
            machines: None,
            guessed: Vec::new(),
            unconfirmed: Vec::new(),
            mesh: None,
            tracing: None,
            on_call: None,
            bug: None,
        }
    }
}

impl Config {
    /// The calls of each service and each of its endpoints.
    pub fn routes(&self) -> impl Iterator<Item = Route<'_>> {
        self.services.iter().flat_map(|(service, settings)| {
            let endpoints = settings.endpoints.iter().map(|(name, endpoint)| (Some(name.as_str()), &endpoint.calls));
            let all = [(None, &settings.calls)].into_iter().chain(endpoints);
            all.map(|(endpoint, stages)| Route { service, endpoint, stages })
        })
    }
}

/// What a request to a service or to one of its endpoints calls.
#[derive(Clone, Copy, Debug)]
pub struct Route<'c> {
    pub service: &'c str,
    pub endpoint: Option<&'c str>,
    pub stages: &'c [Stage],
}

impl<'c> Route<'c> {
    pub fn calls(self) -> impl Iterator<Item = &'c Call> {
        self.stages.iter().flat_map(Stage::calls)
    }
}
