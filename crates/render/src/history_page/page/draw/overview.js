// The whole history in a strip: how much happens when, the contradiction, and the stretch that the timeline shows.
import { GUTTER, MARGIN } from './sheet.js';
import { drawBrush, listenToBrush } from '../../../explorer/page/draw/brush.js';
import { Canvas } from '../../../explorer/page/draw/canvas.js';
import { Scale } from '../../../explorer/page/view/scale.js';
import { OUTCOME } from '../data/history.js';
import { T } from '../text/strings.js';

/** The width of a cell, in pixels. */
const CELL = 3;

/** The strip; drag in it to choose what the timeline shows. */
export class Overview {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    this.canvas = new Canvas(parent, T.overviewLabel, () => this.draw());
    this.kept = null;
    listenToBrush(this.canvas.element, page.store, () => this.scale());
  }

  scale() {
    const { begin, end, length } = this.page.store;
    return new Scale(begin - 0.005 * length, end + 0.005 * length, GUTTER, this.canvas.width - MARGIN);
  }

  draw() {
    const { page, canvas } = this;
    const context = canvas.begin(page.colours.ground);
    if (canvas.width === 0 || canvas.height === 0) return;
    const scale = this.scale();
    const foot = canvas.height - 6;
    const { cells, most } = this.counts(scale);
    const share = (count) => Math.round(((foot - 8) * count) / most);
    cells.forEach(([sure, doubtful], cell) => {
      const x = scale.left + cell * CELL;
      context.fillStyle = page.colours.results[OUTCOME.OK];
      context.fillRect(x, foot - share(sure), CELL - 0.5, share(sure));
      context.fillStyle = page.colours.results[OUTCOME.UNKNOWN];
      context.fillRect(x, foot - share(sure) - share(doubtful), CELL - 0.5, share(doubtful));
    });
    this.marks(context, scale, page.hits, page.colours.accent, 7);
    this.marks(context, scale, page.contradiction?.culprits ?? [], page.colours.wrong, canvas.height - 6);
    this.marks(context, scale, page.contradiction?.cycle.map(({ from }) => from) ?? [], page.colours.wrong, canvas.height - 6);
    drawBrush(context, scale, page.store.view, page.colours, canvas.height);
  }

  /** How many operations begin in each cell: those that are over, and those in doubt. Made anew only if what is shown is another. */
  counts(scale) {
    const { page } = this;
    const key = `${this.canvas.width} ${page.store.view.axis}`;
    if (this.kept?.key === key && this.kept.lanes === page.lanes) return this.kept;
    const cells = Array.from({ length: Math.ceil(scale.width / CELL) }, () => [0, 0]);
    for (const { rows } of page.lanes) {
      for (const row of rows) {
        const cell = cells[Math.floor((scale.x(page.axis.begin(row)) - scale.left) / CELL)];
        if (cell) cell[page.history.isOver(row) ? 0 : 1]++;
      }
    }
    const most = cells.reduce((most, [sure, doubtful]) => Math.max(most, sure + doubtful), 1);
    this.kept = { key, lanes: page.lanes, cells, most };
    return this.kept;
  }

  marks(context, scale, rows, colour, height) {
    context.fillStyle = colour;
    const places = new Set(Array.from(rows, (row) => Math.round(scale.x(this.page.axis.begin(row)))));
    for (const x of places) context.fillRect(x - 1, 3, 2, height);
  }
}
