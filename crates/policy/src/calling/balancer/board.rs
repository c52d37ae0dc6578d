//! A copy of the numbers of open requests that is refreshed only now and then.

use faultlab_core::engine::{LocalTime, Span};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Board {
    every: Span,
    copy: Vec<u32>,
    copied: LocalTime,
}

impl Board {
    pub(super) fn new(every: Span) -> Self {
        Self { every, copy: Vec::new(), copied: LocalTime::default() }
    }
}

/// What a balancer sees of the `open` requests: the board if it has one.
#[inline]
pub(super) fn read<'a>(board: &'a mut Option<Board>, now: LocalTime, open: &'a [u32]) -> &'a [u32] {
    let Some(board) = board else { return open };
    let set_back = now < board.copied;
    if board.copy.is_empty() || set_back || now.since(board.copied) >= board.every {
        board.copy.clear();
        board.copy.extend_from_slice(open);
        board.copied = now;
    }
    &board.copy
}
