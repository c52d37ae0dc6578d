// The frame of a diagram: rows of faults and violations above, the axis below, the grid between.
import { fit, FONT } from './canvas.js';
import { faultWords, nameOf } from '../run/words.js';
import { tickLabel, ticks } from '../view/scale.js';
import { SETTLING } from '../run/lanes.js';

/** The height of a row of faults, and how many there are at most. */
export const ROW = 21;
const ROWS = 4;
export const AXIS = 24;

/**
 * Which fault goes into which row, so that none covers another; what finds no room shares the last.
 * @param {import('../run/lanes.js').Fault[]} faults
 * @returns {{row: Int32Array, rows: number}}
 */
export function packFaults(faults) {
  const ends = [];
  const row = new Int32Array(faults.length);
  faults.forEach((fault, place) => {
    let free = ends.findIndex((end) => end <= fault.from);
    if (free < 0) free = ends.length < ROWS ? ends.length : ROWS - 1;
    ends[free] = Math.max(ends[free] ?? 0, fault.to);
    row[place] = free;
  });
  return { row, rows: ends.length };
}

/** Vertical lines at round times, and their labels below the lanes. */
export function drawGrid(sheet) {
  const { context, scale, colours, top, bottom, frame } = sheet;
  const { times, step } = ticks(scale);
  context.beginPath();
  for (const time of times) {
    const x = Math.round(scale.x(time)) + 0.5;
    context.moveTo(x, top);
    context.lineTo(x, bottom);
  }
  context.strokeStyle = colours.grid;
  context.lineWidth = 1;
  context.stroke();
  if (!frame.axis) return;
  context.font = `12px ${FONT}`;
  context.fillStyle = colours.quiet;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  for (const time of times) {
    // The label of the cursor takes the place of those it would cover.
    const free = !(Math.abs(scale.x(time) - sheet.cursor) < 62);
    const label = tickLabel(time, step);
    const x = Math.min(scale.x(time), sheet.width - context.measureText(label).width / 2 - 2);
    if (free && time <= sheet.end * 1.0001) context.fillText(label, x, bottom + AXIS / 2 + 1);
  }
}

/** Bars of faults with their texts, and the shade that they throw over the lanes of their targets. */
export function drawFaults(sheet) {
  const { context, scale, colours, model, frame } = sheet;
  context.font = `12px ${FONT}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  const taken = [];
  model.faults.forEach((fault, place) => {
    const [left, right] = [scale.x(fault.from), scale.x(fault.to)];
    if (right < scale.left || left > scale.right) return;
    const y = sheet.y + frame.faultRow.row[place] * ROW;
    const from = Math.max(left, scale.left);
    const width = Math.max(2, Math.min(right, scale.right) - from);
    context.fillStyle = fault.fault === SETTLING ? colours.settle : colours.fault;
    context.beginPath();
    context.roundRect(from, y + 3, width, ROW - 6, 3);
    context.fill();
    // The text stands in its bar, or to the right of it where nothing else is.
    const text = faultWords(fault.text, model.head.nodes);
    const row = frame.faultRow.row[place];
    const inside = fit(context, text, width - 12);
    context.fillStyle = colours.faultInk;
    if (inside === text) context.fillText(text, from + 6, y + ROW / 2);
    else {
      const next = model.faults.findIndex((other, at) => at > place && frame.faultRow.row[at] === row);
      const room = (next < 0 ? scale.right : Math.min(scale.right, scale.x(model.faults[next].from))) - from - width - 10;
      const outside = fit(context, text, room);
      if (outside.length > inside.length && !(taken[row] > from + width)) {
        context.fillText(outside, from + width + 5, y + ROW / 2);
        taken[row] = from + width + 5 + context.measureText(outside).width;
      } else if (inside) context.fillText(inside, from + 6, y + ROW / 2);
    }
  });
}

/** The shade of a fault on the lanes of its targets. */
export function drawShade(sheet) {
  const { context, scale, colours, model, layout } = sheet;
  context.fillStyle = colours.shade;
  // Faults come in order of their beginnings; where several overlap it is no darker.
  const shaded = new Map(layout.order.map((place) => [place, scale.left]));
  for (const fault of model.faults) {
    const [begin, right] = [scale.x(fault.from), Math.min(scale.x(fault.to), scale.right)];
    if (right < scale.left || begin > scale.right) continue;
    for (const node of fault.groups.flat().concat(fault.ends)) {
      const place = layout.places[node];
      const left = Math.max(begin, shaded.get(place) ?? 0);
      if (!place || (left > begin && left >= right)) continue;
      context.fillRect(left, sheet.lane(place) - place.height / 2, Math.max(1, right - left), place.height);
      shaded.set(place, Math.max(left, right));
    }
  }
}

/** A line down all lanes where a property broke, with a flag that names it. */
export function drawViolations(sheet) {
  const { context, scale, colours, model, frame } = sheet;
  const y = sheet.y + frame.faultRow.rows * ROW;
  const inView = model.violations.map((row) => ({ row, x: scale.x(model.run.time[row]) }))
    .filter(({ x }) => x >= scale.left - 1 && x <= scale.right + 1);
  context.strokeStyle = colours.wrong;
  context.lineWidth = 1.5;
  context.beginPath();
  for (const { x } of inView) {
    context.moveTo(x, y + 3);
    context.lineTo(x, sheet.bottom);
  }
  context.stroke();
  let free = -Infinity;
  sheet.flags = [];
  for (const { row, x } of inView) {
    const flag = drawFlag(sheet, `✕ ${nameOf(model.run, row) || 'panic'}`, x, y, free);
    if (!flag) continue;
    sheet.flags.push({ row, ...flag });
    free = flag.right + 4;
  }
}

/** A flag, unless there is no room for it to the right of `free`. */
function drawFlag(sheet, text, x, y, free) {
  const { context, scale, colours } = sheet;
  context.font = `600 12px ${FONT}`;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  const width = context.measureText(text).width + 12;
  const left = Math.max(scale.left, Math.min(x, scale.right - width));
  if (left < free) return null;
  context.fillStyle = colours.wrong;
  context.beginPath();
  context.roundRect(left, y + 2, width, ROW - 4, 3);
  context.fill();
  context.fillStyle = colours.ground;
  context.fillText(text, left + 6, y + ROW / 2 + 0.5);
  return { left, right: left + width, top: y, bottom: y + ROW };
}

/** A line down all lanes, with a label at some height. */
export function drawCursor(sheet, time, colour, dashed, label, y) {
  const { context, scale, colours } = sheet;
  const x = scale.x(time);
  if (x < scale.left - 1 || x > scale.right + 1) return;
  context.strokeStyle = colour;
  context.lineWidth = 1;
  context.setLineDash(dashed ? [5, 4] : []);
  context.beginPath();
  context.moveTo(Math.round(x) + 0.5, sheet.top - 2);
  context.lineTo(Math.round(x) + 0.5, sheet.bottom);
  context.stroke();
  context.setLineDash([]);
  if (!label) return;
  context.font = `600 11.5px ${FONT}`;
  const width = context.measureText(label).width + 10;
  const left = Math.min(Math.max(x - width / 2, scale.left - 20), scale.right - width);
  context.fillStyle = colour;
  context.beginPath();
  context.roundRect(left, y, width, 18, 4);
  context.fill();
  context.fillStyle = colours.ground;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  context.fillText(label, left + width / 2, y + 9.5);
}
