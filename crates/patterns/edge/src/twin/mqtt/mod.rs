//! MQTT in two layers. A connection keeps order and repeats lost packets until it breaks. A session outlives its connections.

mod client;
mod connection;
mod session;

pub(super) use client::{Client, Event};
pub(super) use connection::Connection;
pub(super) use session::Session;
pub use session::{Change, Store};

use super::message::{DeviceId, Reading, ReadingId, Request, Response};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Packet {
    /// A reading, with the configured quality of service.
    Publish(Reading),
    /// QoS 1: the receiver has it.
    Puback(ReadingId),
    /// QoS 2: the receiver has it, and ignores it if it comes again.
    Pubrec(ReadingId),
    /// QoS 2: the sender will not send it again.
    Pubrel(ReadingId),
    /// QoS 2: the receiver has forgotten its identifier.
    Pubcomp(ReadingId),
    /// A publication of QoS 0 for the shadow service.
    Request(DeviceId, Request),
    /// A publication of QoS 0 for the gateway.
    Response(DeviceId, Response),
}
