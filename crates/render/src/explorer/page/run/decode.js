// From a block to the columns of a run.
import { Reader, Texts } from './bytes.js';
import { NONE, SLOT } from './kinds.js';

/**
 * @typedef {object} Run
 * @property {any} head What is small: title, nodes, names, what was left out.
 * @property {number} count How many records there are; a record's place is its *row*.
 * @property {Float64Array} id The records' numbers in the run.
 * @property {Float64Array} time Nanoseconds since the run began.
 * @property {Int32Array} cause The row of the cause; `NONE` if there is none or it was left out.
 * @property {Int32Array} node
 * @property {Uint8Array} what
 * @property {Int32Array} peer
 * @property {Int32Array} name
 * @property {Int32Array} text
 * @property {Float64Array} n
 * @property {Float64Array} m
 * @property {Texts} texts
 * @property {Moments} moments
 * @property {(...whats: number[]) => Int32Array} rows The rows of records of these kinds, in order.
 */

/**
 * @typedef {object} Moments Which nodes events changed, in order.
 * @property {Texts} texts The values that are texts.
 * @property {Int32Array} row The last row of the event.
 * @property {Int32Array} node
 * @property {Int32Array} begin Where the moment's changes begin; one more entry than moments.
 * @property {Int32Array} label
 * @property {Float64Array} value `NONE` if the line is gone.
 */

/**
 * @param {Uint8Array} bytes
 * @returns {Run}
 */
export function decode(bytes) {
  const all = new Reader(bytes);
  const head = JSON.parse(new TextDecoder().decode(all.section().bytes));
  if (head.version !== 2) throw new Error(`this page reads version 2 of the format, not ${head.version}`);
  return new Columns(head, all);
}

const ORDER = ['id', 'time', 'cause', 'node', 'what', 'peer', 'name', 'text', 'n', 'm'];

/** The columns of a block. Those that the first picture does not need are decoded on first use. */
class Columns {
  constructor(head, all) {
    const count = head.records;
    this.head = head;
    this.count = count;
    this.texts = new Texts(all.section().bytes, all.section());
    const sections = Object.fromEntries(ORDER.map((name) => [name, all.section()]));
    this.sections = sections;
    const { labels, ...states } = JSON.parse(new TextDecoder().decode(all.section().bytes));
    Object.assign(head, { states, labels });
    this.rest = all;
    this.time = sums(sections.time, count);
    this.n = sections.n.numbers(count);
    this.m = sections.m.numbers(count);
    this.node = new Int32Array(sections.node.numbers(count, -1));
    this.name = new Int32Array(sections.name.numbers(count, -1));
    this.what = new Uint8Array(sections.what.numbers(count));
    this.rows = rowsByKind(this.what);
  }

  get id() {
    return (this.ids ??= sums(this.sections.id, this.count));
  }

  get cause() {
    return (this.causes ??= causes(this.sections.cause, this.count));
  }

  get peer() {
    return (this.peers ??= new Int32Array(this.sections.peer.numbers(this.count, -1)));
  }

  get text() {
    return (this.textNumbers ??= textColumn(this.sections.text, this.cause));
  }

  get moments() {
    return (this.changes ??= moments(this.rest, this.head, this.time));
  }
}

/** Sorts rows by kind once, so that a search for a few need not go through all. @param {Uint8Array} what @returns {Run['rows']} */
function rowsByKind(what) {
  const begin = new Int32Array(257);
  for (let row = 0; row < what.length; row++) begin[what[row] + 1]++;
  for (let kind = 0; kind < 256; kind++) begin[kind + 1] += begin[kind];
  const next = begin.slice();
  const sorted = new Int32Array(what.length);
  for (let row = 0; row < what.length; row++) sorted[next[what[row]]++] = row;
  return (...kinds) => {
    const parts = kinds.map((kind) => sorted.subarray(begin[kind], begin[kind + 1])).filter((part) => part.length > 0);
    if (parts.length < 2) return parts[0] ?? new Int32Array(0);
    const all = new Int32Array(parts.reduce((sum, part) => sum + part.length, 0));
    parts.reduce((at, part) => (all.set(part, at), at + part.length), 0);
    return all.sort();
  };
}

/** Numbers from differences. */
function sums(reader, count) {
  const values = reader.numbers(count);
  for (let i = 1; i < count; i++) values[i] += values[i - 1];
  return values;
}

function causes(reader, count) {
  const values = new Int32Array(reader.numbers(count));
  for (let i = 0; i < count; i++) values[i] = values[i] < 2 ? NONE : i - (values[i] - 1);
  return values;
}

function textColumn(reader, cause) {
  const values = new Int32Array(cause.length);
  let used = 0;
  for (let i = 0; i < values.length; i++) {
    const number = reader.next();
    if (number === 0) values[i] = NONE;
    else if (number === 1) values[i] = values[cause[i]];
    else values[i] = number === 2 ? used++ : number - 3;
  }
  return values;
}

/** @returns {Moments} */
function moments(all, head, time) {
  const texts = new Texts(all.section().bytes, all.section());
  const count = head.states.moments;
  const row = new Int32Array(sums(all.section(), count));
  const node = new Int32Array(all.section().numbers(count));
  const counts = all.section();
  const begin = new Int32Array(count + 1);
  for (let i = 0; i < count; i++) begin[i + 1] = begin[i] + counts.next();
  const label = new Int32Array(all.section().numbers(begin[count]));
  const value = new Float64Array(begin[count]);
  const values = all.section();
  let used = 0;
  for (let moment = 0; moment < count; moment++) {
    for (let i = begin[moment]; i < begin[moment + 1]; i++) {
      const number = values.next();
      const slot = head.labels[label[i]][0];
      if (number === 0) value[i] = NONE;
      else if (slot === SLOT.STATE || slot === SLOT.DURABLE) value[i] = number === 1 ? used++ : number - 2;
      else value[i] = number - 1 + (slot === SLOT.ALARM ? time[row[moment]] : 0);
    }
  }
  return { texts, row, node, begin, label, value };
}
