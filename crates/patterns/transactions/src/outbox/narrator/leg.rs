//! A transfer at one bank: the payer's commit, or the way of an event to a receiver.

use crate::business::narrator::{Booking, Stage};
use faultlab_core::engine::NodeId;
use faultlab_scenario::drawing::{Cell, Ink};

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Leg {
    #[default]
    Untouched,
    /// The payer's commit is not on the disk yet.
    Committing,
    Debited,
    Refused,
    /// A crash has undone the payer's commit.
    Undone,
    /// The payer has not committed, but a receiver is credited.
    Unpaid,
    InOutbox,
    /// The event is only in the memory of the payer's bank.
    Unsent,
    /// The event is on no disk, but may be in the network.
    Unstored,
    /// A crash has destroyed the only stored copy of the event, but another may be in the network.
    Erased,
    AtBroker,
    Credited,
    CreditedAgain,
    Lost,
}

impl Stage for Leg {
    fn cell(self, node: NodeId, _: usize) -> Cell {
        let (text, ink) = match self {
            Self::Untouched => (format!("{node}: nothing booked"), Ink::Quiet),
            Self::Committing => (format!("{node}: committing"), Ink::Pending),
            Self::Debited => (format!("{node}: debited"), Ink::Done),
            Self::Refused => (format!("{node}: refused"), Ink::Plain),
            Self::Undone => (format!("{node}: commit undone"), Ink::Plain),
            Self::Unpaid => (format!("{node}: not debited"), Ink::Wrong),
            Self::InOutbox => (format!("event for {node}: in the outbox"), Ink::Pending),
            Self::Unsent => (format!("event for {node}: only in memory"), Ink::Pending),
            Self::Unstored => (format!("event for {node}: sent, no copy kept"), Ink::Pending),
            Self::Erased => (format!("event for {node}: on no disk since the crash"), Ink::Pending),
            Self::AtBroker => (format!("event for {node}: at the broker"), Ink::Pending),
            Self::Credited => (format!("{node}: credited"), Ink::Done),
            Self::CreditedAgain => (format!("{node}: credited more than once"), Ink::Wrong),
            Self::Lost => (format!("event for {node}: lost"), Ink::Wrong),
        };
        Cell::new(text, ink)
    }

    fn booking(self) -> Booking {
        match self {
            Self::Debited | Self::Credited | Self::CreditedAgain => Booking::Booked,
            Self::Unpaid | Self::Lost => Booking::Lost,
            _ => Booking::NotBooked,
        }
    }

    fn may_be_lost(self) -> bool {
        self == Self::Erased
    }
}
