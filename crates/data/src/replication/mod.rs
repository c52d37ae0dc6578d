//! Replication from a primary to its replicas, as Redis and MySQL do it, and the clients of such a store.
//!
//! The primary applies a write, sends it to its replicas, and answers when a set number of them have it. That number may be zero. A
//! replica whose log is not the beginning of the primary's log gets a full copy, and discards what it had. This is where acknowledged
//! writes are lost. The pattern that uses this component decides which server is the primary.
//!
//! | file | what it contains |
//! |---|---|
//! | `log` | terms, positions, and the data with its latest changes |
//! | `message` | what primaries, replicas and clients send |
//! | `stream` | both ends of the replication |
//! | `client` | requests, redirections and timeouts |
//! | `received` | how a server recognises the second copy of a request |
//! | `properties` | what must hold for the logs, and while nothing goes wrong |

pub(crate) mod client;
pub(crate) mod log;
pub(crate) mod message;
pub(crate) mod properties;
pub(crate) mod received;
pub(crate) mod stream;

use crate::keyspace::{Answer, Op};
use faultlab_core::actor::{Durable, Protocol};
use faultlab_kit::client::Timer;
use log::{Contents, Log, LogWrite};
use message::{Call, Stream};
use received::Received;

/// How replication fits into the messages and the disks of a pattern.
pub(crate) trait Replicated: Protocol<Op = Op, Ret = Answer, Timer: From<Timer>> {
    /// What is replicated.
    type Contents: Contents;

    fn log(disk: &Self::Disk) -> &Log<Self::Contents>;

    fn received(disk: &Self::Disk) -> &Received;

    fn write(write: LogWrite<Self::Contents>) -> <Self::Disk as Durable>::Write;

    /// The message that a server with this disk sends.
    fn stream(disk: &Self::Disk, stream: Stream<Self::Contents>) -> Self;

    fn call(call: Call) -> Self;
}

faultlab_kit::counters! {
    /// Replicas that became primaries
    FAILOVERS = "failovers";
    /// Times a replica discarded its data for a full copy of the primary's
    FULL_SYNCS = "full_syncs";
    /// Requests that a server refused
    REFUSALS = "refusals";
}
