// The row of buttons above the diagram.
import { fill, h, icon } from './dom.js';
import { isEverything } from '../run/filter.js';
import { NONE } from '../run/kinds.js';
import { grouped, moment, span } from '../run/numbers.js';
import { T } from '../text/strings.js';

const ICONS = {
  back: ['M10 4 6 8l4 4'], forth: ['M6 4l4 4-4 4'], nodeBack: ['M11 4 7 8l4 4', 'M4 4v8'], nodeForth: ['M5 4l4 4-4 4', 'M12 4v8'],
  closer: ['M8 3v10', 'M3 8h10'], further: ['M3 8h10'], all: ['M2 5V3h3', 'M11 3h3v2', 'M14 11v2h-3', 'M5 13H2v-2', 'M5 8h6'],
};

/** Milliseconds. */
const PAUSE = 100;

/** The toolbar; buttons that depend on the view are made anew when it changes. */
export class Toolbar {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.parent = parent;
    this.page = page;
    this.window = h('span.window');
    this.told = -Infinity;
  }

  update() {
    const { page } = this;
    const { view } = page.store;
    const none = view.row === NONE;
    const press = (text, pressed, act, title) => h('button.button', { 'aria-pressed': String(pressed), onclick: act, title }, text);
    const sign = (name, title, act, disabled) => h('button.button', { title, 'aria-label': title, onclick: act, disabled }, icon(...ICONS[name]));
    const show = (key) => () => page.store.set({ show: { ...view.show, [key]: !view.show[key] } });
    const violations = page.models.some((model) => model.violations.length > 0);
    fill(this.parent,
      sign('nodeBack', T.nodeBack, () => page.walk.step(-1, 'node'), none), sign('back', T.stepBack, () => page.walk.step(-1, 'event')),
      sign('forth', T.stepForth, () => page.walk.step(1, 'event')), sign('nodeForth', T.nodeForth, () => page.walk.step(1, 'node'), none),
      violations && h('button.button', { onclick: () => page.walk.step(1, 'violation') }, `✕ ${T.toViolation}`),
      page.difference && h('button.button', { onclick: () => page.walk.toDifference(), title: T.partsAt(moment(page.difference.time)) }, `≠ ${T.toDifference}`),
      h('span.gap'),
      sign('further', T.zoomOut, () => page.zoom(1.6)), sign('closer', T.zoomIn, () => page.zoom(1 / 1.6)), sign('all', T.zoomAll, () => page.store.zoomAll()),
      h('span.gap'),
      press(isEverything(view.filter) ? T.filters : `${T.filters} · ${T.filtered}`, page.filtersOpen, () => page.toggleFilters()),
      press(T.timers, view.show.timers, show('timers')), press(T.disks, view.show.disks, show('disks')),
      press(T.charts, view.show.charts, show('charts')),
      page.model.tellsRequests && press(T.request.show, view.show.request, show('request')), this.window);
  }

  /** Gives the focus to the button that opens the filters. */
  focusFilters() {
    [...this.parent.querySelectorAll('button')].find((button) => button.textContent.startsWith(T.filters))?.focus();
  }

  /** What the diagram shows, in words. While it moves they change only now and then: readers cannot follow faster changes, and layout takes time. */
  tellWindow() {
    clearTimeout(this.telling);
    const wait = this.told + PAUSE - performance.now();
    if (wait > 0) this.telling = setTimeout(() => this.tellWindow(), wait);
    else this.writeWindow();
  }

  writeWindow() {
    const { page } = this;
    this.told = performance.now();
    const { from, to } = page.store.view;
    const grain = Math.max(1, Math.min(1e7, 10 ** Math.floor(Math.log10((to - from) / 500))));
    const within = [Math.max(0, from), Math.min(to, page.store.end)];
    const edges = within.map((time) => moment(time, grain));
    const count = T.messagesInView(grouped(page.diagram.count)) + (page.diagram.dense ? `: ${T.tooMany}` : '');
    const text = `${T.window(edges[0], edges[1], span(within[1] - within[0]))} · ${count}`;
    this.window.textContent = text;
    this.window.title = text;
  }
}
