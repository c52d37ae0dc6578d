// Messages as arrows.
import { arrowHead, cross, FONT } from './canvas.js';
import { thickness } from './bands.js';
import { NONE, OUTCOME } from '../run/kinds.js';
import { isLost, lowerBound } from '../run/messages.js';
import { textOf } from '../run/words.js';

/** Whether messages can be drawn one by one: more than one a pixel cannot be told apart, and very many take too long. */
export function fits({ scale }, { count }) {
  return count <= Math.min(1500, scale.width);
}

/** The messages that are under way at some moment in view: which, and how many of them the filter shows. */
export function inView(sheet) {
  const { model, scale } = sheet;
  // When the whole run is in view, so is every message.
  if (scale.from <= 0 && scale.to >= model.head.end && !sheet.shown) return { first: 0, last: model.copies, count: model.copies };
  const { messages } = model;
  const first = lowerBound(messages.sent, scale.from - messages.usual);
  const last = lowerBound(messages.sent, scale.to);
  let count = last - first;
  if (sheet.shown) for (let i = first; i < last; i++) count -= 1 - sheet.shown.messages[i];
  return { first, last, count };
}

/** Calls `visit` for each message in view that the filter shows. */
export function eachMessage(sheet, { first, last }, visit) {
  const { messages } = sheet.model;
  const shown = sheet.shown?.messages;
  for (const i of messages.slow) {
    if (i < first && messages.arrives[i] >= sheet.scale.from && (!shown || shown[i])) visit(i);
  }
  for (let i = first; i < last; i++) {
    if (messages.arrives[i] >= sheet.scale.from && (!shown || shown[i])) visit(i);
  }
}

/** Where a message's arrow begins and ends. `null` if one of its lanes is hidden. */
export function ends(sheet, i) {
  const { messages } = sheet.model;
  const from = sheet.layout.places[messages.from[i]];
  const to = sheet.layout.places[messages.to[i]];
  if (!from || !to) return null;
  const [fromY, toY] = [sheet.lane(from), sheet.lane(to)];
  const down = toY > fromY ? 1 : -1;
  const arrow = {
    x: sheet.scale.x(messages.sent[i]), y: fromY + (down * thickness(from)) / 2,
    endX: sheet.scale.x(messages.arrives[i]), endY: toY - (down * thickness(to)) / 2,
  };
  // What never arrives stops short of the lane.
  if (isLost(messages.outcome[i])) {
    arrow.endX = arrow.x + 0.55 * (arrow.endX - arrow.x);
    arrow.endY = arrow.y + 0.55 * (arrow.endY - arrow.y);
  }
  return arrow;
}

/** Draws the messages in view; tells how many there were. */
export function drawArrows(sheet, found, faded) {
  const groups = new Map();
  let count = 0;
  const { messages, run } = sheet.model;
  const put = (key, i) => (groups.has(key) ? groups.get(key).push(i) : groups.set(key, [i]));
  eachMessage(sheet, found, (i) => {
    if (faded && !faded(i)) return;
    count++;
    const bright = !sheet.within || (sheet.within[messages.send[i]] && (messages.outcome[i] !== OUTCOME.DELIVERED || sheet.within[messages.end[i]]));
    put(`${bright ? 1 : 0}${run.name[messages.send[i]]}`, i);
  });
  const alpha = count > 1200 ? 0.3 : count > 500 ? 0.5 : count > 150 ? 0.75 : 0.95;
  for (const [key, list] of [...groups].sort((one, other) => (one[0] < other[0] ? -1 : 1))) {
    drawKind(sheet, list, key[0] === '1' ? alpha : 0.07, count);
  }
  if (count <= 30) drawLabels(sheet, groups);
  return count;
}

