//! A registry: it answers each request once, carries out what instances ask for, and tells them the truth.

use super::leases::Leases;
use super::peers::Copies;
use super::queries::Lookups;
use super::watches::Watchers;
use super::{Duties, Rules, Ruling, Turn};
use crate::registry::config::{Config, Discovery};
use crate::registry::message::{Msg, Timer, Told, Wish};
use crate::registry::name::{Occupant, Service};
use crate::registry::properties::departures::Lists;
use crate::registry::revision::{Origin, Revision};
use crate::registry::server::Server;
use crate::registry::transcript::Transcript;
use faultlab_check::Property;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// The instances that a registry lists, and the latest at each address that has deregistered there.
#[derive(Default)]
pub(super) struct Roll {
    pub(super) lists: Lists,
    departed: OrderedMap<NodeId, u32>,
}

impl Roll {
    /// Whether an instance is listed as ready; `None` if it is not listed.
    pub(super) fn ready(&self, service: Service, instance: Occupant) -> Option<bool> {
        self.lists.get(&(service, instance.address)).filter(|(boot, _)| *boot == instance.boot).map(|(_, ready)| *ready)
    }

    /// An instance has registered: it is listed, unless it has deregistered or has a successor.
    pub(super) fn admits(&self, service: Service, instance: Occupant) -> Ruling {
        let listed = self.lists.get(&(service, instance.address)).map(|(boot, _)| boot);
        demand!(listed.max(self.departed.get(&instance.address)) >= Some(&instance.boot), "does not list {instance:?}");
        Ok(())
    }
}

/// What a registry was asked since it started.
#[derive(Default)]
pub(super) struct Answers {
    revision: Revision,
    roll: Roll,
    unanswered: usize,
    proposals: usize,
    swept: LocalTime,
    sweeps: u64,
    leases: Leases,
    lookups: Lookups,
    watchers: Watchers,
    copies: Copies,
}

impl Rules for Answers {
    type Node = Server;
    const CLAIM: Property = Property::always(
        "registries-answer-truly",
        "A registry answers each request once, and as its list says. It tells watchers, waiting clients and peers of each change, and \
         disturbs them for nothing else",
        "A missing or wrong answer costs a timeout, a new registration or a whole list.",
    );

    fn transcript(server: &Server) -> &Transcript {
        &server.transcript
    }

    fn look(&mut self, turn: &Turn, server: &Server) -> Ruling {
        let mark = server.mark();
        if turn.starts() {
            *self = Self { swept: turn.now, ..Self::default() };
            let own = server.core().is_some() || mark.origin == Origin::of(turn.node.0, turn.boots());
            demand!(own && turn.boots() > 0, "does not distinguish this start from earlier ones");
        }
        let before = std::mem::replace(&mut self.revision, mark.revision);
        let changed = before != mark.revision;
        if changed {
            self.look_at_change(turn, server)?;
        }
        if server.core().is_some() {
            self.leases.look(turn, server, &self.roll, before)?;
        }
        let proposals = std::mem::replace(&mut self.proposals, server.proposals());
        // Most steps concern only the log.
        if turn.input.is_none() && !changed && proposals == self.proposals && turn.sent.is_empty() {
            return Ok(());
        }
        if turn.fires(Timer::Sweep) {
            self.look_at_sweep(turn, server, self.proposals > proposals)?;
        }
        self.count_answers(turn, server)?;
        self.look_at_request(turn, server)?;
        if server.core().is_none() {
            self.copies.look(turn, &self.roll)?;
        }
        self.lookups.look(turn, server, changed)?;
        if turn.config.discovery == Discovery::Watch {
            self.watchers.look(turn, server, changed)?;
        }
        Ok(())
    }

    fn duties(&self, config: &Config, due: Duties) {
        due(self.swept + config.sweep, "looked for expired leases");
        self.lookups.duties(due);
        self.copies.duties(config, due);
    }
}

