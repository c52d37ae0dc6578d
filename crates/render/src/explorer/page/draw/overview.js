// The whole run in a strip: how much happens when, faults, violations, and the stretch that the diagram shows.
import { drawCells } from './bands.js';
import { drawBrush, listenToBrush } from './brush.js';
import { Canvas } from './canvas.js';
import { GUTTER, MARGIN } from './diagram.js';
import { ceiling, histogram } from './spans.js';
import { NONE } from '../run/kinds.js';
import { SETTLING } from '../run/lanes.js';
import { Scale } from '../view/scale.js';
import { T } from '../text/strings.js';

/** The strip; drag in it to choose what the diagram shows. */
export class Overview {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    this.canvas = new Canvas(parent, T.overviewLabel, () => this.draw());
    this.kept = null;
    this.marks = null;
    listenToBrush(this.canvas.element, page.store, () => this.scale());
  }

  scale() {
    const { end } = this.page.store;
    return new Scale(-0.005 * end, 1.005 * end, GUTTER, this.canvas.width - MARGIN);
  }

  /** Everything but the brush and the cursor stays the same as long as size and colours do. */
  draw() {
    const { page, canvas } = this;
    const context = canvas.begin(page.colours.ground);
    if (canvas.width === 0 || canvas.height === 0) return;
    const key = `${canvas.width} ${canvas.height} ${canvas.ratio} ${page.dark}`;
    if (this.kept?.key === key) context.drawImage(this.kept.image, 0, 0, canvas.width, canvas.height);
    else {
      this.back(context);
      const image = document.createElement('canvas');
      [image.width, image.height] = [canvas.element.width, canvas.element.height];
      image.getContext('2d', { alpha: false }).drawImage(canvas.element, 0, 0);
      this.kept = { key, image };
    }
    this.front(context);
  }

  back(context) {
    const { page } = this;
    const scale = this.scale();
    const { colours } = page;
    const height = this.canvas.height / page.models.length;
    page.models.forEach((model, index) => {
      const top = index * height + 6;
      const foot = (index + 1) * height - 6;
      for (const fault of model.faults) {
        context.fillStyle = fault.fault === SETTLING ? colours.settle : colours.fault;
        const left = scale.x(fault.from);
        context.fillRect(left, top, Math.max(1.5, scale.x(fault.to) - left), foot - top);
      }
      const cells = { all: sum(model.activity.all, scale), vain: sum(model.activity.vain, scale) };
      const most = ceiling([cells.all]);
      drawCells(context, cells, scale.left, 2, foot, (count) => (foot - top) * Math.min(1, count / most), colours, 0.55);
      context.fillStyle = colours.wrong;
      for (const row of model.violations) context.fillRect(scale.x(model.run.time[row]) - 1, top - 3, 2, foot - top + 6);
    });
  }

  front(context) {
    const { colours, store, models } = this.page;
    const { view } = store;
    const scale = this.scale();
    drawBrush(context, scale, view, colours, this.canvas.height);
    this.hits(context, scale);
    if (view.row === NONE) return;
    context.fillStyle = colours.ink;
    context.fillRect(scale.x(models[view.active].run.time[view.row]) - 0.5, 2, 1, this.canvas.height - 4);
  }

  /** Where the search found something: a mark a pixel, at the top. */
  hits(context, scale) {
    const { hits, colours, model } = this.page;
    if (this.marks?.hits !== hits || this.marks.width !== scale.width) {
      this.marks = { hits, width: scale.width, places: new Set(Array.from(hits, (row) => Math.round(scale.x(model.run.time[row])))) };
    }
    context.fillStyle = colours.accent;
    for (const x of this.marks.places) context.fillRect(x - 1, 3, 2, 7);
  }
}

/** What all nodes do together, in cells of two pixels. */
function sum(activity, scale) {
  const cells = new Float64Array(Math.ceil(scale.width / 2));
  for (const times of activity) histogram(times, scale, 2).forEach((count, cell) => { cells[cell] += count; });
  return cells;
}
