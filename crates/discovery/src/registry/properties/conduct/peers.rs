//! A registry among peers: it copies each request to all others, and fetches their list after a restart before it answers queries.

use super::registry::Roll;
use super::{Duties, Numbers, Ruling, Turn};
use crate::registry::config::Config;
use crate::registry::message::{Msg, Timer, Wish};
use crate::registry::name::{Occupant, Service};
use crate::registry::properties::departures::Lists;
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// How often a peer asks for a list before it begins with none.
const ATTEMPTS: u32 = 5;

/// What a registry has asked its peers.
#[derive(Default)]
pub(super) struct Copies {
    /// The open request for a list, and when it was sent by the steady clock and by the other.
    open: Option<(u32, LocalTime, LocalTime)>,
    attempts: u32,
    numbers: Numbers,
    /// What it has listed meanwhile.
    known: Lists,
}

impl Copies {
    pub(super) fn look(&mut self, turn: &Turn, roll: &Roll) -> Ruling {
        match turn.received() {
            Some((from, message)) => self.look_at_message(turn, from, message, roll)?,
            None if turn.starts() => self.look_at_attempt(turn, turn.boots() > 1 && turn.config.registries > 1)?,
            None if turn.fires(Timer::Sync) => {
                self.look_at_attempt(turn, self.open.is_some() && self.attempts < ATTEMPTS)?
            }
            None => {}
        }
        if self.open.is_some() {
            self.known.clone_from(&roll.lists);
        }
        Ok(())
    }

    pub(super) fn duties(&self, config: &Config, due: Duties) {
        if let Some((_, sent, _)) = self.open {
            due(sent + config.request_timeout, "asked the next peer for its list");
        }
    }

    fn look_at_attempt(&mut self, turn: &Turn, due: bool) -> Ruling {
        self.open = None;
        match *turn.sent {
            _ if !due => turn.sends(None),
            [(to, Msg::Sync { query })] if to != turn.node => {
                (self.open, self.attempts) = (Some((query, turn.now, turn.clock())), self.attempts + 1);
                self.numbers.take(0, query)
            }
            _ => Err(format!("has restarted, but asks no peer for its list after {} attempts", self.attempts)),
        }
    }

    fn look_at_message(&mut self, turn: &Turn, from: NodeId, message: &Msg, roll: &Roll) -> Ruling {
        let listed = |service, occupant| roll.ready(service, occupant).is_some();
        match *message {
            Msg::Ask { occupant, service, wish, .. } => {
                let due = wish != Wish::Renew || listed(service, occupant);
                let peers = (0..turn.config.registries).map(NodeId).filter(|peer| due && *peer != turn.node);
                let copies = turn.sent.iter().filter(|(_, it)| matches!(it, Msg::Copy { .. })).map(|(to, _)| *to);
                demand!(
                    copies.eq(peers.clone()),
                    "sends {}, but {} copies are due",
                    turn.words(turn.sent),
                    peers.count()
                );
            }
            Msg::Copy { occupant, service, wish: Wish::Renew }
                if !turn.sent.is_empty() && listed(service, occupant) =>
            {
                turn.sends(None)?
            }
            Msg::Unheard { occupant, service } => {
                turn.sends(
                    listed(service, occupant).then_some((from, Msg::Copy { occupant, service, wish: Wish::Register })),
                )?;
            }
            Msg::List { .. } | Msg::Await { .. } | Msg::Watch { .. } | Msg::Ping { .. } => {
                let refuses = matches!(turn.sent, [(_, Msg::Elsewhere { .. })]);
                demand!(refuses || self.open.is_none(), "accepts it before it has the list of a peer");
                demand!(!refuses || self.open.is_some(), "refuses it, although it waits for no peer");
            }
            Msg::Sync { .. } if self.open.is_some() => turn.sends(None)?,
            Msg::Sync { .. } => {
                let whole = matches!(turn.sent, [(_, Msg::Synced { all, .. })] if all.len() == roll.lists.len());
                demand!(whole, "sends {}, but lists {} instances", turn.words(turn.sent), roll.lists.len());
            }
            Msg::Synced { query, ref all } => {
                if let Some((.., asked)) = self.open.take_if(|(open, ..)| *open == query) {
                    self.look_at_list(all, turn.config.lease - turn.clock().since(asked), roll)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// A peer's list has come. The registry adopts the instances that are new to it, if their leases have not ended.
    fn look_at_list(&self, all: &[(Service, Occupant, bool, Span)], oldest: Span, roll: &Roll) -> Ruling {
        for &(service, instance, ready, _) in all.iter().filter(|(.., age)| *age < oldest) {
            roll.admits(service, instance)?;
            let new = !self.known.contains_key(&(service, instance.address));
            demand!(
                !new || roll.ready(service, instance) != Some(!ready),
                "does not adopt whether {instance:?} is ready"
            );
        }
        Ok(())
    }
}
