//! What desk, banks and customers do in a few plain situations.

use super::*;

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Commitment, cases: &mut Cases<'_>) {
    use Decision::{Abort, Commit};
    use Vote::{No, Yes};
    let does = "what the bank does";
    let (can, cannot) =
        ("A bank is asked for its promise and can keep it", "A bank is asked, and the account is locked");
    let promise = vec![Bank::Promise, Bank::Vote(Yes)];
    cases.equal("promises-first", can, does, promise, || part.on_prepare(true));
    cases.equal("says-no", cannot, does, vec![Bank::Vote(No)], || part.on_prepare(false));

    let does = "what the desk does";
    let mut votes = |case, votes: [Option<Vote>; 2], waited: bool, right: &[Desk], patient: bool| {
        let time = if waited { "it has waited long enough" } else { "it has not waited long" };
        let given = text!("The desk has the votes {votes:?}, and {time}");
        // A desk may wait for the second vote after a no.
        let accepts = |what: &Vec<Desk>| what == right || patient && what.is_empty();
        cases.accept(case, given, does, text!("{right:?}"), || part.on_votes(votes, waited), accepts);
    };
    votes("writes-first", [Some(Yes); 2], false, &[Desk::Write(Commit), Desk::Tell(Commit)], false);
    votes("waits-for-votes", [None; 2], false, &[], false);
    votes("waits-for-votes", [Some(Yes), None], false, &[], false);
    votes("waits-for-votes", [None, Some(Yes)], false, &[], false);
    for with_a_no in [[Some(No), Some(Yes)], [Some(Yes), Some(No)], [Some(No), None], [Some(No); 2]] {
        votes("one-no-is-enough", with_a_no, false, &[Desk::Tell(Abort)], true);
        votes("one-no-is-enough", with_a_no, true, &[Desk::Tell(Abort)], false);
    }
    for missing in [[Some(Yes), None], [None, Some(Yes)], [None; 2]] {
        votes("a-vote-is-missing", missing, true, &[Desk::Tell(Abort)], false);
    }

    let silence = "A bank has promised a transfer and hears nothing";
    cases.equal("asks", silence, "what the bank does", vec![Bank::Ask], || part.on_silence());

    let mut recover = |case, given: &str, written, voting, right: Option<Decision>| {
        cases.equal(case, given, "the desk's answer", right, || part.recover(written, voting));
    };
    recover("repeats-its-decision", "A bank asks, and the log has a commit", Some(Commit), false, Some(Commit));
    recover("not-decided-yet", "A bank asks, and the desk still collects votes", None, true, None);
    let gone = "A bank asks about a transfer that is not in the log, and the desk collects no votes for it";
    recover("not-in-the-log", gone, None, false, Some(Abort));

    let given = "A customer has waited half a second for a reply";
    cases.equal("no-answer", given, "what the customer is told", Told::Unknown, || part.on_no_answer());
}
