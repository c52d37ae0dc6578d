// The space-time diagram of one run, or of two below each other.
import { drawArrows, drawOne, eachMessage, ends, fits, inView } from './arrows.js';
import { drawDensity, drawLanes, drawNames, drawRoleNames, thickness } from './bands.js';
import { crowdText } from './crowds.js';
import { Canvas } from './canvas.js';
import { drawEvents, drawOperations, slotsOf } from './events.js';
import { AXIS, drawCursor, drawFaults, drawGrid, drawShade, drawViolations, packFaults, ROW } from './frame.js';
import { chainOf } from '../run/causality.js';
import { crowdAt } from '../run/families.js';
import { NONE, WHAT } from '../run/kinds.js';
import { lowerBound } from '../run/messages.js';
import { moment } from '../run/numbers.js';
import { layout } from '../view/layout.js';
import { Scale } from '../view/scale.js';
import { FONT } from './canvas.js';
import { T } from '../text/strings.js';

/** Where lanes begin; the overview and the charts keep the same margin. */
export const GUTTER = 122;
export const MARGIN = 18;

/** The diagram. */
export class Diagram {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    this.canvas = new Canvas(parent, T.diagramLabel, () => this.draw());
    this.frames = page.models.map((model, index) => ({
      faultRow: packFaults(model.faults), axis: index === page.models.length - 1, slots: new Map(),
    }));
    /** @type {any[]} */
    this.sheets = [];
    this.count = 0;
    this.dense = false;
  }

  /** The scale of what is shown. The run begins at a whole pixel, so that nothing changes its shape while it is moved along. */
  scale() {
    const { from, to } = this.page.store.view;
    const right = this.canvas.width - MARGIN;
    const perNano = (right - GUTTER) / (to - from);
    const begin = Math.round(from * perNano) / perNano;
    return new Scale(begin, begin + to - from, GUTTER, right);
  }

  draw() {
    const context = this.canvas.begin(this.page.colours.ground);
    const { models } = this.page;
    const height = this.canvas.height / models.length;
    this.count = 0;
    this.dense = false;
    this.sheets = models.map((model, index) => this.sheet(context, model, index, index * height, height));
    // With fewer lanes, or more room, there may be less to scroll than before.
    this.page.store.view.scroll = Math.min(this.page.store.view.scroll, this.scrollMost());
    for (const sheet of this.sheets) this.drawSheet(sheet);
  }

  sheet(context, model, index, y, height) {
    const { page } = this;
    const { view } = page.store;
    const frame = this.frames[index];
    const head = frame.faultRow.rows * ROW + (model.violations.length > 0 ? ROW : 0);
    const top = y + Math.max(head, 6) + (page.models.length > 1 ? 16 : 4);
    const bottom = y + height - (frame.axis ? AXIS : 2);
    const placed = layout(model.places, view.filter.nodes, bottom - top, page.models.length > 1 ? 17 : 26, model.folds);
    const active = index === view.active;
    return {
      context, model, frame, index, view, y, top, bottom, layout: placed, width: this.canvas.width,
      scale: this.scale(), gutter: GUTTER, colours: page.colours, kinds: page.kinds, roles: page.roles[index],
      activity: page.activity[index], shown: page.shown[index], within: active ? page.within : null, row: active ? view.row : NONE,
      end: page.store.end, cursor: page.chosen ? this.scale().x(page.model.run.time[view.row]) : NaN,
      lane: (place) => Math.round(top + place.y - view.scroll),
      slots: (node) => this.slots(index, node),
      flags: [],
    };
  }

  slots(index, node) {
    const { slots } = this.frames[index];
    const model = this.page.models[index];
    if (!slots.has(node)) slots.set(node, slotsOf(model.operations, model.operationsOn(node)));
    return slots.get(node);
  }

  /** Nodes have other lanes from now on. */
  forgetLanes() {
    for (const frame of this.frames) frame.slots.clear();
  }

  drawSheet(sheet) {
    const { context, scale, colours, model } = sheet;
    context.save();
    context.beginPath();
    context.rect(0, sheet.y, sheet.width, sheet.bottom - sheet.y + AXIS);
    context.clip();
    drawGrid(sheet);
    context.save();
    context.beginPath();
    context.rect(scale.left - 6, sheet.top - 4, scale.width + 12, sheet.bottom - sheet.top + 4);
    context.clip();
    drawShade(sheet);
    this.drawUnknown(sheet);
    const found = inView(sheet);
    this.count += found.count;
    sheet.dense = !fits(sheet, found);
    drawLanes(sheet);
    if (sheet.dense) {
      this.dense = true;
      drawDensity(sheet);
      drawOperations(sheet);
    } else {
      drawOperations(sheet);
      drawArrows(sheet, found);
    }
    drawEvents(sheet);
    drawRoleNames(sheet);
    this.drawChosen(sheet);
    context.restore();
    drawNames(sheet);
    drawFaults(sheet);
    drawViolations(sheet);
    const parts = this.page.difference;
    if (parts) drawCursor(sheet, parts.time, colours.accent, true, sheet.index === 0 ? T.firstDifference : '', sheet.top - 19);
    if (this.page.chosen) {
      const time = this.page.model.run.time[sheet.view.row];
      drawCursor(sheet, time, colours.ink, false, sheet.frame.axis ? this.label(sheet, time) : '', sheet.bottom + 3);
    }
    if (this.page.models.length > 1) this.drawTitle(sheet);
    context.restore();
  }

  label(sheet, time) {
    const grain = Math.max(1, 10 ** Math.floor(Math.log10(2 / sheet.scale.perNano)));
    return moment(time, Math.min(grain, 1e6));
  }

  drawTitle(sheet) {
    const { context, colours } = sheet;
    context.font = `650 13px ${FONT}`;
    context.textAlign = 'left';
    context.textBaseline = 'middle';
    context.fillStyle = sheet.index === sheet.view.active ? colours.accent : colours.faint;
    context.fillText(T.sides[sheet.index], 12, sheet.y + 14);
    if (sheet.index > 0) {
      context.strokeStyle = colours.line;
      context.beginPath();
      context.moveTo(0, sheet.y + 0.5);
      context.lineTo(sheet.width, sheet.y + 0.5);
      context.stroke();
    }
  }

  /** What lies beyond the end of the run or of the trace. */
  drawUnknown(sheet) {
    const { context, scale, colours, model } = sheet;
    const left = scale.x(model.horizon);
    if (left >= scale.right) return;
    context.fillStyle = colours.grid;
    context.fillRect(left, sheet.top, scale.right - left + 6, sheet.bottom - sheet.top);
  }

  /** The chosen event, and the messages that led to it. */
  drawChosen(sheet) {
    const { context, colours, model, row, layout: placed, scale } = sheet;
    if (row === NONE) return;
    const { run, messages } = model;
    if (sheet.view.causal === 'past') {
      for (const link of chainOf(run, row).slice(0, 400)) {
        if (run.what[link] === WHAT.DELIVER) drawOne(sheet, messages.byRow[link], colours.accent, 2.4);
      }
    }
    const message = messages.byRow[row];
    if (message !== NONE) drawOne(sheet, message, colours.accent, 2.4);
    const place = placed.places[run.node[this.page.seenAt(row)]];
    if (!place) return;
    context.beginPath();
    context.arc(scale.x(run.time[row]), sheet.lane(place), thickness(place) / 2 + 2.5, 0, 7);
    context.strokeStyle = colours.accent;
    context.lineWidth = 2.4;
    context.stroke();
  }

  /** Moves the lane of the chosen event into view, as far as it is not. */
  reveal() {
    const { view } = this.page.store;
    const sheet = this.sheets[view.active];
    const place = view.row === NONE ? null : sheet.layout.places[sheet.model.run.node[this.page.seenAt(view.row)]];
    if (!place) return;
    const room = sheet.bottom - sheet.top;
    const hidden = place.y - place.height / 2 < view.scroll || place.y + place.height / 2 > view.scroll + room;
    if (!hidden || this.scrollMost() === 0) return;
    view.scroll = Math.max(0, Math.min(place.y - room / 2, this.scrollMost()));
    this.draw();
  }

  /** How far lanes can be moved up. */
  scrollMost() {
    return Math.max(0, ...this.sheets.map((sheet) => sheet.layout.height - (sheet.bottom - sheet.top)));
  }

  /** The run and the row that lie at a point; the row is `NONE` where there is nothing. */
  at(x, y) {
    const sheet = this.sheets.find((sheet) => y >= sheet.y && y < sheet.bottom + (sheet.frame.axis ? AXIS : 2));
    if (!sheet) return { index: 0, row: NONE };
    const flag = sheet.flags.find((flag) => x >= flag.left && x <= flag.right && y >= flag.top && y <= flag.bottom);
    if (flag) return { index: sheet.index, row: flag.row };
    const fault = this.faultAt(sheet, x, y);
    if (fault !== NONE) return { index: sheet.index, row: fault };
    return { index: sheet.index, row: y < sheet.top - 4 || x < GUTTER - 8 ? NONE : this.rowAt(sheet, x, y) };
  }

  /** The family whose name lies at a point, and whether it is open. */
  familyAt(x, y) {
    const sheet = this.sheets.find((sheet) => y >= sheet.top && y < sheet.bottom);
    if (!sheet || x >= GUTTER - 8) return null;
    const head = sheet.layout.groups.find((group) => group.family && Math.abs(sheet.top + group.y - sheet.view.scroll - y) < 10);
    if (head) return { family: head.family, open: true };
    const place = sheet.layout.order.find((place) => place.family && Math.abs(sheet.lane(place) - y) <= place.height / 2);
    return place ? { family: place.family, open: false } : null;
  }

  /** What the nodes were whose common lane lies at a point, in words. */
  crowdAt(x, y) {
    const sheet = this.sheets.find((sheet) => y >= sheet.top && y < sheet.bottom);
    const place = sheet?.layout.order.find((place) => place.family && Math.abs(sheet.lane(place) - y) <= thickness(place) / 2);
    if (!place || x < GUTTER) return null;
    const time = sheet.scale.time(x);
    const crowd = crowdAt(sheet.model.crowd(place.node), time);
    return crowd && { text: `${place.family.name}: ${crowdText(sheet.model, crowd)}`, when: moment(time, 1e6) };
  }

  faultAt(sheet, x, y) {
    const { model, scale, frame } = sheet;
    const place = model.faults.findIndex((fault, at) => {
      const top = sheet.y + frame.faultRow.row[at] * ROW;
      return y >= top && y < top + ROW && x >= scale.x(fault.from) - 3 && x <= scale.x(fault.to) + 3;
    });
    return place < 0 ? NONE : model.faults[place].row;
  }

  rowAt(sheet, x, y) {
    const lane = sheet.layout.order.find((place) => Math.abs(sheet.lane(place) - y) <= thickness(place) / 2 + 3);
    if (lane) return nearestRow(sheet, lane.node, x);
    const found = inView(sheet);
    if (!fits(sheet, found)) return NONE;
    let [best, least] = [NONE, 7];
    eachMessage(sheet, found, (i) => {
      const arrow = ends(sheet, i);
      if (!arrow) return;
      const away = distance(x, y, arrow);
      if (away < least) [best, least] = [i, away];
    });
    if (best === NONE) return NONE;
    const { messages } = sheet.model;
    return messages.end[best] === NONE ? messages.send[best] : messages.end[best];
  }
}

/** The record of a node that lies nearest to a pixel, if it is near at all; an operation counts with its whole bar. */
function nearestRow(sheet, node, x) {
  const { model, scale } = sheet;
  const { run, operations, folds } = model;
  const time = scale.time(x);
  const reach = 14 / scale.perNano;
  let [best, least] = [NONE, reach];
  for (let row = lowerBound(run.time, time - reach); row < run.count && run.time[row] <= time + reach; row++) {
    if (run.node[row] === NONE || folds.laneOf[run.node[row]] !== node || (sheet.shown && !sheet.shown.rows[row])) continue;
    const away = Math.abs(run.time[row] - time);
    if (away < least) [best, least] = [row, away];
  }
  if (best !== NONE) return model.begins[best];
  const op = model.operationsOn(node).find((op) => operations.from[op] <= time && time <= operations.to[op]);
  return op === undefined ? NONE : operations.begin[op];
}

function distance(x, y, { x: fromX, y: fromY, endX, endY }) {
  const [dx, dy] = [endX - fromX, endY - fromY];
  const along = Math.max(0, Math.min(1, ((x - fromX) * dx + (y - fromY) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(x - fromX - along * dx, y - fromY - along * dy);
}
