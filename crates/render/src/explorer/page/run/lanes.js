// What nodes were and went through: intervals instead of records.
import { NONE, WHAT } from './kinds.js';

/**
 * @typedef {{from: number, to: number}} Interval In nanoseconds.
 * @typedef {object} Lane
 * @property {number} node
 * @property {(Interval & {role: number})[]} roles Places in the head's names.
 * @property {Interval[]} down
 * @property {Interval[]} paused
 * @property {(Interval & {name: number})[]} impaired
 * @property {{time: number, row: number}[]} clockSteps
 * @property {{time: number, row: number, role: number}[]} changes Every change of role after the first.
 */
/** @typedef {Interval & {fault: number, text: string, row: number, groups: number[][], ends: number[]}} Fault */
/**
 * @typedef {object} Operations Columns with one entry an operation, by invocation.
 * @property {number} count
 * @property {Int32Array} client
 * @property {Float64Array} from
 * @property {Float64Array} to Infinite if it has not ended.
 * @property {Int8Array} result
 * @property {Int32Array} begin Row.
 * @property {Int32Array} end Row.
 * @property {Int32Array[]} byClient
 */

/** Records that say what was wrong, and what nodes were. */
const TELLING = [WHAT.START, WHAT.ROLE, WHAT.FAULT_BEGIN, WHAT.FAULT_END, WHAT.SETTLE, WHAT.CRASH, WHAT.PAUSE, WHAT.RESUME,
  WHAT.IMPAIRED, WHAT.MENDED, WHAT.CLOCK_STEP, WHAT.PANIC];

/** In place of a fault's number: the phase in which the run settles. */
export const SETTLING = -2;

/**
 * @param {import('./decode.js').Run} run
 * @returns {{lanes: Lane[], faults: Fault[]}}
 */
export function lanesOf(run) {
  const horizon = run.head.cut ?? run.head.end;
  const lanes = run.head.nodes.map((_, node) => (
    { node, roles: [], down: [], paused: [], impaired: [], clockSteps: [], changes: [] }));
  const open = lanes.map(() => ({ up: 0, down: NaN, paused: NaN, role: NONE, impaired: [] }));
  const faults = [];
  const openFaults = new Map();
  let part = 0;
  for (const row of run.rows(...TELLING)) {
    const what = run.what[row];
    const time = run.time[row];
    if (what === WHAT.FAULT_BEGIN || what === WHAT.SETTLE) {
      const parts = run.head.parts[part++];
      const fault = what === WHAT.SETTLE ? SETTLING : run.n[row];
      const before = openFaults.get(fault);
      if (before) before.to = time;
      const span = { fault, text: parts.text, row, from: time, to: horizon, ends: parts.ends,
        groups: what === WHAT.SETTLE ? [] : parts.groups };
      openFaults.set(fault, span);
      faults.push(span);
    } else if (what === WHAT.FAULT_END) {
      const before = openFaults.get(run.n[row]);
      if (before) before.to = time;
      openFaults.delete(run.n[row]);
    } else if (run.node[row] !== NONE) {
      take(run, row, lanes[run.node[row]], open[run.node[row]]);
    }
  }
  lanes.forEach((lane, node) => finish(lane, open[node], horizon));
  return { lanes, faults };
}

function take(run, row, lane, open) {
  const time = run.time[row];
  switch (run.what[row]) {
    case WHAT.START:
      if (!Number.isNaN(open.down)) {
        lane.down.push({ from: open.down, to: time });
        open.down = NaN;
        open.up = time;
      }
      break;
    case WHAT.CRASH:
    case WHAT.PANIC:
      closeRole(lane, open, time);
      if (!Number.isNaN(open.paused)) lane.paused.push({ from: open.paused, to: time });
      open.paused = NaN;
      if (Number.isNaN(open.down)) open.down = time;
      break;
    case WHAT.PAUSE:
      if (Number.isNaN(open.paused)) open.paused = time;
      break;
    case WHAT.RESUME:
      if (!Number.isNaN(open.paused)) lane.paused.push({ from: open.paused, to: time });
      open.paused = NaN;
      break;
    case WHAT.IMPAIRED:
      open.impaired.push({ name: run.name[row], from: time, to: Infinity });
      break;
    case WHAT.MENDED: {
      const place = open.impaired.findIndex((span) => span.name === run.name[row]);
      if (place >= 0) lane.impaired.push({ ...open.impaired.splice(place, 1)[0], to: time });
      break;
    }
    case WHAT.CLOCK_STEP:
      lane.clockSteps.push({ time, row });
      break;
    case WHAT.ROLE:
      if (open.role !== NONE && open.role !== run.name[row]) {
        lane.changes.push({ time, row, role: run.name[row] });
        const up = !Number.isNaN(open.up);
        closeRole(lane, open, time);
        open.up = up ? time : NaN;
      }
      open.role = run.name[row];
      break;
  }
}

/** A role that lasted no time was never seen. */
function closeRole(lane, open, time) {
  if (open.up < time) lane.roles.push({ role: open.role, from: open.up, to: time });
  open.up = NaN;
}

function finish(lane, open, horizon) {
  closeRole(lane, open, horizon);
  if (!Number.isNaN(open.down)) lane.down.push({ from: open.down, to: horizon });
  if (!Number.isNaN(open.paused)) lane.paused.push({ from: open.paused, to: horizon });
  for (const span of open.impaired) lane.impaired.push({ ...span, to: horizon });
}

/**
 * @param {import('./decode.js').Run} run
 * @returns {Operations}
 */
export function operationsOf(run) {
  const found = { client: [], from: [], to: [], result: [], begin: [], end: [] };
  const open = new Map();
  const byClient = run.head.nodes.map(() => []);
  for (const row of run.rows(WHAT.INVOKE, WHAT.RETURN)) {
    if (run.what[row] === WHAT.INVOKE) {
      open.set(run.n[row], found.client.length);
      byClient[run.node[row]].push(found.client.length);
      found.client.push(run.node[row]);
      found.from.push(run.time[row]);
      found.to.push(Infinity);
      found.result.push(-1);
      found.begin.push(row);
      found.end.push(NONE);
    } else if (open.has(run.n[row])) {
      const place = open.get(run.n[row]);
      open.delete(run.n[row]);
      found.to[place] = run.time[row];
      found.result[place] = run.m[row];
      found.end[place] = row;
    }
  }
  return {
    count: found.client.length,
    client: Int32Array.from(found.client), from: Float64Array.from(found.from), to: Float64Array.from(found.to),
    result: Int8Array.from(found.result), begin: Int32Array.from(found.begin), end: Int32Array.from(found.end),
    byClient: byClient.map((list) => Int32Array.from(list)),
  };
}
