// right: scales the random number, and may reach the longest pause
fn pause(&self, attempts: i64, random: i64) -> Millis {
    let longest = (CAP as f64).min(BASE as f64 * 2_f64.powi(attempts as i32 - 1));
    (longest * random as f64 / 2e9).min(longest) as i64
}

// right: includes the longest pause
fn pause(&self, attempts: i64, random: i64) -> Millis {
    random % ((BASE << (attempts - 1).min(10)).min(CAP) + 1)
}

// wrong generated: shifts before it caps
fn pause(&self, attempts: i64, random: i64) -> Millis {
    random % (BASE << (attempts - 1)).min(CAP)
}

// wrong base: doubles once too often
fn pause(&self, attempts: i64, random: i64) -> Millis {
    random % (BASE << attempts).min(CAP)
}

// wrong jitter: draws only the upper half
fn pause(&self, attempts: i64, random: i64) -> Millis {
    let half = (BASE << (attempts - 1)).min(CAP) / 2;
    half + random % half
}
