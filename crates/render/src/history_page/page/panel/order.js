// The order step by step, with the state after each. Only the rows in view are elements.
import { fill, h } from '../../../explorer/page/panel/dom.js';
import { grouped } from '../../../explorer/page/run/numbers.js';
import { NONE } from '../data/history.js';
import { asked, processName } from '../data/words.js';
import { T } from '../text/strings.js';

const ROW = 22;

/** The list; it follows the cursor. */
export class OrderList {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    this.head = h('div.table-head');
    this.space = h('div.table-space');
    this.body = h('div.table-body', { tabIndex: 0, role: 'grid', 'aria-label': T.orderLabel, onscroll: () => this.draw(), onkeydown: (event) => this.move(event) }, this.space);
    parent.append(this.head, this.body);
    new ResizeObserver(() => this.draw()).observe(this.body);
  }

  /** Up and down move the cursor by one step. */
  move(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step || event.shiftKey) return;
    event.preventDefault();
    this.page.walk.step(step);
  }

  update() {
    const { order, store } = this.page;
    fill(this.head, this.summary());
    // Before the first step the object is as it was at first; after the last one there may be one that fits nowhere.
    this.count = order ? order.steps.length + 1 + (order.violation ? 1 : 0) : 0;
    this.body.setAttribute('aria-rowcount', String(this.count));
    this.space.style.height = `${this.count * ROW}px`;
    const { step, row } = store.view;
    if (order) this.reveal(step !== NONE ? step : row !== NONE && order.place[row] > 0 ? order.place[row] : order.violation ? order.steps.length + 1 : 0);
    this.draw();
  }

  summary() {
    const { order, history, store } = this.page;
    if (!order) {
      const unknown = history.orders.some((order) => order.reach === 'unknown' && (order.key === store.view.key || history.orders.length === 1));
      return unknown ? T.orderUnknown : history.orders.length > 1 ? T.orderChooseKey : T.orderNone;
    }
    return order.violation ? T.orderStuck(grouped(order.steps.length), grouped(order.operations)) : T.orderWhole(grouped(order.steps.length));
  }

  reveal(place) {
    const { scrollTop, clientHeight } = this.body;
    const top = place * ROW;
    if (top < scrollTop + 2 * ROW || top > scrollTop + clientHeight - 3 * ROW) this.body.scrollTop = top - clientHeight / 2;
  }

  draw() {
    const { scrollTop, clientHeight } = this.body;
    if (clientHeight === 0 || !this.count) return fill(this.space);
    const first = Math.max(0, Math.floor(scrollTop / ROW) - 4);
    const last = Math.min(this.count, Math.ceil((scrollTop + clientHeight) / ROW) + 4);
    const rows = [];
    for (let place = first; place < last; place++) rows.push(this.row(place));
    return fill(this.space, rows);
  }

  row(place) {
    const { page } = this;
    const { order, history, store } = page;
    const culprit = place > order.steps.length;
    const row = culprit ? order.violation.culprit : order.steps[place - 1];
    const state = culprit ? NONE : order.states[place - 1];
    const who = place === 0 ? T.initial : processName(history, history.process[row]);
    const what = place === 0 ? '' : asked(history, row, false);
    const held = place === 0 ? order.initial : culprit ? T.culprit : state === NONE ? '' : history.texts.get(state);
    const chosen = store.view.step === NONE ? row !== undefined && row === store.view.row : store.view.step === place;
    const line = h('div.table-row', {
      class: `${chosen ? 'chosen' : ''} ${culprit ? 'broken' : ''}`, role: 'row', 'aria-rowindex': String(place + 1), 'aria-selected': String(chosen),
      title: `${who}: ${what} ${held}`, onclick: () => (culprit ? page.walk.toCulprit() : page.walk.to(place)),
    }, h('span.number', { role: 'gridcell' }, place === 0 ? '' : culprit ? '✕' : grouped(place)), h('span.who', { role: 'gridcell' }, who),
    h('span.what', { role: 'gridcell' }, what), h('span.held', { role: 'gridcell' }, held));
    line.style.top = `${place * ROW}px`;
    return line;
  }
}
