// The order in which operations can have taken effect: a line from bar to bar, with numbers on it.
import { barOf } from './sheet.js';
import { FONT } from '../../../explorer/page/draw/canvas.js';

/** More steps than this are no line any more. */
const MOST = 600;

/** Draws the steps in view, up to the cursor in colour and behind it faded. */
export function drawOrder(sheet) {
  const { way, axis, scale, view } = sheet;
  if (!way) return;
  const first = Math.max(0, way.placeAt(scale.from, axis) - 1);
  const last = Math.min(way.rows.length, way.placeAt(scale.to, axis) + 1);
  if (last - first > MOST) return;
  const points = [];
  for (let place = first; place < last; place++) {
    const lane = sheet.laneOf(way.rows[place]);
    if (lane >= 0) points.push({ step: way.steps[place], lane, x: scale.x(axis.between(way.effects[place])), y: barOf(sheet, lane).middle });
  }
  const done = view.step < 0 ? Infinity : view.step;
  drawLine(sheet, points.filter(({ step }) => step <= done), 0.75);
  drawLine(sheet, points.filter(({ step }) => step >= done), 0.2);
  drawNumbers(sheet, points, done);
}

function drawLine({ context, colours }, points, alpha) {
  context.globalAlpha = alpha;
  context.strokeStyle = colours.accent;
  context.lineWidth = 1.6;
  context.lineJoin = 'round';
  context.beginPath();
  points.forEach(({ x, y }, place) => (place === 0 ? context.moveTo(x, y) : context.lineTo(x, y)));
  context.stroke();
  context.globalAlpha = 1;
}

/** A number stands where the line meets its bar, unless another one is in the way. */
function drawNumbers(sheet, points, done) {
  const { context, colours } = sheet;
  context.font = `650 11px ${FONT}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  const free = new Map();
  for (const { step, lane, x, y } of points) {
    const text = String(step);
    const half = Math.max(8, context.measureText(text).width / 2 + 4);
    if (x - half < (free.get(lane) ?? -Infinity)) {
      dot(context, x, y, colours.accent);
      continue;
    }
    free.set(lane, x + half + 1);
    context.globalAlpha = step <= done ? 1 : 0.35;
    context.fillStyle = colours.accent;
    context.beginPath();
    context.roundRect(x - half, y - 8, 2 * half, 16, 8);
    context.fill();
    context.fillStyle = colours.ground;
    context.fillText(text, x, y + 0.5);
    context.globalAlpha = 1;
  }
}

function dot(context, x, y, colour) {
  context.fillStyle = colour;
  context.beginPath();
  context.arc(x, y, 2.5, 0, 7);
  context.fill();
}
