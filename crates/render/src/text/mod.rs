//! Text for a terminal: in the reader's language, and in lines that fit.

mod dictionary;

pub(crate) use dictionary::Entry;
pub use dictionary::{Dictionary, Locale};
pub use faultlab_report::lines::broken;
