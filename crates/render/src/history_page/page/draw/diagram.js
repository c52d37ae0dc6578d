// The timeline: lanes of processes, and in them the operations.
import { barOf, AXIS, drawGrid, drawLanes, drawNames, GUTTER, MARGIN, pitch, ROW } from './sheet.js';
import { drawBars, drawCulprits, drawFrame, drawWords } from './bars.js';
import { drawCycle } from './cycle.js';
import { drawNemesis, drawShade, packNemesis } from './nemesis.js';
import { drawOrder } from './order.js';
import { Canvas, FONT } from '../../../explorer/page/draw/canvas.js';
import { Scale } from '../../../explorer/page/view/scale.js';
import { NONE } from '../data/history.js';
import { firstAt } from '../data/lanes.js';
import { T } from '../text/strings.js';

/** The timeline. */
export class Diagram {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    this.canvas = new Canvas(parent, T.diagramLabel, () => this.draw());
    this.count = 0;
  }

  /** The scale of what is shown. The history begins at a whole pixel, so that nothing changes its shape while it is moved along. */
  scale() {
    const { from, to } = this.page.store.view;
    const right = this.canvas.width - MARGIN;
    const perNano = (right - GUTTER) / (to - from);
    const begin = Math.round(from * perNano) / perNano;
    return new Scale(begin, begin + to - from, GUTTER, right);
  }

  /** What there is to draw, and where. */
  sheet() {
    const { page, canvas } = this;
    const { store, contradiction, lanes } = page;
    const top = this.head() + 6;
    const high = pitch(lanes.length, canvas.height - AXIS - top);
    // The axis stands right below few lanes.
    const bottom = Math.min(canvas.height - AXIS, Math.ceil(top + lanes.length * high + 6));
    const scale = this.scale();
    return {
      context: canvas.context, width: canvas.width, top, bottom, scale, pitch: high, view: store.view, lanes, colours: page.colours,
      history: page.history, axis: page.axis, standing: page.standing, way: page.way, laneOf: (row) => page.laneOf(row), cycle: contradiction?.cycle ?? [], names: contradiction?.names,
      nemesis: this.nemesis(), cursor: page.cursor === null ? NaN : scale.x(page.cursor),
    };
  }

  /** How much room the rows above the lanes take. */
  head() {
    return ROW * (this.nemesis().rows + (this.page.standing.culprits.length > 0 ? 1 : 0));
  }

  /** What a nemesis did; laid out anew only with the axis. */
  nemesis() {
    const { axis, history } = this.page;
    if (this.packed?.axis !== axis) this.packed = { axis, ...packNemesis(history, axis) };
    return this.packed;
  }

  draw() {
    const { page } = this;
    const context = this.canvas.begin(page.colours.ground);
    if (this.canvas.width === 0 || this.canvas.height === 0) return;
    page.store.view.scroll = Math.min(page.store.view.scroll, this.scrollMost());
    const sheet = this.sheet();
    const { scale, top, bottom } = sheet;
    drawGrid(sheet);
    this.within(context, scale.left - 6, top - 4, scale.width + 12, bottom - top + 4, () => {
      drawLanes(sheet);
      drawShade(sheet);
      const { count, words } = drawBars(sheet);
      this.count = count;
      drawCulprits(sheet);
      if (sheet.cycle.length > 0) drawCycle(sheet);
      else drawOrder(sheet);
      drawWords(sheet, words);
      if (page.chosen) drawFrame(sheet, sheet.view.row, page.colours.ink, 2);
    });
    this.within(context, 0, top, GUTTER, bottom - top, () => drawNames(sheet));
    drawNemesis(sheet, 2);
    for (const row of page.standing.culprits) this.drawFlag(sheet, row);
    if (page.cursor !== null) this.drawCursor(sheet);
  }

  within(context, x, y, width, height, draw) {
    context.save();
    context.beginPath();
    context.rect(x, y, width, height);
    context.clip();
    draw();
    context.restore();
  }

  /** Names what fits nowhere above the lanes, with a line down to it. */
  drawFlag(sheet, row) {
    const { context, scale, colours, axis } = sheet;
    const x = Math.min(Math.max(scale.x(axis.begin(row)), scale.left), scale.right);
    const lane = sheet.laneOf(row);
    if (lane === NONE || scale.x(axis.stop(row)) < scale.left || scale.x(axis.begin(row)) > scale.right) return;
    context.font = `600 12px ${FONT}`;
    const text = `✕ ${T.culprit}`;
    const width = context.measureText(text).width + 12;
    const left = Math.min(x, scale.right - width);
    context.fillStyle = colours.wrong;
    const y = sheet.top - ROW - 3;
    context.fillRect(x - 0.75, y, 1.5, Math.min(Math.max(barOf(sheet, lane).top, y), sheet.bottom) - y);
    context.beginPath();
    context.roundRect(left, y, width, ROW - 4, 3);
    context.fill();
    context.fillStyle = colours.ground;
    context.textAlign = 'left';
    context.textBaseline = 'middle';
    context.fillText(text, left + 6, y + (ROW - 4) / 2 + 0.5);
  }

  /** Where the order has got to, and what the object holds there. */
  drawCursor(sheet) {
    const { context, colours, scale, cursor } = sheet;
    if (cursor < scale.left - 1 || cursor > scale.right + 1) return;
    context.fillStyle = colours.ink;
    context.fillRect(Math.round(cursor), sheet.top - 2, 1, sheet.bottom - sheet.top + 4);
    context.font = `600 11.5px ${FONT}`;
    const text = this.page.stateAtCursor();
    const short = text.length > 60 ? `${text.slice(0, 60)}…` : text;
    const width = context.measureText(short).width + 10;
    const left = Math.min(Math.max(cursor - width / 2, scale.left - 20), scale.right - width);
    context.beginPath();
    context.roundRect(left, sheet.bottom + 3, width, 18, 4);
    context.fill();
    context.fillStyle = colours.ground;
    context.textAlign = 'center';
    context.textBaseline = 'middle';
    context.fillText(short, left + width / 2, sheet.bottom + 12.5);
  }

  /** How far lanes can be moved up. */
  scrollMost() {
    const { lanes } = this.page;
    const room = this.canvas.height - AXIS - this.head() - 6;
    return Math.max(0, Math.ceil(lanes.length * pitch(lanes.length, room) - room));
  }

  /** Moves the lane of an operation into view, as far as it is not. */
  reveal(row) {
    const { view } = this.page.store;
    const lane = this.page.laneOf(row);
    if (lane === NONE || this.scrollMost() === 0) return;
    const { pitch: height, top, bottom } = this.sheet();
    const room = bottom - top;
    if (lane * height < view.scroll || (lane + 1) * height > view.scroll + room) {
      view.scroll = Math.max(0, Math.min((lane + 0.5) * height - room / 2, this.scrollMost()));
    }
  }

  /** The operation that lies at a point; `NONE` where there is none. */
  at(x, y) {
    const sheet = this.sheet();
    const { axis, scale } = sheet;
    if (y < sheet.top || y > sheet.bottom || x < scale.left - 8) return NONE;
    const lane = Math.floor((y - sheet.top + sheet.view.scroll) / sheet.pitch);
    const rows = sheet.lanes[lane]?.rows;
    if (!rows) return NONE;
    const moment = scale.time(x);
    const reach = 8 / scale.perNano;
    let [best, least] = [NONE, Infinity];
    const begin = (row) => axis.begin(row);
    for (let at = firstAt(rows, begin, moment - reach); at < rows.length && begin(rows[at]) <= moment + reach; at++) {
      const [from, to] = [begin(rows[at]), axis.stop(rows[at])];
      const away = Math.max(0, from - moment, moment - to);
      if (away <= reach && away < least) [best, least] = [rows[at], away];
    }
    return best;
  }
}
