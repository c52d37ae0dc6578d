// Texts in the reader's language. A translated page of the site loads its catalogues before any script runs.
// Every other page has none, and a text without an entry stays English.

/**
 * @typedef {[english: string, translation: string]} Entry Both may have the placeholders `{0}`, `{1}` and so on.
 * @typedef {'faults' | 'services' | 'violations' | 'cures' | `narration of ${string}` | 'studies' | 'grades' | 'lab'} Topic
 * @typedef {{ translations?: Map<string, string>, sentenceForms?: Partial<Record<Topic, Entry[]>>[] }} Catalogues
 */

const catalogues = /** @type {Catalogues} */ (globalThis);
/** A longer text is no sentence of the simulator. */
const LONGEST = 2000;

/** Chinese has a space before a name or a number, but none before a Chinese word. @param {string} form @param {unknown[]} values */
function filled(form, values) {
  const pieces = form.split(/\{(\d+)\}/).map((piece, place) => (place % 2 === 1 ? String(values[Number(piece)]) : piece));
  return pieces.reduce((text, piece) => {
    const seam = `${text.slice(-2)}\n${piece.slice(0, 2)}`;
    if (/\p{sc=Han} \n\p{sc=Han}/u.test(seam)) return text.trimEnd() + piece;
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

/**
 * A sentence that the simulator has made of a form and values. The first form of the topic that fits is taken, and again for each value.
 * @param {Topic} topic @param {string} text @returns {string}
 */
export function recognised(topic, text) {
  if (text.length > LONGEST) return text;
  for (const [english, translation] of catalogues.sentenceForms?.flatMap((forms) => forms[topic] ?? []) ?? []) {
    const values = valuesIn(text, english);
    const isCode = (/** @type {number} */ place) => english.includes(`\`{${place}}\``);
    if (!values || values.some((value, place) => isCode(place) && value.includes('`'))) continue;
    return filled(translation, values.map((value, place) => (value === text || isCode(place) ? value : recognised(topic, value))));
  }
  return text;
}

/** What a text has in place of a form's placeholders, or null. A regular expression could take very long. @param {string} text @param {string} form */
function valuesIn(text, form) {
  const [first, ...parts] = form.split(/\{\d+\}/);
  if (!text.startsWith(first)) return null;
  const values = [];
  let from = first.length;
  for (const [place, part] of parts.entries()) {
    const to = place === parts.length - 1 ? text.length - part.length : text.indexOf(part, from);
    if (to < from || !text.startsWith(part, to)) return null;
    values.push(text.slice(from, to));
    from = to + part.length;
  }
  return from === text.length ? values : null;
}
