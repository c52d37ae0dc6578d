//! Failure detectors that wait for heartbeats: with a fixed timeout, or with one that follows the network.
//!
//! A phi accrual detector computes from the last gaps how unlikely the present silence is: phi = -log10 P(a gap is this long). Phi
//! only grows during a silence. So this detector computes when phi will reach the threshold, and sets one timer.

use super::Member;
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::Status;
use crate::gossip::{Config, Detector};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::collections::VecDeque;

/// How many gaps a detector remembers, as in Akka.
const WINDOW: usize = 1_000;

/// A gap of more intervals than this is an outage. It would spoil the estimate, and is left out.
pub(crate) const LONGEST_GAP: u64 = 5;

/// For phi from 1 to 16, how many thousandths of a deviation the silence exceeds the mean. Each is the y that solves
/// y (1.5976 + 0.070566 y²) = ln(10^phi - 1), Akka's approximation of the normal distribution.
const DEVIATIONS: [u64; 16] =
    [1_282, 2_323, 3_059, 3_638, 4_119, 4_533, 4_898, 5_226, 5_524, 5_799, 6_054, 6_292, 6_516, 6_728, 6_928, 7_120];

/// ln 10, in ten-thousandths.
const LN_10: u64 = 23_026;

/// The gaps between the last heartbeats of one member, in nanoseconds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Arrivals {
    last: Option<LocalTime>,
    gaps: VecDeque<u64>,
    sum: u128,
    squares: u128,
}

impl Arrivals {
    /// Begins with a guess: gaps of one interval, give or take a quarter.
    fn new(interval: Span) -> Self {
        let mut arrivals = Self { last: None, gaps: VecDeque::new(), sum: 0, squares: 0 };
        arrivals.add(interval - interval / 4);
        arrivals.add(interval + interval / 4);
        arrivals
    }

    fn add(&mut self, gap: Span) {
        let oldest = if self.gaps.len() == WINDOW { self.gaps.pop_front() } else { None };
        self.gaps.push_back(gap.as_nanos());
        let new = u128::from(gap.as_nanos());
        let old = u128::from(oldest.unwrap_or(0));
        self.sum = self.sum + new - old;
        self.squares = self.squares + new * new - old * old;
    }

    /// The silence at which phi reaches the threshold.
    fn timeout(&self, config: &Config) -> Span {
        let count = self.gaps.len() as u128;
        let mean = Span::from_nanos((self.sum / count) as u64);
        if config.detector == Detector::PhiExponential {
            return mean * LN_10 / 10_000 * u64::from(config.phi_threshold);
        }
        let deviation = Span::from_nanos(((self.squares * count - self.sum * self.sum).isqrt() / count) as u64);
        let margin = deviation.max(config.min_deviation) * DEVIATIONS[config.phi_threshold as usize - 1] / 1_000;
        mean + config.acceptable_pause + margin
    }
}

impl Member {
    /// Dead members get heartbeats too. Otherwise one that is alive would suspect the sender in return.
    pub(super) fn send_heartbeats(&mut self, ctx: &mut Context<Msg>) {
        for node in self.others_after(self.id) {
            let mut rumours = match self.view.get(node).status {
                Status::Unknown | Status::Left => continue,
                Status::Dead => vec![Rumour::new(node, self.view.get(node))],
                Status::Alive | Status::Suspect => self.packet_for(node),
            };
            // The receiver may not know the sender yet.
            rumours.retain(|rumour| rumour.about != self.id);
            rumours.push(Rumour::new(self.id, self.own()));
            ctx.send(node, Msg::Heartbeat(rumours));
        }
        ctx.arm(Timer::Period, self.config.probe_interval);
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let longest = self.config.probe_interval * LONGEST_GAP;
        if let Some(arrivals) = self.arrivals.get_mut(&from)
            && let Some(last) = arrivals.last.replace(now)
            && now.since(last) <= longest
        {
            arrivals.add(now.since(last));
        }
        self.await_heartbeat(from, ctx);
    }

    /// Begins to wait for the next heartbeat of a member.
    pub(super) fn await_heartbeat(&mut self, node: NodeId, ctx: &mut Context<Msg>) {
        let config = &self.config;
        let timeout = match config.detector {
            Detector::Swim => return,
            Detector::Heartbeat => config.heartbeat_timeout,
            Detector::Phi | Detector::PhiExponential => {
                self.arrivals.entry(node).or_insert_with(|| Arrivals::new(config.probe_interval)).timeout(config)
            }
        };
        ctx.arm(Timer::Silence(node), timeout);
    }
}
