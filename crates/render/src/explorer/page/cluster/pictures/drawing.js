// A pattern's own picture, as the run's summary describes it. What lies after the playhead is veiled or hidden.
import { html, set, svg } from '../../graph/elements.js';
import { amount } from '../../graph/words.js';
import { inkOn } from '../../view/colours.js';
import { T } from '../../text/strings.js';
import { translated } from '../../text/gettext.js';

/** @typedef {import('../geometry.js').Point} Point */
/** @typedef {{kind: 'time' | 'numbers' | 'logarithmic' | 'names' | 'hidden', title: string, names: string[], min: number, max: number}} Axis */
/** @typedef {import('../narration.js').Ink} Ink */
/** @typedef {{shape: string, points: Point[], ink: Ink, opacity?: number, text?: string, since?: number}} Mark */
/** @typedef {{x: Axis, y: Axis, height: number, left_out: number, marks: Mark[]}} Panel */
/** @typedef {{name: string, about: string, keys: {shape: string, ink: Ink, text: string}[], panels: Panel[]}} Drawing */

/** The width of a letter, about. */
const LETTER = 6.4;
const TOP = 20;
const BOTTOM = 22;
const RIGHT = 14;
/** So few dots are drawn larger. */
const FEW_DOTS = 20;
const DOT = { few: 6, many: 3 };
/** The units of a time axis, in seconds, the greatest first. @type {[number, string][]} */
const TIME_UNITS = [[86_400, 'd'], [3_600, 'h'], [60, 'min'], [1, 's'], [1e-3, 'ms']];

export class DrawingPicture {
  /** @param {import('../scene.js').Scene} scene @param {import('../pen.js').Palette} palette @param {number} width */
  constructor(scene, palette, width) {
    /** @type {Drawing} */
    const drawing = scene.model.head.summary.drawing;
    this.palette = palette;
    this.faults = scene.model.faults.filter(({ fault }) => fault >= 0);
    /** @type {{element: SVGElement, since: number, shown: boolean}[]} */
    this.timed = [];
    /** @type {{element: HTMLElement, axis: Axis}[]} */
    this.veils = [];
    const longest = Math.max(5, ...drawing.panels.flatMap(({ y }) => y.names ?? []).map((name) => name.length));
    const left = Math.min(width / 3, 12 + LETTER * longest);
    const keys = drawing.keys.map(({ shape, ink, text }) => {
      /** @type {Point[]} */
      const points = shape === 'band' ? [[0, 2], [18, 2], [18, 10], [0, 10]] : /line|steps|link|bar/.test(shape) ? [[1, 6], [17, 6]] : [[9, 6]];
      return html('span', {}, svg('svg', { width: 18, height: 12 }, this.mark({ shape, ink, points }, points, 16, DOT.few)), translated(text));
    });
    this.element = html('section', { class: 'cv-drawing', 'data-title': drawing.name }, html('h3', {}, translated(drawing.name)), html('p', { class: 'cv-note' }, translated(drawing.about)),
      ...drawing.panels.map((panel) => this.panel(panel, width, left, translated(drawing.about))), html('p', { class: 'cv-note' }, ...keys));
  }