/** Messages of one kind share a colour and are stroked at once. */
function drawKind(sheet, list, alpha, count) {
  const { context, colours, model, kinds } = sheet;
  const { messages, run } = model;
  const colour = kinds.get(run.head.names[run.name[messages.send[list[0]]]]) ?? colours.quiet;
  const lines = new Path2D();
  const dashed = new Path2D();
  const heads = new Path2D();
  const lost = new Path2D();
  const dead = new Path2D();
  for (const i of list) {
    const arrow = ends(sheet, i);
    if (!arrow) continue;
    const { x, y, endX, endY } = arrow;
    const path = messages.copy[i] ? dashed : lines;
    path.moveTo(x, y);
    path.lineTo(endX, endY);
    if (isLost(messages.outcome[i])) end(lost, messages.outcome[i], x, y, endX, endY);
    else {
      if (count <= 700) arrowHead(heads, x, y, endX, endY, count > 250 ? 5 : 7);
      if (messages.outcome[i] === OUTCOME.INBOX_FULL || messages.outcome[i] === OUTCOME.NODE_DOWN) {
        dead.rect(endX - 3.5, endY - 3.5, 7, 7);
      }
    }
  }
  context.globalAlpha = alpha;
  context.strokeStyle = colour;
  context.fillStyle = colour;
  // Lines of one pixel are drawn several times as fast as thicker ones.
  context.lineWidth = count > 50 ? 1 : 1.35;
  context.stroke(lines);
  context.setLineDash([3, 3]);
  context.stroke(dashed);
  context.setLineDash([]);
  context.fill(heads);
  context.strokeStyle = colours.wrong;
  context.lineWidth = 1.6;
  context.stroke(lost);
  context.fillStyle = colours.ground;
  context.fill(dead);
  context.stroke(dead);
  context.globalAlpha = 1;
}

/** The sign at which a message ends that never arrives: a bar for a cut, a cross for everything else. */
function end(path, outcome, x, y, endX, endY) {
  if (outcome !== OUTCOME.CUT) return cross(path, endX, endY, 3.5);
  const length = Math.hypot(endX - x, endY - y) || 1;
  const [dx, dy] = [(endX - x) / length, (endY - y) / length];
  path.moveTo(endX - 5 * dy, endY + 5 * dx);
  path.lineTo(endX + 5 * dy, endY - 5 * dx);
}

/** The texts of a few messages, along their arrows. */
function drawLabels(sheet, groups) {
  const { context, colours, model, kinds } = sheet;
  const { messages, run } = model;
  context.font = `11.5px ${FONT}`;
  context.textBaseline = 'middle';
  const taken = [];
  for (const [key, list] of groups) {
    if (key[0] === '0') continue;
    for (const i of list) {
      const arrow = ends(sheet, i);
      if (!arrow) continue;
      const whole = textOf(run, messages.send[i]);
      const text = whole.length > 34 ? `${whole.slice(0, 33)}…` : whole;
      const width = context.measureText(text).width + 8;
      const [x, y] = between(sheet, arrow);
      const box = { left: x - width / 2, right: x + width / 2, top: y - 9, bottom: y + 9 };
      if (box.left < sheet.scale.left || box.right > sheet.scale.right) continue;
      if (taken.some((other) => box.left < other.right && other.left < box.right && box.top < other.bottom && other.top < box.bottom)) continue;
      taken.push(box);
      context.fillStyle = colours.ground;
      context.globalAlpha = 0.88;
      context.fillRect(box.left, box.top + 1, width, 16);
      context.globalAlpha = 1;
      context.fillStyle = kinds.get(run.head.names[run.name[messages.send[i]]]) ?? colours.quiet;
      context.textAlign = 'center';
      context.fillText(text, x, y);
    }
  }
}

/** The point of an arrow nearest to its middle that lies between two lanes. */
function between(sheet, { x, y, endX, endY }) {
  const lanes = sheet.layout.order.map((place) => sheet.lane(place));
  const gaps = lanes.slice(1).map((lane, at) => (lane + lanes[at]) / 2);
  const inside = gaps.filter((gap) => (gap - y) * (gap - endY) < 0);
  const middle = (y + endY) / 2;
  const best = inside.reduce((best, gap) => (Math.abs(gap - middle) < Math.abs(best - middle) ? gap : best), inside[0] ?? middle);
  const along = endY === y ? 0.5 : (best - y) / (endY - y);
  return [x + along * (endX - x), best];
}

/** One message on top of all others. */
export function drawOne(sheet, i, colour, width) {
  const { context } = sheet;
  const arrow = ends(sheet, i);
  if (!arrow) return;
  context.beginPath();
  context.moveTo(arrow.x, arrow.y);
  context.lineTo(arrow.endX, arrow.endY);
  context.strokeStyle = colour;
  context.lineWidth = width;
  context.stroke();
  if (isLost(sheet.model.messages.outcome[i])) return;
  context.beginPath();
  arrowHead(context, arrow.x, arrow.y, arrow.endX, arrow.endY, 9);
  context.fillStyle = colour;
  context.fill();
}
