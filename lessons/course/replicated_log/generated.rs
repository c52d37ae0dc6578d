//! Any number of followers, at the limits of the lag and of the watermark.

use super::*;

pub(super) fn cases(part: &dyn Replication, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let (watermark, now) = (input.int(0..=1 << 40), input.time());
        let end = input.around(watermark, 0..=1 << 41);
        let follower = Follower { end, caught_up: now - input.around(LAG, 0..=3_600_000).min(now) };
        same!(input, part.is_in_sync(&follower, watermark, now));
    });
    cases.generated(1_000, &|input| {
        let watermark = input.int(0..=1 << 40);
        let ahead = input.int(0..=1_000);
        let most = input.most(5);
        let mut ends = input.list(0..=most, |input| watermark + input.count(0..=ahead as usize) as i64);
        ends.insert(0, watermark + ahead);
        same!(input, part.advance(watermark, &ends));
    });
    cases.generated(500, &|input| {
        let in_sync = input.list(1..=7, |input| input.one_of(&[false, false, true]));
        let yours = call!(input, part.elect(&in_sync));
        if yours.and_then(|place| in_sync.get(place)) != Some(&true) {
            input.equal("the result", reference::Answer.elect(&in_sync), yours);
        }
    });
}
