//! Numbers as a reader of the file wants them: with three digits that matter.

use faultlab_core::engine::Span;

pub(super) use faultlab_core::engine::printable::count;

/// A number with at most three digits that are not zero.
pub(super) fn rounded(number: u64) -> u64 {
    let unit = 10_u64.pow(number.checked_ilog10().unwrap_or(0).saturating_sub(2));
    number.saturating_add(unit / 2) / unit * unit
}

/// A length of time; nothing takes no time at all.
pub(super) fn length(nanos: u64) -> Span {
    Span::from_nanos(rounded(nanos.max(1_000)))
}

/// A rate, from the number of events in 1,000 seconds: `1.5/s`.
pub(super) fn rate(per_thousand_seconds: u64) -> String {
    let number = rounded(per_thousand_seconds.max(1));
    let (whole, rest) = (number / 1_000, number % 1_000);
    if rest == 0 {
        return format!("{whole}/s");
    }
    format!("{whole}.{}/s", format!("{rest:03}").trim_end_matches('0'))
}
