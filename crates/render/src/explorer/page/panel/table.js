// All events as a table: the text alternative of the diagram. Only the rows in view are elements.
import { fill, h } from './dom.js';
import { NONE, WHAT } from '../run/kinds.js';
import { lowerBound } from '../run/messages.js';
import { grouped } from '../run/numbers.js';
import { nodeName, words } from '../run/words.js';
import { T } from '../text/strings.js';

const ROW = 22;

/** The table; it follows the choice and the filter. */
export class Table {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    this.head = h('div.table-head');
    this.space = h('div.table-space');
    this.body = h('div.table-body', { tabIndex: 0, role: 'grid', 'aria-label': T.tableLabel, onscroll: () => this.draw(), onkeydown: (event) => this.move(event) }, this.space);
    const longest = Math.max(...page.models.flatMap(({ head }) => head.nodes.map(({ name }) => name.length)));
    this.body.style.setProperty('--who', `${Math.min(Math.max(longest, 5), 12)}ch`);
    parent.append(this.head, this.body);
    new ResizeObserver(() => this.draw()).observe(this.body);
    this.key = '';
    /** @type {Int32Array | null} Places to rows; `null` if all are shown. */
    this.rows = null;
  }

  /** Up and down move the choice by one record. */
  move(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step || event.shiftKey) return;
    event.preventDefault();
    this.page.walk.step(step, 'record');
  }

  /** Takes over what the filter shows and moves to the choice. */
  update(moved) {
    const { page } = this;
    this.rows = page.visible;
    const { run } = page.model;
    fill(this.head, T.shownRows(grouped(this.rows ? this.rows.length : run.count), grouped(run.count)));
    this.body.setAttribute('aria-rowcount', String(this.count));
    this.space.style.height = `${this.count * ROW}px`;
    const { row, from } = page.store.view;
    if (moved && row !== NONE) this.reveal(this.placeOf(row));
    // Without a choice it begins where the diagram does.
    else if (moved) this.body.scrollTop = this.placeOf(lowerBound(run.time, from)) * ROW;
    this.draw();
  }

  get count() {
    return this.rows ? this.rows.length : this.page.model.run.count;
  }

  rowAt(place) {
    return this.rows ? this.rows[place] : place;
  }

  placeOf(row) {
    return this.rows ? Math.min(lowerBound(this.rows, row), this.rows.length - 1) : row;
  }

  reveal(place) {
    const { scrollTop, clientHeight } = this.body;
    const top = place * ROW;
    if (top < scrollTop + 2 * ROW || top > scrollTop + clientHeight - 3 * ROW) this.body.scrollTop = top - clientHeight / 2;
  }

  draw() {
    const { scrollTop, clientHeight } = this.body;
    // The page of the panel that it stands on may be hidden.
    if (clientHeight === 0) return;
    const first = Math.max(0, Math.floor(scrollTop / ROW) - 4);
    const last = Math.min(this.count, Math.ceil((scrollTop + clientHeight) / ROW) + 4);
    const rows = [];
    for (let place = first; place < last; place++) rows.push(this.row(place));
    fill(this.space, rows);
  }

  row(place) {
    const { page } = this;
    const model = page.model;
    const { run } = model;
    const row = this.rowAt(place);
    const chosen = row === page.store.view.row;
    const classes = [chosen && 'chosen', model.begins[row] !== row && 'effect', page.within && !page.within[row] && 'faded',
      (run.what[row] === WHAT.VIOLATION || run.what[row] === WHAT.PANIC) && 'broken'];
    const text = words(run, row);
    const line = h('div.table-row', {
      class: classes.filter(Boolean).join(' '), role: 'row', 'aria-rowindex': String(place + 1), 'aria-selected': String(chosen),
      title: text, onclick: () => page.choose(row),
    }, h('span.time', { role: 'gridcell' }, (run.time[row] / 1e9).toFixed(6)),
    h('span.who', { role: 'gridcell' }, nodeName(run, run.node[row])), h('span.what', { role: 'gridcell' }, text));
    line.style.top = `${place * ROW}px`;
    return line;
  }
}
