//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "quorum";
    CountedTwice = "counted-twice", caught by "quorums-are-complete" in "counted_twice":
        "A coordinator counts answers, not replicas. An answer that arrives twice completes a quorum. Needs a repeated message.";
        "A counter is enough on one connection. It is no longer enough once a layer below repeats messages.";
    HintCounts = "hint-counts", caught by "quorums-are-complete" in "hint_counts":
        "A coordinator counts its own hint as the copy of a replica. No read finds that copy. Needs a replica that is considered down.";
        "This turns a strict quorum into a sloppy one, while clients still rely on r + w > n.";
    LastAnswerWins = "last-answer-wins", caught by "no-read-is-stale" in "last_answer_wins":
        "A read returns the answer that completes its quorum, and not the newest of all answers. Needs a replica that has missed a write.";
        "Overlapping quorums promise one current answer. They do not say which one it is.";
    RepairNotAwaited = "repair-not-awaited", caught by "quorums-are-complete" in "repair_not_awaited":
        "A read answers before its repair is stored, although the repair should block. A later read can return an older value. Needs a write that has reached only one replica.";
        "Cassandra's read repair blocks for this reason. Its documentation calls the guarantee monotonic quorum reads.";
    RepairOverwrites = "repair-overwrites", caught by "replicas-never-go-back" in "repair_overwrites":
        "A replica stores a read repair without comparing versions. Needs repair in the background, and a write that overtakes it.";
        "The coordinator has compared the versions already, but the replica may have changed since then.";
    NoTombstone = "no-tombstone", caught by "replicas-never-go-back" in "no_tombstone":
        "A deletion removes the key and leaves no tombstone. A replica that has missed it brings the value back.";
        "Cassandra keeps tombstones for ten days to prevent this.";
    ClockNotMerged = "clock-not-merged", caught by "replicas-never-go-back" in "clock_not_merged":
        "A merge keeps all siblings, but takes only the vector clock that arrives. The replica forgets which writes were replaced. Needs concurrent writes.";
        "Without concurrency the newer clock contains the older one, so tests with one client pass.";
    HintDroppedEarly = "hint-dropped-early", caught by "hints-are-delivered" in "hint_dropped_early":
        "A server deletes a hint when it sends it, and not when the replica confirms it.";
        "In Dynamo's paper (2007), a server may delete its copy only after the transfer has succeeded.";
    TreeOfKeys = "tree-of-keys", caught by "trees-match-the-data" in "tree_of_keys":
        "The Merkle tree hashes keys without their versions. Anti-entropy finds missing keys, but no old values.";
        "A test that repairs an empty replica passes.";
    OwnRing = "own-ring", caught by "requests-go-to-healthy-servers" in "own_ring":
        "Each server hashes keys with a seed of its own, so coordinators disagree about the replicas of a key.";
        "The default hash functions of Rust's maps and Python's strings have a random seed in each process.";
}
