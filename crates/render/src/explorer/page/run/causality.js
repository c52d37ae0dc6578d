// What could have influenced an event, and what it could have influenced (Lamport 1978): what happened before on the same
// node, and what reached it by causes, most of which are messages.
import { NONE, WHAT } from './kinds.js';

/**
 * Which rows lie in the past of a row; the row itself does.
 * @param {import('./decode.js').Run} run
 * @param {number} row
 * @returns {Uint8Array} 1 for each row within.
 */
export function pastOf(run, row) {
  const within = new Uint8Array(run.count);
  const reached = new Uint8Array(run.head.nodes.length);
  within[row] = 1;
  for (let at = row; at >= 0; at--) {
    const node = run.node[at];
    if (!within[at] && (node === NONE || !reached[node])) continue;
    within[at] = 1;
    if (node !== NONE) reached[node] = 1;
    if (run.cause[at] !== NONE) within[run.cause[at]] = 1;
  }
  return within;
}

/**
 * Which rows lie in the future of a row; the row itself does.
 * @param {import('./decode.js').Run} run
 * @param {number} row
 * @returns {Uint8Array}
 */
export function futureOf(run, row) {
  const within = new Uint8Array(run.count);
  const reached = new Uint8Array(run.head.nodes.length);
  within[row] = 1;
  if (run.node[row] !== NONE) reached[run.node[row]] = 1;
  for (let at = row + 1; at < run.count; at++) {
    const node = run.node[at];
    const caused = run.cause[at] !== NONE && within[run.cause[at]];
    if (!caused && (node === NONE || !reached[node])) continue;
    within[at] = 1;
    if (node !== NONE) reached[node] = 1;
  }
  return within;
}

/**
 * The causes of a row, one after the other, the row itself first.
 * @param {import('./decode.js').Run} run
 * @param {number} row
 * @returns {number[]}
 */
export function chainOf(run, row) {
  const chain = [];
  for (let at = row; at !== NONE && chain.length < 100000; at = run.cause[at]) chain.push(at);
  return chain;
}

/** Whether a row is a violation that was seen when the run was over: no event, but all of them led to it. */
export function isHindsight(run, row) {
  return run.what[row] === WHAT.VIOLATION && run.n[row] === 1;
}

/** Whether a row is a violation whose event is not in the page: there was none, or it was left out. */
export function standsAlone(run, row) {
  return run.what[row] === WHAT.VIOLATION && run.cause[row] === NONE;
}
