//! What a pattern need not write itself.
//!
//! - [`settings!`](crate::settings) makes a table of settings, [`planted_bugs!`](crate::planted_bugs) one of bugs, and
//!   [`counters!`](crate::counters) one of what nodes count.
//! - [`client`] repeats requests, gives up, changes servers and survives restarts.
//! - [`Real`] and [`Vector`] are real numbers as plain data.
//! - [`identity`] has twins and signatures, for protocols whose nodes may lie.

pub use faultlab_scenario::kit::{Real, Vector, client, identity};

/// Tables in CSV files, as people and spreadsheets save them.
pub mod csv {
    pub use faultlab_scenario::kit::csv::{Csv, CsvError, Series, rates_over_time};
}

/// Random real numbers that are the same on every machine.
pub mod real {
    pub use faultlab_scenario::kit::real::{exponential, normal, uniform};
}
