// Where events lie from left to right: by their times, or one after the other.
import { NONE } from './history.js';

/**
 * An axis has a place for each event. Recorders write some events a little late, so times may go back from one line to the next; the
 * order of events counts, and an event never lies before the one in front of it.
 */
export class Axis {
  /**
   * @param {import('./history.js').History} history
   * @param {'time' | 'order'} kind
   * @param {number[] | null} [rows] Operations whose events alone count, one after the other, however long the time between them.
   */
  constructor(history, kind, rows = null) {
    this.history = history;
    this.timed = kind === 'time' && !rows;
    /** The events that count; `null` for all. */
    this.events = rows && eventsOf(history, rows);
    this.places = rows ? ranks(history, this.events) : this.timed ? times(history) : Float64Array.from({ length: history.head.events }, (_, place) => place);
    this.start = this.places[0] ?? 0;
    this.end = Math.max(this.start + 1, this.places[this.places.length - 1] ?? 1);
  }

  /** The shortest stretch that is worth showing. */
  get least() {
    return Math.min(this.end - this.start, this.timed ? 20 : 4);
  }

  begin(row) {
    return this.places[this.history.invoked[row]];
  }

  /** Where an operation was answered or given up; the edge if it never was. */
  stop(row) {
    const { completed } = this.history;
    return completed[row] === NONE ? this.end : this.places[completed[row]];
  }

  /** Where something lies that is no event of a client. @param {import('./history.js').Moment} moment */
  moment({ event, time }) {
    const place = this.timed ? time : this.places[event] ?? this.end;
    return Math.min(Math.max(place, this.start), this.end);
  }

  /** A place between two events. @param {number} event May have a fraction. */
  between(event) {
    const before = Math.floor(event);
    const here = this.places[before];
    return here + (event - before) * (this.timed ? (this.places[before + 1] ?? here) - here : 1);
  }

  /** The event that lies at a place, if events lie one after the other. */
  eventAt(place) {
    return this.events ? this.events[place] ?? NONE : place;
  }
}

/** The invocations and completions of some operations, in order. */
function eventsOf({ invoked, completed }, rows) {
  const events = rows.flatMap((row) => [invoked[row], completed[row]]).filter((event) => event !== NONE);
  return events.sort((one, other) => one - other);
}

/** For each event the place of the last one before it that counts. */
function ranks(history, events) {
  let next = 0;
  return Float64Array.from({ length: history.head.events }, (_, event) => {
    if (events[next] === event) next++;
    return Math.max(0, next - 1);
  });
}

function times(history) {
  const places = history.perEvent(history.time, history.endTime);
  // The first event begins the axis, even if the one behind it has an earlier time.
  for (let event = 1; event < places.length; event++) places[event] = Math.max(places[event - 1], places[event]);
  return places;
}

/**
 * At which moment each operation of a legal order can have taken effect: not before its invocation, nor before the one in front of it.
 * Several in the same stretch between two events share it evenly, so none lies on another.
 * @param {import('./history.js').History} history @param {Int32Array} steps
 * @returns {Float64Array} Events, with fractions.
 */
export function effects(history, steps) {
  const found = new Float64Array(steps.length);
  let latest = 0;
  for (let first = 0; first < steps.length;) {
    latest = Math.max(latest, history.invoked[steps[first]]);
    let next = first + 1;
    while (next < steps.length && history.invoked[steps[next]] <= latest) next++;
    for (let step = first; step < next; step++) found[step] = latest + (step - first + 1) / (next - first + 1);
    first = next;
  }
  return found;
}
