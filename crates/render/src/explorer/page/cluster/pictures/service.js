// The charts of the service that a caption is about, up to the playhead.
import { charts } from '../../graph/charts.js';
import { slices } from '../../graph/data.js';
import { html } from '../../graph/elements.js';

/** The chart that shows each number of a caption's condition. @type {Record<string, string>} */
const CHARTS = { requests: 'requests', failed: 'requests', p99: 'latency', busy: 'busy', queue: 'queue', instances: 'instances' };

/** @param {import('../../graph/data.js').Graph} graph @param {import('../story/moments.js').Caption} caption */
function serviceOf(graph, { service }) {
  // The users come first. A service may have their name too.
  return service === null ? 0 : graph.nodes.findLastIndex(({ name }) => name === service);
}

export class ServicePicture {
  /**
   * @param {import('../../graph/data.js').Graph} graph @param {import('../story/moments.js').Caption} caption
   * @param {import('../../graph/data.js').Graph} [failing] The run without the cure. On its scales, the reader sees what the cure has gained.
   */
  constructor(graph, caption, failing) {
    this.graph = graph;
    this.node = Math.max(0, serviceOf(graph, caption));
    const same = failing ? serviceOf(failing, caption) : -1;
    const before = failing && same >= 0 ? charts(failing, { slice: 0, node: same }) : [];
    this.tops = Object.fromEntries(before.map(({ dataset }) => [dataset.chart, Number(dataset.top)]));
    this.wanted = [...new Set([...caption.numbers.map((number) => CHARTS[number]), 'requests', 'latency'])];
    this.element = html('section', { class: 'cv-charts' });
    this.slice = -1;
  }

  /** @param {import('../scene.js').Moment} moment */
  update({ time }) {
    const { graph, node } = this;
    const slice = Math.min(Math.floor(time / graph.slice), slices(graph) - 1);
    if (slice === this.slice) return;
    this.slice = slice;
    const all = charts(graph, { slice, node }, this.tops);
    this.element.style.setProperty('--future', `${Math.max(0, 100 - (100 * (slice + 1) * graph.slice) / graph.end)}%`);
    this.element.replaceChildren(html('h3', {}, graph.nodes[node].name), ...this.wanted.flatMap((name) => all.filter(({ dataset }) => dataset.chart === name)).slice(0, 2));
  }
}
