//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "failover";
    PromotesAny = "promotes-any", caught by "new-primaries-are-complete" in "promotes_any":
        "A monitor promotes the first server of its list that answers, and does not compare the logs. Needs a replica that lags behind.";
        "WAIT in Redis confirms that some replicas have a write. The write is lost all the same if another replica is promoted.";
    LongestLog = "longest-log", caught by "new-primaries-are-complete" in "longest_log":
        "A monitor compares logs by their length and ignores their epochs. A former primary wins with writes that were never acknowledged. Needs two failovers.";
        "Raft compares the terms of the last entries before the lengths for this reason (section 5.4.1 of its paper).";
    IgnoresFence = "ignores-fence", caught by "fences-hold" in "ignores_fence":
        "A replica goes on confirming writes of the old primary after it has reported its position. Needs a primary that replicas reach and monitors do not.";
        "Every failover without fencing has this gap between choosing a replica and promoting it.";
    VotesTwice = "votes-twice", caught by "one-vote-per-epoch" in "votes_twice":
        "A monitor votes for a second candidate in the same epoch, so two monitors may promote different servers. Needs two candidates at once.";
        "Two majorities exclude each other only if their common member supports one side. Raft stores its vote for this reason.";
    StaysPrimary = "stays-primary", caught by "work-ends-when-healthy" in "stays_primary":
        "A primary ignores that it was replaced. Both primaries go on after the partition has ended.";
        "This is a lasting split brain. A failover script causes it if it promotes a replica and never reconfigures the old primary.";
}
