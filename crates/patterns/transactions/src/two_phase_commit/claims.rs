//! The promises, as sentences. [`properties`](super::properties) watches them.

use crate::business::{self, receipts::TWICE};
use faultlab_check::{Kind, Property};

pub(super) const FINAL: Property = Property::always(
    "a-decision-never-changes",
    "No participant reverses a decision",
    "Other transactions may already have read the committed values or used the released ones.",
);
pub(super) const ATOMICITY: Property = Property::always(
    "atomicity",
    "No participant commits a transaction that another aborts",
    "This is atomicity: both halves of a transfer happen, or neither.",
);
pub(super) const SURVIVAL: Property = Property::always(
    "acknowledged-commits-survive",
    "A transaction that was reported as committed to its client is not aborted or lost at any participant",
    "The client acts on the answer, for example by shipping goods.",
);
pub(super) const EVERY_VOTE: Property = Property::always(
    "commit-needs-every-vote",
    "A transaction commits only if all its participants have voted yes",
    "A participant that was never asked, or voted no, may be unable to commit.",
);
pub(super) const BINDS: Property = Property::always(
    "a-yes-vote-binds",
    "A participant that has voted yes aborts only if the coordinator decided so (with two phases)",
    "The coordinator relies on every yes vote. With three phases, participants may decide by themselves.",
);
pub(super) const EXCLUDE: Property = Property::always(
    "locks-exclude",
    "Two transactions that are in doubt never hold the same item, unless both only read it",
    "One of them may abort, and the other would depend on its result.",
);
pub(super) const TOLD: Property = Property::always(
    "clients-are-told-the-outcome",
    "A transaction that was reported as aborted never takes effect",
    "A client that hears of an abort asks for the same transfer again, and would pay twice.",
);
pub(super) const LOOKS: Property = Property::always(
    "looks-add-up",
    "A transaction that reads accounts sees all of them as they were at one moment",
    "Transactions are isolated: no reader sees money that has left one bank and not reached the other.",
);
pub(super) const BLOCKED: Property = Property::at_end(
    "nobody-stays-blocked",
    "When the run ends, no running participant has held locks for longer than two `vote_timeout`, one `idle_timeout`, 15 `inquire` and the \
     delays of its messages, counted from when a fault last began or ended",
    "Two-phase commit does not guarantee this: participants in doubt wait as long as the coordinator is away.",
);
pub(super) const DONE: Property = Property::sometimes(
    "a-deal-is-done",
    "A deal is done",
    "A coordinator that aborts every transaction would satisfy all properties above.",
);

pub(super) fn all() -> Vec<Property> {
    let own = [FINAL, ATOMICITY, SURVIVAL, EVERY_VOTE, BINDS, EXCLUDE, LOOKS];
    own.into_iter().chain(business::claims(Kind::Always)).chain([TOLD, TWICE, BLOCKED, DONE]).collect()
}
