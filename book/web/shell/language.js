// The reader's language. `generator/translation/scripts/catalogues.js` writes the catalogues, and names in each page those that it always needs.
export { entriesOf, keepTemplates, said, t, translated } from '../../../crates/render/src/explorer/page/text/gettext.js';

/** The folder of this page's edition below the site's root: empty in English, else such as `zh-CN/`. */
export function edition() {
  const language = globalThis.document?.documentElement.lang ?? 'en';
  return language === 'en' ? '' : `${language}/`;
}

/** Loads a further catalogue. If that fails, its texts stay English. @param {string} name */
export async function loadCatalogue(name) {
  if (edition()) await import(new URL(`../${edition()}messages/${name}.js`, import.meta.url).href).catch(() => {});
}

export const NUMBERS = /(?<![{\w])\d+(?:\.\d+)?/g;

/** A template with a placeholder for each number of a text, and then these numbers. @param {string} text @returns {[string, ...string[]]} */
export function withNumbersApart(text) {
  /** @type {string[]} */
  const numbers = [];
  return [text.replace(NUMBERS, (number) => `{${numbers.push(number) - 1}}`), ...numbers];
}