impl Answers {
    fn look_at_change(&mut self, turn: &Turn, server: &Server) -> Ruling {
        let lists =
            server.catalog().records().map(|(service, it, record)| ((service, it.address), (it.boot, record.ready)));
        let before = std::mem::replace(&mut self.roll.lists, lists.collect());
        let (kept, retention) = (server.catalog().latest_changes().size_hint().0 as u64, turn.config.retention);
        demand!(kept == self.revision.min(retention.into()), "stores {kept} changes; `retention` is {retention}");
        // A log applies many changes in one step.
        if server.core().is_some() {
            return Ok(());
        }
        demand!(before != self.roll.lists, "counts revision {} without a change", self.revision);
        for ((service, address), (boot, ready)) in before {
            let instance = Occupant { address, boot };
            if wish(turn) == Some((Wish::Deregister, service, instance)) {
                demand!(!server.has_lease(instance), "keeps the lease");
            } else if self.roll.ready(service, instance) == Some(!ready) {
                demand!(
                    wish(turn) == Some((Wish::Check(!ready), service, instance)),
                    "changes whether {instance:?} is ready"
                );
            }
        }
        Ok(())
    }

    fn look_at_sweep(&mut self, turn: &Turn, server: &Server, proposes: bool) -> Ruling {
        self.swept = turn.now;
        let looked = std::mem::replace(&mut self.sweeps, server.heard().looks) != self.sweeps;
        let in_charge = server.core().is_none_or(|core| core.leads());
        demand!(looked || !in_charge, "does not look for expired leases");
        demand!(!looked || in_charge, "looks for expired leases, but does not lead");
        demand!(!proposes || server.heard().expired.0 > 0, "writes to the log although no lease has expired");
        Ok(())
    }

    /// Each request is answered or still held. Only a client's next waiting query may replace one.
    fn count_answers(&mut self, turn: &Turn, server: &Server) -> Ruling {
        let (least, most) = match turn.received() {
            Some((_, Msg::Ask { .. } | Msg::List { .. } | Msg::Ping { .. })) => (1, 1),
            Some((from, Msg::Await { query, .. })) => {
                (usize::from(!server.waiters().any(|(client, it)| (*client, it.query) == (from, *query))), 1)
            }
            Some((_, Msg::Watch { .. })) => (0, 1),
            _ => (0, 0),
        };
        let answers = server.sent().filter(|(_, message)| {
            matches!(message, Msg::Told { .. } | Msg::Listed { .. } | Msg::Stale { .. } | Msg::Unchanged { .. })
                || matches!(message, Msg::Pong { .. } | Msg::NoWatch { .. } | Msg::Elsewhere { .. })
        });
        let before = std::mem::replace(&mut self.unanswered, server.unanswered());
        let after = self.unanswered + answers.count();
        demand!(after >= before + least, "drops a request without an answer");
        demand!(after <= before + most, "answers a request twice, or keeps one that it has answered");
        Ok(())
    }

    fn look_at_request(&mut self, turn: &Turn, server: &Server) -> Ruling {
        let Some((wish, service, instance)) = wish(turn) else { return Ok(()) };
        let answer =
            turn.sent.iter().find_map(|(_, it)| if let Msg::Told { answer, .. } = it { Some(*answer) } else { None });
        if let Some(core) = server.core() {
            let redirects = matches!(answer, Some(Told::Elsewhere(_)));
            demand!(redirects || core.leads(), "does not redirect it to the leader");
            demand!(!redirects || !core.leads() || wish != Wish::Renew, "redirects it, although it leads");
            return Ok(());
        }
        let ready = self.roll.ready(service, instance);
        let truth = match (wish, ready) {
            (Wish::Register, None) => self.roll.admits(service, instance).map(|()| Told::Departed)?,
            // A successor of another service has come and gone while its lease lasts, so both answers are true.
            (Wish::Register, _) if self.roll.departed.get(&instance.address) > Some(&instance.boot) => return Ok(()),
            (Wish::Renew, None) => Told::Unknown,
            _ => Told::Done,
        };
        if wish == Wish::Deregister {
            let departed = self.roll.departed.entry(instance.address).or_default();
            *departed = instance.boot.max(*departed);
        }
        demand!(ready.is_none_or(|ready| wish != Wish::Check(!ready)), "does not change its list");
        demand!(
            answer.is_none_or(|answer| answer == truth),
            "sends {}, but the answer is {truth:?}",
            turn.words(turn.sent)
        );
        Ok(())
    }
}

/// What an instance, the checker or a peer asks for in this step.
fn wish(turn: &Turn) -> Option<(Wish, Service, Occupant)> {
    let (Msg::Ask { wish, service, occupant, .. } | Msg::Copy { wish, service, occupant }) = *turn.received()?.1 else {
        return None;
    };
    Some((wish, service, occupant))
}
