// From a block to the columns of a history.
import { Reader, Texts } from '../../../explorer/page/run/bytes.js';

export const NONE = -1;

/** How an operation ended. */
export const OUTCOME = Object.freeze({ OK: 0, FAILED: 1, UNKNOWN: 2, OPEN: 3 });

/** @typedef {{key: number, operations: number, reach: 'whole' | 'stuck' | 'unknown', initial: string, violation?: any, steps: Int32Array, states: Int32Array}} Order */

/** @typedef {{event: number, time: number}} Moment The event of a client that came next, and nanoseconds. */

/** What clients saw. An operation's place is its *row*; rows are in the order of invocations. */
export class History {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    const all = new Reader(bytes);
    this.head = JSON.parse(new TextDecoder().decode(all.section().bytes));
    const { version, operations: count } = this.head;
    if (version !== 1) throw new Error(`this page reads version 1 of the format, not ${version}`);
    this.count = count;
    this.texts = new Texts(all.section().bytes, all.section());
    const column = (offset = 0) => new Int32Array(all.section().numbers(count, offset));
    this.process = column();
    this.function = column();
    this.key = column(-1);
    this.argument = column();
    this.answer = column();
    this.outcome = new Uint8Array(column());
    /** Places among all events. An operation that never ended has none for its end. */
    this.invoked = sums(all.section().numbers(count));
    this.completed = column().map((later, row) => (later === 0 ? NONE : this.invoked[row] + later));
    this.line = sums(signed(all.section(), count));
    this.lastLine = signed(all.section(), count).map((later, row) => this.line[row] + later);
    /** Nanoseconds, as in the file; since the first event if a number of JavaScript could not tell them apart. */
    this.time = sums(signed(all.section(), count));
    const first = this.time.reduce((least, time) => Math.min(least, time), 0);
    this.fromFirst = this.head.begin > 1e15;
    const zero = (this.fromFirst ? 0 : this.head.begin) - first;
    this.time.forEach((time, row) => { this.time[row] = time + zero; });
    const at = (moment) => moment && { ...moment, time: moment.time + (this.fromFirst ? 0 : this.head.begin) };
    /** @type {{text: string, from: Moment, to: Moment | null}[]} What a nemesis did meanwhile. */
    this.nemesis = this.head.nemesis.map(({ text, from, to }) => ({ text, from: at(from), to: at(to) }));
    this.endTime = signed(all.section(), count).map((later, row) => this.time[row] + later);
    /** @type {Order[]} */
    this.orders = readOrders(this.head.orders, all.section(), all.section());
  }

  /** Whether an operation is known to have ended. */
  isOver(row) {
    return this.outcome[row] <= OUTCOME.FAILED;
  }

  /** The line of an event; 0 if it came from no file. */
  lineOfEvent(event) {
    this.lines ??= this.perEvent(this.line, this.lastLine);
    return this.lines[event];
  }

  /** What is known of invocations and completions, event by event. @returns {Float64Array} */
  perEvent(ofInvocation, ofCompletion) {
    const found = new Float64Array(this.head.events);
    for (let row = 0; row < this.count; row++) {
      found[this.invoked[row]] = ofInvocation[row];
      if (this.completed[row] !== NONE) found[this.completed[row]] = ofCompletion[row];
    }
    return found;
  }

  /** The row whose invocation stands in a line of the file; `NONE` if there is none. */
  rowOfLine(line) {
    this.byLine ??= new Map(Array.from(this.line, (line, row) => [line, row]));
    return this.byLine.get(line) ?? NONE;
  }
}

/** Numbers from differences. */
function sums(values) {
  for (let i = 1; i < values.length; i++) values[i] += values[i - 1];
  return values;
}

/** Numbers that were written as 2n or -2n-1. */
function signed(reader, count) {
  return reader.numbers(count).map((number) => (number % 2 === 0 ? number / 2 : -(number + 1) / 2));
}

function readOrders(heads, steps, states) {
  return heads.map(({ steps: count, ...head }) => ({
    ...head, key: head.key ?? NONE, steps: new Int32Array(sums(signed(steps, count))), states: new Int32Array(states.numbers(count, -1)),
  }));
}
