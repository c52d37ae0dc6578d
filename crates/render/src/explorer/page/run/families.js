// Nodes that belong together by their names: `shop-1`, `shop-2` and so on are instances of one service. Where there are too many lanes to
// be read, such a family has one lane, until the reader opens it.
import { NONE } from './kinds.js';

/** @typedef {{name: string, members: number[], client: boolean}} Family The members are in ascending order. */
/**
 * @typedef {object} Folds Which node has which lane.
 * @property {Int32Array} laneOf For each node the one that its lane goes by: itself, or the first of its family.
 * @property {Map<number, Family>} folded Families with one lane, by their first node.
 * @property {Map<number, Family>} open Families that were opened and can be folded again, by their first node.
 */

/** More lanes than this are too many to be read. */
const MOST_LANES = 24;

/** A name without its number: `shop` for `shop-12`, `n` for `n3`; empty if it has none. */
export function familyName(name) {
  return /^(.*?)-?\d+$/.exec(name)?.[1] ?? '';
}

/**
 * The families that are folded unless they are opened: the largest, until the lanes are few enough.
 * @param {{name: string, client: boolean, region?: string | null}[]} nodes
 * @returns {Family[]}
 */
export function familiesOf(nodes) {
  const found = new Map();
  nodes.forEach(({ name, client, region }, node) => {
    const family = familyName(name);
    const key = `${client ? 1 : 0} ${region ?? ''} ${family}`;
    if (family === '') return;
    if (found.has(key)) found.get(key).members.push(node);
    else found.set(key, { name: family, members: [node], client });
  });
  const folded = [];
  let lanes = nodes.length;
  for (const family of [...found.values()].sort((one, other) => other.members.length - one.members.length)) {
    if (lanes <= MOST_LANES || family.members.length < 2) break;
    lanes -= family.members.length - 1;
    folded.push(family);
  }
  return folded.sort((one, other) => one.members[0] - other.members[0]);
}

/**
 * @param {number} count How many nodes there are.
 * @param {Family[]} families @param {Set<string>} opened Names.
 * @returns {Folds}
 */
export function fold(count, families, opened) {
  const laneOf = Int32Array.from({ length: count }, (_, node) => node);
  const [folded, open] = [new Map(), new Map()];
  for (const family of families) {
    (opened.has(family.name) ? open : folded).set(family.members[0], family);
    if (!opened.has(family.name)) for (const node of family.members) laneOf[node] = family.members[0];
  }
  return { laneOf, folded, open };
}

/** In place of a role: the node did not run, or handled nothing. */
export const DOWN = -2;
export const PAUSED = -3;

/** @typedef {{from: number, to: number, counts: Map<number, number>}} Crowd How many members were what, by role. */

/**
 * What the members of a family were over time.
 * @param {import('./lanes.js').Lane[]} lanes Of the members.
 * @returns {Crowd[]} Without overlap, in order of time.
 */
export function crowdOf(lanes) {
  const steps = [];
  const put = (from, to, role) => from < to && steps.push({ time: from, role, by: 1 }, { time: to, role, by: -1 });
  for (const lane of lanes) {
    for (const { from, to } of lane.down) put(from, to, DOWN);
    for (const { from, to } of lane.paused) put(from, to, PAUSED);
    for (const { role, from, to } of lane.roles) {
      // A node that is paused keeps its role, and is counted once.
      let begin = from;
      for (const pause of lane.paused) {
        if (pause.to <= begin || pause.from >= to) continue;
        put(begin, pause.from, role);
        begin = pause.to;
      }
      put(begin, to, role);
    }
  }
  steps.sort((one, other) => one.time - other.time);
  const crowds = [];
  const counts = new Map();
  for (let at = 0; at < steps.length;) {
    const { time } = steps[at];
    for (; at < steps.length && steps[at].time === time; at++) {
      const count = (counts.get(steps[at].role) ?? 0) + steps[at].by;
      if (count > 0) counts.set(steps[at].role, count);
      else counts.delete(steps[at].role);
    }
    if (at < steps.length && counts.size > 0) crowds.push({ from: time, to: steps[at].time, counts: new Map(counts) });
  }
  return crowds;
}

/** The crowd at a moment; `undefined` if there is none. @param {Crowd[]} crowds @param {number} time */
export function crowdAt(crowds, time) {
  let [low, high] = [0, crowds.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (crowds[middle].to <= time) low = middle + 1;
    else high = middle;
  }
  return crowds[low]?.from <= time ? crowds[low] : undefined;
}

/** The roles of a crowd, the most frequent first. What is wrong comes last. @param {Crowd} crowd @returns {[number, number][]} */
export function rolesOf({ counts }) {
  return [...counts].sort(([role, count], [other, others]) => Number(role < NONE) - Number(other < NONE) || others - count || role - other);
}
