//! What the command does, as functions that return typed results.
//!
//! ```
//! use faultlab::ops::{self, Control, Limits, Source};
//!
//! let source = Source::new("raft.toml", "title = 'Raft'\npattern = 'raft'\nduration = '2s'");
//! let loaded = ops::load(faultlab::patterns::ALL, source, &Limits::default())?;
//! let mut options = ops::sweep::Options::default();
//! options.seeds = 0..5;
//! let swept = ops::sweep(&loaded, &options, &mut Control::default())?;
//! assert!(swept.first_failure().is_none());
//! # Ok::<(), ops::Error>(())
//! ```
//!
//! Each operation takes its `Options`, and a [`Control`] with the [`Limits`], a callback for the [`Progress`] and a [`Cancellation`]
//! token. None prints, writes a file or looks at a clock. Results do not depend on the number of threads.

#[cfg(feature = "cli")]
pub use faultlab_ops::import::import;
pub use faultlab_ops::{Cancellation, Control, Error, Limits, Loaded, Progress, Result, Source, load};
pub use faultlab_ops::{capacity::capacity, check::check, impact::impact, judge::judge};
pub use faultlab_ops::{run::run, shrink::shrink, sweep::sweep};

/// Up to which rate does the objective hold?
pub mod capacity {
    pub use faultlab_ops::capacity::{
        Answer, Capacity, Edge, Options, Overload, Relief, Search, Setting, Side, Trial, Unit,
    };
}

/// Does any order of events break a property?
pub mod check {
    pub use faultlab_ops::check::Options;
}

/// Which single failure of an architecture costs most?
pub mod impact {
    pub use faultlab_ops::impact::{
        Comparison, Cure, Difference, Fault, Harm, Loss, Options, Part, Ranking, Row, Scope, Target, Tried, compare,
    };
}

/// Which scenario do these traces or manifests describe?
#[cfg(feature = "cli")]
pub mod import {
    pub use faultlab_import::{Imported, Kind};
    pub use faultlab_ops::import::{File, Import, Options};
}

/// Is this history linearizable, or serializable?
pub mod judge {
    pub use faultlab_history::judgement::{Assessment, Judged};
    pub use faultlab_ops::judge::{Input, Options, Ruling};
}

/// What happens in one run of a scenario?
pub mod run {
    pub use faultlab_ops::run::Options;
}

/// What is the smallest scenario that still fails?
pub mod shrink {
    pub use faultlab_ops::shrink::Options;
    pub use faultlab_search::explore::shrink::{Progress, ShrinkError, Size};
}

/// What breaks under many seeds?
pub mod sweep {
    pub use faultlab_ops::sweep::{Options, Swept};
    pub use faultlab_search::explore::tally::Summary;
}
