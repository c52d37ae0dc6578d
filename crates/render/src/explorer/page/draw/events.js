// What happens on lanes: operations, single events, changes of role.
import { thickness } from './bands.js';
import { cross, fit, FONT } from './canvas.js';
import { NONE, WHAT } from '../run/kinds.js';
import { lowerBound } from '../run/messages.js';
import { textOf } from '../run/words.js';
import { inkOn } from '../view/colours.js';

/** More events than this are not drawn one by one. */
const MOST = 1500;

/** The operations of clients as bars; several at a time lie in rows. */
export function drawOperations(sheet) {
  const { context } = sheet;
  context.font = `11px ${FONT}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  for (const place of sheet.layout.order) {
    if (sheet.model.operationsOn(place.node).length > 0) drawClient(sheet, place);
  }
  context.globalAlpha = 1;
}

function drawClient(sheet, place) {
  const { colours, scale, model } = sheet;
  const { operations } = model;
  const list = model.operationsOn(place.node);
  const thick = thickness(place);
  const { slot, slots } = sheet.slots(place.node);
  const height = Math.max(1.5, (thick - 2) / slots);
  const tops = Array.from({ length: slots }, (_, row) => sheet.lane(place) - thick / 2 + 1 + row * height);
  /** The last bar of each row, not yet drawn: from a distance thousands touch each other, and those that look the same become one. */
  const bars = tops.map((top) => ({ left: -Infinity, right: -Infinity, top, height: height - (slots > 1 ? 0.5 : 0), colour: '', alpha: 1, op: NONE }));
  for (let at = firstOpen(operations, list, scale.from); at < list.length; at++) {
    const op = list[at];
    if (operations.from[op] > scale.to) break;
    const bar = bars[slot[at]];
    const left = Math.round(Math.max(scale.x(operations.from[op]), scale.left - 2));
    const right = Math.max(left + 1, Math.round(Math.min(scale.x(Math.min(operations.to[op], model.horizon)), scale.right + 2)));
    const shown = sheet.shown ? sheet.shown.rows[operations.begin[op]] : 1;
    const alpha = shown && (!sheet.within || sheet.within[operations.begin[op]]) ? 1 : 0.12;
    // The first one of a pixel takes it, but a faded one does not keep it from one that is asked for.
    if (right < scale.left || (right <= bar.right && alpha <= bar.alpha)) continue;
    const colour = operations.result[op] < 0 ? colours.running : colours.results[operations.result[op]];
    // One that is wide enough to be told from its neighbour stands alone.
    const wide = right - left > 5;
    if (!wide && left <= bar.right && colour === bar.colour && alpha === bar.alpha) bar.right = right;
    else {
      drawBar(sheet, bar);
      Object.assign(bar, { left, right: right - (wide ? 1 : 0), colour, alpha, op: wide ? op : NONE });
    }
  }
  for (const bar of bars) drawBar(sheet, bar);
}

function drawBar({ context, model }, { left, right, top, height, colour, alpha, op }) {
  if (right <= left) return;
  context.globalAlpha = alpha;
  context.fillStyle = colour;
  context.fillRect(left, top, right - left, height);
  if (op === NONE || right - left <= 40 || height <= 9) return;
  const text = fit(context, textOf(model.run, model.operations.begin[op]), right - left - 8);
  context.fillStyle = inkOn(colour);
  if (text) context.fillText(text, left + 4, top + height / 2 + 0.5);
}

/** The first operation that may still be under way at a moment. Operations last seconds, runs for ever. */
function firstOpen(operations, list, from) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (operations.from[list[middle]] < from) low = middle + 1;
    else high = middle;
  }
  let first = low;
  for (let at = low - 1; at >= Math.max(0, low - 200); at--) if (operations.to[list[at]] >= from) first = at;
  return first;
}

/** Which row of its lane each operation takes so that none covers another; at most four rows. */
export function slotsOf(operations, list) {
  const ends = [];
  const slot = new Uint8Array(list.length);
  list.forEach((op, at) => {
    let free = ends.findIndex((end) => end <= operations.from[op]);
    if (free < 0) free = ends.length < 4 ? ends.length : 3;
    ends[free] = operations.to[op];
    slot[at] = free;
  });
  return { slot, slots: Math.max(1, ends.length) };
}

/** Single events, where they fit, and what matters at any distance. */
export function drawEvents(sheet) {
  const { model, scale } = sheet;
  const { run } = model;
  drawChanges(sheet);
  const first = lowerBound(run.time, scale.from);
  const last = lowerBound(run.time, scale.to);
  if (last - first > 12 * MOST) return;
  let wanted = 0;
  for (let row = first; row < last; row++) if (isShown(sheet, row)) wanted++;
  if (wanted > MOST) return;
  for (let row = first; row < last; row++) if (isShown(sheet, row)) drawEvent(sheet, row, wanted);
}

function isShown(sheet, row) {
  const { run } = sheet.model;
  if (run.node[row] === NONE || (sheet.shown && !sheet.shown.rows[row])) return false;
  switch (run.what[row]) {
    case WHAT.DELIVER: return !sheet.dense;
    case WHAT.CRASH: case WHAT.START: case WHAT.PANIC: return true;
    case WHAT.TIMER: return sheet.view.show.timers;
    case WHAT.WRITE: case WHAT.SYNC: return sheet.view.show.disks;
    default: return false;
  }
}

function drawEvent(sheet, row, count) {
  const { context, colours, model, layout, scale, kinds } = sheet;
  const { run } = model;
  const place = layout.places[run.node[row]];
  if (!place) return;
  const x = scale.x(run.time[row]);
  const y = sheet.lane(place);
  const half = thickness(place) / 2;
  context.globalAlpha = sheet.within && !sheet.within[row] ? 0.1 : 1;
  context.beginPath();
  switch (run.what[row]) {
    case WHAT.DELIVER:
      context.fillStyle = kinds.get(run.head.names[run.name[row]]) ?? colours.quiet;
      context.arc(x, y - (place.client ? half : 0), count > 500 ? 1.6 : 2.6, 0, 7);
      if (!place.client) {
        context.fill();
        context.lineWidth = 1;
        context.strokeStyle = colours.ground;
        context.stroke();
      }
      break;
    case WHAT.TIMER:
      context.fillStyle = colours.ink;
      context.moveTo(x, y - half);
      context.lineTo(x - 4, y - half - 6);
      context.lineTo(x + 4, y - half - 6);
      context.fill();
      break;
    case WHAT.WRITE:
      context.fillStyle = colours.quiet;
      context.fillRect(x - 1, y + half + 1, 2, 5);
      break;
    case WHAT.SYNC:
      context.fillStyle = colours.results[0];
      context.fillRect(x - 2.5, y + half + 1, 5, 5);
      break;
    case WHAT.START:
      context.fillStyle = colours.results[0];
      context.fillRect(x - 1, y - half - 3, 2, 2 * half + 6);
      break;
    default:
      context.strokeStyle = colours.wrong;
      context.lineWidth = 2;
      cross(context, x, y, 5);
      context.stroke();
  }
  context.globalAlpha = 1;
}

/** A triangle where a node took a role that only one should have, or that few have. */
function drawChanges(sheet) {
  const { context, colours, model, layout, scale } = sheet;
  context.fillStyle = colours.ink;
  for (const place of layout.order) {
    if (place.client || place.family) continue;
    let drawn = -Infinity;
    for (const change of model.lanes[place.node].changes) {
      const x = scale.x(change.time);
      if (x < scale.left || x > scale.right || x - drawn < 8 || !leads(model.head.names[change.role])) continue;
      const y = sheet.lane(place) - thickness(place) / 2 - 1;
      context.beginPath();
      context.moveTo(x, y);
      context.lineTo(x - 4.5, y - 7);
      context.lineTo(x + 4.5, y - 7);
      context.fill();
      drawn = x;
    }
  }
}

function leads(role) {
  return role === 'leader' || role === 'primary' || role === 'coordinator';
}
