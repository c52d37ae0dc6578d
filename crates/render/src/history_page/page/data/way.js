// The order of a key as it is drawn: its steps, and when each takes effect.
import { effects } from './axis.js';
import { NONE } from './history.js';
import { lowerBound } from './sorted.js';

/** The steps of an order that are shown. */
export class Way {
  /** @param {import('./history.js').History} history @param {import('./history.js').Order} order @param {(row: number) => boolean} shows */
  constructor(history, order, shows) {
    /** The numbers of the steps, from 1. */
    this.steps = Array.from(order.steps, (_, place) => place + 1).filter((step) => shows(order.steps[step - 1]));
    this.rows = Int32Array.from(this.steps, (step) => order.steps[step - 1]);
    this.effects = effects(history, this.rows);
  }

  /** The moment at which a step takes effect, or the last one before it that is shown; `null` if there is none. */
  momentOf(step, axis) {
    const place = lowerBound(this.steps, step + 1) - 1;
    return place < 0 ? null : axis.between(this.effects[place]);
  }

  /** How many steps lie before a moment. */
  before(moment, axis) {
    const place = this.placeAt(moment, axis);
    return place < this.steps.length ? this.steps[place] - 1 : this.steps[this.steps.length - 1] ?? 0;
  }

  /** The first place whose step takes effect at a moment or later. */
  placeAt(moment, axis) {
    let [low, high] = [0, this.rows.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (axis.between(this.effects[middle]) < moment) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The order of a key, with the place of each operation in it; `null` if none is known. @param {import('./history.js').History} history */
export function orderOf(history, key) {
  const { orders, count } = history;
  const found = orders.length === 1 ? orders[0] : orders.find((order) => order.key === key && key !== NONE);
  if (!found || found.reach === 'unknown') return null;
  if (!found.place) {
    found.place = new Int32Array(count);
    found.steps.forEach((row, step) => { found.place[row] = step + 1; });
  }
  return found;
}

/** Tells whether an operation took effect after it had been given up, as far as the orders say. */
export function lateness(history) {
  const late = new Set();
  for (const { steps } of history.orders) {
    const at = effects(history, steps);
    steps.forEach((row, step) => { if (!history.isOver(row) && at[step] > history.completed[row]) late.add(row); });
  }
  return (row) => late.has(row);
}
