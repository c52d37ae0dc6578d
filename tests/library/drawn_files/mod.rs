//! No false alarm under any valid setting: whole scenario files are drawn, and swept.
//!
//! A sweep draws faults and a few settings. Users also write slow nodes, wide networks, open loops and long timeouts, and a monitor can be
//! wrong about each of these. `benches/false_alarms.rs` is the long form of this test.

mod faults;
pub(crate) mod file;
mod known;
mod schema;
mod search;
mod turns;
mod undrawn;
mod values;

use faultlab::patterns;
use search::{Counts, search};
use std::collections::BTreeSet;
use std::ops::Range;

fn assert_no_alarm(numbers: Range<u64>, seeds: u64) {
    let mut counts = Counts::default();
    for pattern in patterns::ALL {
        search(*pattern, numbers.clone(), seeds, &mut counts, &mut |file| panic!("a false alarm:\n{file}"));
    }
    assert!(counts.unknown + counts.explained < counts.runs / 2, "most runs must be judged to their end: {counts}");
}

#[test]
fn a_drawn_file_of_each_pattern_raises_no_alarm() {
    assert_no_alarm(2..3, 1);
}

#[test]
#[ignore = "long"]
fn sweeps_of_drawn_files_raise_no_alarm() {
    assert_no_alarm(0..4, 4);
}

#[test]
fn a_drawn_file_repeats_exactly() {
    assert_eq!(file::draw(&faultlab_consensus::lock::Lock, 7), file::draw(&faultlab_consensus::lock::Lock, 7));
}

/// The bench prints the same list.
#[test]
#[ignore = "long"]
fn drawn_files_have_every_setting_that_their_pattern_allows() {
    let of_real_programs = "corrupt_file corrupt_file.damage corrupt_file.file corrupt_file.who grace kill peer port reset \
        suspend terminate upon.bytes upon.call upon.file upon.log";
    let mut refused = BTreeSet::from_iter(of_real_programs.split(' ').map(|key| format!("fault.[].{key}")));
    // The outbox shares its table of deals with the saga, and refuses this kind.
    refused.insert("outbox: workload.deals.surety".to_owned());
    assert_eq!(undrawn::undrawn(patterns::ALL, 0..turns::ROUND), refused);
}
