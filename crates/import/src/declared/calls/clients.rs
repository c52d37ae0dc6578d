//! Where requests begin.

use super::System;
use crate::declared::products::Role;
use crate::declared::routing::Destination;
use crate::graph::Graph;
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use std::cmp::Reverse;

impl System<'_> {
    /// A gateway that its own backends call is no root, and neither is any of those. Requests must still begin there.
    fn entrances_of_cycles(&self, graph: &Graph, starts: Vec<usize>) -> Vec<usize> {
        let mut reached = OrderedSet::new();
        graph.reach(starts, &mut reached);
        let mut candidates: Vec<usize> = self.places().filter(|place| !self.is_store(*place)).collect();
        candidates.order_by_key(|place| {
            (!self.is_entrance(*place), !self.is_outermost(*place), Reverse(graph.services[*place].calls().count()))
        });
        candidates.retain(|place| {
            let is_new = !reached.contains(place);
            graph.reach(vec![*place], &mut reached);
            is_new
        });
        candidates
    }

    /// Clients ask what an ingress names, and the programs that nothing calls.
    pub(super) fn find_clients(&self, graph: &mut Graph, entries: &[Destination]) {
        let roots = graph.roots();
        let entered: OrderedSet<usize> = entries.iter().map(|entry| entry.place).collect();
        // A version to which the mesh sends nothing gets no request.
        let is_routed_to = |place: usize| self.routing.called(place).is_some() && !self.components[place].is_standby;
        // Without a caller and a port, a program is a background job. If most are like that, the files just do not tell.
        let is_program = |place: &usize| self.roles[*place] == Role::Program;
        // Beside a proxy whose routes are known, a name such as `web-green` does not make an entrance.
        let has_routes = roots.iter().any(|root| self.components[*root].is_proxy);
        let seems_front = |place: usize| self.is_front(place) && !has_routes;
        let is_silent = |root: &usize| is_program(root) && !self.components[*root].listens && !seems_front(*root);
        let programs = self.places().filter(is_program).count();
        let has_ports = self.components.iter().any(|component| component.listens);
        let tells = has_ports && 2 * roots.iter().copied().filter(is_silent).count() <= programs;
        // Requests must begin somewhere, so the only root that calls others is the front even without a port.
        let may_be_front = |root: &&usize| !self.is_worker(**root) && graph.services[**root].calls().next().is_some();
        let is_alone = entries.is_empty() && roots.iter().filter(may_be_front).count() == 1;
        let calls_backend = |root: &usize| {
            graph.services[*root].calls().any(|call| is_program(&call.to.service) && !self.is_front(call.to.service))
        };
        let is_job = |root: &usize| {
            !entered.contains(root)
                && (self.is_worker(*root) || tells && is_silent(root) && !(is_alone && calls_backend(root)))
        };
        let answers = |root: &usize| {
            !self.roles[*root].is_store() && !is_job(root) && (entered.contains(root) || is_routed_to(*root))
        };
        let (mut asked, mut idle): (Vec<usize>, Vec<usize>) = roots.iter().copied().partition(answers);
        asked.extend(entries.iter().map(|entry| entry.place).filter(|entry| !self.roles[*entry].is_store()));
        // What only jobs call has callers that the files do not show.
        let callers = self.places().filter(|place| idle.binary_search(place).is_err());
        let called: OrderedSet<usize> =
            callers.flat_map(|place| graph.services[place].calls()).map(|call| call.to.service).collect();
        let of_jobs = idle.iter().flat_map(|job| graph.services[*job].calls()).map(|call| call.to.service);
        asked.extend(of_jobs.filter(|place| !self.is_store(*place) && !called.contains(place)));
        asked.extend(self.entrances_of_cycles(graph, [&asked[..], &idle].concat()));
        if asked.is_empty() {
            // Without any such program, the files are about what is left.
            asked = std::mem::take(&mut idle);
        }
        asked.sort_unstable();
        asked.dedup();
        // Where calls lead back to what clients ask, those are the ones to leave out.
        graph.calls_mut().filter(|call| asked.binary_search(&call.to.service).is_ok()).for_each(|call| call.weight = 0);
        self.routing.ask(graph, &asked, entries);
        let has_backends =
            |place: usize| self.roles[place] == Role::Proxy && graph.services[place].calls().next().is_some();
        let is_expected = |place: usize| {
            entered.contains(&place) || entries.is_empty() && (has_backends(place) || seems_front(place))
        };
        let unexpected = asked.iter().filter(|place| asked.len() > 1 && !is_expected(**place));
        let (uncalled, behind_jobs): (Vec<usize>, Vec<usize>) =
            unexpected.partition(|place| roots.contains(place) || called.contains(place));
        idle.retain(|place| asked.binary_search(place).is_err());
        let note = |title, places: &[usize]| listing(title, places.iter().map(|place| &graph.services[*place].name));
        let notes = [
            note("No file names a caller of these, so clients ask them directly", &uncalled)
                .map(|note| note + " Add the calls that their code makes."),
            note("Only programs that get no request call these, so clients ask them directly", &behind_jobs),
            note("No request reaches these", &idle),
        ];
        graph.about.extend(notes.into_iter().flatten());
    }
}
