//! Secure aggregation after Bonawitz and others. Masks are real sums modulo 2³², and secrets are tokens.
//!
//! Each pair of clients has a mask, which one adds and the other subtracts. If a client drops out, the server needs its *key* to remove
//! these. But its update may only be late, so each client also adds a mask from a *seed* of its own. The server may learn the key or the
//! seed of a client, and never both.
//!
//! There is no cryptography. Secrets are private to this module, which opens one only for enough shares.

use super::Config;
use super::config::Secure;
use faultlab_core::actor::Choices;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::random::Draws;
use faultlab_scenario::kit::Vector;
use std::fmt;
use std::sync::Arc;

/// A client in a round of secure aggregation. It stands for a public key and for encrypted shares.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Member {
    pub client: NodeId,
    pub rows: u32,
    key: u64,
    seed: u64,
}

impl fmt::Debug for Member {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.client.fmt(f)
    }
}

/// One of the two secrets of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Secret {
    /// It gives the masks that the client has with all others.
    Key(NodeId),
    /// It gives the client's own mask.
    Seed(NodeId),
}

/// A share of a secret. The sender of the message is its holder.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Share {
    pub of: Secret,
    value: u64,
}

impl fmt::Debug for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.of.fmt(f)
    }
}

/// An update that looks random.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Masked(Arc<[u32]>);

impl fmt::Debug for Masked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{} words]", self.0.len())
    }
}

impl Member {
    pub(super) fn draw(client: NodeId, rows: u32, choices: &mut impl Choices) -> Self {
        Self { client, rows, key: choices.choose(u64::MAX), seed: choices.choose(u64::MAX) }
    }

    /// A share of its seed if its update is in the sum, and else of its key.
    pub(super) fn share(&self, survivors: &[NodeId]) -> Share {
        match survivors.contains(&self.client) {
            true => Share { of: Secret::Seed(self.client), value: self.seed },
            false => Share { of: Secret::Key(self.client), value: self.key },
        }
    }

    /// Clips, weights and rounds a change, and adds this client's masks.
    pub(super) fn mask(&self, change: &Vector, cohort: &[Self], config: &Config) -> Masked {
        let clip = config.clip.get();
        let weight = f64::from(self.rows) / most_rows(cohort);
        let level = |change: &f64| libm::round((weight * change.clamp(-clip, clip) + clip) / step(config)) as u32;
        let mut words: Vec<u32> = change.iter().map(level).collect();
        if config.secure == Secure::Shares {
            apply(&mut words, self.seed, true);
        }
        for other in cohort.iter().filter(|other| other.client != self.client) {
            apply(&mut words, self.key ^ other.key, self.client < other.client);
        }
        Masked(words.into())
    }
}

/// The weighted mean of the survivors' changes. `reveals` has the answer of each holder. `None` if a secret has too few shares.
pub(super) fn unmask(
    updates: &[(NodeId, &Masked)],
    cohort: &[Member],
    reveals: &[&[Share]],
    config: &Config,
) -> Option<Vector> {
    let mut sum = vec![0_u32; updates[0].1.0.len()];
    for (_, masked) in updates {
        for (sum, word) in sum.iter_mut().zip(masked.0.iter()) {
            *sum = sum.wrapping_add(*word);
        }
    }
    let recover = |secret: Secret| {
        let mut shares = reveals.iter().filter_map(|shares| shares.iter().find(|share| share.of == secret));
        shares.nth(config.min_updates as usize - 1).map(|share| share.value)
    };
    let (survivors, dropped): (Vec<&Member>, Vec<&Member>) =
        cohort.iter().partition(|member| updates.iter().any(|(client, _)| *client == member.client));
    if config.secure == Secure::Shares {
        for survivor in &survivors {
            apply(&mut sum, recover(Secret::Seed(survivor.client))?, false);
        }
        for member in dropped {
            // The server adds the masks that the missing client would have added.
            let key = recover(Secret::Key(member.client))?;
            for survivor in &survivors {
                apply(&mut sum, key ^ survivor.key, member.client < survivor.client);
            }
        }
    }
    let rows: f64 = survivors.iter().map(|member| f64::from(member.rows)).sum();
    let offset = config.clip.get() * survivors.len() as f64;
    let factor = most_rows(cohort) / rows;
    Some(sum.iter().map(|word| (f64::from(*word) * step(config) - offset) * factor).collect())
}

/// The distance between two levels.
pub(super) fn step(config: &Config) -> f64 {
    2.0 * config.clip.get() / f64::from(config.levels)
}

fn most_rows(cohort: &[Member]) -> f64 {
    cohort.iter().map(|member| member.rows).fold(1, u32::max).into()
}

/// Adds or subtracts the mask that a secret stands for.
fn apply(words: &mut [u32], secret: u64, add: bool) {
    let mask = Draws::of(secret, 0);
    for (place, word) in (0..).zip(words) {
        let noise = mask.bits(place) as u32;
        *word = if add { word.wrapping_add(noise) } else { word.wrapping_sub(noise) };
    }
}
