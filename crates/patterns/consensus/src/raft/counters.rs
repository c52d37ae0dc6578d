//! Everything that a run of the log counts, the core and the service together.

faultlab_scenario::counters! {
    /// elections won
    ELECTIONS = "elections";
    /// terms in which a server requested votes
    CANDIDACIES = "candidacies";
    /// times a server requested pre-votes
    PRE_VOTES = "pre_votes";
    /// leaders that became followers
    LEADER_STEP_DOWNS = "leader_step_downs";
    /// leaders that stepped down because a majority did not answer
    QUORUMS_LOST = "quorums_lost";
    /// appends refused because the preceding entry did not match
    APPEND_CONFLICTS = "append_conflicts";
    /// appends that arrived out of order and were buffered
    APPENDS_EARLY = "appends_early";
    /// appends that were considered lost and sent again while others were in flight
    APPENDS_RESENT = "appends_resent";
    /// snapshots that servers took of their own state
    SNAPSHOTS_TAKEN = "snapshots_taken";
    /// snapshots sent to followers that were too far behind
    SNAPSHOTS_SENT = "snapshots_sent";
    /// snapshots that followers installed
    SNAPSHOTS_INSTALLED = "snapshots_installed";
    /// snapshots that were outdated when they arrived
    SNAPSHOTS_IGNORED = "snapshots_ignored";
    /// times a follower replaced the end of its log
    LOG_TRUNCATIONS = "log_truncations";
    /// repeated commands that were answered from the session table
    DUPLICATES_ANSWERED = "duplicates_answered";
    /// requests that a client sent to the leader named in an answer
    REDIRECTS = "redirects";
    /// reads that a leader answered from its lease, without messages
    LEASE_READS = "lease_reads";
    /// reads that a follower answered
    FOLLOWER_READS = "follower_reads";
    /// times a leader began to hand over
    TRANSFERS = "transfers";
    /// times a leader gave up a leadership transfer and continued to lead
    TRANSFERS_TIMED_OUT = "transfers_timed_out";
    /// memberships that leaders appended to their logs
    MEMBERSHIP_ENTRIES = "membership_entries";
    /// changes of the members that were completed
    MEMBERSHIP_CHANGES = "membership_changes";
    /// leaders that stepped down because they were removed
    LEADERS_REMOVED = "leaders_removed";
    /// requests of the operator that were completed
    ADMIN_STEPS = "admin_steps";
    /// requests that the operator gave up
    ADMIN_GIVEN_UP = "admin_given_up";
    /// requests of the operator that were refused permanently
    ADMIN_REFUSALS = "admin_refusals";
    /// requests that a client repeated after waiting
    RETRIES = "retries";
    /// operations that a client gave up
    GIVEN_UP = "given_up";
}
