// What a nemesis did meanwhile: bars above the lanes, and a shade over them.
import { ROW } from './sheet.js';
import { fit, FONT } from '../../../explorer/page/draw/canvas.js';

/** More rows than this would leave no room for the lanes; what finds no row of its own shares the last one. */
const ROWS = 3;

/**
 * Where each disturbance lies, and in which row.
 * @param {import('../data/history.js').History} history @param {import('../data/axis.js').Axis} axis
 */
export function packNemesis(history, axis) {
  const ends = [];
  const bars = history.nemesis.map(({ text, from, to }) => {
    const [begin, end] = [axis.moment(from), to ? axis.moment(to) : axis.end];
    let row = ends.findIndex((end) => end <= begin);
    if (row < 0) row = ends.length < ROWS ? ends.length : ROWS - 1;
    ends[row] = Math.max(ends[row] ?? -Infinity, end);
    return { text, begin, end, row };
  });
  return { bars, rows: ends.length };
}

/** Draws what is in view, in rows from `top` on. */
export function drawNemesis(sheet, top) {
  const { context, scale, colours, nemesis } = sheet;
  context.font = `12px ${FONT}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  nemesis.bars.forEach(({ text, begin, end, row }, place) => {
    const [left, right] = [Math.max(scale.x(begin), scale.left), Math.min(scale.x(end), scale.right)];
    if (right < scale.left || left > scale.right) return;
    const [y, width] = [top + row * ROW, Math.max(3, right - left)];
    context.fillStyle = colours.fault;
    context.beginPath();
    context.roundRect(left, y + 2, width, ROW - 5, 3);
    context.fill();
    // A moment has its words to the right of it, as far as nothing else is there.
    const next = nemesis.bars.find((other, at) => at > place && other.row === row);
    const room = width > 40 ? width - 10 : (next ? scale.x(next.begin) : scale.right) - left - width - 8;
    context.fillStyle = colours.faultInk;
    context.fillText(fit(context, text, room), width > 40 ? left + 5 : left + width + 4, y + ROW / 2);
  });
}

/** The shade of what was wrong, on all lanes. */
export function drawShade({ context, scale, colours, nemesis, top, bottom }) {
  context.fillStyle = colours.shade;
  let shaded = scale.left - 6;
  for (const { begin, end } of nemesis.bars) {
    const left = Math.max(scale.x(begin), shaded);
    const right = Math.min(scale.x(end), scale.right + 6);
    if (right - left < 1) continue;
    context.fillRect(left, top - 4, right - left, bottom - top + 4);
    shaded = right;
  }
}
