//! Settling: the second phase of a run, which shows whether a cluster recovers.
//!
//! Liveness cannot be judged while faults go on. Ending all of them asks too little, for a whole cluster without a fault
//! recovers from almost anything. So, as in TigerBeetle's simulator, a *core* of servers is healed and everything else
//! is frozen as it stands: a node that is down stays down, a node that is cut off stays cut off, and a node that can
//! send but not receive goes on sending. The core then has what the pattern's guarantee requires, and must converge by
//! itself.
//!
//! Within the core, which the clients belong to, messages take a millisecond and none is lost, disks work and clocks
//! run true; what a clock shows stays. Nothing new goes wrong, and clients are asked nothing new.

use super::handle::code;
use super::{Event, Settled, World};
use crate::actor::Protocol;
use crate::engine::NodeId;
use crate::engine::Text;
use crate::engine::random::{Domain, Stream};
use crate::engine::trace::{Impairment, RecordId, RecordKind};
use crate::sim::fault::{Candidate, Targets};
use crate::sim::host::candidates;
use crate::text;

impl<P: Protocol> World<P> {
    #[cold]
    #[inline(never)]
    pub(super) fn settle(&mut self) {
        let Some(settle) = &self.settle else { return };
        let (core, healed, text) = choose(&settle.core, &candidates(&self.hosts), self.seed);
        let cause = self.trace(None, None, || RecordKind::Settle { text, core: core.clone() });
        self.digest_event(NodeId(core.len() as u32), code::SETTLE);
        self.network.settle(&healed);
        self.review_stalls();
        self.let_go_within(&healed);
        for node in healed {
            self.make_well(node, cause);
        }
        self.settled = Some(Settled { since: self.now, core });
    }

    /// Mends whatever is wrong with the node, at once.
    fn make_well(&mut self, node: NodeId, cause: RecordId) {
        self.mend(node, cause);
        let host = &mut self.hosts[node.index()];
        host.downs = 0;
        host.machine.failed = false;
        if host.pauses > 0 {
            host.pauses = 1;
            self.resume(node, cause);
        }
        if !self.hosts[node.index()].up {
            self.queue.push(self.now, Event::Start(node, Some(cause)));
        }
    }

    fn mend(&mut self, node: NodeId, cause: RecordId) {
        let wrong = self.hosts[node.index()].machine.mend();
        self.continue_sync(node);
        if wrong.contains(&Impairment::ClockDrift) {
            self.change_drift(node);
        }
        self.hosts[node.index()].look_at_machine();
        for of in wrong {
            self.trace(Some(cause), Some(node), || RecordKind::Mended { of });
        }
    }
}

/// The servers of the core, the same with all clients, and the text for the trace.
fn choose(who: &Targets, nodes: &[Candidate], seed: u64) -> (Vec<NodeId>, Vec<NodeId>, Text) {
    let mut core = who.choose(nodes, &mut Stream::new(seed, Domain::Settle, 0));
    core.retain(|node| !nodes[node.index()].info.client);
    let names: Vec<&str> = core.iter().map(|node| nodes[node.index()].info.name.as_str()).collect();
    let clients = (0..nodes.len() as u32).map(NodeId).filter(|node| nodes[node.index()].info.client);
    let healed = core.iter().copied().chain(clients).collect();
    (core, healed, text!("settle: {} must converge", names.join(" ")))
}