  /** @param {Panel} panel @param {number} width @param {number} left @param {string} about */
  panel(panel, width, left, about) {
    const bottom = TOP + panel.height;
    const right = width - RIGHT;
    const x = scale(panel.x, left, right);
    const y = panel.y.kind === 'names' ? scale(panel.y, TOP, bottom) : scale(panel.y, bottom, TOP);
    const lane = panel.y.kind === 'names' ? panel.height / panel.y.names.length : 20;
    const shades = (panel.x.kind === 'time' ? this.faults : []).map(({ from, to, text }) => (
      svg('rect', { x: x(from / 1e9), y: TOP, width: Math.max(1, x(to / 1e9) - x(from / 1e9)), height: panel.height, fill: this.palette.shade }, svg('title', {}, text))));
    const dots = panel.marks.reduce((count, { shape, points }) => count + (shape === 'dots' ? points.length : 0), 0);
    const dot = dots > FEW_DOTS ? DOT.many : DOT.few;
    const marks = panel.marks.filter(({ points }) => points.length > 0).map((mark) => {
      const element = this.mark(mark, mark.points.map(([across, up]) => [x(across), y(up)]), lane, dot);
      if (typeof mark.since === 'number') this.timed.push({ element, since: mark.since, shown: true });
      return element;
    });
    const rows = ticks(panel.y, panel.height / (panel.y.kind === 'names' ? 12 : 36)).flatMap(({ value, text }) => [
      svg('path', { d: `M${left},${y(value)}H${right}`, stroke: this.palette.grid }), svg('text', { x: left - 7, y: y(value) + 4, 'text-anchor': 'end' }, text)]);
    const columns = ticks(panel.x, (right - left) / 64).map(({ value, text }) => svg('text', { x: x(value), y: bottom + 15, 'text-anchor': 'middle' }, text));
    const titled = panel.x.kind !== 'time' && panel.x.title;
    // The inner drawing cuts off what lies outside of a zoomed axis.
    const plot = svg('svg', { x: left - 6, y: 0, width: right - left + RIGHT + 6, height: bottom + 6, viewBox: `${left - 6} 0 ${right - left + RIGHT + 6} ${bottom + 6}` }, ...shades, ...marks);
    const picture = svg('svg', { width, height: bottom + BOTTOM + (titled ? 14 : 0), role: 'img', 'aria-label': panel.y.title || about },
      ...rows, ...columns, svg('text', { x: 0, y: 11 }, translated(panel.y.title ?? '')), svg('text', { x: right, y: bottom + 30, 'text-anchor': 'end' }, translated(titled || '')), plot);
    const element = html('div', { class: 'cv-panel' }, picture);
    if (panel.x.kind === 'time') {
      const veil = html('i');
      const track = html('div', { class: 'cv-veil' }, veil);
      track.style.inset = `${TOP - 4}px ${RIGHT}px auto ${left}px`;
      track.style.height = `${panel.height + 8}px`;
      element.append(track);
      this.veils.push({ element: veil, axis: panel.x });
    }
    if (panel.left_out > 0) element.append(html('p', { class: 'cv-note' }, T.cluster.leftOut(panel.left_out)));
    return element;
  }

  /** @param {Mark} mark @param {Point[]} points In pixels. @param {number} lane The height of a lane. @param {number} dot The width of a dot. */
  mark({ shape, ink, opacity = 100, text = '' }, points, lane, dot) {
    const { palette } = this;
    const colour = typeof ink === 'object' ? palette.kinds[ink.series % 8] : { plain: palette.ink, quiet: palette.hatch, wrong: palette.wrong, pending: palette.kinds[1], done: palette.kinds[2] }[ink];
    const [[x, y], [toX, toY] = [x, y]] = points;
    const rounded = points.map((point) => point.map((value) => value.toFixed(1)));
    const stroke = (/** @type {string} */ d, /** @type {number} */ width) => svg('path', { d, fill: 'none', stroke: colour, 'stroke-width': width, 'stroke-linecap': 'round', 'stroke-linejoin': 'round' });
    /** @param {number} left @param {number} top @param {number} width @param {number} height */
    const box = (left, top, width, height) => {
      const rect = svg('rect', { x: left, y: top, width: Math.max(1, width), height: Math.max(1, height), rx: 2, fill: colour });
      if (ink === 'wrong') set(rect, { stroke: palette.ink, 'stroke-dasharray': '2 2' });
      const fits = text !== '' && LETTER * text.length <= width && height >= 11;
      return fits ? [rect, svg('text', { x: left + width / 2, y: top + height / 2 + 4, 'text-anchor': 'middle', fill: inkOn(colour) }, text)] : [rect];
    };
    const thick = Math.min(16, 0.6 * lane);
    const wide = Math.max(10, Math.min(LETTER * text.length + 6, 34));
    /** @type {Record<string, () => SVGElement[]>} */
    const shapes = {
      line: () => [stroke(`M${rounded.join('L')}`, 1.8)],
      steps: () => [stroke(`M${rounded[0]}${rounded.map(([across, up]) => `H${across}V${up}`).join('')}`, 1.8)],
      link: () => [stroke(`M${rounded.join('L')}`, 1)],
      dots: () => [stroke(rounded.map((point) => `M${point}h0`).join(''), dot)],
      band: () => [svg('path', { d: `M${rounded.join('L')}z`, fill: colour, 'fill-opacity': opacity === 100 ? 0.25 : 1 })],
      bar: () => (y === toY ? box(Math.min(x, toX), y - thick / 2, Math.abs(toX - x), thick) : box(Math.min(x, toX), Math.min(y, toY), Math.abs(toX - x), Math.abs(toY - y))),
      box: () => box(x - wide / 2, y - thick / 2, wide, thick),
      ring: () => [svg('circle', { cx: x, cy: y, r: 4.5, fill: 'none', stroke: colour, 'stroke-width': 1.6 })],
      cross: () => [stroke(`M${x - 4},${y - 4}l8,8m0,-8l-8,8`, 1.8)],
      label: () => [svg('text', { x, y: y + 4, 'text-anchor': 'middle', fill: colour }, text)],
    };
    return svg('g', { opacity: opacity / 100 }, ...(text ? [svg('title', {}, text)] : []), ...(shapes[shape]?.() ?? []));
  }

