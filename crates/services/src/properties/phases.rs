//! An instance starts, drains and stops as it is told, and tells its controller the truth.

use super::super::deeds::Deed;
use super::super::healing::Talk;
use super::super::instance::Instance;
use super::super::instance::Phase::{self, Absent, Draining, Finishing, Ready, Starting};
use super::super::message::{Alarm, Installed, Msg, Status, Version};
use super::{Event, demand};
use faultlab_check::{Fork, Property};
use faultlab_core::actor::Actor;
use faultlab_core::engine::{LocalTime, Span};

const OBEYS: Property = Property::always(
    "instances-follow-orders",
    "An instance starts, drains and stops when it is told to, also across a crash, and takes requests only while it serves",
    "An instance that skips its drain cuts off requests, and one that does not stop blocks a release.",
);
pub(super) const REPORTS: Property = Property::always(
    "instances-report-truly",
    "An instance reports when it is ready or gone, and answers probes and questions with its true state",
    "Health checks, autoscalers and canaries know nothing else.",
);
pub(super) const CLAIMS: &[Property] = &[OBEYS, REPORTS];

/// The life of an instance.
#[derive(Default)]
pub(super) struct Phases {
    /// Its phase and version before this event.
    before: Option<(Phase, u32)>,
    pub(super) ready_since: LocalTime,
    /// Whether its proxy or control plane has answered since it began to start.
    connected: bool,
    broken: bool,
    /// The good and the other answers that it has reported.
    reported: (u64, u64),
}

impl Phases {
    /// `left` is what the last crash left on its disk.
    #[inline]
    pub(super) fn look(&mut self, instance: &Instance, left: &Installed, event: &mut Event) {
        let (now, transcript) = ((instance.phase(), instance.version()), &instance.calls.transcript);
        let routine = transcript.heard.is_none() && transcript.rang != Some(Alarm::Break);
        if !(routine && now.0 == Ready && self.before == Some(now)) {
            self.change(instance, *left, event);
            self.report(instance, event);
            self.before = Some(now);
        }
    }

    /// The phase and the version that the last event must lead to.
    fn due(&mut self, instance: &Instance, left: Installed) -> (Phase, u32) {
        let (plan, transcript) = (&instance.plan, &instance.calls.transcript);
        let Some((phase, version)) = self.before else {
            return match left {
                Installed::Version(version) => (Starting, version.number),
                Installed::AsGiven if plan.there => (Ready, 1),
                _ => (Absent, 1),
            };
        };
        let heard = transcript.heard.as_ref().map(|(_, message)| message);
        self.connected |= matches!(heard, Some(Msg::Joined | Msg::Ready { .. }));
        let over = transcript.rang == Some(Alarm::Phase);
        let cut = instance.calls.deeds.iter().any(|deed| matches!(deed, Deed::Left { status: Status::Failed, .. }));
        let last = if plan.finish.is_zero() || instance.requests() == 0 && !cut { Absent } else { Finishing };
        let next = match (phase, heard) {
            (_, Some(Msg::Start(new))) if phase != Absent && new.number == version => phase,
            (_, Some(Msg::Start(new) | Msg::Restart(new))) => {
                self.connected = false;
                return (Starting, new.number);
            }
            (Starting, Some(Msg::Stop { .. })) => Absent,
            (Ready, Some(Msg::Stop { drain })) if drain.is_zero() => last,
            (Ready, Some(Msg::Stop { .. })) => Draining,
            (Starting, _) if over && (self.connected || plan.sidecar.or(plan.control_plane).is_none()) => Ready,
            (Draining, _) if over => last,
            (Finishing, _) if over || instance.requests() == 0 => Absent,
            _ => phase,
        };
        (next, version)
    }

