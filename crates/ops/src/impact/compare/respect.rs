//! In what the losses of one failure may differ between two versions.
//!
//! Further seeds decide each respect apart, so that chance in one hides no change in another.

use super::Difference;
use super::versions::Versions;
use crate::impact::loss::with_samples;
use crate::impact::{Fault, Loss, Target};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use faultlab_experiment::{Change, Count, Test};
use std::cmp::Reverse;

#[derive(Clone, PartialEq)]
pub(super) enum Respect {
    /// What an endpoint, a queue or all requests lose.
    Share(Option<String>),
    /// Whether the system recovers at all.
    Outage,
    /// The messages that a queue never delivers. Late ones are lost too, so one kind can take the place of the other unseen.
    Destroyed(String),
    /// How long the system takes to recover.
    Time,
}

impl Respect {
    /// Those in which one loss seems to be worse than the other, the most telling first.
    pub(super) fn where_worse(more: &Loss, less: &Loss) -> Vec<Self> {
        let parts = more.parts.iter().chain(&less.parts).map(|part| (Some(&*part.name), part.stands_out));
        let mut shares = Vec::from_iter(parts.chain([(None, true)]).rev());
        shares.retain(|(part, stands_out)| is_more(more.count_of(*part), less.count_of(*part), *stands_out));
        shares.order_by_key(|(part, stands_out)| {
            Reverse((*stands_out, more.share_of(*part).as_ppm().abs_diff(less.share_of(*part).as_ppm())))
        });
        let shares = OrderedSet::from_iter(shares.into_iter().map(|(part, _)| part));
        let mut all = Vec::from_iter(shares.into_iter().map(|part| Self::Share(part.map(str::to_owned))));
        all.extend((more.outages > less.outages).then_some(Self::Outage));
        all.extend(destroying(more, less));
        // A queue that throws its backlog away is soon rid of it.
        all.extend((lasts_much_longer(more, less) && destroying(less, more).is_empty()).then_some(Self::Time));
        all
    }

    /// The endpoint or queue that it is about.
    pub(super) fn part(&self) -> Option<&str> {
        match self {
            Self::Share(part) => part.as_deref(),
            Self::Destroyed(queue) => Some(queue),
            Self::Outage | Self::Time => None,
        }
    }

    /// What differs between two losses, in all their rounds.
    pub(super) fn counts(&self, new: &Loss, old: &Loss) -> (Count, Count) {
        let count = |own: &Loss, other: &Loss| match self {
            Self::Share(part) => own.count_of(part.as_deref()),
            Self::Outage => Count::with_share(own.outages, 100),
            Self::Destroyed(queue) => own.destroyed_of(queue),
            Self::Time => Count::all_if(own.is_lasting() && !other.is_lasting() || lasts_much_longer(own, other), 100),
        };
        with_samples(count(new, old).times(new.rounds), count(old, new).times(old.rounds))
    }

    /// What a comparison reports once it is confirmed.
    pub(super) fn difference(
        &self,
        (target, fault): (&Target, Fault),
        (new, old): (&Loss, Option<&Loss>),
        is_worse: bool,
        versions: Versions,
    ) -> Difference {
        let side = |loss: &Loss, is_better: bool| match self {
            // Further seeds confirm that only if one version mostly recovers and the other does not.
            Self::Outage => (loss.of_all, is_better),
            Self::Destroyed(queue) => (loss.destroyed_of(queue).share(), !loss.is_lasting()),
            _ => (loss.share_of(self.part()), !loss.is_lasting()),
        };
        let measure = versions.measure(old, new);
        let times = old.and_then(|old| old.recovery).zip(new.recovery).filter(|_| *self == Self::Time);
        Difference {
            target: target.clone(),
            is_worst_place: false,
            fault,
            part: self.part().map(str::to_owned),
            is_of_destroyed: matches!(self, Self::Destroyed(_)),
            old: old.map(|old| side(if self.part().is_some() { &measure } else { old }, is_worse)),
            new: side(new, !is_worse),
            recovery: times.map(Into::into),
            cause: None,
        }
    }
}

/// A hint is enough, because further seeds must show the same. Endpoints that lose no more than all requests are many, and need more.
fn is_more(more: Count, less: Count, is_hint_enough: bool) -> bool {
    let (more, less) = with_samples(more, less);
    let change = Test::NOTABLE.compare(more, less);
    let is_hint = change == Change::Unknown && more.bad > Count::with_share(less.share(), more.all).bad + 2;
    change == Change::Worse || is_hint && is_hint_enough
}

/// The queues that seem to destroy more messages in the first loss, the worst first.
fn destroying(more: &Loss, less: &Loss) -> Vec<Respect> {
    let mut queues = Vec::from_iter(&more.parts);
    queues.retain(|it| is_more(more.destroyed_of(&it.name), less.destroyed_of(&it.name), true));
    queues.order_by_key(|queue| Reverse(queue.destroyed));
    queues.into_iter().map(|queue| Respect::Destroyed(queue.name.clone())).collect()
}

/// A backlog loses no requests, so it must take twice as long as the other and ten seconds more.
fn lasts_much_longer(own: &Loss, other: &Loss) -> bool {
    own.is_longer_outage_than(other)
        || own.recovery.zip(other.recovery).is_some_and(|(own, other)| own > other.times(2) + Span::from_secs(10))
}
