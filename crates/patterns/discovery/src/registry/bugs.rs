//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.
//!
//! Every bug has a scenario in `scenarios/registry/bugs/` in which the property named here catches it; without the bug the
//! same scenario breaks nothing. A test (`zoo`) says so for all of them.

faultlab_scenario::planted_bugs! {
    "registry";
    RenewsByAddress = "renews-by-address", caught by "no-lease-outlives-its-bound" in "renews_by_address":
        "A renewal extends every lease at its sender's address, including the lease of the previous instance. Needs an address that is reused within a lease.";
        "Registries that use host and port as the key: the heartbeat of the new instance keeps the old registration alive.";
    SyncRestartsLeases = "sync-restarts-leases", caught by "no-lease-outlives-its-bound" in "sync_restarts_leases":
        "A starting peer gives a full lease to every instance that it copies from another peer, including dead ones. Needs the crash of an instance, and soon after the restart of a peer.";
        "Eureka's `syncUp` registers what it fetches as if it had just been renewed.";
    RenewsUnconfirmed = "renews-unconfirmed", caught by "a-renewed-lease-is-kept" in "renews_unconfirmed":
        "A leader renews leases without checking that it still leads. A stale leader then confirms renewals that its successor does not know.";
        "etcd issue 15247: a member that was cut off went on confirming keepalives as the primary lessor.";
    RenewsWhatIsEnding = "renews-what-is-ending", caught by "a-renewed-lease-is-kept" in "renews_what_is_ending":
        "A lease can still be renewed after its expiry was proposed to the log. The renewal is confirmed, and then the expiry takes effect. Needs a renewal that arrives just after its lease has expired.";
        "etcd's lessor avoids this: a renewal of an expired lease waits until the lease is revoked (`Renew`, `expired`).";
    NewLeaderTrustsOldLeases = "new-leader-trusts-old-leases", caught by "a-renewed-lease-is-kept" in "new_leader_trusts_old_leases":
        "A new leader measures leases from the time when it learnt of them as a follower, although only the old leader received renewals. So it expires all running instances. Needs a change of leader.";
        "For this reason etcd extends all leases when a new leader takes over (`Promote`). Checkpoints of the remaining time came later.";
    NoTombstone = "no-tombstone", caught by "the-departed-stay-away" in "no_tombstone":
        "The registry does not remember deregistered instances, so a delayed copy of a registration lists the instance again.";
        "The same mistake as a deletion without a tombstone in a replicated store: removed data returns.";
    WatchSkipsCompacted = "watch-skips-compacted", caught by "lists-follow-the-history" in "watch_skips_compacted":
        "A watch that starts at a compacted revision silently continues with the oldest change that is still stored. Needs a watcher that was disconnected during many changes.";
        "etcd issues 8668 and 17535: a slow watcher missed the notice of the compaction, and events with it.";
    IgnoresGaps = "ignores-gaps", caught by "lists-follow-the-history" in "ignores_gaps":
        "A client applies changes without checking that they continue its list. After one lost message it keeps dead instances, or misses new ones, until it restarts.";
        "Watch caches that rely on a lossless transport. Kubernetes' informers request the whole list again for this reason.";
    ResumesByNumber = "resumes-by-number", caught by "lists-follow-the-history" in "resumes_by_number":
        "A registry continues a watch at a given revision without checking to which history the revision belongs. Needs a registry that restarted empty, or a client that switches between peers.";
        "Consul's documentation tells clients to reset when an index goes backwards. ZooKeeper and etcd clients had the same problem after a restore from backup.";
    NeverAsksPeers = "never-asks-peers", caught by "the-new-become-visible" in "never_asks_peers":
        "A peer ignores the copy of a renewal of an instance that it does not know. So a registration whose copy was lost is never repaired, however often the instance renews.";
        "This is why Eureka's peers answer the copy of an unknown renewal with 404, and then receive the registration.";
    WaitsForNextChange = "waits-for-next-change", caught by "unmarked-lists-are-fresh" in "waits_for_next_change":
        "A blocking query waits for the next change, without checking whether the registry has changed since the client's list.";
        "A lost wake-up: a condition that is not checked after the lock was acquired. Consul's blocking queries compare the index before they wait.";
    ExpiresAllAtOnce = "expires-all-at-once", caught by "mass-expiry-is-refused" in "expires_all_at_once":
        "Self-preservation checks only the renewals of the last window and does not limit how many instances one sweep may expire. Needs many crashes within a window.";
        "Eureka has both: the threshold on renewals, and the limit on each eviction.";
    BelievesEmptyLists = "believes-empty-lists", caught by "clients-never-run-out" in "believes_empty_lists":
        "A client that keeps its last good list while the registry is silent replaces it by an empty one.";
        "Nacos and Dubbo added `push-empty-protection` after registries that had lost their data emptied the lists of all clients.";
    NeverStale = "never-stale", caught by "unmarked-lists-are-fresh" in "never_stale":
        "A client does not mark its list as outdated when the last confirmation is too old. Needs an unreachable registry.";
        "Consul returns `X-Consul-LastContact` and `KnownLeader` for this purpose. Many caches return their content without its age.";
    ServesAnybody = "serves-anybody", caught by "nobody-else-answers" in "serves_anybody":
        "An instance serves calls that were meant for the previous instance at its address. Needs an address that is reused by another service.";
        "Traffic of one service delivered to another after a container address was reused: the reason for names in certificates and `Host` headers.";
    ChecksKeepCount = "checks-keep-count", caught by "checks-need-a-row" in "checks_keep_count":
        "A successful check does not reset the count of failures. A few failures on one day add up, and a healthy instance is removed.";
        "Thresholds that count all failures instead of consecutive ones.";
    AppliesStalePlans = "applies-stale-plans", caught by "records-never-go-back" in "applies_stale_plans":
        "The zone accepts an old plan for a record that already follows a newer one. Needs an enactor that is slower than another.";
        "AWS, 19 October 2025: an enactor that had been delayed overwrote the record of DynamoDB's endpoint with a plan from long ago.";
    DeletesPlansInUse = "deletes-plans-in-use", caught by "records-keep-their-answers" in "deletes_plans_in_use":
        "The clean-up deletes old plans without checking whether a record still follows one of them.";
        "AWS, 19 October 2025: the clean-up deleted the old plan that a late enactor had just applied, and the record was empty.";
}
