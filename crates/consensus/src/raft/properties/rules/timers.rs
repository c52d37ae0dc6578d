//! Each role has its timers, and each timer has the length that the settings name.

use super::step::Step;
use super::{Ruling, demand};
use crate::raft::message::{CoreTimer, Message};
use faultlab_core::actor::{Effect, Input};
use faultlab_core::engine::{LocalTime, SpanRange};

#[derive(Default)]
pub(super) struct Timers {
    started: LocalTime,
    /// Which timers run, in the order of [`CoreTimer`].
    running: [bool; 4],
}

impl Timers {
    pub(super) fn judge(&mut self, step: &Step, transfers: bool) -> Ruling {
        match step.exchange.input {
            Input::Start => self.started = step.now,
            Input::Timer(timer) => self.running[timer as usize] = false,
            _ => {}
        }
        let mut reason =
            !self.running[CoreTimer::Election as usize] || step.heard_leader().is_some() || step.campaigned();
        let mut restarted = false;
        for effect in &step.exchange.effects {
            match *effect {
                Effect::Arm { timer, after } => {
                    demand(self.fits(step, timer, after), "a timer has the length that the settings name")?;
                    self.running[timer as usize] = true;
                    restarted |= timer == CoreTimer::Election;
                }
                Effect::Disarm(timer) => self.running[timer as usize] = false,
                Effect::Send { message: Message::Vote { granted: true, pre: false, .. }, .. } => reason = true,
                _ => {}
            }
        }
        let leads = step.after.leads();
        demand(
            leads || restarted == reason,
            "the election timeout restarts exactly when a server hears its leader or votes",
        )?;
        let needed = [!leads, leads, leads && step.config.check_quorum, transfers];
        demand(self.running == needed, "a server runs the timers of its role, and no others")
    }

    fn fits(&self, Step { config, now, .. }: &Step, timer: CoreTimer, after: SpanRange) -> bool {
        let named = match timer {
            CoreTimer::Election => config.election_timeout,
            CoreTimer::Heartbeat => config.heartbeat.into(),
            // Its length depends on when followers answered.
            CoreTimer::Quorum if config.leader_lease.is_some() => return true,
            CoreTimer::Quorum if config.tick.is_some() => config.election_timeout.min.into(),
            CoreTimer::Quorum | CoreTimer::Transfer => config.election_timeout.max.into(),
        };
        let Some(tick) = config.tick else { return after == named };
        let on_a_tick = (now.since(self.started) + after.min).as_nanos().is_multiple_of(tick.as_nanos());
        on_a_tick && named.min < after.min + tick && after.max < named.max + tick
    }
}
