// What a figure reads from the summary of a run.
import { duration, number, percent } from './text.js';

/**
 * @typedef {{ name: string, claim: string, standing: string, status: string, seen?: string, untested?: string }} Judged
 * @typedef {{ title: string, pattern: string, seed: number, verdict: string, digest: string, properties: Judged[],
 *   operations: Record<string, number | null> & { remarks?: Record<string, Record<string, number>> },
 *   counters: Record<string, number>, messages: Record<string, { sent: number }>,
 *   gauges?: Record<string, Record<string, { most: number }>> }} Summary
 */

/** A count whose name ends in a unit of time is a duration. @param {string} name @param {number} value */
function withUnit(name, value) {
  const nanoseconds = { _ns: 1, _us: 1e3, _ms: 1e6 }[name.slice(-3)];
  return nanoseconds ? duration(value * nanoseconds) : number(value);
}

/** The numbers of a run by their names, with their units. @param {Summary} summary */
export function numbersOf(summary) {
  const { operations, counters, messages } = summary;
  const { ok, invoked, availability_ppm: availability } = operations;
  /** @type {Record<string, string>} */
  const numbers = {};
  for (const [counter, value] of Object.entries(counters)) numbers[counter] = withUnit(counter, value);
  for (const [topic, counts] of Object.entries(operations.remarks ?? {})) {
    for (const [count, value] of Object.entries(counts)) numbers[`${topic}.${count}`] = withUnit(count, value);
  }
  for (const outcome of ['ok', 'failed', 'unknown', 'invoked']) numbers[outcome] = number(operations[outcome] ?? 0);
  for (const statistic of ['p50', 'p99', 'max']) {
    const latency = operations[`latency_${statistic}_ns`];
    numbers[statistic] = ok && typeof latency === 'number' ? duration(latency) : 'none';
  }
  const ended = (invoked ?? 0) - (operations.open ?? 0) + (operations.stuck ?? 0);
  numbers.success = ended ? percent((ok ?? 0) / ended) : 'none';
  numbers.availability = typeof availability === 'number' ? percent(availability / 1e6) : 'none';
  numbers.uptime = numbers.availability;
  numbers.messages = number(Object.values(messages).reduce((sum, { sent }) => sum + sent, 0));
  return numbers;
}

/** The highest value of a gauge. Those that stay at zero are left out. @param {Summary['gauges']} gauges @param {string} name As in `most:waiting`. */
export function mostOf(gauges, name) {
  return number(Math.max(0, ...Object.values(gauges?.[name.slice('most:'.length)] ?? {}).map(({ most }) => most)));
}

/** The properties that broke and that the scenario judges. @param {Pick<Summary, 'properties'>} summary */
export function brokenOf({ properties }) {
  return properties.filter(({ standing, status }) => standing === 'broken' && status !== 'ignored');
}

/** How a property stands, even if the scenario ignores it. Some settings leave one out. @param {Pick<Summary, 'properties'>} summary @param {string} property */
export function standingOf({ properties }, property) {
  const standing = properties.find(({ name, untested }) => name === property && !untested)?.standing ?? 'not checked';
  // A recovery is kept by happening.
  return standing === 'happened' ? 'held' : standing;
}

/** What was seen when a property broke, with its times rounded. @param {Judged} property */
export function seenOf({ seen = 'it never happened' }) {
  return seen.replace(/(\.\d{3})\d+(?=m?s\b)|\.$/g, '$1');
}
