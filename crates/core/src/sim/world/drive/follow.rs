//! A world that follows a [`Schedule`].

use super::{Act, Done};
use crate::actor::{Choices, Protocol};
use crate::engine::digest::Digest;
use crate::sim::World;
use crate::sim::schedule::{Cue, Labels, Schedule, Scheduled};
use crate::sim::steered::{Following, InFlight, Stimulus};

/// The choices that a step lists.
struct Listed<'a>(std::slice::Iter<'a, u64>);

impl Choices for Listed<'_> {
    fn choose(&mut self, n: u64) -> u64 {
        self.0.next().map_or(0, |choice| *choice.min(&(n - 1)))
    }
}

impl<P: Protocol> InFlight<P> {
    /// A number that tells messages apart, by their links and their contents.
    pub fn fingerprint(&self) -> u128 {
        Digest::of(&(self.from, self.to, &self.message))
    }
}

impl<P: Protocol> World<P> {
    /// The world, which is at its beginning, takes these steps and no others.
    pub fn follow(&mut self, schedule: &Schedule) {
        self.take_control(schedule.operations());
        for (place, step) in schedule.steps.iter().enumerate() {
            self.driven.again.push_back(Done { after: place as u64, at: step.at, act: Act::Follow(place) });
        }
        let following = Following { schedule: schedule.clone(), labels: Labels::default(), stuck: None, handled: 0 };
        self.driven.steering.following = Some(following);
    }

    fn following(&mut self) -> &mut Following {
        self.driven.steering.following.as_mut().expect("the world follows a schedule")
    }

    /// Takes one step. The run ends if the nodes no longer do what the schedule expects.
    pub(super) fn follow_step(&mut self, place: usize) {
        let step = self.following().schedule.steps[place].clone();
        let handled = self.try_step(&step);
        self.following().handled = handled.unwrap_or_default();
        self.following().stuck = handled.is_none().then_some(place);
        if handled.is_none() || self.panic.is_some() {
            self.driven.again.clear();
        }
    }

    /// Returns the obligation that the step meets; `None` if it is not possible.
    fn try_step(&mut self, Scheduled { at, node, cue, choices }: &Scheduled) -> Option<u128> {
        let (prospects, mut handled) = (self.prospects(*node), Digest::of(&(node, cue)));
        let stimulus = match cue {
            Cue::Start => (!prospects.up).then_some(Stimulus::Start)?,
            _ if !prospects.up => return None,
            Cue::Receive { message, .. } | Cue::Lose(message) => {
                let all = &mut self.driven.steering.in_flight;
                let place = all.iter().position(|sent| sent.to == *node && sent.label.as_ref() == Some(message))?;
                handled = all[place].fingerprint();
                let stays = matches!(cue, Cue::Receive { duplicated: true, .. });
                let sent = if stays { all[place].clone() } else { all.remove(place) };
                if let Cue::Lose(_) = cue {
                    return Some(handled);
                }
                Stimulus::Message(sent.from, sent.message, sent.cause)
            }
            Cue::Timer(name) => Stimulus::Timer(prospects.timers.iter().position(|(timer, _)| timer == name)?),
            Cue::Ask(number) => prospects.operation.filter(|(next, _)| next == number).map(|_| Stimulus::Ask)?,
            Cue::Sync => prospects.awaits_sync.then_some(Stimulus::Sync)?,
            Cue::Crash => Stimulus::Crash,
        };
        self.steer(*at, *node, stimulus, &mut Listed(choices.iter()));
        Some(handled)
    }

    /// The step of the schedule that was not possible, from zero.
    pub fn stuck_at(&self) -> Option<usize> {
        self.driven.steering.following.as_ref()?.stuck
    }

    /// What must happen sooner or later in a fair run, a number for each: messages, timers, syncs and operations.
    pub fn obligations(&self) -> Vec<u128> {
        let mut all = Vec::new();
        for sent in &self.driven.steering.in_flight {
            all.push(sent.fingerprint());
        }
        for node in self.ids() {
            let following = self.driven.steering.following.as_ref();
            all.append(&mut self.prospects(node).obligations(node, &self.info(node).name, following));
        }
        all
    }

    /// The obligation that the last step met.
    pub fn obligation_met(&self) -> Option<u128> {
        self.driven.steering.following.as_ref().map(|following| following.handled)
    }
}