  /** @param {import('../scene.js').Moment} moment */
  update({ time }) {
    for (const { element, axis } of this.veils) element.style.translate = `${Math.max(0, scale(axis, 0, 100)(time / 1e9))}%`;
    for (const mark of this.timed) {
      const shown = mark.since <= time / 1e9;
      if (shown !== mark.shown) set(mark.element, { visibility: shown ? 'visible' : 'hidden' });
      mark.shown = shown;
    }
  }
}

/** From values to pixels. @param {Axis} axis @param {number} from @param {number} to @returns {(value: number) => number} */
function scale({ kind, min, max }, from, to) {
  const bent = kind === 'logarithmic' ? (/** @type {number} */ value) => Math.log10(Math.max(value, min)) : Number;
  return (value) => from + ((to - from) * (bent(value) - bent(min))) / (bent(max) - bent(min) || 1);
}

/** About so many round values of an axis. @param {Axis} axis @param {number} count @returns {{value: number, text: string}[]} */
function ticks({ kind, names, min, max }, count) {
  if (kind === 'hidden' || !(max > min)) return [];
  if (kind === 'names') return names.map((text, value) => ({ value, text })).filter(({ value }) => value % Math.ceil(names.length / count) === 0);
  if (kind === 'time') {
    const [seconds, unit] = TIME_UNITS.find(([length]) => max - min >= 3 * length) ?? [1e-6, 'µs'];
    const round = ticks({ kind: 'numbers', title: '', names, min: min / seconds, max: max / seconds }, count);
    return round.map(({ value }) => ({ value: value * seconds, text: `${Number(value.toPrecision(9))} ${unit}` }));
  }
  const isLogarithmic = kind === 'logarithmic' && max / min >= 20;
  const [low, high] = isLogarithmic ? [Math.log10(min), Math.log10(max)] : [min, max];
  const rough = Math.max((high - low) / Math.max(2, count), isLogarithmic ? 1 : 0);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  const first = Math.ceil(low / step - 1e-9);
  return Array.from({ length: Math.floor(high / step + 1e-9) - first + 1 }, (_, place) => {
    const value = isLogarithmic ? 10 ** ((first + place) * step) : (first + place) * step + 0;
    const text = value !== 0 && (Math.abs(value) < 1e-3 || Math.abs(value) >= 1e6) ? Number(value.toPrecision(3)).toExponential() : amount(value);
    return { value, text };
  });
}
