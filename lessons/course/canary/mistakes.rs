//! Wrong answers, each with the case that refuses it and its advice. Of those with the same case, the first has the most general advice.

use super::*;

/// The reference, with another idea of what is worse.
fn unless(is_worse: bool, canary: &Counts, stable: &Counts) -> Decision {
    let decision = Right.judge(&Counts { errors: 0, ..*canary }, stable);
    if is_worse && canary.requests.min(stable.requests) >= FEWEST { Decision::RollBack } else { decision }
}

mistakes! {
    /// includes one customer too many
    "one-too-many" {
        case: "share",
        look: "Exactly `percent` of any hundred consecutive customers must get the canary. At 0 % that is no one, or a rollback \
               would leave some behind.",
        hints: [
            "Which customers get the canary at 0 %? Which of those above 100 get it?",
            "Give each customer a fixed place from 0 to 99.",
            "Take the remainder of the number divided by 100, and ask whether it is less than `percent`.",
        ],
        fn gets_canary(&self, customer: i64, percent: i64) -> bool { customer % 100 <= percent }
    }

    /// chooses other customers at each percentage
    "reshuffles" {
        case: "sticky",
        look: "Customers go back to the old version when the percentage grows. It may not understand what the new one has stored.",
        hints: [
            "Does the place of a customer depend on `percent`?",
            "Only the limit may change, and not the order of the customers.",
            "Compute the place from the customer's number alone. Then compare it with `percent`.",
        ],
        fn gets_canary(&self, customer: i64, percent: i64) -> bool { customer * percent % 100 < percent }
    }

    /// promotes at once
    "naive" {
        case: "too-few",
        fails: ("a-bad-release", "success_rate"),
        look: "`judge` must wait until each version has answered `FEWEST` requests. A few requests prove nothing, and a rate of \
               no requests does not exist.",
        hints: [
            "What is the error rate after 0 requests, or after 1?",
            "Test both versions, before you compute anything.",
            "Return `Decision::Wait` if either has fewer than `FEWEST` requests.",
        ],
        fn judge(&self, _: &Counts, _: &Counts) -> Decision { Decision::Promote }
    }

    /// divides whole numbers first
    "rounds-to-zero" {
        case: "worse",
        fails: ("a-bad-release", "success_rate"),
        look: "A canary that is far worse must be rolled back as soon as there are `FEWEST` requests, and also after `ENOUGH`. \
               Compute the rates in percent, as `MARGIN` is: 20 of 50 is 40, and neither 0.4 nor 0.",
        hints: [
            "What is 20 divided by 50 in whole numbers?",
            "Multiply before you divide. Ask whether it is worse before you ask whether it is enough.",
            "Compare the rates in percent: 100 times the errors, divided by the requests.",
        ],
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision {
            unless(canary.errors / canary.requests.max(1) * 100 > MARGIN, canary, stable)
        }
    }

    /// promotes as soon as it may judge
    "hasty" {
        case: "enough",
        look: "A good canary is promoted when it has answered `ENOUGH` requests itself: not earlier, and not later.",
        hints: [
            "Whose requests do you count?",
            "Between `FEWEST` and `ENOUGH` a release can be rolled back, but not promoted.",
            "Promote if the canary's requests are at least `ENOUGH`. Otherwise wait.",
        ],
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision {
            match Right.judge(canary, stable) {
                Decision::Wait if canary.requests.min(stable.requests) >= FEWEST => Decision::Promote,
                decision => decision,
            }
        }
    }

    /// compares numbers of errors
    "counts" {
        case: "rates",
        look: "You compare numbers of errors. The canary gets fewer requests, so compare the errors for each request.",
        hints: [
            "What share of its requests has each version failed?",
            "30 of 100 is worse than 40 of 400.",
            "Compute both rates in percent, and subtract.",
        ],
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision { unless(canary.errors > stable.errors + MARGIN, canary, stable) }
    }

    /// holds the canary against a fixed limit
    "no-baseline" {
        case: "baseline",
        fails: ("a-shared-failure", "customers-are-served"),
        look: "You blame the canary although it is no worse than the old version. When a database fails, both have errors.",
        hints: [
            "Is the canary the cause of these errors?",
            "`MARGIN` limits how much higher its rate is. A lower rate is fine.",
            "Subtract the old version's rate from the canary's, and compare the result with `MARGIN`.",
        ],
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision {
            unless(100 * canary.errors > MARGIN * canary.requests, canary, stable)
        }
    }

    /// rolls back at any difference
    "no-margin" {
        case: "margin",
        look: "The canary is rolled back exactly if its rate is more than `MARGIN` points higher. \
               Two equal versions always differ a little.",
        hints: [
            "By how many percentage points do these rates differ?",
            "Points are a difference, not a factor. Exactly `MARGIN` is still allowed.",
            "Roll back if the canary's rate in percent is greater than the old one's plus `MARGIN`.",
        ],
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision {
            unless(canary.errors * stable.requests > stable.errors * canary.requests, canary, stable)
        }
    }

    /// rounds both error rates down to whole percent
    "whole-percent" {
        case: "generated",
        look: "A rate that is rounded to whole percent hides almost one point. Here that decides whether the canary is rolled back.",
        hints: [
            "What are the two rates exactly, and what are they in your code?",
            "A division of whole numbers drops the rest.",
            "Multiply both rates by both numbers of requests, so that you need not divide.",
        ],
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision {
            let rate = |counts: &Counts| 100 * counts.errors / counts.requests.max(1);
            match canary.requests {
                _ if canary.requests.min(stable.requests) < FEWEST => Decision::Wait,
                _ if rate(canary) > rate(stable) + MARGIN => Decision::RollBack,
                ENOUGH.. => Decision::Promote,
                _ => Decision::Wait,
            }
        }
    }
}
