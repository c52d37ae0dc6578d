//! The health checker: its results are what instances answered, and a registry learns of them.

use super::{Duties, Numbers, Rules, Ruling, Turn};
use crate::registry::checker::Checker;
use crate::registry::config::Config;
use crate::registry::message::{Msg, Timer, Told, Wish};
use crate::registry::name::Occupant;
use crate::registry::transcript::Transcript;
use faultlab_check::Property;
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// The probes of an address.
#[derive(Default)]
struct Address {
    probed: LocalTime,
    /// The open probes of liveness and readiness: their numbers, and whether they have succeeded.
    open: Option<[(u32, bool); 2]>,
    /// The latest instance that has answered.
    occupant: Option<Occupant>,
    unready: bool,
    /// Failed probes of liveness in a row.
    silent: u32,
}

impl Address {
    /// Whether this instance is new. Results of its predecessor do not count for it.
    fn meets(&mut self, occupant: Occupant) -> bool {
        let new = self.occupant < Some(occupant);
        if new {
            (self.occupant, self.unready, self.silent) = (Some(occupant), false, 0);
        }
        new
    }
}

/// What the checker has asked and heard since it started.
#[derive(Default)]
pub(super) struct Probes {
    started: LocalTime,
    addresses: OrderedMap<NodeId, Address>,
    probe: Option<u32>,
    results: u64,
    /// The numbers of reports that no registry has confirmed, since when they wait, and where.
    reports: OrderedMap<NodeId, u32>,
    reported: LocalTime,
    registry: Option<NodeId>,
    numbers: Numbers,
    serial: u64,
}

impl Rules for Probes {
    type Node = Checker;
    const CLAIM: Property = Property::always(
        "checks-report-what-they-find",
        "The checker probes each instance at its interval, and a result says what the instance answered in time. It restarts an \
         instance after `restart_after` failures, and repeats a report until a registry confirms it",
        "A wrong result takes a healthy instance out, or leaves a hung one in.",
    );

    fn transcript(checker: &Checker) -> &Transcript {
        &checker.transcript
    }

    fn look(&mut self, turn: &Turn, checker: &Checker) -> Ruling {
        if turn.starts() {
            *self = Self { started: turn.now, numbers: self.numbers.after_a_start(), ..Self::default() };
        }
        let ended = self.look_at_probe(turn)?;
        let news = self.look_at_result(turn, checker, ended)?;
        self.look_at_reports(turn, news)
    }

    fn duties(&self, config: &Config, due: Duties) {
        let checks = config.checks.unwrap_or_default();
        if self.addresses.len() < config.instances as usize {
            due(self.started + checks.every, "probed all instances");
        }
        for address in self.addresses.values() {
            match address.open {
                Some(_) => due(address.probed + checks.timeout, "ended a probe"),
                None => due(address.probed + checks.every, "probed an instance again"),
            }
        }
        if !self.reports.is_empty() {
            due(self.reported + config.request_timeout, "repeated a report");
        }
    }
}

impl Probes {
    /// Returns the address whose probes end in this step.
    fn look_at_probe(&mut self, turn: &Turn) -> Result<Option<NodeId>, String> {
        match turn.input {
            Some(Input::Timer(Timer::Probe(at))) => {
                let [
                    (_, Msg::Probe { nonce: alive, readiness: false }),
                    (_, Msg::Probe { nonce: ready, readiness: true }),
                ] = *turn.sent
                else {
                    return Err(format!("does not probe both liveness and readiness of {}", turn.name(*at)));
                };
                demand!(
                    alive != ready && self.probe.replace(alive) != Some(alive),
                    "gives two probes the number {alive}"
                );
                let address = self.addresses.entry(*at).or_default();
                (address.probed, address.open) = (turn.now, Some([(alive, false), (ready, false)]));
            }
            Some(Input::Timer(Timer::Unanswered(at))) => return Ok(Some(*at)),
            Some(Input::Message { from, message: Msg::Restarted { occupant, .. } }) => {
                let address =
                    self.addresses.entry(*from).or_insert(Address { probed: self.started, ..Address::default() });
                if address.meets(*occupant) {
                    address.open = None;
                }
            }
            Some(Input::Message { from, message: Msg::Probed { nonce, occupant, ready, .. } }) => {
                if let Some(address) =
                    self.addresses.get_mut(from).filter(|address| address.occupant <= Some(*occupant))
                    && let Some((_, good)) = address.open.iter_mut().flatten().find(|(probe, _)| probe == nonce)
                {
                    *good |= ready;
                    address.meets(*occupant);
                    return Ok(matches!(address.open, Some([(_, true), (_, true)])).then_some(*from));
                }
            }
            _ => {}
        }
        Ok(None)
    }

