//! A transfer at one bank: the payer's commit, or the way of an event to a receiver.

use crate::business::narrator::{Booking, Stage};
use faultlab_core::engine::NodeId;
use faultlab_core::text;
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
            Self::Untouched => (text!("{node}: nothing booked"), Ink::Quiet),
            Self::Committing => (text!("{node}: committing"), Ink::Pending),
            Self::Debited => (text!("{node}: debited"), Ink::Done),
            Self::Refused => (text!("{node}: refused"), Ink::Plain),
            Self::Undone => (text!("{node}: commit undone"), Ink::Plain),
            Self::Unpaid => (text!("{node}: not debited"), Ink::Wrong),
            Self::InOutbox => (text!("event for {node}: in the outbox"), Ink::Pending),
            Self::Unsent => (text!("event for {node}: only in memory"), Ink::Pending),
            Self::Unstored => (text!("event for {node}: sent, no copy kept"), Ink::Pending),
            Self::Erased => (text!("event for {node}: on no disk since the crash"), Ink::Pending),
            Self::AtBroker => (text!("event for {node}: at the broker"), Ink::Pending),
            Self::Credited => (text!("{node}: credited"), Ink::Done),
            Self::CreditedAgain => (text!("{node}: credited more than once"), Ink::Wrong),
            Self::Lost => (text!("event for {node}: lost"), Ink::Wrong),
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
