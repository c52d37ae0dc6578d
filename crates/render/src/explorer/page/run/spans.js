// Requests as trees of attempts, read from the texts of messages. `report/export/spans` in the source explains their fields.
import { NONE, PASSAGE, WHAT } from './kinds.js';

/**
 * @typedef {object} Attempt One request from a caller to an instance.
 * @property {number} row The row of its sending.
 * @property {number} answer The row in which the instance answers; `NONE` if it never did.
 * @property {string} name What is asked.
 * @property {number} node The instance.
 * @property {string} call The number of the call, which all of its attempts have.
 * @property {string} mark `retry`, `hedge` or nothing.
 * @property {boolean} apart Whether its trace context gets lost there.
 * @property {number} from When it was sent.
 * @property {number} to When its caller had the answer, or gave up.
 * @property {string} status `Ok`, or why it failed; `Overtaken` if its answer was not needed any more; empty if it is not over.
 * @property {number} came When it reached the instance; infinite if it never did.
 * @property {number} taken When a worker took it.
 * @property {number} done When the worker had done the work.
 * @property {number} left When the instance answered.
 * @property {number} depth
 * @property {Attempt[]} parts What the instance asked others for.
 * @property {[number, number][]} critical The times at which nothing but this attempt kept the request from ending.
 */

/** What stands behind a field's name. */
function field(text, name) {
  const at = text.indexOf(`${name}: `);
  return at < 0 ? '' : text.slice(at + name.length + 2).split(/[,}]/, 1)[0].trim();
}

const UNITS = { s: 1e9, ms: 1e6, us: 1e3, ns: 1 };

/** A length of time as messages write it, in nanoseconds. @param {string} text */
export function nanos(text) {
  const [, number, unit] = text.match(/^([\d.]+)(s|ms|us|ns)$/) ?? [];
  return unit ? Number(number) * UNITS[unit] : NaN;
}

/** The requests of a run by their operations. It is made when the first one is looked at. */
export class Requests {
  /** @param {import('./model.js').Model} model */
  constructor(model) {
    this.model = model;
    const { run } = model;
    const kind = (word) => run.head.names.indexOf(word);
    const [request, reply] = [kind('request'), kind('reply')];
    /** Rows of requests by operation, and of answers by who gets them and the number of the attempt. */
    this.rows = new Map();
    this.answers = new Map();
    if (request < 0 || reply < 0) return;
    for (const row of run.rows(WHAT.SEND)) {
      if (run.name[row] === request) {
        const text = this.textOf(row);
        if (!text.includes('context: ')) continue;
        const operation = Number(field(text, 'visit'));
        if (!this.rows.has(operation)) this.rows.set(operation, []);
        this.rows.get(operation).push(row);
      } else if (run.name[row] === reply) {
        const key = `${run.peer[row]}:${field(this.textOf(row), 'attempt')}`;
        if (!this.answers.has(key)) this.answers.set(key, row);
      }
    }
  }

  textOf(row) {
    const { run } = this.model;
    return run.text[row] === NONE ? '' : run.texts.get(run.text[row]);
  }

  /** The operation that an event is about; `NONE` if it is about none. @param {number} row */
  operationAt(row) {
    const { run } = this.model;
    const what = run.what[row];
    if (what === WHAT.INVOKE || what === WHAT.RETURN) return this.rows.has(run.n[row]) ? run.n[row] : NONE;
    if (what !== WHAT.SEND && what !== WHAT.DELIVER) return NONE;
    const text = this.textOf(row);
    if (text.includes('context: ')) return Number(field(text, 'visit'));
    if (!text.includes('spent: ')) return NONE;
    const to = what === WHAT.SEND ? run.peer[row] : run.node[row];
    const number = field(text, 'attempt');
    for (const [operation, rows] of this.rows) {
      if (rows.some((sent) => run.node[sent] === to && field(this.textOf(sent), 'attempt') === number)) return operation;
    }
    return NONE;
  }

