//! The losses of the old version as a measure for the new, whose endpoints and queues may be others.

use super::renames::{new_name, old_name};
use crate::impact::experiment::Experiment;
use crate::impact::{Loss, Part};
use faultlab_core::engine::Span;
use faultlab_experiment::Count;

/// The two systems that are compared.
#[derive(Clone, Copy)]
pub(super) struct Versions<'v> {
    pub(super) new: &'v Experiment,
    pub(super) old: &'v Experiment,
    pub(super) renamed: &'v [(String, String)],
}

impl Versions<'_> {
    /// Whether only the new version has this endpoint or queue.
    pub(super) fn is_added(&self, part: &str) -> bool {
        !self.old.standards.0.contains_key(&old_name(part, self.renamed))
    }

    /// A loss of the old version, for the endpoints and queues of the new. One that is added may lose as much as any of its kind did.
    /// A version that does not have the target loses nothing.
    pub(super) fn measure(&self, old: Option<&Loss>, new: &Loss) -> Loss {
        let Some(old) = old else { return Loss { recovery: Some(Span::ZERO), ..Loss::default() } };
        let renamed = old.parts.iter().map(|part| Part { name: new_name(&part.name, self.renamed), ..part.clone() });
        let kept = renamed.filter(|part| self.new.standards.0.contains_key(&part.name));
        let added = new.parts.iter().filter(|part| self.is_added(&part.name)).filter_map(|part| {
            let worst = old.parts.iter().filter(|it| it.is_queue == part.is_queue).max_by_key(|it| it.share)?;
            let (share, destroyed) = (worst.share.min(part.share), worst.destroyed.min(part.destroyed));
            Some(Part { share, destroyed, sample: worst.sample, ..part.clone() })
        });
        let old = Loss { parts: kept.chain(added).collect(), ..old.clone() };
        if !self.has_other_mix() {
            return old;
        }
        // More requests to an endpoint that a failure always took down are no new weakness.
        let endpoints = new.parts.iter().filter(|part| !part.is_queue);
        let bad = endpoints.map(|it| Count::with_share(old.count_of(Some(&it.name)).share(), it.sample).bad).sum();
        Loss { of_all: Count { all: new.sample, bad }.share().min(new.of_all).max(old.of_all), ..old }
    }

    /// Whether clients ask the endpoints in other proportions.
    fn has_other_mix(&self) -> bool {
        let asked = self.old.subject.load.ask.iter().map(|(name, weight)| (new_name(name, self.renamed), *weight));
        self.new.subject.load.ask != asked.collect()
    }
}
