//! The way from the registry to a record: the planner plans what it was told, enactors apply the newest plan, and the zone obeys.

use super::{Duties, Numbers, Rules, Ruling, Turn};
use crate::registry::automation::{Automated, Enactor, Plan, Planner, Version, ZoneServer};
use crate::registry::config::Config;
use crate::registry::message::{Msg, Timer};
use crate::registry::revision::Mark;
use crate::registry::transcript::Transcript;
use faultlab_check::Property;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, NodeId, Span, SpanRange};
use std::collections::BTreeMap;

const ENACTED: Property = Property::always(
    "plans-are-made-and-enacted",
    "The planner makes a plan of the registry's lists in each round, enactors apply the newest plan and clean up, and the zone \
     stores what they ask for",
    "Automation that has stopped breaks nothing at first. Its records point to instances that are long gone.",
);

/// What the planner has asked and heard since it started.
#[derive(Default)]
pub(super) struct Plans {
    round: LocalTime,
    /// The open query: its number, its service, and when it was sent.
    open: Option<(u32, u32, LocalTime)>,
    numbers: Numbers,
    /// The registry that it asks, and since when that owes an answer.
    silent: Option<(NodeId, LocalTime)>,
    plan: Plan,
    version: Version,
}

impl Rules for Plans {
    type Node = Planner;
    const CLAIM: Property = ENACTED;

    fn transcript(planner: &Planner) -> &Transcript {
        &planner.transcript
    }

    fn look(&mut self, turn: &Turn, _: &Planner) -> Ruling {
        if turn.starts() {
            *self = Self { round: turn.now, version: Version::new(turn.boots().max(1), 0), ..Self::default() };
        }
        let next = match (turn.received(), self.open) {
            (Some((_, Msg::Listed { query, list, .. })), Some((open, service, _))) if *query == open => {
                self.plan.extend((!list.is_empty()).then(|| (service, list.clone())));
                (self.open, self.silent) = (None, None);
                service + 1
            }
            (Some((_, Msg::Elsewhere { query, .. })), Some((open, ..))) if *query == open => {
                self.silent = None;
                return turn.sends(None);
            }
            (_, Some((_, service, _))) if turn.fires(Timer::Retry) => service,
            _ if turn.fires(Timer::Round) => {
                self.round = turn.now;
                0
            }
            _ => return turn.sends(None),
        };
        match (turn.sent, next < turn.config.services) {
            (&[(to, Msg::List { query, service })], true) if service.0 == next => {
                self.open = Some((query, next, turn.now));
                match self.silent {
                    Some((silent, since)) if turn.now.since(since) >= turn.config.request_timeout => {
                        turn.fails_over(silent, to)?
                    }
                    Some((silent, since)) if silent != to => {
                        turn.after(since, turn.config.request_timeout, "asks another registry")?
                    }
                    _ => {}
                }
                self.silent = self.silent.filter(|(silent, _)| *silent == to).or(Some((to, turn.now)));
                self.numbers.take(0, query)
            }
            (_, true) => Err(format!("does not ask for the list of s{next}")),
            _ if self.plan.is_empty() => turn.sends(None),
            ([(_, Msg::Zone(Automated::Put { version, plan }))], _)
                if *plan == self.plan && *version > self.version =>
            {
                self.version = *version;
                Ok(())
            }
            _ => Err(format!(
                "sends {}, but must send its lists as a plan after {:?}",
                turn.words(turn.sent),
                self.version
            )),
        }
    }

    fn duties(&self, config: &Config, due: Duties) {
        due(self.round + config.automation.unwrap_or_default().plan_every, "begun a round");
        if let Some((.., sent)) = self.open {
            due(sent + config.request_timeout, "repeated its query");
        }
    }
}

/// The round of an enactor.
#[derive(Default)]
pub(super) struct Enactments {
    numbers: Numbers,
    open: bool,
    /// The newest plan that it has seen, and the records that do not follow it yet.
    work: Option<(Version, Vec<u32>)>,
    waits: Option<(LocalTime, SpanRange)>,
    /// Whether it received a second answer to a request. It may then skip a step, which the next round makes up for.
    confused: bool,
}

impl Rules for Enactments {
    type Node = Enactor;
    const CLAIM: Property = ENACTED;

    fn transcript(enactor: &Enactor) -> &Transcript {
        &enactor.transcript
    }

