// The services of a call graph, each with its instances and its queue. Requests flow to the right, or downwards where that fits better.
import { between } from './geometry.js';
import { html, set } from '../graph/elements.js';
import { amount, latency, SIGNS } from '../graph/words.js';
import { familyName } from '../run/families.js';
import { T } from '../text/strings.js';
import { said } from '../text/gettext.js';

/** @typedef {import('./geometry.js').Point} Point */
/** @typedef {import('./stage.js').Layout} Layout */

/** Half the width and half the height of a service. */
const HALF = [70, 39];
/** How much the distances of the graph's own layout grow, at least and at most. */
const ACROSS = { least: [0.96, 1.55], most: [1.55, 2.1] };
const DOWN = { least: [2.6, 0.56], most: [3, 0.85] };
const PIPS = 12;

/** @implements {Layout} */
export class Calls {
  /** @param {import('./scene.js').Scene} scene */
  constructor(scene) {
    this.scene = scene;
    this.shortestFlight = 7e8;
    this.mostFlights = Math.min(400, 40 * this.graph.calls.length);
    /** @type {Point[][]} */
    this.walls = [];
    const places = new Map(this.graph.nodes.map(({ name }, place) => [name, place]));
    this.serviceOf = scene.nodes.map(({ name, client }) => places.get(name) ?? places.get(familyName(name)) ?? (client ? 0 : -1));
    this.targets = this.graph.nodes.map(({ name, kind }, place) => ({
      name,
      client: place === 0,
      members: this.serviceOf.flatMap((service, node) => (service === place ? [node] : [])),
      point: /** @type {Point} */ ([0, 0]),
      element: html('button', { type: 'button', class: `cv-service is-${kind}`, 'data-node': name, tabindex: place === 0 ? -1 : 0 }),
      shown: '',
    }));
    /** Both directions of each call, by `from to`. @type {Map<string, Point[]>} */
    this.wires = new Map();
    this.slice = 0;
  }

  /** @returns {import('../graph/data.js').Graph} */
  get graph() {
    return this.scene.model.head.summary.graph;
  }

  /** @param {number} width @param {number} height @returns {Point} */
  resize(width, height) {
    const { nodes, box, calls } = this.graph;
    const [long, broad] = this.graph.size;
    // The direction in which less lies out of sight.
    const downwards = Math.max((broad * DOWN.least[0]) / width, (long * DOWN.least[1]) / height) < Math.max((long * ACROSS.least[0]) / width, (broad * ACROSS.least[1]) / height)
      && long * ACROSS.least[0] > width;
    const flip = (/** @type {number[]} */ [x, y]) => (downwards ? [y, x] : [x, y]);
    const centres = nodes.map(({ corner }) => flip([corner[0] + box[0] / 2, corner[1] + box[1] / 2]));
    const all = [...centres, ...calls.flatMap(({ route }) => route.slice(1, -1).map(flip))];
    const { least, most } = downwards ? DOWN : ACROSS;
    const axes = [width, height].map((room, axis) => {
      const low = Math.min(...all.map((point) => point[axis]));
      const span = Math.max(...all.map((point) => point[axis])) - low;
      const edge = 2 * HALF[axis] + 32;
      const scale = Math.max(least[axis], Math.min(most[axis], (room - edge) / Math.max(span, 1)));
      const size = Math.max(room, Math.floor(span * scale + edge));
      return { size, at: (/** @type {number} */ value) => (size - span * scale) / 2 + (value - low) * scale };
    });
    const placed = (/** @type {number[]} */ [x, y]) => /** @type {Point} */ ([axes[0].at(x), axes[1].at(y)]);
    this.targets.forEach((target, place) => {
      target.point = placed(centres[place]);
      target.element.style.translate = `${Math.round(target.point[0])}px ${Math.round(target.point[1])}px`;
    });
    const axis = Number(downwards);
    for (const { from, to, route } of calls.filter((call) => call.route.length > 0)) {
      const points = [[...this.targets[from].point], ...route.slice(1, -1).map(flip).map(placed), [...this.targets[to].point]];
      const forwards = Math.sign(this.targets[to].point[axis] - this.targets[from].point[axis]);
      points[0][axis] += forwards * HALF[axis];
      points[points.length - 1][axis] -= forwards * HALF[axis];
      const wire = curve(/** @type {Point[]} */ (points), axis);
      const shifted = (/** @type {number} */ by) => wire.map(([x, y]) => /** @type {Point} */ (downwards ? [x + by, y] : [x, y + by]));
      this.wires.set(`${from} ${to}`, shifted(-5));
      this.wires.set(`${to} ${from}`, shifted(5).reverse());
    }
    return [axes[0].size, axes[1].size];
  }

