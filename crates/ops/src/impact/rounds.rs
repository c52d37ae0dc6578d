//! A failure under further seeds, until they agree on its loss.
//!
//! Requests do not fail one by one: a queue overflows or just does not, and a breaker opens early or late. So however many requests a
//! sample has, the next one may lose twice as much. Each sample is a *round*, and the loss of a failure is the mean of its rounds.

use super::loss::{Loss, Part};
use crate::Result;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use faultlab_core::engine::{Share, Span};
use faultlab_experiment::{Paired, is_mean_known};
use serde::{Deserialize, Serialize};

/// The budget.
pub(super) const MAX_ROUNDS: u64 = Paired::MAX_SEEDS as u64;

/// Late answers and a slow recovery show a queue, which may tip either way. Two rounds would too often agree on the rarer outcome.
const ROUNDS_WITH_QUEUE: usize = 4;

/// How a share differs between seeds.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Spread {
    /// The smallest share.
    pub least: Share,
    /// The greatest.
    pub most: Share,
    /// False if they differ so much that their mean is unknown.
    pub is_agreed: bool,
}

/// The mean of the first round and as many more as it takes. `run` gets the number of each, and fails if the system breaks down by itself.
pub(super) fn repeated(first: Loss, run: impl Fn(u64) -> Result<Loss>, are_enough: &dyn Fn(&[Loss]) -> bool) -> Loss {
    let mut rounds = vec![first];
    let mut meets_breakdown = false;
    for number in 1..MAX_ROUNDS {
        if are_enough(&rounds) {
            break;
        }
        match run(number) {
            Ok(loss) => rounds.push(loss),
            // That says nothing about the failure.
            Err(_) => meets_breakdown = true,
        }
    }
    Loss { meets_breakdown, ..mean(&rounds) }
}

/// Whether each share that a table shows is known, or a run was stopped.
pub(super) fn is_settled(rounds: &[Loss]) -> bool {
    let loss = mean(rounds);
    let has_queued = rounds.iter().any(|it| it.late > 0 || it.recovery != Some(Span::ZERO));
    let is_enough = !has_queued || rounds.len() >= ROUNDS_WITH_QUEUE;
    !loss.is_complete || is_enough && loss.spreads().all(|spread| spread.is_agreed)
}

/// The recovery is their median, since some may have none. The run to replay is the worst.
fn mean(rounds: &[Loss]) -> Loss {
    let mean = |of: fn(&Loss) -> u64| mean_of(rounds, of);
    let names: OrderedSet<&str> = rounds.iter().flat_map(|it| &it.parts).map(|part| &*part.name).collect();
    let (of_all, spread) = shares(rounds, |it| it.of_all);
    // Of equals this takes the first, which has the file's own seed.
    let worst = rounds.iter().rev().max_by_key(|it| (!it.is_complete, it.is_lasting(), it.lost));
    let mut recoveries = Vec::from_iter(rounds.iter().map(|it| it.recovery));
    recoveries.order_by_key(|time| time.unwrap_or(Span::MAX));
    Loss {
        lost: mean(|it| it.lost),
        late: mean(|it| it.late),
        lost_of_sample: mean(|it| it.lost_of_sample),
        sample: mean(|it| it.sample),
        retries: mean(|it| it.retries),
        of_all,
        spread: Some(spread),
        parts: names.iter().filter_map(|name| mean_part(rounds, name)).collect(),
        recovery: recoveries[rounds.len() / 2],
        rounds: rounds.len() as u64,
        outages: shares(rounds, |it| it.outages).0,
        ..worst.cloned().unwrap_or_default()
    }
}

fn mean_part(rounds: &[Loss], name: &str) -> Option<Part> {
    let own = Vec::from_iter(rounds.iter().filter_map(|it| it.part(name)));
    // A round has only the parts that lost something.
    let of_all = |of: fn(&Part) -> Share| shares(rounds, |it| it.part(name).map_or(Share::NEVER, of));
    let (share, spread) = of_all(|part| part.share);
    let stands_out = own.iter().filter(|part| part.stands_out).count() * 2 >= own.len();
    Some(Part {
        share,
        spread: stands_out.then_some(spread),
        stands_out,
        sample: mean_of(&own, |part| part.sample),
        destroyed: of_all(|part| part.destroyed).0,
        ..(*own.first()?).clone()
    })
}

/// The mean of a share, and its spread.
fn shares(rounds: &[Loss], of: impl Fn(&Loss) -> Share) -> (Share, Spread) {
    let shares = Vec::from_iter(rounds.iter().map(of));
    let [least, most] = [Ord::min, Ord::max].map(|pick| shares.iter().copied().reduce(pick).unwrap_or_default());
    let mean = Share::from_ppm(mean_of(&shares, |share| share.as_ppm().into()) as u32);
    (mean, Spread { least, most, is_agreed: is_mean_known(&shares) })
}

/// Rounded up, so that one lost request is never none.
fn mean_of<T>(all: &[T], of: impl Fn(&T) -> u64) -> u64 {
    all.iter().map(of).sum::<u64>().div_ceil(all.len().max(1) as u64)
}
