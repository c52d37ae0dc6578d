// wrong generated: computes rates in whole percent
fn judge(&self, canary: &Counts, stable: &Counts) -> Decision {
    let rate = |counts: &Counts| 100 * counts.errors / counts.requests;
    match canary.requests {
        _ if canary.requests.min(stable.requests) < FEWEST => Decision::Wait,
        _ if rate(canary) > rate(stable) + MARGIN => Decision::RollBack,
        ENOUGH.. => Decision::Promote,
        _ => Decision::Wait,
    }
}

// right: mixes the customers
fn gets_canary(&self, customer: i64, percent: i64) -> bool {
    customer * 37 % 100 < percent
}

// wrong share: gives the canary to the oldest customers
fn gets_canary(&self, customer: i64, percent: i64) -> bool {
    customer <= percent
}
