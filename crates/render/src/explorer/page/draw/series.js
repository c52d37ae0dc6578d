// Numbers over time, for charts: counts, quantiles and windows, taken from operations and counters.
import { RESULT, SLOT, WHAT } from '../run/kinds.js';
import { lowerBound } from '../run/messages.js';

/** Half-second windows: users notice a longer wait. */
export const WINDOW = 5e8;

/** A round length of time of which about `count` fit into a stretch. */
export function binWidth(stretch, count) {
  const least = stretch / count;
  const power = 10 ** Math.floor(Math.log10(least));
  return [1, 2, 5, 10].map((digit) => digit * power).find((width) => width >= least) ?? 10 * power;
}

/**
 * The operations that ended, in order of their end, so that those of a stretch of time can be found.
 * @param {import('../run/lanes.js').Operations} operations
 */
export function endings(operations) {
  const order = [];
  for (let op = 0; op < operations.count; op++) if (operations.result[op] >= 0) order.push(op);
  order.sort((one, other) => operations.to[one] - operations.to[other] || one - other);
  return {
    count: order.length,
    time: Float64Array.from(order, (op) => operations.to[op]),
    latency: Float64Array.from(order, (op) => operations.to[op] - operations.from[op]),
    result: Int8Array.from(order, (op) => operations.result[op]),
  };
}

/**
 * Bins of a stretch of time: how many operations ended in each, by result, and quantiles of latency of those that took effect.
 * @param {ReturnType<typeof endings>} ended
 */
export function bins(ended, from, to, width) {
  const first = Math.max(0, Math.floor(from / width));
  const found = [];
  let at = lowerBound(ended.time, first * width);
  for (let bin = first; bin * width < to; bin++) {
    const next = lowerBound(ended.time, (bin + 1) * width);
    const counts = [0, 0, 0];
    const latencies = [];
    // Of a great many every n-th stands for all.
    const step = Math.max(1, Math.floor((next - at) / 2000));
    for (let i = at; i < next; i++) {
      counts[ended.result[i]]++;
      if (ended.result[i] === RESULT.OK && (i - at) % step === 0) latencies.push(ended.latency[i]);
    }
    latencies.sort((a, b) => a - b);
    const quantile = (share) => latencies[Math.min(latencies.length - 1, Math.ceil(share * latencies.length) - 1)];
    found.push({ from: bin * width, to: (bin + 1) * width, counts, median: quantile(0.5), high: quantile(0.99) });
    at = next;
  }
  return found;
}

/** What clients met in a window of time. */
export const MET = Object.freeze({ NOTHING: 0, SILENCE: 1, SERVICE: 2 });

/**
 * For each half-second window of a run whether an operation took effect in it, whether one was under way in vain, or whether there was none.
 * @param {import('../run/lanes.js').Operations} operations @param {number} end
 * @returns {Uint8Array}
 */
export function windows(operations, end) {
  const met = new Uint8Array(Math.max(1, Math.ceil(end / WINDOW)));
  const place = (time) => Math.min(met.length - 1, Math.floor(time / WINDOW));
  // How many operations are under way: they begin in a window, and end after another.
  const change = new Int32Array(met.length + 1);
  for (let op = 0; op < operations.count; op++) {
    change[place(operations.from[op])]++;
    change[place(Math.min(operations.to[op], end)) + 1]--;
  }
  let open = 0;
  for (let at = 0; at < met.length; at++) {
    open += change[at];
    if (open > 0) met[at] = MET.SILENCE;
  }
  for (let op = 0; op < operations.count; op++) {
    if (operations.result[op] === RESULT.OK) met[place(operations.to[op])] = MET.SERVICE;
  }
  return met;
}

/**
 * When each counter was counted, and how far it got.
 * @param {import('../run/model.js').Model} model
 * @returns {{name: number, times: Float64Array, total: number}[]} The rarest first: they tell most.
 */
export function counters(model) {
  const { run } = model;
  const found = new Map(model.counters.map(({ name }) => [name, { times: [], total: 0 }]));
  for (const row of run.rows(WHAT.NOTE)) {
    const counter = found.get(run.name[row]);
    counter.total += run.n[row];
    counter.times.push(run.time[row]);
  }
  return [...found].map(([name, { times, total }]) => ({ name, total, times: Float64Array.from(times) }));
}

/**
 * The gauges of services, each with its numbers in every run.
 * @param {import('../run/model.js').Model[]} models
 * @returns {{name: string, group: string, most: number, series: {times: number[], counts: number[]}[]}[]}
 */
export function gauges(models) {
  const found = new Map();
  models.forEach(({ head }, index) => {
    for (const { name, group, most, step, at, values } of head.gauges ?? []) {
      const key = `${name} ${group}`;
      if (!found.has(key)) found.set(key, { name, group, most: 0, series: models.map(() => ({ times: [], counts: [] })) });
      const gauge = found.get(key);
      gauge.most = Math.max(gauge.most, most);
      let stretch = 0;
      gauge.series[index] = { times: at.map((later) => (stretch += later) * step), counts: values };
    }
  });
  return [...found.values()];
}

/**
 * How many inputs wait at all nodes together, where states tell it.
 * @param {import('../run/model.js').Model} model
 */
export function waiting(model) {
  const { labels, nodes } = model.head;
  const slot = labels.findIndex(([slot]) => slot === SLOT.INBOX);
  const found = { times: [], counts: [], most: 0 };
  if (slot < 0) return found;
  const { moments, time } = model.run;
  const counts = new Float64Array(nodes.length);
  let sum = 0;
  for (let moment = 0; moment < moments.node.length; moment++) {
    const node = moments.node[moment];
    for (let i = moments.begin[moment]; i < moments.begin[moment + 1]; i++) {
      if (moments.label[i] !== slot) continue;
      const count = Math.max(0, moments.value[i]);
      sum += count - counts[node];
      counts[node] = count;
      found.times.push(time[moments.row[moment]]);
      found.counts.push(sum);
      found.most = Math.max(found.most, sum);
    }
  }
  return found;
}
