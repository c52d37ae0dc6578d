// Changes single settings in a valid TOML text. Everything else stays as it was written, and no comment is lost.
import { parse } from 'smol-toml';

/**
 * @typedef {(string | number)[]} Path Keys, and positions in lists.
 * @typedef {{ from: number, to: number }} Span
 * @typedef {Span & { text: string }} Token
 *
 * @typedef {object} Entry A header, a `key = value`, or an item of a list.
 * @property {'header' | 'pair' | 'item'} kind
 * @property {Path} path
 * @property {number} from
 * @property {number} to
 * @property {(Span & { depth: number })[]} keys The keys that are written here, each with its position in the path.
 * @property {number} valueFrom
 * @property {Entry} [parent] The inline table or list that it is in.
 * @property {number} [comma] Where the comma after it ends.
 */

const TOKEN = /#[^\n]*|"""(?:\\[^]|[^\\])*?"{3,5}|'''[^]*?'{3,5}|"(?:\\.|[^"\\])*"|'[^']*'|[[\]{}=,.\n]|[^\s#"'[\]{}=,.]+/g;

/** @param {string} text @returns {Record<string, unknown>} */
export const read = (text) => parse(text, { integersAsBigInt: 'asNeeded' });

/** @param {unknown} value @returns {value is Record<string, unknown>} */
export const isTable = (value) => typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);

/** @param {unknown} value @param {Path} path @returns {unknown} */
export function valueAt(value, path) {
  return path.reduce((inner, key) => (typeof inner === 'object' && inner !== null && Object.hasOwn(inner, key) ? Object(inner)[key] : undefined), value);
}

/** @param {Path} path @param {Path} start */
const startsWith = (path, start) => start.every((key, depth) => path[depth] === key);

/** @param {Path} path */
const dotted = (path) => path.filter((key) => typeof key === 'string').map((key) => (/^[\w-]+$/.test(key) ? key : JSON.stringify(key))).join('.');

/** @param {unknown} value @returns {string} */
function written(value) {
  if (Array.isArray(value)) return `[${value.map(written).join(', ')}]`;
  if (!isTable(value)) return JSON.stringify(value).replaceAll('\x7f', '\\u007f');
  const pairs = Object.entries(value).map(([key, inner]) => `${dotted([key])} = ${written(inner)}`);
  return pairs.length > 0 ? `{ ${pairs.join(', ')} }` : '{}';
}

/** @param {string} text @returns {Token[]} */
const tokensOf = (text) => Array.from(text.matchAll(TOKEN), (found) => ({ text: found[0], from: found.index, to: found.index + found[0].length }));

