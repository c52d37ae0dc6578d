//! The state of nodes in words: what decides their next steps.

use super::activator::Activator;
use super::calls::{Calls, Route};
use super::client::Client;
use super::controller::{Controller, Known};
use super::instance::Instance;
use faultlab_core::actor::StateLines;
use faultlab_core::actor::line::Words;
use faultlab_policy::calling::State;

/// The routes that have something to say: open calls, or a breaker that is not closed.
fn routes<T: Copy>(calls: &Calls<T>, lines: &mut StateLines) {
    lines.number("open attempts", calls.open_attempts() as u64);
    let state = |route: &Route| route.breaker.as_ref().map(|breaker| breaker.state());
    let breakers = calls.routes.iter().filter_map(state).filter(|state| *state != State::Closed).count() as u64;
    if breakers > 0 {
        lines.number("breakers that are not closed", breakers);
    }
}

impl Client {
    pub(super) fn describe(&self, lines: &mut StateLines) {
        routes(&self.calls, lines);
    }
}

impl Instance {
    pub(super) fn describe(&self, lines: &mut StateLines) {
        let busy = u64::from(self.busy());
        let workers = u64::from(self.workers());
        lines.line("busy workers", (busy, workers), |words| words.number(busy).text(" of ").number(workers));
        lines.number("waiting requests", self.waiting() as u64);
        if self.calling() > 0 {
            lines.number("requests that wait for calls only", self.calling() as u64);
        }
        if let Some(backlog) = self.backlog() {
            lines.number("messages", backlog.messages() as u64);
        }
        routes(&self.calls, lines);
    }
}

impl Activator {
    pub(super) fn describe(&self, lines: &mut StateLines) {
        let (_, _, here) = self.books();
        lines.number("requests that are held or passed on", here);
    }
}

impl Controller {
    pub(super) fn describe(&self, lines: &mut StateLines) {
        lines.number("instances that are needed", self.wanted.into());
        lines.number("version", self.version.into());
        let place = |words: Words, (index, known): (usize, &Known)| {
            let words = if index > 0 { words.text(", ") } else { words };
            match known {
                Known::Absent => words.text("free"),
                Known::Starting(version) => words.text("starting v").number((*version).into()),
                Known::Ready(version) => words.text("v").number((*version).into()),
                Known::Stopping => words.text("stopping"),
                Known::Unknown => words.text("unknown"),
            }
        };
        lines.line("places", &self.known, |words| self.known.iter().enumerate().fold(words, place));
        lines.line("release", self.stage, |words| words.shown(&self.stage));
        let Some(plan) = &*self.guard.plan else { return };
        if let Some(entry) = self.guard.record().last() {
            let (name, runbook) = plan.runbook(entry.order.runbook).expect("only known runbooks are recorded");
            lines.line("last action", entry, |words| {
                let words = words.text(name).text(": ").text(entry.action.words()).text(", ");
                let words = words.text(runbook.when.gauge.name()).text(" at ");
                words.text(&runbook.when.gauge.write(entry.order.value)).text(" (").text(entry.answer.words()).text(")")
            });
        }
    }
}
