//! The way of a few orders, and what shop and club do with an event.

use super::*;
use Partner::{Agrees, IsSilent, Refuses, RefusesSilently};
use std::fmt;

/// What a service does when it is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Partner {
    Agrees,
    Refuses,
    /// It does its step, and its answers are lost, but for the one after the shop has noted that it is silent.
    IsSilent,
    /// It refuses, and its answers are lost in the same way.
    RefusesSilently,
}

/// More steps than any order needs.
const ENOUGH: usize = 12;

/// The way of an order.
pub(super) struct Way {
    did: String,
    /// Whether the services ended as they should, and no step was ever in force whose earlier steps were undone.
    pub(super) right: bool,
    /// Whether a step was asked for after one was undone.
    pub(super) turned_twice: bool,
}

impl fmt::Debug for Way {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.did)
    }
}

/// Follows an order from the first step to its end.
pub(super) fn follow(part: &dyn Shopkeeper, services: [Partner; 3]) -> Way {
    let (mut log, mut did, mut in_force, mut right) = (Vec::new(), Vec::new(), [false; 3], true);
    let mut turned_twice = false;
    for _ in 0..ENOUGH {
        let next = part.next(&log);
        did.push(format!("{next:?}"));
        match next {
            Next::Do(step) => {
                let service = services[step as usize];
                turned_twice |= log.iter().any(|line| matches!(line, Line::Undone(_)));
                // A service that was told to undo its step refuses it from then on.
                let is_willing = matches!(service, Partner::Agrees | Partner::IsSilent);
                let agrees = is_willing && !log.contains(&Line::Undone(step));
                in_force[step as usize] = agrees;
                let is_lost = matches!(service, Partner::IsSilent | Partner::RefusesSilently);
                let answer = if agrees { Line::Done(step) } else { Line::Refused(step) };
                let silent = Line::Silent(step);
                log.push(if is_lost && !log.contains(&silent) { silent } else { answer });
            }
            Next::Undo(step) => {
                in_force[step as usize] = false;
                log.push(Line::Undone(step));
            }
            Next::End(end) => {
                right &= in_force == [end == End::Delivered; 3];
                right &= end == End::Delivered || services != [Partner::Agrees; 3];
                return Way { did: did.join(", "), right, turned_twice };
            }
        }
        right &= in_force.is_sorted_by(|earlier, later| earlier >= later);
    }
    did.push("and so on".into());
    Way { did: did.join(", "), right: false, turned_twice }
}

/// The case, what the services do in words, and the same for [`follow`].
const ORDERS: &[(&str, &str, [Partner; 3])] = &[
    ("the-way-forward", "All services agree", [Agrees; 3]),
    ("nothing-to-undo", "The bank refuses", [Refuses, Agrees, Agrees]),
    ("the-way-back", "The bank agrees, and the warehouse refuses", [Agrees, Refuses, Agrees]),
    ("the-last-first", "Bank and warehouse agree, and the courier refuses", [Agrees, Agrees, Refuses]),
    ("silence", "The bank takes the money, and its answer is lost", [IsSilent, Agrees, Agrees]),
    ("silence", "The bank agrees. The warehouse packs, and its answer is lost", [Agrees, IsSilent, Agrees]),
    ("silence", "All do their steps, and the courier's answer is lost", [Agrees, Agrees, IsSilent]),
    ("silence", "The bank takes the money, and its answer is lost. The warehouse refuses", [IsSilent, Refuses, Agrees]),
    ("silence-is-no-yes", "The bank refuses, and its answer is lost", [RefusesSilently, Agrees, Agrees]),
    ("silence-is-no-yes", "The courier refuses, and its answer is lost", [Agrees, Agrees, RefusesSilently]),
];

pub(super) const DOES: &str = "what the shop does for the order";

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Shopkeeper, cases: &mut Cases<'_>) {
    for (_, given, services) in ORDERS {
        let right = follow(&reference::Answer, *services).did;
        cases.accept("turns-once", *given, DOES, right, || follow(part, *services), |way| !way.turned_twice);
    }
    for (case, given, services) in ORDERS {
        let right = follow(&reference::Answer, *services).did;
        cases.accept(case, *given, DOES, right, || follow(part, *services), |way| way.right);
    }

    let given = "A new order arrives";
    let accepts = |what: &Vec<Shop>| match what.split_first() {
        // Who publishes at once too is only faster.
        Some((first, rest)) => *first == Shop::AcceptWithEvent && rest.iter().all(|what| *what == Shop::Publish),
        None => false,
    };
    let right = text!("{:?}", [Shop::AcceptWithEvent]);
    cases.accept("order-and-event", given, "what the shop does", right, || part.on_order(), accepts);

    let given = "An event is in the outbox, and the club has not confirmed it";
    let right = text!("{:?}", [Relay::Publish]);
    let publishes = |what: &Vec<Relay>| what.contains(&Relay::Publish) && !what.contains(&Relay::Remove);
    cases.accept("publishes", given, "what the relay does", right, || part.relay(false), publishes);
    let given = "The club has confirmed an event";
    let right = text!("{:?}", [Relay::Remove]);
    cases.accept(
        "removes",
        given,
        "what the relay does",
        right,
        || part.relay(true),
        |what| what.contains(&Relay::Remove),
    );

    let (new, known) = ("The club receives an event for the first time", "The club receives an event that it knows");
    let does = "what the club does";
    cases.equal("credits-first", new, does, vec![Club::Credit, Club::Confirm], || part.on_event(false));
    cases.equal("confirms-again", known, does, vec![Club::Confirm], || part.on_event(true));
}
