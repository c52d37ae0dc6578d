//! What a run can say besides a violation, and what that does to its verdict.
//!
//! There are no warnings, because a script that reads only the exit code would miss them. A monitor chooses by type:
//!
//! | it has found | it calls | a run is | a sweep is |
//! |---|---|---|---|
//! | that a property is false | [`violated`](super::Findings::violated) | failed | failed |
//! | that it cannot decide a property | [`unknown`](super::Findings::unknown) | unknown | unknown |
//! | a [`Doubt`] about the whole run | [`doubt`](super::Findings::doubt) | unknown | see [`Doubt`] |
//! | that a property had nothing to judge | [`untested`](super::Findings::untested) | as it is, and does not claim the property | the same |
//! | something that cannot change what the verdict means | [`remark`](super::Findings::remark) | as it is | as it is |

use super::Property;

/// A reason why a run proves less than a pass would claim, which concerns no single property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    /// The simulation may have hidden a finding. Such a seed has no verdict.
    Unfaithful,
    /// A fault came and went without showing anything. That is chance under random faults, so a sweep needs one seed without it.
    FaultsUntested,
    /// The requests have left out a part of what they are meant to test. A sweep needs one seed without it.
    WorkloadUntested,
}

impl Doubt {
    pub const ALL: [Self; 3] = [Self::Unfaithful, Self::FaultsUntested, Self::WorkloadUntested];

    /// The property that this doubt leaves unknown. A file accepts the doubt by naming that in `ignores`.
    pub const fn property(self) -> Property {
        match self {
            Self::Unfaithful => Property::always(
                "run-is-faithful",
                "Nothing in the run could have hidden a failure",
                "A pass means little if a program was refused a call, or its failure was swallowed.",
            ),
            Self::FaultsUntested => Property::sometimes(
                "faults-are-tested",
                "Requests meet the faults, and show that the servers recover",
                "A fault that no request meets cannot show a bug.",
            ),
            Self::WorkloadUntested => Property::sometimes(
                "workload-is-tested",
                "The requests and the settings have had an effect",
                "A server that does almost nothing breaks few rules.",
            ),
        }
    }
}
