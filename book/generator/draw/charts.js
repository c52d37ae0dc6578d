// Charts of a run over time. The charts of one figure share their scale, so that a failure and its cure can be compared.
import { Scale, ticks } from '../../../crates/render/src/explorer/page/view/scale.js';
import { said, t, translated } from '../../web/shell/language.js';
import { duration, groupBy, number, oneOf } from '../text.js';
import { hinted, label, picture, tag, widthOf, xy } from './svg.js';

/**
 * @typedef {import('../sketch.js').Sketch} Sketch
 * @typedef {{ name: string, values: (number | null)[], classes: string }} Series
 * @typedef {{ title: string, series: (sketch: Sketch) => Series[], stacked?: boolean, isCount?: boolean,
 *   write?: (value: number) => string }} Chart
 */

const WIDTH = 360;
const LEFT = 50;
const RIGHT = WIDTH - 18;
const TOP = 40;
const BOTTOM = 150;
const MOST_LANES = 9;
/** The least distance between two ticks of time. */
const TICK_ROOM = 48;

/** @type {Record<string, Chart>} */
const CHARTS = {
  operations: {
    title: t`operations a second`,
    stacked: true,
    series: ({ ok, failed }) => [{ name: t`ok`, values: ok, classes: 'good' }, { name: t`not ok`, values: failed, classes: 'bad' }],
  },
  latency: {
    title: t`latency of successes`,
    write: duration,
    series: ({ median, p99 }) => [{ name: t`median`, values: median, classes: 'line c0' }, { name: 'p99', values: p99, classes: 'line c1' }],
  },
  instances: { title: t`ready`, series: readyInstances, isCount: true },
};

/** One picture for each run. @param {string} name @param {Sketch[]} sketches */
export function drawCharts(name, sketches) {
  if (name === 'roles') return sketches.map((sketch) => drawRoles(sketch, sketches));
  if (name.startsWith('counter:')) {
    oneOf('counter that counts in these runs called', name.slice('counter:'.length), sketches.flatMap(({ counters }) => Object.keys(counters)));
  }
  const top = topOf(name, sketches);
  return sketches.map((sketch) => drawChart(chartNamed(name), sketch, top));
}

/**
 * The picture of a run over the one before it, which is grey.
 * @param {string} name @param {Sketch} sketch @param {Sketch | undefined} before @param {number} least The scale reaches at least this value.
 */
export function drawOver(name, sketch, before, least) {
  const both = before ? [before, sketch] : [sketch];
  if (name === 'roles') return drawRoles(sketch, both);
  return drawChart(chartNamed(name), sketch, Math.max(least, topOf(name, both)), before);
}

/** Where the scale ends that these runs share. @param {string} name @param {Sketch[]} sketches */
export function topOf(name, sketches) {
  if (name === 'roles') return 0;
  const chart = chartNamed(name);
  const highest = sketches.map(chart.series).flatMap((all) => (chart.stacked ? stack(all) : all.map(({ values }) => values)).flat());
  const most = Math.max(0, ...highest.map((value) => value ?? 0));
  // The middle of the scale has a label too, and there is no half instance.
  return roundUp(chart.isCount ? Math.max(2, most + (most % 2)) : most);
}

/** @param {string} name */
function chartNamed(name) {
  if (name.startsWith('counter:')) return counterChart(name.slice('counter:'.length));
  oneOf('chart', name, [...Object.keys(CHARTS), 'roles', 'counter:NAME']);
  return CHARTS[name];
}

/** @param {string} name @returns {Chart} */
function counterChart(name) {
  /** @param {Sketch} sketch */
  const series = (sketch) => [{ name: '', values: sketch.counters[name] ?? sketch.ok.map(() => 0), classes: 'plain' }];
  return { title: translated(`${name.replaceAll('_', ' ')} a second`), stacked: true, series };
}

