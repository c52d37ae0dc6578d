//! Any hundred customers, and error rates next to the margin. Exactly at it, floating point may decide either way.

use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Release, cases: &mut Cases<'_>) {
    cases.generated(25, &|input| {
        let (first, percent) = (input.int(1..=5_000_000_000), input.count(0..=100) as i64);
        input.given(text!("Customers {first} to {} come at {percent} %", first + 99));
        let yours = (first..first + 100).filter(|customer| part.gets_canary(*customer, percent)).count();
        input.equal("the number of those who get the canary", percent, yours as i64);
    });
    cases.generated(700, &|input| {
        let (customer, percent) = (input.int(1..=5_000_000_000), input.count(0..=99));
        let later = input.count(percent + 1..=100);
        input.given(text!("Customer {customer} comes at {percent} %, and again at {later} %"));
        let loses = part.gets_canary(customer, percent as i64) && !part.gets_canary(customer, later as i64);
        input.equal("whether the customer loses the canary", false, loses);
    });
    cases.generated(1_500, &|input| {
        let requests = |input: &mut Input| {
            let limit = input.one_of(&[FEWEST, ENOUGH]);
            input.around(limit, 0..=1_000_000)
        };
        let (new, old) = (requests(input), requests(input));
        let stable = Counts { requests: old, errors: input.int(0..=old) };
        let allowed = new * (100 * stable.errors + MARGIN * old) / (100 * old.max(1));
        let canary = Counts { requests: new, errors: input.around(allowed, 0..=new) };
        if 100 * (canary.errors * old - stable.errors * new) != MARGIN * new * old || new * old == 0 {
            same!(input, part.judge(&canary, &stable));
        }
    });
}
