// The playhead. A speed is simulated time for each unit of real time.
import { NONE } from '../run/kinds.js';

/** At the slowest automatic speed, a usual message is seen for so many nanoseconds. */
const FLIGHT = 4.5e8;
/** Between key events, the automatic speed would reach the nearest in so many nanoseconds. */
const APPROACH = 7e8;
/** The way to the next step of a story takes at most so many real nanoseconds. */
const GLIDE = 2.4e9;

export class Player {
  /** @param {import('./scene.js').Scene} scene @param {import('./chronicle.js').Chronicle} chronicle */
  constructor(scene, chronicle) {
    const { head, messages, horizon } = scene.model;
    this.scene = scene;
    this.chronicle = chronicle;
    /** @type {number} */
    this.end = Math.max(1, horizon);
    this.moment = scene.momentAt(0);
    this.playing = false;
    /** Whether the playhead stands on an event, and not only at a time. */
    this.stepped = false;
    /** The way to a moment at which play stops. @type {{to: import('./scene.js').Moment, isEvent: boolean, length: number, lasts: number, left: number} | null} */
    this.glide = null;
    /** 0 for the automatic speed. */
    this.chosenSpeed = 0;
    this.slow = medianFlight(messages) / FLIGHT || this.end / 6e10;
    // Queues and a pattern's own picture change over the whole run, not in single messages.
    this.steady = head.summary.graph || head.summary.drawing?.panels.length > 0 || scene.narration.tables.length > 0 ? this.end / 4e10 : 0;
  }

  /** The automatic speed is slow around key events, and hurries from one to the next. */
  get speed() {
    if (this.glide) return Math.max(this.slow, (3 * this.glide.length * this.glide.left ** 2) / this.glide.lasts);
    if (this.chosenSpeed || this.steady) return this.chosenSpeed || this.steady;
    const { time, row } = this.moment;
    const last = this.chronicle.keyAt(row);
    const next = this.chronicle.times[last + 1];
    if (next === undefined) return this.slow;
    const distance = Math.min(next - time, time - (this.chronicle.times[last] ?? -Infinity));
    return Math.max(this.slow, distance / APPROACH);
  }

  /** @param {number} time */
  seek(time) {
    this.glide = null;
    this.moment = this.scene.momentAt(Math.max(0, Math.min(time, this.end)));
    this.stepped = false;
  }

  /** Stops after the event that ends with a row. @param {number} row */
  stopAt(row) {
    this.playing = false;
    if (row !== NONE) this.standAt({ time: this.scene.model.run.time[row], row }, true);
  }

  /** @param {import('./scene.js').Moment} moment @param {boolean} isEvent */
  standAt(moment, isEvent) {
    Object.assign(this, { moment, stepped: isEvent, playing: false, glide: null });
  }

  /** Plays up to a later moment: fast at first, and so slowly at the end that its messages are seen. @param {import('./scene.js').Moment} to @param {boolean} isEvent */
  glideTo(to, isEvent) {
    const length = to.time - this.moment.time;
    if (length <= 0) return this.standAt(to, isEvent);
    this.glide = { to, isEvent, length, lasts: Math.min(GLIDE, (2 * length) / this.slow), left: 1 };
    this.playing = true;
    this.stepped = false;
    return undefined;
  }

  /** @param {number} direction @param {boolean} toKey Whether to pass over all but key events. */
  step(direction, toKey) {
    // Between two events, a step back goes to the earlier one.
    const between = direction < 0 && !this.stepped && this.moment.row + 1 < this.scene.model.run.count;
    const row = this.moment.row + Number(between);
    this.stopAt(toKey ? this.chronicle.nextKey(row, direction) : this.chronicle.nextStep(row, direction));
  }

  /** Lets real time pass. Play stops at a violation. @param {number} nanos */
  advance(nanos) {
    const { glide } = this;
    if (glide) {
      glide.left -= nanos / glide.lasts;
      if (glide.left > 0) this.moment = this.scene.momentAt(glide.to.time - Math.max(1, glide.length * glide.left ** 3));
      else this.standAt(glide.to, glide.isEvent);
      return;
    }
    const before = this.moment.row;
    this.seek(this.moment.time + nanos * this.speed);
    const { model } = this.scene;
    const violation = model.violations.find((row) => row > before && row <= this.moment.row);
    if (violation !== undefined) this.stopAt(model.eventOf(violation).end);
    if (this.moment.time >= this.end) this.playing = false;
  }
}

/** @param {import('../run/messages.js').Messages} messages */
function medianFlight({ count, sent, arrives }) {
  const sample = [];
  for (let i = 0; i < count; i += Math.ceil(count / 500)) if (arrives[i] > sent[i]) sample.push(arrives[i] - sent[i]);
  return sample.sort((one, other) => one - other)[sample.length >> 1] ?? 0;
}
