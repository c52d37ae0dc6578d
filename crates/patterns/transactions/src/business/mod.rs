//! A simple business that every pattern of distributed transactions carries out.
//!
//! Several banks keep accounts, a warehouse keeps products and a till, a courier keeps places in its hours. People want
//! two things of them that none can do alone: *transfers* of money between accounts at different banks, and *orders*,
//! which take a piece from the warehouse, its price from an account, and a place from the courier, or nothing at all.
//! Because the business is always the same, what differs between two patterns is the pattern.
//!
//! | file | what it holds |
//! |---|---|
//! | [`deal`] | what is asked ([`Deal`]) and what that means for each party ([`Line`]s of its books) |
//! | [`lines`] | those lines as messages, log records and books keep them ([`Lines`]) |
//! | [`ledger`] | the books of one party ([`Ledger`]): what is free, what is held for a deal, what is promised to it |
//! | [`setting`] | how many banks, accounts, products and hours there are ([`Business`]) |
//! | [`traffic`] | which deals people want ([`Traffic`]): how many are local, how many meet on one hot account |
//! | [`audit`] | what must be true of all books together ([`Audit`]) |
//! | [`receipts`] | what clients asked for and were told, compared with the books ([`Receipts`]) |
//! | `narrator` | the tables of transactions and accounts that a player shows |
//! | `scans` | the property that servers repeat their calls at the right interval |
//! | `words` | the same deals as text: `transfer 30 a1 -> a2`, `order p1 by a3 in h2` |
//!
//! A [`Ledger`] is plain data that a participant keeps on its disk. It offers both ways in which patterns work: hold
//! now and decide later ([`reserve`](Ledger::reserve), then [`commit`](Ledger::commit) or
//! [`release`](Ledger::release), as two-phase commit and TCC do), or do it at once and perhaps undo it
//! ([`apply`](Ledger::apply) with [`Line::undo`], as a saga does). It does not check by itself: whether a deal is covered is asked
//! beforehand ([`refusal`](Ledger::refusal)), because that question belongs to the pattern, and leaving it out is a bug that
//! must be able to happen. So balances may fall below zero, and [`Audit`] sees it.

mod audit;
mod deal;
pub mod ledger;
mod lines;
pub(crate) mod narrator;
pub mod receipts;
mod scans;
mod setting;
pub(crate) mod testing;
mod traffic;
mod words;

pub use audit::{Audit, claims};
pub use deal::{Amount, Change, Deal, DealId, Item, Line, Part, Party};
pub use ledger::{Balance, Ledger, Refusal, Totals};
pub use lines::Lines;
pub use receipts::Receipts;
pub(crate) use scans::Scans;
pub use setting::Business;
pub(crate) use traffic::Deals;
pub use traffic::{DealMix, Traffic};

/// The abbreviations of patterns whose clients number their deals.
pub(crate) const NOTATION: &str = "`d4.1.7` is a deal: the seventh request of a client since its first start. The client is node 4, \
    counted from 0 with the servers first. `a2+30` adds 30 to account 2. `p1` is a product, and `h1` an hour of the courier.";
