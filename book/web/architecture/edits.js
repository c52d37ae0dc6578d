// What the drawing and the forms do, as changes of the text. Each takes a system and returns its new text.
import { System, USERS, keysOf, serviceIn } from './system.js';
import { entriesOf, isTable, read, remove, rewrite, valueAt, write } from './toml.js';

/** @import { Path } from './toml.js' */

/** The tables in which any string may name a service or one of its instances. */
const SELECTORS = ['fault', 'nemesis', 'network', 'regions', 'operation'];

/** The keys of faults whose list strikes each node alone. In other lists, such as the sides of a partition, each place has its meaning. */
const TARGET_LISTS = ['crash', 'pause', 'who'];

/** Stands between the two services of a call in `unconfirmed`. */
const ARROW = ' -> ';

/** A path without the `[[change]]` or variant that it is in. @param {Path} path */
const inScenario = (path) => (['change', 'variants'].includes(String(path[0])) ? path.slice(2) : path);

/** Sets a setting where it takes effect, or removes it. @param {System} system @param {Path} path @param {unknown} value `undefined` removes. @returns {string} */
export function put(system, path, value) {
  const table = path.slice(0, -1);
  const key = path[path.length - 1];
  const places = system.placesOf(table);
  if (places.length === 0) return value === undefined ? system.text : put(system, table, { [key]: value });
  const existing = places.map((place) => [...place, key]).filter((place) => valueAt(system.written, place) !== undefined);
  if (value === undefined) {
    const text = existing.reduce(remove, system.text);
    // A table that is written as one dotted key would vanish with it.
    return valueAt(read(text), places[0]) === undefined ? write(text, places[0], {}) : text;
  }
  const target = existing.pop() ?? [...places[0], key];
  const name = valueAt(system.written, target.slice(0, -1));
  if (typeof name === 'string') return write(system.text, target.slice(0, -1), { to: name, [key]: value });
  // An earlier table would be merged with the new one.
  return write(isTable(value) ? existing.reduce(remove, system.text) : system.text, target, value);
}

/** A name such as `service2` that no part has. @param {System} system */
export function freeName(system) {
  let number = system.parts.size;
  while (system.parts.has(`service${number}`)) number++;
  return `service${number}`;
}

/** @param {System} system @param {string} name */
export function addService(system, name) {
  return put(system, ['config', 'services', name], { time: '5ms' });
}

/** Without `ask`, the users ask whatever nothing else calls. This writes that down, so that it can be changed. @param {System} system */
export function withEntries(system) {
  const entries = system.calls.filter(({ from }) => from === USERS).map(({ target }) => [target, 1]);
  return keysOf(system.get('workload', 'ask')).length > 0 ? system : new System(put(system, ['workload', 'ask'], Object.fromEntries(entries)));
}

/**
 * Where a new call of a service goes, each with its weight: where its requests go now, or else to its endpoints. Its bare name would skip those.
 * @param {System} system @param {string} name @returns {[string, number][]}
 */
function targetsOf(system, name) {
  const [own, ...endpoints] = system.routesOf(name).map(({ target }) => target);
  const used = [own, ...endpoints].filter((route) => system.calls.some(({ target }) => target === route));
  const usual = endpoints.length === 0 || system.get('config', 'services', name, 'calls') ? [own, ...endpoints] : endpoints;
  const chosen = used.some((route) => route !== own) ? used : usual;
  return chosen.map((target) => [target, Number(system.get('workload', 'ask', target)) || 1]);
}

/** @param {System} system @param {string} from @param {string} to */
export function connect(system, from, to) {
  if (system.calls.some((call) => call.from === from && call.to === to)) return system.text;
  const targets = targetsOf(system, to);
  if (from === USERS) return targets.reduce((now, [target]) => new System(put(now, ['workload', 'ask', target], 1)), withEntries(system)).text;
  if (system.parts.get(from)?.kind === 'queue') return put(system, ['config', 'queues', from, 'consumer'], targets[0][0]);
  const call = targets.length > 1 ? { one_of: Object.fromEntries(targets) } : targets[0][0];
  // An endpoint does not make the calls of its service, so each that gets requests needs the call.
  const routes = system.routesOf(from);
  const used = routes.filter((route) => system.calls.some(({ target }) => target === route.target));
  return (used.length > 0 ? used : routes.slice(0, 1)).reduce((now, route) => {
    const path = [...route.path, 'calls'];
    const list = now.get(...path);
    if (!Array.isArray(list)) return new System(put(now, path, [call]));
    const place = [...now.placesOf(path)[0], list.length];
    const areSections = entriesOf(now.text).some((it) => it.kind === 'header' && String(it.path.slice(0, -1)) === String(place.slice(0, -1)));
    return new System(write(now.text, place, areSections && typeof call === 'string' ? { to: call } : call));
  }, system).text;
}

