//! Numbers and lists as a reader of the file wants them: with three digits that matter, and with their first names.

use faultlab_core::engine::{Rate, Share, Span};

pub(super) use faultlab_core::engine::printable::count;

/// A number with at most three digits that are not zero.
pub(super) fn rounded(number: u64) -> u64 {
    let unit = 10_u64.pow(number.checked_ilog10().unwrap_or(0).saturating_sub(2));
    number.saturating_add(unit / 2) / unit * unit
}

/// A number as settings hold it.
pub(super) fn clamped(number: u64) -> u32 {
    number.try_into().unwrap_or(u32::MAX)
}

pub(super) fn percent(percent: u64) -> Share {
    Share::from_ppm(percent.min(100) as u32 * 10_000)
}

/// A length of time; nothing takes no time at all.
pub(super) fn length(nanos: u64) -> Span {
    Span::from_nanos(rounded(nanos.max(1_000)))
}

/// Thousandths of a core, if the number is a limit that can be simulated.
pub(super) fn millicores(number: f64) -> Option<u64> {
    (1.0..=1e6).contains(&number).then_some((number + 0.5) as u64)
}

/// A length of time as Go and Protocol Buffers write it: `100ms`, `0.25s`, or several parts as in `1m30s`.
pub(super) fn duration(text: &str) -> Option<Span> {
    let mut rest = text;
    let mut sum = 0_u64;
    while !rest.is_empty() {
        let unit = rest.find(|letter: char| !letter.is_ascii_digit() && letter != '.')?;
        let end = rest[unit..].find(|letter: char| letter.is_ascii_digit()).map_or(rest.len(), |end| unit + end);
        let part: Span = rest[..end].parse().ok()?;
        sum = sum.saturating_add(part.as_nanos());
        rest = &rest[end..];
    }
    Some(Span::from_nanos(sum))
}

pub(super) fn list(names: &[impl AsRef<str>]) -> String {
    const SHOWN: usize = 12;
    let shown: Vec<&str> = names.iter().take(SHOWN).map(AsRef::as_ref).collect();
    let more = names.len() - shown.len();
    let end = if more > 0 { format!(" and {more} more") } else { String::new() };
    shown.join(", ") + &end
}

/// A note such as `Left out: a, b.`, unless there is no name.
pub(super) fn listing(title: &str, names: impl IntoIterator<Item = impl AsRef<str>>) -> Option<String> {
    let names = Vec::from_iter(names);
    (!names.is_empty()).then(|| format!("{title}: {}.", list(&names)))
}

/// The first of several long names.
pub(super) fn few(names: &[String]) -> String {
    match names.split_at_checked(3) {
        Some((first, rest)) if rest.len() > 1 => format!("{} and {} more", list(first), rest.len()),
        _ => list(names),
    }
}

/// A rate with three digits, from the number of events in 1,000 seconds.
pub(super) fn rate(per_thousand_seconds: u64) -> Rate {
    let number = rounded(per_thousand_seconds.max(1));
    format!("{}.{:03}/s", number / 1_000, number % 1_000).parse().expect("it is a rate above zero")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values are those of Go's `time.ParseDuration`.
    #[test]
    fn durations_are_read_as_go_reads_them() {
        for (text, millis) in
            [("100ms", 100), ("0.25s", 250), ("1m30s", 90_000), ("1.5h", 5_400_000), ("2h45m", 9_900_000)]
        {
            assert_eq!(duration(text), Some(Span::from_millis(millis)), "{text}");
        }
        assert_eq!(["5", "s", "1x", "1s2"].map(duration), [None; 4]);
    }
}
