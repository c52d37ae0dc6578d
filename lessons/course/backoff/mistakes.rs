//! Wrong answers, each with the case that refuses it and its advice. Of those with the same case, the first has the most general advice.

use super::*;

mistakes! {
    /// retries at once, and works on every request
    "naive" {
        case: "base",
        fails: ("a-stall", "customers-are-served"),
        look: "After the first attempt, pauses must reach up to `BASE` and no further. `attempts` is 1 then, so nothing is doubled yet.",
        hints: [
            "What is your longest pause if `attempts` is 1?",
            "`random` is far larger than any pause.",
            "Compute the longest pause first. Return the remainder of `random` divided by it.",
        ],
        fn pause(&self, _: i64, _: i64) -> Millis { 0 }
        fn may_retry(&self, attempts: i64, _: Millis, _: Millis) -> bool { attempts < ATTEMPTS }
        fn may_begin(&self, _: Millis, _: Millis) -> bool { true }
    }

    /// lets the pause grow by the same amount each time
    "linear" {
        case: "doubles",
        look: "The longest pause must double with each attempt: 100, 200, 400 ms.",
        hints: [
            "What is your longest pause after three attempts?",
            "Multiplying by `attempts` is not doubling. In most languages `^` is not a power either.",
            "Begin with `BASE`, and double it once for each attempt after the first.",
        ],
        fn pause(&self, attempts: i64, random: i64) -> Millis { random % (BASE * attempts).min(CAP) }
    }

    /// doubles without a limit
    "no-cap" {
        case: "cap",
        look: "The longest pause must stop growing at `CAP`. Otherwise a caller still sleeps long after the service is back.",
        hints: [
            "What is your longest pause after nine attempts?",
            "100, 200, 400, and then?",
            "Take the smaller of the doubled pause and `CAP`.",
        ],
        fn pause(&self, attempts: i64, random: i64) -> Millis { random % (BASE << (attempts - 1)) }
    }

    /// always takes the longest pause
    "no-jitter" {
        case: "jitter",
        look: "Your pauses are not spread from 0 to the longest. Calls that failed together then come back together.",
        hints: [
            "200 calls fail in the same millisecond. When do they return?",
            "Every pause from 0 to the longest should be equally likely.",
            "Return the remainder of `random` divided by the longest pause.",
        ],
        fn pause(&self, attempts: i64, _: i64) -> Millis { (BASE << (attempts - 1)).min(CAP) }
    }

    /// draws first, and limits then
    "piles-up-at-the-cap" {
        case: "jitter-at-the-cap",
        look: "Many of your pauses are exactly `CAP`, because you limit them after the draw. These calls come back together.",
        hints: [
            "What becomes of all draws above `CAP`?",
            "The order of the two steps matters.",
            "Limit the longest pause first, and draw then.",
        ],
        fn pause(&self, attempts: i64, random: i64) -> Millis { (random % (BASE << (attempts - 1))).min(CAP) }
    }

    /// allows one attempt too many
    "one-more" {
        case: "attempts",
        look: "A call is sent up to `ATTEMPTS` times in all. `attempts` counts those that were sent already.",
        hints: [
            "Five attempts have failed. Which one would be next?",
            "Look at `<` against `<=`.",
            "Retry only while `attempts` is less than `ATTEMPTS`.",
        ],
        fn may_retry(&self, attempts: i64, pause: Millis, left: Millis) -> bool { attempts <= ATTEMPTS && pause + WORK <= left }
    }

    /// forgets that the retry takes time too
    "no-time-for-work" {
        case: "deadline",
        look: "A retry is of use exactly if the pause and the work both fit into the time that is left.",
        hints: [
            "When would the answer to this retry be ready?",
            "First comes the pause, and then `WORK`.",
            "Retry only if `pause` plus `WORK` is at most `left`.",
        ],
        fn may_retry(&self, attempts: i64, pause: Millis, left: Millis) -> bool { attempts < ATTEMPTS && pause <= left }
    }

    /// looks only at the deadline
    "long-queue" {
        case: "queue",
        fails: ("a-stall", "customers-are-served"),
        look: "A server must shed exactly the requests that waited for more than `LONGEST_WAIT`. The gateway gives up on an attempt \
               long before the customer does.",
        hints: [
            "Who waits for an attempt that has spent 300 ms in the queue?",
            "Look at `waited`, and at `<` against `<=`.",
            "Begin only if `waited` is at most `LONGEST_WAIT`, and the deadline allows it too.",
        ],
        fn may_begin(&self, _: Millis, left: Millis) -> bool { WORK <= left }
    }

    /// looks only at the queue
    "too-late" {
        case: "too-late",
        look: "A server should begin a request exactly if `WORK` fits into the time that is left. A later answer reaches no one. \
               `left` counts from now, so the wait is subtracted already.",
        hints: [
            "When would the server finish, and when does the customer leave?",
            "A request can be late before it joins the queue.",
            "Begin only if `WORK` is at most `left`.",
        ],
        fn may_begin(&self, waited: Millis, _: Millis) -> bool { waited <= LONGEST_WAIT }
    }

    /// doubles first and caps afterwards, which overflows
    "overflows" {
        case: "generated",
        look: "After enough attempts the doubled pause no longer fits into a number, and becomes zero or negative before you cap it.",
        hints: [
            "What is `BASE` times two to the power of 60 in your language?",
            "A caller that retries for ever gets there within a minute.",
            "Apply `CAP` after each doubling, or stop doubling after a few attempts.",
        ],
        fn pause(&self, attempts: i64, random: i64) -> Millis { random % BASE.wrapping_shl(attempts as u32 - 1).clamp(1, CAP) }
    }
}
