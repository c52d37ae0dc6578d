//! How long it takes to find the cause of an incident, with and without metrics, logs and traces.
//!
//! A procedure that needs no talent looks for the service at fault. An incident begins with the first ten seconds in which one request in
//! twenty fails or is slow. Then:
//!
//! | if there are | the procedure |
//! |---|---|
//! | traces | takes one bad request, and follows what failed or took most of the time to its end |
//! | logs, no traces | reads the log of the service that clients ask, then that of the service that it complains about most, and so on |
//! | metrics only | reads the dashboards of all services, and suspects those whose answers became worse by the greatest factor |
//! | nothing | suspects one service after the other, by the alphabet |
//!
//! It tries the suspects in turn: a restart of the wrong one is no cure, and takes time. Metrics also raise the alert at once, where
//! otherwise customers must complain. How long each step takes is for the scenario to say.

use super::{Traced, traced_requests};
use crate::client::Client;
use crate::config::tracing::{OnCall as Table, Signal};
use crate::context::Served;
use crate::events::NodeEvent;
use crate::instance::Instance;
use crate::message::{Msg, Status};
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use std::cmp::Reverse;

const FOUND: Property = Property::at_end(
    "the-cause-is-found-in-time",
    "After an incident began, the service at fault is found within the time that the scenario gives",
    "Most of the length of an incident is the search for its cause, and not the repair.",
);

/// How long requests are counted together.
const WINDOW: Span = Span::from_secs(10);

/// A service by its place in the alphabet; clients have none.
type Service = Option<usize>;

#[derive(Clone, Copy, Debug)]
struct Attempt {
    id: Served,
    part_of: Option<Served>,
    to: usize,
    began: Time,
    /// When it ended, and whether it succeeded.
    ended: Option<(Time, bool)>,
}

impl Attempt {
    fn took(&self, now: Time) -> Span {
        self.ended.map_or(now, |(at, _)| at).since(self.began)
    }

    fn failed(&self) -> bool {
        self.ended.is_some_and(|(_, ok)| !ok)
    }
}

/// What was seen within a window, or before it.
#[derive(Clone, Debug, Default)]
struct Seen {
    requests: u64,
    bad: u64,
    /// For each service its answers, how many were failures, and how long callers waited.
    services: OrderedMap<usize, (u64, u64, Span)>,
    calls: OrderedSet<(Service, usize)>,
    /// Lines in logs: who complained about whom, and how often.
    lines: OrderedMap<(Service, usize), u64>,
    /// All that was done for the first bad request, and how long it took.
    trace: Option<(u64, Vec<Attempt>, Time)>,
}

/// Watches what people on call could see. It reads [`World::last_exchange`], which the cluster of the pattern keeps.
pub struct OnCall {
    settings: Table,
    /// The services by the alphabet, and that of each node.
    names: Vec<String>,
    nodes: Vec<Service>,
    /// Requests that have not ended, with what was done for them.
    open: OrderedMap<u64, Vec<Attempt>>,
    /// Attempts that have not ended: their service, when they began, the request that they are for, and their place there.
    attempts: OrderedMap<Served, (usize, Time, u64, usize)>,
    before: Seen,
    now: Seen,
    until: Time,
    /// When the incident began, and what was seen in its first window.
    incident: Option<(Time, Seen)>,
}

impl OnCall {
    /// Watches these nodes; the name of each one's service is empty if it has none.
    pub fn new(settings: &Table, services: &[&str]) -> Self {
        let mut names: Vec<String> =
            services.iter().filter(|name| !name.is_empty()).map(|name| (*name).to_owned()).collect();
        names.sort_unstable();
        names.dedup();
        let nodes = services.iter().map(|name| names.iter().position(|known| known == name)).collect();
        Self {
            settings: settings.clone(),
            names,
            nodes,
            open: OrderedMap::new(),
            attempts: OrderedMap::new(),
            before: Seen::default(),
            now: Seen::default(),
            until: Time::ZERO + WINDOW,
            incident: None,
        }
    }

    fn has(&self, signal: Signal) -> bool {
        self.settings.signals.contains(&signal)
    }

    /// Control planes, runbooks and the like come after the nodes that have a name here.
    fn service_of(&self, node: NodeId) -> Service {
        self.nodes.get(node.index()).copied().flatten()
    }

    fn began(&mut self, Traced { id, to, visit, context }: Traced, now: Time) {
        let Some((to, attempts)) = self.service_of(to).zip(self.open.get_mut(&visit)) else { return };
        self.attempts.insert(id, (to, now, visit, attempts.len()));
        attempts.push(Attempt { id, part_of: context.part_of, to, began: now, ended: None });
    }

