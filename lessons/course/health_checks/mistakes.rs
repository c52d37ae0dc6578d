//! Wrong answers, each with the case that refuses it and its advice. Of those with the same case, the first has the most general advice.

use super::*;

fn healthy(servers: &[Health]) -> Vec<usize> {
    (0..servers.len()).filter(|place| servers[*place].healthy).collect()
}

mistakes! {
    /// believes every probe
    "naive" {
        case: "fall",
        fails: ("lost-probes", "success_rate"),
        look: "A server must become unhealthy at its third failed probe in a row: not earlier, and not later.",
        hints: [
            "What is in `streak` after each of these probes?",
            "Count the probe first, and compare with `FALL` then.",
            "If a probe contradicts `healthy`, add one to `streak`. Change `healthy` when the streak is long enough.",
        ],
        fn on_probe(&self, health: &mut Health, ok: bool) { health.healthy = ok }
        fn usable(&self, servers: &[Health]) -> Vec<usize> { healthy(servers) }
    }

    /// counts all failures since the start
    "never-forgets" {
        case: "in-a-row",
        look: "Only failures in a row count, and each success starts that count anew. Otherwise rare lost probes add up until \
               every server is out.",
        hints: [
            "What is in `streak` after a probe succeeds?",
            "A probe that agrees with `healthy` ends the streak.",
            "Set `streak` to 0 in that case.",
        ],
        fn on_probe(&self, health: &mut Health, ok: bool) {
            if ok != health.healthy {
                Right.on_probe(health, ok);
            }
        }
    }

    /// needs as many probes to return as to leave
    "one-threshold" {
        case: "rise",
        look: "An unhealthy server must return at its second good probe in a row, however many failed before.",
        hints: [
            "What is in `streak` just after the server has become unhealthy?",
            "The way back has its own threshold, `RISE`, and its own count.",
            "Set `streak` to 0 whenever `healthy` changes. Choose the threshold by `healthy`.",
        ],
        fn on_probe(&self, health: &mut Health, ok: bool) {
            health.streak = if ok == health.healthy { 0 } else { health.streak + 1 };
            if health.streak == FALL {
                *health = Health { healthy: ok, streak: 0 };
            }
        }
    }

    /// counts good probes that are not in a row
    "flaps" {
        case: "flapping",
        look: "A count survives where it should begin anew. A failed probe ends a streak of good ones, and a server that returns \
               begins with a streak of 0.",
        hints: [
            "What is in `streak` after each of these probes?",
            "The rules are the same in both directions.",
            "Set `streak` to 0 when a probe agrees with `healthy`, and when `healthy` changes.",
        ],
        fn on_probe(&self, health: &mut Health, ok: bool) {
            if ok || health.healthy {
                Right.on_probe(health, ok);
            }
        }
    }

    /// sends requests to every server
    "no-checks" {
        case: "healthy",
        fails: ("a-crash", "success_rate"),
        look: "While most servers are healthy, `usable` must return the positions of exactly these, counted from 0.",
        hints: [
            "Which of these servers should get requests?",
            "Return positions in `servers`, not the servers.",
            "Go through the list, and collect each position whose server is `healthy`.",
        ],
        fn usable(&self, servers: &[Health]) -> Vec<usize> { (0..servers.len()).collect() }
    }

    /// trusts the probes even if they condemn every server
    "fails-closed" {
        case: "fail-open",
        fails: ("broken-probes", "success_rate"),
        look: "If fewer than half of the servers are healthy, all must get requests. Probably the probes are broken, and the \
               few that are left could not carry the load anyway.",
        hints: [
            "What happens to customers if a firewall blocks the probes?",
            "Count the healthy servers before you return them.",
            "If twice their number is less than the number of servers, return all positions.",
        ],
        fn usable(&self, servers: &[Health]) -> Vec<usize> { healthy(servers) }
    }

    /// rounds half of the servers down
    "rounds-down" {
        case: "half",
        look: "Your limit is not exactly half. Two of four servers are enough, and two of five are not.",
        hints: [
            "What is five divided by two in whole numbers?",
            "Look at your rounding, and at `<` against `<=`.",
            "Do not divide. Compare twice the number of healthy servers with the number of all.",
        ],
        fn usable(&self, servers: &[Health]) -> Vec<usize> {
            if healthy(servers).len() < servers.len() / 2 { (0..servers.len()).collect() } else { healthy(servers) }
        }
    }

    /// leaves a server out after one failed probe
    "ignores-thresholds" {
        case: "generated",
        look: "A server is healthy until `FALL` probes in a row have failed. If `usable` looks at the streak, one lost probe takes it out.",
        hints: [
            "Which field says whether a server counts as healthy?",
            "`on_probe` has applied the thresholds already.",
            "Let `usable` read only `healthy`.",
        ],
        fn usable(&self, servers: &[Health]) -> Vec<usize> {
            let strict = |health: &Health| Health { healthy: health.healthy && health.streak == 0, ..*health };
            Right.usable(&servers.iter().map(strict).collect::<Vec<_>>())
        }
    }
}
