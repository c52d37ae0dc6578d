//! Trace context in headers: `traceparent` and `tracestate` of the W3C, and Zipkin's `b3`.

use std::fmt::Write as _;

/// What a request says about the trace that it is a part of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct TraceContext {
    /// The trace: 128 bits, not zero.
    pub trace: u128,
    /// The span that made the request: 64 bits, not zero.
    pub span: u64,
    /// Whether the trace is kept, as far as the caller knows.
    pub sampled: bool,
}

/// A number in lower-case hexadecimal digits, as many as the field has; zero is invalid in all fields.
fn digits(text: &str, length: usize) -> Option<u128> {
    let valid = text.len() == length && text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    valid.then(|| u128::from_str_radix(text, 16).ok()).flatten()
}

impl TraceContext {
    /// The context of a request that this span makes.
    pub const fn new(trace: u128, span: u64, sampled: bool) -> Self {
        Self { trace, span, sampled }
    }

    /// The value of the header `traceparent`.
    pub fn traceparent(&self) -> String {
        format!("00-{:032x}-{:016x}-{:02x}", self.trace, self.span, u8::from(self.sampled))
    }

    /// Reads the header `traceparent`. A later version may append fields; an invalid header counts as none.
    pub fn from_traceparent(header: &str) -> Option<Self> {
        let mut fields = header.split('-');
        let version = digits(fields.next()?, 2).filter(|version| *version != 0xff)?;
        let trace = digits(fields.next()?, 32).filter(|trace| *trace != 0)?;
        let span = digits(fields.next()?, 16).filter(|span| *span != 0)?;
        let flags = digits(fields.next()?, 2)?;
        if version == 0 && fields.next().is_some() {
            return None;
        }
        Some(Self { trace, span: span as u64, sampled: flags & 1 == 1 })
    }

    /// The value of the header `b3`.
    pub fn b3(&self) -> String {
        format!("{:032x}-{:016x}-{}", self.trace, self.span, u8::from(self.sampled))
    }

    /// Reads the header `b3`. A trace may have 64 bits there. Without a decision, and with `d` for debugging, the trace counts as
    /// kept. A header that contains only a decision has no context.
    pub fn from_b3(header: &str) -> Option<Self> {
        let mut fields = header.split('-');
        let trace = fields.next()?;
        let trace = digits(trace, 32).or_else(|| digits(trace, 16)).filter(|trace| *trace != 0)?;
        let span = digits(fields.next()?, 16).filter(|span| *span != 0)?;
        let sampled = match fields.next() {
            None | Some("1" | "d") => true,
            Some("0") => false,
            Some(_) => return None,
        };
        // The fourth field is the span that the caller itself is a part of.
        let parent = fields.next().is_none_or(|parent| digits(parent, 16).is_some());
        (parent && fields.next().is_none()).then_some(Self { trace, span: span as u64, sampled })
    }
}

/// How many members `tracestate` may have.
const MEMBERS: usize = 32;

/// The header `tracestate` after a system has set its own member, which then comes first. Of more than 32 members the last are
/// left out.
pub fn with_state(header: &str, key: &str, value: &str) -> String {
    let others = header.split(',').map(str::trim).filter(|member| !member.is_empty());
    let others = others.filter(|member| member.split('=').next() != Some(key)).take(MEMBERS - 1);
    others.fold(format!("{key}={value}"), |mut state, member| {
        let _ = write!(state, ",{member}");
        state
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";

    #[test]
    fn a_context_reads_back_from_both_headers() {
        for sampled in [true, false] {
            let context = TraceContext::new(u128::MAX / 3, 7, sampled);
            assert_eq!(TraceContext::from_traceparent(&context.traceparent()), Some(context));
            assert_eq!(TraceContext::from_b3(&context.b3()), Some(context));
        }
    }

    #[test]
    fn an_invalid_traceparent_counts_as_none() {
        let read = |text: String| TraceContext::from_traceparent(&text).map(|context| context.sampled);
        assert_eq!(read(format!("00-{TRACE}-00f067aa0ba902b7-03")), Some(true));
        assert_eq!(read(format!("cc-{TRACE}-00f067aa0ba902b7-00-later")), Some(false));
        for wrong in [
            format!("ff-{TRACE}-00f067aa0ba902b7-01"),
            format!("00-{TRACE}-00f067aa0ba902b7-01-more"),
            format!("00-{TRACE}-0000000000000000-01"),
            format!("00-{}-00f067aa0ba902b7-01", "0".repeat(32)),
            format!("00-{}-00f067aa0ba902b7-01", TRACE.to_uppercase()),
            format!("00-{TRACE}-00f067aa0ba902b7"),
            String::new(),
        ] {
            assert_eq!(read(wrong.clone()), None, "{wrong}");
        }
    }

    #[test]
    fn b3_has_short_traces_parents_and_four_decisions() {
        let read = |text: &str| TraceContext::from_b3(text).map(|context| (context.trace, context.sampled));
        assert_eq!(read("00000000000000ff-00f067aa0ba902b7"), Some((255, true)));
        assert_eq!(read("00000000000000ff-00f067aa0ba902b7-0-00000000000000aa"), Some((255, false)));
        assert_eq!(read("00000000000000ff-00f067aa0ba902b7-d"), Some((255, true)));
        assert_eq!([read("0"), read("00000000000000ff-00f067aa0ba902b7-x")], [None, None]);
    }

    #[test]
    fn the_own_member_comes_first_and_32_stay() {
        assert_eq!(with_state("a=1, b=2,c=3", "b", "9"), "b=9,a=1,c=3");
        let many: Vec<String> = (0..40).map(|number| format!("k{number}=1")).collect();
        let state = with_state(&many.join(","), "own", "1");
        assert_eq!((state.split(',').count(), state.ends_with("k30=1")), (32, true));
    }
}
