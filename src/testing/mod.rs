//! Property tests in an ordinary `#[test]`: of a pattern, or of actors of one's own.
//!
//! ```
//! use faultlab::against::echo::Echo;
//! use faultlab::testing::Test;
//!
//! // In a test: #[test] fn every_request_takes_effect_once() {
//! Test::of(&Echo).scenario("duration = '2s'").seeds(20).check();
//! // }
//! ```
//!
//! A [`Test`] draws a plan from each seed, as `faultlab sweep` does, and runs it. When a property breaks, the plan is
//! [shrunk](crate::explore::shrink) until nothing can be taken away, written as a scenario file, and told: the property,
//! what was seen, what led to it. The file stays. Every later run of the test plays the files of its own first, so what was
//! broken once is looked at first from then on, as with proptest's regressions; when it is mended, the file is a test that
//! costs a millisecond.
//!
//! **Properties of one's own** are functions of the world: [`Test::always`] and [`Test::sometimes`]. For the patterns that come with
//! Faultlab, the module `faultlab::against` has what such a function needs.
//!
//! **Actors of one's own** need a [`Pattern`](faultlab_scenario::Pattern): what its nodes are, what they are asked, what must
//! hold. `faultlab new NAME` writes a crate that has one. A [`System`](crate::scenario::System) is the same as a value, with settings in its fields. What most tests share is here: a client that asks a server
//! ([`service`]), and the questions and the judge of a store ([`store`]). The examples `primary_backup`, `lock_service`,
//! `job_queue` and `token_bucket` are whole tests, and `wrapped_crate` tests a crate that exists.
//!
//! **The test itself can be wrong.** [`Test::must_break`] demands that a version which is known to be bad is caught, by the
//! property that should catch it.
//!
//! **Every order** of a few events, instead of many seeds, is what [`Test::exhaustive`] tries.
//!
//! **One situation, message by message**, is a [conversation](conversations): a script and the recorded answers of the nodes.
//!
//! **With proptest**, and the feature of that name, faults, settings and operations are strategies like any other: see the module
//! `testing::proptest`.
//!
//! **A whole program**, such as a service on tokio, is tested unchanged by the module `faultlab::application`.
//!
//! **To depend on it** takes no feature: `faultlab = { path = "../faultlab", default-features = false }` among the
//! `[dev-dependencies]`, with the path of your clone, and `features = ["patterns"]` for tests of the patterns that come with Faultlab.
//!
//! **To inject a fault at a chosen moment**, a test [drives](Test::drive) the world itself: it runs until it sees what it waits for, and then crashes
//! a node, holds a message or asks a client.
//!
//! **To look at a failure** in the run explorer, run the test with the feature `page`: it writes the page and prints where. Without the feature it
//! prints the command.
//!
//! **At night** more seeds can be had without touching the code: `FAULTLAB_SEEDS=100000 cargo test`, and others with
//! `FAULTLAB_FROM=1000000`. Seeds are the same on every machine, and what is found does not depend on the number of threads.
//!
//! **What counts.** All *always* and *at end* properties, for every seed. A *sometimes* property must have happened under one seed
//! at least, or the test has looked at nothing. A run that could not be judged to its end fails the test as well: not knowing
//! is not passing. Bounds in `[expect]` count as in `faultlab sweep`, and runs that prove too little for its pass fail a test.

// The strategies lie here so that their feature changes no other crate, which `cargo test` would then compile a second time.
#[cfg(feature = "proptest")]
pub mod proptest;

pub use faultlab_search::testing::{Always, Broken, Exhaustive, Foreign, Found, Passed, Test, TestFailure};
pub use faultlab_search::testing::{always, conversations, ensure, invariant, service, store};
