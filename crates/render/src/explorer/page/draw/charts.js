// Charts below the diagram, on its axis of time: throughput, latency, availability, counters.
import { Canvas, fit, FONT } from './canvas.js';
import { GUTTER } from './diagram.js';
import { binWidth, bins, counters, endings, gauges, MET, waiting, WINDOW, windows } from './series.js';
import { lowerBound } from '../run/messages.js';
import { span } from '../run/numbers.js';
import { NONE } from '../run/kinds.js';
import { SETTLING } from '../run/lanes.js';
import { T } from '../text/strings.js';

const HIGH = 46;
const STRIP = 19;
const GAP = 8;
/** The height of a gauge of a service: there are several of each. */
const GAUGE = 26;
/** How many counters have a strip. */
const COUNTERS = 4;

/** The charts. How high they are is known at once, because the diagram has the rest; they are made after the first picture. */
export class Charts {
  /** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
  constructor(parent, page) {
    this.page = page;
    const { models } = page;
    this.any = models.some(({ operations }) => operations.result.some((result) => result >= 0));
    this.queues = models.some(({ head }) => head.states.waiting > 2);
    this.names = telling(models);
    const high = (this.any ? 2 : 0) + (this.queues ? 1 : 0);
    const strips = ((this.any ? 1 : 0) + this.names.length) * models.length;
    this.gauges = gauges(models);
    // Where there is little room, the diagram comes first and the charts are scrolled.
    this.parent = parent.appendChild(document.createElement('div'));
    this.parent.className = 'all';
    this.parent.style.height = `${high * (HIGH + GAP) + this.gauges.length * (GAUGE + GAP) + strips * STRIP + GAP}px`;
    /** @type {Canvas | null} */
    this.canvas = null;
  }

  begin() {
    const { models } = this.page;
    this.ended = models.map((model) => endings(model.operations));
    this.windows = models.map((model) => windows(model.operations, model.head.duration));
    this.counters = models.map((model) => counters(model));
    this.waiting = this.queues ? models.map((model) => waiting(model)) : [];
    this.canvas = new Canvas(this.parent, T.chartsLabel, () => this.draw());
  }

  get empty() {
    return !this.any && !this.queues && this.gauges.length === 0 && this.names.length === 0;
  }

  draw() {
    const { page } = this;
    const { colours } = page;
    const context = this.canvas.begin(colours.ground);
    const scale = page.diagram.scale();
    context.save();
    this.faultBands(context, scale, colours);
    let top = GAP;
    if (this.any) {
      const width = binWidth(scale.to - scale.from, scale.width / 7);
      const found = this.ended.map((ended) => bins(ended, scale.from, scale.to, width));
      this.throughput(context, scale, top, found, width);
      this.latency(context, scale, top + HIGH + GAP, found);
      top += 2 * (HIGH + GAP);
      page.models.forEach((_, index) => {
        this.availability(context, scale, top, index);
        top += STRIP;
      });
    }
    if (this.queues) {
      this.inboxes(context, scale, top);
      top += HIGH + GAP;
    }
    for (const gauge of this.gauges) {
      this.gutter(context, top, `${gauge.group} ${gauge.name}`, String(gauge.most));
      this.steps(context, scale, top, GAUGE, gauge);
      top += GAUGE + GAP;
    }
    for (const name of this.names) {
      page.models.forEach((model, index) => {
        const counter = this.counters[index].find((one) => model.head.names[one.name] === name);
        this.counter(context, scale, top, name, counter, index);
        top += STRIP;
      });
    }
    this.cursor(context, scale, colours);
    context.restore();
  }

  faultBands(context, scale, colours) {
    context.fillStyle = colours.shade;
    // Faults come in order of their beginnings; where several overlap it is no darker.
    let shaded = scale.left;
    for (const fault of this.page.models[this.page.store.view.active].faults) {
      if (fault.fault === SETTLING) continue;
      const [left, right] = [Math.max(shaded, scale.x(fault.from)), Math.min(scale.right, scale.x(fault.to))];
      if (right <= left) continue;
      context.fillRect(left, 0, right - left, this.canvas.height);
      shaded = right;
    }
  }

  /** The names of a chart and of its marks, left of it. */
  gutter(context, top, name, most, keys = []) {
    const { colours } = this.page;
    context.font = `11.5px ${FONT}`;
    context.textAlign = 'right';
    context.textBaseline = 'middle';
    context.fillStyle = colours.quiet;
    context.fillText(fit(context, name, GUTTER - 16), GUTTER - 12, top + 7);
    if (most) {
      context.fillStyle = colours.faint;
      context.font = `11px ${FONT}`;
      context.fillText(most, GUTTER - 12, top + 22);
    }
    context.font = `11px ${FONT}`;
    let x = GUTTER - 12;
    for (const [text, colour] of keys) {
      context.fillStyle = colour;
      context.fillText(text, x, top + 37);
      x -= context.measureText(text).width + 8;
    }
  }

  base(context, scale, y) {
    context.strokeStyle = this.page.colours.line;
    context.lineWidth = 1;
    context.beginPath();
    context.moveTo(scale.left, Math.round(y) + 0.5);
    context.lineTo(scale.right, Math.round(y) + 0.5);
    context.stroke();
  }

  throughput(context, scale, top, found, width) {
    const { colours } = this.page;
    const all = found.flat().map((bin) => bin.counts[0] + bin.counts[1] + bin.counts[2]);
    const most = Math.max(1, ...all);
    this.gutter(context, top, T.throughput, rate((most * 1e9) / width));
    const tall = (count) => (HIGH * count) / most;
    found.forEach((list, index) => {
      if (found.length > 1) {
        this.line(context, scale, list.map((bin) => [bin.from, bin.to, top + HIGH - tall(bin.counts[0])]), colours.compare[index]);
        return;
      }
      for (const bin of list) {
        const [left, right] = [Math.max(scale.left, scale.x(bin.from)), Math.min(scale.right, scale.x(bin.to))];
        if (right <= left) continue;
        let y = top + HIGH;
        for (const result of [0, 1, 2]) {
          context.fillStyle = colours.results[result];
          context.fillRect(left, y - tall(bin.counts[result]), Math.max(0.5, right - left - 0.6), tall(bin.counts[result]));
          y -= tall(bin.counts[result]);
        }
      }
    });
    this.base(context, scale, top + HIGH);
  }

  latency(context, scale, top, found) {
    const { colours } = this.page;
    const values = found.flat().flatMap((bin) => [bin.median, bin.high]).filter((value) => value !== undefined);
    const [low, high] = [Math.min(...values, 1e6), Math.max(...values, 2e6)].map(Math.log10);
    const y = (value) => top + HIGH - (HIGH * (Math.log10(value) - low)) / (high - low || 1);
    const keys = found.length > 1 ? [['B', colours.compare[1]], ['A', colours.compare[0]], ['p99', colours.quiet]]
      : [['p99', colours.high], ['p50', colours.median]];
    this.gutter(context, top, T.latency, values.length > 0 ? span(10 ** high, 2) : '', keys);
    found.forEach((list, index) => {
      const known = list.filter((bin) => bin.median !== undefined);
      if (found.length > 1) {
        this.line(context, scale, known.map((bin) => [bin.from, bin.to, y(bin.high)]), colours.compare[index]);
        return;
      }
      for (const bin of known) {
        const [left, right] = [Math.max(scale.left, scale.x(bin.from)), Math.min(scale.right, scale.x(bin.to))];
        if (right <= left) continue;
        context.fillStyle = colours.high;
        context.globalAlpha = 0.35;
        context.fillRect(left, y(bin.high), Math.max(0.5, right - left - 0.6), y(bin.median) - y(bin.high));
        context.globalAlpha = 1;
        context.fillRect(left, y(bin.high) - 1, Math.max(0.5, right - left - 0.6), 1.6);
        context.fillStyle = colours.median;
        context.fillRect(left, y(bin.median) - 1, Math.max(0.5, right - left - 0.6), 2);
      }
    });
    this.base(context, scale, top + HIGH);
  }

  /** How many inputs wait at all nodes together. */
  inboxes(context, scale, top) {
    const most = Math.max(...this.waiting.map((series) => series.most));
    this.gutter(context, top, T.waiting, String(most));
    this.steps(context, scale, top, HIGH, { most, series: this.waiting });
  }

  /** Numbers that hold until the next one, a line for each run. */
  steps(context, scale, top, tall, { most, series }) {
    const { colours, models } = this.page;
    series.forEach(({ times, counts }, index) => {
      // The highest of each pixel.
      const points = [];
      let at = Math.max(0, lowerBound(times, scale.from) - 1);
      for (let x = scale.left; x < scale.right && at < times.length; x++) {
        const until = scale.time(x + 1);
        let high = times[at] <= until ? counts[at] : 0;
        while (at + 1 < times.length && times[at + 1] < until) high = Math.max(high, counts[++at]);
        points.push([scale.time(x), until, top + tall - (tall * high) / most]);
      }
      this.line(context, scale, points, models.length > 1 ? colours.compare[index] : colours.kinds[5]);
    });
    this.base(context, scale, top + tall);
  }

  /** How far a counter got, at the end of its strip. */
  total(context, scale, top, total) {
    const { colours } = this.page;
    const text = String(total);
    context.textAlign = 'right';
    context.textBaseline = 'middle';
    context.font = `600 11px ${FONT}`;
    const width = context.measureText(text).width + 8;
    context.fillStyle = colours.ground;
    context.fillRect(scale.right - width, top + 1, width, 13);
    context.fillStyle = colours.quiet;
    context.fillText(text, scale.right - 3, top + 8);
  }

  line(context, scale, points, colour) {
    context.save();
    context.beginPath();
    context.rect(scale.left, 0, scale.width, this.canvas.height);
    context.clip();
    context.beginPath();
    points.forEach(([from, to, y], place) => {
      if (place === 0 || points[place - 1][1] !== from) context.moveTo(scale.x(from), y);
      else context.lineTo(scale.x(from), y);
      context.lineTo(scale.x(to), y);
    });
    context.strokeStyle = colour;
    context.lineWidth = 1.5;
    context.stroke();
    context.restore();
  }

  availability(context, scale, top, index) {
    const { colours, models } = this.page;
    const met = this.windows[index];
    const several = models.length > 1 ? ` ${T.sides[index]}` : '';
    this.gutter(context, top, T.availability + several, '');
    const first = Math.max(0, Math.floor(scale.from / WINDOW));
    for (let at = first; at < met.length && at * WINDOW < scale.to; at++) {
      const [left, right] = [scale.x(at * WINDOW), scale.x((at + 1) * WINDOW)].map((x) => Math.min(Math.max(x, scale.left), scale.right));
      // Windows beyond what the page knows are not shown as bad.
      if (right <= left || at * WINDOW > models[index].horizon || met[at] === MET.NOTHING) continue;
      const good = met[at] === MET.SERVICE;
      context.fillStyle = good ? colours.results[0] : colours.results[1];
      context.globalAlpha = good ? 0.7 : 1;
      context.fillRect(left, good ? top + 5 : top + 2, Math.max(0.5, right - left - (right - left > 4 ? 1 : 0)), good ? 5 : 11);
      context.globalAlpha = 1;
    }
  }

  counter(context, scale, top, name, counter, index) {
    const { colours, models } = this.page;
    this.gutter(context, top, name.replaceAll('_', ' ') + (models.length > 1 ? ` ${T.sides[index]}` : ''), '');
    this.base(context, scale, top + 14);
    if (!counter) return;
    context.fillStyle = models.length > 1 ? colours.compare[index] : colours.kinds[5];
    let drawn = -Infinity;
    for (const time of counter.times) {
      const x = scale.x(time);
      if (x < scale.left || x > scale.right || x - drawn < 1) continue;
      context.fillRect(x - 0.75, top + 2, 1.5, 12);
      drawn = x;
    }
    this.total(context, scale, top, counter.total);
  }

  cursor(context, scale, colours) {
    const { view } = this.page.store;
    if (view.row === NONE) return;
    const x = scale.x(this.page.models[view.active].run.time[view.row]);
    if (x < scale.left || x > scale.right) return;
    context.fillStyle = colours.ink;
    context.fillRect(Math.round(x), 0, 1, this.canvas.height);
  }
}

function rate(perSecond) {
  return `${perSecond >= 100 ? Math.round(perSecond) : Number(perSecond.toFixed(1))}/s`;
}

/** The names of counters that tell most: the rarest, and of two runs one that differs. */
function telling(models) {
  const names = models.map((model) => model.counters.map(({ name }) => model.head.names[name]));
  if (models.length === 1) return names[0].slice(0, COUNTERS);
  const totals = models.map((model) => new Map(counters(model).map(({ name, total }) => [model.head.names[name], total])));
  return [...new Set(names.flat())].filter((name) => totals[0].get(name) !== totals[1].get(name)).slice(0, 1);
}