/** How many instances of each service are ready in the middle of each slice. @param {Sketch} sketch @returns {Series[]} */
function readyInstances(sketch) {
  const changes = sketch.changes.filter(({ node }) => /-\d+$/.test(node));
  const services = [...groupBy(changes, ({ node }) => node.replace(/-\d+$/, ''))];
  return services.slice(0, 3).map(([name, own], index) => {
    const values = sketch.ok.map((_, slice) => {
      const now = ((slice + 0.5) * sketch.duration) / sketch.ok.length;
      const roles = new Map(own.filter(({ t }) => t <= now).map(({ node, role }) => [node, role]));
      return [...roles.values()].filter((role) => role === 'ready').length;
    });
    return { name, values, classes: `line c${index}` };
  });
}

/** The upper edge of each series, when it lies on those before it. @param {Series[]} all */
function stack(all) {
  return all.map((series, index) => series.values.map((_, slice) => all.slice(0, index + 1).reduce((sum, { values }) => sum + (values[slice] ?? 0), 0)));
}

/** The next number that is round, and whose half is round too. @param {number} value */
function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value || 1));
  return power * ([1, 2, 3, 4, 6, 8].find((factor) => factor * power >= value) ?? 10);
}

/** @param {Chart} chart @param {Sketch} sketch @param {number} top @param {Sketch} [before] */
function drawChart(chart, sketch, top, before) {
  const all = chart.series(sketch);
  const step = (RIGHT - LEFT) / sketch.ok.length;
  /** @param {number} value */
  const yOf = (value) => BOTTOM - ((BOTTOM - TOP) * value) / top;
  const parts = [0, top / 2, top].flatMap((value) => [
    tag('path', { d: `M${LEFT} ${yOf(value)}H${RIGHT}`, class: 'grid' }),
    label(LEFT - 5, yOf(value), (chart.write ?? number)(value), 'faint end'),
  ]);
  /** @param {Series} series */
  const drawLine = ({ values, classes }) => {
    /** @param {number | null} value @param {number} slice */
    const point = (value, slice) => {
      if (value === null) return '';
      if (chart.isCount || chart.stacked) return `${slice === 0 ? `M${LEFT} ` : 'V'}${yOf(value).toFixed(1)}h${step.toFixed(1)}`;
      const place = xy({ x: LEFT + (slice + 0.5) * step, y: yOf(value) });
      return (values[slice - 1] ?? null) === null ? `M${place}h0` : `L${place}`;
    };
    return tag('path', { d: values.map(point).join(''), class: classes });
  };
  // Of areas that lie on one another, only the lowest is compared.
  const earlier = before ? chart.series(before).slice(0, chart.stacked ? 1 : undefined) : [];
  const grey = earlier.map((series) => drawLine({ ...series, classes: `line ${series.classes.match(/c\d/) ?? ''} before` }));
  if (chart.stacked) {
    const areas = stack(all).map((edge, index) => {
      const steps = edge.map((value, slice) => `V${yOf(value).toFixed(1)}H${(LEFT + (slice + 1) * step).toFixed(1)}`);
      return tag('path', { d: `M${LEFT} ${BOTTOM}${steps.join('')}V${BOTTOM}Z`, class: all[index].classes });
    });
    parts.push(...areas.reverse(), ...grey);
  } else {
    parts.push(...grey, ...all.map(drawLine));
  }
  const legend = drawLegend(before ? [...all, { name: t`before`, values: [], classes: 'line before' }] : all);
  parts.push(label(2, 10, chart.title, 'faint'), legend, drawTime(sketch, LEFT, BOTTOM));
  return picture(WIDTH, BOTTOM + 22, t`Chart over time: ${chart.title}`, parts);
}

/** @param {Series[]} all */
function drawLegend(all) {
  let x = RIGHT;
  const entries = [...all].reverse().filter(({ name }) => name).map(({ name, classes }) => {
    x -= widthOf(name) + 26;
    return tag('path', { d: classes.includes('line') ? `M${x + 6} 10h15` : `M${x + 10} 5h11v11h-11Z`, class: classes }) + label(x + 25, 10, name);
  });
  return entries.join('');
}

