//! Trace context in headers: `traceparent` of the W3C, and Zipkin's `b3`.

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

impl TraceContext {
    /// The context of a request that this span makes.
    pub const fn new(trace: u128, span: u64, sampled: bool) -> Self {
        Self { trace, span, sampled }
    }

    /// The value of the header `traceparent`.
    pub fn traceparent(&self) -> String {
        format!("00-{:032x}-{:016x}-{:02x}", self.trace, self.span, u8::from(self.sampled))
    }

    /// The value of the header `b3`.
    pub fn b3(&self) -> String {
        format!("{:032x}-{:016x}-{}", self.trace, self.span, u8::from(self.sampled))
    }
}
