// The numbers of the format of a run's block: see `mod.rs` and `rows.rs` of the explorer in the Rust sources.

/** Kinds of records. */
export const WHAT = Object.freeze({
  START: 0, SEND: 1, DELIVER: 2, DROP: 3, TIMER: 4, INVOKE: 5, RETURN: 6, WRITE: 7, SYNC: 8, ROLE: 9, NOTE: 10,
  FAULT_BEGIN: 11, FAULT_END: 12, SETTLE: 13, CRASH: 14, PAUSE: 15, RESUME: 16, IMPAIRED: 17, MENDED: 18,
  TORN_WRITE: 19, DISK_FAILED: 20, CLOCK_STEP: 21, PANIC: 22, VIOLATION: 23,
});

/** What the network does with a message. */
export const PASSAGE = Object.freeze({
  ARRIVES: 0, DUPLICATED: 1, LOST: 2, CUT: 3, CAPPED: 4, DROPPED: 5, CORRUPTED: 6, OVERFLOWED: 7, CLOGGED: 8, ALTERED: 9,
});

/** What became of a message in the end; names of outcomes for filters stand in the same order in `OUTCOME_NAMES`. */
export const OUTCOME = Object.freeze({
  DELIVERED: 0, LOST: 1, CUT: 2, INBOX_FULL: 3, NODE_DOWN: 4, PICKED: 5, CORRUPTED: 6, OVERFLOWED: 7, CAPPED: 8, OPEN: 9,
});

/** Short names of outcomes, for the address of a view. */
export const OUTCOME_NAMES = Object.freeze([
  'delivered', 'lost', 'cut', 'inbox-full', 'node-down', 'picked', 'corrupted', 'overflowed', 'capped', 'open',
]);

/** How an operation ended; -1 stands for one that has not. */
export const RESULT = Object.freeze({ OK: 0, FAILED: 1, UNKNOWN: 2 });

/** What a line of a state is about. */
export const SLOT = Object.freeze({ STATE: 0, DURABLE: 1, ALARM: 2, INBOX: 3, UNSYNCED: 4 });

/** No node, no row, no text. */
export const NONE = -1;
