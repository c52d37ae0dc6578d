// When something happened, in words.
import { moment as time } from '../../../explorer/page/run/numbers.js';
import { NONE } from '../data/history.js';
import { T } from '../text/strings.js';

/** As many digits as the length of the history needs. */
function inSeconds(history, nanos) {
  const last = history.endTime.length > 0 ? history.endTime[history.count - 1] - history.time[0] : 0;
  return time(nanos, last < 1e6 ? 1 : 1e3);
}

function told(history, nanos, line, place) {
  if (history.head.timed) return T.at(inSeconds(history, nanos), line);
  return line > 0 ? T.line(line) : T.event(place + 1);
}

/** @param {import('../data/history.js').History} history */
export function begun(history, row) {
  return told(history, history.time[row], history.line[row], history.invoked[row]);
}

/** @param {import('../data/history.js').History} history */
export function ended(history, row) {
  return history.completed[row] === NONE ? T.never : told(history, history.endTime[row], history.lastLine[row], history.completed[row]);
}

/** From when to when an operation lasted. */
export function during(history, row) {
  return `${begun(history, row)} – ${ended(history, row)}`;
}
