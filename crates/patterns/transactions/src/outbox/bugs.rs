//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.
//!
//! Every bug has a scenario in `scenarios/outbox/bugs/` in which the property named here catches it; without the bug the same
//! scenario breaks nothing.

faultlab_scenario::planted_bugs! {
    "outbox";
    MarkBeforePublished = "mark-before-published", caught by "no-event-is-lost" in "mark_before_published":
        "The relay marks an event when it sends it, not when the broker has stored it. A lost message is never sent again.";
        "Unintended at-most-once delivery. A relay that commits its offset before it publishes has the same bug.";
    PublishBeforeDurable = "publish-before-durable", caught by "no-event-without-its-change" in "publish_before_durable":
        "The relay publishes an event before the transaction that wrote it is on disk. A crash undoes the change, and the event announces something that never happened. Needs a slow disk and a crash during a sync.";
        "Listeners that run inside the transaction and not after its commit (Spring's @EventListener instead of @TransactionalEventListener).";
    FreshNumber = "fresh-number", caught by "each-event-takes-effect-once" in "fresh_number":
        "The relay assigns a new number each time it publishes an event, so no inbox recognises a repetition. Needs a lost or late answer of the broker.";
        "An idempotency key that is created inside the retry loop. It must be created where the decision is made.";
    NoInbox = "no-inbox", caught by "each-event-takes-effect-once" in "no_inbox":
        "A consumer executes each event without checking its inbox. Needs a lost or late answer.";
        "At-least-once delivery that is mistaken for exactly-once. A relay that crashes between publishing and marking publishes the event again.";
    AnswerBeforeDurable = "answer-before-durable", caught by "what-is-acknowledged-is-done" in "answer_before_durable":
        "A consumer acknowledges an event before its effect is on disk. A crash undoes the effect, and the broker has already deleted the event. Needs a slow disk and a crash of the consumer during a sync.";
        "Automatic acknowledgement in message brokers, or Kafka's offsets committed before the work is done.";
    AnswerBeforeCommit = "answer-before-commit", caught by "clients-are-told-what-is-committed" in "answer_before_commit":
        "A bank reports a transfer as committed before it is on disk. A crash undoes it. Needs a disk that is slower than the network.";
        "etcd 3.5 acknowledged writes of single-server clusters before they were on disk (etcd issue 14370).";
    BrokerAnswersEarly = "broker-answers-early", caught by "no-event-is-lost" in "broker_answers_early":
        "The broker acknowledges an event before it is on disk. A crash of the broker loses an event that its producer has already marked. Needs a slow disk.";
        "Redis streams without fsync, Kafka with acks=1: the producer relies on an event that the broker can still lose.";
}
