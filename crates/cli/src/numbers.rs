//! Numbers as a person reads them.

use faultlab_core::engine::Time;

pub(super) use faultlab_core::engine::printable::{count, thousands};
pub(super) use faultlab_report::words::short;

/// How many of something, as a person types it: `10000`, `10,000` or `10_000`; never none.
pub(super) fn how_many(text: &str) -> Result<u64, String> {
    let digits: String = text.chars().filter(|letter| !matches!(letter, ',' | '_')).collect();
    let number = digits.parse::<u64>().ok().filter(|number| (1..=i64::MAX as u64).contains(number));
    number.ok_or_else(|| "expected a whole number of at least 1, such as 10000".into())
}

/// How many threads; a machine with more cores than the largest is still to be built.
pub(super) fn jobs(text: &str) -> Result<u32, String> {
    let jobs = text.parse().ok().filter(|jobs| (1..=1024).contains(jobs));
    jobs.ok_or_else(|| "expected a whole number from 1 to 1024".into())
}

/// A moment to the millisecond: `0.593 s`, `20 s`. From an hour on it has hours and days.
pub(super) fn moment(time: Time) -> String {
    if let Some(text) = faultlab_report::words::long(time.since(Time::ZERO)) {
        return text;
    }
    let millis = time.as_nanos().saturating_add(500_000) / 1_000_000;
    let (seconds, rest) = (thousands(millis / 1_000), millis % 1_000);
    if rest == 0 {
        return format!("{seconds} s");
    }
    format!("{seconds}.{rest:03} s")
}

/// The first of several names, and how many there are besides.
pub(super) fn first_of(names: &[String]) -> String {
    match names {
        [] => String::new(),
        [name] => name.clone(),
        [one, other] => format!("{one} and {other}"),
        [name, rest @ ..] => format!("{name} and {} more", rest.len()),
    }
}
