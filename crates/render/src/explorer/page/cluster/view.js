// The cluster view: a run that plays. It needs only an element and `cluster.css`, so any page can show it.
import { Chronicle } from './chronicle.js';
import { Controls } from './controls.js';
import { Player } from './player.js';
import { Scene } from './scene.js';
import { Side } from './side.js';
import { Stage } from './stage.js';
import { Guide } from './story/guide.js';
import { html, set } from '../graph/elements.js';
import { moment as inSeconds } from '../run/numbers.js';
import { faultWords } from '../run/words.js';
import { kindColours, palette, roleColours } from '../view/colours.js';
import { T } from '../text/strings.js';

/** @typedef {import('./scene.js').Model} Model */

/**
 * @typedef {object} Options
 * @property {boolean} [dark]
 * @property {boolean} [events] Whether to list the key events. Default: yes.
 * @property {number} [speed] Simulated time for each unit of real time. Default: automatic.
 * @property {(target: import('./stage.js').Target) => void} [onNode] What a click on a node does. Default: it shows the node's state.
 * @property {import('./story/guide.js').Cure} [cure] What the end of a story does. A story is told once `guide.begin` is called.
 * @property {() => void} [onChange] Called when the playhead has moved or stopped.
 */

/** During play, texts change only every so many milliseconds: no reader follows more, and layout takes time. */
const TEXT_PAUSE = 80;
const MOST_KINDS = 9;
const MOST_FAULTS = 3;

export class ClusterView {
  /** @param {Model} model @param {Options} [options] */
  constructor(model, options = {}) {
    this.options = options;
    this.dark = options.dark ?? false;
    this.scene = new Scene(model);
    this.chronicle = new Chronicle(this.scene);
    this.player = new Player(this.scene, this.chronicle);
    this.player.chosenSpeed = options.speed ?? 0;
    this.colours = coloursOf(model, this.dark);
    /** @type {Guide} */
    this.guide = new Guide(this, options.cure);
    /** @type {Side} */
    this.side = new Side(this, options.events ?? true);
    this.stage = new Stage(this.scene, this.colours, options.onNode ?? ((target) => { this.side.toggle(target); this.refresh(); }));
    /** @type {Controls} */
    this.controls = new Controls(this);
    this.faults = html('div', { class: 'cv-faults' });
    this.legend = html('div', { class: 'cv-legend' });
    this.sentence = html('p', { class: 'cv-sentence' });
    this.main = html('div', { class: 'cv-main' }, this.faults, this.stage.element, this.legend);
    this.element = html('section', { class: 'cv', 'aria-label': T.cluster.name },
      html('div', { class: 'cv-body' }, this.guide.element, this.main, this.sentence, this.controls.element, this.side.element));
    this.element.addEventListener('keydown', (event) => this.press(event) && event.preventDefault());
    this.frame = 0;
    this.lastFrame = 0;
    this.lastTexts = -Infinity;
    this.inSight = true;
    this.resizing = new ResizeObserver(() => this.reset());
    this.resizing.observe(this.stage.element);
    this.watching = new IntersectionObserver((entries) => {
      this.inSight = entries[entries.length - 1].isIntersecting;
      this.refresh();
    });
    this.watching.observe(this.element);
  }

  /** Nanoseconds since the run began. */
  get time() {
    return this.player.moment.time;
  }

  /** Shows another run from the same moment on. @param {Model} model */
  load(model) {
    const { playing, chosenSpeed, moment } = this.player;
    this.scene = new Scene(model);
    this.chronicle = new Chronicle(this.scene);
    this.player = Object.assign(new Player(this.scene, this.chronicle), { playing, chosenSpeed });
    this.player.seek(moment.time);
    this.side.chosen = null;
    this.stage.load(this.scene);
    this.reset();
  }

  /** @param {boolean} dark */
  setDark(dark) {
    this.dark = dark;
    this.reset();
  }

  play() {
    if (this.time >= this.player.end) this.player.seek(0);
    this.player.playing = true;
    this.refresh();
  }

  pause() {
    const { player } = this;
    if (player.glide) player.standAt(player.glide.to, player.glide.isEvent);
    player.playing = false;
    this.refresh();
  }

  toggle() {
    if (this.player.playing) this.pause();
    else this.play();
  }

  /** @param {number} time */
  seek(time) {
    this.player.seek(time);
    this.refresh();
  }

  /** Stops after the event of a row. @param {number} row */
  stopAt(row) {
    this.player.stopAt(this.scene.model.eventOf(row).end);
    this.refresh();
  }

  /** Shows a step of a story. @param {import('./scene.js').Moment} moment @param {boolean} isEvent @param {boolean} glides */
  goTo(moment, isEvent, glides) {
    if (glides && !prefersStill()) this.player.glideTo(moment, isEvent);
    else this.player.standAt(moment, isEvent);
    this.reset();
  }

  /** @param {number} direction 1 or -1. */
  step(direction, toKey = false) {
    this.player.step(direction, toKey);
    this.refresh();
  }

