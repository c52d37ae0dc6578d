// What a page shows just now, with the stretch of time among it, and who wants to know when that changes.

/** A view that tells its listeners of changes, at most once a frame. */
export class Stretch {
  /**
   * @param {{begin: number, end: number, least: number}} whole All that there is, and the shortest stretch that can be shown.
   * @param {Record<string, any>} view What else is part of the view.
   * @param {(work: () => void) => void} later
   */
  constructor({ begin, end, least }, view, later) {
    this.setWhole(begin, end, least);
    this.view = { ...this.whole(), ...view };
    this.later = later;
    this.listeners = [];
    /** @type {Set<string>} */
    this.changed = new Set();
  }

  setWhole(begin, end, least) {
    Object.assign(this, { begin, end, least });
  }

  get length() {
    return this.end - this.begin;
  }

  /** All that there is, with a little room on both sides. */
  whole() {
    return { from: this.begin - 0.005 * this.length, to: this.end + 0.005 * this.length };
  }

  /** @param {(view: any, changed: Set<string>) => void} listener */
  listen(listener) {
    this.listeners.push(listener);
  }

  /** Changes some of the view. @param {Record<string, any>} part */
  set(part) {
    const idle = this.changed.size === 0;
    for (const [key, value] of Object.entries(part)) {
      if (this.view[key] === value) continue;
      this.view[key] = value;
      this.changed.add(key);
    }
    if (idle && this.changed.size > 0) this.later(() => this.tell());
  }

  /** Notifies all listeners of what has changed, now. */
  tell() {
    const changed = this.changed;
    this.changed = new Set();
    if (changed.size > 0) for (const listener of this.listeners) listener(this.view, changed);
  }

  /** Shows a stretch, within the whole and no shorter than the least. */
  zoomTo(from, to) {
    const span = Math.min(Math.max(to - from, this.least), this.length * 1.01);
    const margin = 0.005 * this.length + 0.03 * span;
    const start = Math.min(Math.max(from, this.begin - margin), this.end + margin - span);
    this.set({ from: start, to: start + span });
  }

  /** Zooms by a factor about a moment that stays where it is. */
  zoomBy(factor, about) {
    const { from, to } = this.view;
    this.zoomTo(about - (about - from) * factor, about + (to - about) * factor);
  }

  /** Moves along by a share of what is shown. */
  panBy(share) {
    const { from, to } = this.view;
    this.zoomTo(from + share * (to - from), to + share * (to - from));
  }

  zoomAll() {
    this.set(this.whole());
  }

  /** Moves along if a moment is not well within what is shown, unless there is nothing beyond it to be shown. */
  reveal(time) {
    const { from, to } = this.view;
    const margin = 0.08 * (to - from);
    const early = time < from + margin && (from > this.begin || time < from);
    const late = time > to - margin && (to < this.end || time > to);
    if (early || late) this.zoomTo(time - (to - from) / 2, time + (to - from) / 2);
  }
}