  /**
   * What was done for an operation.
   * @param {number} operation Its number.
   * @returns {{attempts: Attempt[], from: number, to: number, ended: boolean, result: number, begin: number} | null} Attempts in the order of the tree.
   */
  of(operation) {
    const { run, operations, horizon } = this.model;
    const place = operations.begin.findIndex((row) => run.n[row] === operation);
    const rows = this.rows.get(operation);
    if (place < 0 || !rows) return null;
    const [from, to] = [operations.from[place], operations.to[place]];
    const byKey = new Map();
    const roots = [];
    for (const row of rows) {
      const text = this.textOf(row);
      const attempt = this.attempt(row, text);
      const part = text.match(/ for #(\d+:\d+)/)?.[1];
      (byKey.get(part)?.parts ?? roots).push(attempt);
      byKey.set(`${run.node[row]}:${field(text, 'attempt')}`, attempt);
    }
    const attempts = [];
    const list = (some, depth) => overtaken(some).forEach((attempt) => {
      for (const part of attempt.parts) giveUp(part, attempt.left);
      attempt.depth = depth;
      attempts.push(attempt);
      list(attempt.parts, depth + 1);
    });
    list(roots, 0);
    const end = Math.min(to, horizon);
    critical(roots, from, end);
    const last = attempts.reduce((most, attempt) => Math.max(most, attempt.to, Math.min(attempt.left, horizon)), end);
    return { attempts, from, to: Math.max(last, from + 1), end, ended: to !== Infinity, result: operations.result[place], begin: operations.begin[place] };
  }

  /** @returns {Attempt} */
  attempt(row, text) {
    const { run, messages, horizon } = this.model;
    const [name, ...marks] = field(text, 'context').split(' ');
    const message = messages.byRow[row];
    const arrived = message !== NONE && messages.end[message] !== NONE && run.what[messages.end[message]] === WHAT.DELIVER;
    const came = arrived ? messages.arrives[message] : Infinity;
    const from = run.time[row];
    const deadline = from + nanos(field(text, 'left'));
    const answer = this.answers.get(`${run.node[row]}:${field(text, 'attempt')}`) ?? NONE;
    const attempt = {
      row, answer, name, node: run.peer[row], call: marks[marks.indexOf('call') + 1], from, came, depth: 0, parts: [], critical: [],
      mark: marks.includes('retry') ? 'retry' : marks.includes('hedge') ? 'hedge' : '',
      apart: marks.includes('unread') || marks.includes('untraced'),
      lost: !arrived && run.n[row] !== PASSAGE.ARRIVES && run.n[row] !== PASSAGE.DUPLICATED,
      to: Math.min(deadline, horizon), status: deadline <= horizon ? 'TimedOut' : '', taken: came, done: came, left: Infinity,
    };
    if (answer === NONE) return attempt;
    const reply = this.textOf(answer);
    const [queued, worked] = [...field(reply, 'spent').matchAll(/[\d.]+(?:s|ms|us|ns)/g)].map(([length]) => nanos(length));
    attempt.left = run.time[answer];
    attempt.taken = Math.min(came + (queued || 0), attempt.left);
    attempt.done = Math.min(attempt.taken + (worked || 0), attempt.left);
    const back = messages.byRow[answer];
    if (back !== NONE && messages.handled[back] <= deadline) {
      attempt.to = messages.handled[back];
      attempt.status = field(reply, 'status');
    }
    return attempt;
  }
}

/** From a moment on the answer is not needed. @param {Attempt} attempt @param {number} time */
function giveUp(attempt, time) {
  if (attempt.to <= time) return;
  attempt.to = Math.max(time, attempt.from);
  attempt.status = 'Overtaken';
}

/** The first good answer ends a call, and with it the other attempts. @param {Attempt[]} attempts */
function overtaken(attempts) {
  const first = new Map();
  for (const { call, status, to } of attempts) if (status === 'Ok') first.set(call, Math.min(to, first.get(call) ?? Infinity));
  for (const attempt of attempts) giveUp(attempt, first.get(attempt.call) ?? Infinity);
  return attempts;
}

/**
 * Marks the critical path: going back from the end, always the part that ended last. What no part covers is the attempt's own.
 * @param {Attempt[]} parts @param {number} from @param {number} end
 * @returns {[number, number][]} The times that no part covers.
 */
function critical(parts, from, end) {
  const own = [];
  const byEnd = [...parts].sort((one, other) => other.to - one.to);
  let at = end;
  for (const part of byEnd) {
    if (part.to > at || part.from < from || part.to <= part.from || part.status === 'Overtaken') continue;
    if (part.to < at) own.push([part.to, at]);
    part.critical = critical(part.parts, part.from, part.to);
    at = part.from;
  }
  if (at > from) own.push([from, at]);
  return own;
}
