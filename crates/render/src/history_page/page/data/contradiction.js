// What contradicts what: the operation that fits nowhere, or transactions that each came before the next.
import { NONE } from './history.js';

/**
 * @typedef {object} Contradiction
 * @property {string} title What it is called.
 * @property {string} why A sentence.
 * @property {number} key The key concerned, if there is one.
 * @property {number[]} culprits Rows that fit nowhere.
 * @property {number[]} rows All rows that it takes to see it, in order.
 * @property {{from: number, to: number, why: string, reason: string}[]} cycle Each came before the next, and the last before the first.
 * @property {string[]} story Sentences that belong to no step of the cycle.
 * @property {Map<number, string>} [names] What the sentences call the operations.
 */

/** @param {import('./history.js').History} history @returns {Contradiction[]} */
export function contradictionsOf(history) {
  const stuck = history.orders.filter(({ violation }) => violation).map(({ key, violation }) => ({
    title: '', why: violation.conflict, key, culprits: [violation.culprit], rows: sorted(violation.window), cycle: [], story: [violation.state],
  }));
  return stuck.length > 0 ? stuck : [...ofAnomalies(history), ...ofOperations(history)];
}

function sorted(rows) {
  return [...new Set(rows)].filter((row) => row !== NONE).sort((one, other) => one - other);
}

/** The examples of each anomaly of a report on transactions. */
function ofAnomalies(history) {
  const { anomalies = [] } = history.head.detail ?? {};
  return anomalies.flatMap(({ anomaly, meaning, examples }) => examples.map(({ transactions, story, cycle }) => {
    const rowOf = new Map(transactions.map(({ name, line }) => [name, history.rowOfLine(line)]));
    const steps = cycle.map(({ from, to, why }, step) => ({ from: rowOf.get(from) ?? NONE, to: rowOf.get(to) ?? NONE, why, reason: story[step] }));
    const rows = sorted([...rowOf.values()]);
    return { title: anomaly, why: meaning, key: NONE, culprits: cycle.length > 0 ? [] : rows.slice(0, 1), rows, cycle: steps, story: story.slice(cycle.length), names: new Map([...rowOf].map(([name, row]) => [row, name])) };
  }));
}

/** What other judgements name: operations with their lines. */
function ofOperations(history) {
  const { culprit, order = [], conflict } = history.head.detail ?? {};
  if (!culprit?.line) return [];
  const row = history.rowOfLine(culprit.line);
  const rows = sorted([row, ...order.map(({ line }) => history.rowOfLine(line))]);
  return row === NONE ? [] : [{ title: '', why: conflict, key: history.key[row], culprits: [row], rows, cycle: [], story: [] }];
}
