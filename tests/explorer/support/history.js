// Writes the block of a history by hand, as the Rust side does.
import { column, join } from './block.js';
import { History } from '../../../crates/render/src/history_page/page/data/history.js';

const signed = (number) => (number < 0 ? -2 * number - 1 : 2 * number);

/**
 * A history of events: `[process, function, argument, begin, end, answer]`, with times in milliseconds. Without an end nobody knows
 * whether the operation took effect; it is given up at `gaveUp`.
 */
export function historyOf(operations, { orders = [], keys = [], timed = true, detail = null, nemesis = [], transactions = false, verdict = 'pass' } = {}) {
  const rows = operations.map(([process, name, argument, begin, end, answer, key = -1, gaveUp = null]) => ({ process, name, argument, begin, end, answer, key, gaveUp }));
  rows.sort((one, other) => one.begin - other.begin);
  const moments = rows.flatMap((row) => [row.begin, row.end ?? row.gaveUp].filter((at) => at !== null && at !== undefined)).sort((one, other) => one - other);
  const place = (at) => moments.indexOf(at);
  const list = (values) => [...new Set(values)];
  const [processes, functions] = [list(rows.map((row) => String(row.process))), list(rows.map((row) => row.name))];
  const texts = [];
  const text = (value) => { const known = texts.indexOf(String(value)); return known >= 0 ? known : texts.push(String(value)) - 1; };
  const deltas = (values) => values.map((value, i) => value - (i === 0 ? 0 : values[i - 1]));
  const over = (row) => row.end ?? row.gaveUp ?? null;
  const columns = [
    rows.map((row) => processes.indexOf(String(row.process))), rows.map((row) => functions.indexOf(row.name)), rows.map((row) => row.key + 1),
    rows.map((row) => text(row.argument ?? 'nil')), rows.map((row) => text(row.answer ?? 'nil')),
    rows.map((row) => (row.end !== null ? 0 : row.gaveUp !== null ? 2 : 3)),
    deltas(rows.map((row) => place(row.begin))), rows.map((row) => (over(row) === null ? 0 : place(over(row)) - place(row.begin))),
    deltas(rows.map((row) => place(row.begin) + 1)).map(signed), rows.map((row) => (over(row) === null ? 0 : signed(place(over(row)) - place(row.begin)))),
    deltas(rows.map((row) => (row.begin - rows[0].begin) * 1e6)).map(signed), rows.map((row) => (over(row) === null ? 0 : signed((over(row) - row.begin) * 1e6))),
  ];
  const steps = orders.flatMap((order) => deltas(order.steps).map(signed));
  const states = orders.flatMap((order) => order.steps.map((_, step) => (order.states?.[step] === undefined ? 0 : 1 + text(order.states[step]))));
  const head = {
    version: 1, faultlab: '0', title: 'made by hand', model: 'register', verdict, headline: 'as it is', text: '', detail, timed, transactions,
    begin: rows[0].begin * 1e6, operations: rows.length, events: moments.length, processes, functions, keys, nemesis,
    orders: orders.map(({ steps, states: _, ...order }) => ({ operations: rows.length, reach: 'whole', silent: 0, initial: 'holds nil', ...order, steps: steps.length })),
  };
  const encode = (value) => new TextEncoder().encode(value);
  return new History(join([encode(JSON.stringify(head)), encode(texts.join('')), column(texts.map((one) => one.length)), ...[...columns, steps, states].map(column)]));
}
