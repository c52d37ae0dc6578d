// What a run looks like at one moment: nodes, cut links and messages. Times are nanoseconds. Nothing here draws.
import { Narration } from './narration.js';
import { NONE, OUTCOME, SLOT } from '../run/kinds.js';
import { isLost, lowerBound } from '../run/messages.js';
import { named } from '../run/words.js';

/** @typedef {import('../run/model.js').Model} Model */
/** @typedef {import('../run/lanes.js').Fault} Fault */
/** All records up to `row` have happened. @typedef {{time: number, row: number}} Moment */
/** @typedef {{role: string, down: boolean, paused: boolean, impaired: string[], trouble: string}} Status */

/**
 * @typedef {object} Flight A message on its way.
 * @property {number} from
 * @property {number} to
 * @property {string} kind
 * @property {number} progress 1 at its receiver. A message that is not handled stays a little longer, as a cross.
 * @property {'handled' | 'lost' | 'refused'} end
 */

/** When the cross of a message has faded, as its `progress`. */
export const FADED = 1.7;

export class Scene {
  /** @param {Model} model */
  constructor(model) {
    this.model = model;
    /** @type {{name: string, client: boolean}[]} */
    this.nodes = model.head.nodes;
    const numbers = this.nodes.map((_, node) => node);
    this.servers = numbers.filter((node) => !this.nodes[node].client);
    this.clients = numbers.filter((node) => this.nodes[node].client);
    /** @type {Map<Fault, Set<number>>} */
    this.stopped = new Map();
    this.longestTimers = longestTimers(model);
    this.narration = new Narration(model);
  }

  /** @param {number} time @returns {Moment} */
  momentAt(time) {
    return { time, row: lowerBound(this.model.run.time, Math.floor(time) + 1) - 1 };
  }

  /** What lasts until the trace ends is still so at its last moment. @param {{from: number, to: number}} span @param {number} time */
  covers({ from, to }, time) {
    return from <= time && (time < to || (to >= this.model.horizon && time <= this.model.horizon));
  }

  /** @param {number} node @param {number} time @returns {Status} */
  status(node, time) {
    const { lanes, head } = this.model;
    const lane = lanes[node];
    const now = (/** @type {{from: number, to: number}} */ span) => this.covers(span, time);
    return {
      role: head.names[lane.roles.find(now)?.role ?? NONE] ?? '',
      down: lane.down.some(now),
      paused: lane.paused.some(now),
      impaired: lane.impaired.filter(now).map(({ name }) => head.names[name]),
      trouble: this.narration.troubleOf(node, time),
    };
  }

  /** What a node says about itself, and what waits for it. Empty where the page has no states. @param {number} node @param {Moment} moment */
  state(node, { time, row }) {
    const { states } = this.model;
    const values = states.knows(time) ? states.at(node, row) : [];
    const lines = values.filter(({ slot }) => slot === SLOT.STATE).map((value) => ({
      name: /** @type {string} */ (named(value.name, this.nodes)),
      text: /** @type {string} */ (named(states.textOf(value), this.nodes)),
      changes: states.changing[value.label] === 1,
    }));
    // Of several timers none is known to be the important one.
    const timers = values.filter(({ slot }) => slot === SLOT.ALARM);
    const timer = timers.length === 1 ? { due: timers[0].value, longest: this.longestTimers[timers[0].label] } : null;
    return { lines, timer, inbox: values.find(({ slot }) => slot === SLOT.INBOX)?.value ?? 0 };
  }

  /** @param {number} time */
  faults(time) {
    return this.model.faults.filter((fault) => this.covers(fault, time));
  }

  /** Whether these faults stop messages from one node to another. @param {Fault[]} faults @param {number} from @param {number} to */
  isCut(faults, from, to) {
    return faults.some((fault) => {
      if (fault.groups.length < 2) return /^(cut|ring) /.test(fault.text) && this.stoppedBy(fault).has(from * this.nodes.length + to);
      const one = fault.groups.findIndex((group) => group.includes(from));
      const other = fault.groups.findIndex((group) => group.includes(to));
      return one !== other && one >= 0 && other >= 0;
    });
  }

