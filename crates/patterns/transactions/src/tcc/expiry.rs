//! What `expiry` promises: a participant asks about a reservation when it has expired, and not before.
//!
//! The manager repeats its calls anyway, so all transactions end even if participants never ask. These rules therefore try the scans
//! themselves, on copies of the participants.

use super::config::{Config, OnExpiry};
use super::message::{Msg, Timer};
use crate::business::DealId;
use faultlab_check::{Fork, Lookahead, Property, Ruling};
use faultlab_core::engine::{LocalTime, NodeId, Span};

const ON_TIME: Property = Property::always(
    "reservations-expire-on-time",
    "A participant keeps scanning, and asks the manager about exactly those reservations that are older than `expiry`",
    "If it asks late, money stays reserved until the manager's next call. If it asks early, it loads the manager for nothing.",
);

pub(super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let expiry = config.expiry.filter(|_| config.on_expiry == OnExpiry::Ask);
    Lookahead::new(vec![ON_TIME], move |fork: Fork<Msg>, node| {
        let Some(expiry) = expiry else { return Ok(()) };
        let books = &fork.world().node(node).disk().books;
        // A participant knows the age of a reservation only while it keeps the row of its try.
        let mut dated = books.ledger.holds().filter_map(|(deal, _)| Some((deal, books.barrier.since(deal)?)));
        // A clock that was set back stands at 0 for a while, and dates nothing then.
        let Some((deal, made)) = dated.find(|(_, made)| *made > LocalTime::default()) else { return Ok(()) };
        let left = (made + expiry).since(fork.world().local_clock(node));
        scans(fork, node, deal, left)
    })
}

/// A participant scans now, and when the time that is `left` of this reservation is over.
fn scans(mut fork: Fork<Msg>, node: NodeId, deal: DealId, left: Span) -> Ruling {
    let question = Msg::Overdue { deal };
    let is_early = !left.is_zero() && fork.clone().fire(node, Timer::Scan).messages().any(|sent| *sent == question);
    fork.demand(!is_early, &ON_TIME, node, "ask about a reservation before it has expired")?;
    fork.wait(left);
    let output = fork.fire(node, Timer::Scan);
    let asks = output.messages().any(|sent| *sent == question);
    fork.demand(asks, &ON_TIME, node, "not ask about a reservation that has expired")?;
    fork.demand(output.armed(Timer::Scan).is_some(), &ON_TIME, node, "stop scanning")
}
