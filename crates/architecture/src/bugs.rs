//! The bugs that can be planted: each a single `if` at the rule that it breaks.

faultlab_scenario::planted_bugs! {
    "services";
    LateOnesVanish = "late-ones-vanish", caught by "requests-add-up" in "late_ones_vanish":
        "An instance drops late requests from its queue without an answer, so their callers wait for the whole timeout. Needs `drop_late` and a queue that is long enough.";
        "Servers that close their queue without answering do this; clients cannot tell it from a lost message.";
    WorkerLeaks = "worker-leaks", caught by "littles-law" in "worker_leaks":
        "A request whose call has timed out keeps its worker. The instance has fewer workers with each timeout, until it has none. Needs a call that times out.";
        "A connection or a thread that is not given back on the path of errors; pools of connections have run dry this way in most companies.";
    LateReplyCounts = "late-reply-counts", caught by "an-answer-belongs-to-its-request" in "late_reply_counts":
        "A caller finds the request for an answer by its place in a table and not by its number. An answer that comes after the timeout ends another call. Needs answers that are later than the timeout.";
        "HTTP clients that reused a connection after a timeout handed the old response to the next request.";
    RetriesPayIn = "retries-pay-in", caught by "retries-stay-within-the-budget" in "retries_pay_in":
        "Each retry counts as a request and so pays for further retries. Needs many failures.";
        "The budget must count requests of callers only; Finagle's documentation of RetryBudget says so for this reason.";
    HalfOpenLetsAll = "half-open-lets-all", caught by "an-open-breaker-lets-one-request-try" in "half_open_lets_all":
        "After its rest a breaker lets all requests pass until the first has ended. Needs a service that stays down for longer than the breaker rests.";
        "Breakers that only compare the time do this: all waiting callers ask at once when the rest is over.";
    TimeoutStaysOpen = "timeout-stays-open", caught by "open-counts-are-true" in "timeout_stays_open":
        "A balancer counts a request that timed out as open for ever, and so avoids an instance that was slow once. Needs a timeout.";
        "A counter that is only decremented when an answer arrives.";
    RefillBySecond = "refill-by-the-second", caught by "a-limit-holds" in "refill_by_the_second":
        "A limiter gets its tokens at the edges of whole seconds. Around an edge it accepts twice its burst. Needs more requests than the limit allows.";
        "go-zero's limiter in Redis counts time in whole seconds.";
    EmptiesTheList = "empties-the-list", caught by "some-instance-is-asked" in "empties_the_list":
        "A caller leaves out every instance that failed, the last one included, and a controller publishes empty lists. Needs all instances to fail at about the same time.";
        "Envoy's panic threshold and the lower bound of its ejection exist because of this. In October 2025 an empty record for DynamoDB took a region of AWS down.";
    DeadlineStartsAnew = "deadline-starts-anew", caught by "a-deadline-is-kept" in "deadline_starts_anew":
        "Each service gives its calls the full timeout, although its own caller waits for less. Needs `deadline` and a service that takes long.";
        "gRPC passes deadlines on only if the context of the incoming request is used for the outgoing one.";
    StopsTooMany = "stops-too-many", caught by "enough-instances-stay" in "stops_too_many":
        "A controller replaces all instances of a release at once. Needs a release.";
        "Kubernetes' strategy Recreate does it on purpose; a Deployment with maxUnavailable of 100 % by mistake.";
    RestartsWhileDraining = "restarts-while-draining", caught by "replaced-when-gone" in "restarts_while_draining":
        "A controller takes a place for free as soon as it has told the instance there to stop. The start cuts off the requests that it still served. Needs a release with `drain`.";
        "A port that is taken over before the old process has closed its connections.";
    SilenceIsHealth = "silence-is-health", caught by "a-canary-served-requests" in "silence_is_health":
        "A canary that got no requests has no failures, and is promoted. Needs a release with `canary` and hardly any load.";
        "Flagger counts a check that finds no requests as failed.";
    LimitStartsAnew = "limit-starts-anew", caught by "actions-stay-within-the-limit" in "limit_starts_anew":
        "The limit for runbooks counts the actions of each interval from zero. Around the edge of two intervals it allows twice as many. Needs `healing` with a `limit`, and instances that fail.";
        "Counters that are set to zero every hour do this; limiters of requests had the same mistake.";
    EachWaitsAlone = "each-waits-alone", caught by "no-action-is-undone-at-once" in "each_waits_alone":
        "The pause after an action holds only for the runbook that asked for it. Another one undoes the action at once. Needs `healing` with a `pause` and runbooks that scale up and down.";
        "Kubernetes' documentation warns of two autoscalers for one Deployment: each has its own cooldown.";
    OneEntryASecond = "one-entry-a-second", caught by "actions-are-recorded" in "one_entry_a_second":
        "The record has one entry for each runbook and second, so a later action replaces an earlier one. Needs a runbook that acts on several instances at once.";
        "Time series databases overwrite a point that has the same labels and the same time.";
    StartsUncounted = "starts-uncounted", caught by "not-too-many-instances" in "starts_uncounted":
        "A controller does not count instances that are still starting, and so starts others in their place. Needs an autoscaler or a release, and instances that take time to start.";
        "Autoscalers that only look at ready instances ask for the same instances again at each look.";
    IgnoresTheMaximum = "ignores-the-maximum", caught by "instances-within-bounds" in "ignores_the_maximum":
        "An autoscaler does not know its `max`. Needs a load that wants more instances.";
        "Recursive functions and retry storms have led to very large bills where no maximum was set.";
    ForgetsTheWindow = "forgets-the-window", caught by "a-window-is-kept" in "forgets_the_window":
        "An autoscaler stops instances as soon as fewer are enough, although more were needed a moment ago. Needs a load that falls.";
        "Kubernetes has the window because the number of instances went up and down with each small change of the load.";
    RollbackKeepsTraffic = "rollback-keeps-traffic", caught by "a-rollback-takes-the-traffic" in "rollback_keeps_traffic":
        "A rollback stops the instances of the new version, but leaves it its share of the requests meanwhile. Needs a release with `step` that is bad.";
        "Routes and instances are separate objects in Kubernetes, and nothing changes both at once.";
    UsersMoveBack = "users-move-back", caught by "users-keep-their-version" in "users_move_back":
        "Users are drawn anew whenever the share of the new version grows, and some return to the old one. Needs a release with `step` and `sticky`.";
        "Hashing a user together with the name of a rollout stage does this.";
    HeldOnesVanish = "held-ones-vanish", caught by "held-requests-are-answered" in "held_ones_vanish":
        "An activator forgets the requests that waited for the first instance when it is ready. Needs a service that scales to zero.";
        "Proxies that replace their list of servers drop the queue that belonged to the old list.";
}
