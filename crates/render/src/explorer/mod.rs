//! The run explorer: one HTML file that shows a run, without a server and without a network.
//!
//! # What is in the file
//!
//! The page (`page/`: plain JavaScript modules, styles, texts) is the same for every run and is compiled into the
//! command; `page.rs` joins its modules into one script, so that no build tool is needed. The run is one block of data per
//! run, made by `block.rs`: compressed by zlib, written in base64 letters, and unpacked by the browser's own
//! `DecompressionStream`. Base64 has no letter that means anything to HTML, so no text of a scenario can become part of the
//! page; the title, the one text that stands outside of the block, is escaped. A content security policy forbids every
//! request, and every script but ours.
//!
//! `run/` reads and derives, `view/` holds what is shown, `draw/` and `panel/` draw it, `app/` handles input, and `text/strings.js` has all
//! texts. `graph/` is the view of a call graph, which has its own data, drawing and texts. `cluster/` plays the run, and other pages embed it.
//! `text/gettext.js` translates the texts on the site's Chinese pages. A report has no catalogue, and stays English.
//! The states of nodes are recorded by a second run beside the first. `cargo xtask explorer` tests the page in node and in Chromium.
//!
//! # The format of a block
//!
//! Version 2. Everything is little-endian base 128 ("varint": seven bits a byte, the lowest first, the high bit set on all
//! bytes but the last). A block is a sequence of *sections*, each its length in bytes and then the bytes:
//!
//! | section | holds |
//! |---|---|
//! | head | JSON: what is small, see `Head` |
//! | texts | the texts of records, one after the other, in UTF-8 |
//! | text lengths | how long each is, in units of UTF-16, which is how JavaScript counts |
//! | id, time | each record's number and nanoseconds, less those of the record before |
//! | cause | 0: none; 1: one that was left out; else 1 + how many records ago it is |
//! | node | 0: the world; else 1 + the node's number |
//! | what | the kind of record, the numbers of `Kind` |
//! | peer | sender or receiver, as `node` |
//! | name | 0: none; else 1 + a place in the head's `names` (kinds of messages, timers, roles, counters, properties) |
//! | text | 0: none; 1: that of the cause; 2: the first text not yet used; else 3 + a text's number |
//! | n, m | two numbers whose meaning depends on the kind |
//! | states' head | JSON: of which time states are known, and the labels of their lines, see `StatesHead` |
//! | state texts, their lengths | the same for values of states |
//! | moment record | the row of the last record of an event after which a node had changed, or of the next record in the page, less that of the moment before |
//! | moment node, moment changes | which node, and how many changes |
//! | change label | a place in the `labels` of the states' head |
//! | change value | 0: the line is gone; for texts 1: the first value not yet used, else 2 + a text's number; for numbers 1 + the number, timers counted from the moment's time |
//!
//! A reader needs one pass over each section. Columns of one kind of number compress to a fifth of what rows would take.
//!
//! # What is left out, and how that is said
//!
//! A browser opens some hundred thousand records gladly and ten million never. [`Extent`] chooses: all records, or beside
//! those that shape the picture (starts, crashes, roles, faults, violations and, if there are few enough, operations) only those of a window of time;
//! all states, or only those of a window. The window is what the caller asks for (`run --window 10s..12s`), or else what
//! led to the first violation, or else the end of the run. The head says what was left out, and the page shows it.

mod block;
mod chinese;
mod extent;
mod gauges;
mod graph;
mod page;
mod rows;
#[cfg(test)]
mod tests;

pub use block::encode as block;
pub use chinese::in_chinese;
pub use extent::Extent;
pub use graph::graph_data;
pub use page::{Shown, compare, page};
