//! New requests, repeated ones and late copies of three clients, in any order.

use super::cases::Counter;
use super::world::CLIENTS;
use super::*;

pub(super) fn cases(part: &dyn Delivery, cases: &mut Cases<'_>) {
    cases.generated(300, &|input| {
        let request = Request { number: input.int(1..=1_000_000) as u64, coin: input.int(1..=1 << 40) as u64 };
        same!(input, part.on_silence(request));
    });
    cases.generated(400, &|input| {
        let [mut right, mut yours] = [&reference::Answer, part].map(|part| Counter::after(part, &[]));
        let mut taken = vec![Vec::new(); CLIENTS as usize];
        input.repeat(1..=8, &mut |input| {
            let client = input.count(1..=CLIENTS as usize);
            let taken = &mut taken[client - 1];
            if input.bool() || taken.is_empty() {
                taken.push(taken.last().unwrap_or(&0) + input.int(1..=300) as u64);
            }
            let number = taken[taken.len() - 1 - input.int(0..=taken.len() as i64 - 1) as usize];
            input.given(text!("Request {number} of c{client} arrives"));
            let (should, does) = (right.gets(client as u32, number), yours.gets(client as u32, number));
            // A client that has gone on reads no receipt for a late copy, so one more does no harm.
            let is_right = does == should || should == Decision::Ignore && does != Decision::Take;
            input.accept("what the till does", format!("{should:?}"), &does, is_right);
        });
    });
}
