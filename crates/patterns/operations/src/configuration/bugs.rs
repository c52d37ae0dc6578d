//! The bugs that can be planted, each a single `if` at the place whose rule it breaks.

faultlab_scenario::planted_bugs! {
    "configuration";
    TakesWhatDiffers = "takes-what-differs", caught by "revisions-never-go-back" in "takes_what_differs":
        "An instance takes over every revision that differs from its own, also an older one. Needs a server that lags behind the one that was asked before.";
        "Nacos compares checksums, which have no order. In its issue 7246 a server with old data handed out old settings again and again.";
    AppliesInSteps = "applies-in-steps", caught by "revisions-are-whole" in "applies_in_steps":
        "The parts of an instance take new settings over one after the other. In between, some use the new host and others the old port.";
        "Spring Cloud refreshes beans in turn: its configuration project has issue 1562 about this.";
    SkipsCompacted = "skips-compacted", caught by "revisions-are-whole" in "skips_compacted":
        "A server no longer knows the revision from which a watch starts, and sends the changes since the oldest one that it knows. Needs an instance that was cut off during several changes.";
        "etcd issue 8668: a slow watcher missed the notice of the compaction, and the changes before it.";
    WaitsForNextChange = "waits-for-next-change", caught by "changes-arrive" in "waits_for_next_change":
        "A server holds a question until the next change, without checking whether the instance has missed one. A change between two long polls remains unknown.";
        "Apollo issue 2111: a change between the check and the registration of a long poll was reported a minute late.";
    IgnoresHistory = "ignores-history", caught by "changes-arrive" in "ignores_history":
        "An instance compares the numbers of revisions and not their histories. After the centre was restored from a backup, it ignores all changes until the numbers have caught up.";
        "Consul asks clients to start again when an index goes backwards. etcd can raise the revision of a restored backup, since issue 16028.";
    ReusesNumber = "reuses-number", caught by "rollbacks-hold" in "reuses_number":
        "A rollback releases the old settings under their old number. Servers that have the withdrawn revision already regard it as newer and keep it.";
        "Elastic's operator for Kubernetes, issue 4956: an instance that turns to a server with older data sees what was undone.";
    BelievesEmpty = "believes-empty", caught by "settings-are-kept" in "believes_empty":
        "An instance drops its settings when a server has none. Needs the restart of a server that copies from another.";
        "Nacos issue 10192: a refresh at run time replaced settings by nothing.";
    SavesUnread = "saves-unread", caught by "files-are-good" in "saves_unread":
        "An instance writes its file before it has read the new settings. A malformed value replaces the last good ones, and the next start fails if the centre is gone. Needs a centre that does not validate.";
        "Open Liberty issue 15818: settings with errors went into the cache from which the next start reads.";
    InheritsStage = "inherits-stage", caught by "stages-take-their-time" in "inherits_stage":
        "A new revision begins in the stage that the one before it has reached, so it goes to all instances at once.";
        "Flagger issue 30: a revision that came during a rollout continued it in place of beginning a new one.";
    ForgetsRollout = "forgets-rollout", caught by "rollouts-go-on" in "forgets_rollout":
        "The centre does not continue a rollout after a restart. The stage never ends, and every further change is refused.";
        "Argo Rollouts issue 555: a rollout whose state no longer fitted made no progress, and reported nothing.";
    SilenceIsHealth = "silence-is-health", caught by "stages-end-in-health" in "silence_is_health":
        "A stage is a success if no instance has reported trouble. An instance that is down reports nothing.";
        "PipeCD issue 3661: an analysis without any data passes.";
    RepeatsRequests = "repeats-requests", caught by "answers-are-true" in "repeats_requests":
        "A request that arrives again is carried out again. A second rollback undoes the first. Needs a lost answer or a copy of a message.";
        "`kubectl rollout undo` returns to the withdrawn version when it is given twice: issue 6921 of Kubernetes' website.";
}
