//! Where two traces part.
//!
//! Traces are compared record by record, as files: what is compared is what is on record, and a trace of any length needs no more
//! memory than a few records. Spacing, blank lines and the order of fields make no difference. First comes the header; that it differs
//! says why the rest may, so it is reported beside the first record that differs and not in place of it.

use super::jsonl::Values;
use std::collections::VecDeque;
use std::io::{self, BufRead};

/// How many records before the first difference are kept, to show where in the run it is.
const CONTEXT: usize = 3;

/// What two traces have in common, and where they part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Difference {
    /// The headers, if they differ.
    pub headers: Option<(String, String)>,
    /// The last records that both have.
    pub before: Vec<String>,
    /// How many records both have.
    pub common: u64,
    /// The first record that differs, on both sides; `None` on a side whose trace has ended.
    pub first: Option<(Option<String>, Option<String>)>,
    /// Whether the comparison ended where a trace had reached its limit, so that the rest of the runs is unknown.
    pub is_cut: bool,
}

impl Difference {
    /// Whether no difference was found, whatever the headers say. The runs are then the same, unless a trace [is cut](Self::is_cut).
    pub fn is_none(&self) -> bool {
        self.first.is_none()
    }
}

/// Compares two traces in the format of [`jsonl`](super::jsonl).
pub fn diff(left: impl BufRead, right: impl BufRead) -> io::Result<Difference> {
    let (mut left, mut right) = (Values::new(left), Values::new(right));
    let mut difference = Difference::default();
    let headers = (left.next()?.unwrap_or_default(), right.next()?.unwrap_or_default());
    if !is_same(headers.0, headers.1) {
        difference.headers = Some((headers.0.to_owned(), headers.1.to_owned()));
    }
    let (is_left_cut, is_right_cut) = (is_cut(headers.0), is_cut(headers.1));
    let mut before = VecDeque::new();
    loop {
        match (left.next()?, right.next()?) {
            (left, right) if left.is_none() && is_left_cut || right.is_none() && is_right_cut => {
                difference.is_cut = true;
                break;
            }
            (None, None) => break,
            (Some(left), Some(right)) if is_same(left, right) => {
                difference.common += 1;
                before.push_back(left.to_owned());
                if before.len() > CONTEXT {
                    before.pop_front();
                }
            }
            (left, right) => {
                difference.first = Some((left.map(str::to_owned), right.map(str::to_owned)));
                break;
            }
        }
    }
    difference.before = before.into();
    Ok(difference)
}

/// Whether the trace with this header lacks the last records of its run.
fn is_cut(header: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(header).is_ok_and(|header| header["left_out"].as_u64() > Some(0))
}

/// Whether two texts are the same value. Equal texts are, and most are equal.
fn is_same(left: &str, right: &str) -> bool {
    let value = |text| {
        let mut value: serde_json::Value = serde_json::from_str(text).ok()?;
        if let Some(serde_json::Value::String(name)) = value.get_mut("property") {
            faultlab_check::migrate::rename(name);
        }
        Some(value)
    };
    left == right || value(left).is_some_and(|left| value(right) == Some(left))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(left: &str, right: &str) -> Difference {
        diff(left.as_bytes(), right.as_bytes()).unwrap()
    }

    #[test]
    fn the_first_difference_is_found_with_what_came_before() {
        let found = of("head\n1\n2\n3\n4\nx\n6\n", "head\n1\n2\n3\n4\ny\n");
        assert_eq!(found.first, Some((Some("x".into()), Some("y".into()))));
        assert_eq!((found.common, found.before), (4, vec!["2".to_string(), "3".into(), "4".into()]));
        assert_eq!(found.headers, None);
    }

    #[test]
    fn spacing_and_the_order_of_fields_are_no_difference() {
        let found =
            of("{\"a\":1}\n{\"t\":1,\"x\":\"é\"}\n", "\u{feff}{\"a\": 1}\r\n{\"x\": \"\\u00e9\", \"t\": 1}\r\n\r\n");
        assert!(found.is_none() && found.headers.is_none() && found.common == 1, "{found:?}");
    }

    #[test]
    fn a_former_name_of_a_property_is_no_difference() {
        assert!(is_same(r#"{"property":"served-in-the-calm"}"#, r#"{"property":"served-when-healthy"}"#));
    }

    #[test]
    fn what_lies_behind_the_limit_of_a_trace_is_unknown() {
        let (cut, whole) = ("{\"left_out\":5}\n1\n", "{\"left_out\":0}\n1\n2\n");
        for found in [of(cut, cut), of(cut, whole), of(whole, cut)] {
            assert!(found.is_cut && found.is_none() && found.common == 1, "{found:?}");
        }
        assert!(!of(whole, whole).is_cut);
        assert!(!of(cut, "{\"left_out\":5}\n2\n").is_none());
    }

    #[test]
    fn a_trace_that_ends_early_differs_and_headers_alone_do_not() {
        assert_eq!(of("head\n1\n", "head\n1\n2\n").first, Some((None, Some("2".into()))));
        let renamed = of("head\n1\n", "other\n1\n");
        assert!(renamed.is_none());
        assert_eq!(renamed.headers, Some(("head".into(), "other".into())));
    }
}
