// The page: its parts, and what can be done with it.
import { listenToKeys } from './keys.js';
import { skeleton } from './skeleton.js';
import { Walk } from './walk.js';
import { listenToPointer } from '../../../explorer/page/app/pointer.js';
import { palette } from '../../../explorer/page/view/colours.js';
import { Stretch } from '../../../explorer/page/view/stretch.js';
import { Axis } from '../data/axis.js';
import { contradictionsOf } from '../data/contradiction.js';
import { NONE } from '../data/history.js';
import { lanesOf, threadsOf } from '../data/lanes.js';
import { search } from '../data/search.js';
import { lateness, orderOf, Way } from '../data/way.js';
import { asked, processName } from '../data/words.js';
import { Diagram } from '../draw/diagram.js';
import { Overview } from '../draw/overview.js';
import { helpDialog } from '../panel/help.js';
import { showLegend } from '../panel/legend.js';
import { showOperation } from '../panel/operation.js';
import { OrderList } from '../panel/order.js';
import { Toolbar } from '../panel/toolbar.js';
import { showVerdict } from '../panel/verdict.js';
import { read, write } from '../view/address.js';
import { Standing } from '../view/standing.js';
import { during } from '../view/moments.js';
import { T } from '../text/strings.js';

/** Every part of a view that something depends on. */
const EVERYTHING = new Set(['axis', 'key', 'example', 'relevant', 'row', 'step', 'search', 'tab', 'theme', 'from']);

/** How many operations before the one that fits nowhere are shown at first. */
const NEAR = 40;

/** How many operations of a history without a contradiction are shown at first. */
const FIRST = 40;