/** All entries, in the order of the text. @param {string} text */
export function entriesOf(text) {
  const tokens = tokensOf(text).filter((token) => !token.text.startsWith('#'));
  /** @type {Entry[]} */
  const entries = [];
  /** The last position in each list of tables. @type {Map<string, number>} */
  const lists = new Map();
  let next = 0;
  const peek = () => tokens[next]?.text ?? '';
  const hasMore = () => {
    while (peek() === '\n') next++;
    return ![']', '}', ''].includes(peek());
  };
  /** @param {Entry['kind']} kind @param {Path} path @param {Entry} [parent] */
  const begin = (kind, path, parent) => {
    entries.push({ kind, path: [...path], from: tokens[next].from, to: 0, keys: [], valueFrom: 0, parent });
    return entries[entries.length - 1];
  };
  /** Also reads the `=` or `]` that follows. @param {Entry} entry */
  const readKeys = ({ kind, path, keys }) => {
    do {
      const position = kind === 'header' ? lists.get(JSON.stringify(path)) : undefined;
      if (position !== undefined) path.push(position);
      const { text: key, from, to } = tokens[next++];
      keys.push({ from, to, depth: path.length });
      path.push(/^["']/.test(key) ? String(read(`key = ${key}`).key) : key);
    } while (tokens[next++].text === '.');
  };
  /** @param {Entry} entry */
  const readValue = (entry) => {
    if (entry.kind === 'pair') readKeys(entry);
    const first = tokens[next++];
    entry.valueFrom = first.from;
    if (['[', '{'].includes(first.text)) {
      for (let position = 0; hasMore(); position++) {
        const member = first.text === '[' ? begin('item', [...entry.path, position], entry) : begin('pair', entry.path, entry);
        readValue(member);
        if (hasMore()) member.comma = tokens[next++].to;
      }
      next++;
    }
    while (![',', ']', '}', '\n', ''].includes(peek())) next++;
    entry.to = tokens[next - 1].to;
  };
  /** @type {Path} */
  let section = [];
  while (hasMore()) {
    if (peek() !== '[') {
      readValue(begin('pair', section));
      continue;
    }
    const header = begin('header', []);
    const isList = tokens[next + 1].text === '[';
    next += isList ? 2 : 1;
    readKeys(header);
    if (isList) {
      const position = (lists.get(JSON.stringify(header.path)) ?? -1) + 1;
      lists.set(JSON.stringify(header.path), position);
      header.path.push(position);
      next++;
    }
    header.to = tokens[next - 1].to;
    section = header.path;
  }
  return entries;
}

/** @param {string} text @param {number} at */
const lineStart = (text, at) => text.slice(0, at).lastIndexOf('\n') + 1;
/** @param {string} text @param {number} at */
const lineEnd = (text, at) => `${text}\n`.indexOf('\n', at);

/** Replaces a span. The comments in it move above the statement of `entry`. @param {string} text @param {Entry} entry @param {Span} span @param {string} insert */
function splice(text, entry, { from, to }, insert) {
  let statement = entry;
  while (statement.parent) statement = statement.parent;
  const above = lineStart(text, statement.from);
  const comments = tokensOf(text.slice(from, to)).filter((token) => token.text.startsWith('#')).map((token) => `${token.text}\n`);
  const before = text.slice(above, from) + insert;
  const leavesEmptyLine = /(?:^|\n)[ \t]*$/.test(before) && text.slice(to, lineEnd(text, to)).trim() === '';
  const rest = leavesEmptyLine ? before.replace(/[ \t]*$/, '') + text.slice(lineEnd(text, to) + 1) : before + text.slice(to);
  return text.slice(0, above) + comments.join('') + rest;
}

/** @param {string} text @param {Path} path */
export function remove(text, path) {
  const within = (/** @type {Entry[]} */ entries) => entries.filter((it) => startsWith(it.path, path) && !(it.parent && startsWith(it.parent.path, path)));
  // The count is taken first, since the next item of a list gets the path of the removed one.
  return within(entriesOf(text)).reduce((shorter) => {
    const entries = entriesOf(shorter);
    const [entry] = within(entries).slice(-1);
    const { parent, comma } = entry;
    const end = comma ?? entry.to;
    const spaces = /^[ \t]*/.exec(shorter.slice(end))?.[0].length ?? 0;
    if (!parent || comma) return splice(shorter, entry, { from: entry.from, to: end + spaces }, '');
    const previous = entries.findLast((it) => it.parent === parent && it !== entry);
    return splice(shorter, entry, previous ? { from: previous.to, to: entry.to } : { from: parent.valueFrom + 1, to: parent.to - 1 }, '');
  }, text);
}

/** Replaces or adds a value. The position after the end of a list appends to it. @param {string} text @param {Path} path @param {unknown} value @returns {string} */
export function write(text, path, value) {
  const entries = entriesOf(text);
  const first = entries.find((it) => startsWith(it.path, path));
  if (first && first.kind !== 'header' && first.path.length === path.length) return splice(text, first, { from: first.valueFrom, to: first.to }, written(value));
  if (first) return write(remove(text, path), path, value);
  const inline = entries.findLast((it) => it.kind !== 'header' && startsWith(path, it.path));
  if (!inline) return addStatement(text, entries.filter((it) => !it.parent), path, value);
  const member = text[inline.valueFrom] === '[' ? written(value) : `${dotted(path.slice(inline.path.length))} = ${written(value)}`;
  const last = entries.findLast((it) => it.parent === inline);
  if (last) return splice(text, last, { from: last.to, to: last.to }, `, ${member}`);
  return splice(text, inline, { from: inline.valueFrom + 1, to: inline.to - 1 }, text[inline.valueFrom] === '[' ? member : ` ${member} `);
}

/** Adds a line or a section after the statement that is most closely related. @param {string} text @param {Entry[]} statements @param {Path} path @param {unknown} value */
function addStatement(text, statements, path, value) {
  const shared = (/** @type {Entry} */ entry) => path.findIndex((key, depth) => entry.path[depth] !== key);
  const depth = Math.max(0, ...statements.map(shared));
  const sectionDepth = (/** @type {Entry} */ entry) => entry.path.length - (entry.kind === 'pair' ? entry.keys.length : 0);
  const related = statements.filter((it) => shared(it) === depth);
  const insertAfter = (/** @type {number} */ at, /** @type {string} */ lines) => `${text.slice(0, lineEnd(text, at))}\n${lines}${text.slice(lineEnd(text, at))}`;
  const neighbour = related.findLast((it) => sectionDepth(it) <= depth);
  if (neighbour && (depth > 0 || path.length === 1 && !isTable(value))) {
    const width = /^[^=\n]*/.exec(text.slice(neighbour.from, neighbour.valueFrom))?.[0].length ?? 0;
    return insertAfter(neighbour.to, `${`${dotted(path.slice(sectionDepth(neighbour)))} `.padEnd(width)}= ${written(value)}`);
  }
  const [header, pairs] = isTable(value) ? [path, Object.entries(value)] : [path.slice(0, -1), [[path[path.length - 1], value]]];
  const name = typeof header.at(-1) === 'number' ? `[${dotted(header)}]` : dotted(header);
  const lines = pairs.map(([key, inner]) => `\n${dotted([String(key)])} = ${written(inner)}`);
  const last = depth > 0 ? related.at(-1) : statements.at(-1);
  return insertAfter(last?.to ?? text.length, `\n[${name}]${lines.join('')}`);
}

/**
 * Changes keys and strings.
 * @param {string} text @param {(path: Path) => string | undefined} keyOf A new last key for a path.
 * @param {(path: Path, value: string) => string | undefined} stringOf A new value for a path.
 */
export function rewrite(text, keyOf, stringOf) {
  const document = read(text);
  const changes = entriesOf(text).flatMap(({ path, keys, valueFrom, to }) => {
    const ofKeys = keys.map((key) => ({ ...key, name: keyOf(path.slice(0, key.depth + 1)) }));
    const value = valueAt(document, path);
    const changed = typeof value === 'string' ? stringOf(path, value) : undefined;
    return [...ofKeys.map((key) => ({ ...key, insert: key.name && dotted([key.name]) })), { from: valueFrom, to, insert: changed && written(changed) }];
  });
  return changes.reduceRight((all, { from, to, insert }) => (insert ? all.slice(0, from) + insert + all.slice(to) : all), text);
}
