//! What a test sees of services and their callers.

use super::calls::Route;
use super::{client, instance};
use faultlab_core::actor::Actor;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_policy::calling::State;

pub use super::Services;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// An instance of a service that has started.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Instance<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `api-2`.
    pub name: &'w str,
    /// `starting`, `ready`, `draining` or `finishing`.
    pub phase: &'static str,
    /// The version that it runs.
    pub version: u32,
    /// How many requests it can work on at a time.
    pub workers: u32,
    /// How many it works on.
    pub busy: u32,
    /// How many wait for a worker.
    pub waiting: usize,
    /// How many requests it has received since it started, retries included.
    pub received: u64,
    /// How many of them it has answered with success.
    pub succeeded: u64,
    /// How many it has failed or refused.
    pub failed: u64,
}

/// What a client or an instance knows of one service that it calls.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Call<'w> {
    /// The client or the instance.
    pub caller: &'w str,
    /// The instances that it sends requests to. Those that it has ejected are not among them.
    pub instances: Vec<&'w str>,
    /// Whether a circuit breaker refuses all its requests.
    pub is_breaker_open: bool,
}

/// The methods that a `World<Msg>` has in a test of `services`.
pub trait View: AsRef<World<Msg>> {
    /// The instances of a service that have started.
    ///
    /// # Panics
    /// If there is no such service.
    fn instances(&self, service: &str) -> Vec<Instance<'_>> {
        let world = self.as_ref();
        assert_exists(world, service);
        let own = world.running::<instance::Instance>().filter(|(id, _)| belongs(world.name(*id), service));
        let instances = own.map(|(id, instance)| Instance {
            id,
            name: world.name(id),
            phase: instance.role(),
            version: instance.version(),
            workers: instance.workers(),
            busy: instance.busy(),
            waiting: instance.waiting(),
            received: instance.books.came,
            succeeded: instance.books.ok,
            failed: instance.books.failed,
        });
        instances.filter(|instance| instance.phase != "absent").collect()
    }

    /// The running clients and instances that call a service.
    ///
    /// # Panics
    /// If there is no such service.
    fn callers(&self, service: &str) -> Vec<Call<'_>> {
        let world = self.as_ref();
        assert_exists(world, service);
        let clients = world.running::<client::Client>().map(|(id, client)| (id, &client.calls.routes));
        let instances = world.running::<instance::Instance>().map(|(id, instance)| (id, &instance.calls.routes));
        let routes = clients.chain(instances).flat_map(|(id, routes)| routes.iter().map(move |route| (id, route)));
        let is_meant = |route: &Route| route.plan.to.iter().any(|id| belongs(world.name(*id), service));
        let calls = routes.filter(|(_, route)| is_meant(route)).map(|(id, route)| Call {
            caller: world.name(id),
            instances: route.usable().iter().map(|place| world.name(route.plan.to[*place as usize])).collect(),
            is_breaker_open: route.breaker.as_ref().is_some_and(|breaker| breaker.state() == State::Open),
        });
        calls.collect()
    }
}

impl View for World<Msg> {}

/// The only instance of a service has its name, and several have a number each.
fn belongs(instance: &str, service: &str) -> bool {
    let number = instance.strip_prefix(service).and_then(|rest| rest.strip_prefix('-'));
    instance == service || number.is_some_and(|number| number.parse::<u32>().is_ok())
}

/// With a misspelt name every property would hold.
fn assert_exists(world: &World<Msg>, service: &str) {
    let exists = world.actors::<instance::Instance>().any(|(id, _)| belongs(world.name(id), service));
    assert!(exists, "the scenario has no service `{service}`");
}
