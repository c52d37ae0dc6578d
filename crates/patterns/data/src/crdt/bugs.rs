//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "crdt";
    ReusedIdentity = "reused-identity", caught by "dots-are-unique" in "reused_identity":
        "A replica that keeps its data in memory restarts under its old identity, and numbers its updates from 1 again. Its peers discard them as duplicates. Needs a crash, and an update before the replica has caught up.";
        "A host name is the obvious identity, and it outlives the data. Riak's issue kv679 is of this kind.";
    RemoveUnseen = "remove-unseen", caught by "value-follows-from-updates" in "remove_unseen":
        "A removal names the element, and not the additions that its replica has seen. At other replicas it also removes concurrent additions. Needs replication by operations.";
        "This is the removal of an ordinary set. It does not commute with an addition.";
    MergeByUnion = "merge-by-union", caught by "value-follows-from-updates" in "merge_by_union":
        "A merge takes over every element that the replica lacks, also one that it has removed. Needs a state that was sent before the removal arrived.";
        "Dynamo merged shopping carts in this way, and its paper (2007) reports that deleted items can return.";
    AppliedTwice = "applied-twice", caught by "value-follows-from-updates" in "applied_twice":
        "A replica applies an operation again when it arrives again. Needs replication by operations, and a repeated message.";
        "Most message brokers deliver at least once. That is enough for states, but not for operations.";
    NoCausalOrder = "no-causal-order", caught by "updates-arrive-in-causal-order" in "no_causal_order":
        "A replica applies a change before the updates that it depends on. A removal can then overtake its addition. Needs a late or lost message.";
        "TCP keeps the order between two replicas, but not among three.";
    ArrivalOrder = "arrival-order", caught by "value-follows-from-updates" in "arrival_order":
        "A letter goes directly behind the letter that it follows, without regard to concurrent insertions there. Needs two insertions at one position.";
        "A list on a single machine inserts like this, and tests with one writer pass.";
    MergeOverwrites = "merge-overwrites", caught by "value-follows-from-updates" in "merge_overwrites":
        "A merge of counters takes the sums of the sender, and not the larger ones. Needs a state that lacks an increment.";
        "The usual function that merges two hash maps does this.";
    TruncatedLog = "truncated-log", caught by "updates-arrive-in-causal-order" in "truncated_log":
        "A replica answers from its log although the log no longer reaches back far enough. The peer never gets the older updates. Needs a peer that has fallen behind.";
        "The fallback runs only after long outages, so short tests do not miss it.";
}
