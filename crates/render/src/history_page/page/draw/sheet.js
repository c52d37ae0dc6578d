// Where things lie in the timeline, its grid and its lanes.
import { fitName, FONT } from '../../../explorer/page/draw/canvas.js';
import { tickLabel, ticks } from '../../../explorer/page/view/scale.js';
import { NONE } from '../data/history.js';
import { T } from '../text/strings.js';

/** Where lanes begin; the overview keeps the same margin. */
export const GUTTER = 122;
export const MARGIN = 18;
/** The height of a row above the lanes, and of the axis below them. */
export const ROW = 21;
export const AXIS = 24;

/** How high lanes are: lower ones have no room for words. */
const LOW = 36;
const HIGH = 70;

/** How high each of so many lanes is. */
export function pitch(lanes, room) {
  return Math.min(HIGH, Math.max(LOW, room / Math.max(1, lanes)));
}

/** Where the bar of a lane lies: below its words. */
export function barOf(sheet, lane) {
  const thick = Math.round(Math.min(20, sheet.pitch * 0.44));
  const bottom = Math.round(sheet.top + (lane + 1) * sheet.pitch - sheet.view.scroll - Math.min(7, sheet.pitch * 0.1));
  return { top: bottom - thick, bottom, middle: bottom - thick / 2, thick };
}

/** The lanes that are in view. */
export function inView(sheet) {
  const first = Math.max(0, Math.floor(sheet.view.scroll / sheet.pitch));
  const last = Math.min(sheet.lanes.length, Math.ceil((sheet.view.scroll + sheet.bottom - sheet.top) / sheet.pitch));
  return { first, last };
}

/** Vertical lines at round moments, and their labels below the lanes. */
export function drawGrid(sheet) {
  const { context, scale, colours, top, bottom, axis } = sheet;
  const { times, step } = ticks(scale, axis.timed ? 110 : Math.max(110, scale.perNano));
  context.beginPath();
  for (const time of times) {
    const x = Math.round(scale.x(time)) + 0.5;
    context.moveTo(x, top);
    context.lineTo(x, bottom);
  }
  context.strokeStyle = colours.grid;
  context.lineWidth = 1;
  context.stroke();
  context.font = `12px ${FONT}`;
  context.fillStyle = colours.quiet;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  for (const time of times) {
    if (time > axis.end * 1.0001 || Math.abs(scale.x(time) - sheet.cursor) < 62) continue;
    const label = axis.timed ? tickLabel(time, step) : eventLabel(axis, Math.round(time));
    context.fillText(label, Math.min(scale.x(time), sheet.width - context.measureText(label).width / 2 - 2), bottom + AXIS / 2 + 1);
  }
}

/** Events that lie one after the other are known by their lines, or else by their numbers. */
function eventLabel(axis, place) {
  const event = axis.eventAt(place);
  if (event === NONE) return '';
  const line = axis.history.lineOfEvent(event);
  return line > 0 ? T.line(line) : T.event(event + 1);
}

/** The ground of each lane. */
export function drawLanes(sheet) {
  const { context, scale, colours } = sheet;
  const { first, last } = inView(sheet);
  context.fillStyle = colours.lane;
  for (let lane = first; lane < last; lane++) {
    const { top, bottom } = barOf(sheet, lane);
    context.fillRect(scale.left - 6, top, scale.width + 12, bottom - top);
  }
}

/** Whose lanes they are. */
export function drawNames(sheet) {
  const { context, colours } = sheet;
  const { first, last } = inView(sheet);
  context.font = `600 12.5px ${FONT}`;
  context.textAlign = 'right';
  context.textBaseline = 'middle';
  context.fillStyle = colours.ink;
  for (let lane = first; lane < last; lane++) {
    const { middle } = barOf(sheet, lane);
    if (middle > sheet.top && middle < sheet.bottom) context.fillText(fitName(context, sheet.lanes[lane].name, GUTTER - 24), GUTTER - 14, middle);
  }
}
