// Texts in the reader's language. A translated page of the site loads its catalogues before any script runs.
// Every other page has none, and a text without an entry stays English.

/**
 * @typedef {string | [template: string, ...values: unknown[]]} Tree A text of the simulator. Its values are trees too.
 * @typedef {'faults' | 'services' | 'violations' | 'cures' | `narration of ${string}` | 'studies' | 'grades' | 'lab'} Topic
 * @typedef {{ translations?: Map<string, string> }} Catalogues Entries may have the placeholders `{0}`, `{1}` and so on.
 */

const catalogues = /** @type {Catalogues} */ (globalThis);

/** The texts that the simulator has put together, by their English. The latest come last. @type {Map<string, Tree>} */
const trees = new Map();
/** More than any run has. */
const MAX_TREES = 200_000;

/** A word may mean different things in different topics, so each has its own entries. @param {Topic} topic @param {string} english */
export const keyOf = (topic, english) => `${topic}\u0004${english.trim()}`;

/** Chinese has a space before a name or a number, but none before a Chinese word. @param {string} form @param {unknown[]} values */
function filled(form, values) {
  const pieces = form.split(/\{(\d+)\}/).map((piece, place) => (place % 2 === 1 ? String(values[Number(piece)]) : piece));
  return pieces.reduce((text, piece) => {
    const seam = `${text.slice(-2)}\n${piece.slice(0, 2)}`;
    if (/\p{sc=Han} \n\p{sc=Han}|。 \n./u.test(seam)) return text.trimEnd() + piece;
    return /\p{sc=Han}\n \p{sc=Han}/u.test(seam) ? text + piece.trimStart() : text + piece;
  });
}

/** A text of a script. The entry of t`${done} of ${all}` is `{0} of {1}`. @param {TemplateStringsArray} parts @param {unknown[]} values */
export function t(parts, ...values) {
  const form = catalogues.translations?.get(parts.reduce((text, part, place) => `${text}{${place - 1}}${part}`));
  return form === undefined ? String.raw({ raw: parts }, ...values) : filled(form, values);
}

/** A text that arrives as data, such as a title or a claim. How its lines are broken does not matter. @param {string} text */
export function translated(text) {
  return catalogues.translations?.get(text.trim().replace(/[ \t\r\n]+/g, ' ')) ?? text;
}

/** Keeps the templates that have come with a result, for `said`. @param {Tree[]} [templates] */
export function keepTemplates(templates = []) {
  if (!catalogues.translations) return;
  for (const tree of templates) {
    const english = englishOf(tree);
    trees.delete(english);
    trees.set(english, tree);
  }
  for (const english of trees.keys()) {
    if (trees.size <= MAX_TREES) break;
    trees.delete(english);
  }
}

/** A text of the simulator in the reader's language. @param {Tree} text Its English, or its tree. @param {Topic[]} topics @returns {string} */
export function said(text, ...topics) {
  return catalogues.translations ? translatedTree(trees.get(/** @type {string} */ (text)) ?? text, topics) : englishOf(text);
}

/** @param {Tree} tree @param {Topic[]} topics @returns {string} */
function translatedTree(tree, topics) {
  const [english, ...values] = typeof tree === 'string' ? [tree] : tree;
  const form = topics.map((topic) => catalogues.translations?.get(keyOf(topic, english))).find((found) => found !== undefined) ?? english;
  if (values.length === 0) return form;
  const parts = /** @type {Tree[]} */ (values).map((value, index) => (english.includes(`\`{${index}}\``) ? englishOf(value) : translatedTree(value, topics)));
  return isList(english) ? parts.reduce((all, part) => filled(form, [all, part])) : filled(form, parts);
}

/** @param {Tree} tree @returns {string} */
function englishOf(tree) {
  if (typeof tree === 'string') return tree;
  const [template, ...values] = tree;
  const parts = /** @type {Tree[]} */ (values).map(englishOf);
  return isList(template) ? parts.join(template.slice(3, -3)) : template.replace(/\{(\d+)\}/g, (_, index) => parts[index]);
}

/** Such a template joins any number of values. @param {string} template */
const isList = (template) => /^\{0\}[^{]*\{1\}$/.test(template);

/** The entries of some topics, for a module that translates by itself. @param {Topic[]} topics */
export function entriesOf(...topics) {
  const starts = topics.map((topic) => keyOf(topic, ''));
  return [...catalogues.translations ?? []].flatMap(([key, translation]) => starts.filter((start) => key.startsWith(start)).map((start) => [key.slice(start.length), translation]));
}
