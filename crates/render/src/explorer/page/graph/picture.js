// Draws the services and their calls. The shapes are made once; a new choice only changes their classes and texts.
import { neighbour } from './data.js';
import { html, set, svg } from './elements.js';
import { SIGNS, WORDS } from './words.js';
import { said } from '../text/gettext.js';

/** @typedef {import('./data.js').Graph} Graph */
/** @typedef {import('./data.js').Point} Point */

/** Names cannot be read in a smaller picture, so a larger graph scrolls. A small one grows only so far. */
const LEAST_SCALE = 0.8;
const MOST_SCALE = 1.35;
/** How many letters fit into a box in any font, and how many if they are squeezed. */
const FITTING = 13;
const LETTERS = 19;
const ARROW = 7;

/** @type {Record<string, Point>} */
const DIRECTIONS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** A name that fits into a box. Long names often differ only at one end, so both ends stay. @param {string} name */
function shortened(name) {
  const half = (LETTERS - 1) / 2;
  return name.length <= LETTERS ? name : `${name.slice(0, half)}…${name.slice(-half)}`;
}

/** A curve through the points of a call, and the arrow at its end. @param {Point[]} route */
function outline(route) {
  const [x, y] = route[route.length - 1];
  const base = x - ARROW * Math.sign(x - route[route.length - 2][0]);
  const points = [...route.slice(0, -1), [base, y]];
  const curves = points.slice(1).map(([toX, toY], place) => {
    const [fromX, fromY] = points[place];
    const middle = (fromX + toX) / 2;
    return `C${middle},${fromY} ${middle},${toY} ${toX},${toY}`;
  });
  return { line: `M${points[0]}${curves.join('')}`, arrow: `M${x},${y}L${base},${y - 4}V${y + 4}z` };
}

export class Picture {
  /** @param {Graph} graph @param {(node: number) => void} choose */
  constructor(graph, choose) {
    this.graph = graph;
    this.fits = false;
    this.calls = graph.calls.filter(({ route }) => route.length > 0).map((call) => {
      const { line, arrow } = outline(call.route);
      const title = svg('title');
      return { call, title, group: svg('g', {}, title, svg('path', { class: 'wire', d: line }), svg('path', { class: 'arrow', d: arrow })) };
    });
    this.boxes = graph.nodes.map((service, node) => this.box(service, node, choose));
    this.wires = svg('g', { 'aria-hidden': 'true' }, ...this.calls.map(({ group }) => group));
    this.drawing = svg('svg', { viewBox: `0 0 ${graph.size.join(' ')}`, role: 'radiogroup', 'aria-label': WORDS.picture },
      this.wires, ...this.boxes.map(({ group }) => group));
    this.element = html('div', { class: 'graph-picture' }, this.drawing);
  }

  /** @param {import('./data.js').Service} service @param {number} node @param {(node: number) => void} choose */
  box(service, node, choose) {
    const [width, height] = this.graph.box;
    const caption = svg('text', { class: 'caption', x: width / 2, y: 34 });
    /** @type {import('./elements.js').Attributes} */
    const squeezed = service.name.length > FITTING ? { textLength: width - 12, lengthAdjust: 'spacingAndGlyphs' } : {};
    const rx = { users: height / 2, queue: 0, service: 7, proxy: 14 }[service.kind];
    const group = svg('g', { role: 'radio', transform: `translate(${service.corner})` },
      svg('title', {}, service.name),
      svg('rect', { class: 'ring', x: -4, y: -4, width: width + 8, height: height + 8, rx: rx + 4 }),
      svg('rect', { class: 'box', width, height, rx }),
      svg('text', { class: 'name', x: width / 2, y: 18, ...squeezed }, shortened(service.name)),
      caption);
    group.addEventListener('click', () => choose(node));
    group.addEventListener('keydown', (event) => {
      if (!(event.key in DIRECTIONS)) return;
      event.preventDefault();
      const next = neighbour(this.graph, node, DIRECTIONS[event.key]);
      choose(next);
      this.boxes[next].group.focus({ preventScroll: true });
    });
    return { group, caption };
  }

  /** @param {import('./data.js').Choice} choice */
  show({ slice, node }) {
    const { nodes } = this.graph;
    this.boxes.forEach(({ group, caption }, place) => {
      const service = nodes[place];
      const tone = service.tone[slice];
      const label = `${service.name}: ${said(service.caption[slice], 'services')}${tone === 'healthy' ? '' : `, ${WORDS.keys[tone]}`}`;
      set(group, { class: `service ${tone}`, 'aria-label': label, 'aria-checked': String(place === node), tabindex: place === node ? 0 : -1 });
      caption.textContent = SIGNS[tone] + said(service.caption[slice], 'services');
    });
    for (const { call, group, title } of this.calls) {
      const [sent, failed] = [call.requests[slice], call.failed[slice]];
      const isChosen = call.from === node || call.to === node;
      set(group, { class: `call${failed > 0 ? ' failing' : ''}${sent + failed === 0 ? ' unused' : ''}${isChosen ? ' chosen' : ''}` });
      title.textContent = WORDS.call(nodes[call.from].name, nodes[call.to].name, sent, failed);
      // Calls share lanes, and a failing one must lie on top.
      if (failed > 0) this.wires.append(group);
    }
  }

  /** Makes the drawing as large as its room allows. Returns whether names would be too small if all of it were in view. */
  resize() {
    const [width, height] = this.graph.size;
    const whole = Math.min(this.element.offsetWidth / width, this.element.offsetHeight / height, MOST_SCALE);
    const scale = this.fits ? whole : Math.max(whole, LEAST_SCALE);
    set(this.drawing, { width: Math.floor(width * scale), height: Math.floor(height * scale) });
    return whole < LEAST_SCALE;
  }

  /** Scrolls a service into the middle, unless it is in view. @param {number} node */
  reveal(node) {
    const box = this.boxes[node].group.getBoundingClientRect();
    const room = this.element.getBoundingClientRect();
    if (box.left < room.left || box.right > room.right) this.element.scrollLeft += (box.left + box.right - room.left - room.right) / 2;
    if (box.top < room.top || box.bottom > room.bottom) this.element.scrollTop += (box.top + box.bottom - room.top - room.bottom) / 2;
  }
}
