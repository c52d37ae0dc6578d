//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.
//!
//! Every bug has a scenario in `scenarios/tcc/bugs/` in which the property named here catches it; without the bug the same
//! scenario breaks nothing.

faultlab_scenario::planted_bugs! {
    "tcc";
    EmptyCancelRuns = "empty-cancel-runs", caught by "an-empty-cancel-changes-nothing" in "empty_cancel_runs":
        "A participant executes a cancel although no try has reached it, and releases an amount that was never reserved. Needs a lost or late try and a cancel that arrives.";
        "Seata had this \"empty rollback\" in production and fixed it with the fence log of 1.5.1. dtm's barrier prevents it.";
    HangingTry = "hanging-try", caught by "no-reservation-outlives-its-transaction" in "hanging_try":
        "An empty cancel writes no row, so the late try is accepted. It reserves an amount for a transaction that has ended, and no later call releases it. Needs a try that is slower than the timeout of its application.";
        "Seata calls it suspension, dtm hanging; both write a row for the try when the cancel arrives first.";
    ConfirmTwice = "confirm-twice", caught by "each-call-takes-effect-once" in "confirm_twice":
        "A participant executes every confirm that it receives. Needs a lost or late answer, so that the manager repeats the call, or a duplicated message.";
        "The typical bug of at-least-once delivery. The unique key of the barrier prevents it.";
    RefusalLeavesRow = "refusal-leaves-row", caught by "an-empty-cancel-changes-nothing" in "refusal_leaves_row":
        "The barrier's row is written in a separate transaction and remains when the application refuses the try. So the cancel treats the refused try as a successful one. Needs an account without enough money.";
        "dtm's documentation requires that barrier and application share one local transaction, which a refusal rolls back as a whole.";
    SilenceIsConsent = "silence-is-consent", caught by "a-confirm-follows-its-try" in "silence_is_consent":
        "An application treats a try without an answer as successful and asks for confirmation. Needs a try that is lost, or slower than the timeout.";
        "Ignored timeouts are among the most common mistakes in error handling (Yuan et al., OSDI 2014: simple testing can prevent most critical failures).";
    CallBeforeDurable = "call-before-durable", caught by "confirmed-everywhere-or-nowhere" in "call_before_durable":
        "The manager calls participants before its decision is on disk. After a crash the decision is lost, and the transaction is cancelled although a participant has confirmed. Needs a slow disk and a crash of the manager during a sync.";
        "This violates write-ahead logging. Coordinators of two-phase commit have the same bug.";
    AnswerBeforeDurable = "answer-before-durable", caught by "clients-are-told-the-decision" in "answer_before_durable":
        "The manager sends its decision to the application before the decision is on disk. A crash reverses a decision on which the application has already acted. Needs a disk that is slower than the network.";
        "etcd 3.5 acknowledged writes of single-server clusters before they were on disk (etcd issue 14370).";
    LateSubmitWins = "late-submit-wins", caught by "a-decision-stands" in "late_submit_wins":
        "The manager accepts a submit that arrives after it has cancelled the transaction by itself. Needs an application that is slower than the manager's timeout.";
        "dtm checks the status before it submits, and refuses transactions that are being aborted.";
    CancelOnce = "cancel-once", caught by "no-reservation-outlives-its-transaction" in "cancel_once":
        "The manager sends each cancel once and then considers the transaction finished. A lost cancel leaves its reservation for ever.";
        "A failed compensation whose error is ignored. dtm retries until it succeeds, and raises an alert after the third failure.";
    ScanSkipsTrying = "scan-skips-trying", caught by "overdue-transactions-are-taken-up" in "scan_skips_trying":
        "The scan processes only decided transactions. If an application dies while it calls participants, its transaction stays open for ever.";
        "Recovery code that handles crashes of the coordinator but not of its clients.";
}
