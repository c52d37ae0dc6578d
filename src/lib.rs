//! Faultlab is a flight simulator for distributed systems: it runs actors over a simulated network, disks and clocks,
//! breaks them on purpose, judges what happened and shows why. Everything is deterministic to the byte.
//!
//! # Test a protocol of your own
//!
//! An actor is a plain value with handlers. Here players pass on a token, and only one of them may have it:
//!
//! ```
//! use faultlab::prelude::*;
//!
//! #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! struct Token;
//! protocol!(Token);
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! struct Player { next: NodeId, holds: bool }
//!
//! impl Actor<Token> for Player {
//!     fn on_start(&mut self, ctx: &mut Context<Token>) {
//!         ctx.arm((), Span::from_millis(10));
//!     }
//!     fn on_message(&mut self, _: NodeId, _: Token, ctx: &mut Context<Token>) {
//!         self.holds = true;
//!         ctx.arm((), Span::from_millis(10));
//!     }
//!     fn on_timer(&mut self, _: (), ctx: &mut Context<Token>) {
//!         if std::mem::take(&mut self.holds) {
//!             ctx.send(self.next, Token);
//!         }
//!     }
//! }
//!
//! struct Ring;
//!
//! impl System for Ring {
//!     type Protocol = Token;
//!     const NAME: &'static str = "ring";
//!
//!     fn cluster(&self) -> Cluster<Token> {
//!         let mut cluster = Cluster::new();
//!         for (number, name) in ["a", "b", "c"].into_iter().enumerate() {
//!             cluster.server(name, Player { next: NodeId((number as u32 + 1) % 3), holds: number == 0 });
//!         }
//!         cluster
//!     }
//!
//!     fn monitors(&self) -> Vec<Box<dyn Monitor<Token>>> {
//!         vec![Box::new(always("one-holder", "At most one player has the token", |world: &World<Token>| {
//!             let holds = |id: &NodeId| world.is_up(*id) && world.actor::<Player>(*id).is_some_and(|player| player.holds);
//!             let holders = world.ids().filter(holds).count();
//!             if holders < 2 { Ok(()) } else { Err(format!("{holders} players have it")) }
//!         }))]
//!     }
//! }
//!
//! // With `check()` in place of `must_break` this would be a test that fails.
//! let broken = Test::system(Ring)
//!     .drive(|world: &mut World<Token>| {
//!         world.run_for(Span::from_millis(50));
//!         world.crash(NodeId(0));
//!         world.restart(NodeId(0));
//!     })
//!     .must_break("one-holder");
//! println!("{broken}");
//! ```
//!
//! A [`testing::Test`] runs under a thousand seeds. Without `drive` it draws crashes, partitions, and lost or duplicated messages by itself. It makes
//! the first failure as small as it can, and tells how it came about. Here a player starts again with the token that it has passed on.
//! This is a part of the report:
//!
//! ```text
//! How one-holder broke
//!   Property: At most one player has the token
//!   Seen:     2 players have it
//!   Event:    0.051129s  b      gets Token from a
//!
//!   What led to it
//!         time  a   b   c
//!     0.038414  ●<──┼───┤   Token
//!     0.048414  ●   │   │   a: timer ()
//!     0.050000  ╳   │   │   a: crashes
//!     0.050000  ●   │   │   a: starts again
//!     0.051129  ├──>★   │   Token
//! ```
//!
//! `faultlab new NAME` writes a crate to begin with. By hand, name the folder of a clone, or its repository with `git = ".."`:
//!
//! ```toml
//! [dev-dependencies]
//! faultlab = { path = "../faultlab", default-features = false }
//! ```
//!
//! # Features
//!
//! What a test of one's own needs has no feature: without the default ones the library is a small core that compiles in a
//! fraction of the time.
//!
//! - `cli` (default): the `faultlab` command, with charts; brings `patterns` and `page` along.
//! - `patterns`: the patterns that come with Faultlab, for tests of their settings.
//! - `basics`, `consensus`, `data`, `discovery`, `edge`, `operations`, `physics`, `security`, `services`, `transactions`: one group of them.
//! - `process`: programs in any language as nodes.
//! - `application`: tests of a crate's own binaries under faults, such as a service on tokio; `process` brings it along.
//! - `lab`: the lessons of the command.
//! - `ops`: what the command does, as functions, such as `ops::impact`.
//! - `page`: a page for each failure of a test.
//! - `proptest`: faults, operations and settings as strategies (`testing::proptest`).
//!
//! # Where things are
//!
//! - [`prelude`]: what an actor and its test need;
//! - [`actor`], [`engine`] and [`sim`]: the program of one node, time and random choices, and the simulator;
//! - [`check`]: properties and their monitors;
//! - [`testing`]: property tests in an ordinary `#[test]`;
//! - [`against`]: what such a test of one of Faultlab's patterns needs;
//! - `application`: such tests of a crate's own binaries;
//! - [`scenario`] and [`kit`]: patterns of your own, with settings and planted bugs;
//! - `patterns`: the list of all patterns, and Raft for your own state machine;
//! - `ops` and [`explore`]: one function for each operation of the command, and their results;
//! - `cli`: the command with patterns of your own.
//!
//! What this crate names is the interface. The crates behind it may change in any version, and so may the types of theirs that a
//! signature here mentions without a link.

#![cfg_attr(docsrs, feature(doc_cfg))]
#![deny(missing_docs)]

pub mod actor;
pub mod against;
#[cfg(feature = "application")]
pub mod application;
pub mod check;
#[cfg(feature = "cli")]
pub mod cli;
pub mod engine;
pub mod explore;
pub mod kit;
#[cfg(feature = "ops")]
pub mod ops;
#[cfg(any(
    feature = "basics",
    feature = "consensus",
    feature = "data",
    feature = "discovery",
    feature = "edge",
    feature = "operations",
    feature = "physics",
    feature = "security",
    feature = "services",
    feature = "transactions"
))]
pub mod patterns;
pub mod prelude;
pub mod scenario;
pub mod sim;
pub mod testing;

pub use faultlab_core::protocol;
pub use faultlab_scenario::{counters, planted_bugs, settings};
