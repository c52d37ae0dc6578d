//! An instance: each phase has its cause and its length, each request has a reason, and its answers tell how it is.

use super::{Duties, Numbers, Rules, Ruling, Turn};
use crate::registry::config::{Config, Deep};
use crate::registry::instance::Phase::{Away, Draining, Leaving, Listed, Registering, Starting};
use crate::registry::instance::{Instance, Phase};
use crate::registry::message::{Msg, Told, Wish};
use crate::registry::name::Occupant;
use crate::registry::transcript::Transcript;
use faultlab_check::Property;
use faultlab_core::engine::{LocalTime, NodeId};

/// After so many timeouts an instance gives up its deregistration.
const GOODBYES: u32 = 5;

/// A request that no registry has answered.
#[derive(Clone, Copy)]
struct Request {
    nonce: u32,
    to: NodeId,
    sent: LocalTime,
    attempt: u32,
    redirected: bool,
}

/// The life of the instance at an address.
#[derive(Default)]
pub(super) struct Life {
    boot: u32,
    born: LocalTime,
    phase: Option<Phase>,
    /// When the phase began, or the lease was renewed.
    since: LocalTime,
    hangs: bool,
    open: Option<Request>,
    numbers: Numbers,
    serial: u64,
    /// The latest probe that waits for the dependency: the number there, the checker, its number, and whether it is of readiness.
    deep: Option<(u32, NodeId, u32, bool)>,
}

impl Rules for Life {
    type Node = Instance;
    const CLAIM: Property = Property::always(
        "instances-follow-their-life-cycle",
        "An instance starts, registers, renews, deregisters and drains at the times of its settings. It repeats a request at another \
         registry after a timeout, and answers calls and probes as its phase allows",
        "An instance that stays with a dead registry loses its lease. One that answers too early fails calls.",
    );

    fn transcript(instance: &Instance) -> &Transcript {
        &instance.transcript
    }

    fn look(&mut self, turn: &Turn, instance: &Instance) -> Ruling {
        let answer = match (turn.received(), self.open) {
            (Some((_, Msg::Told { nonce, answer })), Some(open)) if *nonce == open.nonce => Some(*answer),
            _ => None,
        };
        self.look_at_start(turn, instance, answer)?;
        self.look_at_phase(turn, instance, answer)?;
        self.look_at_request(turn, instance.phase(), answer)?;
        self.look_at_answer(turn, instance)
    }

    fn duties(&self, config: &Config, due: Duties) {
        match (self.phase, self.open) {
            (_, Some(open)) => due(open.sent + config.request_timeout, "repeated its request"),
            (Some(Starting), _) => due(self.since + config.startup.max, "registered"),
            (Some(Listed), _) => due(self.since + config.renew_every(), "renewed its lease"),
            (Some(Draining), _) => due(self.since + config.drain, "stopped"),
            (Some(Away), _) => return due(self.since + config.downtime.max, "started again"),
            _ => due(self.since, "asked a registry"),
        }
        if let (Some(lifetime), Some(Starting | Registering | Listed)) = (config.lifetime, self.phase) {
            due(self.born + lifetime.max, "begun to leave");
        }
        if let (Some(hang), false) = (config.hang, self.hangs) {
            due(self.born + hang.max, "begun to hang");
        }
    }
}

impl Life {
    fn look_at_start(&mut self, turn: &Turn, instance: &Instance, answer: Option<Told>) -> Ruling {
        let killed = matches!(turn.received(), Some((_, Msg::Restart { occupant })) if occupant.boot == self.boot);
        let must = turn.starts()
            || (killed && self.phase != Some(Away))
            || (answer == Some(Told::Departed) && self.phase != Some(Leaving));
        if instance.boot() == self.boot && !turn.starts() {
            demand!(!must, "does not restart");
            return Ok(());
        }
        demand!(
            must || self.phase == Some(Away) && turn.waited(self.since, turn.config.downtime.min),
            "restarts without a reason"
        );
        let (boot, numbers) = (instance.boot(), self.numbers.after_a_start());
        *self = Self { boot, born: turn.now, phase: Some(Starting), since: turn.now, numbers, ..Self::default() };
        Ok(())
    }

