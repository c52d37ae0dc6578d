//! An editor, and three boards in town that show headlines.
//!
//! The editor sends each headline to all boards. Messages get lost, come twice and overtake each other, and boards crash. Each of the five
//! functions of the lesson's part, [`WarmUp`], meets one of these faults, in a run of a few events.

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

pub use std::collections::BTreeSet;

use crate::prelude::*;
use cases::cases;

exercise! {
    /// Headlines are numbered 1, 2, 3, .. in the order in which they were written.
    pub type Headline = u64;

    /// What a board does with a new headline.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Act {
        /// Write the headline to disk.
        Write,
        /// Tell the editor that the board has it. If this comes after `Write`, it waits until the headline is on disk.
        Confirm,
    }

    /// Five exercises, one line each.
    pub trait WarmUp: Sync {
        /// 1. The editor has sent a headline, and a board has not confirmed it for 20 ms. What does the editor send to this board now?
        fn on_silence(&self, headline: Headline) -> Option<Headline>;

        /// 2. A headline arrives at a board that has posted these before. Is it a new one?
        fn is_new(&self, posted: &BTreeSet<Headline>, headline: Headline) -> bool;

        /// 3. A board shows one headline at a time, now `shown` (0 if none). It gets a new one. Does it show the new one instead?
        fn replaces(&self, shown: Headline, headline: Headline) -> bool;

        /// 4. What does a board do with a new headline, and in which order?
        fn on_new(&self) -> [Act; 2];

        /// 5. So many boards have confirmed a headline. A headline is published when more than half of all boards have it. Is it?
        fn is_published(&self, confirmed: usize, boards: usize) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("warm-up", &Simulated::<world::Town>::PATTERN, &PART);
