//! What the searches in a history of transactions may still use.

use faultlab_core::engine::cancel::Cancellation;

pub(super) struct OutOfBudget;

pub(super) struct Budget<'a> {
    pub(super) steps: u64,
    pub(super) cancellation: Option<&'a Cancellation>,
}

impl Budget<'_> {
    #[inline]
    pub(super) fn spend(&mut self, steps: u64) -> Result<(), OutOfBudget> {
        let left = self.steps.checked_sub(steps).filter(|_| !self.cancellation.is_some_and(Cancellation::is_cancelled));
        self.steps = left.ok_or(OutOfBudget)?;
        Ok(())
    }
}
