//! Faults in a scenario file: `[[fault]]` on a timetable, and `[nemesis]`, which draws such faults at random.
//!
//! `table` is what a `[[fault]]` can contain, and lists the kinds of faults. Each kind is defined once, in `kinds`; `info` describes them
//! for people. `upon` is the moment that a fault may wait for. `targets`, `spread` and `aimed` are for those that sweeps draw.

pub(super) mod aimed;
pub(super) mod info;
pub(super) mod kinds;
pub(super) mod nemesis;
pub(super) mod spread;
pub(super) mod table;
pub(super) mod targets;
pub(super) mod times;
pub(super) mod upon;
