//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "shards";
    NoAsk = "no-ask", caught by "only-failovers-lose-data" in "no_ask":
        "The source of a migration answers for keys that it has given away, so they seem to be deleted. Needs a read during a migration.";
        "Redis Cluster has the redirection ASK for this case. It occurs if keys are moved without marking their slot as MIGRATING.";
    RestoresTwice = "restores-twice", caught by "only-failovers-lose-data" in "restores_twice":
        "The target of a migration stores a batch of keys each time that it arrives. A late copy overwrites newer values. Needs a late message.";
        "Any copy job that is repeated after a timeout and replaces existing keys can do this.";
    EarlyHandover = "early-handover", caught by "only-failovers-lose-data" in "early_handover":
        "The source hands the slots over when it has sent the last keys, and does not wait until they have arrived. Needs a lost message.";
        "A source that is empty does not prove that the target is complete.";
    AckBeforeWait = "ack-before-wait", caught by "writes-are-replicated" in "ack_before_wait":
        "A primary counts itself among the replicas that `wait` asks for, and acknowledges with one copy too few.";
        "Products count differently: min.insync.replicas of Kafka includes the leader, and WAIT of Redis counts replicas only.";
    OneVoteWins = "one-vote-wins", caught by "promotions-have-a-quorum" in "one_vote_wins":
        "A replica promotes itself after the first vote, and does not wait for a majority of the primaries. Needs a primary that does not vote.";
        "Elasticsearch 1 elected a master without a majority unless minimum_master_nodes was set.";
    LastMapWins = "last-map-wins", caught by "maps-only-advance" in "last_map_wins":
        "A server takes over the map of each ping, whatever its epochs. A replaced primary gets its slots back. Needs a failover or a migration.";
        "Redis Cluster attaches a configEpoch to each claim of a slot, so that the later claim wins in any order of messages.";
    KeepsMap = "keeps-map", caught by "clients-learn-the-map" in "keeps_map":
        "A client follows MOVED and does not refresh its map, so each request takes two round trips. Needs a failover or a migration.";
        "All answers are right, so only the latency and the number of redirections show this mistake.";
}
