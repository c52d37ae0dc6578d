//! This exercise has few inputs, so these are all that a desk can meet.

use super::*;

pub(super) fn cases(part: &dyn Commitment, cases: &mut Cases<'_>) {
    cases.generated(300, &|input| {
        let votes = [(); 2].map(|()| input.one_of(&[None, Some(Vote::Yes), Some(Vote::No)]));
        let waited = input.bool();
        let (yours, right) = (call!(input, part.on_votes(votes, waited)), reference::Answer.on_votes(votes, waited));
        let abort = [Desk::Tell(Decision::Abort)];
        // A desk may wait for the second vote after a no, and may abort what has taken too long.
        let is_allowed = if waited { yours == abort } else { right == abort && yours.is_empty() };
        input.accept("what the desk does", format!("{right:?}"), &yours, yours == right || is_allowed);
    });
    cases.generated(50, &|input| {
        let written = input.one_of(&[None, Some(Decision::Commit), Some(Decision::Abort)]);
        let voting = input.bool() && written.is_none();
        same!(input, part.recover(written, voting));
    });
}
