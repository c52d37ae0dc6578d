// A run with everything that is derived from it.
import { keepTemplates } from '../text/gettext.js';
import { decode } from './decode.js';
import { crowdOf, familiesOf, fold } from './families.js';
import { keysOf } from './filter.js';
import { NONE, WHAT } from './kinds.js';
import { lanesOf, operationsOf } from './lanes.js';
import { messagesOf, wasStopped } from './messages.js';
import { Requests } from './spans.js';
import { States } from './states.js';
import { eventBegins, eventEnd } from './steps.js';

/** A run as the page uses it. The first picture needs what the constructor makes; the rest is made when it is asked for. */
export class Model {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    const run = decode(bytes);
    this.run = run;
    this.head = run.head;
    keepTemplates(run.head.summary.templates);
    keepTemplates(run.head.summary.graph?.templates);
    const { lanes, faults } = lanesOf(run);
    this.lanes = lanes;
    this.faults = faults;
    this.operations = operationsOf(run);
    this.states = new States(run);
    this.violations = [...run.rows(WHAT.VIOLATION, WHAT.PANIC)];
    this.kinds = kindsOf(run);
    this.roles = namesOf(run, WHAT.ROLE).map(({ name }) => name);
    this.counters = namesOf(run, WHAT.NOTE).sort((one, other) => one.count - other.count || one.name - other.name);
    this.families = familiesOf(run.head.nodes);
    this.places = placesOf(run, lanes, this.families);
    this.open(new Set());
  }

  /** Gives every family a lane of its own, but for those that are opened. @param {Set<string>} opened Names. */
  open(opened) {
    this.folds = fold(this.head.nodes.length, this.families, opened);
    this.activity = activityOf(this.run, [], this.folds.laneOf);
    this.crowds = new Map();
    this.operationsOnLane = new Map();
  }

  /** What the members of a folded family were over time. @param {number} lane */
  crowd(lane) {
    if (!this.crowds.has(lane)) {
      this.crowds.set(lane, crowdOf(this.folds.folded.get(lane).members.map((node) => this.lanes[node])));
    }
    return this.crowds.get(lane);
  }

  /** The operations of all nodes that share a lane, in the order in which they began. @param {number} lane */
  operationsOn(lane) {
    const family = this.folds.folded.get(lane);
    if (!family) return this.operations.byClient[lane];
    if (!this.operationsOnLane.has(lane)) {
      const all = family.members.flatMap((node) => [...this.operations.byClient[node]]);
      this.operationsOnLane.set(lane, Int32Array.from(all).sort());
    }
    return this.operationsOnLane.get(lane);
  }

  /** How many messages there are, second copies included. */
  get copies() {
    return this.run.rows(WHAT.SEND).length + this.head.again.length;
  }

  /** @returns {import('./messages.js').Messages} */
  get messages() {
    return (this.paired ??= messagesOf(this.run));
  }

  /** What was done for each operation, if messages tell. */
  get requests() {
    return (this.grouped ??= new Requests(this));
  }

  /** Whether messages say what request they are a part of. */
  get tellsRequests() {
    const { run } = this;
    const kind = run.head.names.indexOf('request');
    const first = kind < 0 ? undefined : run.rows(WHAT.SEND).find((row) => run.name[row] === kind);
    return first !== undefined && run.text[first] !== NONE && run.texts.get(run.text[first]).includes('context: ');
  }

  /** When the trace ends. */
  get horizon() {
    return this.head.cut ?? this.head.end;
  }

  /** For each row the one at which its event begins. */
  get begins() {
    this.beginnings ??= eventBegins(this.run);
    return this.beginnings;
  }

  /** Words to suggest for the filter by key. */
  get keys() {
    this.keyList ??= keysOf(this.run);
    return this.keyList;
  }

  /** The first and the last row of the event of a row. */
  eventOf(row) {
    return { begin: this.begins[row], end: eventEnd(this.begins, row) };
  }

  /** The row with a record's number. @param {number} id */
  rowOf(id) {
    let low = 0;
    let high = this.run.count - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.run.id[middle] < id) low = middle + 1;
      else high = middle;
    }
    return this.run.id[low] === id ? low : NONE;
  }

  /** Whether a node crashed after a moment and up to a row. */
  crashedSince(node, since, row) {
    return this.lanes[node].down.some((down) => down.from > since && down.from <= this.run.time[row]);
  }
}

/** Kinds of messages, the most frequent first. */
function kindsOf(run) {
  const kinds = namesOf(run, WHAT.SEND).map(({ name, count }) => ({ name, word: run.head.names[name], count }));
  return kinds.sort((one, other) => other.count - one.count || one.name - other.name);
}

/** The names that records of a kind have, and how often. */
function namesOf(run, what) {
  const counts = new Int32Array(run.head.names.length);
  const rows = run.rows(what);
  for (let i = 0; i < rows.length; i++) counts[run.name[rows[i]]]++;
  return Array.from(counts, (count, name) => ({ name, count })).filter(({ count }) => count > 0);
}

/**
 * For each lane the times of its messages, sent, handled or dropped: what its nodes do, where single messages do not fit. Those that were in
 * vain, because they never reached a handler, stand in a list of their own as well.
 * @param {import('./decode.js').Run} run
 * @param {(Uint8Array | null | undefined)[]} [masks] Only rows that all of them have.
 * @param {ArrayLike<number>} [laneOf] The lane of each node.
 * @returns {{all: Float64Array[], vain: Float64Array[]}}
 */
export function activityOf(run, masks = [], laneOf = run.head.nodes.map((_, at) => at)) {
  const { head, count, what, node, time, n } = run;
  const wanted = masks.filter((mask) => mask);
  const all = head.nodes.map(() => []);
  const vain = head.nodes.map(() => []);
  for (let row = 0; row < count; row++) {
    const kind = what[row];
    if (kind !== WHAT.SEND && kind !== WHAT.DELIVER && kind !== WHAT.DROP) continue;
    if (wanted.length > 0 && !wanted.every((mask) => mask[row])) continue;
    const lane = laneOf[node[row]];
    all[lane].push(time[row]);
    if (kind === WHAT.DROP || (kind === WHAT.SEND && n[row] > 0 && wasStopped(n[row]))) vain[lane].push(time[row]);
  }
  return { all, vain };
}

/**
 * The nodes with the names of their groups: regions, or else what servers are from the beginning, where several are the same and
 * others are not. A family stays together.
 * @param {import('./decode.js').Run} run
 * @param {import('./lanes.js').Lane[]} lanes
 * @param {import('./families.js').Family[]} [families]
 * @returns {{name: string, client: boolean, group: string | null}[]}
 */
export function placesOf(run, lanes, families = []) {
  const { nodes, names } = run.head;
  const servers = nodes.filter((node) => !node.client);
  const regions = servers.some((node) => node.region);
  const head = new Map(families.flatMap(({ members }) => members.map((node) => [node, members[0]])));
  const first = (node) => names[lanes[head.get(node) ?? node].roles[0]?.role] ?? null;
  const roles = new Set(nodes.map((node, number) => (node.client ? null : first(number))).filter((role) => role !== null));
  const useful = roles.size > 1 && roles.size < servers.length;
  return nodes.map((node, number) => ({ ...node, group: regions ? node.region : useful && !node.client ? first(number) : null }));
}
