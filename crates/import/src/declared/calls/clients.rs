//! Where requests begin.

use super::{System, only};
use crate::declared::routing::Destination;
use crate::graph::Graph;
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use std::cmp::Reverse;

type Places = OrderedSet<usize>;

fn called_by(graph: &Graph, callers: impl Iterator<Item = usize>) -> Places {
    callers.flat_map(|place| graph.services[place].calls()).map(|call| call.to.service).collect()
}

impl System<'_> {
    /// Clients ask what an ingress names, and the programs that nothing calls. A route leads to `standbys` with the weight 0.
    pub(super) fn find_clients(&self, graph: &mut Graph, entries: &[Destination], standbys: &Places) {
        let roots = graph.roots();
        let entered: Places = entries.iter().map(|entry| entry.place).collect();
        // Beside a proxy whose routes are known, a name such as `web-green` does not make an entrance.
        let has_routes = roots.iter().any(|root| self.components[*root].is_proxy);
        let seems_front = |place: usize| self.roles[place].is_front() && !has_routes;
        let jobs = self.jobs(graph, &roots, &seems_front, entered.is_empty());
        let is_routed_to = |place: usize| self.routing.called(place).is_some() && !standbys.contains(&place);
        let answers = |place: &usize| {
            !self.is_store(*place) && (entered.contains(place) || !jobs.contains(place) && is_routed_to(*place))
        };
        let idle: Places = roots.iter().copied().filter(|root| !answers(root)).collect();
        let mut asked: Places = roots.iter().chain(&entered).copied().filter(answers).collect();
        // What only jobs call has callers that the files do not show.
        let called = called_by(graph, self.places().filter(|place| !idle.contains(place)));
        asked.extend(
            called_by(graph, idle.iter().copied()).difference(&called).copied().filter(|it| !self.is_store(*it)),
        );
        asked.extend(self.entrances_of_cycles(graph, asked.iter().chain(&idle).copied().collect()));
        if asked.is_empty() {
            // Without any such program, the files are about what is left.
            asked.clone_from(&idle);
        }
        // Where calls lead back to what clients ask, those are the ones to leave out.
        graph.calls_mut().filter(|call| asked.contains(&call.to.service)).for_each(|call| call.weight = 0);
        self.routing.ask(graph, &asked, entries);
        let is_expected = |place: usize| {
            let has_backends = self.roles[place].is_proxy() && graph.services[place].calls().next().is_some();
            entered.contains(&place) || entries.is_empty() && (has_backends || seems_front(place))
        };
        let unexpected = asked.iter().filter(|place| asked.len() > 1 && !is_expected(**place));
        let (uncalled, behind_jobs): (Vec<usize>, Vec<usize>) =
            unexpected.partition(|place| roots.contains(place) || called.contains(place));
        let note = |title, places: &[usize]| listing(title, places.iter().map(|place| &graph.services[*place].name));
        let notes = [
            note("No file names a caller of these, so clients ask them directly", &uncalled)
                .map(|note| note + " Add the calls that their code makes."),
            note("Only programs that get no request call these, so clients ask them directly", &behind_jobs),
            note("No request reaches these", &Vec::from_iter(idle.difference(&asked).copied())),
        ];
        graph.about.extend(notes.into_iter().flatten());
    }

    /// Without a caller and a port, a program is a background job. If most are like that, the files just do not tell.
    fn jobs(&self, graph: &Graph, roots: &[usize], seems_front: &dyn Fn(usize) -> bool, needs_entry: bool) -> Places {
        let Self { components, roles, .. } = self;
        let is_silent = |root: &usize| roles[*root].is_program() && !components[*root].listens && !seems_front(*root);
        let mut jobs: Places = roots.iter().copied().filter(is_silent).collect();
        let programs = roles.iter().filter(|role| role.is_program()).count();
        if 2 * jobs.len() > programs || components.iter().all(|component| !component.listens) {
            jobs.clear();
        }
        // Requests must begin somewhere, so the only root that calls a backend is the front even without a port.
        let calls = |root: usize| graph.services[root].calls().map(|call| roles[call.to.service]);
        let first =
            only(roots.iter().copied().filter(|root| !roles[*root].is_background() && calls(*root).count() > 0));
        let front = first.filter(|root| needs_entry && calls(*root).any(|to| to.is_program() && !to.is_front()));
        jobs.retain(|job| Some(*job) != front);
        jobs.extend(roots.iter().copied().filter(|root| roles[*root].is_background()));
        jobs
    }

    /// A gateway that its own backends call is not a root, and neither is any of those. Requests must still begin there.
    fn entrances_of_cycles(&self, graph: &Graph, starts: Vec<usize>) -> Vec<usize> {
        let mut reached = OrderedSet::new();
        graph.reach(starts, &mut reached);
        let mut candidates: Vec<usize> = self.places().filter(|place| !self.is_store(*place)).collect();
        candidates.order_by_key(|place| {
            let role = self.roles[*place];
            Reverse((role.is_proxy(), role.is_front(), graph.services[*place].calls().count()))
        });
        candidates.retain(|place| {
            let is_new = !reached.contains(place);
            graph.reach(vec![*place], &mut reached);
            is_new
        });
        candidates
    }
}
