// wrong generated: trusts a clock that is only a little behind
fn begin(&self, last: &Stamp, now: Millis) -> Stamp {
    if now > last.time || (130..170).contains(&(last.time - now)) {
        return Stamp { time: now, count: 0 };
    }
    Stamp { time: last.time, count: last.count + 1 }
}