  /** A trace does not list the links of a one-way cut or a ring, but it has the messages that they stopped. @param {Fault} fault */
  stoppedBy(fault) {
    let links = this.stopped.get(fault);
    if (links) return links;
    links = new Set();
    const { sent, from, to, outcome, count } = this.model.messages;
    const partitions = this.model.faults.filter((other) => other.groups.length > 1 && other.from < fault.to && other.to > fault.from);
    for (let i = lowerBound(sent, fault.from); i < count && sent[i] < fault.to; i++) {
      if (outcome[i] !== OUTCOME.CUT) continue;
      const inForce = partitions.filter((other) => this.covers(other, sent[i]));
      if (!this.isCut(inForce, from[i], to[i])) links.add(from[i] * this.nodes.length + to[i]);
    }
    this.stopped.set(fault, links);
    return links;
  }

  /** The groups of servers between which no message passes, not even through others. @param {Fault[]} faults */
  islands(faults) {
    const partitions = faults.filter(({ groups }) => groups.length > 1);
    if (partitions.length === 0) return [this.servers];
    const left = new Set(this.servers);
    const islands = [];
    for (const first of left) {
      const island = [first];
      left.delete(first);
      for (const node of island) {
        const reached = [...left].filter((other) => !this.isCut(partitions, node, other));
        reached.forEach((other) => left.delete(other));
        island.push(...reached);
      }
      islands.push(island.sort((one, other) => one - other));
    }
    return islands;
  }

  /**
   * The messages to draw.
   * @param {Moment} moment
   * @param {number} least A quicker message is drawn as if it took so long, since it would fall between two frames.
   * @param {number} most Of more messages only a sample is drawn.
   * @returns {Flight[]}
   */
  flights({ time, row }, least, most) {
    const { messages, run, head } = this.model;
    const first = lowerBound(messages.sent, time - FADED * Math.max(messages.usual, least));
    const last = lowerBound(messages.send, row + 1);
    /** @type {number[]} */
    const found = [];
    const progress = (/** @type {number} */ i) => (time - messages.sent[i]) / Math.max(messages.arrives[i] - messages.sent[i], least, 1);
    const fails = (/** @type {number} */ i) => messages.outcome[i] !== OUTCOME.DELIVERED && messages.outcome[i] !== OUTCOME.OPEN;
    const look = (/** @type {number} */ i) => progress(i) <= (fails(i) ? FADED : 1) && found.push(i);
    for (const i of messages.slow) if (i < first) look(i);
    for (let i = first; i < last; i++) look(i);
    // A hash of its number decides, so that a message does not flicker on its way.
    const share = 2 ** 32 / 2 ** Math.ceil(Math.log2(Math.max(1, found.length / most)));
    return found.filter((i) => Math.imul(i, 0x9e3779b1) >>> 0 < share).map((i) => ({
      from: messages.from[i],
      to: messages.to[i],
      kind: head.names[run.name[messages.send[i]]],
      progress: progress(i),
      end: isLost(messages.outcome[i]) ? 'lost' : fails(i) ? 'refused' : 'handled',
    }));
  }
}

/** The first lines of a state that change and are short, as one. @param {{name: string, text: string, changes: boolean}[]} lines @param {number} letters */
export function oneLine(lines, letters) {
  const parts = lines.filter(({ changes, text }) => changes && text !== 'none').map(({ name, text }) => `${name} ${text}`);
  const short = parts.filter((part) => part.length <= letters);
  // Numbers say most in little room.
  const [first = '', second] = [...short.filter((part) => / \d+$/.test(part)), ...short.filter((part) => !/ \d+$/.test(part))];
  return second && first.length + second.length + 3 <= letters ? `${first} · ${second}` : first;
}

/** For each label of a timer, the longest time for which it was ever set. @param {Model} model */
function longestTimers({ run }) {
  const { row, begin, label, value } = run.moments;
  const longest = new Float64Array(run.head.labels.length);
  for (let moment = 0; moment < row.length; moment++) {
    for (let i = begin[moment]; i < begin[moment + 1]; i++) {
      longest[label[i]] = Math.max(longest[label[i]], value[i] - run.time[row[moment]]);
    }
  }
  return longest;
}