/** The axis of time, and the faults as bars above the chart. @param {Sketch} sketch @param {number} left @param {number} bottom */
function drawTime(sketch, left, bottom) {
  /** @param {number} t */
  const xOf = (t) => left + ((RIGHT - left) * t) / sketch.duration;
  const inMinutes = sketch.duration >= 480e9;
  const unit = inMinutes ? 60e9 : 1;
  const parts = ticks(new Scale(0, sketch.duration / unit, left, RIGHT), TICK_ROOM).times.map((time) => {
    const text = time > 0 && inMinutes ? `${number(time)} min` : duration(time);
    const x = xOf(time * unit);
    return tag('path', { d: `M${x.toFixed(1)} ${bottom}v4`, class: 'grid' }) + label(Math.min(x, WIDTH - widthOf(text) / 2), bottom + 12, text, 'faint middle');
  });
  let free = 0;
  for (const { begin, end, text } of sketch.faults.slice(0, 30)) {
    const bar = tag('rect', { x: xOf(begin), y: TOP - 6, width: Math.max(2, xOf(end) - xOf(begin)), height: 4, class: 'fault' });
    parts.push(hinted(said(text, 'faults'), [bar, tag('path', { d: `M${xOf(begin).toFixed(1)} ${TOP - 6}V${bottom}`, class: 'onset' })]));
    const [first] = text.split(/[ :,]/);
    // The text of a surge begins with its factor.
    const word = /^\d/.test(first) ? `×${first}` : translated(first);
    const x = Math.min(xOf(begin), WIDTH - widthOf(word));
    if (x < free) continue;
    parts.push(label(x, TOP - 14, word));
    free = x + widthOf(word) + 6;
  }
  return parts.join('');
}

/** A lane for each server, with its roles. @param {Sketch} sketch @param {Sketch[]} all */
function drawRoles(sketch, all) {
  const isServer = (/** @type {{ node: string }} */ { node }) => !sketch.nodes.some(({ name, client }) => client && name === node);
  const roles = [...new Set(all.flatMap(({ changes }) => changes.filter(isServer).map(({ role }) => role)))];
  const everyLane = [...groupBy(sketch.changes.filter(isServer), ({ node }) => node)];
  const busiest = [...everyLane].sort((a, b) => b[1].length - a[1].length).slice(0, MOST_LANES);
  const lanes = everyLane.filter((lane) => busiest.includes(lane));
  const left = Math.max(30, ...lanes.map(([node]) => widthOf(node) + 8));
  const scale = (RIGHT - left) / sketch.duration;
  /** The roles whose spans are too short for their names. @type {Map<string, Series>} */
  const unnamed = new Map();
  const parts = lanes.flatMap(([node, changes], lane) => {
    const y = TOP + lane * 21;
    const spans = changes.slice(0, 200).map(({ t, role }, index) => {
      const width = ((changes[index + 1]?.t ?? sketch.duration) - t) * scale;
      const classes = ['down', 'absent'].includes(role) ? role : `c${roles.indexOf(role) % 6}`;
      const word = translated(role);
      const bar = tag('rect', { x: left + t * scale, y, width: Math.max(width, 1), height: 18, class: `role ${classes}` });
      if (width > 4 && width <= widthOf(word) && role !== 'absent') unnamed.set(role, { name: word, values: [], classes: `role ${classes}` });
      return hinted(word, [bar, width > widthOf(word) ? label(left + t * scale + width / 2, y + 9, word, 'middle') : '']);
    });
    return [label(left - 5, y + 9, node, 'faint end'), ...spans];
  });
  const bottom = TOP + lanes.length * 21;
  return picture(WIDTH, bottom + 22, t`The role of each server over time`, [drawLegend([...unnamed.values()].slice(0, 3)), ...parts, drawTime(sketch, left, bottom)]);
}
