// Which of many intervals to draw: those in view, and of those that share a pixel one.
import { lowerBound } from '../run/messages.js';

/**
 * Calls `draw` with the left edge, the right edge and the interval.
 * @template {{from: number, to: number}} S
 * @param {S[]} spans Without overlap, in order of time.
 * @param {import('../view/scale.js').Scale} scale
 * @param {(left: number, right: number, span: S) => void} draw
 */
export function eachInView(spans, scale, draw) {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (spans[middle].to < scale.from) low = middle + 1;
    else high = middle;
  }
  let drawn = -Infinity;
  for (let i = low; i < spans.length && spans[i].from <= scale.to; i++) {
    const left = Math.max(scale.x(spans[i].from), scale.left - 2);
    const right = Math.min(scale.x(spans[i].to), scale.right + 2);
    if (right - drawn < 0.4 && right - left < 0.4) continue;
    draw(left, Math.max(right, left + 0.6), spans[i]);
    drawn = right;
  }
}

/**
 * The count that fills a strip's height: the greatest, unless a few cells rise so far above the others that nothing would be seen of those.
 * @param {Float64Array[]} lists Cells.
 */
export function ceiling(lists) {
  let [most, sum, filled] = [1, 0, 0];
  for (const cells of lists) {
    for (const count of cells) {
      if (count === 0) continue;
      most = Math.max(most, count);
      sum += count;
      filled++;
    }
  }
  return Math.min(most, Math.max(1, (5 * sum) / Math.max(filled, 1)));
}

/**
 * How many of some times fall into each pixel.
 * @param {Float64Array} times Ascending.
 * @param {import('../view/scale.js').Scale} scale
 * @param {number} grain Pixels a cell.
 * @returns {Float64Array}
 */
export function histogram(times, scale, grain) {
  const cells = new Float64Array(Math.max(0, Math.ceil(scale.width / grain)));
  let at = lowerBound(times, scale.from);
  const end = lowerBound(times, scale.to);
  if (end - at <= 8 * cells.length) {
    for (; at < end; at++) cells[Math.min(cells.length - 1, Math.floor((scale.x(times[at]) - scale.left) / grain))]++;
    return cells;
  }
  for (let cell = 0; cell < cells.length; cell++) {
    const next = lowerBound(times, scale.time(scale.left + (cell + 1) * grain));
    cells[cell] = Math.max(0, Math.min(next, end) - at);
    at = Math.max(at, next);
  }
  return cells;
}
