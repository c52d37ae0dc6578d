//! What clients are told, compared with what the replicas have done.

use super::{KEPT, Observer, Open, TRUE, merged};
use crate::crdt::client::Client;
use crate::crdt::message::Msg;
use faultlab_check::{Findings, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::text;

use crate::crdt::Answer;
use faultlab_core::sim::World;

impl Observer {
    pub(super) fn listen(&mut self, world: &World<Msg>, event: &HistoryEvent<Msg>, findings: &mut Findings) {
        match event {
            HistoryEvent::Invoke { id, client, op, .. } => {
                let replica = self.config.replica_of(*client);
                let values = Vec::from_iter(op.is_read().then(|| self.views[replica.index()].model.read(*op)));
                self.open.insert(*id, Open { op: *op, replica, values, dots: Vec::new() });
                self.queries.insert(op.query());
            }
            HistoryEvent::Return { id, client, ret, outcome, .. } => {
                if let (Some(open), Some(answer), Outcome::Ok) = (self.open.remove(id), ret, outcome)
                    && let Err(why) = self.verify(&open, answer)
                {
                    let name = world.name(*client);
                    findings.violated(&TRUE, text!("{name} answers `{}` with {answer}, {why}", open.op));
                }
            }
        }
    }

    /// Notes the number under which a client has sent an update.
    pub(super) fn note_request(&mut self, world: &World<Msg>, client: NodeId) {
        let Some((id, number)) = world.actor::<Client>(client).and_then(|client| client.0.latest()) else { return };
        if let Some(open) = self.open.get(&id).filter(|open| !open.op.is_read()) {
            self.requests.insert((client, number), (id, open.op));
        }
    }

    fn verify(&mut self, open: &Open, answer: &Answer) -> Result<(), Text> {
        if open.op.is_read() {
            let is_right = open.values.contains(answer) || self.derailed;
            return if is_right { Ok(()) } else { Err("which its replica did not have".into()) };
        }
        let needed = self.config.copies;
        let dot = open.dots.iter().rfind(|dot| self.made[*dot].holders.count_ones() >= needed);
        let made = dot.and_then(|dot| self.made.get_mut(dot));
        let made = made.ok_or_else(|| text!("but the update has fewer copies than {needed}"))?;
        made.acknowledged = true;
        made.applied_again = open.dots.len() > 1;
        Ok(())
    }

    pub(super) fn count_losses(&self, world: &World<Msg>, findings: &mut Findings) {
        let all = merged(world);
        let acknowledged = self.made.values().filter(|made| made.acknowledged).map(|made| &made.event);
        let lost: Vec<_> = acknowledged.clone().filter(|event| !all.seen().contains(event.dot)).collect();
        let counts = [("acknowledged", acknowledged.count() as u64), ("lost", lost.len() as u64)];
        let text = text!("{} of {} acknowledged updates are on no replica", counts[1].1, counts[0].1);
        if let Some(first) = lost.first().filter(|_| self.judges_loss) {
            findings.violated(&KEPT, text!("{text}; the first is `{}` ({})", first.op, first.dot));
        }
        if !lost.is_empty() && !self.judges_loss {
            let note = text!("acknowledged updates were lost, and without `durable`, {} is not judged.", KEPT.name);
            findings.remark(Remark::note(note));
        }
        let mut requests =
            Vec::from_iter(self.made.values().filter(|it| all.seen().contains(it.event.dot)).map(|it| it.request));
        requests.order_by_key(|request| *request);
        let twice = requests.chunk_by(|one, other| one == other).filter(|same| same.len() > 1).count() as u64;
        if twice > 0 && !self.has_reused_dot {
            findings.untested(TRUE.name, "a replica forgot a request in a restart, and applied it again");
            findings.remark(Remark::note(format!(
                "updates that took effect twice, because a replica forgot their requests in a restart: {twice}. With `durable = true` it remembers them."
            )));
        }
        if !self.has_reused_dot {
            findings.remark(Remark::new("Updates", text).with_counts(counts));
        }
    }
}