    fn look_at_phase(&mut self, turn: &Turn, instance: &Instance, answer: Option<Told>) -> Ruling {
        let (config, after) = (turn.config, instance.phase());
        let before = self.phase.replace(after).unwrap_or(Starting);
        self.hangs = instance.hangs();
        demand!(!self.hangs || config.hang.is_some_and(|hang| turn.waited(self.born, hang.min)), "hangs too early");
        let allowed = match (before, answer) {
            (Leaving, Some(Told::Done | Told::Unknown | Told::Departed)) => after == Draining,
            (_, Some(Told::Done)) => after == Listed,
            (_, Some(Told::Unknown)) => after == Registering,
            _ if before == after => return Ok(()),
            (Starting, _) if after == Registering => turn.waited(self.since, config.startup.min),
            (Starting | Registering | Listed, _) => {
                let old = config.lifetime.is_some_and(|lifetime| turn.waited(self.born, lifetime.min));
                old && after == if config.say_goodbye { Leaving } else { Draining }
            }
            (Leaving, _) => after == Draining && self.open.is_some_and(|open| open.attempt == GOODBYES),
            (Draining | Away, _) => after == Away && turn.waited(self.since, config.drain),
        };
        demand!(allowed, "is in the phase {after:?} after {} in the phase {before:?}", turn.now.since(self.since));
        (self.since, self.open) = (turn.now, None);
        Ok(())
    }

    fn look_at_request(&mut self, turn: &Turn, phase: Phase, answer: Option<Told>) -> Ruling {
        // Only the first redirect counts: two registries may name each other.
        let leader = match (answer, &mut self.open) {
            (Some(Told::Elsewhere(leader)), Some(open)) => {
                if std::mem::replace(&mut open.redirected, true) {
                    None
                } else {
                    leader
                }
            }
            _ => None,
        };
        let [(to, Msg::Ask { nonce, serial, wish, .. })] = *turn.sent else {
            demand!(leader.is_none(), "does not ask the leader");
            return Ok(());
        };
        let fits = matches!(
            (phase, wish),
            (Registering, Wish::Register) | (Listed, Wish::Renew) | (Leaving, Wish::Deregister)
        );
        demand!(fits, "sends {} in the phase {phase:?}", turn.words(turn.sent));
        self.numbers.take(self.boot, nonce)?;
        let mut attempt = self.open.map_or(1, |open| open.attempt);
        match (self.open, leader) {
            (_, Some(leader)) => {
                demand!(to == leader, "asks {}", turn.name(to));
            }
            (Some(open), None) => {
                turn.after(open.sent, turn.config.request_timeout, "repeats a request")?;
                turn.fails_over(open.to, to)?;
                attempt += 1;
                demand!(phase != Leaving || attempt <= GOODBYES, "tries to deregister more than {GOODBYES} times");
            }
            (None, None) if wish == Wish::Renew => turn.after(self.since, turn.config.renew_every(), "renews")?,
            (None, None) => {
                demand!(serial > self.serial, "gives a new change the serial number of an earlier one");
            }
        }
        demand!(self.open.is_none() || serial == self.serial, "repeats a change under another serial number");
        self.serial = serial;
        self.open = Some(Request { nonce, to, sent: turn.now, attempt, redirected: leader.is_some() });
        Ok(())
    }

    fn look_at_answer(&mut self, turn: &Turn, instance: &Instance) -> Ruling {
        let Some((from, message)) = turn.received() else { return Ok(()) };
        let (occupant, service) = (Occupant { address: turn.node, boot: self.boot }, instance.service());
        let (away, ready) = (self.phase == Some(Away), self.phase != Some(Starting));
        let probed = |nonce, readiness: bool| Msg::Probed { nonce, occupant, service, ready: ready || !readiness };
        match *message {
            Msg::Call { .. } | Msg::Probe { .. } if away || self.hangs => turn.sends(None),
            // `nobody-else-answers` judges the answer.
            Msg::Call { service: wanted, .. } if wanted != service && turn.config.verify && turn.sent.len() == 1 => {
                Ok(())
            }
            Msg::Call { serial, .. } => {
                turn.sends(Some((from, Msg::Called { serial, occupant, served: ready.then_some(service) })))
            }
            Msg::Probe { nonce, readiness } => match (turn.config.checks.map(|checks| checks.deep), readiness) {
                (Some(Deep::Both), _) | (Some(Deep::Readiness), true) => {
                    let [(_, Msg::Depend { nonce: there })] = *turn.sent else {
                        return Err("does not ask its dependency".into());
                    };
                    self.deep = Some((there, from, nonce, readiness));
                    Ok(())
                }
                _ => turn.sends(Some((from, probed(nonce, readiness)))),
            },
            Msg::Dependable { nonce } => match self.deep {
                Some((there, checker, probe, readiness)) if there == nonce => {
                    turn.sends(Some((checker, probed(probe, readiness))))
                }
                _ => Ok(()),
            },
            Msg::Restart { .. } => turn.sends((!away).then_some((from, Msg::Restarted { occupant, service }))),
            _ => Ok(()),
        }
    }
}
