//! From findings to a verdict.

use super::Observations;
use super::history::History;
use super::{Finding, Findings, Interest, Kind, Monitor, Property, Remark};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::engine::{Text, Time};
use faultlab_core::sim::{End, World};
use faultlab_core::text;

/// How a property broke first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// When.
    pub time: Time,
    /// The record of the event after which it was seen.
    pub record: RecordId,
    /// How many events had been handled, this one included; `None` if it was seen when the run was over.
    pub event: Option<u64>,
    /// What was seen.
    pub text: Text,
    /// The record of an earlier event that it contradicts, if the monitor knows of one.
    pub against: Option<RecordId>,
}

/// Where a property stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PropertyStatus {
    /// It held throughout the run.
    Held,
    /// What it asks for happened; first at this moment.
    Happened(Time),
    /// It broke.
    Broken(Violation),
    /// What it asks for did not happen, although the run went to its end.
    NeverHappened,
    /// Undecided: the run was stopped too early, or a search reached its limits.
    Unknown,
}

/// A property and where it stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judged {
    /// The property.
    pub claim: Property,
    /// Where it stands.
    pub standing: PropertyStatus,
}

/// Runs the monitors of one run.
pub struct Judge<P: Protocol> {
    monitors: Vec<Watch<P>>,
    /// The places of the monitors that see every event.
    constant: Vec<usize>,
    /// What any of the others waits for.
    awaited: Interest,
    findings: Findings,
}

struct Watch<P: Protocol> {
    monitor: Box<dyn Monitor<P>>,
    interest: Interest,
    claims: Ledger,
}

/// Where the properties of one monitor stand. It names no protocol, so it is compiled once.
struct Ledger(Vec<(Property, Option<PropertyStatus>)>);

/// The properties of these monitors, in their order.
pub fn properties_of<P: Protocol>(monitors: &[Box<dyn Monitor<P>>]) -> Vec<Property> {
    let mut claims = Vec::new();
    for monitor in monitors {
        claims.append(&mut monitor.claims());
    }
    claims
}

/// The property that every run is judged by: no handler panics.
pub const NO_PANIC: Property = Property {
    name: "no-panic",
    claim: "No handler panics",
    why: "A panic takes a node down with everything that it had not yet written; in production it is a crash loop.",
    kind: Kind::Always,
};

impl<P: Protocol> Judge<P> {
    /// A judge with these monitors.
    pub fn new(monitors: Vec<Box<dyn Monitor<P>>>) -> Self {
        let mut watches = Vec::with_capacity(monitors.len());
        for monitor in monitors {
            watches.push(Watch { claims: Ledger::new(monitor.claims()), interest: monitor.interest(), monitor });
        }
        Self { monitors: watches, constant: Vec::new(), awaited: Interest::ALL, findings: Findings::default() }
    }

    /// Looks at the world after an event. Returns the properties that broke just now, with what was seen.
    #[inline]
    pub fn step(&mut self, world: &World<P>, record: RecordId) -> Vec<(&'static str, Text)> {
        let mut broken = Vec::new();
        self.step_into(world, record, &mut broken);
        broken
    }

