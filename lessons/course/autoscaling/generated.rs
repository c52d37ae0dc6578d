//! Rates far beyond the limits, and needs on both sides of the window.

use super::*;

pub(super) fn cases(part: &dyn Autoscaler, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let rate = input.int(0..=100_000);
        same!(input, part.needed(rate));
    });
    cases.generated(1_000, &|input| {
        let now = input.time();
        let most = input.most(12);
        let mut ages = input.list(0..=most, |input| input.around(WINDOW, 1..=3 * WINDOW));
        ages.push(0);
        ages.iter_mut().for_each(|age| *age = now.min(*age));
        ages.sort_unstable();
        ages.dedup();
        let need = |age: &Millis| Need { at: now - age, servers: input.int(FEWEST..=MOST) };
        let needs: Vec<Need> = ages.iter().rev().map(need).collect();
        same!(input, part.stabilise(&needs, now));
    });
}
