// Play, steps and speed, and a timeline of roles and faults that moves the playhead.
import { Pen } from './pen.js';
import { html, set, svg } from '../graph/elements.js';
import { moment } from '../run/numbers.js';
import { T } from '../text/strings.js';

/** @typedef {import('./view.js').ClusterView} ClusterView */

const ICONS = {
  play: 'M5 3v10l8.5-5z', pause: 'M4.5 3.5h2v9h-2zM9.5 3.5h2v9h-2z', back: 'M10 3.5 5.5 8l4.5 4.5', forth: 'M6 3.5 10.5 8 6 12.5',
  keyBack: 'M12 3.5 7.5 8l4.5 4.5M4 3.5v9', keyForth: 'M4 3.5 8.5 8 4 12.5M12 3.5v9',
};
const SPEEDS = [1 / 1000, 1 / 300, 1 / 100, 1 / 30, 1 / 10, 1 / 3, 1, 3, 10, 100];
/** The places of the slider. */
const PLACES = 1000;
const HEIGHT = 44;
/** The lanes begin below the faults. */
const TOP = 10;
const MOST_LANES = 16;
const THICKEST_LANE = 9;
/** From so many nanoseconds on, a run is told in hours and minutes. */
const LONG_RUN = 600e9;

export class Controls {
  /** @param {ClusterView} view */
  constructor(view) {
    this.view = view;
    const { controls: words } = T.cluster;
    this.play = iconButton('play', words.play, () => view.toggle());
    this.play.classList.add('cv-play');
    this.clock = html('span', { class: 'cv-clock' });
    this.speed = html('select', { class: 'cv-speed', 'aria-label': words.speed },
      html('option', { value: 0, title: words.automaticLong }, words.automatic), ...SPEEDS.map((speed) => html('option', { value: speed }, words.times(speed))));
    this.speed.addEventListener('change', () => { view.player.chosenSpeed = Number(this.speed.value); });
    this.slider = html('input', { type: 'range', min: 0, max: PLACES, value: 0, 'aria-label': words.time });
    this.slider.addEventListener('input', () => view.seek((Number(this.slider.value) / PLACES) * view.player.end));
    this.pen = new Pen(html('canvas', { 'aria-hidden': 'true' }), view.colours.palette);
    this.head = html('i', { class: 'cv-head' });
    this.timeline = html('div', { class: 'cv-timeline' }, this.pen.canvas, this.slider, this.head);
    const steps = html('div', { class: 'cv-buttons' },
      iconButton('keyBack', words.keyBack, () => view.step(-1, true)), iconButton('back', words.back, () => view.step(-1)), this.play,
      iconButton('forth', words.forth, () => view.step(1)), iconButton('keyForth', words.keyForth, () => view.step(1, true)));
    this.element = html('div', { class: 'cv-controls' }, steps, this.timeline, html('div', { class: 'cv-time' }, this.clock, this.speed));
  }

  update() {
    const { playing, moment: { time }, end, stepped } = this.view.player;
    const label = playing ? T.cluster.controls.pause : T.cluster.controls.play;
    if (this.play.title !== label) {
      set(this.play, { title: label, 'aria-label': label }).querySelector('path')?.setAttribute('d', ICONS[playing ? 'pause' : 'play']);
    }
    this.clock.textContent = clockText(time, stepped && !this.view.guide.leads ? 1e3 : 1e6, end);
    this.head.style.left = `${(100 * time) / end}%`;
    // A screen reader would read each change of a slider that has the focus.
    if (playing && document.activeElement === this.slider) return;
    this.slider.value = String(Math.round((PLACES * time) / end));
    set(this.slider, { 'aria-valuetext': this.clock.textContent });
  }

  /** Draws a lane for each server, under the faults and the violations. */
  draw() {
    const { pen, view: { scene, player, colours } } = this;
    const { lanes, faults, violations, run, head } = scene.model;
    const width = this.timeline.clientWidth;
    pen.palette = colours.palette;
    pen.resize(width, HEIGHT);
    const x = (/** @type {number} */ time) => (width * time) / player.end;
    /** @param {{from: number, to: number}} span @param {number} top @param {number} height @param {string} colour */
    const bar = ({ from, to }, top, height, colour) => {
      pen.context.fillStyle = colour;
      pen.context.fillRect(x(from), top, Math.max(1, x(to) - x(from)), height);
    };
    for (const fault of faults) bar(fault, 4, 2, fault.fault < 0 ? pen.palette.results[0] : pen.palette.wrong);
    /** @type {import('../graph/data.js').Graph | undefined} */
    const graph = head.summary.graph;
    const shown = graph ? [] : scene.servers.slice(0, MOST_LANES);
    const pitch = Math.min(THICKEST_LANE, (HEIGHT - TOP) / shown.length);
    shown.forEach((node, place) => {
      const [top, height] = [TOP + Math.round(place * pitch), Math.max(1, Math.floor(pitch) - 1)];
      for (const span of lanes[node].roles) bar(span, top, height, colours.roles.get(head.names[span.role]) ?? pen.palette.roles.node);
      scene.narration.troubles.get(node)?.forEach(({ since, text }, index, all) => {
        if (text) bar({ from: since, to: all[index + 1]?.since ?? player.end }, top, height, pen.palette.wrong);
      });
      for (const span of lanes[node].paused) bar(span, top, height, pen.palette.impaired);
      for (const { from, to } of lanes[node].down) pen.line([[x(from), top + height / 2], [x(to), top + height / 2]], pen.palette.wrong, 1, 0.8, [2, 3]);
    });
    if (graph) {
      const { ok, failed } = graph.nodes[0];
      const unit = (HEIGHT - TOP) / Math.max(1, ...ok.map((count, slice) => count + failed[slice]));
      ok.forEach((count, slice) => {
        const span = { from: slice * graph.slice, to: (slice + 1.05) * graph.slice };
        bar(span, HEIGHT - unit * count, unit * count, pen.palette.results[0]);
        bar(span, HEIGHT - unit * (count + failed[slice]), unit * failed[slice], pen.palette.wrong);
      });
    }
    for (const row of scene.narration.harms) bar({ from: run.time[row], to: run.time[row] }, 0, TOP, pen.palette.wrong);
    for (const row of violations) {
      const at = Math.max(5, Math.min(x(run.time[row]), width - 5));
      pen.line([[at, TOP], [at, HEIGHT]], pen.palette.wrong, 2);
      pen.cross([at, 5], 3.5);
    }
  }
}

/** @param {keyof typeof ICONS} icon @param {string} label @param {() => void} act */
function iconButton(icon, label, act) {
  const button = html('button', { type: 'button', title: label, 'aria-label': label }, svg('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' }, svg('path', { d: ICONS[icon] })));
  button.addEventListener('click', act);
  return button;
}

/** @param {number} time @param {number} grain @param {number} end That of the run. */
function clockText(time, grain, end) {
  if (end < LONG_RUN) return moment(time, grain);
  const seconds = Math.floor(time / 1e9);
  const [minute, second] = [Math.floor(seconds / 60) % 60, seconds % 60].map((count) => String(count).padStart(2, '0'));
  return T.cluster.clock(Math.floor(seconds / 86400), `${Math.floor(seconds / 3600) % 24}:${minute}:${second}`);
}
