//! Looks for false alarms in whole scenario files that are drawn at random: the long form of `tests/library/drawn_files`.
//!
//! ```sh
//! cargo bench --profile thorough --bench false_alarms -- FIRST FILES SEEDS [PATTERN...]
//! ```
//!
//! It draws FILES files of each pattern, from the number FIRST on, and sweeps each with SEEDS seeds. It prints each file that raises an
//! alarm, with the command that repeats it, and then the counts. At the end it names the settings that no file had.

#[path = "../tests/library/drawn_files/faults.rs"]
mod faults;
#[path = "../tests/library/drawn_files/file.rs"]
mod file;
#[path = "../tests/library/drawn_files/schema.rs"]
mod schema;
#[path = "../tests/library/drawn_files/search.rs"]
mod search;
#[path = "../tests/library/drawn_files/turns.rs"]
mod turns;
#[path = "../tests/library/drawn_files/undrawn.rs"]
mod undrawn;
#[path = "../tests/library/drawn_files/values.rs"]
mod values;

use faultlab::patterns;
use search::{Counts, search};
use std::process::ExitCode;

fn main() -> ExitCode {
    // Cargo adds `--bench`.
    let arguments: Vec<String> = std::env::args().skip(1).filter(|argument| argument != "--bench").collect();
    let numbers: Vec<u32> = arguments.iter().map_while(|argument| argument.parse().ok()).collect();
    let &[first, files, seeds] = &numbers[..] else {
        eprintln!("usage: cargo bench --profile thorough --bench false_alarms -- FIRST FILES SEEDS [PATTERN...]");
        // A plain `cargo bench` goes on with the other benches.
        return if arguments.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(2) };
    };
    let names = &arguments[numbers.len()..];
    if let Some(name) = names.iter().find(|name| patterns::ALL.iter().all(|pattern| pattern.name() != *name)) {
        eprintln!("there is no pattern `{name}`: `faultlab list` names them");
        return ExitCode::from(2);
    }
    let numbers = u64::from(first)..u64::from(first) + u64::from(files);
    let mut counts = Counts::default();
    let mut chosen = patterns::ALL.to_vec();
    chosen.retain(|pattern| names.is_empty() || names.iter().any(|name| name == pattern.name()));
    for pattern in &chosen {
        search(*pattern, numbers.clone(), seeds.into(), &mut counts, &mut |file| println!("{file}"));
        eprintln!("after {}: {counts}", pattern.name());
    }
    for setting in undrawn::undrawn(&chosen, numbers) {
        eprintln!("never drawn: {setting}");
    }
    println!("# {counts}");
    if counts.alarms == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
