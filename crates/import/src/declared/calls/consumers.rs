//! Programs that take their work from a queue.

use super::System;
use super::stages::weight;
use crate::declared::evidence::{Rank, Role};
use crate::graph::{Call, Graph, Way};
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

impl System<'_> {
    /// A program that nothing calls, and that has the address of a broker to which others write, reads from it.
    pub(super) fn connect_consumers(&self, graph: &mut Graph, entered: &OrderedSet<usize>) {
        let Self { components, roles, .. } = self;
        let roots: OrderedSet<usize> = graph.roots().into_iter().collect();
        let answers = |place: &usize| {
            !roots.contains(place) || roles[*place].is_front() || entered.contains(place) || components[*place].listens
        };
        let mut stores: OrderedMap<usize, Vec<usize>> = OrderedMap::new();
        let mut with_broker = OrderedSet::new();
        for user in self.places().filter(|place| roles[*place].is_program()) {
            let called = graph.services[user].calls().map(|call| call.to.service);
            for store in called.filter(|place| matches!(roles[*place], Role::Broker | Role::Cache)) {
                stores.entry(store).or_default().push(user);
                with_broker.extend((roles[store] == Role::Broker).then_some(user));
            }
        }
        let mut consumers = Vec::new();
        for (store, users) in stores {
            let is_broker = roles[store] == Role::Broker;
            let has_writer = users.iter().any(answers);
            let reads = |user: &usize| match is_broker {
                true if components[*user].reads_messages => true,
                true => roots.contains(user) && roles[*user].is_background() || has_writer && !answers(user),
                // Workers also take their jobs from Redis, if they have no broker.
                false => roots.contains(user) && roles[*user] == Role::Worker && !with_broker.contains(user),
            };
            let (readers, writers): (Vec<usize>, Vec<usize>) = users.iter().copied().partition(reads);
            let answers_too = |reader: &usize| components[*reader].reads_messages && components[*reader].listens;
            for reader in readers.into_iter().filter(|reader| !writers.is_empty() || answers_too(reader)) {
                let service = &mut graph.services[reader];
                service.work.stages.retain(|stage| stage.iter().all(|call| call.to.service != store));
                if writers.is_empty() {
                    service.notes.push(format!(
                        "Guessed to only read from {}, as its files name no output. If its code sends there, add that call.",
                        self.name(store)
                    ));
                    continue;
                }
                if !is_broker {
                    service.work.stages.insert(0, vec![Call::to(store, weight(Rank::Addressed))]);
                }
                // The writers send the messages, so that a reader which also uses the store makes none for itself.
                let queued = Call { way: Way::Queued, ..Call::to(reader, weight(Rank::Configured)) };
                let senders = if is_broker { std::slice::from_ref(&store) } else { &writers[..] };
                senders.iter().for_each(|sender| graph.services[*sender].work.stages.push(vec![queued]));
                consumers.push(format!("{} from {}", self.name(reader), self.name(store)));
            }
        }
        graph.about.extend(listing("Guessed to read messages, so no request waits for them", consumers));
    }
}
