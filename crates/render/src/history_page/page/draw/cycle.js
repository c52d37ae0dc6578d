// A cycle of transactions: an arrow says that one came before the other, and why.
import { boxOf } from './bars.js';
import { arrowHead, FONT } from '../../../explorer/page/draw/canvas.js';
import { T } from '../text/strings.js';

export function drawCycle(sheet) {
  const { context, colours, cycle } = sheet;
  const labels = [];
  cycle.forEach(({ from, to, why }, step) => {
    const [start, end] = [boxOf(sheet, from), boxOf(sheet, to)];
    if (!start || !end) return;
    const arrow = between(start, end, (step + 1) / (cycle.length + 1));
    const { x, y, endX, endY, rise } = arrow;
    context.strokeStyle = colours.wrong;
    context.fillStyle = colours.wrong;
    context.lineWidth = 1.8;
    context.beginPath();
    context.moveTo(x, y);
    context.bezierCurveTo(x, y + arrow.leaves * rise, endX, endY + arrow.arrives * rise, endX, endY);
    context.stroke();
    context.beginPath();
    arrowHead(context, endX, endY + arrow.arrives * rise, endX, endY, 9);
    context.fill();
    labels.push({ text: T.why[why] ?? why, x: (x + endX) / 2, y: (y + endY) / 2 + (3 / 8) * rise * (arrow.leaves + arrow.arrives) });
  });
  drawLabels(sheet, labels);
}

/** From edge to edge. Each arrow of a cycle leaves and arrives at a share of the bars of its own, so none covers another. */
function between(start, end, share) {
  const at = ({ left, width }) => left + share * width;
  const down = Math.sign(end.top - start.top);
  // Within a lane it goes over the bars.
  const leaves = down > 0 ? 1 : -1;
  const arrives = down < 0 ? 1 : -1;
  const y = leaves > 0 ? start.top + start.height : start.top;
  const endY = arrives > 0 ? end.top + end.height : end.top;
  return { x: at(start), y, endX: at(end), endY, leaves, arrives, rise: Math.max(26, Math.abs(endY - y) * 0.5) };
}

function drawLabels({ context, colours }, labels) {
  context.font = `650 11.5px ${FONT}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  for (const { text, x, y } of labels) {
    const half = context.measureText(text).width / 2 + 6;
    context.fillStyle = colours.wrong;
    context.beginPath();
    context.roundRect(x - half, y - 9, 2 * half, 18, 9);
    context.fill();
    context.fillStyle = colours.ground;
    context.fillText(text, x, y + 0.5);
  }
}
