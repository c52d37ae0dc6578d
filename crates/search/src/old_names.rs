//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

use crate::explore::tally::Tally;

pub use crate::testing::TestFailure as Trouble;

#[doc(hidden)]
impl Tally {
    pub fn never_struck(&self) -> impl Iterator<Item = &'static str> {
        self.never_injected()
    }
}
