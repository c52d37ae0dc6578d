// What a scenario's text describes: its settings after all `[[change]]` tables, and the graph of its calls.
import { isTable, read, valueAt } from './toml.js';

/**
 * @import { Path } from './toml.js'
 * @typedef {{ name: string, kind: 'users' | 'service' | 'queue', path: Path }} Part
 * @typedef {{ from: string, to: string, route: string, target: string, path: Path }} Call `route` and `target` may name endpoints of `from` and `to`.
 */

/** The clients. No service can have this name. */
export const USERS = '*';

/** @param {string} target Such as `shop` or `shop/pay`. */
export const serviceIn = (target) => target.split('/')[0];

/** @param {unknown} value */
export const keysOf = (value) => (isTable(value) ? Object.keys(value) : []);

/** The calls of a list, also those in inner lists. @param {unknown} value @param {Path} path @returns {{ call: Record<string, unknown>, target: string, path: Path }[]} */
function callsIn(value, path) {
  if (Array.isArray(value)) return value.flatMap((item, position) => callsIn(item, [...path, position]));
  if (!isTable(value)) return [];
  return (typeof value.to === 'string' ? [value.to] : keysOf(value.one_of)).map((target) => ({ call: value, target, path }));
}

/** The prototype of tables. It has no keys that a name could clash with, and a table in place of a number can still be printed. */
const TABLE = Object.create(null, { [Symbol.toPrimitive]: { value: () => '{…}' } });

export class System {
  /** Where each table and list is written: first where it is defined, then where it is changed. @type {Map<unknown, Path[]>} */
  #places = new Map();

  /** Throws if the text is no TOML. @param {string} text */
  constructor(text) {
    this.text = text;
    this.written = read(text);
    this.settings = /** @type {Record<string, unknown>} */ (this.#copy(this.written, []));
    for (const change of [this.settings.change].flat().filter(isTable)) this.#layOver(this.settings, change);
    /** @param {'service' | 'queue'} kind @returns {Part[]} */
    const all = (kind) => keysOf(this.get('config', `${kind}s`)).map((name) => ({ name, kind, path: ['config', `${kind}s`, name] }));
    /** @type {Map<string, Part>} */
    this.parts = new Map([{ name: USERS, kind: /** @type {const} */ ('users'), path: ['workload'] }, ...all('service'), ...all('queue')].map((part) => [part.name, part]));
    const inner = [...this.parts.values()].flatMap((part) => this.#callsOf(part));
    const named = keysOf(this.get('workload', 'ask'));
    const called = new Set(inner.map(({ to }) => to));
    const roots = [...this.parts.values()].filter(({ name, kind, path }) => kind !== 'users' && !called.has(name) && !this.get(...path, 'load'));
    const asked = named.length > 0 ? named : roots.map(({ name }) => name);
    /** @type {Call[]} */
    this.calls = [...asked.map((target) => ({ from: USERS, route: USERS, to: serviceIn(target), target, path: ['workload', 'ask', target] })), ...inner];
  }

  /** A setting as the simulator sees it. A call is always a table. @param {Path} path */
  get(...path) {
    return valueAt(this.settings, path);
  }

  /** @param {Path} path Of a table or a list. */
  placesOf(path) {
    return this.#places.get(this.get(...path)) ?? [];
  }

  /** The services with a load of their own, such as batch jobs. */
  get jobs() {
    return [...this.parts.values()].filter(({ path }) => this.get(...path, 'load')).map(({ name }) => name);
  }

  /** These parts, and all that their requests come to. An endpoint makes only its own calls. @param {string[]} senders */
  reached(senders) {
    const targets = new Set(senders);
    for (const target of targets) this.calls.filter(({ route }) => route === target).forEach((call) => targets.add(call.target));
    return new Set([...targets].map(serviceIn));
  }

  /** A service and its endpoints: each has calls of its own. @param {string} name */
  routesOf(name) {
    const path = ['config', 'services', name];
    return [{ target: name, path }, ...keysOf(this.get(...path, 'endpoints')).map((endpoint) => ({ target: `${name}/${endpoint}`, path: [...path, 'endpoints', endpoint] }))];
  }

  /** @param {Part} part @returns {Call[]} */
  #callsOf({ name, kind, path }) {
    const consumer = this.get(...path, 'consumer');
    if (kind === 'queue' && typeof consumer === 'string') return [{ from: name, route: name, to: serviceIn(consumer), target: consumer, path }];
    return (kind === 'service' ? this.routesOf(name) : []).flatMap((route) => callsIn(this.get(...route.path, 'calls'), [...route.path, 'calls'])
      .map((call) => ({ from: name, route: route.target, to: serviceIn(call.target), target: call.target, path: call.path })));
  }

  /** @param {unknown} value @param {Path} path @returns {unknown} */
  #copy(value, path) {
    const isCall = typeof path.at(-1) === 'number' && path.findLast((key) => typeof key === 'string') === 'calls';
    let copy;
    if (Array.isArray(value)) copy = value.map((item, position) => this.#copy(item, [...path, position]));
    else if (isTable(value)) copy = Object.setPrototypeOf(Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, this.#copy(inner, [...path, key])])), TABLE);
    else if (isCall) copy = Object.assign(Object.create(TABLE), { to: value });
    else return value;
    this.#places.set(copy, [path]);
    return copy;
  }

  /** The same as `lay_over` in `crates/scenario/src/reading/variants.rs`. @param {Record<string, unknown>} table @param {Record<string, unknown>} changes */
  #layOver(table, changes) {
    this.#places.get(table)?.push(...this.#places.get(changes) ?? []);
    for (const [key, value] of Object.entries(changes)) {
      const old = table[key];
      const calls = Array.isArray(old) && isTable(value) ? callsIn(old, []) : [];
      const namesCall = (/** @type {string} */ name) => isTable(valueAt(value, [name])) && calls.some(({ target }) => target === name);
      if (isTable(old) && isTable(value)) {
        this.#layOver(old, value);
      } else if (keysOf(value).length > 0 && keysOf(value).every(namesCall)) {
        for (const name of keysOf(value)) calls.filter(({ target }) => target === name).forEach(({ call }) => this.#layOver(call, Object(value)[name]));
      } else if (value === '') {
        delete table[key];
      } else {
        table[key] = value;
      }
    }
  }
}