    fn look(&mut self, turn: &Turn, _: &Enactor) -> Ruling {
        let settings = turn.config.automation.unwrap_or_default();
        if turn.starts() {
            *self = Self { waits: Some((turn.now, settings.enact_every)), ..Self::default() };
        }
        if let Some((_, Msg::Zone(answer @ (Automated::Seen { nonce, .. } | Automated::Done { nonce })))) =
            turn.received()
            && *nonce == self.numbers.last
        {
            match (std::mem::take(&mut self.open), answer, &mut self.work) {
                (true, Automated::Seen { newest, records, .. }, None) => {
                    let behind: Vec<u32> =
                        records.iter().filter(|(_, follows)| follows < newest).map(|(record, _)| *record).collect();
                    self.work = newest.zip((!behind.is_empty()).then_some(behind));
                }
                (true, Automated::Done { .. }, Some((_, behind))) if behind.is_empty() => self.work = None,
                (true, Automated::Done { .. }, Some((_, behind))) => _ = behind.remove(0),
                _ => self.confused = true,
            }
            self.waits = Some((turn.now, if self.work.is_some() { settings.step } else { settings.enact_every }));
        }
        let [(_, Msg::Zone(request))] = turn.sent else { return Ok(()) };
        let (Automated::Look { nonce } | Automated::Apply { nonce, .. } | Automated::Delete { nonce, .. }) = *request
        else {
            return Ok(());
        };
        self.numbers.take(0, nonce)?;
        self.open = true;
        let waited = self.waits.replace((turn.now, turn.config.request_timeout.into()));
        let (false, Some((since, wait))) = (self.confused, waited) else {
            if turn.fires(Timer::Round) && turn.world.timers(turn.node).all(|(timer, _)| timer == Timer::Retry) {
                (self.confused, self.work) = (false, None);
            }
            return Ok(());
        };
        let due = match (request, &self.work) {
            (Automated::Look { .. }, None) => true,
            (Automated::Apply { record, version, .. }, Some((newest, behind))) => {
                version == newest && behind.first() == Some(record)
            }
            (Automated::Delete { before, .. }, Some((newest, behind))) => {
                behind.is_empty() && before.number() + u64::from(settings.keep) == newest.number() + 1
            }
            _ => false,
        };
        demand!(due, "sends \"{request:?}\", which is not the next step of its round");
        turn.after(since, wait.min, "sends its next request")
    }

    fn duties(&self, config: &Config, due: Duties) {
        let settings = config.automation.unwrap_or_default();
        let more = if self.confused { settings.enact_every.max + settings.step.max } else { Span::ZERO };
        if let Some((since, wait)) = self.waits {
            due(since + wait.max + more, "sent its next request");
        }
    }
}

/// What the zone stored before this step.
#[derive(Default)]
pub(super) struct Records {
    plans: OrderedSet<Version>,
    follow: BTreeMap<u32, Version>,
    /// As of when its last answer was, and whether a record has changed since.
    answered: (Mark, bool),
}

impl Rules for Records {
    type Node = ZoneServer;
    const CLAIM: Property = ENACTED;

    fn transcript(zone: &ZoneServer) -> &Transcript {
        &zone.transcript
    }

    fn look(&mut self, turn: &Turn, _: &ZoneServer) -> Ruling {
        let (zone, settings) = (&turn.world.node(turn.node).disk().zone, turn.config.automation.unwrap_or_default());
        let Some((_, message)) = turn.received() else {
            *self =
                Self { plans: zone.plans.keys().copied().collect(), follow: zone.records.clone(), ..Self::default() };
            demand!(turn.boots() > 0, "does not distinguish this start from earlier ones");
            return Ok(());
        };
        let [(_, answer)] = turn.sent else { return Err("does not answer".into()) };
        match (message, answer) {
            (Msg::Zone(Automated::Put { version, plan }), _) => {
                demand!(zone.plans.get(version) == Some(plan), "does not store it");
                self.plans.insert(*version);
            }
            (Msg::Zone(Automated::Apply { record, version, .. }), _) => {
                let (before, after) = (self.follow.get(record), zone.records.get(record));
                let can = self.plans.contains(version)
                    && (settings.self_repair || before.is_none_or(|it| self.plans.contains(it)));
                let must = can && (before < Some(version) || !settings.version_check);
                demand!(!must || after == Some(version), "does not change the record");
                demand!(can || after == before, "changes the record although a plan is deleted");
                self.answered.1 |= after != before;
                self.follow.extend(after.map(|after| (*record, *after)));
            }
            (Msg::Zone(Automated::Delete { before, .. }), _) => {
                for version in &self.plans {
                    let spared = settings.spare_in_use && self.follow.values().any(|it| it == version);
                    let kept = zone.plans.contains_key(version);
                    demand!(
                        spared || kept == (version >= before),
                        "{} plan {version:?}",
                        if kept { "keeps" } else { "deletes" }
                    );
                }
                self.plans.retain(|version| zone.plans.contains_key(version));
            }
            (_, Msg::Listed { mark, .. }) => {
                let before = std::mem::replace(&mut self.answered, (*mark, false));
                demand!(before != (*mark, true), "answers as of {mark:?} again, although a record has changed");
            }
            _ => {}
        }
        Ok(())
    }

    fn duties(&self, _: &Config, _: Duties) {}
}
