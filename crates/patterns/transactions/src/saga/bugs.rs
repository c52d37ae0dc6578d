//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.
//!
//! Every bug has a scenario in `scenarios/saga/bugs/` in which the property named here catches it; without the bug the same
//! scenario breaks nothing.

faultlab_scenario::planted_bugs! {
    "saga";
    CallBeforeDurable = "call-before-durable", caught by "no-step-without-a-record" in "call_before_durable":
        "The orchestrator calls the first step before the saga is in its log. After a crash the step is neither continued nor compensated. Needs a slow disk and a crash of the orchestrator during a sync.";
        "go-saga logs a step after it was taken, so a crash in between loses the record.";
    RefundTwice = "refund-twice", caught by "each-call-takes-effect-once" in "refund_twice":
        "A participant executes every compensation that it receives, so the refund is paid twice. Needs a lost or late answer.";
        "Compensations are repeated until they are answered, so they must be idempotent (Garcia-Molina and Salem, 1987). dtm's barrier ensures this.";
    EmptyCompensationRuns = "empty-compensation-runs", caught by "a-compensation-follows-its-step" in "empty_compensation_runs":
        "A participant compensates a step that it has never taken. Needs a step whose outcome is unknown, and a saga that turns back on it.";
        "dtm calls this a null compensation. go-saga also compensates the failed step, and the step itself must detect it.";
    HangingStep = "hanging-step", caught by "nothing-outlives-its-saga" in "hanging_step":
        "An empty compensation writes no row, so the late step is executed after all, in a saga that has ended. Needs a step that is slower than the orchestrator's timeout.";
        "dtm calls this hanging. Seata had the same fault in its TCC mode, and fixed it in 1.5.1.";
    UnknownIsFailure = "unknown-is-failure", caught by "all-done-or-all-compensated" in "unknown_is_failure":
        "A saga that turns back after a step with an unknown outcome does not compensate this step. But the step may have been taken, and only the answer was lost.";
        "Every remote call can have an unknown outcome. dtm treats a called step as taken, and compensates it.";
    CompensationSwallowed = "compensation-swallowed", caught by "all-done-or-all-compensated" in "compensation_swallowed":
        "A failed compensation counts as done. Needs compensations that fail temporarily (`stumble`).";
        "go-saga collects the errors of compensations and never retries.";
    CompensateInOrder = "compensate-in-order", caught by "compensations-go-in-reverse" in "compensate_in_order":
        "Compensations are called in the order of the steps, so a payment is refunded before the purchase is cancelled.";
        "Garcia-Molina and Salem define a saga's failure as T1 .. Tj, Cj .. C1, in this order.";
    BackPastThePivot = "back-past-the-pivot", caught by "no-way-back-past-the-pivot" in "back_past_the_pivot":
        "A failed step after the pivot turns the saga back instead of being repeated. So steps are undone that can no longer be undone safely. Needs `pivot = true` and steps that fail.";
        "Richardson's rule for the order of steps (Microservices Patterns, section 4.3.2): steps after the pivot must be retriable.";
    PendingIsSpendable = "pending-is-spendable", caught by "nothing-is-overdrawn" in "pending_is_spendable":
        "A participant treats a pending credit as available, so money is spent before its saga has ended. Needs `isolation = \"semantic-lock\"` and accounts with low balances.";
        "Garcia-Molina and Salem accept such dirty reads, because sagas give up isolation. Richardson lists countermeasures, including this lock.";
    EndIsSuccess = "end-is-success", caught by "clients-are-told-the-end" in "end_is_success":
        "An application treats the end of a saga as success. Needs a saga that is compensated.";
        "A response with a success status and the error in its body.";
    PassBeforeDurable = "pass-before-durable", caught by "steps-go-in-order" in "pass_before_durable":
        "A participant of a choreography passes the saga on before it has taken its own step. The step may fail or be lost in a crash, and the next step is taken anyway. Needs a failing step, or a slow disk and a crash during a sync.";
        "The dual write: a service that publishes its event before it commits.";
}
