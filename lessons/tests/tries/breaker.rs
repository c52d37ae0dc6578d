// Answers of readers, for tests/lessons/answers.rs.

// The last millisecond of a rest is a matter of taste.
// equivalent: Breaker::Open { since } if now.since(since) > REST => {

// right: one state after the other, with `if`
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    if let Breaker::Open { since } = *breaker {
        if now.since(since) < REST {
            return false;
        }
        *breaker = Breaker::HalfOpen;
        return true;
    }
    *breaker != Breaker::HalfOpen
}
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    if let Breaker::Open { .. } = breaker {
        return;
    }
    if ok {
        *breaker = Breaker::Closed { failures: 0 };
        return;
    }
    let failures = if let Breaker::Closed { failures } = *breaker { failures + 1 } else { LIMIT };
    *breaker = if failures >= LIMIT { Breaker::Open { since: now } } else { Breaker::Closed { failures } };
}

// right: changes the count in its place
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    match breaker {
        Breaker::Closed { failures } if ok => *failures = 0,
        Breaker::Closed { failures } => {
            *failures += 1;
            if *failures == LIMIT {
                *breaker = Breaker::Open { since: now };
            }
        }
        Breaker::HalfOpen if ok => *breaker = Breaker::Closed { failures: 0 },
        Breaker::HalfOpen => *breaker = Breaker::Open { since: now },
        Breaker::Open { .. } => {}
    }
}

// right: adds the rest to the time, and writes numbers in place of names
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    match breaker {
        Breaker::Closed { .. } => true,
        Breaker::Open { since } if now > *since + Span::from_secs(5) => {
            *breaker = Breaker::HalfOpen;
            true
        }
        _ => false,
    }
}

// wrong generated: compares a tenth of the requests
fn may_retry(&self, requests: u64, retries: u64) -> bool {
    retries < requests / 10
}

// wrong generated: looks at what the share would be with this retry
fn may_retry(&self, requests: u64, retries: u64) -> bool {
    (retries + 1) * 10 <= requests
}

// right: as a share of a hundred
fn may_retry(&self, requests: u64, retries: u64) -> bool {
    requests > 0 && retries * 100 / requests < 10
}

// wrong new-breaker: takes a closed breaker for one that lets nothing pass
fn may_pass(&self, breaker: &mut Breaker, _: LocalTime) -> bool {
    matches!(breaker, Breaker::Open { .. })
}

// wrong four-failures: opens at the fourth
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::Open { since } => Breaker::Open { since },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if failures + 2 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong open-breaker: counts, and lets all requests pass
fn may_pass(&self, _: &mut Breaker, _: LocalTime) -> bool {
    true
}

// wrong five-failures: opens at the sixth
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::Open { since } => Breaker::Open { since },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if failures < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong five-failures: counts in a copy
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    if let Breaker::Closed { mut failures } = *breaker {
        failures += 1;
        if !ok && failures >= LIMIT {
            *breaker = Breaker::Open { since: now };
        }
    }
}

// wrong in-a-row: a success changes nothing
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::HalfOpen if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if ok => Breaker::Closed { failures },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        Breaker::Open { since } => Breaker::Open { since },
        _ => Breaker::Open { since: now },
    };
}

// wrong in-a-row: a success takes one failure back
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::HalfOpen if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if ok => Breaker::Closed { failures: failures.saturating_sub(1) },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        Breaker::Open { since } => Breaker::Open { since },
        _ => Breaker::Open { since: now },
    };
}

// wrong open-breaker: compares the wrong way round
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    match *breaker {
        Breaker::Closed { .. } => true,
        Breaker::Open { since } if now.since(since) < REST => {
            *breaker = Breaker::HalfOpen;
            true
        }
        _ => false,
    }
}

// wrong rest: takes the seconds of the time-out for those of the rest
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    match *breaker {
        Breaker::Closed { .. } => true,
        Breaker::Open { since } if now.since(since) > Span::from_secs(1) => {
            *breaker = Breaker::HalfOpen;
            true
        }
        _ => false,
    }
}

// wrong one-tries: only a closed breaker lets a request pass
fn may_pass(&self, breaker: &mut Breaker, _: LocalTime) -> bool {
    matches!(breaker, Breaker::Closed { .. })
}

// wrong one-tries: lets all pass after the rest
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    match *breaker {
        Breaker::Open { since } => now.since(since) >= REST,
        _ => true,
    }
}

// wrong one-tries: closes after the rest
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    if let Breaker::Open { since } = *breaker
        && now.since(since) >= REST
    {
        *breaker = Breaker::Closed { failures: 0 };
    }
    matches!(breaker, Breaker::Closed { .. })
}

// wrong one-tries: becomes half-open, and refuses the request
fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
    if let Breaker::Open { since } = *breaker
        && now.since(since) >= REST
    {
        *breaker = Breaker::HalfOpen;
    }
    matches!(breaker, Breaker::Closed { .. })
}

// wrong try-succeeds: forgets the half-open state
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    if let Breaker::Closed { failures } = *breaker {
        let failures = if ok { 0 } else { failures + 1 };
        *breaker = if failures >= LIMIT { Breaker::Open { since: now } } else { Breaker::Closed { failures } };
    }
}

// wrong counts-anew: closes with one failure left
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::Open { since } => Breaker::Open { since },
        Breaker::HalfOpen if ok => Breaker::Closed { failures: LIMIT - 1 },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong try-fails: closes whatever the result
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::Open { since } => Breaker::Open { since },
        Breaker::HalfOpen => Breaker::Closed { failures: 0 },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong next-try: stays half-open after a failure
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::Open { since } => Breaker::Open { since },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::HalfOpen => Breaker::HalfOpen,
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong late-success: every success closes it
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Open { since } => Breaker::Open { since },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong late-failure: every failure after the fifth opens it again
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    *breaker = match *breaker {
        Breaker::Open { since } if ok => Breaker::Open { since },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}

// wrong a-few-retries: once, and never again
fn may_retry(&self, _: u64, retries: u64) -> bool {
    retries == 0
}

// wrong a-few-retries: compares the wrong way round
fn may_retry(&self, requests: u64, retries: u64) -> bool {
    retries * 10 > requests
}

// wrong too-many-retries: divides whole numbers
fn may_retry(&self, requests: u64, retries: u64) -> bool {
    retries / requests < 1
}

// wrong too-many-retries: a fixed number
fn may_retry(&self, _: u64, retries: u64) -> bool {
    retries < 10
}

// wrong too-many-retries: as many as there are requests
fn may_retry(&self, requests: u64, retries: u64) -> bool {
    retries < requests
}

// wrong generated: closes if a late result comes after one to two seconds
fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
    let second = Span::from_secs(1)..Span::from_secs(2);
    *breaker = match *breaker {
        Breaker::Open { since } if second.contains(&now.since(since)) => Breaker::Closed { failures: 0 },
        Breaker::Open { since } => Breaker::Open { since },
        _ if ok => Breaker::Closed { failures: 0 },
        Breaker::Closed { failures } if failures + 1 < LIMIT => Breaker::Closed { failures: failures + 1 },
        _ => Breaker::Open { since: now },
    };
}