    fn ended(&mut self, id: Served, ok: bool, now: Time) {
        let Some((to, began, visit, place)) = self.attempts.remove(&id) else { return };
        if let Some(attempt) = self.open.get_mut(&visit).and_then(|attempts| attempts.get_mut(place)) {
            attempt.ended = Some((now, ok));
        }
        let took = now.since(began);
        let (answers, failures, waited) = self.now.services.entry(to).or_default();
        *answers += 1;
        *failures += u64::from(!ok);
        *waited = *waited + took;
        let call = (self.service_of(id.0), to);
        self.now.calls.insert(call);
        if !ok || took > self.settings.slow {
            *self.now.lines.entry(call).or_default() += 1;
        }
    }

    /// A request of a client has ended.
    fn returned(&mut self, operation: u64, is_bad: bool, now: Time) {
        let attempts = self.open.remove(&operation).unwrap_or_default();
        self.now.requests += 1;
        if is_bad {
            self.now.bad += 1;
            self.now.trace.get_or_insert((operation, attempts, now));
        }
    }

    /// Ends the windows that are over, up to the first one that is bad.
    fn turn(&mut self, now: Time) {
        while self.until <= now && self.incident.is_none() {
            let window = std::mem::take(&mut self.now);
            if window.bad * 20 >= window.requests.max(1) {
                self.incident = Some((Time::from_nanos(self.until.as_nanos() - WINDOW.as_nanos()), window));
            } else {
                for (service, (answers, failures, waited)) in window.services {
                    let sum = self.before.services.entry(service).or_default();
                    *sum = (sum.0 + answers, sum.1 + failures, sum.2 + waited);
                }
            }
            self.until += WINDOW;
        }
    }
}

/// What the procedure did.
struct Search {
    /// With which means.
    by: &'static str,
    looks: u64,
    /// Services, the most suspect first.
    suspects: Vec<usize>,
}

impl OnCall {
    fn search(&self, seen: &Seen) -> Search {
        match &seen.trace {
            Some((_, attempts, end)) if self.has(Signal::Traces) => {
                Search { by: "a trace", looks: 1, suspects: follow(attempts, *end) }
            }
            _ if self.has(Signal::Logs) => self.read_logs(seen),
            _ if self.has(Signal::Metrics) => self.read_dashboards(seen),
            _ => Search { by: "trial and error", looks: 0, suspects: (0..self.names.len()).collect() },
        }
    }

    fn read_logs(&self, seen: &Seen) -> Search {
        let mut who = None;
        let mut path = Vec::new();
        let mut looks = 0;
        loop {
            let accused = seen.lines.iter().filter(|((from, to), _)| *from == who && !path.contains(to));
            let Some(((_, to), _)) = accused.max_by_key(|((_, to), lines)| (**lines, Reverse(*to))) else { break };
            path.push(*to);
            who = Some(*to);
            looks += 1;
        }
        path.reverse();
        Search { by: "logs", looks, suspects: path }
    }

    fn read_dashboards(&self, seen: &Seen) -> Search {
        let mut suspects: Vec<usize> = (0..self.names.len()).collect();
        suspects.order_by_key(|service| (Reverse(self.grown(seen, *service)), *service));
        Search { by: "dashboards", looks: self.names.len() as u64, suspects }
    }

    /// What a request to a service cost its caller on average, in nanoseconds. A failure counts like a slow answer.
    fn cost(&self, seen: &Seen, service: usize) -> u64 {
        let (answers, failures, waited) = seen.services.get(&service).copied().unwrap_or_default();
        let slow = self.settings.slow.times(failures) + waited;
        (slow.as_nanos() / answers.max(1)).max(1_000)
    }

    /// By which factor that cost has grown, in thousandths.
    fn grown(&self, seen: &Seen, service: usize) -> u128 {
        u128::from(self.cost(seen, service)) * 1_000 / u128::from(self.cost(&self.before, service))
    }

