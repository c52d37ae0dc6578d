//! Drawn faults that are aimed at one kind of message.
//!
//! Faults that do not look at messages hardly ever meet one that is rare, such as a goodbye or a hand-over, and hardly ever begin between
//! two steps of a transaction. So these first choose a kind of message, each kind equally likely.

use super::kinds::messages::DelayTable;
use super::table::FaultTable;
use super::upon::UponTable;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};

/// One of these kinds of messages; `None`, which means any message, if the pattern lists no kinds.
fn some_kind(messages: &[&'static str], rng: &mut Stream) -> Option<String> {
    (!messages.is_empty()).then(|| rng.one_of(messages).to_owned())
}

/// The number of a message: as often one of the first as a later one.
fn some_number(rng: &mut Stream) -> u64 {
    let most = 1 << rng.below(6);
    1 + rng.below(most)
}

/// On each link one message of some kind comes late by this much.
pub(crate) fn late_message(fault: &mut FaultTable, by: Span, messages: &[&'static str], rng: &mut Stream) {
    let (kind, nth) = (some_kind(messages, rng), some_number(rng));
    fault.delay = Some(Box::new(DelayTable::nth_of(kind, nth, SpanRange::exactly(by))));
}

/// On each link one message of some kind arrives twice, the second time late by this much.
pub(crate) fn late_copy(fault: &mut FaultTable, by: Span, messages: &[&'static str], rng: &mut Stream) {
    let (kind, nth) = (some_kind(messages, rng), some_number(rng));
    fault.late_copy = Some(Box::new(DelayTable::nth_of(kind, nth, SpanRange::exactly(by))));
}

/// The moment when a server receives a message of some kind, or writes.
pub(crate) fn some_moment(within: Span, messages: &[&'static str], rng: &mut Stream) -> UponTable {
    let kind = if rng.below(4) == 0 { None } else { some_kind(messages, rng) };
    UponTable { nth: some_number(rng), within: Some(within), ..UponTable::new(kind) }
}

/// The moment when a real program makes such a call on its disk.
///
/// The wait begins at a random time, so a small `nth` reaches each call of an operation, and seldom waits in vain.
pub(crate) fn some_call(call: &str, within: Span, rng: &mut Stream) -> UponTable {
    let call = Some(call.to_owned());
    UponTable { write: false, call, nth: 1 + rng.below(4), within: Some(within), ..UponTable::new(None) }
}

/// The moment when a real program has sent one of its next few packets.
pub(crate) fn some_packet(within: Span, rng: &mut Stream) -> UponTable {
    let sent = Some("tcp_data".to_owned());
    UponTable { write: false, sent, nth: 1 + rng.below(8), within: Some(within), ..UponTable::new(None) }
}
