//! A value of PostgreSQL as text.

use super::super::{plain, printable};
use super::take_number;

// The numbers of types in the table `pg_type`.
const BOOL: i64 = 16;
const INT8: i64 = 20;
const INT2: i64 = 21;
const INT4: i64 = 23;
const FLOAT4: i64 = 700;
const FLOAT8: i64 = 701;
const DATE: i64 = 1082;
const TIMESTAMP: i64 = 1114;
const TIMESTAMPTZ: i64 = 1184;
const NUMERIC: i64 = 1700;
const UUID: i64 = 2950;
const JSONB: i64 = 3802;

/// A client leaves the type of a parameter to the server with this number.
const UNSPECIFIED: i64 = 0;

const MICROS_A_DAY: i64 = 86_400_000_000;

/// `binary_type` is `None` for a value that is text, or whose type nobody has named.
pub(super) fn show(bytes: &[u8], binary_type: Option<i64>) -> String {
    let text = match binary_type.filter(|it| *it != UNSPECIFIED) {
        Some(kind) => typed(bytes, kind),
        None => printable(bytes).or_else(|| guessed(bytes)),
    };
    text.unwrap_or_else(|| plain(bytes))
}

fn guessed(bytes: &[u8]) -> Option<String> {
    match bytes.len() {
        1 | 2 | 4 | 8 => typed(bytes, INT8),
        _ => typed(bytes, UUID),
    }
}

fn typed(bytes: &[u8], kind: i64) -> Option<String> {
    let integer = || take_number(&mut &*bytes, bytes.len()).filter(|_| bytes.len() <= 8);
    match kind {
        BOOL => Some((integer()? != 0).to_string()),
        INT2 | INT4 | INT8 => Some(integer()?.to_string()),
        FLOAT4 => Some(f32::from_be_bytes(bytes.try_into().ok()?).to_string()),
        FLOAT8 => Some(f64::from_be_bytes(bytes.try_into().ok()?).to_string()),
        DATE => date(integer()?),
        TIMESTAMP => timestamp(integer()?),
        TIMESTAMPTZ => Some(timestamp(integer()?)? + "+00"),
        NUMERIC => numeric(bytes),
        UUID => {
            let hex = format!("{:032x}", u128::from_be_bytes(bytes.try_into().ok()?));
            Some([&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-"))
        }
        JSONB => printable(bytes.strip_prefix(&[1])?),
        _ => None,
    }
}

/// Days count from 2000-01-01. Dates before the year 1 or after 9999, such as `infinity`, give `None`.
fn date(days: i64) -> Option<String> {
    let is_leap = |year: i64| year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    // The calendar repeats after 400 years.
    let (mut year, mut day) = (2000 + days.div_euclid(146_097).checked_mul(400)?, days.rem_euclid(146_097));
    while day >= 365 + i64::from(is_leap(year)) {
        day -= 365 + i64::from(is_leap(year));
        year += 1;
    }
    let mut month = 1;
    for length in [31, 28 + i64::from(is_leap(year)), 31, 30, 31, 30, 31, 31, 30, 31, 30] {
        if day < length {
            break;
        }
        day -= length;
        month += 1;
    }
    (1..=9999).contains(&year).then(|| format!("{year:04}-{month:02}-{:02}", day + 1))
}

fn timestamp(micros: i64) -> Option<String> {
    let of_day = micros.rem_euclid(MICROS_A_DAY);
    let seconds = of_day / 1_000_000;
    let fraction = format!(".{:06}", of_day % 1_000_000);
    let time = format!("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
    let fraction = fraction.trim_end_matches('0').trim_end_matches('.');
    Some(format!("{} {time}{fraction}", date(micros.div_euclid(MICROS_A_DAY))?))
}

/// Its digits are to the base 10,000, and `weight` is the power of the first. `scale` is the number of decimal places.
fn numeric(mut bytes: &[u8]) -> Option<String> {
    let fields: Vec<i64> = std::iter::from_fn(|| take_number(&mut bytes, 2)).collect();
    let (&[_count, weight, sign, scale], digits) = fields.split_first_chunk()?;
    let sign = match sign {
        0 => "",
        0x4000 => "-",
        _ => return None,
    };
    let group = |power: i64| {
        let digit = usize::try_from(weight - power).ok().and_then(|index| digits.get(index));
        format!("{:04}", digit.unwrap_or(&0))
    };
    let whole: String = (0..=weight).rev().map(group).collect();
    let fraction: String = (1..=(scale + 3) / 4).map(|place| group(-place)).collect();
    let fraction = fraction.get(..usize::try_from(scale).ok()?)?;
    let point = if fraction.is_empty() { "" } else { "." };
    Some(format!("{sign}{:0>1}{point}{fraction}", whole.trim_start_matches('0')))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// PostgreSQL has made the bytes, as in `SELECT numeric_send(19.90)`.
    #[test]
    fn binary_values_read_as_postgresql_prints_them() {
        for (kind, hex, expected) in [
            (NUMERIC, "000200000000000200132328", "19.90"),
            (NUMERIC, "0000000000000000", "0"),
            (NUMERIC, "00010001400000000078", "-1200000"),
            (NUMERIC, "0001fffe000000051388", "0.00005"),
            (NUMERIC, "0004000100000006000109291a850064", "12345.678901"),
            (FLOAT8, "4058e00000000000", "99.5"),
            (DATE, "00002279", "2024-02-29"),
            (DATE, "ffffffff", "1999-12-31"),
            (TIMESTAMP, "fffca7b5bfbe5b40", "1970-03-01 23:59:01"),
            (TIMESTAMPTZ, "0002cd987ef6d510", "2025-01-01 00:00:02.25+00"),
            (JSONB, "015b315d", "[1]"),
            (BOOL, "01", "true"),
        ] {
            let bytes: Vec<u8> =
                (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()).collect();
            assert_eq!(show(&bytes, Some(kind)), expected);
        }
    }
}