  /** @param {import('./scene.js').Moment} moment */
  update({ time }) {
    const { graph, scene } = this;
    this.slice = Math.min(Math.floor(time / graph.slice), graph.nodes[0].ok.length - 1);
    this.targets.forEach((target, place) => {
      const service = graph.nodes[place];
      const statuses = target.client ? [] : target.members.map((node) => scene.status(node, time)).filter(({ role }) => role !== 'absent');
      const pips = statuses.map(({ down, paused, impaired, role }) => (down ? 'down' : paused || impaired.length > 0 || role !== 'ready' ? 'impaired' : 'up'));
      const down = pips.length > 0 && pips.every((pip) => pip === 'down');
      const tone = service.tone[this.slice];
      // Users who all wait have no failures yet, and are not well.
      const allWait = target.client && service.requests[this.slice] > 0 && service.ok[this.slice] + service.failed[this.slice] === 0;
      const caption = down ? T.down : SIGNS[tone] + (allWait ? T.cluster.noAnswers : said(service.caption[this.slice], 'services'));
      const queue = service.queue[this.slice];
      const p99 = target.client ? service.p99[this.slice] : null;
      const shown = [caption, queue, pips, p99].join();
      if (shown === target.shown) return;
      target.shown = shown;
      const bar = html('i');
      bar.style.width = `${(100 * queue) / service.queue.reduce((most, length) => Math.max(most, length), 10)}%`;
      const instances = pips.length > PIPS ? [T.cluster.instances(pips.filter((pip) => pip !== 'down').length, pips.length)] : pips.map((pip) => html('i', { class: `is-${pip}` }));
      const below = [html('span', { class: 'cv-pips' }, ...instances), html('span', { class: 'cv-queue' }, html('span', {}, bar), T.cluster.queue(amount(queue)))];
      set(target.element, { 'data-tone': tone, 'data-role': down ? 'down' : 'service', title: T.cluster.node(target.name, caption) })
        .replaceChildren(html('b', {}, target.name), html('span', {}, caption), ...(target.client ? [html('span', {}, p99 === null ? '' : `p99 ${latency(p99)}`)] : below));
    });
  }

  move() {
    return false;
  }

  /** @param {number} from @param {number} to */
  path(from, to) {
    return this.wires.get(`${this.serviceOf[from]} ${this.serviceOf[to]}`) ?? null;
  }

  /** @param {import('./pen.js').Pen} pen */
  draw(pen) {
    for (const { from, to, failed } of this.graph.calls) {
      const [there, back] = [this.wires.get(`${from} ${to}`), this.wires.get(`${to} ${from}`)];
      if (!there || !back) continue;
      const middle = there.map((point, place) => between(point, back[back.length - 1 - place], 0.5));
      pen.line(middle, failed[this.slice] > 0 ? pen.palette.wrongSoft : pen.palette.lane, 20);
      if (failed[this.slice] > 0) pen.line(middle, pen.palette.wrong, 1.2, 1, [5, 4]);
    }
  }
}

/** A smooth line through points that passes each along an axis. @param {Point[]} points @param {number} axis @returns {Point[]} */
function curve(points, axis) {
  return [points[0], ...points.slice(1).flatMap((to, place) => {
    const from = points[place];
    const pieces = Math.max(2, Math.round(Math.hypot(to[0] - from[0], to[1] - from[1]) / 6));
    return Array.from({ length: pieces }, (_, piece) => {
      const share = (piece + 1) / pieces;
      const point = between(from, to, share * share * (3 - 2 * share));
      point[axis] = between(from, to, share)[axis];
      return point;
    });
  })];
}
