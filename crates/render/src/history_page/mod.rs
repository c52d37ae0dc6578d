//! A recorded history as one HTML file: who asked what when, and in which order it can have taken effect.
//!
//! The page works like the [run explorer](super::explorer) and shares its styles, colours and basic modules. Its own modules lie in
//! `page/`. The history is one block of data; how blocks are packed and kept apart from the page is told in `report/html/`.
//!
//! # The format of a block
//!
//! Version 1. Numbers and sections are those of the run explorer. Signed numbers are written as 2n or -2n-1.
//!
//! | section | holds |
//! |---|---|
//! | head | JSON: what is small, see `Head` |
//! | texts, their lengths | arguments, answers and states; each text once |
//! | process, function | places in the head's lists |
//! | key | 0: none; else 1 + a place in the head's list |
//! | argument, answer | the numbers of texts |
//! | outcome | 0: ok; 1: failed; 2: unknown; 3: the history ended first |
//! | invoked | the place among all events, less that of the operation before |
//! | completed | 0: never; else how many events later |
//! | line, last line | the line of the invocation, less that of the operation before; the line of the completion, less that of the invocation; both signed |
//! | time, duration | nanoseconds since the first event, less those of the operation before; nanoseconds from invocation to completion; both signed |
//! | steps | for each legal order of the head: the operations, each less the one before, signed |
//! | states | for each of those steps 0: nothing changed, or the change has no text; else 1 + the number of a text |

mod block;
mod page;
#[cfg(test)]
mod tests;

pub use page::{MOST_OPERATIONS, Shown, page};
