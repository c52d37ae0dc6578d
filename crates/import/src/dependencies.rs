//! Graphs of dependencies: who called whom how often, as Jaeger and Zipkin sum it up from their traces.
//!
//! They have no times. What a service is asked is the sum of the calls to it, so the calls that it makes can be told for one request.

use super::Refusal;
use super::graph::{ALWAYS, Call, Graph, Pace, Service, Target};
use super::json::{self, Many, Word};
use super::names::{distinct, valid};
use super::numbers::count;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use serde::Deserialize;

/// The answer of an API, or one edge.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Object<'t> {
    #[serde(borrow, default)]
    data: Many<Object<'t>>,
    #[serde(borrow, default, alias = "edges")]
    dependencies: Many<Object<'t>>,
    #[serde(borrow, default)]
    parent: Word<'t>,
    #[serde(borrow, default)]
    child: Word<'t>,
    #[serde(borrow, default)]
    call_count: Word<'t>,
    #[serde(borrow, default)]
    error_count: Word<'t>,
}

/// Calls and failed calls by caller and called.
#[derive(Debug, Default)]
pub(super) struct Links(OrderedMap<(String, String), (u64, u64)>);

impl Links {
    /// Adds the edges of a text.
    pub(super) fn read(&mut self, text: &str) -> Result<(), Refusal> {
        json::each(text, |Many(objects): Many<Object<'_>>| objects.iter().for_each(|object| self.take(object)))
    }

    fn take(&mut self, object: &Object<'_>) {
        object.data.0.iter().chain(&object.dependencies.0).for_each(|inner| self.take(inner));
        if !object.parent.is_empty() && !object.child.is_empty() {
            let (calls, errors) = self.0.entry((object.parent.to_string(), object.child.to_string())).or_default();
            *calls = calls.saturating_add(object.call_count.number().max(1));
            *errors = errors.saturating_add(object.error_count.number());
        }
    }

    pub(super) fn graph(&self) -> Result<Graph, Refusal> {
        if self.0.is_empty() {
            let help = "ask for a longer time when you export it; Jaeger needs a job that computes dependencies";
            return Err(Refusal::whole("the graph has no edge", help));
        }
        let names: OrderedSet<&str> = self.0.keys().flat_map(|(parent, child)| [&**parent, &**child]).collect();
        let places: OrderedMap<&str, usize> =
            names.into_iter().enumerate().map(|(place, name)| (name, place)).collect();
        // How often each service is called, how many of these calls failed, and the most calls that it makes of one other.
        let mut called = vec![(0_u64, 0_u64, 0_u64); places.len()];
        for ((parent, child), (calls, errors)) in self.0.iter().filter(|((parent, child), _)| parent != child) {
            let (asked, failed, _) = &mut called[places[&**child]];
            (*asked, *failed) = (asked.saturating_add(*calls), failed.saturating_add(*errors));
            let most = &mut called[places[&**parent]].2;
            *most = (*most).max(*calls);
        }
        let names = distinct(places.keys().map(|name| valid(name, "service")));
        let service = |(name, known_as): (String, &&str)| Service {
            name,
            known_as: (*known_as).to_owned(),
            ..Service::default()
        };
        let mut services: Vec<Service> = names.into_iter().zip(places.keys()).map(service).collect();
        for ((parent, child), (calls, _)) in &self.0 {
            let (parent, child) = (places[&**parent], places[&**child]);
            // Nothing says how often clients ask: as if each of their requests made the most frequent call once.
            let (asked, _, most) = called[parent];
            let requests = if asked == 0 { most } else { asked };
            services[parent].work.stages.push(vec![Call::counted(Target::service(child), *calls, requests)]);
        }
        for (service, (asked, failed, _)) in services.iter_mut().zip(&called) {
            service.work.errors = (u128::from(*failed) * u128::from(ALWAYS) / u128::from((*asked).max(1))) as u64;
        }
        let calls = self.0.values().fold(0_u64, |sum, (calls, _)| sum.saturating_add(*calls));
        let about = format!(
            "{} between {}. They say who calls whom how often, and not how long it takes: each service works for 1 ms. Traces would tell.",
            count(calls, "call"),
            count(services.len() as u64, "service"),
        );
        let note = "A guess: set how often your clients ask.".to_owned();
        let pace = Pace { is_guess: true, per_thousand_seconds: 100_000, note };
        Ok(Graph { about: vec![about], services, pace, ..Graph::default() })
    }
}
