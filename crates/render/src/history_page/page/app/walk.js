// Going from one operation to another.
import { NONE } from '../data/history.js';

/** Steps through the order, through processes, and from one contradiction or hit to the next. */
export class Walk {
  /** @param {import('./page.js').Page} page */
  constructor(page) {
    this.page = page;
  }

  /** Moves the cursor in the order by one step, forwards or backwards. */
  step(direction) {
    const { order, store, way, axis } = this.page;
    if (!order) return this.neighbour(direction, false);
    const { step, row } = store.view;
    // Without a cursor, stepping begins at the chosen operation, or else where the timeline does.
    const here = step !== NONE ? step : row !== NONE && order.place[row] > 0 ? order.place[row] - (direction > 0 ? 1 : 0) : way.before(store.view.from, axis);
    return this.to(here + direction);
  }

  /** Puts the cursor behind so many steps. */
  to(step) {
    const { order, store, diagram, way, axis } = this.page;
    if (!order) return;
    const within = Math.max(0, Math.min(step, order.steps.length));
    const row = within === 0 ? NONE : order.steps[within - 1];
    if (row !== NONE) store.reveal(way.momentOf(within, axis) ?? store.view.from);
    store.set({ step: within, row, tab: store.view.tab === 'verdict' ? 'order' : store.view.tab });
    if (row !== NONE) diagram.reveal(row);
  }

  /** What the object holds after so many steps; `null` if that is not known. */
  stateAfter(step) {
    const { order, history } = this.page;
    for (let at = step - 1; at >= order.silent; at--) if (order.states[at] !== NONE) return history.texts.get(order.states[at]);
    return step === 0 || order.silent === 0 ? order.initial : null;
  }

  /** The operation before or behind the chosen one, among all or of the same process. */
  neighbour(direction, ofProcess) {
    const { page } = this;
    const { history, store } = page;
    let { row } = store.view;
    if (row === NONE) row = page.rowAt(store.view.from) - direction;
    const { process } = history;
    const fits = (other) => page.shows(other) && (!ofProcess || store.view.row === NONE || process[other] === process[store.view.row]);
    do row += direction; while (row >= 0 && row < history.count && !fits(row));
    if (row >= 0 && row < history.count) page.choose(row);
  }

  toCulprit() {
    const { page } = this;
    if (page.contradictions.length === 0) return;
    if (!page.contradiction) page.showKey(page.contradictions[0].key);
    page.showContradiction();
    page.choose(page.contradiction.culprits[0] ?? page.contradiction.rows[0], { reveal: false });
  }

  /** Goes to the next hit of the search. */
  nextHit(direction) {
    // What was typed just before is searched for in the next frame, and Enter may be quicker.
    this.page.store.tell();
    const { hits, store } = this.page;
    if (hits.length === 0) return;
    const { row } = store.view;
    const next = direction > 0 ? hits.find((hit) => hit > row) ?? hits[0] : hits.findLast((hit) => hit < row) ?? hits[hits.length - 1];
    this.page.choose(next);
  }

  /** Goes to the next key. */
  nextKey(direction) {
    const { history, store } = this.page;
    const count = history.head.keys.length;
    if (count > 1) this.page.showKey(((store.view.key + 1 + direction + count + 1) % (count + 1)) - 1);
  }
}
