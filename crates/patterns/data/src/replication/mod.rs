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
//! | `persistence` | what a server saves, and so what it has after a restart |
//! | `client` | requests, redirections and timeouts |
//! | `received` | how a server recognises the second copy of a request |
//! | `properties` | what must hold for the logs, and while nothing goes wrong |
//! | `narrator` | who is the primary and which writes are lost, in plain words |

pub(crate) mod client;
pub(crate) mod log;
pub(crate) mod message;
pub(crate) mod narrator;
pub(crate) mod persistence;
pub(crate) mod properties;
pub(crate) mod received;
pub(crate) mod stream;

pub use persistence::{Persistence, SavePoint};

use crate::keyspace::{Answer, Op};
use faultlab_core::actor::{Durable, Protocol};
use faultlab_scenario::kit::client::Timer;
use log::{Contents, Log, LogWrite};
use message::{Call, Stream};
use persistence::FileWrite;
use received::Received;

/// How replication fits into the messages and the disks of a pattern.
pub(crate) trait Replicated: Protocol<Op = Op, Ret = Answer, Timer: From<Timer>> {
    /// What is replicated.
    type Contents: Contents;

    /// The timer at which a server looks whether it must save.
    const SAVE: Self::Timer;

    fn log(disk: &Self::Disk) -> &Log<Self::Contents>;

    /// The log as it was last saved, if the persistence is lossy.
    fn saved(disk: &Self::Disk) -> &Log<Self::Contents>;

    fn write_file(write: FileWrite) -> <Self::Disk as Durable>::Write;

    fn received(disk: &Self::Disk) -> &Received;

    fn write(write: LogWrite<Self::Contents>) -> <Self::Disk as Durable>::Write;

    /// The message that a server with this disk sends.
    fn stream(disk: &Self::Disk, stream: Stream<Self::Contents>) -> Self;

    fn call(call: Call) -> Self;
}

faultlab_scenario::counters! {
    /// Replicas that became primaries
    FAILOVERS = "failovers";
    /// Times a replica discarded its data for a full copy of the primary's
    FULL_SYNCS = "full_syncs";
    /// Requests that a server refused
    REFUSALS = "refusals";
}
