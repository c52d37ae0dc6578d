// What a pattern says about its own run: its tables, its sentences and the nodes that are unwell. Times are nanoseconds. Nothing here draws.
import { NONE } from '../run/kinds.js';
import { said } from '../text/gettext.js';

/** @typedef {{series: number} | 'plain' | 'quiet' | 'wrong' | 'pending' | 'done'} Ink */
/** @typedef {{text: string, ink: Ink, expires?: number}} Cell */
/** @typedef {[since: number, cells: Cell[]]} RowState */
/** @typedef {{title: string, rows: {name: string, states: RowState[]}[]}} Table */
/** @typedef {{record: number, text: string, weight: 'routine' | 'key' | 'harm'}} Told */
/** @typedef {{since: number, node: number, text: string}} Trouble */

/** A run with so few sentences lists all of them among its key events. */
const FEW_SENTENCES = 40;

export class Narration {
  /** @param {import('./scene.js').Model} model */
  constructor(model) {
    /** @type {{tables?: Table[], events?: Told[], troubles?: Trouble[], ends_at?: number}} */
    const { tables = [], events = [], troubles = [], ends_at: end = Infinity } = model.head.summary.drawing?.narration ?? {};
    this.tables = tables.filter(({ rows }) => rows.some(({ states }) => states.length > 0));
    /** @type {string} */
    this.pattern = model.head.pattern;
    /** Whether the tables tell the state of the nodes. Raft has its logs for that, and a table only of requests, which stories show. */
    this.showsNodes = this.tables.length > 0 && this.pattern !== 'raft';
    /** From this time on it knows nothing. */
    this.end = end;
    /** When a disk may first have lost writes that it had confirmed. Few patterns are made for that, so their tables may miss its harm. */
    this.unsureFrom = model.faults.find(({ text }) => wipes(text) || text.startsWith('syncs lie '))?.from ?? Infinity;
    this.isShort = events.length <= FEW_SENTENCES;
    /** The sentences by the last row of their event. A page may lack the rows of some. @type {Map<number, Told[]>} */
    this.told = new Map();
    for (const event of events) {
      const row = model.rowOf(event.record);
      if (row !== NONE) append(this.told, model.eventOf(row).end, event);
    }
    /** The last rows of the events that do harm. */
    this.harms = [...this.told].filter(([, told]) => told.some(({ weight }) => weight === 'harm')).map(([row]) => row);
    const timeOfFirst = (/** @type {number[]} */ rows) => (rows.length > 0 ? model.run.time[rows[0]] : Infinity);
    /** Between these times a property has been violated, and the pattern has told of no harm. */
    this.untold = { from: timeOfFirst(model.violations), to: timeOfFirst(this.harms) };
    /** @type {Map<number, Trouble[]>} */
    this.troubles = new Map();
    for (const trouble of troubles) append(this.troubles, trouble.node, trouble);
  }

  /** One of its texts in the reader's language. Each pattern has its own topic. @param {string} text */
  words(text) {
    return said(text, `narration of ${this.pattern}`);
  }

  /** The last rows of its key events. */
  keys() {
    return [...this.told].filter(([, told]) => this.isShort || told.some(({ weight }) => weight !== 'routine')).map(([row]) => row);
  }

  /** What it says about the event that ends with a row: the sentences that matter most. @param {number} row */
  about(row) {
    const told = this.told.get(row) ?? [];
    const notable = told.filter(({ weight }) => weight !== 'routine');
    const harms = told.filter(({ weight }) => weight === 'harm');
    const chosen = notable.length > 2 && harms.length > 0 ? harms : notable.length > 0 ? notable : told;
    return { texts: chosen.slice(0, 2).map(({ text }) => this.words(text)), isHarm: harms.length > 0 };
  }

  /** What is wrong with a node that runs; empty if nothing is. @param {number} node @param {number} time */
  troubleOf(node, time) {
    const trouble = this.troubles.get(node)?.findLast(({ since }) => since <= time);
    return trouble?.text ? this.words(trouble.text) : '';
  }
}

/** Whether a fault is a crash that wipes the disk. @param {string} fault */
export function wipes(fault) {
  return fault.includes(', wipe the disk');
}

/** The state of a row at a time. @param {RowState[]} states @param {number} time @returns {RowState | undefined} */
export function stateAt(states, time) {
  let [low, high] = [0, states.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (states[middle][0] <= time) low = middle + 1;
    else high = middle;
  }
  return states[low - 1];
}

/** @template T @param {Map<number, T[]>} lists @param {number} key @param {T} item */
function append(lists, key, item) {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
}
