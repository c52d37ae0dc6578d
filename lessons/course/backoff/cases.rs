//! Pauses are judged by their spread, so an answer may use `random` in its own way.

use super::*;
use faultlab_core::engine::random::{Domain, Stream};

#[rustfmt::skip]
pub(super) fn cases(part: &dyn Retries, cases: &mut Cases<'_>) {
    let pauses = |attempts| {
        let mut rng = Stream::new(1, Domain::Node, 0);
        let mut pauses: Vec<Millis> = (0..200).map(|_| part.pause(attempts, rng.below(1 << 31) as i64)).collect();
        pauses.sort_unstable();
        pauses
    };
    for (case, attempts, longest) in [("base", 1, BASE), ("doubles", 2, 200), ("doubles", 3, 400), ("cap", 4, CAP), ("cap", 9, CAP)] {
        let given = text!("Attempt number {attempts} has failed for 200 calls");
        let is_close = |yours: &Millis| (longest * 9 / 10..=longest).contains(yours);
        cases.accept(case, &given, "their longest pause", text!("{longest} or a little less"), || pauses(attempts)[199], is_close);
        let below = |share: i64| pauses(attempts).iter().filter(|pause| (0..longest * share / 4).contains(pause)).count();
        let is_even = |yours: &[usize; 3]| yours.iter().zip([50, 100, 150]).all(|(yours, right)| yours.abs_diff(right) < 22);
        let what = text!("how many pause for less than a quarter, half and three quarters of {longest} ms");
        let spread = if longest == CAP { "jitter-at-the-cap" } else { "jitter" };
        cases.accept(spread, &given, &what, "about [50, 100, 150]", || [1, 2, 3].map(below), is_even);
    }
    cases.table("the result of `may_retry`", |(attempts, pause, left)| part.may_retry(attempts, pause, left), [
        ("attempts", "One attempt has failed. The pause is 80 ms, and 900 ms are left", (1, 80, 900), true),
        ("attempts", "Four attempts have failed. The pause is 80 ms, and 900 ms are left", (4, 80, 900), true),
        ("attempts", "Five attempts have failed. The pause is 80 ms, and 900 ms are left", (5, 80, 900), false),
        ("deadline", "One attempt has failed, and the deadline passed 20 ms ago", (1, 0, -20), false),
        ("deadline", "One attempt has failed. The pause is 80 ms, and 129 ms are left", (1, 80, 129), false),
        ("deadline", "One attempt has failed. The pause is 80 ms, and 130 ms are left", (1, 80, 130), true),
    ]);
    cases.table("the result of `may_begin`", |(waited, left)| part.may_begin(waited, left), [
        ("queue", "A request has not waited, and 900 ms are left", (0, 900), true),
        ("queue", "A request has waited 150 ms, and 900 ms are left", (150, 900), true),
        ("queue", "A request has waited 151 ms, and 900 ms are left", (151, 900), false),
        ("too-late", "A request has not waited, but its deadline passed 500 ms ago", (0, -500), false),
        ("too-late", "A request has waited 20 ms, and 49 ms are left", (20, 49), false),
        ("too-late", "A request has waited 20 ms, and 50 ms are left", (20, 50), true),
    ]);
}
