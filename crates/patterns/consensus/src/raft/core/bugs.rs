//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.
//!
//! Every bug has a scenario in `scenarios/raft/bugs/` in which the property named here catches it; without the bug the
//! same scenario breaks nothing. A test (`zoo`) says so for all of them.

faultlab_scenario::planted_bugs! {
    "raft";
    ForgetVote = "forget-vote", caught by "election-safety" in "forget_vote":
        "The vote is kept only in memory, so a server may vote again in the same term after a restart. Needs a crash and a restart within one election.";
        "Figure 2 of the paper lists the vote as persistent state for this reason; HashiCorp's raft writes term and vote one after the other, and a crash in between is the same bug.";
    ForgetTerm = "forget-term", caught by "election-safety" in "forget_term":
        "The term is kept only in memory. After a restart a server returns to the term of its last entry, and may vote again in any later term. Needs restarts while terms pass without entries.";
        "Figure 2 of the paper. Common in implementations that store only the log.";
    VoteBeforeDurable = "vote-before-durable", caught by "election-safety" in "vote_before_durable":
        "The vote is sent before it is durable. A crash during the sync removes it, and the server votes again. Needs slow disks and crashes during elections.";
        "Any implementation has this bug if its writes return from the page cache and not from the disk.";
    DoubleVote = "double-vote", caught by "election-safety" in "double_vote":
        "A server votes for every candidate that asks. Two candidates in one term are enough.";
        "Section 5.2 of the paper allows one vote per term.";
    VotesKeptAcrossTerms = "votes-kept-across-terms", caught by "election-safety" in "votes_kept_across_terms":
        "Votes of one candidacy also count in the next one. Needs a split vote, and `pre_vote = false`.";
        "raft-rs fixed this in 0.3.1 for pre-candidates (pull request 83): votes were not reset.";
    PreVotesCount = "pre-votes-count", caught by "election-safety" in "pre_votes_count":
        "A pre-vote counts as a vote. Two servers may both receive pre-votes from a majority, and then both lead the same term.";
        "An easy mistake with section 9.6 of the dissertation, because the two requests share one message and most of a handler.";
    VoteWithoutLogCheck = "vote-without-log-check", caught by "leader-completeness" in "vote_without_log_check":
        "A server votes without comparing logs. A candidate that was cut off can win, and overwrites the entries that it missed.";
        "This violates section 5.4.1 of the paper.";
    QuorumOffByOne = "quorum-off-by-one", caught by "leader-completeness" in "quorum_off_by_one":
        "Half of the servers count as a majority. Two halves need not share a server, so there can be two leaders, or a leader that lacks committed entries. Needs an even number of servers, or an even split.";
        "n/2 instead of n/2 + 1: a common mistake in quorum systems.";
    CountOldTerms = "count-old-terms", caught by "leader-completeness" in "count_old_terms":
        "A leader commits entries of earlier terms by counting replicas: figure 8 of the paper. Needs batches of one entry, one append in flight at a time, and leader crashes at bad moments.";
        "LogCabin, by the author of Raft, had it: logcabin issue 44, \"critical Raft data corruption bug\".";
    AlwaysTruncate = "always-truncate", caught by "committed-entries-survive" in "always_truncate":
        "A follower truncates its log after the last entry of every append, even without a conflict. A reordered append then removes entries that were confirmed later.";
        "A literal reading of figure 2, against which the paper's \"if an existing entry conflicts with a new one\" warns; common in student implementations.";
    NeverTruncate = "never-truncate", caught by "log-matching" in "never_truncate":
        "A follower never removes conflicting entries. Entries of an old leader stay, and the follower confirms others in their place. Needs an isolated leader with entries that no other server has.";
        "Step 3 of AppendEntries in figure 2 is missing.";
    NoPrevCheck = "no-prev-check", caught by "log-matching" in "no_prev_check":
        "A follower accepts entries without checking the preceding entry.";
        "Step 2 of AppendEntries in figure 2 is missing.";
    CommitBeyondAgreed = "commit-beyond-agreed", caught by "state-machine-safety" in "commit_beyond_agreed":
        "A follower applies the leader's commit index to its whole log, including entries at the end that differ from the leader's. Needs an old leader with entries of its own that receives a heartbeat first.";
        "min(leaderCommit, last index) for min(leaderCommit, index of last *new* entry): figure 2 of the paper says *new*.";
    AckBeforeDurable = "ack-before-durable", caught by "leader-completeness" in "ack_before_durable":
        "A follower confirms entries before they are durable. A crash removes entries that the leader has counted. Needs power failures of a majority, and slow disks.";
        "etcd 3.5 acknowledged writes of single-server clusters before they were on disk (etcd issue 14370).";
    SnapshotWithoutSessions = "snapshot-without-sessions", caught by "snapshots-match-the-log" in "snapshot_without_sessions":
        "A snapshot does not include the session table. A repeated command takes effect twice on a server that was restored from the snapshot.";
        "Section 6.3 of the dissertation names the table as part of the state that a snapshot must hold.";
    SnapshotDiscardsSuffix = "snapshot-discards-suffix", caught by "committed-entries-survive" in "snapshot_discards_suffix":
        "A follower that installs a snapshot deletes its whole log, including confirmed entries after the snapshot. Needs a restarted follower that receives a late snapshot.";
        "Step 6 of figure 13's InstallSnapshot, \"retain log entries following it\", is missing. HashiCorp's raft once tried to cut a negative range off its log (issue 358).";
    OldSnapshotRewinds = "old-snapshot-rewinds", caught by "commit-never-goes-back" in "old_snapshot_rewinds":
        "A follower installs every snapshot, including repeated and late ones, and so returns to an older state.";
        "etcd's raft compares the snapshot with its commit index first, and tests the late snapshot.";
    SnapshotNotAtomic = "snapshot-not-atomic", caught by "leader-completeness" in "snapshot_not_atomic":
        "The log file is rewritten in three steps: truncate, write the snapshot, write the remaining entries. A crash in between loses confirmed entries. Needs disks that may keep the first write and lose the second.";
        "etcd's raft: \"panic on MsgApp after log truncation\"; Redis-Raft failed assertions about its snapshots in Jepsen's tests of 2020.";
    StaleLeaderRead = "stale-leader-read", caught by "reads-are-fresh" in "stale_leader_read":
        "A leader answers reads without checking that it still leads. A stale leader returns old data.";
        "etcd 0.4.1 and Consul did this by default in 2014, as Jepsen showed.";
    ReadBeforeOwnCommit = "read-before-own-commit", caught by "reads-are-fresh" in "read_before_own_commit":
        "A new leader answers reads before it has committed an entry of its own term. It may not know yet which entries its predecessor committed.";
        "Step 1 of section 6.4 of the dissertation is missing. etcd's raft delays such reads until its first commit.";
    NoSessionTable = "no-session-table", caught by "answers-match-the-log" in "no_session_table":
        "There is no session table, so a command that its client repeats takes effect twice. Needs lost answers.";
        "Section 8 of the paper requires one. Many key-value stores still leave this to their clients.";
    ReadJoinsRound = "read-joins-round", caught by "reads-are-fresh" in "read_joins_round":
        "A read that arrives while another one waits joins its round of heartbeats instead of starting a new one. Answers that were sent before the read arrived then count as proof of leadership.";
        "etcd's raft did this with repeated requests (etcd-io/raft pull request 397).";
    LateRefusalConfirms = "late-refusal-confirms", caught by "reads-are-fresh" in "late_refusal_confirms":
        "The rejection of an append from an earlier term counts as an answer to the latest round of heartbeats. A server that leads again then takes it as proof of leadership. Needs heartbeats that are so late that their sender has lost the leadership and won it again.";
        "Faultlab's own Raft had it; a sweep found it with one seed in 10,000.";
    LeaseIgnoresDrift = "lease-ignores-drift", caught by "reads-are-fresh" in "lease_ignores_drift":
        "A lease lasts the whole election timeout by the leader's clock, even if this clock is slow. Followers elect a new leader while the old one still answers. Needs `reads = \"lease\"` and a clock that drifts within the bound.";
        "etcd's documentation warns that lease reads depend on clocks. raft-rs pull request 141 is similar.";
    RemovedServerDisrupts = "removed-server-disrupts", caught by "removed-servers-disturb-nobody" in "removed_server_disrupts":
        "Servers with a live leader still answer candidates. A removed server that does not know of its removal then deposes every leader.";
        "Section 4.2.3 of Ongaro's dissertation describes the problem and a solution.";
    ChangeBeforeOwnCommit = "change-before-own-commit", caught by "own-entry-before-change" in "change_before_own_commit":
        "A new leader starts a membership change before it has committed an entry of its own term, while a change of its predecessor may be uncommitted. Needs `changes = \"single\"`.";
        "Ongaro corrected this bug in single-server changes in 2015, a year after his dissertation.";
    TwoChangesAtOnce = "two-changes-at-once", caught by "one-change-at-a-time" in "two_changes_at_once":
        "A membership change starts before the previous one is committed, so the old and new majorities need not share a server.";
        "Section 4.1 of Ongaro's dissertation allows one change at a time. openraft has refused overlapping changes since 2022.";
    TransferSkipsLogCheck = "transfer-skips-log-check", caught by "leader-completeness" in "transfer_skips_log_check":
        "Voters do not compare logs when the leader itself requested the election. But the request may arrive after the leader gave up the transfer and continued to lead.";
        "HashiCorp's raft fixed such races (pull requests 570 and 581).";
}
