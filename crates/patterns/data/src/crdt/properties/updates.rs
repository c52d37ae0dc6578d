//! Which updates a replica makes and applies, and its value afterwards.

use super::model::lacking;
use super::{CAUSAL, CONVERGENT, Made, Observer, SPECIFIED, TRUE, UNIQUE, View, replica};
use crate::crdt::Op;
use crate::crdt::message::Msg;
use crate::crdt::replica::Replica;
use crate::crdt::types::Dot;
use faultlab_check::Findings;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::sim::World;
use faultlab_core::text;

/// With more keys than this, an exchange is judged by the keys of its updates. All keys are compared at the end.
const FEW_KEYS: usize = 32;

impl Observer {
    /// Judges a replica that has handled an input.
    pub(super) fn judge(&mut self, world: &World<Msg>, node: NodeId, replica: &Replica, findings: &mut Findings) {
        let mut queries = self.follow(world, node, replica, findings);
        let writes = world.node(node).disk().journal.len();
        let wrote = std::mem::replace(&mut self.views[node.index()].journal, writes) != writes;
        if self.queries.len() <= FEW_KEYS && (wrote || self.derailed || !queries.is_empty()) {
            queries.clear();
            queries.extend(self.queries.iter());
        }
        self.compare(world, node, &queries, findings);
    }

    /// Gives the model the updates that are new at the replica, and returns the reads that show their effects.
    fn follow(&mut self, world: &World<Msg>, node: NodeId, replica: &Replica, findings: &mut Findings) -> Vec<Op> {
        let incarnation = Some(world.incarnation(node));
        let starts = self.views[node.index()].incarnation != incarnation;
        if starts {
            self.views[node.index()] = View { incarnation, ..View::default() };
        }
        let dots: Vec<_> = replica.document.seen().without(&self.views[node.index()].seen).collect();
        let (name, mut queries) = (world.name(node), Vec::new());
        if dots.is_empty() && !starts {
            return queries;
        }
        if let Some((client, (number, dot))) = replica.sessions.iter().find(|(_, (_, dot))| !starts && dots == [*dot]) {
            self.register(world, node, (*client, *number), *dot, findings);
        }
        // After a restart all updates are new, so each is looked up once and not at every comparison.
        let depth = |dot: &Dot| self.made.get(dot).map(|made| made.event.depth);
        let mut dots: Vec<_> = dots.into_iter().map(|dot| (depth(&dot), dot)).collect();
        dots.order_by_key(|(depth, _)| *depth);
        let View { seen, model, served, .. } = &mut self.views[node.index()];
        seen.merge(replica.document.seen());
        for (_, dot) in dots {
            let Some(made) = self.made.get_mut(&dot) else {
                findings.violated(&TRUE, text!("{name} has {dot}, which no client asked for"));
                self.derailed = true;
                continue;
            };
            if let Some(missing) = lacking(&model.vector, &made.event.past) {
                let text = text!("{name} has `{}` ({dot}) without the earlier {missing}", made.event.op);
                findings.violated(&CAUSAL, text);
                self.derailed = true;
            }
            made.holders |= 1 << node.0;
            model.apply(&made.event);
            queries.push(made.event.op.query());
            served.extend(starts.then_some(made.request));
        }
        for open in self.open.values_mut().filter(|open| open.replica == node && open.op.is_read()) {
            open.values.push(model.read(open.op));
        }
        queries
    }

    /// The replica has made an update for a request.
    fn register(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        request: (NodeId, u64),
        dot: Dot,
        findings: &mut Findings,
    ) {
        let Some(&(id, op)) = self.requests.get(&request) else { return };
        let (name, view) = (world.name(node), &mut self.views[node.index()]);
        if view.served.insert(request.0, request.1) >= Some(request.1) {
            findings.violated(&TRUE, text!("{name} applies an old request of {}: `{op}`", world.name(request.0)));
        }
        let event = view.model.event(dot, op, world.local_clock(node));
        let mut made = Made { event, request, holders: 0, acknowledged: false, applied_again: false };
        // A dot is free again if a crash took its update back before any other node learned of it.
        let is_known = |old: &&Made| old.acknowledged && !old.applied_again || old.holders != 1 << node.0;
        if let Some(old) = self.made.get(&dot).filter(is_known) {
            let text = text!("{name} gives `{op}` the dot {dot}, which an earlier `{}` has", old.event.op);
            findings.violated(&UNIQUE, text);
            self.derailed = true;
            self.has_reused_dot = true;
            // A replica with this dot may have either update, so only what is true of both is demanded.
            made.holders = old.holders;
            made.event.past.clear();
        }
        self.made.insert(dot, made);
        if let Some(open) = self.open.get_mut(&id) {
            open.dots.push(dot);
        }
    }

    /// Compares the answers of a replica with those of its model, and of a peer with the same updates.
    pub(super) fn compare(&mut self, world: &World<Msg>, node: NodeId, queries: &[Op], findings: &mut Findings) {
        let Some(Replica { document, .. }) = replica(world, node).filter(|_| !queries.is_empty()) else { return };
        let (name, seen) = (&world.info(node).name, document.seen());
        let peers = self.config.replicas().filter(|peer| *peer != node);
        let twin =
            peers.filter_map(|peer| Some((peer, &replica(world, peer)?.document))).find(|it| it.1.seen() == seen);
        for query in queries {
            let (value, expected) = (document.read(*query), self.views[node.index()].model.read(*query));
            if value != expected && !self.derailed {
                let text = text!("{name} answers `{query}` with {value}, but its updates {seen} give {expected}");
                findings.violated(&SPECIFIED, text);
                self.derailed = true;
            }
            if let Some((peer, other)) = twin.map(|(peer, twin)| (peer, twin.read(*query))).filter(|it| it.1 != value) {
                let peer = &world.info(peer).name;
                let text = text!("{name} and {peer} both have {seen}, but answer `{query}` with {value} and {other}");
                findings.violated(&CONVERGENT, text);
            }
        }
    }
}