/** The page over one history. */
export class Page {
  /** @param {HTMLElement} root @param {import('../data/history.js').History} history */
  constructor(root, history) {
    this.history = history;
    this.contradictions = contradictionsOf(history);
    const [first] = this.contradictions;
    this.axis = new Axis(history, history.head.timed ? 'time' : 'order');
    this.threads = threadsOf(history, lateness(history));
    this.store = new Stretch({ begin: this.axis.start, end: this.axis.end, least: this.axis.least }, {
      axis: history.head.timed ? 'time' : 'order', key: first?.key ?? NONE, example: 0, relevant: false, row: NONE, step: NONE, search: '',
      tab: first || history.head.verdict !== 'pass' ? 'verdict' : 'order', theme: '', scroll: 0,
    }, (work) => requestAnimationFrame(work));
    this.walk = new Walk(this);
    this.open();
    this.parts = skeleton(root, this);
    this.diagram = new Diagram(this.parts.diagram, this);
    this.overview = new Overview(this.parts.overview, this);
    this.toolbar = new Toolbar(this.parts.bar, this);
    this.orderList = new OrderList(this.parts.pages.order, this);
    listenToPointer(this, this.parts.diagram);
    listenToKeys(this);
    this.store.listen((view, changed) => this.update(changed));
    window.addEventListener('hashchange', () => location.hash.slice(1) !== this.address && this.store.set(read(location.hash.slice(1), this.history)));
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.update(new Set(['theme'])));
    if (first) this.diagram.reveal(first.culprits[0] ?? first.rows[0]);
    this.update(EVERYTHING);
  }

  /** Begins with what the address asks for, or else with the contradiction. */
  open() {
    const { view } = this.store;
    const asked = read(location.hash.slice(1), this.history);
    Object.assign(view, asked);
    this.derive(EVERYTHING);
    this.setAxis();
    if (asked.from === undefined) Object.assign(view, this.contradiction ? this.stretchAbout(this.near(this.contradiction)) : this.beginning());
  }

  get chosen() {
    return this.store.view.row !== NONE;
  }

  /** The contradiction that is shown, if it concerns the chosen key. */
  get contradiction() {
    const { key, example } = this.store.view;
    const ofKey = this.contradictions.filter((one) => one.key === NONE || one.key === key);
    return ofKey[Math.min(example, ofKey.length - 1)] ?? null;
  }

  /** Lays the events out as the view says. */
  setAxis() {
    const { axis, relevant } = this.store.view;
    this.axis = new Axis(this.history, axis, relevant && this.contradiction ? this.contradiction.rows : null);
    this.store.setWhole(this.axis.start, this.axis.end, this.axis.least);
  }

  /** Brings everything up to date with what has changed. */
  update(changed) {
    const any = (...keys) => keys.some((key) => changed.has(key));
    this.derive(changed);
    if (any('theme')) showLegend(this.parts.legend, this);
    if (any('row') && this.chosen) this.diagram.reveal(this.store.view.row);
    if (any('axis', 'key', 'example', 'relevant', 'row', 'step', 'theme')) this.toolbar.update();
    this.diagram.draw();
    this.overview.draw();
    this.toolbar.tellWindow();
    if (any('axis', 'key', 'example', 'row', 'step', 'tab', 'theme')) this.tell();
    if (any('search', 'row')) this.tellHits();
    this.keepAddress();
  }

  /** Works out what follows from the view. */
  derive(changed) {
    const any = (...keys) => keys.some((key) => changed.has(key));
    const { view } = this.store;
    if (any('theme')) this.paint();
    if (any('key')) this.order = orderOf(this.history, view.key);
    if (any('key', 'relevant', 'example')) {
      this.layLanes();
      this.way = this.order && new Way(this.history, this.order, this.shows);
    }
    if (any('search')) this.hits = search(this.history, view.search);
    if (any('search', 'key', 'example', 'step')) {
      const progress = this.order && view.step !== NONE ? { place: this.order.place, step: view.step } : null;
      this.standing = new Standing(this.history.count, this.contradiction, progress, view.search.trim() ? this.hits : null);
    }
    this.cursor = view.step > 0 && this.way ? this.way.momentOf(view.step, this.axis) : null;
  }

  layLanes() {
    const { key, relevant } = this.store.view;
    const wanted = relevant && this.contradiction ? new Set(this.contradiction.rows) : null;
    this.shows = (row) => (key === NONE || this.history.key[row] === key) && (!wanted || wanted.has(row));
    this.lanes = lanesOf(this.history, this.threads, this.shows);
    this.laneOfProcess = new Int32Array(this.history.head.processes.length).fill(NONE);
    this.lanes.forEach(({ processes }, lane) => { for (const process of processes) this.laneOfProcess[process] = lane; });
  }

  laneOf(row) {
    return row !== NONE && this.shows(row) ? this.laneOfProcess[this.history.process[row]] : NONE;
  }

  /** Fills the panel. */
  tell() {
    const { view } = this.store;
    const { pages, tabs, status } = this.parts;
    for (const name of Object.keys(pages)) {
      pages[name].hidden = name !== view.tab;
      tabs[name].setAttribute('aria-selected', String(name === view.tab));
      tabs[name].tabIndex = name === view.tab ? 0 : -1;
    }
    if (view.tab === 'operation') showOperation(pages.operation, this);
    if (view.tab === 'order') this.orderList.update();
    if (view.tab === 'verdict') showVerdict(pages.verdict, this);
    status.textContent = view.row === NONE ? '' : T.chosen(processName(this.history, this.history.process[view.row]), asked(this.history, view.row));
  }

  /** Takes the colours of the theme. */
  paint() {
    const { theme } = this.store.view;
    this.dark = theme === 'dark' || (theme === '' && matchMedia('(prefers-color-scheme: dark)').matches);
    document.documentElement.dataset.theme = this.dark ? 'dark' : 'light';
    this.colours = palette(this.dark);
  }

  switchTheme() {
    this.store.set({ theme: this.dark ? 'light' : 'dark' });
  }

  /** Changes between real time and the order of events; what is in view stays in view. */
  switchAxis() {
    const { from, to, axis, relevant } = this.store.view;
    if (!this.history.head.timed || relevant) return;
    const [first, last] = [this.rowAt(from), this.rowAt(to)];
    this.store.set({ axis: axis === 'time' ? 'order' : 'time' });
    this.setAxis();
    this.store.zoomTo(this.axis.begin(first), this.axis.begin(last));
  }

  /** The first operation that begins at a moment or later. */
  rowAt(moment) {
    let [low, high] = [0, this.history.count - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.axis.begin(middle) < moment) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Chooses an operation. */
  choose(row, { reveal = true } = {}) {
    if (row !== NONE && !this.shows(row)) this.showKey(this.store.view.key === NONE ? NONE : this.history.key[row]);
    if (reveal && row !== NONE) this.store.reveal(this.axis.begin(row));
    this.store.set(row === NONE ? { row } : { row, tab: this.store.view.tab === 'verdict' ? 'operation' : this.store.view.tab });
  }

  chooseAt(x, y) {
    this.choose(this.diagram.at(x, y), { reveal: false });
  }

  /** What lies at a point of the timeline, in words. */
  tipAt(x, y) {
    const row = this.diagram.at(x, y);
    if (row === NONE) return null;
    const text = asked(this.history, row);
    const shown = text.length > 300 ? `${text.slice(0, 300)}…` : text;
    return { text: `${processName(this.history, this.history.process[row])}: ${shown}`, when: during(this.history, row) };
  }

  /** Shows another key; with its contradiction if it has one. */
  showKey(key) {
    this.store.set({ key, example: 0, step: NONE, row: NONE, relevant: false });
    this.setAxis();
    const found = this.contradictions.find((one) => one.key === key && key !== NONE);
    if (found) this.store.set(this.stretchAbout(this.near(found)));
  }

  /** Shows a contradiction with what it takes to see it. */
  showContradiction(example = this.store.view.example) {
    this.store.set({ example });
    this.setAxis();
    if (this.store.view.relevant) this.store.zoomAll();
    else this.store.set(this.stretchAbout(this.near(this.contradiction)));
  }

  /** Shows only what it takes to see the contradiction, or everything again. */
  toggleRelevant() {
    if (!this.contradiction) return;
    this.store.set({ relevant: !this.store.view.relevant, scroll: 0 });
    this.showContradiction();
  }

  /** The operations of a contradiction that lie near to what fits nowhere: the others may be hours away. */
  near({ culprits, rows }) {
    if (culprits.length === 0) return rows;
    const shown = this.lanes.reduce((sum, lane) => sum + lane.rows.length, 0);
    const reach = (NEAR * this.history.count) / Math.max(1, shown);
    return rows.filter((row) => culprits.some((culprit) => Math.abs(culprit - row) <= reach));
  }

  /** The first operations, as many as can be told apart. */
  beginning() {
    const last = this.axis.begin(Math.min(FIRST, this.history.count - 1));
    if (this.history.count <= 2 * FIRST) return this.store.whole();
    const margin = 0.02 * (last - this.axis.start);
    return { from: this.axis.start - margin, to: Math.max(last, this.axis.start + this.axis.least) };
  }

  /** A stretch in which some operations can be told apart. */
  stretchAbout(rows) {
    const known = rows.filter((row) => row !== NONE);
    if (known.length === 0) return this.store.whole();
    const from = Math.min(...known.map((row) => this.axis.begin(row)));
    const to = Math.max(...known.map((row) => (this.history.isOver(row) ? this.axis.stop(row) : this.axis.begin(row))));
    const margin = Math.max(0.12 * (to - from), this.axis.least / 2);
    return { from: Math.max(from - margin, this.store.whole().from), to: Math.min(to + margin, this.store.whole().to) };
  }

  zoomToOperation() {
    if (this.chosen) this.store.set(this.stretchAbout([this.store.view.row]));
  }

  /** Zooms about the chosen operation if it is in view, else about the middle. */
  zoom(factor) {
    const { from, to, row } = this.store.view;
    const time = this.chosen ? this.axis.begin(row) : NaN;
    this.store.zoomBy(factor, time >= from && time <= to ? time : (from + to) / 2);
  }

  scrollTo(scroll) {
    this.store.set({ scroll: Math.max(0, Math.min(scroll, this.diagram.scrollMost())) });
  }

  scrollBy(pixels) {
    this.scrollTo(this.store.view.scroll + pixels);
  }

  /** What the object holds after the last step that was taken. */
  stateAtCursor() {
    const { step } = this.store.view;
    return `${step}: ${this.walk.stateAfter(step) ?? T.notRecordedShort}`;
  }

  toggleHelp() {
    if (this.help?.open) this.help.close();
    else {
      this.help?.remove();
      this.help = helpDialog(this);
      document.body.append(this.help);
      this.help.showModal();
    }
  }

  tellHits() {
    const { search: letters, row } = this.store.view;
    const place = this.hits.indexOf(row) + 1;
    this.parts.hits.textContent = letters.trim() === '' ? '' : T.hits(place, this.hits.length);
    if (this.parts.search.value !== letters && document.activeElement !== this.parts.search) this.parts.search.value = letters;
  }

  /** Writes the view into the address, some time after it came to rest: browsers allow that only so often. */
  keepAddress() {
    clearTimeout(this.keeping);
    this.keeping = setTimeout(() => {
      this.address = write(this.store.view, this.history);
      history.replaceState(null, '', `#${this.address}`);
    }, 250);
  }
}
