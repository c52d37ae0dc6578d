//! The parts of a scenario that a search changes thousands of times.

use super::OperationTable;
use crate::faults::table::FaultTable;
use faultlab_core::engine::Span;

/// What happens when in a scenario, as values.
#[derive(Clone, Debug)]
pub struct Timetable {
    pub duration: Span,
    pub faults: Vec<FaultTable>,
    pub operations: Vec<OperationTable>,
}