    /// The same for a loop that keeps one list, and so need not make and drop an empty one for each event.
    #[inline(always)]
    pub fn step_into(&mut self, world: &World<P>, record: RecordId, broken: &mut Vec<(&'static str, Text)>) {
        if self.awaited.covers(world) {
            return self.wake(world, record, broken);
        }
        for place in &self.constant {
            self.monitors[*place].step(world, record, &mut self.findings, broken);
        }
    }

    /// Shows an event that a monitor has waited for. All monitors keep their order, because that of their findings is part of a trace.
    #[inline(never)]
    fn wake(&mut self, world: &World<P>, record: RecordId, broken: &mut Vec<(&'static str, Text)>) {
        self.constant.clear();
        self.awaited = Interest::NONE;
        for (place, watch) in self.monitors.iter_mut().enumerate() {
            if watch.interest.covers(world) {
                watch.step(world, record, &mut self.findings, broken);
                if watch.interest != Interest::ALL {
                    watch.interest = watch.monitor.interest();
                }
            }
            match watch.interest {
                Interest::ALL => self.constant.push(place),
                interest => self.awaited = self.awaited.or(interest),
            }
        }
    }

    /// What clients saw, if one of the monitors wrote it down.
    pub fn history(&self) -> Option<&History> {
        self.monitors.iter().find_map(|watch| watch.monitor.history())
    }

    /// Looks at the world when the run is over and judges every property.
    pub fn finish(self, world: &World<P>) -> Vec<Judged> {
        self.conclude(world).0
    }

    /// The same with what the monitors have measured.
    pub fn conclude(mut self, world: &World<P>) -> (Vec<Judged>, Vec<Remark>, Observations) {
        let record = world.last_record();
        let complete = world.end() == Some(End::Finished);
        // A panic of the run ends it, so that of a copy came earlier.
        let panicked = self.findings.panic.take().map_or_else(|| panic_standing(world, record), PropertyStatus::Broken);
        let mut judged = vec![Judged { claim: NO_PANIC, standing: panicked }];
        for watch in &mut self.monitors {
            if complete {
                watch.monitor.end(world, &mut self.findings);
                watch.claims.take(&mut self.findings, world.now(), record, None, &mut Vec::new());
            }
            watch.claims.close(complete, &mut judged);
        }
        let Findings { remarks, mut observations, doubts, .. } = self.findings;
        for (doubt, whys) in doubts {
            let claim = doubt.property();
            if !whys.is_empty() {
                observations.unknown.push((claim.name, Text::join(whys, " · ")));
                judged.push(Judged { claim, standing: PropertyStatus::Unknown });
            } else if claim.kind == Kind::Sometimes {
                judged.push(Judged { claim, standing: PropertyStatus::Happened(world.now()) });
            }
        }
        (judged, remarks, observations)
    }
}

impl<P: Protocol> Watch<P> {
    #[inline(always)]
    fn step(
        &mut self,
        world: &World<P>,
        record: RecordId,
        findings: &mut Findings,
        broken: &mut Vec<(&'static str, Text)>,
    ) {
        self.monitor.step(world, findings);
        if !findings.found.is_empty() {
            self.claims.take(findings, world.now(), record, Some(world.stats().events), broken);
        }
    }
}

fn panic_standing<P: Protocol>(world: &World<P>, record: RecordId) -> PropertyStatus {
    match world.panic() {
        None => PropertyStatus::Held,
        Some(panic) => {
            let text = text!("{} panicked: {}", world.info(panic.node).name, panic.text);
            PropertyStatus::Broken(Violation {
                time: world.now(),
                record,
                event: Some(world.stats().events),
                text,
                against: None,
            })
        }
    }
}

impl Ledger {
    fn new(claims: Vec<Property>) -> Self {
        Self(claims.into_iter().map(|claim| (claim, None)).collect())
    }

    /// Judges all properties at the end of a run, which is `complete` unless it was stopped.
    fn close(&mut self, complete: bool, judged: &mut Vec<Judged>) {
        for (claim, standing) in self.0.drain(..) {
            let standing = standing.unwrap_or(match (claim.kind, complete) {
                (Kind::Always, _) => PropertyStatus::Held,
                (Kind::AtEnd, true) => PropertyStatus::Held,
                (Kind::Sometimes | Kind::Settles, true) => PropertyStatus::NeverHappened,
                (_, false) => PropertyStatus::Unknown,
            });
            judged.push(Judged { claim, standing });
        }
    }

    /// Books findings; only the first of each property counts.
    fn take(
        &mut self,
        findings: &mut Findings,
        time: Time,
        record: RecordId,
        event: Option<u64>,
        broken: &mut Vec<(&'static str, Text)>,
    ) {
        for (name, finding) in findings.found.drain(..) {
            if let Finding::Declared(property) = &finding
                && self.0.iter().all(|(claim, _)| claim.name != name)
            {
                self.0.push((property.clone(), None));
            }
            let (claim, standing) =
                self.0.iter_mut().find(|(claim, _)| claim.name == name).unwrap_or_else(|| {
                    panic!("a monitor may only speak of its own claims, and `{name}` is none of them")
                });
            match (finding, &standing) {
                (
                    Finding::Broken(text, against),
                    None | Some(PropertyStatus::Happened(_) | PropertyStatus::Unknown),
                ) => {
                    broken.push((claim.name, text.clone()));
                    *standing = Some(PropertyStatus::Broken(Violation { time, record, event, text, against }));
                }
                (Finding::Unknown(why), None) => {
                    findings.observations.unknown.push((claim.name, why));
                    *standing = Some(PropertyStatus::Unknown);
                }
                (Finding::Happened, None) => *standing = Some(PropertyStatus::Happened(time)),
                _ => {}
            }
        }
    }
}
