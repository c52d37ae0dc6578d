// Small pieces of Markdown and HTML, and numbers as the command prints them.

/** A mistake in what a writer wrote. Its message says what to do. */
export class Mistake extends Error {}

/** Text that stays text in HTML. @param {string} text */
export function escape(text) {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}

/** Text from the simulator, in which only code spans are Markdown. @param {string} text */
export function plain(text) {
  const parts = text.split(/(`[^`]*`)/);
  return parts.map((part, index) => (index % 2 ? part : part.replace(/[<*[\\]/g, '\\$&'))).join('');
}

/** The text with a capital letter and a full stop. @param {string} text */
export function sentence(text) {
  return capital(text) + (/[.?!]$/.test(text) ? '' : '.');
}

/** A variable, a setting, a file or a product at the beginning of a text. */
const NAME = /^([b-z] |\w+ = |[a-z]+[A-Z]|\w+[./]\w|dtm|etcd)/;

/** @param {string} text */
export function capital(text) {
  return NAME.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Blocks of Markdown, without the empty ones. @param {(string | false | undefined)[]} parts */
export function blocks(...parts) {
  return parts.filter(Boolean).join('\n\n');
}

/** An element around Markdown. @param {string} tag Its name and attributes. @param {string} markdown */
export function within(tag, markdown) {
  return `<${tag}>\n\n${markdown}\n\n</${tag.split(' ')[0]}>`;
}

/** A text within a line that has a translation of its own, since other pages show it too. @param {string} markdown */
export function apart(markdown) {
  return `<span>${markdown}</span>`;
}

/** Markdown that opens on a click. @param {string} title @param {string} markdown */
export function folded(title, markdown) {
  const summary = escape(title).replace(/`([^`]*)`/g, '<code>$1</code>');
  return within('details', `<summary>${summary}</summary>\n\n${markdown}`);
}

/** @param {string} language @param {string} code */
export function fenced(language, code) {
  return `\`\`\`${language}\n${code}\n\`\`\``;
}

/** Commands to copy. Colours for a shell would only mark words such as `test` and `limit`. @param {string[]} lines */
export function commands(...lines) {
  return fenced('plaintext', lines.join('\n'));
}

/** @param {string[]} items */
export function list(items) {
  return items.map((item) => `- ${item}`).join('\n');
}

/** A table, or nothing without rows. A heading that ends in `:` has numbers below it. @param {string[]} head @param {string[][]} rows */
export function table(head, rows) {
  if (rows.length === 0) return '';
  /** @param {string[]} cells */
  const line = (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replace(/\s*\n\s*/g, ' ')).join(' | ')} |`;
  const rule = head.map((name) => (name.endsWith(':') ? '--:' : '---'));
  return [head.map((name) => name.replace(/:$/, '')), rule, ...rows].map(line).join('\n');
}

/** Three significant digits, or a whole number with commas. @param {number} value */
export function number(value) {
  const rounded = Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3));
  return rounded.toLocaleString('en-US', { maximumFractionDigits: 9 });
}

/** @param {number} share From 0 to 1. */
export function percent(share) {
  // 99.97 % must not become 100 %.
  const digits = share > 0.999 && share < 1 ? String(Math.floor(share * 1e5) / 1e3) : number(share * 100);
  return `${digits}\u00a0%`;
}

/** @param {number} nanoseconds */
export function duration(nanoseconds) {
  if (nanoseconds === 0) return '0';
  if (nanoseconds > 0 && nanoseconds < 1e5) return `${number(nanoseconds / 1e3)}\u00a0µs`;
  return nanoseconds >= 1e9 ? `${number(nanoseconds / 1e9)}\u00a0s` : `${number(nanoseconds / 1e6)}\u00a0ms`;
}

/** Nanoseconds from a text such as `1.5s`. @param {string} text */
export function parseTime(text) {
  const [, amount, unit] = /^([\d.]+)(ms|s|m)$/.exec(text) ?? [];
  if (!unit) throw new Mistake(`"${text}" is no time: write 250ms, 1.5s or 2m`);
  return Number(amount) * (unit === 'ms' ? 1e6 : unit === 's' ? 1e9 : 60e9);
}

/** Refuses a word that is not among the known ones. @param {string} what @param {string} word @param {string[]} known */
export function oneOf(what, word, known) {
  if (!known.includes(word)) throw new Mistake(`there is no ${what} "${word}": choose from ${known.join(', ')}`);
}

/** The items by their keys, in the order of their first appearance. @template T @param {T[]} items @param {(item: T) => string} key */
export function groupBy(items, key) {
  /** @type {Map<string, T[]>} */
  const groups = new Map();
  for (const item of items) {
    const group = groups.get(key(item)) ?? [];
    group.push(item);
    groups.set(key(item), group);
  }
  return groups;
}
