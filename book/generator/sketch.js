// Reduces a trace to what the figures draw. A trace has megabytes; its sketch is small enough to keep.

/**
 * @typedef {{ name: string, client: boolean }} Node
 * @typedef {{ id: number, t: number, cause: number | null, node: string, event: string, to: string, kind: string, text: string,
 *   passage: string, at?: number, op: number, outcome: string, role: string, name: string, amount: number, fault: number }} TraceRecord
 * @typedef {{ t: number, node: string, role: string }} Change A change of role. A node that crashed is `down`.
 * @typedef {{ t: number, from: string, to: string, kind: string, text: string, arrives: number | null, operation: number }} Message
 * @typedef {{ from: string, to: string, kind: string, count: number }} Link
 * @typedef {{ begin: number, end: number, text: string }} Fault
 * @typedef {{ nodes: Node[], duration: number, changes: Change[], links: Link[], faults: Fault[], invoked: number[],
 *   ok: number[], failed: number[], median: (number | null)[], p99: (number | null)[], counters: Record<string, number[]> }} Sketch
 *   `ok`, `failed` and `counters` are rates a second, with one value for each slice of the run.
 * @typedef {{ times: number[], values: number[] }} Columns
 * @typedef {{ ok: Columns, failed: number[], notes: Record<string, Columns> }} Samples
 *   When operations ended, with the latencies of the successful ones, and when counters grew, with the amounts.
 */

const SLICES = 40;

/** The value at a share of the sorted values. @param {number[]} values @param {number} share */
export function quantile(values, share) {
  return Float64Array.from(values).sort()[Math.ceil(values.length * share) - 1] ?? null;
}

/**
 * @param {string} text A trace.jsonl. @param {Samples} [samples] Its operations and notes, if it does not have them as records.
 * @returns {{ sketch: Sketch, messages: Message[] }}
 */
export function sketchOf(text, samples) {
  const [head, ...lines] = text.trimEnd().split('\n');
  const header = JSON.parse(head);
  /** @type {TraceRecord[]} */
  const records = lines.map((line) => JSON.parse(line));
  // A trace that reached its limit ends early, but still has the violations from after that.
  const duration = header.left_out > 0 ? records.findLast(({ event }) => event !== 'violation')?.t : header.duration_ns;
  const messages = messagesOf(records);
  const sketch = {
    nodes: header.nodes,
    duration,
    changes: changesOf(records),
    links: linksOf(messages),
    faults: faultsOf(records, duration),
    invoked: records.filter((record) => record.event === 'invoke').map((record) => record.t),
    ...seriesOf(samples ?? samplesOf(records), duration),
  };
  return { sketch, messages };
}

/** Each message, with the operation that caused it; these count from 1. @param {TraceRecord[]} records */
function messagesOf(records) {
  /** @type {Map<number | null, number>} */
  const operationOf = new Map();
  /** @type {Map<number | null, Message>} */
  const messages = new Map();
  let operations = 0;
  for (const record of records) {
    if (record.event === 'invoke') operations += 1;
    const operation = record.event === 'invoke' ? operations : (operationOf.get(record.cause) ?? 0);
    operationOf.set(record.id, operation);
    if (record.event === 'send') {
      const { t, node: from, to, kind } = record;
      messages.set(record.id, { t, from, to, kind, text: record.text.slice(0, 110), arrives: record.at ?? null, operation });
    }
    const dropped = record.event === 'drop' && messages.get(record.cause);
    if (dropped) dropped.arrives = null;
  }
  return [...messages.values()];
}

/** @param {Message[]} messages */
function linksOf(messages) {
  /** @type {Map<string, Link>} */
  const links = new Map();
  for (const { from, to, kind } of messages) {
    const key = `${from} ${to} ${kind}`;
    const link = links.get(key) ?? { from, to, kind, count: 0 };
    link.count += 1;
    links.set(key, link);
  }
  return [...links.values()];
}

/** @param {TraceRecord[]} records @returns {Change[]} */
function changesOf(records) {
  const changes = records.filter(({ event }) => event === 'role' || event === 'crash');
  return changes.map(({ t, node, event, role }) => ({ t, node, role: event === 'crash' ? 'down' : role }));
}

/** @param {TraceRecord[]} records @param {number} duration @returns {Fault[]} */
function faultsOf(records, duration) {
  const ends = records.filter(({ event }) => event === 'fault_end');
  return records.filter(({ event }) => event === 'fault_begin').map(({ t, text, fault }) => {
    const end = ends.find((other) => other.fault === fault && other.t >= t);
    return { begin: t, end: end?.t ?? duration, text };
  });
}

/** @param {TraceRecord[]} records */
function samplesOf(records) {
  /** @type {Samples} */
  const samples = { ok: { times: [], values: [] }, failed: [], notes: {} };
  const invoked = new Map();
  for (const { t, event, op, outcome, name, amount } of records) {
    if (event === 'invoke') {
      invoked.set(op, t);
    } else if (event === 'note') {
      samples.notes[name] ??= { times: [], values: [] };
      samples.notes[name].times.push(t);
      samples.notes[name].values.push(amount);
    } else if (event === 'return' && outcome === 'ok') {
      samples.ok.times.push(t);
      samples.ok.values.push(t - invoked.get(op));
    } else if (event === 'return') {
      samples.failed.push(t);
    }
  }
  return samples;
}

/** @param {Samples} samples @param {number} duration */
function seriesOf({ ok, failed, notes }, duration) {
  const perSecond = (1e9 * SLICES) / duration;
  const sliceAt = (/** @type {number} */ t) => Math.min(SLICES - 1, Math.floor((t / duration) * SLICES));
  /** @param {number[]} times @param {number[]} [amounts] */
  const rates = (times, amounts) => {
    const sums = Array.from({ length: SLICES }, () => 0);
    times.forEach((t, index) => { sums[sliceAt(t)] += amounts?.[index] ?? 1; });
    return sums.map((sum) => sum * perSecond);
  };
  /** @type {number[][]} */
  const latencies = Array.from({ length: SLICES }, () => []);
  ok.times.forEach((t, index) => latencies[sliceAt(t)].push(ok.values[index]));
  return {
    ok: rates(ok.times),
    failed: rates(failed),
    median: latencies.map((values) => quantile(values, 0.5)),
    p99: latencies.map((values) => quantile(values, 0.99)),
    counters: Object.fromEntries(Object.entries(notes).map(([name, { times, values }]) => [name, rates(times, values)])),
  };
}
