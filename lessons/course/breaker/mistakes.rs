//! Wrong answers, each with the case and the check that refuse it.

use super::*;

mistakes! {
    /// is the version that most people write first
    "naive" {
        case: "open-breaker",
        fails: ("ten-seconds", "visitors-get-in"),
        look: "An open breaker lets no request pass until five seconds are over. Yours does. The service is down or \
               overloaded, and each further request makes it worse.",
        hints: [
            "Which value does `may_pass` return for an open breaker, after one second?",
            "It opened at `since`. If you compare the time from then to `now` with `REST`, check the direction.",
            "Begin with `false` for every open breaker. What happens after the five seconds comes later.",
        ],
        fn may_pass(&self, _: &mut Breaker, _: LocalTime) -> bool {
            true
        }

        fn on_result(&self, _: &mut Breaker, _: LocalTime, _: bool) {}

        fn may_retry(&self, _: u64, _: u64) -> bool {
            true
        }
    }

    /// lets no request pass
    "inert" {
        case: "new-breaker",
        fails: ("a-quiet-day", "visitors-get-in"),
        look: "No request has failed, and your breaker lets none pass. So no visitor can ever log in. A new breaker \
               is closed, and a closed breaker lets every request pass. The word comes from electricity: current \
               flows through a closed switch.",
        hints: [
            "Which value does `may_pass` return for a closed breaker?",
            "A breaker is closed if it is `Breaker::Closed`, whatever it has counted.",
            "Return `true` for the closed state, before you think about the other two.",
        ],
        fn may_pass(&self, _: &mut Breaker, _: LocalTime) -> bool {
            false
        }

        fn on_result(&self, _: &mut Breaker, _: LocalTime, _: bool) {}

        fn may_retry(&self, _: u64, _: u64) -> bool {
            false
        }
    }

    /// has a breaker, and sends every failed request again
    "no-budget" {
        case: "too-many-retries",
        fails: ("a-bad-release", "visitors-get-in"),
        look: "A tenth of the requests was already sent again, or more. If the service is overloaded, each further \
               one makes it worse. The limit must be a share of the requests, not a fixed number, so that it holds \
               for a small site and for a large one.",
        hints: [
            "How many requests does the service get if each one fails and is sent four times?",
            "What is a tenth of `requests`? This request may be sent again only if there are fewer `retries` than \
             that.",
            "Compare ten times the retries with the requests.",
        ],
        fn may_retry(&self, _: u64, _: u64) -> bool {
            true
        }
    }

    /// lets all requests pass when the rest is over, not one
    "stampede" {
        case: "one-tries",
        fails: ("left-alone", "in_vain"),
        fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool {
            Right.may_pass(breaker, now) || *breaker == Breaker::HalfOpen
        }
    }

    /// stays open once it has opened
    "for-ever" {
        case: "one-tries",
        fails: ("ten-seconds", "visitors-get-in"),
        fn may_pass(&self, breaker: &mut Breaker, _: LocalTime) -> bool {
            matches!(breaker, Breaker::Closed { .. })
        }
    }

    /// counts all failures, not those in a row
    "in-all" {
        case: "in-a-row",
        fails: ("lost-messages", "visitors-get-in"),
        look: "Your breaker still counts failures from before a success. Every service has one now and then, so it can \
               open although the service works. What matters is failures in a row: a success begins the count anew.",
        hints: [
            "What does a success say about the failures before it?",
            "Look at what `on_result` does if the breaker is closed and `ok` is true.",
            "A success makes the breaker closed with no failures.",
        ],
        fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
            if !(ok && matches!(breaker, Breaker::Closed { .. })) {
                Right.on_result(breaker, now, ok);
            }
        }
    }

    /// opens at the first failure
    "nervous" {
        case: "four-failures",
        fails: ("lost-messages", "visitors-get-in"),
        look: "Your breaker opens too early. A single lost message would turn away all visitors of the next five \
               seconds. The limit is `LIMIT`, five failures in a row.",
        hints: [
            "How many failures has your breaker counted when it opens?",
            "`failures` is the number before this result. Is this failure already in it when you compare?",
            "Add one for this failure first, and open if the sum has reached `LIMIT`.",
        ],
        fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
            let closed = matches!(breaker, Breaker::Closed { .. });
            Right.on_result(breaker, now, ok);
            if closed && !ok {
                *breaker = Breaker::Open { since: now };
            }
        }
    }

    /// does not rest again when the request that tries has failed
    "no-second-rest" {
        case: "try-fails",
        fails: ("left-alone", "in_vain"),
        fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
            let tried = *breaker == Breaker::HalfOpen;
            Right.on_result(breaker, now, ok);
            if tried && !ok {
                *breaker = Breaker::Open { since: LocalTime::default() };
            }
        }
    }

    /// waits for five more failures after the request that tries has failed
    "five-more" {
        case: "try-fails",
        fails: ("left-alone", "in_vain"),
        fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool) {
            if *breaker == Breaker::HalfOpen {
                *breaker = Breaker::Closed { failures: 0 };
            }
            Right.on_result(breaker, now, ok);
        }
    }

    /// never sends a request again
    "no-retry" {
        case: "a-few-retries",
        fails: ("lost-messages", "turned_away"),
        look: "Fewer than a tenth of the requests were sent again, so this one may be. If a message is lost now and \
               then, a second attempt costs nothing and the visitor notices nothing.",
        hints: [
            "What is a tenth of `requests`? Are there fewer `retries` than that?",
            "Is your comparison the right way round? With whole numbers, `retries / requests` is 0.",
            "Compare ten times the retries with the requests.",
        ],
        fn may_retry(&self, _: u64, _: u64) -> bool {
            false
        }
    }

    /// rounds a tenth of the requests down
    "rounds-down" {
        case: "generated",
        look: "Zero retries is less than a tenth of one request. If you round that tenth down, a quiet caller can never retry.",
        hints: [
            "What is a tenth of 9 requests in your code?",
            "A division of whole numbers drops the rest.",
            "Multiply the retries by ten, and compare that with the requests.",
        ],
        fn may_retry(&self, requests: u64, retries: u64) -> bool { retries < requests / 10 }
    }
}
