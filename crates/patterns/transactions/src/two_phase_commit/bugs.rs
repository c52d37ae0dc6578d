//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.
//!
//! Every bug has a scenario in `scenarios/two_phase_commit/bugs/` in which the property named here catches it; without the
//! bug the same scenario breaks nothing. A test (`zoo`) says so for all of them.

faultlab_scenario::planted_bugs! {
    "two_phase_commit";
    DecisionNotLogged = "decision-not-logged", caught by "atomicity" in "decision_not_logged":
        "The coordinator sends its decision without logging it. After a crash it finds no record and presumes an abort. Needs a crash after some participants have received the commit and others have not.";
        "The rule that gives the protocol its name: Gray, Notes on Data Base Operating Systems (1978), forces the commit record before the second phase.";
    ReplyBeforeDecision = "reply-before-decision", caught by "acknowledged-commits-survive" in "reply_before_decision":
        "The coordinator answers the client before the decision is on disk. Needs a crash of the coordinator during this sync.";
        "This is asynchronous commit. Databases offer it as a documented setting, such as PostgreSQL's synchronous_commit = off.";
    ForgetBeforeAcks = "forget-before-acks", caught by "atomicity" in "forget_before_acks":
        "The coordinator forgets a commit as soon as it has sent it, instead of after all confirmations. A participant that missed the message asks later and receives an abort. Needs a lost commit message.";
        "With presumed abort, a forgotten transaction counts as aborted. So a commit may be forgotten only after all participants have confirmed it: Mohan, Lindsay and Obermarck (1986), section 3.";
    PresumeCommit = "presume-commit", caught by "atomicity" in "presume_commit":
        "The coordinator answers *commit* when asked about a transaction that is in no log. Needs an abort that one participant did not receive.";
        "The rule of presumed commit without the record that it needs first: Lampson and Lomet, A New Presumed Commit Optimization (1993), describe it.";
    SilenceIsConsent = "silence-is-consent", caught by "commit-needs-every-vote" in "silence_is_consent":
        "A coordinator commits with the votes that it has when the other participants do not vote in time. Needs a lost vote, or a participant that is down.";
        "In consensus a majority decides; in atomic commitment one missing vote means no. Self-written coordinators often confuse the two.";
    AbortAfterYes = "abort-after-yes", caught by "a-yes-vote-binds" in "abort_after_yes":
        "A participant that has voted yes and waits too long for the decision aborts by itself. Needs a coordinator that is unreachable between vote and decision.";
        "Heuristic decisions of X/Open XA: the standard allows a resource manager to do this and to report XA_HEURRB. An administrator must then repair the data.";
    VoteBeforeDurable = "vote-before-durable", caught by "commit-needs-every-vote" in "vote_before_durable":
        "A participant votes before its promise is on disk. A crash removes the promise, and the coordinator relies on it. Needs a crash of a participant during that sync.";
        "MySQL before 5.7 lost prepared XA transactions when a client went away or the server restarted (bug 12161).";
    AckBeforeDurable = "ack-before-durable", caught by "a-decision-never-changes" in "ack_before_durable":
        "A participant confirms a commit before it is on disk. After a crash it is in doubt again, and the coordinator has already forgotten the transaction. Needs a crash during that sync.";
        "This is why presumed abort forces the commit record of each participant although the decision is already on disk: 2n + 1 forced writes, not n + 1.";
    PeerGuesses = "peer-guesses", caught by "a-yes-vote-binds" in "peer_guesses":
        "A participant in doubt answers another one that it knows of no commit, and the other one treats this as an abort. Needs an unreachable coordinator and two participants in doubt.";
        "The uncertainty period of cooperative termination: Bernstein, Hadzilacos and Goodman (1987), section 7.4, forbid uncertain participants to answer.";
    RecoverWithoutLocks = "recover-without-locks", caught by "locks-exclude" in "recover_without_locks":
        "After a restart a participant remembers its transactions in doubt but does not lock their accounts again. Needs a crash of a participant in doubt, and other transactions on the same accounts.";
        "Recovery must acquire the locks of prepared transactions before it admits new ones: ARIES (1992), section 6.4.";
    UnlockAtVote = "unlock-at-vote", caught by "locks-exclude" in "unlock_at_vote":
        "A participant releases its locks when it votes, not when it knows the decision. Other transactions then use values that may be undone. Needs two transactions on one account.";
        "Locks must be held until the decision for transactions to be recoverable; releasing them early is a separate optimization with its own conditions.";
    ReaderLeavesEarly = "reader-leaves-early", caught by "looks-add-up" in "reader_leaves_early":
        "A read-only participant releases its locks as soon as it has read, not when it votes. Money can then move between two reads of one transaction. Needs concurrent reads and transfers.";
        "The read-only optimization is safe only when all locks of the transaction are taken: Mohan and others warn about it for unsolicited votes.";
    VoteUnchecked = "vote-unchecked", caught by "nothing-is-overdrawn" in "vote_unchecked":
        "A participant votes yes without checking that the account has enough money.";
        "All checks must happen before the vote: deferred constraints must be tested before the first phase ends, as SQL's SET CONSTRAINTS asks.";
    RefusalKeepsLocks = "refusal-keeps-locks", caught by "nobody-stays-blocked" in "refusal_keeps_locks":
        "A participant that votes no forgets the transaction but keeps its locks, so the accounts stay locked for ever. Needs a transfer from an account without enough money.";
        "Locks that outlive their transaction, because the error path was never tested.";
}
