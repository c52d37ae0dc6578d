//! A key-value service that uses the consensus.
//!
//! | file | what it contains |
//! |---|---|
//! | [`server`] | the protocol of the service, and the server, which embeds a core |
//! | [`client`] | the client: finds the leader, repeats requests, gives up in the end |
//! | [`admin`] | the operator: changes the members and hands over the leadership, by a timetable |
//! | [`store`] | the state machine: keys with values |
//! | [`config`], `profile` | `[config]`: the settings of the cluster and its clients, and the defaults of two real systems |
//! | `parse`, `notation` | operations and messages as text |

pub mod admin;
pub mod client;
pub(super) mod config;
mod notation;
mod parse;
pub(super) mod profile;
pub mod server;
pub(super) mod store;
