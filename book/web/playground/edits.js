// Changes to the text of a scenario. They keep its comments and its layout.

/** @type {Record<string, number>} */
const UNITS = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, m: 6e10, min: 6e10, h: 36e11 };

/** @param {number} nanos */
function timeText(nanos) {
  const unit = ['s', 'ms', 'us'].find((name) => nanos % UNITS[name] === 0) ?? 'ns';
  return `"${nanos / UNITS[unit]}${unit}"`;
}

/** The time that a key of a table has; `NaN` if it has none. @param {string} table @param {string} key */
function timeOf(table, key) {
  const [, text = ''] = new RegExp(`^[ \\t]*${key}[ \\t]*=[ \\t]*["']([^"']*)`, 'm').exec(table) ?? [];
  const parts = Array.from(text.replaceAll('_', '').matchAll(/([\d.]+) ?([a-zµ]+)/g), ([, number, unit]) => Number(number) * UNITS[unit]);
  return parts.length > 0 ? Math.round(parts.reduce((sum, part) => sum + part)) : NaN;
}

/** The text in pieces, each of which begins with the header of a table. @param {string} text */
function tablesOf(text) {
  return text.split(/^(?=[ \t]*\[\[?[\w"'][^\n,]*\]\]?[ \t]*(?:#.*)?\r?$)/m);
}

/** Adds a fault that lasts to the end of the run. @param {string} text @param {number} at @param {string} key @param {string} value As TOML. */
export function addFault(text, at, key, value) {
  return `${text.trimEnd()}\n\n[[fault]]\n${'at'.padEnd(key.length)} = ${timeText(at)}\n${key} = ${value}\n`;
}

/** Appends settings that replace those of the file. @param {string} text @param {string} comment @param {string[]} lines As TOML. */
export function addChange(text, comment, lines) {
  return `${text.trimEnd()}\n\n# ${comment}\n[[change]]\n${lines.join('\n')}\n`;
}

/**
 * Lets a fault end at a time. Returns `null` if no table is this fault alone: it repeats, waits for a moment, or is random.
 * @param {string} text @param {{from: number, text: string}} fault As the trace tells it. @param {number} at
 */
export function endFault(text, fault, at) {
  const tables = tablesOf(text);
  const isCandidate = (/** @type {string} */ table) => /^\s*\[\[fault\]\]/.test(table) && timeOf(table, 'at') === fault.from && !/^\s*(every|upon)\b/m.test(table);
  const words = new Set(fault.text.match(/[\w-]+/g));
  // Of several faults that begin together, it is the one with most words of the trace.
  const likeness = (/** @type {string} */ table) => (table.match(/[\w-]+/g) ?? []).filter((word) => words.has(word)).length;
  const open = tables.filter((table) => isCandidate(table) && !(fault.from + timeOf(table, 'for') <= at));
  const [table] = open.sort((one, other) => likeness(other) - likeness(one));
  if (!table) return null;
  const lasts = timeText(at - fault.from);
  tables[tables.indexOf(table)] = /^\s*for\s*=/m.test(table)
    ? table.replace(/^([ \t]*for[ \t]*=[ \t]*)["'][^"']*["']/m, `$1${lasts}`)
    : table.replace(/^([ \t]*)(at[ \t]*)=.*/m, (line, indent, key) => `${line}\n${indent}${'for '.padEnd(key.length)}= ${lasts}`);
  return tables.join('');
}

/** The scenario without the faults that last to the end of the run. @param {string} text */
export function withoutLastingFaults(text) {
  return tablesOf(text).filter((table) => !/^\s*\[\[fault\]\]/.test(table) || /^\s*for\s*=/m.test(table)).join('');
}

/** The bug that a scenario plants; empty for none. @param {string} text */
export function bugOf(text) {
  const config = tablesOf(text).find((table) => /^\s*\[config\]/.test(table)) ?? '';
  return /^[ \t]*bug[ \t]*=[ \t]*["']([\w-]+)/m.exec(config)?.[1] ?? '';
}

/** Plants a bug, or none. Returns `null` if the settings are not written as a table `[config]`. @param {string} text @param {string} bug */
export function plantBug(text, bug) {
  const tables = tablesOf(text);
  const place = tables.findIndex((table) => /^\s*\[config\]/.test(table));
  if (place < 0) return /^\s*config\s*[.=]/m.test(tables[0]) ? null : `${text.trimEnd()}\n\n[config]\nbug = "${bug}"\n`;
  const without = tables[place].replace(/^[ \t]*bug[ \t]*=.*\n?/m, '');
  const [, key = ''] = /^(\w+ +)=/m.exec(without) ?? [];
  tables[place] = bug ? without.replace(/\[config\].*/, (header) => `${header}\n${'bug '.padEnd(key.length)}= "${bug}"`) : without;
  return tables.join('');
}
