// The graph of a system, coloured by what failures cost. A click selects, and a drag connects.
import { html, set, svg } from '../shell/explorer.js';
import { t } from '../shell/language.js';
import { refill, showOnce } from './dom.js';
import { BOX, curve, layOut } from './layout.js';
import { counted, greatest, levelOf, outcome, partOf } from './losses.js';
import { USERS } from './system.js';

/**
 * @import { Edge, Point } from './layout.js'
 * @import { System } from './system.js'
 * @import { DrawnBox, Loss } from '../simulator/types.js'
 * @typedef {{ from: string, to?: string }} Selection A part, or its calls of another.
 */

/** Fitting keeps the names readable. A larger drawing scrolls. */
const FITTING = { least: 0.62, most: 1.15 };
/** A shorter drag is a click, in pixels. */
const LEAST_DRAG = 8;

/** @param {string} name */
export const nameOf = (name) => (name === USERS ? t`users` : name);

export class Drawing {
  /** @type {Map<string, HTMLElement>} */
  #boxes = new Map();
  /** @type {(Edge & { element: SVGElement })[]} */
  #edges = [];
  #shape = '';
  #size = { width: 1, height: 1 };
  /** The reader's own scale. Without one the drawing is fitted. @type {number | undefined} */
  #zoom;
  #scale = 1;

