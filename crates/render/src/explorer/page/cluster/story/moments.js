// Finds the moments of a story's captions in a run. Times are nanoseconds. Nothing here draws.
import { during, perSecond } from '../../graph/data.js';
import { WHAT } from '../../run/kinds.js';
import { nameOf } from '../../run/words.js';

/**
 * A caption as `tables/story.rs` writes it. A bound is the least and the most that it allows, and shares are parts per million.
 * @typedef {{say: string, at: number | null, event: string | null, cell: string | null, fault: 'begins' | 'ends' | null, violation: string | null,
 *   service: string | null, when: Record<string, [number, number] | null>, look: string | null}} Caption
 * @typedef {{steps: Caption[], cure: string | null}} Story
 * @typedef {import('../scene.js').Scene} Scene
 * @typedef {import('../scene.js').Moment} Moment
 * @typedef {{caption: Caption, moment: Moment, isEvent: boolean, isHarm: boolean}} Step
 * @typedef {{place: number, lacks: 'moment' | 'name', name: string}} Misfit Why a step does not fit the run.
 * @typedef {{time: number, row: number, isHarm?: boolean}} Found `row` is the record that was sought, or -1.
 */

/** @type {Record<string, (service: import('../../graph/data.js').Service, graph: import('../../graph/data.js').Graph) => (number | null)[]>} */
const NUMBERS = {
  requests: (service, graph) => perSecond(graph, service.requests),
  failed: ({ ok, failed }) => failed.map((count, slice) => (count + ok[slice] > 0 ? (1e6 * count) / (count + ok[slice]) : null)),
  p99: ({ p99 }) => p99,
  busy: ({ busy }) => busy.map((percent) => 1e4 * percent),
  queue: ({ queue }) => queue,
  instances: ({ instances }) => instances,
};

/** The steps of a story, or the first that does not fit. @param {Scene} scene @param {Story} story @returns {{steps: Step[]} | {misfit: Misfit}} */
export function stepsOf(scene, story) {
  /** @type {Step[]} */
  const steps = [];
  /** The records that earlier captions are about. Asking for the same again means the next one. @type {Set<number>} */
  const taken = new Set();
  let last = { time: 0, row: -1 };
  for (const [place, caption] of story.steps.entries()) {
    const name = [caption.service, caption.look].find((one) => one !== null && !namesIn(scene).includes(one));
    if (typeof name === 'string') return { misfit: { place, lacks: 'name', name } };
    const time = Math.max(last.time, caption.at ?? 0);
    const found = time <= scene.model.horizon ? find(scene, caption, { time, row: last.row }, taken) : undefined;
    if (!found) return { misfit: { place, lacks: 'moment', name: '' } };
    const isEvent = caption.event !== null || caption.violation !== null;
    const stays = found.row < 0 && found.time === last.time ? steps.at(-1) : undefined;
    const moment = stays?.moment ?? (isEvent ? { time: found.time, row: found.row } : scene.momentAt(found.time));
    steps.push({ caption, moment, isEvent: isEvent || Boolean(stays?.isEvent), isHarm: found.isHarm ?? false });
    if (caption.violation === null) taken.add(found.row);
    last = { time: found.time, row: Math.max(last.row, found.row) };
  }
  return { steps };
}

/** The place in the call graph of the service that a caption is about. @param {import('../../graph/data.js').Graph} graph @param {Caption} caption */
export function serviceOf(graph, { service, look, when }) {
  const name = Object.keys(when).length > 0 ? service : look;
  // The users come first. A service may have their name too.
  return name === null ? 0 : graph.nodes.findLastIndex((node) => node.name === name);
}

/** All that a caption can point to. @param {Scene} scene @returns {string[]} */
function namesIn({ model, nodes, narration }) {
  const { graph, drawing } = model.head.summary;
  const pictures = drawing?.panels.length > 0 ? [drawing.name] : [];
  return [...(graph?.nodes ?? nodes).map((/** @type {{name: string}} */ { name }) => name), ...narration.tables.map(({ title }) => title), ...pictures];
}

/** @param {Scene} scene @param {Caption} caption @param {Moment} from @param {Set<number>} taken @returns {Found | undefined} */
function find(scene, caption, from, taken) {
  const { event, cell, fault, violation, when } = caption;
  const { model, narration } = scene;
  /** @param {number[]} rows */
  const first = (rows) => {
    const row = rows.find((one) => one >= from.row && model.run.time[one] >= from.time);
    return row === undefined ? undefined : { time: model.run.time[row], row, isHarm: violation !== null || narration.harms.includes(row) };
  };
  const fresh = (/** @type {Iterable<number>} */ rows) => [...rows].filter((row) => !taken.has(row));
  if (event !== null) return first(fresh(narration.told.keys()).filter((row) => narration.told.get(row)?.some(({ text }) => text.includes(event))));
  if (violation !== null) return first(model.violations.filter((row) => nameOf(model.run, row) === violation).map((row) => model.eventOf(row).end));
  if (fault !== null) return first(fresh(model.run.rows(fault === 'begins' ? WHAT.FAULT_BEGIN : WHAT.FAULT_END)));
  if (cell !== null) return firstCell(scene, cell, from.time);
  return Object.keys(when).length > 0 ? firstSlice(scene, caption, from.time) : { time: from.time, row: -1 };
}

/** @param {Scene} scene @param {string} words @param {number} from @returns {Found | undefined} */
function firstCell({ narration }, words, from) {
  const shown = narration.tables.flatMap(({ rows }) => rows).flatMap(({ states }) => states.flatMap(([since, cells], place) => {
    const time = Math.max(since, from);
    const cell = time < (states[place + 1]?.[0] ?? narration.end) ? cells.find(({ text }) => text.includes(words)) : undefined;
    return cell ? [{ time, row: -1, isHarm: cell.ink === 'wrong' }] : [];
  }));
  return shown.sort((one, other) => one.time - other.time)[0];
}

/** @param {Scene} scene @param {Caption} caption @param {number} from @returns {Found | undefined} */
function firstSlice({ model }, caption, from) {
  /** @type {import('../../graph/data.js').Graph | undefined} */
  const graph = model.head.summary.graph;
  const service = graph?.nodes[serviceOf(graph, caption)];
  if (!graph || !service) return undefined;
  const bounds = Object.entries(caption.when).map(([number, range]) => ({ values: NUMBERS[number](service, graph), range }));
  const fits = (/** @type {number} */ slice) => bounds.every(({ values, range }) => {
    const value = values[slice];
    return range !== null && value !== null && range[0] <= value && value <= range[1];
  });
  const slice = service.ok.findIndex((_, one) => during(graph, one)[1] > from && fits(one));
  if (slice < 0) return undefined;
  const [begins, ends] = during(graph, slice);
  const time = Math.max(from, Math.floor((begins + ends) / 2));
  return time <= model.horizon ? { time, row: -1 } : undefined;
}
