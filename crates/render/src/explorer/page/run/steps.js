// Events: what happened at one stroke. An event is what a node handled, with everything that it did about it.
//
// Records are numbered, and each event leaves one number free after its last record; a violation that was seen then has that
// number. So an event begins where a number was left out since the last record that is no violation.
import { standsAlone } from './causality.js';
import { WHAT } from './kinds.js';

/**
 * For each row the row at which its event begins.
 * @param {import('./decode.js').Run} run
 * @returns {Int32Array}
 */
export function eventBegins(run) {
  const begins = new Int32Array(run.count);
  let begin = 0;
  let last = -1;
  for (let row = 0; row < run.count; row++) {
    if (run.what[row] === WHAT.VIOLATION) {
      // What was seen when the run was over belongs to no event, what was seen after one that was left out to none in the page.
      if (standsAlone(run, row)) begin = row;
    } else {
      if (run.id[row] > last + 1) begin = row;
      last = run.id[row];
    }
    begins[row] = begin;
  }
  return begins;
}

/** The last row of the event that a row belongs to. @param {Int32Array} begins @param {number} row */
export function eventEnd(begins, row) {
  let end = row;
  while (end + 1 < begins.length && begins[end + 1] === begins[row]) end++;
  return end;
}