  /** Acts on a key, unless it belongs to the control that has the focus. Returns whether it has. @param {KeyboardEvent} event */
  press({ key, shiftKey, ctrlKey, metaKey, altKey, target }) {
    const within = (/** @type {string} */ selector) => target instanceof Element && target.closest(selector) !== null;
    if (ctrlKey || metaKey || altKey || within('select')) return false;
    const direction = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (this.guide.leads && !direction) return false;
    if (direction && this.guide.leads) this.guide.go(direction);
    else if (direction && !within('input')) this.step(direction, shiftKey);
    else if (key === 'k' || (key === ' ' && !within('button, a'))) this.toggle();
    else return false;
    return true;
  }

  /** Stops for good. */
  close() {
    cancelAnimationFrame(this.frame);
    this.resizing.disconnect();
    this.watching.disconnect();
    this.element.remove();
  }

  /** Draws again what does not follow the playhead. */
  reset() {
    this.element.dataset.theme = this.dark ? 'dark' : 'light';
    this.element.classList.toggle('is-led', this.guide.leads);
    this.colours = coloursOf(this.scene.model, this.dark, this.guide.failing);
    this.stage.colours = this.colours;
    this.legend.replaceChildren(...[...this.colours.kinds].slice(0, MOST_KINDS).map(([kind, colour]) => {
      const dot = html('i');
      dot.style.background = colour;
      return html('span', {}, dot, kind);
    }));
    this.side.reset();
    this.stage.resize();
    this.controls.draw();
    // A canvas is empty after a change of size, and would flicker.
    this.lastTexts = -Infinity;
    this.render(performance.now(), 0);
    this.refresh();
  }

  /** Asks for a frame in which everything is up to date. */
  refresh() {
    this.lastTexts = -Infinity;
    if (this.frame !== 0) return;
    this.lastFrame = performance.now();
    this.frame = requestAnimationFrame((now) => this.tick(now));
  }

  /** @param {number} now Milliseconds. */
  tick(now) {
    // After a long frame the run goes on where it was.
    const passed = Math.max(0, Math.min(now - this.lastFrame, 100));
    this.lastFrame = now;
    if (this.player.playing && this.inSight) this.player.advance(passed * 1e6);
    const moving = this.render(now, passed);
    this.frame = (this.player.playing || moving) && this.inSight ? requestAnimationFrame((next) => this.tick(next)) : 0;
  }

  /** Returns whether nodes are still on their way to new places. @param {number} now @param {number} passed */
  render(now, passed) {
    const { player, stage } = this;
    if (!player.playing || now - this.lastTexts >= TEXT_PAUSE) {
      this.lastTexts = now;
      stage.layout.update(player.moment, this.colours);
      this.side.update(player.moment);
      this.controls.update();
      this.tell();
      this.options.onChange?.();
    }
    const moving = stage.layout.move(prefersStill() ? 1 : 1 - Math.exp(-passed / 110));
    const flows = player.playing || (!player.stepped && this.scene.model.head.summary.graph);
    stage.draw(player.moment, flows ? player.speed : 0);
    return moving;
  }

  /** Says what the step did, or else what the last key event did, and which faults are in force. */
  tell() {
    const { chronicle, scene, player: { moment, stepped, playing } } = this;
    const row = stepped ? moment.row : chronicle.keys[chronicle.keyAt(moment.row)];
    const { text, tone, node } = row === undefined ? { text: T.cluster.says.begins, tone: 'plain', node: -1 } : chronicle.sentence(row);
    set(this.sentence, { 'data-tone': tone, 'aria-live': playing ? 'off' : 'polite' });
    // During play the sentence is about the past, and says when.
    const when = row === undefined || scene.model.run.time[row] === moment.time ? '' : `${inSeconds(scene.model.run.time[row], 1e6)} `;
    if (this.sentence.textContent !== when + text) this.sentence.replaceChildren(html('span', {}, html('time', {}, when), text));
    const pointed = this.stage.layout.targets.findLast(({ name }) => name === this.guide.step?.caption.look);
    for (const target of this.stage.layout.targets) {
      target.element.classList.toggle('is-acting', pointed ? target === pointed : stepped && target.members.includes(node));
    }
    const faults = scene.faults(moment.time).map((fault) => faultWords(fault.text, scene.nodes));
    const chips = faults.length > MOST_FAULTS ? [...faults.slice(0, MOST_FAULTS - 1), T.more(faults.length - MOST_FAULTS + 1)] : faults;
    if (this.faults.textContent !== chips.join('')) this.faults.replaceChildren(...chips.map((chip) => html('span', { title: chip }, chip)));
  }
}

/** Whether the reader has asked for less motion. Then nothing should play by itself. */
export function prefersStill() {
  return matchMedia('(prefers-reduced-motion: reduce)').matches;
}

/** @param {Model} model @param {boolean} dark @param {Model | null} [before] A run whose colours are kept. @returns {import('./stage.js').Colours} */
function coloursOf(model, dark, before) {
  const colours = palette(dark);
  const roles = [...roleColours(model, colours)].map(([name, colour]) => /** @type {[string, string]} */ ([model.head.names[name], colour]));
  // In the order of their first use, which a fault later in the run does not change.
  const runs = [before ?? model, model].map(({ kinds }) => ({ kinds: [...kinds].sort((one, other) => one.name - other.name) }));
  const kinds = [...kindColours(runs, colours)].filter(([kind]) => model.kinds.some(({ word }) => word === kind));
  return { palette: colours, roles: new Map(roles), kinds: new Map(kinds) };
}
