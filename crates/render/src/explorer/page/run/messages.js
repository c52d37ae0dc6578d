// Messages: sendings paired with what became of them.
import { NONE, OUTCOME, PASSAGE, WHAT } from './kinds.js';

/**
 * @typedef {object} Messages Columns with one entry a copy, in the order of their sending.
 * @property {number} count
 * @property {Int32Array} send The row of the sending.
 * @property {Int32Array} end The row in which it was handled or dropped; `NONE` if there is none.
 * @property {Int32Array} from
 * @property {Int32Array} to
 * @property {Float64Array} sent
 * @property {Float64Array} arrives When it reaches its receiver, or would have been likely to.
 * @property {Float64Array} handled When it was handled or dropped there; infinite if it never was.
 * @property {Uint8Array} outcome
 * @property {Uint8Array} copy 1 for a second copy.
 * @property {Int32Array} byRow For each row of a sending, a delivery or a drop its message; `NONE` elsewhere.
 * @property {number} usual How long most messages take at most: only few, listed in `slow`, take longer.
 * @property {Int32Array} slow
 */

/** What becomes of a message, by what the network does with it. Of one that never arrives a stump is drawn, as long as most take. */
const OUTCOME_OF = new Uint8Array(Object.keys(PASSAGE).length).fill(OUTCOME.OPEN);
OUTCOME_OF[PASSAGE.LOST] = OUTCOME.LOST;
OUTCOME_OF[PASSAGE.CUT] = OUTCOME.CUT;
OUTCOME_OF[PASSAGE.CAPPED] = OUTCOME.CAPPED;
OUTCOME_OF[PASSAGE.DROPPED] = OUTCOME.PICKED;
OUTCOME_OF[PASSAGE.CORRUPTED] = OUTCOME.CORRUPTED;
OUTCOME_OF[PASSAGE.OVERFLOWED] = OUTCOME.OVERFLOWED;

/** Whether the network let a message never arrive. @param {number} passage */
export function wasStopped(passage) {
  return isLost(OUTCOME_OF[passage]);
}

/**
 * @param {import('./decode.js').Run} run
 * @returns {Messages}
 */
export function messagesOf(run) {
  const again = new Map(run.head.again);
  let count = 0;
  const sends = run.rows(WHAT.SEND);
  for (const row of sends) count += again.has(row) ? 2 : 1;
  const messages = columns(run, count);
  let place = 0;
  for (const row of sends) {
    add(run, messages, place++, row, 0);
    if (again.has(row)) add(run, messages, place++, row, again.get(row));
  }
  for (const row of run.rows(WHAT.DELIVER, WHAT.DROP)) close(run, messages, row);
  measure(run, messages);
  return messages;
}

function columns(run, count) {
  return {
    count,
    send: new Int32Array(count), end: new Int32Array(count).fill(NONE),
    from: new Int32Array(count), to: new Int32Array(count),
    sent: new Float64Array(count), arrives: new Float64Array(count), handled: new Float64Array(count).fill(Infinity),
    outcome: new Uint8Array(count), copy: new Uint8Array(count),
    byRow: new Int32Array(run.count).fill(NONE),
    usual: 0, slow: new Int32Array(0),
  };
}

function add(run, messages, place, row, later) {
  const passage = run.n[row];
  messages.send[place] = row;
  messages.from[place] = run.node[row];
  messages.to[place] = run.peer[row];
  messages.sent[place] = run.time[row];
  messages.copy[place] = later > 0 ? 1 : 0;
  messages.outcome[place] = OUTCOME_OF[passage];
  const known = OUTCOME_OF[passage] === OUTCOME.OPEN && passage !== PASSAGE.CLOGGED;
  messages.arrives[place] = known ? run.time[row] + run.m[row] + later : NaN;
  if (later === 0) messages.byRow[row] = place;
}

/** A delivery or a drop ends the first copy of its cause that has not ended. */
function close(run, messages, row) {
  const cause = run.cause[row];
  if (cause === NONE || run.what[cause] !== WHAT.SEND) return;
  let place = messages.byRow[cause];
  if (messages.end[place] !== NONE && messages.send[place + 1] === cause) place++;
  const delivered = run.what[row] === WHAT.DELIVER;
  messages.end[place] = row;
  messages.handled[place] = run.time[row];
  messages.outcome[place] = delivered ? OUTCOME.DELIVERED : run.n[row] === 1 ? OUTCOME.INBOX_FULL : OUTCOME.NODE_DOWN;
  if (Number.isNaN(messages.arrives[place])) messages.arrives[place] = run.time[row] - (delivered ? run.n[row] : 0);
  messages.byRow[row] = place;
}

/** Says how long messages take, and where the others end. */
function measure(run, messages) {
  const step = Math.max(1, Math.floor(messages.count / 4000));
  const sample = [];
  for (let i = 0; i < messages.count; i += step) {
    const took = messages.arrives[i] - messages.sent[i];
    if (took > 0) sample.push(took);
  }
  sample.sort((a, b) => a - b);
  const quantile = (share) => sample[Math.min(sample.length - 1, Math.floor(sample.length * share))] ?? 1e6;
  messages.usual = 2 * quantile(0.99);
  const slow = [];
  for (let i = 0; i < messages.count; i++) {
    if (Number.isNaN(messages.arrives[i])) {
      const held = messages.outcome[i] === OUTCOME.OPEN;
      messages.arrives[i] = held ? run.head.cut ?? run.head.end : messages.sent[i] + quantile(0.5);
    }
    if (messages.arrives[i] - messages.sent[i] > messages.usual) slow.push(i);
  }
  messages.slow = Int32Array.from(slow);
}

/** Whether a message never reached its receiver. @param {number} outcome */
export function isLost(outcome) {
  return outcome !== OUTCOME.DELIVERED && outcome !== OUTCOME.INBOX_FULL && outcome !== OUTCOME.NODE_DOWN
    && outcome !== OUTCOME.OPEN;
}

/**
 * Where messages are at a moment: on their way, or waiting at their receiver.
 * @param {Messages} messages
 * @param {number} row Everything up to this row has happened.
 * @param {number} time Its time.
 * @param {(node: number, since: number) => boolean} lostSince Whether the node crashed between then and the row.
 */
export function under(messages, row, time, lostSince) {
  const flying = [];
  const waiting = [];
  const look = (i) => {
    if (messages.send[i] > row || isLost(messages.outcome[i])) return;
    if (messages.end[i] !== NONE && messages.end[i] <= row) return;
    if (messages.arrives[i] > time || (messages.arrives[i] === time && messages.handled[i] <= time)) flying.push(i);
    else if (!lostSince(messages.to[i], messages.arrives[i])) waiting.push(i);
  };
  const first = lowerBound(messages.sent, time - messages.usual);
  for (const i of messages.slow) if (i < first) look(i);
  for (let i = first; i < messages.count && messages.send[i] <= row; i++) look(i);
  return { flying, waiting: waiting.concat(early(messages, first, row, time, lostSince)) };
}

/** What arrived long ago and still waits: inboxes may be long. */
function early(messages, first, row, time, lostSince) {
  const found = [];
  for (let i = 0; i < first; i++) {
    if (messages.handled[i] <= time && messages.end[i] <= row) continue;
    if (isLost(messages.outcome[i]) || messages.arrives[i] - messages.sent[i] > messages.usual) continue;
    if (!lostSince(messages.to[i], messages.arrives[i])) found.push(i);
  }
  return found;
}

/** The first place whose value is not less. @param {ArrayLike<number>} values @param {number} value */
export function lowerBound(values, value) {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (values[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
