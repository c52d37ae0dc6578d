// Going from one event to another.
import { NONE } from '../run/kinds.js';
import { lowerBound } from '../run/messages.js';

/** Steps through the run that the panel is about. */
export class Walk {
  /** @param {import('./page.js').Page} page */
  constructor(page) {
    this.page = page;
  }

  /** Goes to the next row of some sort, or with a negative direction to the one before. */
  step(direction, sort) {
    const { run, begins, violations } = this.page.model;
    const { view } = this.page.store;
    if (sort === 'violation') return this.stepViolation(direction, violations);
    const shown = this.page.shown[view.active]?.rows;
    const fits = (row) => {
      if (shown && !shown[row]) return false;
      if (sort === 'record' || !this.page.chosen) return true;
      if (sort === 'kind') return run.what[row] === run.what[view.row] && run.name[row] === run.name[view.row];
      // With a filter the first row of an event may be hidden while others are shown.
      const leads = begins[row] === row || (shown && (row === 0 || begins[row - 1] !== begins[row] || !shown[begins[row]]));
      return leads && (sort === 'event' || run.node[row] === run.node[view.row]);
    };
    let row = this.page.chosen ? view.row : this.start(direction);
    do row += direction; while (row >= 0 && row < run.count && !fits(row));
    if (row >= 0 && row < run.count) this.page.choose(row);
    return undefined;
  }

  /** Where stepping begins when nothing is chosen: at the edge of what is shown. */
  start(direction) {
    const { from, to } = this.page.store.view;
    return direction > 0 ? lowerBound(this.page.model.run.time, from) - 1 : lowerBound(this.page.model.run.time, to);
  }

  stepViolation(direction, violations) {
    if (violations.length === 0) return;
    const at = this.page.store.view.row;
    const next = direction > 0 ? violations.find((row) => row > at) : violations.findLast((row) => row < at);
    this.page.choose(next ?? (direction > 0 ? violations[0] : violations[violations.length - 1]));
  }

  toCause() {
    const cause = this.page.chosen ? this.page.model.run.cause[this.page.store.view.row] : NONE;
    if (cause !== NONE) this.page.choose(cause);
  }

  switchRun() {
    if (this.page.models.length < 2) return;
    const active = 1 - this.page.store.view.active;
    const time = this.page.chosen ? this.page.model.run.time[this.page.store.view.row] : NaN;
    const row = this.page.chosen ? Math.min(lowerBound(this.page.models[active].run.time, time), this.page.models[active].run.count - 1) : NONE;
    this.page.store.set({ active, row, causal: '' });
  }

  toDifference() {
    if (!this.page.difference) return;
    const { row, time } = this.page.difference;
    const { from, to } = this.page.store.view;
    if (to - from > this.page.store.end / 20) this.page.store.zoomTo(time - this.page.store.end / 80, time + this.page.store.end / 80);
    this.page.choose(Math.min(row, this.page.model.run.count - 1));
  }

  /** Goes to the next hit of the search. */
  nextHit(direction) {
    // What was typed just before is searched for in the next frame, and Enter may be quicker.
    this.page.store.tell();
    if (this.page.hits.length === 0) return;
    const at = lowerBound(this.page.hits, this.page.store.view.row);
    const here = this.page.hits[at] === this.page.store.view.row;
    const next = direction > 0 ? at + (here ? 1 : 0) : at - 1;
    this.page.choose(this.page.hits[(next + this.page.hits.length) % this.page.hits.length]);
  }
}
