//! What clients experience.

use crate::registry::client::Client;
use crate::registry::config::Config;
use crate::registry::instance::Instance;
use crate::registry::layout::Layout;
use crate::registry::message::{Answer, Msg};
use crate::registry::name::Occupant;
use crate::registry::server::Server;
use faultlab_check::{Findings, Kind, Property, Remark, Service as Answers};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;

const NEVER_OUT: &str = "clients-never-run-out";
const NOBODY_ELSE: &str = "nobody-else-answers";
const SERVED: &str = "a-call-is-served";

pub(super) const CLAIMS: &[Property] = &[
    Property {
        name: NEVER_OUT,
        claim: "Once a client has known an instance of its service, its list is never empty while an instance is running. Instances that are not ready count too",
        why: "An empty list is an outage of the whole service, and almost always an error.",
        kind: Kind::Always,
    },
    Property {
        name: NOBODY_ELSE,
        claim: "A call is served by an instance of the service that was called",
        why: "Addresses are reused, and every list is slightly outdated.",
        kind: Kind::Always,
    },
    Property {
        name: SERVED,
        claim: "A call is served",
        why: "A registry with an empty list would satisfy all other properties.",
        kind: Kind::Sometimes,
    },
];

/// How many delays a call may take, with all that a client that caches nothing has to ask before.
const STEPS: u64 = 12;

/// Without faults every call is served, if all instances that clients know are there.
pub(crate) fn answers(config: &Config) -> Answers<Msg> {
    let attempts = config.call_timeout.times(config.attempts.into());
    let asks = config.request_timeout.times(u64::from(config.registries) + 1);
    Answers::new((attempts + asks).times(2), STEPS)
        .under(can_serve)
        .answered_by(|answer| matches!(answer, Answer::Served { .. }))
}

/// `None` if a call may rightly fail: a client's list is empty or has an instance that is gone, the registries have no leader, or messages
/// take so long that clients give up. Else the elections so far, as a number.
fn can_serve(world: &World<Msg>) -> Option<u64> {
    let (mut leads, mut shared) = (None, false);
    for node in world.ids() {
        if let Some(server) = world.actor::<Server>(node) {
            shared |= server.core().is_some();
            leads = leads.max(server.leads().filter(|_| world.is_up(node)));
            // A registry that is down costs its clients a timeout for each question.
            world.is_up(node).then_some(())?;
        } else if let Some(client) = world.actor::<Client>(node) {
            let there = |(known, ready): (Occupant, bool)| {
                let instance = world.actor::<Instance>(known.address);
                ready && world.is_up(known.address) && instance.is_some_and(|it| it.serves() && it.boot() == known.boot)
            };
            let cache = client.cache();
            let good = cache.list().next().is_some() && cache.list().all(there);
            (!world.is_up(node) || good && client.can_wait_for(world.slowest())).then_some(())?;
        }
    }
    if shared { leads } else { Some(0) }
}

/// What each client had.
#[derive(Debug)]
pub struct Calls {
    layout: Layout,
    /// The start of each client, and how many instances it knew then.
    knew: OrderedMap<NodeId, (u32, usize)>,
    has_known_any: bool,
    /// Whether a call has failed because no instance on its client's list was ready.
    has_lacked_ready: bool,
}

impl Calls {
    pub(super) fn new(layout: Layout) -> Self {
        Self { layout, knew: OrderedMap::new(), has_known_any: false, has_lacked_ready: false }
    }

    pub(super) fn look_at(&mut self, world: &World<Msg>, node: NodeId, client: &Client, findings: &mut Findings) {
        let now = (world.incarnation(node), client.cache().len());
        let before = self.knew.insert(node, now).unwrap_or_default();
        self.has_known_any |= now.1 > 0;
        if now.1 == 0 && before.1 > 0 && before.0 == now.0 {
            self.look_at_empty(world, node, client, findings);
        }
    }

    fn look_at_empty(&self, world: &World<Msg>, node: NodeId, client: &Client, findings: &mut Findings) {
        let lives = |node: &NodeId| {
            let instance = world.actor::<Instance>(*node);
            world.is_up(*node) && instance.is_some_and(|it| it.serves() && it.service() == client.service())
        };
        if let Some(living) = self.layout.instances().find(lives) {
            let (name, living) = (&world.info(node).name, &world.info(living).name);
            let text =
                text!("{name} has no instance of {:?} in its list, although {living} is running", client.service());
            findings.broken(NEVER_OUT, text);
        }
    }

    pub(super) fn end(&self, findings: &mut Findings) {
        if !self.has_known_any {
            findings.untested(NEVER_OUT, "no client knew an instance");
        }
        if self.has_lacked_ready {
            findings.untested(NEVER_OUT, "a client had only instances that were not ready");
            let note = "calls failed because health checks had marked all instances of a service as not ready. With `fail_open`, clients call them anyway.";
            findings.remark(Remark::note(note));
        }
    }

    pub(super) fn look_at_answers(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            if let HistoryEvent::Return { client: node, ret: Some(Answer::NobodyKnown), .. } = event
                && let Some(client) = world.actor::<Client>(*node)
            {
                let cache = client.cache();
                self.has_lacked_ready |= !cache.is_empty() && cache.list().all(|(_, ready)| !ready);
                // The list may have become empty while no instance was running.
                if cache.is_empty() && cache.knew() {
                    self.look_at_empty(world, *node, client, findings);
                }
            }
            let HistoryEvent::Return { client, ret: Some(Answer::Served { by, service, .. }), .. } = event else {
                continue;
            };
            let Some(wanted) = world.actor::<Client>(*client).map(Client::service) else { continue };
            findings.happened(SERVED);
            if wanted != *service {
                let name = &world.info(*client).name;
                let text = text!("{name} called {wanted:?}, but {by:?} of {service:?} served the call");
                findings.broken(NOBODY_ELSE, text);
            }
        }
    }
}
