// A run as steps, with one sentence for each.
import { wipes } from './narration.js';
import { NONE, WHAT } from '../run/kinds.js';
import { lowerBound, wasStopped } from '../run/messages.js';
import { faultWords, nameOf, nodeName, seenAt, textOf, words } from '../run/words.js';
import { translated } from '../text/gettext.js';
import { T } from '../text/strings.js';

/** @typedef {import('./scene.js').Model} Model */
/** @typedef {'plain' | 'fault' | 'broken'} Tone */
/** @typedef {{text: string, tone: Tone, node: number}} Sentence */

/** An event with none of these records changes nothing that the picture shows. */
const VISIBLE = new Set([WHAT.SEND, WHAT.DELIVER, WHAT.DROP, WHAT.ROLE, WHAT.START, WHAT.INVOKE, WHAT.RETURN].map(Number));
/** The letters of a message that a sentence quotes. */
const QUOTED = 60;

export class Chronicle {
  /** @param {import('./scene.js').Scene} scene */
  constructor({ model, narration }) {
    this.model = model;
    this.narration = narration;
    const { run, lanes, head } = model;
    const roles = lanes.flatMap((lane) => (head.nodes[lane.node].client ? [] : lane.changes.map(({ row }) => row)));
    // A pattern that tells its own events knows which changes of role matter.
    const own = narration.told.size > 0 ? narration.keys() : roles;
    const restarts = [...run.rows(WHAT.START)].filter((row) => run.n[row] > 0);
    // The restart tells of the end of a crash.
    const ends = [...run.rows(WHAT.FAULT_END)].filter((row) => !this.faultAt(row)?.text.startsWith('crash '));
    const rows = [...run.rows(WHAT.FAULT_BEGIN, WHAT.SETTLE, WHAT.CRASH), ...ends, ...restarts, ...own, ...model.violations];
    /** The last row of each key event: a fault, a violation, and what the pattern tells or else a change of role. */
    this.keys = Int32Array.from(new Set(rows.map((row) => model.eventOf(row).end))).sort();
    this.times = Float64Array.from(this.keys, (row) => run.time[row]);
  }

  /** The place among the keys of the last one up to a row; -1 before the first. @param {number} row */
  keyAt(row) {
    return lowerBound(this.keys, row + 1) - 1;
  }

  /** The last row of the next key event, or of the one before; `NONE` if there is none. @param {number} row @param {number} direction */
  nextKey(row, direction) {
    return this.keys[direction > 0 ? this.keyAt(row) + 1 : this.keyAt(row - 1)] ?? NONE;
  }

  /** The same for any event that can be seen. @param {number} row @param {number} direction */
  nextStep(row, direction) {
    const { run, begins } = this.model;
    let at = direction > 0 ? row + 1 : (begins[row] ?? 0) - 1;
    while (at >= 0 && at < run.count) {
      const { begin, end } = this.model.eventOf(at);
      if (this.keys[this.keyAt(end)] === end || this.narration.told.has(end) || run.what.subarray(begin, end + 1).some((what) => VISIBLE.has(what))) return end;
      at = direction > 0 ? end + 1 : begin - 1;
    }
    return NONE;
  }

  /** The fault that begins or ends at a row. @param {number} row */
  faultAt(row) {
    return this.model.faults.findLast((fault) => fault.row <= row && fault.fault === this.model.run.n[row]);
  }

  /** What the event of a row did. @param {number} row @returns {Sentence} */
  sentence(row) {
    const { begin, end } = this.model.eventOf(row);
    const general = this.inGeneralWords(row);
    const { texts, isHarm } = this.narration.about(end);
    const { run } = this.model;
    // A fault comes before its consequences, and a violation after its cause.
    const isOfTheWorld = general.tone === 'fault' || run.node[begin] === NONE || (run.what[begin] === WHAT.START && run.n[begin] > 0);
    // "n1 crashes." adds nothing to "n1 crashes before it has voted."
    const isRepeated = texts.some((text) => text.startsWith(general.text.slice(0, -1)));
    const before = general.tone !== 'broken' && !isRepeated && (isOfTheWorld || texts.length === 0) ? [general.text] : [];
    const isWiped = run.what[begin] === WHAT.FAULT_BEGIN && wipes(this.faultAt(begin)?.text ?? '');
    const all = [...before, ...(isWiped && before.length > 0 ? [T.cluster.says.wiped] : []), ...texts, ...(general.tone === 'broken' ? [general.text] : [])];
    return { ...general, text: all.join(' '), tone: isHarm ? 'broken' : general.tone };
  }

