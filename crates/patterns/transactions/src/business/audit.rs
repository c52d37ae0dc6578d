//! What must be true of all books together.
//!
//! Three sentences, whatever the pattern. What differs is when they hold: after every event where the pattern isolates
//! deals from each other, at rest where it does not; [`claims`] takes the moment as its argument.
//!
//! While a deal is being carried out some books have it and others do not yet. A pattern that decides before it carries out
//! tells the audit what is decided and still to come ([`Audit::pending`]), and the sums hold at every event. For a pattern that
//! does not, they hold when nothing is under way.

use super::deal::Party;
use super::ledger::{Ledger, Totals};
use super::setting::Business;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::text;

/// No money appears or vanishes.
pub const MONEY: &str = "money-is-conserved";
/// No account, product or hour falls below zero.
pub const COVERED: &str = "nothing-is-overdrawn";
/// Pieces that left, places that were booked and takings agree.
pub const ORDERS: &str = "orders-add-up";

/// The claims that an [`Audit`] speaks about, for a pattern that promises them at these moments.
pub fn claims(kind: Kind) -> Vec<Property> {
    vec![
        Property {
            name: MONEY,
            claim: "Every account shows what its deals leave, and the sum of all accounts, including decided transfers that are not yet booked, never changes",
            why: "A lost half of a transfer destroys money. A half that is booked twice creates it.",
            kind,
        },
        Property {
            name: COVERED,
            claim: "No account is overdrawn, no product oversold, no hour of the courier overbooked",
            why: "Two transactions may pass the same check. So the amount must stay reserved from the check to the end.",
            kind,
        },
        Property {
            name: ORDERS,
            claim: "The number of items that left the warehouse equals the number paid for and the number of deliveries booked",
            why: "An order is completed as a whole or not at all: no customer pays for items that are not delivered.",
            kind,
        },
    ]
}

/// Adds up the books of all parties.
#[derive(Clone, Debug, Hash)]
pub struct Audit {
    opening: Totals,
    price: i64,
    /// What each party's books showed when they were last looked at; `None` before they were opened.
    parties: Vec<Option<Totals>>,
    unopened: usize,
    /// What all of them show, and what is decided and not in the books yet.
    sum: Totals,
}

impl Audit {
    /// An audit of this business, whose books are not opened yet.
    pub fn new(business: &Business) -> Self {
        let parties = business.parties() as usize;
        Self {
            opening: business.total(),
            price: business.price.into(),
            parties: vec![None; parties],
            unopened: parties,
            sum: Totals::default(),
        }
    }

    /// Looks at a party's books, and says whether they show less than nothing somewhere.
    pub fn look(&mut self, party: Party, name: &str, ledger: &Ledger, findings: &mut Findings) {
        let now = ledger.totals();
        match self.parties[party.index()].replace(now) {
            Some(before) => self.sum -= before,
            None => self.unopened -= 1,
        }
        self.sum += now;
        if let Some((item, balance)) = ledger.overdrawn() {
            findings.broken(COVERED, text!("{name} has {} of {item} left", balance.free));
        }
    }

    /// These changes are decided and not in the books yet; negative ones are now.
    pub fn pending(&mut self, change: impl FnOnce(&mut Totals)) {
        change(&mut self.sum);
    }

    /// Says at the end of a run which sums had nothing to judge.
    pub(crate) fn end(&self, findings: &mut Findings) {
        if self.unopened > 0 {
            for property in [MONEY, ORDERS] {
                findings.untested(property, "a participant never opened its books, so they could not be added up");
            }
        } else if self.sum.pieces == self.opening.pieces {
            findings.untested(ORDERS, "nothing was sold");
        }
    }

    /// Says whether the sums are right, once all books are open. Costs nothing worth mentioning.
    pub fn judge(&self, findings: &mut Findings) {
        if self.unopened > 0 {
            return;
        }
        let now = &self.sum;
        if now.money != self.opening.money {
            let was = self.opening.money;
            let held: i64 = self.parties.iter().flatten().map(|totals| totals.money).sum();
            let text = match now.money - held {
                0 => text!("the accounts hold {held} in total; the initial total was {was}"),
                owed => text!(
                    "the accounts hold {held} in total, and decided transfers have yet to add {owed}; the initial total was {was}"
                ),
            };
            findings.broken(MONEY, text);
        }
        let (sold, booked) = (self.opening.pieces - now.pieces, self.opening.places - now.places);
        if sold != booked || now.till != sold * self.price {
            let text = text!(
                "{sold} pieces were sold and {booked} places booked, and the till holds {} at {} a piece",
                now.till,
                self.price
            );
            findings.broken(ORDERS, text);
        }
    }
}
