//! Many runs of one scenario.

/// The shares of the classes of plans in a sweep.
pub mod mix {
    pub use faultlab_search::explore::mix::Mix;
}

/// What became of one seed.
pub mod outcome {
    pub use faultlab_search::explore::outcome::Outcome;
}

/// The smallest scenario that still fails.
pub mod shrink {
    pub use faultlab_search::explore::shrink::Shrunk;
}

/// What became of all seeds.
pub mod tally {
    pub use faultlab_search::explore::tally::{Example, Tally, Verdicts};
}
