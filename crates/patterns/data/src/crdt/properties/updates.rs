//! Which updates a replica makes and applies, and its value afterwards.

use super::model::{has, lacking};
use super::{Broken, CAUSAL, CONVERGENT, KEPT, Made, Observer, SPECIFIED, TRUE, UNIQUE, View, replica};
use crate::crdt::Op;
use crate::crdt::message::Msg;
use crate::crdt::replica::Replica;
use crate::crdt::types::Dot;
use faultlab_check::Findings;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::sim::World;

/// With more keys than this, an exchange is judged by the keys of its updates. All keys are compared at the end.
const FEW_KEYS: usize = 32;

impl Observer {
    /// Judges a replica that has handled an input.
    pub(super) fn judge(&mut self, world: &World<Msg>, node: NodeId, replica: &Replica, findings: &mut Findings) {
        let mut queries = Vec::new();
        if !self.derailed
            && let Err((claim, text)) = self.follow(world, node, replica, &mut queries)
        {
            findings.violated(claim, format!("{} {text}", world.info(node).name));
            self.derailed = true;
            for other in [UNIQUE, CAUSAL, SPECIFIED, TRUE, KEPT].iter().filter(|other| *other != claim) {
                findings
                    .untested(other.name, "after another violation, the updates of a replica could not be followed");
            }
        }
        let writes = world.node(node).disk().journal.len();
        let wrote = std::mem::replace(&mut self.views[node.index()].journal, writes) != writes;
        if self.queries.len() <= FEW_KEYS && (wrote || self.derailed || self.has_wrong_value || !queries.is_empty()) {
            queries.clear();
            queries.extend(self.queries.iter());
        }
        self.compare(world, node, &queries, findings);
    }

    /// Gives the model the updates that are new at the replica, and collects the reads that show their effects.
    fn follow(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        replica: &Replica,
        queries: &mut Vec<Op>,
    ) -> Result<(), Broken> {
        let incarnation = Some(world.incarnation(node));
        let starts = self.views[node.index()].incarnation != incarnation;
        if starts {
            self.views[node.index()] = View { incarnation, ..View::default() };
        }
        let dots = self.news(node, replica)?;
        if dots.is_empty() && !starts {
            return Ok(());
        }
        if let Some((client, (number, dot))) = replica.sessions.iter().find(|(_, (_, dot))| !starts && dots == [*dot]) {
            self.register(world, node, (*client, *number), *dot)?;
        }
        // After a restart all updates are new, so each is looked up once and not at every comparison.
        let depth = |dot: &Dot| self.made.get(dot).map(|made| made.event.depth);
        let mut dots: Vec<_> = dots.into_iter().map(|dot| (depth(&dot), dot)).collect();
        dots.order_by_key(|(depth, _)| *depth);
        let View { model, served, .. } = &mut self.views[node.index()];
        for (_, dot) in dots {
            let made =
                self.made.get_mut(&dot).ok_or_else(|| (&TRUE, format!("has {dot}, which no client asked for")))?;
            if let Some(missing) = lacking(&model.vector, &made.event.past) {
                return Err((&CAUSAL, format!("has `{}` ({dot}) without the earlier {missing}", made.event.op)));
            }
            made.holders |= 1 << node.0;
            model.apply(&made.event);
            queries.push(made.event.op.query());
            served.extend(starts.then_some(made.request));
        }
        for open in self.open.values_mut().filter(|open| open.replica == node && open.op.is_read()) {
            open.values.push(model.read(open.op));
        }
        Ok(())
    }

    /// The updates that the replica has and its model has not.
    fn news(&self, node: NodeId, replica: &Replica) -> Result<Vec<Dot>, Broken> {
        let vector = &self.views[node.index()].model.vector;
        let mut dots = Vec::new();
        for (first, last) in replica.document.seen().runs().map(|run| run.into_inner()) {
            if first.number > 1 {
                return Err((&CAUSAL, format!("has {first} without the update before it")));
            }
            let all = (1..=last.number).rev().map(|number| Dot { number, ..last });
            dots.extend(all.take_while(|dot| !has(vector, *dot)));
        }
        Ok(dots)
    }

    /// The replica has made an update for a request.
    fn register(&mut self, world: &World<Msg>, node: NodeId, request: (NodeId, u64), dot: Dot) -> Result<(), Broken> {
        let Some(&(id, op)) = self.requests.get(&request) else { return Ok(()) };
        // A dot is free again if a crash took its update back before any other node learned of it.
        let is_known = |old: &&Made| old.acknowledged && !old.applied_again || old.holders != 1 << node.0;
        if let Some(old) = self.made.get(&dot).filter(is_known) {
            return Err((&UNIQUE, format!("gives `{op}` the dot {dot}, which an earlier `{}` has", old.event.op)));
        }
        let view = &mut self.views[node.index()];
        if view.served.insert(request.0, request.1) >= Some(request.1) {
            return Err((&TRUE, format!("applies an old request of {}: `{op}`", world.info(request.0).name)));
        }
        let event = view.model.event(dot, op, world.local_clock(node));
        self.made.insert(dot, Made { event, request, holders: 0, acknowledged: false, applied_again: false });
        if let Some(open) = self.open.get_mut(&id) {
            open.dots.push(dot);
        }
        Ok(())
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
            if value != expected && !self.derailed && !self.has_wrong_value {
                let text = format!("{name} answers `{query}` with {value}, but its updates {seen} give {expected}");
                findings.violated(&SPECIFIED, text);
                self.has_wrong_value = true;
            }
            if let Some((peer, other)) = twin.map(|(peer, twin)| (peer, twin.read(*query))).filter(|it| it.1 != value) {
                let peer = &world.info(peer).name;
                let text = format!("{name} and {peer} both have {seen}, but answer `{query}` with {value} and {other}");
                return findings.violated(&CONVERGENT, text);
            }
        }
    }
}
