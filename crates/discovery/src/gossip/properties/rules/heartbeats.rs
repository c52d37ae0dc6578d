//! The rules of heartbeats. A phi detector computes a timeout from its threshold; the judge computes phi back from the timeout.

use super::{Ruling, Step, WITNESS, must};
use crate::gossip::member::LONGEST_GAP;
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::{Record, Status};
use crate::gossip::{Config, Detector};
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// For each member that is awaited: its last heartbeat, and the gaps so far. A transcript is shorter than a detector's window.
#[derive(Default)]
pub(super) struct Heartbeats(OrderedMap<NodeId, (Option<LocalTime>, Vec<Span>)>);

/// The member whose heartbeat is overdue in this step.
pub(super) fn missed(step: &Step) -> Option<(NodeId, Record)> {
    let Input::Timer(Timer::Silence(node)) = step.exchange.input else { return None };
    Some((node, step.before.get(node)))
}

impl Heartbeats {
    pub(super) fn judge(&mut self, step: &Step) -> Ruling {
        let interval = step.config.probe_interval;
        must(step.member.health() == 0, "keep its health score at 0 without SWIM")?;
        if step.fired(Timer::Period) {
            let is_listed = |node| !matches!(step.record(node).status, Status::Unknown | Status::Left);
            must(step.contacts(u32::MAX, &is_listed), "send a heartbeat to each live or dead member")?;
            let own = Rumour::new(WITNESS, step.member.own());
            must(step.exchange.sent().all(|(_, it)| it.rumours().contains(&own)), "send its own record")?;
            must(step.armed(Timer::Period) == Some(interval), "schedule the next heartbeats")?;
        }
        for node in step.others() {
            let beats = matches!(step.received(), Some((from, Msg::Heartbeat(_))) if from == node);
            let is_new = (step.enters || step.changed.contains(&node)) && step.record(node).status == Status::Alive;
            let Some(timeout) = step.armed(Timer::Silence(node)) else {
                must(!beats && !is_new, "wait for the next heartbeat")?;
                continue;
            };
            let counts = beats && (is_new || self.0.contains_key(&node));
            let (last, gaps) = self.0.entry(node).or_insert_with(|| (None, vec![interval * 3 / 4, interval * 5 / 4]));
            if counts {
                gaps.extend(
                    last.replace(step.clock)
                        .map(|last| step.clock.since(last))
                        .filter(|gap| *gap <= interval * LONGEST_GAP),
                );
            }
            must(
                fits(step.config, gaps, timeout),
                "wait for `heartbeat_timeout`, or until phi reaches `phi_threshold`",
            )?;
        }
        Ok(())
    }
}

/// Whether the detector must suspect a member after just this silence.
fn fits(config: &Config, gaps: &[Span], silence: Span) -> bool {
    let nanos = |span: Span| u128::from(span.as_nanos());
    let average = |of: &dyn Fn(u128) -> u128| gaps.iter().map(|gap| of(nanos(*gap))).sum::<u128>() / gaps.len() as u128;
    // Phi times ln 10, in thousandths.
    let exponent = match config.detector {
        Detector::PhiExponential => nanos(silence) * 1_000 / average(&|gap| gap),
        Detector::Phi => {
            let mean = average(&|gap| gap);
            let deviation = average(&|gap| gap.abs_diff(mean).pow(2)).isqrt().max(nanos(config.min_deviation));
            // Akka's approximation of the normal distribution.
            let y = nanos(silence).saturating_sub(mean + nanos(config.acceptable_pause)) * 1_000 / deviation;
            y * (1_597_600 + 70_566 * y * y / 1_000_000) / 1_000_000
        }
        _ => return silence == config.heartbeat_timeout,
    };
    // The approximation is furthest off at phi 1, by 105.
    exponent.abs_diff(2_303 * u128::from(config.phi_threshold)) < 150
}
