// The operations of a lane as bars, from invocation to completion.
import { barOf, inView } from './sheet.js';
import { fit, FONT, hatch } from '../../../explorer/page/draw/canvas.js';
import { OUTCOME } from '../data/history.js';
import { firstAt } from '../data/lanes.js';
import { asked } from '../data/words.js';

/** Bars that are at least this wide stand alone; narrower ones that touch become one. */
const WIDE = 5;

/** Draws what is in view; returns how many operations that are. */
export function drawBars(sheet) {
  const { first, last } = inView(sheet);
  let count = 0;
  const words = [];
  for (let lane = first; lane < last; lane++) count += drawLane(sheet, lane, words);
  sheet.context.globalAlpha = 1;
  return { count, words };
}

function drawLane(sheet, lane, words) {
  const { axis, scale, history, colours, standing } = sheet;
  const { rows } = sheet.lanes[lane];
  const place = barOf(sheet, lane);
  const merged = { left: 0, right: -Infinity, colour: '', alpha: 1 };
  const flush = () => paint(sheet, place, merged);
  let count = 0;
  const begin = (row) => axis.begin(row);
  for (let at = firstAt(rows, begin, scale.from); at < rows.length && begin(rows[at]) <= scale.to; at++) {
    const row = rows[at];
    const next = at + 1 < rows.length ? Math.min(scale.x(begin(rows[at + 1])), scale.right) : scale.right;
    const left = Math.round(Math.max(scale.x(begin(row)), scale.left - 2));
    const right = Math.max(left + 1, Math.round(Math.min(scale.x(axis.stop(row)), scale.right + 2)));
    const open = history.outcome[row] >= OUTCOME.UNKNOWN;
    if (right < scale.left && !open) continue;
    count++;
    const alpha = standing.alpha(row);
    if (right <= merged.right && alpha <= merged.alpha) continue;
    const colour = colours.results[Math.min(history.outcome[row], OUTCOME.UNKNOWN)];
    const wide = right - left >= WIDE || (open && next - left >= WIDE);
    if (!wide && left <= merged.right && colour === merged.colour && alpha === merged.alpha) {
      merged.right = right;
      continue;
    }
    flush();
    Object.assign(merged, { left, right: right - (right - left > WIDE ? 1 : 0), colour, alpha });
    if (!wide) continue;
    flush();
    if (open) drawTail(sheet, place, Math.max(merged.right, scale.left), next, colour, alpha);
    if (next - left > 22) words.push({ row, lane, left: Math.max(left, scale.left), room: next - Math.max(left, scale.left) - 5, alpha });
  }
  flush();
  return count;
}

function paint({ context }, { top, thick }, bar) {
  if (bar.right <= bar.left) return;
  context.globalAlpha = bar.alpha;
  context.fillStyle = bar.colour;
  context.fillRect(bar.left, top, bar.right - bar.left, thick);
}

/** An operation of unknown outcome may take effect at any later moment: its bar goes on as a line, up to the next one or to the edge. */
function drawTail({ context, scale }, { middle }, left, next, colour, alpha) {
  if (next - left < 4) return;
  context.globalAlpha = alpha;
  context.strokeStyle = colour;
  context.lineWidth = 2;
  context.setLineDash([5, 3]);
  context.beginPath();
  context.moveTo(left, middle);
  context.lineTo(Math.min(next - 2, scale.right + 4), middle);
  context.stroke();
  context.setLineDash([]);
}

/** What operations say, above their bars. */
export function drawWords(sheet, words) {
  const { context, colours, history, standing } = sheet;
  context.textAlign = 'left';
  context.textBaseline = 'alphabetic';
  // The line of the order may pass behind the words. Many words are not read one by one, and outlines take time.
  const outlined = sheet.way && words.length < 150;
  context.strokeStyle = colours.ground;
  context.lineWidth = 3;
  for (const { row, lane, left, room, alpha } of words) {
    const wrong = standing.isCulprit(row);
    context.font = `${wrong ? 650 : 400} 12px ${FONT}`;
    const name = sheet.names?.get(row);
    const text = short(context, (name ? `${name}: ` : '') + asked(history, row, sheet.view.key < 0), room);
    if (!text) continue;
    const y = barOf(sheet, lane).top - 4;
    context.globalAlpha = alpha;
    if (outlined) context.strokeText(text, left, y);
    context.fillStyle = wrong ? colours.wrong : colours.ink;
    context.fillText(text, left, y);
  }
  context.globalAlpha = 1;
}

/** The text, shortened until it fits. Most need no measuring, which is slow. */
function short(context, text, room) {
  return text.length * 8 <= room ? text : fit(context, text.slice(0, Math.ceil(room / 3)), room);
}

/** The operations that fit nowhere: hatched, with a frame. */
export function drawCulprits(sheet) {
  const { context, colours } = sheet;
  for (const row of sheet.standing.culprits) {
    const box = boxOf(sheet, row);
    if (!box) continue;
    context.fillStyle = colours.ground;
    context.fillRect(box.left, box.top, box.width, box.height);
    context.fillStyle = colours.wrongSoft;
    context.fillRect(box.left, box.top, box.width, box.height);
    hatch(context, box.left, box.top, box.width, box.height, colours.wrong);
    frame(context, box, colours.wrong, 2);
  }
}

/** A frame about an operation. */
export function drawFrame(sheet, row, colour, width) {
  const box = boxOf(sheet, row);
  if (box) frame(sheet.context, { left: box.left - 2, top: box.top - 2, width: box.width + 4, height: box.height + 4 }, colour, width);
}

function frame(context, { left, top, width, height }, colour, line) {
  context.strokeStyle = colour;
  context.lineWidth = line;
  context.beginPath();
  context.roundRect(left, top, width, height, 2);
  context.stroke();
}

/** Where the bar of an operation lies; `null` if it is not in view. */
export function boxOf(sheet, row) {
  const { axis, scale, laneOf } = sheet;
  const lane = laneOf(row);
  if (lane < 0) return null;
  const [begin, end] = [scale.x(axis.begin(row)), scale.x(axis.stop(row))];
  if (end < scale.left - 2 || begin > scale.right + 2) return null;
  const { top, thick } = barOf(sheet, lane);
  const left = Math.round(Math.max(begin, scale.left - 2));
  return { left, top, width: Math.max(3, Math.round(Math.min(end, scale.right + 2)) - left), height: thick };
}