    /// The services that the faults of the scenario struck. After a bad release or a surge there are none, and those are at fault that
    /// became worse although nothing that they call did.
    fn guilty(&self, world: &World<Msg>, seen: &Seen) -> Vec<usize> {
        let targets = (0..world.faults().len()).flat_map(|fault| world.fault_targets(fault).iter().flatten());
        let struck: Vec<usize> = targets.filter_map(|node| self.service_of(*node)).collect();
        let is_worse = |service: &usize| match self.before.services.contains_key(service) {
            true => self.grown(seen, *service) >= 2_000,
            false => self.cost(seen, *service) >= self.settings.slow.as_nanos() / 20,
        };
        if struck.iter().any(is_worse) {
            return struck;
        }
        let is_victim = |service: &usize| seen.calls.iter().any(|(from, to)| *from == Some(*service) && is_worse(to));
        (0..self.names.len()).filter(|service| is_worse(service) && !is_victim(service)).chain(struck).collect()
    }
}

/// The services on the way to what failed or took most of the time, the last one first.
fn follow(attempts: &[Attempt], end: Time) -> Vec<usize> {
    let mut at = None;
    let mut path = Vec::new();
    let mut whole = Span::ZERO;
    loop {
        let within = attempts.iter().filter(|attempt| attempt.part_of == at);
        let Some(worst) = within.max_by_key(|attempt| (attempt.failed(), attempt.took(end))) else { break };
        let took = worst.took(end);
        if !worst.failed() && took.times(2) < whole {
            break;
        }
        at = Some(worst.id);
        whole = took;
        path.push(worst.to);
        if path.len() > attempts.len() {
            break;
        }
    }
    path.reverse();
    path.dedup();
    path
}

impl Monitor<Msg> for OnCall {
    fn claims(&self) -> Vec<Property> {
        vec![FOUND]
    }

    fn step(&mut self, world: &World<Msg>, _: &mut Findings) {
        let now = world.now();
        self.turn(now);
        if self.incident.is_some() {
            return;
        }
        for event in world.history() {
            if let HistoryEvent::Invoke { id, .. } = event {
                self.open.insert(id.0, Vec::new());
            }
        }
        for request in traced_requests(world) {
            self.began(request, now);
        }
        // An attempt that times out ends without a message.
        for &node in world.acted() {
            let of_instance = world.actor::<Instance>(node).map(|instance| &instance.calls.deeds);
            let events = of_instance.or_else(|| world.actor::<Client>(node).map(|client| &client.calls.deeds));
            for event in events.into_iter().flatten() {
                if let NodeEvent::Ended { attempt, status, .. } = event {
                    self.ended((node, attempt.number), *status == Status::Ok, now);
                }
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { id, outcome, invoked, time, .. } = event {
                let is_bad = *outcome != Outcome::Ok || time.since(*invoked) > self.settings.slow;
                self.returned(id.0, is_bad, now);
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.turn(world.now());
        let Some((at, seen)) = &self.incident else {
            findings.untested(FOUND.name, "no incident was noticed");
            let text = "no incident: in each full ten seconds, 95% of the requests that ended were fine";
            return findings.remark(Remark::new("On call", text));
        };
        let guilty = self.guilty(world, seen);
        let search = self.search(seen);
        let wrong = search.suspects.iter().take_while(|service| !guilty.contains(service)).count();
        let alert = if self.has(Signal::Metrics) { WINDOW } else { self.settings.complaint };
        let looked = self.settings.look.times(search.looks) + self.settings.attempt.times(wrong as u64);
        let took = alert + looked;
        let found = search.suspects.get(wrong).map(|service| self.names[*service].as_str());
        let tried = match wrong {
            0 => Text::default(),
            1 => text!(" and a restart of the wrong service"),
            _ => text!(" and restarts of {wrong} wrong services"),
        };
        let looks = match search.looks {
            0 => Text::default(),
            1 => text!(", after 1 look"),
            looks => text!(", after {looks} looks"),
        };
        let steps = text!("by {}{looks}{tried}", search.by);
        let text = match found {
            Some(name) => text!("{name} is found {} after the incident began (at {at}), {steps}", words(took)),
            None => text!("no service at fault is found, {steps}"),
        };
        if found.is_none() || took > self.settings.within {
            findings.violated(&FOUND, text.clone());
        }
        let counts = [("found", found.is_some().into()), ("seconds", took.as_nanos() / 1_000_000_000)];
        findings.remark(
            Remark::new("On call", text)
                .with_counts(counts.into_iter().chain([("looks", search.looks), ("wrong", wrong as u64)])),
        );
    }
}

/// A length in minutes and seconds, as people on call would say it.
fn words(span: Span) -> Text {
    let secs = span.as_nanos() / 1_000_000_000;
    match (secs / 60, secs % 60) {
        (0, secs) => text!("{secs}s"),
        (minutes, 0) => text!("{minutes}m"),
        (minutes, secs) => text!("{minutes}m{secs}s"),
    }
}
