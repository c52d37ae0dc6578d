//! Numbers, characters and the escapes of strings.
//!
//! Values are compared for equality and computed with only if they are small whole numbers. So any other number, and every
//! character, becomes a text in one form: `1.50` and `15e-1` are the same decimal, `2/4` is `1/2`, and `\u0041` is `\A`.

use super::Kind;
use std::borrow::Cow;

/// The number that a word is, in its one form.
pub(super) fn number(word: &str) -> Result<Kind<'_>, String> {
    // An `N` after a whole number says that it may be large; most are not.
    let whole = word.strip_suffix('N').unwrap_or(word);
    let (negative, digits) = match whole.strip_prefix(['-', '+']) {
        Some(digits) => (whole.starts_with('-'), digits),
        None => (false, whole),
    };
    if digits.bytes().all(|byte| byte.is_ascii_digit()) {
        if digits.len() > 1 && digits.starts_with('0') {
            return Err(format!("`{word}` begins with 0, which a whole number may not"));
        }
        let sign = if negative { "-" } else { "" };
        return Ok(whole.parse().map_or_else(|_| Kind::Other(format!("{sign}{digits}").into()), Kind::Int));
    }
    if let Some((above, below)) = word.split_once('/') {
        return ratio(above, below).ok_or_else(|| format!("`{word}` is no ratio of whole numbers"));
    }
    let exact = word.strip_suffix('M');
    let known = |byte: u8| byte.is_ascii_digit() || b"+-.eE".contains(&byte);
    match exact.unwrap_or(word).parse::<f64>() {
        Ok(decimal) if exact.unwrap_or(word).bytes().all(known) => {
            let shown = exact.map_or_else(|| format!("{decimal:?}"), |exact| format!("{exact}M"));
            Ok(Kind::Other(shown.into()))
        }
        _ => Err(format!("`{word}` is no number")),
    }
}

fn ratio(above: &str, below: &str) -> Option<Kind<'static>> {
    let (above, below): (i64, i64) = (above.parse().ok()?, below.parse().ok()?);
    if below <= 0 {
        return None;
    }
    let (mut divisor, mut rest) = (above.unsigned_abs(), below.unsigned_abs());
    while rest > 0 {
        (divisor, rest) = (rest, divisor % rest);
    }
    let (above, below) = (above / divisor as i64, below / divisor as i64);
    Some(if below == 1 { Kind::Int(above) } else { Kind::Other(format!("{above}/{below}").into()) })
}

/// The one form of a character, whose notation follows a backslash: `a`, `newline`, `u0041`.
pub(super) fn character(name: &str) -> Option<Cow<'static, str>> {
    let mut letters = name.chars();
    let letter = match (name, letters.next()?, letters.as_str()) {
        (_, letter, "") => letter,
        ("newline", ..) => '\n',
        ("return", ..) => '\r',
        ("space", ..) => ' ',
        ("tab", ..) => '\t',
        ("backspace", ..) => '\u{8}',
        ("formfeed", ..) => '\u{c}',
        (_, 'u', digits) if digits.len() == 4 => char::from_u32(hex(digits)?)?,
        _ => return None,
    };
    Some(format!("\\{letter}").into())
}

/// The letter behind a backslash in a string, and how many bytes its notation takes.
pub(super) fn escape(rest: &str) -> Option<(char, usize)> {
    let letter = match rest.bytes().next()? {
        b'n' => '\n',
        b't' => '\t',
        b'r' => '\r',
        b'b' => '\u{8}',
        b'f' => '\u{c}',
        letter @ (b'"' | b'\\' | b'/') => char::from(letter),
        b'u' => return unicode(rest),
        b'0'..=b'7' => {
            let length = rest.bytes().take(3).take_while(|byte| (b'0'..=b'7').contains(byte)).count();
            return Some((char::from_u32(u32::from_str_radix(&rest[..length], 8).ok()?)?, length));
        }
        _ => return None,
    };
    Some((letter, 1))
}

/// `u0041`; a letter beyond the first 65,536 is written as two of these.
fn unicode(rest: &str) -> Option<(char, usize)> {
    let unit = |at: usize| hex(rest.get(at..at + 4)?);
    let first = unit(1)?;
    if let Some(letter) = char::from_u32(first) {
        return Some((letter, 5));
    }
    let second = if rest.get(5..7)? == "\\u" { unit(7)? } else { return None };
    let letter = char::decode_utf16([first as u16, second as u16]).next()?.ok()?;
    Some((letter, 11))
}

fn hex(digits: &str) -> Option<u32> {
    if digits.bytes().all(|byte| byte.is_ascii_hexdigit()) { u32::from_str_radix(digits, 16).ok() } else { None }
}
