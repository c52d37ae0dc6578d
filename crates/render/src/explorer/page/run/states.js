// The state of a node at any row, from the changes that were recorded.
import { SLOT } from './kinds.js';
import { lowerBound } from './messages.js';

/** After as many of a node's moments its state is kept whole. */
const STRIDE = 128;

/**
 * @typedef {object} Value A line of a state.
 * @property {number} label A place in the head's labels.
 * @property {number} slot
 * @property {string} name
 * @property {number} value The number of a text, a time or a count.
 */

/** States of all nodes; what is needed of a node is prepared when it is first asked for. */
export class States {
  /** @param {import('./decode.js').Run} run */
  constructor(run) {
    this.run = run;
    /** @type {Map<number, {moments: Int32Array, rows: Int32Array, kept: Map<number, number>[]}>} */
    this.nodes = new Map();
    const { from, to } = run.head.states;
    this.from = from;
    this.to = to;
  }

  /** For each label whether its value ever changes on a node: what never does is a setting. */
  get changing() {
    this.changingLabels ??= changingLabels(this.run);
    return this.changingLabels;
  }

  /** Whether states at this time are known. @param {number} time */
  knows(time) {
    return this.from <= time && time <= this.to && this.run.moments.row.length > 0;
  }

  /**
   * The values of a node's lines after a row, by label.
   * @param {number} node @param {number} row @returns {Map<number, number>}
   */
  valuesAt(node, row) {
    const { moments, rows, kept } = this.prepare(node);
    const count = lowerBound(rows, row + 1);
    const values = new Map(kept[Math.floor(count / STRIDE)]);
    for (let i = count - (count % STRIDE); i < count; i++) apply(this.run.moments, moments[i], values);
    return values;
  }

  /**
   * A node's lines after a row, in their order.
   * @param {number} node @param {number} row @returns {Value[]}
   */
  at(node, row) {
    const values = [...this.valuesAt(node, row)].sort((one, other) => one[0] - other[0]);
    return values.map(([label, value]) => this.value(label, value));
  }

  value(label, value) {
    const [slot, name] = this.run.head.labels[label];
    return { label, slot, name, value };
  }

  /** The text of a value that is one. @param {Value} value */
  textOf(value) {
    const isText = value.slot === SLOT.STATE || value.slot === SLOT.DURABLE;
    return isText ? this.run.moments.texts.get(value.value) : String(value.value);
  }

  /**
   * What changed on a node between two rows: labels with the value before, if there was one.
   * @param {number} node @param {number} before @param {number} after
   * @returns {Map<number, number | undefined>}
   */
  changes(node, before, after) {
    const [old, now] = [this.valuesAt(node, before), this.valuesAt(node, after)];
    const changed = new Map();
    for (const [label, value] of now) if (old.get(label) !== value) changed.set(label, old.get(label));
    for (const [label, value] of old) if (!now.has(label)) changed.set(label, value);
    return changed;
  }

  prepare(node) {
    const known = this.nodes.get(node);
    if (known) return known;
    const all = this.run.moments;
    const mine = [];
    for (let i = 0; i < all.node.length; i++) if (all.node[i] === node) mine.push(i);
    const values = new Map();
    const kept = [new Map()];
    mine.forEach((moment, place) => {
      apply(all, moment, values);
      if ((place + 1) % STRIDE === 0) kept.push(new Map(values));
    });
    const prepared = { moments: Int32Array.from(mine), rows: Int32Array.from(mine, (moment) => all.row[moment]), kept };
    this.nodes.set(node, prepared);
    return prepared;
  }
}

function apply(moments, moment, values) {
  for (let i = moments.begin[moment]; i < moments.begin[moment + 1]; i++) {
    if (moments.value[i] < 0) values.delete(moments.label[i]);
    else values.set(moments.label[i], moments.value[i]);
  }
}

function changingLabels(run) {
  const changing = new Uint8Array(run.head.labels.length);
  const seen = new Map();
  const { moments } = run;
  for (let moment = 0; moment < moments.node.length; moment++) {
    for (let i = moments.begin[moment]; i < moments.begin[moment + 1]; i++) {
      const label = moments.label[i];
      if (changing[label]) continue;
      const key = label * 65536 + moments.node[moment];
      if (seen.has(key) && seen.get(key) !== moments.value[i]) changing[label] = 1;
      seen.set(key, moments.value[i]);
    }
  }
  return changing;
}
