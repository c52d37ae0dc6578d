// Which operations lie in which lane.
import { NONE, OUTCOME } from './history.js';
import { processName } from './words.js';

/** @typedef {{name: string, processes: number[], rows: Int32Array}} Lane */

/** With fewer processes each has a lane of its own. */
const MANY = 12;

/**
 * Which processes share a lane. A client of Jepsen whose operation ended in doubt goes on as a new process. With many of those, a
 * new process takes the lane of one that ended so, unless that one's last operation took effect later.
 * @param {import('./history.js').History} history
 * @param {(row: number) => boolean} isLate Whether an operation took effect after it had been given up.
 * @returns {{processes: number[], rows: Int32Array}[]}
 */
export function threadsOf(history, isLate) {
  const rows = history.head.processes.map(() => []);
  for (let row = 0; row < history.count; row++) rows[history.process[row]].push(row);
  const present = rows.map((rows, process) => ({ process, rows })).filter(({ rows }) => rows.length > 0);
  const threads = present.length > MANY ? joined(history, present, isLate) : present.map((one) => [one]);
  return threads.map((thread) => ({ processes: thread.map(({ process }) => process), rows: Int32Array.from(thread.flatMap(({ rows }) => rows)) }))
    .sort((one, other) => compare(history, one.processes[0], other.processes[0]));
}

/** Puts each process behind one that ended in doubt before it began. */
function joined(history, present, isLate) {
  const endOf = ({ rows }) => {
    const last = rows[rows.length - 1];
    return history.outcome[last] === OUTCOME.UNKNOWN && !isLate(last) ? history.completed[last] : NONE;
  };
  const ended = present.map((one) => ({ one, at: endOf(one) })).filter(({ at }) => at !== NONE).sort((one, other) => one.at - other.at);
  const [threads, free, threadOf] = [[], [], new Map()];
  let next = 0;
  for (const one of [...present].sort((one, other) => one.rows[0] - other.rows[0])) {
    while (next < ended.length && ended[next].at < history.invoked[one.rows[0]]) free.push(threadOf.get(ended[next++].one));
    const thread = free.shift() ?? threads[threads.push([]) - 1];
    thread.push(one);
    threadOf.set(one, thread);
  }
  return threads;
}

/** The lanes that have something to show, with that alone. @returns {Lane[]} */
export function lanesOf(history, threads, shows) {
  const lanes = threads.map(({ rows }) => rows.filter(shows)).map((rows) => ({ rows, processes: [...new Set(Array.from(rows, (row) => history.process[row]))] }));
  return lanes.filter(({ rows }) => rows.length > 0).map((lane) => ({ ...lane, name: nameOf(history, lane.processes) }));
}

function nameOf(history, processes) {
  if (processes.length === 1) return processName(history, processes[0]);
  return `${processes.slice(0, 3).map((process) => history.head.processes[process]).join(', ')}${processes.length > 3 ? ', …' : ''}`;
}

/** Numbers by their size, other names by their letters. */
function compare(history, one, other) {
  return history.head.processes[one].localeCompare(history.head.processes[other], 'en', { numeric: true });
}

/** The first operation of a lane that may reach a moment: each ends before the next one begins, but for those that ended in doubt. */
export function firstAt(rows, begin, moment) {
  let [low, high] = [0, rows.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (begin(rows[middle]) < moment) low = middle + 1;
    else high = middle;
  }
  return Math.max(0, low - 1);
}
