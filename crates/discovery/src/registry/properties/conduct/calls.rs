//! A client's calls: it picks the best instances that it knows, tries as often as it may, and reports what happened.

use super::discovery::Queries;
use super::{Duties, Numbers, Rules, Ruling, Turn};
use crate::registry::client::Client;
use crate::registry::config::{Config, Discovery};
use crate::registry::message::{Answer, Listed, Msg, Timer};
use crate::registry::name::Occupant;
use crate::registry::transcript::Transcript;
use faultlab_check::Property;
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// How calls to an address have gone since its last success.
#[derive(Default)]
struct Failures {
    row: u32,
    avoided_until: LocalTime,
    /// It failed while it was not on the list, so the client may have forgotten that.
    uncertain: bool,
}

/// The calls of a client.
#[derive(Default)]
pub(super) struct Calls {
    queries: Queries,
    /// How many calls have not ended, and when the first of them had its turn.
    open: u64,
    began: LocalTime,
    attempts: u32,
    /// The attempt that has no answer yet.
    attempt: Option<(u32, Occupant, LocalTime)>,
    numbers: Numbers,
    /// The latest list that was not empty, unless the client has dropped it.
    list: Listed,
    knew: bool,
    failures: OrderedMap<NodeId, Failures>,
}

impl Rules for Calls {
    type Node = Client;
    const CLAIM: Property = Property::always(
        "clients-follow-their-settings",
        "A client queries as its kind of discovery says, and at another registry after a timeout. It calls instances that are ready \
         and not ejected, makes up to `attempts` attempts, and reports what happened",
        "Retries hide a client that calls the wrong instances or floods its registry, until the load is high.",
    );

    fn transcript(client: &Client) -> &Transcript {
        &client.transcript
    }

    fn look(&mut self, turn: &Turn, client: &Client) -> Ruling {
        // A client counts its messages anew after a crash, so it is unknown which of them an answer means.
        if turn.world.incarnation(turn.node) > 0 {
            *self = Self::default();
            return Ok(());
        }
        self.queries.look(turn, client)?;
        self.look_at_list(turn, client);
        let failed = self.look_at_replies(turn, client)?;
        for (_, message) in turn.sent {
            if let Msg::Call { serial, .. } = message {
                self.look_at_attempt(turn, client, *serial, failed)?;
            }
        }
        let waits_for_list =
            if turn.config.discovery == Discovery::PerCall { self.queries.waits.is_some() } else { !self.knew };
        demand!(self.open == 0 || self.attempt.is_some() || waits_for_list, "neither continues its call nor ends it");
        Ok(())
    }

    fn duties(&self, config: &Config, due: Duties) {
        self.queries.duties(due);
        if let Some((.., sent)) = self.attempt {
            due(sent + config.call_timeout, "given up an attempt");
        } else if self.open > 0 && config.discovery != Discovery::PerCall {
            due(self.began + config.patience, "stopped waiting for its first list");
        }
    }
}

impl Calls {
    fn look_at_list(&mut self, turn: &Turn, client: &Client) {
        let cache = client.cache();
        if cache.is_empty() {
            self.knew |= cache.knew() && !turn.config.keep_last_good;
            self.list.clear();
            self.failures.values_mut().for_each(|failures| failures.uncertain = true);
        } else if matches!(turn.received(), Some((_, Msg::Listed { .. } | Msg::Events { .. })))
            && cache.list().next().is_some()
            && !cache.list().eq(self.list.iter().copied())
        {
            (self.list, self.knew) = (cache.list().collect(), true);
            self.failures.retain(|address, _| self.list.iter().any(|(listed, _)| listed.address == *address));
        }
    }

