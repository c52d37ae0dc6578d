//! Dates of the real world, in nanoseconds since the first moment of 1970. Only exported spans have them.

use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};
use toml::value::{Datetime, Offset};

const SECOND: u64 = 1_000_000_000;

/// Reads `now`, or a date and time as RFC 3339 writes them. Without an offset it is UTC.
pub(super) fn parse(text: &str) -> Result<u64, String> {
    let date = if text == "now" { nanos(SystemTime::now()) } else { text.parse().ok().and_then(written) };
    date.ok_or_else(|| "expected `now`, or a date from 1970 on such as 2026-01-31T12:00:00Z".to_owned())
}

/// When a file was written. `SOURCE_DATE_EPOCH` takes its place, as in reproducible builds.
pub(super) fn of_file(path: &Path) -> Option<u64> {
    let fixed = std::env::var_os("SOURCE_DATE_EPOCH").and_then(|seconds| seconds.to_str()?.parse::<u64>().ok());
    match fixed {
        Some(seconds) => seconds.checked_mul(SECOND),
        None => nanos(path.metadata().and_then(|file| file.modified()).ok()?),
    }
}

/// Whole seconds, so that the fractions in a viewer are those of the run.
fn nanos(time: SystemTime) -> Option<u64> {
    time.duration_since(UNIX_EPOCH).ok()?.as_secs().checked_mul(SECOND)
}

fn written(text: Datetime) -> Option<u64> {
    let (hour, minute, second) = text.time.map_or((0, 0, 0), |time| (time.hour, time.minute, time.second.unwrap_or(0)));
    let ahead = match text.offset {
        Some(Offset::Custom { minutes }) => i64::from(minutes),
        _ => 0,
    };
    let utc = humantime::parse_rfc3339(&format!("{}T{hour:02}:{minute:02}:{second:02}Z", text.date?)).ok()?;
    nanos(utc)?.checked_add_signed(-ahead * 60 * SECOND as i64)
}