  /**
   * @param {HTMLElement} element
   * @param {{ onSelect: (selection?: Selection) => void, onConnect: (from: string, to?: string) => void }} owner Without `to`, a drag has ended on no box.
   */
  constructor(element, owner) {
    this.element = element;
    this.owner = owner;
    this.sheet = html('div', { class: 'sheet' });
    this.frame = html('div', { class: 'frame' }, this.sheet);
    this.thread = svg('path', { class: 'thread' });
    element.append(this.frame);
    element.addEventListener('click', ({ target }) => target instanceof Element && !target.closest('.box, .edge') && owner.onSelect());
    new ResizeObserver(() => this.#fit()).observe(element);
  }

  /** @param {System} system @param {Selection | undefined} selection @param {import('./analysis.js').Analysis} analysis */
  show(system, selection, analysis) {
    const calls = system.calls.filter(({ from, to }) => from !== to && system.parts.has(to));
    const edges = [...new Map(calls.map(({ from, to }) => [`${from}\n${to}`, { from, to }])).values()];
    const shape = JSON.stringify([[...system.parts.keys()], edges]);
    if (shape !== this.#shape) this.#draw([...system.parts.keys()], edges);
    this.#shape = shape;
    const ranking = analysis.ranked?.summary;
    const rows = counted(analysis.rows, ranking);
    for (const part of system.parts.values()) {
      const own = rows.filter((row) => partOf(row, system.parts) === part.name);
      // The ranking counts only the users' requests. That a service gets none of those does not make it safe.
      const isIdle = !part.serves_users && !greatest(own)?.share_ppm;
      const excuse = isIdle ? (part.serves_jobs ? t`not measured` : t`gets no requests`) : '';
      const [one, all] = ['instance', 'service'].map((kind) => greatest(own.filter((row) => !isIdle && row.kind === kind)));
      const isSinglePoint = own.some(({ target, kind }) => kind === 'instance' && ranking?.single_points_of_failure.includes(target));
      this.#paint(system, part, { one, all, isSinglePoint, simulated: own[0]?.instances, excuse }, selection?.from === part.name && !selection.to);
    }
    for (const { from, to, element } of this.#edges) {
      element.classList.toggle('is-optional', calls.every((call) => call.from !== from || call.to !== to || system.get(...call.path, 'optional') === true));
      element.classList.toggle('is-selected', selection?.to ? selection.from === from && selection.to === to : [from, to].includes(selection?.from ?? ''));
    }
  }

  /** @param {number} factor */
  zoom(factor) {
    this.#zoom = Math.min(2, Math.max(0.2, this.#scale * factor));
    this.#fit();
  }

  /** @param {string} name */
  focus(name) {
    this.#boxes.get(name)?.focus();
  }

  /** @param {string} name */
  reveal(name) {
    this.#boxes.get(name)?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }

  #fit() {
    const { width, height } = this.#size;
    const { offsetWidth, offsetHeight } = this.element;
    // On a phone the drawing takes the height that it needs.
    const hasOwnHeight = getComputedStyle(this.element).flexGrow !== '0';
    const fitting = Math.min(FITTING.most, (offsetWidth - 2) / width, hasOwnHeight ? (offsetHeight - 2) / height : 1);
    this.#scale = this.#zoom ?? Math.max(FITTING.least, fitting);
    Object.assign(this.sheet.style, { width: `${width}px`, height: `${height}px`, scale: this.#scale });
    Object.assign(this.frame.style, { width: `${width * this.#scale}px`, height: `${height * this.#scale}px` });
  }

  /** @param {string[]} names @param {Edge[]} edges */
  #draw(names, edges) {
    const { width, height, boxes, routes } = layOut(names, edges);
    this.#size = { width, height };
    this.#edges = edges.map((edge, position) => {
      const route = routes[position];
      const [before, tip] = route.slice(-2);
      const back = tip.y < before.y ? 8 : -8;
      const element = svg('g', { class: 'edge' }, svg('title', {}, `${nameOf(edge.from)} → ${edge.to}`),
        svg('path', { d: curve(route), class: 'reach' }), svg('path', { d: curve([...route.slice(0, -1), { x: tip.x, y: tip.y + back }]), class: 'line' }),
        svg('path', { d: `M${tip.x} ${tip.y}l4.5 ${back}h-9z`, class: 'tip' }));
      element.addEventListener('click', () => this.owner.onSelect(edge));
      return { ...edge, element };
    });
    const inReadingOrder = [...boxes].sort(([, one], [, other]) => one.y - other.y || one.x - other.x);
    this.#boxes = new Map(inReadingOrder.map(([name, middle]) => [name, this.#box(name, middle)]));
    refill(this.sheet, [svg('svg', { width, height, 'aria-hidden': 'true' }, ...this.#edges.map(({ element }) => element), this.thread), ...this.#boxes.values()]);
    this.#fit();
    if (this.element.scrollLeft === 0) this.element.scrollLeft = (boxes.get(USERS)?.x ?? 0) * this.#scale - this.element.clientWidth / 2;
  }

  /** @param {string} name @param {Point} middle */
  #box(name, { x, y }) {
    const box = html('button', { class: 'box', name });
    Object.assign(box.style, { left: `${x - BOX.width / 2}px`, top: `${y - BOX.height / 2}px`, width: `${BOX.width}px`, height: `${BOX.height}px` });
    let wasDragged = false;
    box.addEventListener('click', ({ detail }) => (detail === 0 || !wasDragged) && this.owner.onSelect({ from: name }));
    box.addEventListener('pointerdown', (down) => {
      wasDragged = false;
      // A finger on the box scrolls, so it must begin on the dot.
      if (down.button !== 0 || (down.pointerType === 'touch' && !(/** @type {Element} */ (down.target)).closest('.port'))) return;
      const drag = new AbortController();
      const under = (/** @type {PointerEvent} */ { clientX, clientY }) => document.elementFromPoint(clientX, clientY);
      const end = () => {
        drag.abort();
        this.thread.removeAttribute('d');
        this.sheet.querySelector('.is-target')?.classList.remove('is-target');
      };
      box.setPointerCapture(down.pointerId);
      box.addEventListener('pointercancel', end, { signal: drag.signal });
      box.addEventListener('pointermove', (move) => {
        wasDragged ||= Math.hypot(move.clientX - down.clientX, move.clientY - down.clientY) > LEAST_DRAG;
        if (!wasDragged) return;
        const { left, top } = this.sheet.getBoundingClientRect();
        set(this.thread, { d: curve([{ x, y: y + BOX.height / 2 }, { x: (move.clientX - left) / this.#scale, y: (move.clientY - top) / this.#scale }]) });
        const target = under(move)?.closest('.box');
        this.#boxes.forEach((other) => other.classList.toggle('is-target', other === target && other !== box));
      }, { signal: drag.signal });
      box.addEventListener('pointerup', (up) => {
        end();
        const to = under(up)?.closest('.box')?.getAttribute('name') ?? undefined;
        if (to === name) wasDragged = false;
        if (wasDragged && to !== USERS && this.element.contains(under(up))) this.owner.onConnect(name, to);
      }, { signal: drag.signal });
    });
    return box;
  }

  /**
   * @param {System} system @param {DrawnBox} part
   * @param {{ one?: Loss, all?: Loss, isSinglePoint: boolean, simulated?: number | null, excuse: string }} costs
   *   `excuse` says why there are none. An autoscaler may have `simulated` other instances than the text has.
   * @param {boolean} isSelected
   */
  #paint(system, { name, kind, path }, { one, all, isSinglePoint, simulated, excuse }, isSelected) {
    const box = this.#boxes.get(name) ?? html('button');
    const instances = simulated ?? Number(system.get(...path, 'instances') ?? 1);
    const loss = one ?? all;
    const level = one && levelOf(one);
    set(box, { 'data-kind': kind, 'data-level': level ?? '', 'data-copies': Math.min(instances, 3), 'aria-pressed': String(isSelected), title: loss ? `${name}: ${outcome(loss)}` : nameOf(name) });
    const rate = system.get('workload', 'curve') ? '' : system.get('workload', 'pace', 'rate') ?? '';
    const plain = excuse || { users: String(rate), queue: t`queue`, service: instances === 1 ? t`1 instance` : t`${instances} instances` }[kind];
    const chip = (/** @type {string} */ text, /** @type {Loss} */ cost) => {
      // A box has no room for the name of the endpoint's service. Its title and its row have that.
      const part = cost.leading_part?.name.replace(/^.*\//, '/');
      return html('span', { 'data-level': levelOf(cost) }, part ? t`${text} of ${part}` : text);
    };
    const hasPart = [one, all].some((cost) => cost && cost.leading_part);
    showOnce(box, [plain, instances, one, all, isSinglePoint], () => [
      html('b', {}, nameOf(name), ...(loss && instances > 1 ? [' ', html('small', {}, `×${instances}`)] : [])), ' ',
      html('span', { class: hasPart ? 'costs has-part' : 'costs' }, ...(one ? [chip(one.share_text, one), ' '] : []), ...(all && !(one && hasPart) ? [chip(t`all ${all.share_text}`, all)] : []), loss ? '' : plain),
      ...(isSinglePoint ? [html('i', { class: 'flag', role: 'img', 'aria-label': t`single point of failure`, title: t`single point of failure` })] : []),
      html('i', { class: 'port', title: t`Drag to connect` }),
    ]);
  }
}
