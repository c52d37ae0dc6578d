//! The bugs that can be planted, each at the place whose rule it breaks.

faultlab_scenario::planted_bugs! {
    "log";
    TruncateToWatermark = "truncate-to-watermark", caught by "no-acknowledged-record-is-lost" in "truncate_to_watermark":
        "A follower truncates its log to its own high watermark, and does not compare leader epochs. That watermark is one fetch behind. Needs a follower that restarts and is elected before it has fetched again.";
        "Kafka did this until KIP-101 introduced leader epochs.";
    AcceptsUnknownEpoch = "accepts-unknown-epoch", caught by "replicas-agree" in "accepts_unknown_epoch":
        "A leader that lacks a follower's last epoch compares only the offsets. The follower keeps records that the leader does not have. Needs two elections in quick succession.";
        "KAFKA-6361, a gap in KIP-101 that KIP-279 closed.";
    JoinsAtWatermark = "joins-at-watermark", caught by "in-sync-replicas-are-complete" in "joins_at_watermark":
        "A follower joins the ISR when it reaches the high watermark of a new leader. The old leader may have committed more.";
        "KAFKA-7128. Since then a follower must also reach the start of the leader's epoch.";
    IgnoresJoiner = "ignores-joiner", caught by "in-sync-replicas-are-complete" in "ignores_joiner":
        "A leader asks the controller to add a follower to the ISR, and commits without that follower until the answer arrives.";
        "Kafka computes the high watermark over the maximal ISR, which includes such followers.";
    ShrinksAlone = "shrinks-alone", caught by "in-sync-replicas-are-complete" in "shrinks_alone":
        "A leader commits without a lagging follower before the controller has agreed. A leader that is cut off goes on acknowledging records while another one is elected.";
        "Kafka's maximal ISR keeps a follower until the controller has confirmed its removal.";
    AcksDuplicateEarly = "acks-duplicate-early", caught by "answers-are-true" in "acks_duplicate_early":
        "A leader acknowledges a repeated batch at once because it is in its log, although the followers do not have it yet.";
        "Kafka answers a duplicate with its old offset. With acks=all every answer waits for the high watermark.";
    ForgetsProducers = "forgets-producers", caught by "records-are-written-once" in "forgets_producers":
        "A new leader does not read the sequence numbers from its log. It appends a batch again whose acknowledgement was lost.";
        "Kafka stores producer id and sequence number in each batch, so that they survive a change of leader (KIP-98).";
    IgnoresSequence = "ignores-sequence", caught by "keys-keep-their-order" in "ignores_sequence":
        "A leader recognises repeated batches, but accepts the others in any order. Needs several batches in flight.";
        "Without idempotence Kafka reorders records in this way when a producer retries with more than one request in flight.";
    WritesAfterMarker = "writes-after-marker", caught by "zombies-are-fenced" in "writes_after_marker":
        "A leader accepts a late batch of a transaction that has ended. No marker follows it, so read-committed consumers never get past it.";
        "Kafka's hanging transactions. KIP-664 added a tool to abort them, and KIP-890 prevents them.";
    InheritsTransaction = "inherits-transaction", caught by "transactions-are-atomic" in "inherits_transaction":
        "A producer takes a transactional id over, and the coordinator leaves the open transaction as it is. The new producer commits the records of the old one.";
        "Kafka raises the producer epoch when a producer starts. KIP-890 describes how records join the wrong transaction within one epoch.";
    ReadsOpenTransactions = "reads-open-transactions", caught by "consumers-read-the-log" in "reads_open_transactions":
        "A leader hides aborted records from read-committed consumers, but serves up to the high watermark. They see transactions that are still open.";
        "Kafka stops these consumers at the last stable offset.";
    AssignsBeforeRevoked = "assigns-before-revoked", caught by "one-consumer-per-partition" in "assigns_before_revoked":
        "A cooperative rebalance gives a partition to its new owner in the first round, while the old owner still reads it.";
        "Kafka's cooperative protocol takes two rounds for this reason.";
    RevokesWithoutCommit = "revokes-without-commit", caught by "handovers-repeat-nothing" in "revokes_without_commit":
        "A consumer gives a partition up without committing its position. The next owner repeats all records since the last heartbeat.";
        "Applications that commit offsets themselves must also do so when their partitions are revoked.";
}