/** Whether the last key of a path is the name of a service or queue. @param {Path} path */
function isNameKey(path) {
  const [top, table, , ...rest] = inScenario(path);
  if (top === 'workload') return table === 'ask' && inScenario(path).length === 3;
  if (table === 'tracing') return top === 'config' && inScenario(path)[2] === 'services' && rest.length === 1;
  if (top !== 'config' || !['services', 'queues'].includes(String(table)) || typeof path.at(-1) !== 'string') return false;
  return inScenario(path).length === 3 || (rest.length > 1 && ['calls', 'one_of'].includes(String(rest.at(-2))));
}

/**
 * If the string at a path names this service, an endpoint or an instance of it: what cannot stay without the service.
 * @param {Pick<System, 'parts' | 'written'>} system @param {string} name @param {Path} path @param {string} value @returns {Path | undefined}
 */
function dependant(system, name, path, value) {
  const own = inScenario(path);
  const keys = own.filter((key) => typeof key === 'string');
  if (SELECTORS.includes(keys[0])) {
    const isInstance = !system.parts.has(value) && value.replace(/(?:-proxy|-worker)?-\d+$/, '') === name;
    const entry = path.findIndex((key, depth) => depth >= path.length - own.length && typeof key === 'number');
    if (serviceIn(value) !== name && !isInstance) return undefined;
    const list = valueAt(system.written, path.slice(0, -1));
    const namesOthers = Array.isArray(list) && list.length > 1 && TARGET_LISTS.includes(String(path.at(-2)));
    return namesOthers ? path : path.slice(0, entry + 1 || undefined);
  }
  if (keys[1] === 'unconfirmed') return value.split(ARROW).includes(name) ? path : undefined;
  if (keys[0] !== 'config' || keys.length < 4 || serviceIn(value) !== name) return undefined;
  if (keys.at(-1) === 'to') return path.slice(0, -1);
  return ['calls', 'consumer'].includes(keys[keys.length - 1]) ? path : undefined;
}

/** Renames a service or queue, also in calls, faults, changes and variants. @param {System} system @param {string} name @param {string} newName */
export function rename(system, name, newName) {
  const renamed = (/** @type {string} */ value) => newName + value.slice(name.length);
  const renamedCall = (/** @type {string} */ value) => value.split(ARROW).map((end) => (end === name ? newName : end)).join(ARROW);
  return rewrite(system.text,
    (path) => (isNameKey(path) && serviceIn(String(path.at(-1))) === name ? renamed(String(path.at(-1))) : undefined),
    (path, value) => dependant(system, name, path, value) && (value.includes(ARROW) ? renamedCall : renamed)(value));
}

/** Removes what names a service, one after the other. @param {System} system @param {string} name @param {(path: Path, value: unknown) => boolean} isMeant */
function withoutMentions(system, name, isMeant) {
  for (let { text } = system; ;) {
    const document = read(text);
    const mentions = entriesOf(text).flatMap(({ path, keys }) => {
      const value = valueAt(document, path);
      const named = keys.map(({ depth }) => path.slice(0, depth + 1)).filter((key) => isNameKey(key) && serviceIn(String(key.at(-1))) === name);
      return [...named, typeof value === 'string' ? dependant({ parts: system.parts, written: document }, name, path, value) : undefined];
    });
    const mention = mentions.find((path) => path && isMeant(inScenario(path), valueAt(document, path)));
    if (!mention) return text;
    text = remove(text, largestEmptied(document, mention));
  }
}

/** What is to be removed with a path, because it would be a mistake if it were left empty. @param {unknown} document @param {Path} path @returns {Path} */
function largestEmptied(document, path) {
  const outer = path.slice(0, -1);
  const container = valueAt(document, outer);
  if (Object.keys(Object(container)).length > 1) return path;
  if (outer.at(-1) === 'one_of') return largestEmptied(document, outer.slice(0, -1));
  const isOverlay = isTable(container) && outer.length >= 2 && inScenario(path) !== path && !isNameKey(outer);
  const isOnlyCalls = isTable(container) && isNameKey(outer) && path.at(-1) === 'calls' && isTable(container.calls);
  const isInnerList = Array.isArray(container) && typeof outer.at(-1) === 'number';
  return isOverlay || isOnlyCalls || isInnerList || outer.at(-1) === 'ask' ? largestEmptied(document, outer) : path;
}

/** Deletes a service or queue, with the calls and faults that name it. @param {System} system @param {string} name */
export function deletePart(system, name) {
  return withoutMentions(system, name, () => true);
}

/** @param {System} system @param {string} from @param {string} to */
export function disconnect(system, from, to) {
  if (from === USERS) return withoutMentions(withEntries(system), to, (path) => path[0] === 'workload');
  return withoutMentions(system, to, (path, value) => value === from + ARROW + to || (path[0] === 'config' && path[2] === from && path.length > 3));
}
