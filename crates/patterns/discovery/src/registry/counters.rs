//! Everything that a run of a registry counts.

faultlab_scenario::counters! {
    /// registrations that a registry confirmed
    REGISTRATIONS = "registrations";
    /// deregistrations that a registry confirmed
    GOODBYES = "goodbyes";
    /// instances that a registry removed because their lease had expired
    EXPIRIES = "expiries";
    /// attempts to call an instance that failed
    FAILED_CALLS = "failed_calls";
    /// calls that were refused because another instance now uses the address
    MISDIRECTED = "misdirected";
    /// calls for which the client knew no instance
    NOBODY_KNOWN = "nobody_known";
    /// times a client used a list that it had marked as possibly outdated
    STALE_PICKS = "stale_picks";
    /// times a client started to avoid an instance after failed calls
    EJECTIONS = "ejections";
    /// requests to a registry that were not answered in time
    DISCOVERY_TIMEOUTS = "discovery_timeouts";
    /// messages with changes sent to watchers
    WATCH_EVENTS = "watch_events";
    /// watches that asked for a revision that was compacted or belongs to another history
    WATCHES_REFUSED = "watches_refused";
    /// watches whose registry did not answer a ping
    WATCHES_BROKEN = "watches_broken";
    /// times a client restarted its watch from its current revision
    REWATCHES = "rewatches";
    /// times a watcher had to request the whole list again
    RELISTS = "relists";
    /// instances that a starting peer copied from another peer
    SYNCED = "synced";
    /// times a health checker changed the state of an instance
    HEALTH_CHANGES = "health_changes";
    /// instances that a health checker restarted
    RESTARTS = "restarts";
    /// plans that the planner made
    PLANS = "plans";
    /// times a record was switched to another plan
    RECORDS_APPLIED = "records_applied";
    /// times the zone refused a plan that is not newer than the record's plan
    PLANS_REFUSED = "plans_refused";
    /// plans that the clean-up deleted
    PLANS_DELETED = "plans_deleted";
    /// rounds that enactors completed
    ENACTMENTS = "enactments";
    /// elections won among registries that share a log
    ELECTIONS = "elections";
}
