// Which records are shown.
import { NONE, PASSAGE, WHAT } from './kinds.js';
import { named, passage, verb } from './words.js';

/**
 * @typedef {object} Filter
 * @property {Set<string>} nodes Hidden nodes, by name: two runs may number them differently.
 * @property {Set<string>} kinds Hidden kinds of messages.
 * @property {Set<number>} outcomes Hidden outcomes of messages.
 * @property {string} key Only what has this word in its text; empty for everything.
 */

/** @returns {Filter} */
export function everything() {
  return { nodes: new Set(), kinds: new Set(), outcomes: new Set(), key: '' };
}

/** Whether nothing is hidden. @param {Filter} filter */
export function isEverything(filter) {
  return filter.nodes.size + filter.kinds.size + filter.outcomes.size === 0 && filter.key === '';
}

/**
 * Which of a run's texts have the word: not as part of a longer word or number.
 * @param {import('./decode.js').Run} run @param {string} word
 */
export function textsWithWord(run, word) {
  const letter = '[\\p{L}\\p{N}_]';
  const plain = word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const pattern = new RegExp(`(?<!${letter})${plain}(?!${letter})`, 'iu');
  return textsThat(run, (text) => pattern.test(text));
}

/** Which of a run's texts contain the letters. */
export function textsWith(run, letters) {
  const wanted = letters.toLowerCase();
  return textsThat(run, (text) => text.toLowerCase().includes(wanted));
}

function textsThat(run, matches) {
  const found = new Uint8Array(run.texts.count);
  for (let i = 0; i < found.length; i++) found[i] = matches(named(run.texts.get(i), run.head.nodes)) ? 1 : 0;
  return found;
}

/**
 * Which rows and which messages a filter shows.
 * @param {import('./decode.js').Run} run
 * @param {import('./messages.js').Messages} messages
 * @param {Filter} filter
 * @returns {{rows: Uint8Array, messages: Uint8Array} | null} `null` for everything.
 */
export function apply(run, messages, filter) {
  if (isEverything(filter)) return null;
  const nodeHidden = run.head.nodes.map((node) => filter.nodes.has(node.name));
  const kindHidden = run.head.names.map((name) => filter.kinds.has(name));
  const texts = filter.key ? textsWithWord(run, filter.key) : null;
  const shown = new Uint8Array(messages.count);
  for (let i = 0; i < messages.count; i++) {
    const row = messages.send[i];
    const hidden = nodeHidden[messages.from[i]] || nodeHidden[messages.to[i]]
      || kindHidden[run.name[row]] || filter.outcomes.has(messages.outcome[i])
      || (texts !== null && !texts[run.text[row]]);
    shown[i] = hidden ? 0 : 1;
  }
  const rows = new Uint8Array(run.count);
  for (let row = 0; row < run.count; row++) {
    const message = messages.byRow[row];
    if (message !== NONE) rows[row] = shown[message];
    else if (run.what[row] === WHAT.VIOLATION) rows[row] = 1;
    else rows[row] = run.node[row] !== NONE && nodeHidden[run.node[row]] ? 0 : plain(run, row, texts);
  }
  return { rows, messages: shown };
}

/** With a word asked for, only records with a text that has it are of interest. */
function plain(run, row, texts) {
  return texts === null || (run.text[row] !== NONE && texts[run.text[row]]) ? 1 : 0;
}

/**
 * The rows in which every word is found: in the text, in a name, as a node, or in what the page says of such a record.
 * @param {import('./decode.js').Run} run @param {string} letters @returns {Int32Array}
 */
export function search(run, letters) {
  const wanted = letters.toLowerCase().split(/\s+/).filter(Boolean).map((word) => matcher(run, word));
  if (wanted.length === 0) return new Int32Array(0);
  const found = [];
  for (let row = 0; row < run.count; row++) if (wanted.every((matches) => matches(row))) found.push(row);
  return Int32Array.from(found);
}

/** Whether a row has a word. Each text is looked at once, however many rows have it. */
function matcher(run, word) {
  const texts = textsWith(run, word);
  const has = (text) => text.toLowerCase().includes(word);
  const names = run.head.names.map((name) => has(named(name, run.head.nodes)));
  const nodes = run.head.nodes.map((node) => node.name.toLowerCase() === word);
  const kinds = Object.values(WHAT).map((what) => has(verb(what)));
  const passages = Object.values(PASSAGE).map((number) => has(passage(number)));
  return (row) => (run.text[row] !== NONE && texts[run.text[row]]) || (run.name[row] !== NONE && names[run.name[row]])
    || (run.node[row] !== NONE && nodes[run.node[row]]) || (run.peer[row] !== NONE && nodes[run.peer[row]]) || kinds[run.what[row]]
    || (run.what[row] === WHAT.SEND && passages[run.n[row]]);
}

/** Words that look like keys, from what clients were asked, the most frequent first. @returns {string[]} */
export function keysOf(run) {
  const counts = new Map();
  for (let row = 0; row < run.count; row++) {
    if (run.what[row] !== WHAT.INVOKE) continue;
    for (const word of run.texts.get(run.text[row]).match(/[\p{L}_][\p{L}\p{N}_]*\d+/gu) ?? []) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  const sorted = [...counts].sort((one, other) => other[1] - one[1] || (one[0] < other[0] ? -1 : 1));
  return sorted.slice(0, 40).map(([word]) => word);
}