    fn change(&mut self, instance: &Instance, left: Installed, event: &mut Event) {
        let (phase, version, word) = (instance.phase(), instance.version(), instance.phase().word());
        let due = self.due(instance, left);
        demand!(
            event,
            OBEYS,
            (phase, version) == due,
            "is {word} with version {version}, and must be {} with {}",
            due.0.word(),
            due.1
        );
        let stored = match event.world.node(event.node).disk() {
            Installed::Version(stored) => Some(stored.number),
            _ => None,
        };
        demand!(event, OBEYS, stored == (phase != Absent).then_some(version), "is {word}, and a crash would undo that");
        demand!(event, OBEYS, matches!(phase, Ready | Absent) || event.is_armed(Alarm::Phase), "stays {word} for ever");
        let here = instance.requests() + instance.waiting();
        demand!(event, OBEYS, here == 0 || !matches!(phase, Absent | Starting), "is {word} and has {here} requests");
        let accepts = matches!(instance.calls.deeds.first(), Some(Deed::Accepted { .. }));
        demand!(event, OBEYS, !accepts || phase != Finishing, "takes a request while it is {word}");
        if let Some((_, helps)) = instance.plan.breaks {
            let wears = event.is_armed(Alarm::Break);
            demand!(event, OBEYS, phase != Ready || wears != instance.broken, "does not break as `breaks` says");
            let was_broken = std::mem::replace(&mut self.broken, instance.broken);
            let mended = !wears && (!instance.broken || was_broken && helps.as_ppm() < 1_000_000);
            demand!(event, OBEYS, phase != Starting || mended, "is not repaired by a restart");
        }
        demand!(event, OBEYS, instance.is_present() == (phase != Absent), "is {word}, and faults see it otherwise");
        if matches!(phase, Draining | Finishing) && self.before.is_some_and(|(before, _)| before != phase) {
            let again = Fork::new(event.world).send(event.node, event.node, Msg::Stop { drain: Span::from_secs(1) });
            demand!(event, OBEYS, again.is_empty(), "would begin to stop anew if the order were repeated");
        }
        if phase == Ready && self.before.is_some_and(|(before, _)| before != Ready) {
            self.ready_since = event.now;
        }
    }

    fn report(&mut self, instance: &Instance, event: &mut Event) {
        let (phase, plan, transcript) = (instance.phase(), &instance.plan, &instance.calls.transcript);
        let changed = self.before.is_some_and(|(before, _)| before != phase);
        let asked = matches!(transcript.heard, Some((_, Msg::Report | Msg::Start(_) | Msg::Stop { .. })));
        let mut owes = |to, due: Msg| {
            demand!(
                event,
                REPORTS,
                transcript.has_sent(to, &|sent| *sent == due),
                "does not send {due:?} to {}",
                event.name(to)
            );
        };
        match (plan.controller.filter(|_| changed || asked), phase) {
            (Some(controller), Ready) => owes(controller, Msg::Ready { version: instance.version() }),
            (Some(controller), Absent) => owes(controller, Msg::Gone),
            _ => {}
        }
        if changed && phase == Absent {
            plan.connected.iter().for_each(|node| owes(*node, Msg::Disconnect));
        }
        if let (Some(sidecar), Some((_, Msg::Restart(version)))) = (plan.sidecar, &transcript.heard) {
            owes(sidecar, Msg::Restart(Version { errors: None, ..*version }));
        }
        let (here, books) = ((instance.requests() + instance.waiting()) as u64, &instance.books);
        match transcript.heard {
            Some((from, Msg::Count)) => owes(from, Msg::Counted { requests: here }),
            Some((from, Msg::Probe { number })) if matches!(phase, Ready | Draining) => {
                owes(from, Msg::Alive { number })
            }
            Some((_, Msg::Probe { .. })) => {
                demand!(event, REPORTS, transcript.sent.is_empty(), "passes a probe while it is {}", phase.word())
            }
            Some((from, Msg::Heal(Talk::Ask))) => {
                let tells = |sent: &Msg| matches!(sent, Msg::Heal(Talk::Told(told)) if told.failed == books.failed);
                demand!(event, REPORTS, transcript.has_sent(from, &tells), "does not report its failures to a runbook");
            }
            Some((from, Msg::Measure)) => {
                let news = (books.ok - self.reported.0, books.failed - self.reported.1);
                self.reported = (books.ok, books.failed);
                let tells = |sent: &Msg| matches!(*sent, Msg::Measured { ok, failed, .. } if (ok, failed) == news);
                demand!(
                    event,
                    REPORTS,
                    transcript.has_sent(from, &tells),
                    "does not report {} good and {} bad answers",
                    news.0,
                    news.1
                );
            }
            _ if phase == Starting && transcript.rang == Some(Alarm::Phase) => {
                demand!(
                    event,
                    REPORTS,
                    !transcript.sent.is_empty(),
                    "waits for its proxy or control plane without asking it"
                );
            }
            _ => {}
        }
    }
}
