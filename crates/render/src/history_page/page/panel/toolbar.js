// The row of buttons above the timeline.
import { fill, h, icon } from '../../../explorer/page/panel/dom.js';
import { grouped, moment } from '../../../explorer/page/run/numbers.js';
import { NONE } from '../data/history.js';
import { T } from '../text/strings.js';

const ICONS = {
  first: ['M11 4 7 8l4 4', 'M4 4v8'], back: ['M10 4 6 8l4 4'], forth: ['M6 4l4 4-4 4'], last: ['M5 4l4 4-4 4', 'M12 4v8'],
  closer: ['M8 3v10', 'M3 8h10'], further: ['M3 8h10'], all: ['M2 5V3h3', 'M11 3h3v2', 'M14 11v2h-3', 'M5 13H2v-2', 'M5 8h6'],
};

/** The toolbar; its buttons are made anew when what they depend on changes. */
export class Toolbar {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.parent = parent;
    this.page = page;
    this.window = h('span.window');
  }

  update() {
    const { page } = this;
    const { view } = page.store;
    const { walk, order, history } = page;
    const sign = (name, title, act, disabled) => h('button.button', { title, 'aria-label': title, onclick: act, disabled }, icon(...ICONS[name]));
    const press = (text, pressed, act, title, disabled = false) => h('button.button', { 'aria-pressed': String(pressed), onclick: act, title, disabled }, text);
    fill(this.parent,
      sign('first', T.first, () => walk.to(0), !order), sign('back', T.back, () => walk.step(-1)), sign('forth', T.forth, () => walk.step(1)),
      sign('last', T.last, () => walk.to(Infinity), !order),
      page.contradictions.length > 0 && h('button.button', { onclick: () => walk.toCulprit() }, `✕ ${T.toCulprit}`),
      page.contradiction && press(T.onlyRelevant, view.relevant, () => page.toggleRelevant(), T.onlyRelevantLong),
      h('span.gap'),
      sign('further', T.zoomOut, () => page.zoom(1.6)), sign('closer', T.zoomIn, () => page.zoom(1 / 1.6)), sign('all', T.zoomAll, () => page.store.zoomAll()),
      history.head.timed && press(T.byOrder, view.axis === 'order' || view.relevant, () => page.switchAxis(), T.byOrderLong, view.relevant),
      history.head.keys.length > 1 && this.keys(), this.examples(), this.window);
  }

  /** The keys to choose from; those without a legal order are marked. */
  keys() {
    const { page } = this;
    const { keys } = page.history.head;
    const reach = new Map(page.history.orders.map((order) => [order.key, order.reach]));
    const option = (value, text) => h('option', { value: String(value), selected: value === page.store.view.key }, text);
    return h('select.chooser', { 'aria-label': T.chooseKey, onchange: (event) => page.showKey(Number(event.target.value)) },
      option(NONE, T.allKeys(grouped(keys.length))), keys.map((name, key) => option(key, `${T.reach[reach.get(key)] ?? ''}${T.key(name)}`)));
  }

  /** The anomalies to choose from, if there are several. */
  examples() {
    const { page } = this;
    const named = page.contradictions.filter(({ title }) => title);
    if (named.length < 2) return null;
    const option = ({ title }, place) => h('option', { value: String(place), selected: place === page.store.view.example }, `${place + 1}. ${title}`);
    return h('select.chooser', { 'aria-label': T.anomalies, onchange: (event) => page.showContradiction(Number(event.target.value)) }, named.map(option));
  }

  /** What the timeline shows, in words. */
  tellWindow() {
    const { page } = this;
    const { from, to } = page.store.view;
    const { axis } = page;
    const count = T.inView(grouped(page.diagram.count));
    if (axis.events) {
      this.window.textContent = count;
      return;
    }
    const edges = [Math.max(axis.start, from), Math.min(axis.end, to)];
    const grain = Math.max(1, Math.min(1e7, 10 ** Math.floor(Math.log10((to - from) / 500))));
    const words = edges.map((edge) => (axis.timed ? moment(edge, grain) : T.event(grouped(edge + 1))));
    this.window.textContent = `${T.window(...words)} · ${count}`;
    this.window.title = this.window.textContent;
  }
}
