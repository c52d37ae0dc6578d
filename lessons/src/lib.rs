//! The lab: lessons in which one part of a pattern is missing, and the judge of what is written there.
//!
//! | module | its job |
//! |---|---|
//! | `course/` | one folder for each lesson; `README.md` tells how to write one |
//! | [`worlds`] | what a world is built with, and the worlds that several lessons share |
//! | `macros`, [`part`], [`cases`], [`generated`] | what a lesson is written with |
//! | [`syllabus`], [`folder`], [`graph`] | what its files say, and how lessons depend on each other |
//! | [`job`], [`hunt`], [`checks`], [`grade`], `page` | checks and runs of one version of a part |
//! | [`bridge`], [`language`] | answers in other languages than Rust |
//! | [`lab`], [`answer`], [`exercises`], [`progress`], `migrate` | the command, and the reader's files |
//!
//! Only the last row needs processes or a file system, so the rest also runs in a browser.

#[macro_use]
mod macros;

pub mod answer;
pub mod bridge;
pub mod cases;
pub mod checks;
#[path = "../course/mod.rs"]
mod course;
pub mod exercises;
mod focus;
pub mod folder;
pub mod generated;
pub mod grade;
pub mod graph;
pub mod hunt;
pub mod job;
pub mod lab;
pub mod language;
mod lesson;
mod migrate;
mod orders;
mod page;
pub mod part;
pub mod picture;
pub mod prelude;
pub mod progress;
pub mod region;
pub mod syllabus;
pub mod worlds;

// Answers and their reference are the same text, so both say `use faultlab_lessons::..`.
extern crate self as faultlab_lessons;

pub use course::*;
pub use lesson::Lesson;
pub use worlds::raft;

// The reader's program knows this crate as `faultlab` too, since answers may name `faultlab::engine::Span`.
pub use faultlab_core::{actor, engine, sim};
