// Where two runs part.
import { NONE } from './kinds.js';

const COLUMNS = ['time', 'node', 'what', 'peer', 'n', 'm'];

/**
 * The first row that differs; `NONE` if the runs are the same, or if one of them leaves records out.
 * @param {import('./decode.js').Run} one
 * @param {import('./decode.js').Run} other
 */
export function firstDifference(one, other) {
  if (one.head.left_out.window || other.head.left_out.window) return NONE;
  const least = Math.min(one.count, other.count);
  for (let row = 0; row < least; row++) {
    if (COLUMNS.some((column) => one[column][row] !== other[column][row])) return row;
    if (nameOf(one, row) !== nameOf(other, row) || textOf(one, row) !== textOf(other, row)) return row;
  }
  return one.count === other.count ? NONE : least;
}

function nameOf(run, row) {
  return run.name[row] === NONE ? '' : run.head.names[run.name[row]];
}

function textOf(run, row) {
  return run.text[row] === NONE ? '' : run.texts.get(run.text[row]);
}
