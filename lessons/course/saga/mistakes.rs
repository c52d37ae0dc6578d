//! Wrong answers, each with the case and the check that refuse it.

use super::*;

mistakes! {
    /// is the version that most people write first
    "naive" {
        case: "the-way-back",
        fails: ("a-refusal", "an-order-is-whole-or-nothing"),
        fn next(&self, log: &[Line]) -> Next {
            match log.last() {
                None => Next::Do(Step::Pay),
                Some(Line::Done(Step::Pay)) => Next::Do(Step::Pack),
                Some(Line::Done(Step::Pack)) => Next::Do(Step::Book),
                Some(Line::Done(Step::Book)) => Next::End(End::Delivered),
                Some(_) => Next::End(End::Cancelled),
            }
        }

        fn on_order(&self) -> Vec<Shop> {
            vec![Shop::Accept, Shop::Publish]
        }

        fn relay(&self, _: bool) -> Vec<Relay> {
            vec![]
        }

        fn on_event(&self, _: bool) -> Vec<Club> {
            vec![Club::Credit]
        }
    }

    /// does nothing
    "inert" {
        case: "the-way-forward",
        fails: ("a-quiet-day", "an-order-is-delivered"),
        look: "Nothing was refused, so the order must go through all three steps, in their order, and end as \
               delivered. `next` is called again after each new line of the log.",
        hints: [
            "If the log contains only `Done(Pay)`, what comes next? And if it is empty?",
            "`STEPS` has the steps in their order. Look for the line of each step in the log.",
            "Do the first step that is not done. If all are done, the order is delivered.",
        ],
        fn next(&self, _: &[Line]) -> Next {
            Next::End(End::Cancelled)
        }

        fn on_order(&self) -> Vec<Shop> {
            vec![]
        }

        fn relay(&self, _: bool) -> Vec<Relay> {
            vec![]
        }

        fn on_event(&self, _: bool) -> Vec<Club> {
            vec![]
        }
    }

    /// undoes the steps in the order in which they were done
    "first-back-first" {
        case: "the-last-first",
        fails: ("a-refusal", "nothing-stands-on-what-was-given-back"),
        look: "Each step that is done must be undone, and the order matters. Later steps depend on earlier ones: goods \
               that are still on their way need the money that was paid for them. So the last one goes first.",
        hints: [
            "Which of the done steps depends on another one?",
            "Go through `STEPS` from the last to the first. Does your function end the order after one undo?",
            "Undo the last step that is done and not undone. `next` is called again after that.",
        ],
        fn next(&self, log: &[Line]) -> Next {
            let left = |step: &Step| log.contains(&Line::Done(*step)) && !log.contains(&Line::Undone(*step));
            match Right.next(log) {
                Next::Undo(last) => Next::Undo(STEPS.into_iter().find(left).unwrap_or(last)),
                right => right,
            }
        }
    }

    /// removes an event from the outbox as soon as it is sent
    "sent-is-received" {
        case: "publishes",
        fails: ("a-lost-event", "every-order-earns-its-point"),
        fn relay(&self, _: bool) -> Vec<Relay> {
            vec![Relay::Publish, Relay::Remove]
        }
    }

    /// the club confirms first and stores the point afterwards
    "confirmed-before-credited" {
        case: "credits-first",
        fails: ("a-club-that-crashes", "every-order-earns-its-point"),
        fn on_event(&self, known: bool) -> Vec<Club> {
            let mut what = Right.on_event(known);
            what.reverse();
            what
        }
    }

    /// stops at the first refusal, and undoes nothing
    "no-way-back" {
        case: "the-way-back",
        fails: ("a-refusal", "an-order-is-whole-or-nothing"),
        fn next(&self, log: &[Line]) -> Next {
            match Right.next(log) {
                Next::Undo(_) => Next::End(End::Cancelled),
                right => right,
            }
        }
    }

    /// undoes completed steps, but not a step without an answer
    "silence-is-refusal" {
        case: "silence",
        fails: ("no-answer", "nothing-stands-on-what-was-given-back"),
        fn next(&self, log: &[Line]) -> Next {
            match Right.next(log) {
                Next::Undo(step) if log.contains(&Line::Silent(step)) => {
                    // As if the service had said no.
                    let known: Vec<Line> = log.iter().copied().filter(|line| *line != Line::Silent(step)).collect();
                    Right.next(&[known, vec![Line::Refused(step)]].concat())
                }
                right => right,
            }
        }
    }

    /// accepts the order, then informs the club
    "publish-at-once" {
        case: "order-and-event",
        fails: ("a-lost-event", "every-order-earns-its-point"),
        fn on_order(&self) -> Vec<Shop> {
            vec![Shop::Accept, Shop::Publish]
        }
    }

    /// ignores a repeated event, and does not confirm it again
    "known-is-ignored" {
        case: "confirms-again",
        fails: ("a-lost-confirmation", "events-leave-the-outbox"),
        look: "The club has credited the point, its confirmation was lost, and the event arrived again. Your club \
               stays silent, so the shop repeats the event forever.",
        hints: [
            "The same event arrives again. What does this tell the club about the shop?",
            "The list may have one entry, or two.",
            "Always confirm the event. Credit a point only if it is not known.",
        ],
        fn on_event(&self, known: bool) -> Vec<Club> {
            if known { vec![] } else { Right.on_event(known) }
        }
    }

    /// credits a point for each event that arrives
    "credit-again" {
        case: "confirms-again",
        fails: ("a-lost-confirmation", "no-order-earns-two-points"),
        fn on_event(&self, _: bool) -> Vec<Club> {
            Right.on_event(false)
        }
    }

    /// informs the club first, so that no event can be lost
    "publish-first" {
        case: "order-and-event",
        fails: ("a-shop-that-crashes", "no-point-without-an-order"),
        fn on_order(&self) -> Vec<Shop> {
            vec![Shop::Publish, Shop::AcceptWithEvent]
        }
    }

    /// undoes a silent step, and then tries it again
    "forward-again" {
        case: "turns-once",
        look: "Your shop has begun to undo the order, and then asks for a step again. A saga turns only once. A \
               service that was told to undo its step refuses it from then on, because it cannot tell a new call from \
               a late one.",
        hints: [
            "Which line of the log shows that the order has turned back?",
            "The last line is not enough. A refusal or a silence stays in the log after its undo.",
            "Once the log has an `Undone`, only undo further steps, and then cancel the order.",
        ],
        fn next(&self, log: &[Line]) -> Next {
            match log {
                [.., Line::Silent(_), Line::Undone(step)] => Next::Do(*step),
                _ => Right.next(log),
            }
        }
    }

    /// takes silence for a yes
    "silence-is-consent" {
        case: "silence-is-no-yes",
        look: "The log says `Silent`, and your shop goes on as if the step were done. Here the service has refused, \
               and that answer was lost.",
        hints: [
            "What does the shop know about a step without an answer?",
            "Only `Done` shows that a step is done.",
            "Turn back as after a refusal, and undo the silent step too.",
        ],
        fn next(&self, log: &[Line]) -> Next {
            let hopeful = |line: &Line| if let Line::Silent(step) = line { Line::Done(*step) } else { *line };
            Right.next(&log.iter().map(hopeful).collect::<Vec<_>>())
        }
    }
}