    /// Returns whether there is something to report.
    fn look_at_result(&mut self, turn: &Turn, checker: &Checker, ended: Option<NodeId>) -> Result<bool, String> {
        let finding = checker.finding().filter(|finding| finding.count != self.results);
        let ended =
            ended.and_then(|at| self.addresses.get_mut(&at)).and_then(|it| Some((it.open.take()?, it.occupant?, it)));
        let Some(([(_, alive), (_, ready)], occupant, address)) = ended else {
            demand!(finding.is_none(), "has a result although no probe has ended");
            return Ok(false);
        };
        let Some(finding) = finding.filter(|finding| (finding.occupant, finding.good) == (occupant, ready)) else {
            return Err(format!(
                "does not count that {occupant:?} has {} a probe",
                if ready { "passed" } else { "failed" }
            ));
        };
        self.results = finding.count;
        let (silent, limit) =
            (if alive { 0 } else { address.silent + 1 }, turn.config.checks.unwrap_or_default().restart_after);
        let restarts = turn.sent.contains(&(occupant.address, Msg::Restart { occupant }));
        let does = if restarts { "restarts" } else { "does not restart" };
        demand!(
            restarts == (!alive && silent == limit),
            "{does} {occupant:?} after {silent} failures; `restart_after` is {limit}"
        );
        address.silent = if restarts { 0 } else { silent };
        Ok(std::mem::replace(&mut address.unready, !finding.healthy) || address.unready)
    }

    fn look_at_reports(&mut self, turn: &Turn, news: bool) -> Ruling {
        let mut leader = None;
        if let Some((_, Msg::Told { nonce, answer })) = turn.received()
            && self.reports.values().any(|report| report == nonce)
        {
            match answer {
                Told::Elsewhere(named) => leader = named.filter(|_| *named != self.registry),
                _ => self.reports.retain(|_, report| report != nonce),
            }
        }
        let timeout = turn.fires(Timer::Retry) && !self.reports.is_empty();
        if timeout {
            turn.after(self.reported, turn.config.request_timeout, "repeats a report")?;
        }
        let again = timeout || leader.is_some();
        let (due, mut sent, before) = (if again { self.reports.len() } else { usize::from(news) }, 0, self.registry);
        if again || self.reports.is_empty() {
            self.reported = turn.now;
        }
        for (to, message) in turn.sent {
            let Msg::Ask { nonce, serial, occupant, wish: Wish::Check(_), .. } = *message else { continue };
            match leader.or(before) {
                Some(silent) if timeout => turn.fails_over(silent, *to)?,
                due => {
                    demand!(due.is_none_or(|due| due == *to), "switches to {} without a reason", turn.name(*to));
                }
            }
            self.numbers.take(turn.boots(), nonce)?;
            demand!(serial > self.serial, "gives a report the serial number of an earlier one");
            self.reports.insert(occupant.address, nonce);
            (self.serial, self.registry, sent) = (serial, Some(*to), sent + 1);
        }
        demand!(sent == due, "sends {sent} reports, but {due} are due");
        Ok(())
    }
}
