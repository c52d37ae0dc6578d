//! What the defaults of this pattern take from client-go, and what differs.

use super::Config;
use super::queue::{BUCKET, TOKEN};
use faultlab_scenario::ProfileInfo;

const LIMITERS: &str = "util/workqueue/default_rate_limiters.go";
const ELECTION: &str = "tools/leaderelection/leaderelection.go";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![client_go()]
}

fn client_go() -> ProfileInfo {
    ProfileInfo::new("client-go", "config", None, &Config::default(), &Config::default())
        .title("The work queue and the leader election of Kubernetes' client-go")
        .also(&["kubernetes"])
        .read("kubernetes/client-go", "commit 32ce75a of 2026-07-24")
        .value("lease", ELECTION, "LeaseDuration of core clients")
        .value("backoff", LIMITERS, "the first delay, which doubles")
        .constant("time for one token", TOKEN, LIMITERS, "the rate of the bucket")
        .constant("tokens in the bucket", BUCKET.as_nanos() / TOKEN.as_nanos(), LIMITERS, "its burst")
        .assumed("longest_backoff", "shorter than the 1,000 s of client-go, so that a short run recovers")
        .difference(
            "After many failures a real operator rests much longer. For that write longest_backoff = \"1000s\".",
        )
        .difference_under(
            &["crash", "pause", "partition"],
            "A leader renews after 2/15 of `lease`, and stops after 2/3 of it. In client-go these are settings of their \
             own, RetryPeriod and RenewDeadline, so a longer LeaseDuration alone does not help a leader through an outage.",
        )
        .difference_under(
            &["crash"],
            "A leader that restarts takes its lease back at once. Most real operators have a new identity after each \
             start, and wait until the lease has run out.",
        )
        .difference_under(
            &["crash", "pause", "partition"],
            "A standby looks at the lease every 2 s. client-go waits 2 to 4.4 s each time, so it can take 24 s to replace \
             a leader.",
        )
        .difference_under(
            &["pause"],
            "A leader whose lease ran out during a pause stops when it wakes. client-go counts RenewDeadline from its \
             next try to renew, so it works for another 10 s beside the new leader. The bug `keeps-leading` comes close.",
        )
        .difference_under(
            &["pause", "partition"],
            "An operator turns to another API server after `timeout`. client-go keeps a silent connection for up to 45 s, \
             so a leader whose API server hangs loses its lease.",
        )
        .difference_under(
            &["pause", "partition"],
            "An operator that loses the lease stands by. client-go's Run returns, and most operators exit.",
        )
        .difference("A leader stops 10 s after its last renewal. client-go waits RetryPeriod first, and so stops after 12 s.")
        .difference("Requests have no rate limit. A client of client-go sends 5 a second, after a burst of 10, unless you set QPS.")
        .difference(
            "Watches have short timeouts and frequent bookmarks. After a failed list, client-go waits 0.8 to 1.6 s at \
             first, and in a long outage 30 to 60 s.",
        )
        .difference("The store is one server. In Kubernetes it is an etcd cluster.")
}
