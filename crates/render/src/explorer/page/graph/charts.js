// Charts of one service over the whole run.
import { during, perSecond } from './data.js';
import { html, svg } from './elements.js';
import { amount, latency, WORDS } from './words.js';

/** @typedef {import('./data.js').Graph} Graph */
/** @typedef {{name: string, look: string, values: (number | null)[]}} Line */

/** A plot has these units in both directions, and is stretched to its room. */
const SIZE = 1000;

/** Steps through the values, with gaps where there is none. @param {Graph} graph @param {Line} line @param {number} most */
function steps(graph, { values, look }, most) {
  const parts = values.map((value, slice) => {
    if (value === null) return '';
    const [left, right] = during(graph, slice).map((time) => time / graph.end * SIZE);
    const y = SIZE - value / most * SIZE;
    if (look === 'area') return `M${left},${SIZE}V${y}H${right}V${SIZE}z`;
    return `${slice === 0 || values[slice - 1] === null ? 'M' : 'L'}${left},${y}H${right}`;
  });
  return svg('path', { class: look, d: parts.join('') });
}

/** @param {Line[]} lines */
function highest(lines) {
  return Math.max(0, ...lines.flatMap(({ values }) => values.map((value) => value ?? 0)));
}

/** Lines over the times of the faults. @param {Graph} graph @param {Line[]} lines @param {number} [most] The value at the top. */
export function plot(graph, lines, most = highest(lines)) {
  const element = svg('svg', { class: 'plot', viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' });
  if (graph.end === 0) return element;
  const bands = graph.faults.map(([, from, to]) => `M${from / graph.end * SIZE},0H${to / graph.end * SIZE}V${SIZE}H${from / graph.end * SIZE}z`);
  element.append(svg('path', { class: 'faults', d: bands.join('') }), ...lines.map((line) => steps(graph, line, most || 1)));
  return element;
}

/**
 * A chart with its values in the chosen slice.
 * @param {Graph} graph @param {number} slice @param {keyof typeof WORDS.charts} name @param {Line[]} lines @param {(value: number) => string} format @param {number} least The least value at the top.
 */
function chart(graph, slice, name, lines, format, least) {
  const most = Math.max(least, highest(lines));
  const drawing = plot(graph, lines, most);
  const [from, to] = during(graph, slice);
  drawing.append(svg('path', { class: 'cursor', d: `M${(from + to) / 2 / (graph.end || 1) * SIZE},0V${SIZE}` }));
  const keys = lines.map((line) => {
    const value = line.values[slice];
    return html('span', {}, html('i', { class: line.look }), `${line.name} `, html('b', {}, value === null ? '–' : format(value)));
  });
  return html('figure', { 'data-chart': name, 'data-top': most },
    html('figcaption', {}, html('b', {}, WORDS.charts[name]), html('span', { class: 'muted' }, `0 – ${format(most)}`)),
    drawing,
    html('div', { class: 'values' }, ...keys));
}

/** The charts of the chosen service. @param {Graph} graph @param {import('./data.js').Choice} choice @param {Record<string, number>} [tops] The least scale of each. */
export function charts(graph, { slice, node }, tops = {}) {
  /** @type {(name: keyof typeof WORDS.charts, lines: Line[], format: (value: number) => string, least?: number) => HTMLElement} */
  const one = (name, lines, format, least = tops[name] ?? 0) => chart(graph, slice, name, lines, format, least);
  const service = graph.nodes[node];
  const { lines: names } = WORDS;
  const requests = [
    { name: names.failed, look: 'area', values: perSecond(graph, service.failed) },
    { name: names.sent, look: 'first', values: perSecond(graph, service.requests) },
  ];
  if (service.retries.some(Boolean)) requests.push({ name: names.retries, look: 'second', values: perSecond(graph, service.retries) });
  const quantiles = [{ name: 'p50', look: 'first', values: service.p50 }, { name: 'p99', look: 'second', values: service.p99 }];
  const all = [one('requests', requests, amount), one('latency', quantiles, latency)];
  if (service.kind === 'users') return all;

  const busy = [{ name: names.own, look: 'first', values: service.busy }];
  if (service.occupied.some((share, place) => share > service.busy[place])) busy.push({ name: names.occupied, look: 'second', values: service.occupied });
  if (service.kind !== 'queue') all.push(one('busy', busy, (share) => `${share}%`, 100));
  all.push(one('queue', [{ name: names.longest, look: 'first', values: service.queue }], amount));
  if (new Set(service.instances).size > 1) {
    all.push(one('instances', [{ name: names.serving, look: 'first', values: service.instances }], amount));
  }
  return all;
}
