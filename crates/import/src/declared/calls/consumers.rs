//! Programs that take their work from a queue.

use super::System;
use super::hints::{ADDRESS, BACKEND};
use crate::declared::products::Role;
use crate::graph::{Call, Graph, Way};
use crate::numbers::list;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

impl System<'_> {
    /// A program that nothing calls, and that has the address of a broker to which others write, reads from it.
    pub(super) fn connect_consumers(&self, graph: &mut Graph, entered: &OrderedSet<usize>) {
        let roots: OrderedSet<usize> = graph.roots().into_iter().collect();
        let is_asked = |place: usize| self.is_front(place) || entered.contains(&place);
        let mut consumers = Vec::new();
        let mut stores: OrderedMap<usize, Vec<usize>> = OrderedMap::new();
        let mut with_broker = OrderedSet::new();
        for user in self.places().filter(|place| self.roles[*place] == Role::Program) {
            let called = graph.services[user].calls().map(|call| call.to.service);
            for store in called.filter(|place| matches!(self.roles[*place], Role::Broker | Role::Cache)) {
                stores.entry(store).or_default().push(user);
                with_broker.extend((self.roles[store] == Role::Broker).then_some(user));
            }
        }
        for (store, users) in stores {
            let is_broker = self.roles[store] == Role::Broker;
            let has_called_writer =
                users.iter().any(|user| !roots.contains(user) || is_asked(*user) || self.components[*user].listens);
            let reads = |user: &usize| {
                // Workers also take their jobs from Redis, if they have no broker.
                let is_its_queue = is_broker || !with_broker.contains(user) && self.takes_jobs(*user);
                let is_silent = !is_asked(*user) && !self.components[*user].listens;
                let seems_to = self.is_worker(*user) || is_broker && has_called_writer && is_silent;
                roots.contains(user) && is_its_queue && seems_to || is_broker && self.components[*user].reads_messages
            };
            let (readers, writers): (Vec<usize>, Vec<usize>) = users.iter().copied().partition(reads);
            let answers_too =
                |reader: &usize| self.components[*reader].reads_messages && self.components[*reader].listens;
            for reader in readers.into_iter().filter(|reader| !writers.is_empty() || answers_too(reader)) {
                graph.services[reader].work.stages.retain(|stage| stage.iter().all(|call| call.to.service != store));
                if writers.is_empty() {
                    let note = format!(
                        "Guessed to only read from {}, as its files name no output. If its code sends there, add that call.",
                        self.name(store)
                    );
                    graph.services[reader].notes.push(note);
                    continue;
                }
                // The writers send the messages, so that a reader which also uses the store makes none for itself.
                let queued = Call { way: Way::Queued, ..Call::to(reader, BACKEND) };
                let senders = if is_broker { std::slice::from_ref(&store) } else { &writers[..] };
                senders.iter().for_each(|sender| graph.services[*sender].work.stages.push(vec![queued]));
                if !is_broker {
                    graph.services[reader].work.stages.insert(0, vec![Call::to(store, ADDRESS)]);
                }
                consumers.push(format!("{} from {}", self.components[reader].name, self.components[store].name));
            }
        }
        if !consumers.is_empty() {
            graph.about.push(format!("Guessed to read messages, so no request waits for them: {}.", list(&consumers)));
        }
    }
}
