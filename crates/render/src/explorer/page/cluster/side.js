// What stands beside the cluster: the pattern's own picture, the state of a chosen node, and the key events.
import { DrawingPicture } from './pictures/drawing.js';
import { LogsPicture } from './pictures/logs.js';
import { ServicePicture } from './pictures/service.js';
import { SlotsPicture } from './pictures/slots.js';
import { TablesPicture } from './pictures/tables.js';
import { button, html } from '../graph/elements.js';
import { said } from '../text/gettext.js';
import { moment } from '../run/numbers.js';
import { T } from '../text/strings.js';

/** @typedef {import('./view.js').ClusterView} ClusterView */
/** @typedef {{element: HTMLElement, update: (moment: import('./scene.js').Moment) => void}} Picture */

/** How many key events are listed, and how many of them are yet to come. */
const LISTED = 9;
const AHEAD = 3;

export class Side {
  /** @param {ClusterView} view @param {boolean} hasEvents */
  constructor(view, hasEvents) {
    this.view = view;
    this.hasEvents = hasEvents;
    this.element = html('div', { class: 'cv-side' });
    this.events = html('ol', { class: 'cv-events' });
    this.state = html('section', { class: 'cv-state' });
    /** @type {Picture[]} */
    this.pictures = [];
    /** @type {import('./stage.js').Target | null} */
    this.chosen = null;
    this.listed = NaN;
  }

  /** Begins again, for another run, size or theme. */
  reset() {
    const { scene, chronicle, colours, guide: { step, failing } } = this.view;
    const { pattern, summary } = scene.model.head;
    const hasPanels = summary.drawing?.panels.length > 0;
    const hasTables = scene.narration.showsNodes || (Boolean(step) && scene.narration.tables.length > 0);
    this.view.element.classList.toggle('has-drawing', hasPanels);
    this.view.element.classList.toggle('has-tables', scene.narration.showsNodes);
    /** @type {{text: string}[]} */
    const causes = this.hasEvents && !step ? summary.graph?.causes.slice(0, 2) ?? [] : [];
    const hasEvents = this.hasEvents && !step && chronicle.keys.length > 0;
    const service = step && summary.graph ? new ServicePicture(summary.graph, step.caption, failing?.head.summary.graph) : null;
    this.element.hidden = !(hasEvents || service || causes.length > 0 || hasPanels || hasTables || pattern === 'raft' || pattern === 'shards' || this.chosen);
    const width = Math.max(240, this.element.clientWidth - 36);
    this.pictures = hasTables ? [new TablesPicture(scene.narration, colours.palette)] : [];
    if (hasPanels) this.pictures.push(new DrawingPicture(scene, colours.palette, width));
    else if (pattern === 'raft') this.pictures.push(new LogsPicture(scene, colours.palette, width));
    else if (pattern === 'shards') this.pictures.push(new SlotsPicture(scene, colours.palette));
    if (service) this.pictures.push(service);
    const events = hasEvents ? [html('section', { class: 'cv-chronicle' }, html('h3', {}, T.cluster.keyEvents), this.events)] : [];
    const cause = causes.length > 0 ? [html('section', {}, html('h3', {}, T.cluster.cause), ...causes.map(({ text }) => html('p', { class: 'cv-cause' }, said(text, 'services'))))] : [];
    this.element.replaceChildren(...this.pictures.map(({ element }) => element), ...cause, this.state, ...events);
    this.listed = NaN;
  }

  /** Shows the whole state of a node, or no longer. @param {import('./stage.js').Target} target */
  toggle(target) {
    this.chosen?.element.removeAttribute('aria-pressed');
    this.chosen = this.chosen === target ? null : target;
    this.chosen?.element.setAttribute('aria-pressed', 'true');
    this.reset();
  }

  /** @param {import('./scene.js').Moment} now */
  update(now) {
    const { scene, chronicle } = this.view;
    this.pictures.forEach((picture) => picture.update(now));
    const look = this.view.guide.step?.caption.look;
    for (const part of this.element.querySelectorAll('[data-title]')) part.classList.toggle('is-pointed', part.getAttribute('data-title') === look);
    this.state.hidden = !this.chosen;
    this.state.replaceChildren(...(this.chosen?.members ?? []).slice(0, 4).flatMap((node) => {
      const lines = scene.state(node, now).lines.flatMap(({ name, text }) => [html('dt', {}, name), html('dd', {}, text)]);
      return [html('h3', {}, scene.nodes[node].name), lines.length > 0 ? html('dl', {}, ...lines) : html('p', { class: 'cv-note' }, T.cluster.noState)];
    }));
    const last = chronicle.keyAt(now.row);
    if (!this.hasEvents || last === this.listed) return;
    this.listed = last;
    const hadFocus = this.events.contains(document.activeElement);
    const first = Math.max(0, Math.min(last + AHEAD + 1, chronicle.keys.length) - LISTED);
    this.events.replaceChildren(...Array.from(chronicle.keys.subarray(first, first + LISTED), (row, place) => {
      const { text, tone } = chronicle.sentence(row);
      const go = button('', { type: 'button', 'aria-current': String(first + place === last) }, () => this.view.stopAt(row));
      go.append(html('time', {}, moment(chronicle.times[first + place], 1e6)), html('span', {}, text));
      return html('li', { class: `is-${tone}${first + place > last ? ' is-ahead' : ''}` }, go);
    }));
    const current = this.events.children[Math.max(0, last - first)]?.querySelector('button');
    if (hadFocus) current?.focus({ preventScroll: true });
    if (current) this.events.scrollTop = current.offsetTop - this.events.clientHeight / 2;
  }
}
