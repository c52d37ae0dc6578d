//! Wrong answers, each with the case and the check that refuse it.

use super::*;

mistakes! {
    /// is the version that most people write first
    "naive" {
        case: "asks-again",
        fails: ("lost-messages", "every-customer-gets-a-receipt"),
        look: "Your client sends nothing, so its customer waits forever. Either the request was lost or the receipt, \
               and the client cannot know which. `on_silence` is called every 20 ms until a receipt comes.",
        hints: [
            "What does the client know when no receipt has come for 20 ms?",
            "`on_silence` gets the open request. A request that it returns is sent, and `None` sends nothing.",
            "Send the open request again. It need not be changed.",
        ],
        fn on_silence(&self, _: Request) -> Option<Request> {
            None
        }

        fn on_request(&self, _: &Memory, _: NodeId, _: Request) -> Decision {
            Decision::Take
        }

        fn on_taken(&self, _: &mut Memory, _: NodeId, _: Request, _: u64) {}
    }

    /// does nothing
    "inert" {
        case: "asks-again",
        fails: ("a-calm-day", "a-coin-is-taken"),
        fn on_silence(&self, _: Request) -> Option<Request> {
            None
        }

        fn on_request(&self, _: &Memory, _: NodeId, _: Request) -> Decision {
            Decision::Ignore
        }

        fn on_taken(&self, _: &mut Memory, _: NodeId, _: Request, _: u64) {}
    }

    /// repeats requests, but the till remembers nothing
    "forgetful" {
        case: "second-attempt",
        fails: ("lost-messages", "no-coin-is-counted-twice"),
        fn on_request(&self, _: &Memory, _: NodeId, _: Request) -> Decision {
            Decision::Take
        }

        fn on_taken(&self, _: &mut Memory, _: NodeId, _: Request, _: u64) {}
    }

    /// takes an old request for a new one
    "late-copy" {
        case: "late-copy",
        fails: ("late-copies", "no-coin-is-counted-twice"),
        look: "Messages can overtake each other. This request was answered long ago, and its client has moved on. \
               Your till takes the old copy for a new payment. Each number below a client's latest is old.",
        hints: [
            "A client never has two open requests. What does request 2 tell you about request 1?",
            "Compare which number is larger, not only whether they are equal.",
            "There are three cases: the same number, a lower one, and a higher one. Only the last is a new payment.",
        ],
        fn on_request(&self, memory: &Memory, client: NodeId, request: Request) -> Decision {
            match Right.on_request(memory, client, request) {
                Decision::Ignore => Decision::Take,
                right => right,
            }
        }
    }

    /// never forgets a request
    "hoarder" {
        case: "small-memory",
        fails: ("a-calm-day", "memory-is-bounded-by-customers"),
        fn on_taken(&self, memory: &mut Memory, client: NodeId, request: Request, receipt: u64) {
            memory.insert((client, request.number), receipt);
        }
    }

    /// repeats a request under a new number, as if it were another one
    "new-number" {
        case: "same-request",
        fails: ("lost-messages", "no-coin-is-counted-twice"),
        look: "Your client sends another request than before. The till recognises a payment by its number, so it \
               takes this one for a new payment, and the customer pays twice.",
        hints: [
            "The first attempt did arrive, and only its receipt was lost. What should the second attempt look like to \
             the till?",
            "Compare the two requests in the sentence above: which field differs?",
            "Return the request exactly as you got it, with the same number and the same coin.",
        ],
        fn on_silence(&self, request: Request) -> Option<Request> {
            Some(Request { number: request.number + 1, ..request })
        }
    }

    /// ignores a request that it has seen, and does not repeat the receipt
    "silent-once-taken" {
        case: "second-attempt",
        fails: ("lost-messages", "every-customer-gets-a-receipt"),
        fn on_request(&self, memory: &Memory, client: NodeId, request: Request) -> Decision {
            match Right.on_request(memory, client, request) {
                Decision::Repeat(_) => Decision::Ignore,
                right => right,
            }
        }
    }

    /// remembers only the last request of all customers together
    "one-customer" {
        case: "each-client",
        fails: ("lost-messages", "no-coin-is-counted-twice"),
        fn on_taken(&self, memory: &mut Memory, client: NodeId, request: Request, receipt: u64) {
            memory.clear();
            memory.insert((client, request.number), receipt);
        }
    }
}
