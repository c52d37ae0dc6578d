// What the page shows just now.
import { Stretch } from './stretch.js';
import { everything } from '../run/filter.js';
import { NONE } from '../run/kinds.js';

/**
 * @typedef {object} View
 * @property {number} from Nanoseconds at the diagram's left edge.
 * @property {number} to At its right edge.
 * @property {number} active Which run the panel is about.
 * @property {number} row The chosen row of that run; `NONE` if none is.
 * @property {'' | 'past' | 'future'} causal What of the run does not fade.
 * @property {import('../run/filter.js').Filter} filter
 * @property {Set<string>} open The names of families with a lane for each node.
 * @property {string} search
 * @property {{timers: boolean, disks: boolean, charts: boolean, request: boolean}} show
 * @property {'state' | 'events' | 'run'} tab
 * @property {'' | 'light' | 'dark'} theme Empty for what the system prefers.
 * @property {number} scroll How far the lanes are moved up, in pixels.
 */

/** The view of the run explorer. */
export class Store extends Stretch {
  /** @param {number} end The end of the longest run. @param {(work: () => void) => void} later */
  constructor(end, later) {
    /** @type {View} */
    const view = {
      active: 0, row: NONE, causal: '', filter: everything(), open: new Set(), search: '', show: { timers: false, disks: false, charts: true, request: true }, tab: 'run', theme: '', scroll: 0,
    };
    super({ begin: 0, end, least: 1e3 }, view, later);
  }
}