    /// Returns the instance that has just failed the call, if the call goes on.
    fn look_at_replies(&mut self, turn: &Turn, client: &Client) -> Result<Option<Occupant>, String> {
        let (config, mut replies, mut failed) = (turn.config, client.transcript.replies.iter(), None);
        match (turn.input, self.attempt) {
            (Some(Input::Op { .. }), _) => {
                self.open += 1;
                self.began = if self.open == 1 { turn.now } else { self.began };
            }
            (Some(Input::Message { message: Msg::Called { serial, served, .. }, .. }), Some((call, to, _)))
                if *serial == call =>
            {
                if served.is_some() {
                    demand!(matches!(replies.next(), Some(Answer::Served { .. })), "does not report the success");
                    self.failures.remove(&to.address);
                    self.end(turn);
                } else {
                    failed = Some(self.fail(turn, to));
                }
            }
            (Some(Input::Timer(Timer::Call)), Some((_, to, sent))) => {
                turn.after(sent, config.call_timeout, "gives up an attempt")?;
                failed = Some(self.fail(turn, to));
            }
            _ => {}
        }
        let per_call = config.discovery == Discovery::PerCall;
        for answer in replies {
            let is_true = match answer {
                Answer::Served { .. } => false,
                Answer::Failed => self.attempts == config.attempts || per_call && turn.fires(Timer::Refresh),
                Answer::NobodyKnown => {
                    self.best(turn).is_empty() && (self.knew || per_call || turn.waited(self.began, config.patience))
                }
            };
            demand!(
                is_true && self.attempt.is_none(),
                "ends a call with {answer:?} after {} attempts, and knows {} instances",
                self.attempts,
                self.list.len()
            );
            self.end(turn);
            failed = None;
        }
        Ok(failed)
    }

    fn end(&mut self, turn: &Turn) {
        (self.open, self.began, self.attempts, self.attempt) = (self.open.saturating_sub(1), turn.now, 0, None);
    }

    fn fail(&mut self, turn: &Turn, instance: Occupant) -> Occupant {
        self.attempt = None;
        let failures = self.failures.entry(instance.address).or_default();
        failures.uncertain |= self.list.iter().all(|(listed, _)| listed.address != instance.address);
        failures.row += 1;
        if failures.row == turn.config.eject_after {
            (failures.row, failures.avoided_until) = (0, turn.clock() + turn.config.eject_for);
        }
        instance
    }

    /// The instances that the client may call now.
    fn best(&self, turn: &Turn) -> Vec<Occupant> {
        let ready = self.list.iter().filter(|(_, ready)| *ready).count() as u64;
        let panics = ready * 1_000_000 < self.list.len() as u64 * u64::from(turn.config.fail_open.as_ppm());
        let usable = self.list.iter().filter(|(_, ready)| *ready || panics).map(|(occupant, _)| *occupant);
        let ejected = |it: &Occupant| self.failures.get(&it.address).is_some_and(|it| turn.clock() < it.avoided_until);
        let all_ejected = usable.clone().all(|it| ejected(&it));
        usable.filter(|it| all_ejected || !ejected(it)).collect()
    }

    fn look_at_attempt(&mut self, turn: &Turn, client: &Client, serial: u32, failed: Option<Occupant>) -> Ruling {
        let config = turn.config;
        let Some((to, stale)) = client.picked().last else { return Ok(()) };
        self.numbers.take(0, serial)?;
        self.attempts += 1;
        demand!(self.attempt.replace((serial, to, turn.now)).is_none(), "calls {to:?} while an attempt is open");
        demand!(self.attempts <= config.attempts, "makes more than {} attempts", config.attempts);
        let fresh = || self.queries.confirmed.is_some_and(|at| turn.clock().since(at) <= config.stale_after());
        demand!(!stale || !fresh() || client.cache().list().next().is_none(), "marks a fresh list as outdated");
        let unharmed = self.failures.is_empty() || config.eject_after == 0 && failed.is_none();
        let all_good = unharmed && self.list.iter().all(|(_, ready)| *ready);
        if all_good || self.failures.values().any(|failures| failures.uncertain) {
            return Ok(());
        }
        let (best, choices) = (self.best(turn), client.choices(turn.clock()));
        demand!(choices == best && best.contains(&to), "picks {to:?} from {choices:?}, but must pick from {best:?}");
        demand!(failed != Some(to) || best.len() == 1, "calls {to:?} again, although it knows others");
        Ok(())
    }
}