  /** The same in words that suit any pattern. @param {number} row @returns {Sentence} */
  inGeneralWords(row) {
    const { run } = this.model;
    const S = T.cluster.says;
    const { begin, end } = this.model.eventOf(row);
    const rows = Array.from({ length: end - begin + 1 }, (_, place) => begin + place);
    const all = (/** @type {number} */ what) => rows.filter((at) => run.what[at] === what);
    const node = run.node[begin];
    const [violation] = all(WHAT.VIOLATION);
    if (violation !== undefined) {
      // A monitor words its finding for experts, and the verdict has that. Here the pattern's own account of the harm is enough.
      const isTold = this.narration.harms.some((harm) => harm <= end);
      return { text: isTold ? S.isViolated(nameOf(run, violation)) : S.breaks(nameOf(run, violation), seenAt(run, violation)), tone: 'broken', node };
    }
    const [panic] = all(WHAT.PANIC);
    if (panic !== undefined) return { text: S.other(nodeName(run, run.node[panic]), words(run, panic)), tone: 'broken', node };
    const crashed = all(WHAT.CRASH).map((at) => nodeName(run, run.node[at]));
    if (crashed.length > 0) return { text: S.crash(crashed), tone: 'fault', node: NONE };
    if (node === NONE) return { text: this.ofTheWorld(begin), tone: run.what[begin] === WHAT.FAULT_BEGIN ? 'fault' : 'plain', node };
    // What a node has just received need not be the reason for its new role: a leader is elected by a majority, not by the last vote.
    const role = all(WHAT.ROLE).at(-1);
    if (role !== undefined && run.what[begin] !== WHAT.START) return { text: S.becomes(nodeName(run, node), translated(nameOf(run, role))), tone: 'plain', node };
    // A node that starts sends what it always does, and the names of these messages explain nothing.
    if (run.what[begin] === WHAT.START) return { text: S.sentence(this.opening(begin), []), tone: 'plain', node };
    const effects = [
      ...all(WHAT.RETURN).slice(0, 1).map((at) => S.results[run.m[at]](quoted(textOf(run, at)))),
      ...this.sendings(all(WHAT.SEND)),
    ];
    return { text: S.sentence(this.opening(begin), effects), tone: 'plain', node };
  }

  /** @param {number} row @returns {string} */
  ofTheWorld(row) {
    const { run, head } = this.model;
    const S = T.cluster.says;
    const fault = this.faultAt(row);
    const begins = run.what[row] === WHAT.FAULT_BEGIN;
    if (!fault || !(begins || run.what[row] === WHAT.FAULT_END)) return S.world(words(run, row));
    const pausing = fault.text.startsWith('pause ') ? this.model.lanes.filter(({ paused }) => paused.some((span) => (begins ? span.from : span.to) === run.time[row])) : [];
    if (pausing.length === 1) return (begins ? S.pauses : S.wakes)(nodeName(run, pausing[0].node));
    const isPartition = (/** @type {{text: string}} */ { text }) => text.startsWith('partition ');
    const staysSplit = !begins && this.model.faults.some((other) => isPartition(other) && other.from < run.time[row] && other.to > run.time[row]);
    if (!isPartition(fault) || staysSplit) return (begins ? S.faultBegins : S.faultEnds)(faultWords(fault.text, head.nodes));
    return begins ? S.splits(fault.groups.map((group) => group.map((node) => nodeName(run, node)))) : S.heals;
  }

  /** What made a node act. @param {number} row @returns {string} */
  opening(row) {
    const { run } = this.model;
    const S = T.cluster.says;
    const name = nodeName(run, run.node[row]);
    switch (run.what[row]) {
      case WHAT.DELIVER: return S.gets(name, quoted(textOf(run, row)) || nameOf(run, row), nodeName(run, run.peer[row]));
      case WHAT.TIMER: return S.timer(name, nameOf(run, row));
      case WHAT.SYNC: return S.synced(name);
      case WHAT.INVOKE: return S.asked(name, quoted(textOf(run, row)));
      case WHAT.START: return run.n[row] > 0 ? S.restarts(name) : S.starts(name);
      default: return `${name} ${words(run, row)}`;
    }
  }

  /** The messages of an event by kind. @param {number[]} rows @returns {string[]} */
  sendings(rows) {
    const { run } = this.model;
    const kinds = [...new Set(rows.map((row) => run.name[row]))];
    return kinds.slice(0, 2).map((kind) => {
      const sent = rows.filter((row) => run.name[row] === kind);
      const receivers = [...new Set(sent.map((row) => nodeName(run, run.peer[row])))];
      return T.cluster.says.sends(nameOf(run, sent[0]), receivers, sent.filter((row) => wasStopped(run.n[row])).length, sent.length);
    });
  }
}

/** Empty for a text in the syntax of Rust, which only the explorer of messages shows. @param {string} text */
function quoted(text) {
  if (/\w\(|\w \{|::/.test(text)) return '';
  return text.length > QUOTED ? `${text.slice(0, QUOTED - 1)}…` : text;
}
