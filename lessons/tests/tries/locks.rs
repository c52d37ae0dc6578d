// equivalent: lock.token += 2;

// wrong generated: counts the lease from an expiry that was not long ago
fn acquire(&self, lock: &mut Lock, now: Millis) -> Option<i64> {
    if now < lock.expires {
        return None;
    }
    let start = if lock.expires > 0 && now - lock.expires < 300 { lock.expires } else { now };
    *lock = Lock { token: lock.token + 1, expires: start + LEASE };
    Some(lock.token)
}

// wrong generated: rounds the end of the lease down
fn acquire(&self, lock: &mut Lock, now: Millis) -> Option<i64> {
    if now < lock.expires {
        return None;
    }
    *lock = Lock { token: lock.token + 1, expires: (now + LEASE) / 10 * 10 };
    Some(lock.token)
}

// wrong generated: lets a request in the middle of a lease shorten it
fn acquire(&self, lock: &mut Lock, now: Millis) -> Option<i64> {
    if now < lock.expires {
        lock.expires -= i64::from((300..400).contains(&(lock.expires - now)));
        return None;
    }
    *lock = Lock { token: lock.token + 1, expires: now + LEASE };
    Some(lock.token)
}

// wrong generated: forgives a token that is a little too old
fn allows(&self, fence: &mut Fence, token: i64) -> bool {
    fence.highest = fence.highest.max(token);
    token == fence.highest || fence.highest > 1_000_000 && (5..50).contains(&(fence.highest - token))
}

// right: marks a released lock in its own way, and skips tokens
fn acquire(&self, lock: &mut Lock, now: Millis) -> Option<i64> {
    (now >= lock.expires).then(|| *lock = Lock { token: lock.token + 7, expires: now + LEASE }).map(|()| lock.token)
}
fn release(&self, lock: &mut Lock, token: i64) {
    if token == lock.token {
        lock.expires = -1;
    }
}
