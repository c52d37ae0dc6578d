// The vocabulary in `book/po/zh-CN/terms.toml`.
import { parse } from 'smol-toml';
import { read } from '../faultlab.js';
import { FOLDER } from './dictionary.js';
import { proseOf } from './message.js';

/** @typedef {{ english: string, pattern: RegExp, chinese: string[], isEveryday: boolean }} Term */

/** @type {{ terms: Record<string, string[]>, everyday: Record<string, string[]>, avoid: Record<string, string> }} */
const FILE = Object(parse(read(`${FOLDER}/terms.toml`)));

/** @param {Record<string, string[]>} table @param {boolean} isEveryday @returns {Term[]} */
function termsIn(table, isEveryday) {
  return Object.entries(table).map(([english, chinese]) => {
    const plural = english.replace(/(?<=[^aeiou])y$/, '(?:y|ies)');
    // A word with a hyphen at its side is usually part of a name, such as that of a planted bug.
    return { english, chinese, isEveryday, pattern: new RegExp(`(?<![\\w-])${plural}s?(?![\\w-])`, 'i') };
  });
}

const TERMS = [...termsIn(FILE.terms, false), ...termsIn(FILE.everyday, true)];

/** @param {string} message */
const termsOf = (message) => {
  const prose = proseOf(message);
  return TERMS.filter(({ pattern }) => pattern.test(prose));
};

/** Where a translation departs from the vocabulary. A term may stay English, as in the title of a paper. @param {string} msgid @param {string} msgstr */
export function wrongTerms(msgid, msgstr) {
  const prose = proseOf(msgstr);
  const missing = termsOf(msgid).filter(({ chinese, pattern }) => !chinese.some((word) => prose.includes(word)) && !pattern.test(prose));
  const avoided = Object.entries(FILE.avoid).filter(([word]) => prose.includes(word));
  return [...missing.map(({ english, chinese }) => `write ${chinese.join(' or ')} for "${english}"`), ...avoided.map(([word, better]) => `write ${better}, not ${word}`)];
}

/** A function for the paragraphs of one page, in their order. It adds the English where a term first occurs. @param {string} page In English. */
export function glossing(page) {
  const terms = termsOf(page).filter(({ isEveryday }) => !isEveryday);
  const used = new Set();
  /** @param {string} msgid @param {string} msgstr */
  return (msgid, msgstr) => {
    let text = msgstr;
    // A word of two characters may mean something else too, so it counts only where the original has the term.
    const isMeant = (/** @type {Term} */ { chinese: [word], pattern }) => msgstr.includes(word) && (word.length > 2 || pattern.test(msgid));
    for (const term of terms.filter((one) => !used.has(one.chinese[0]) && isMeant(one))) {
      // The term must not be the beginning of a longer one, nor stand before or within brackets or code.
      const longer = TERMS.flatMap(({ chinese }) => chinese).filter((word) => word !== term.chinese[0] && word.startsWith(term.chinese[0]));
      const place = new RegExp(`${longer.map((word) => `(?!${word})`).join('')}${term.chinese[0]}(?!\\**\\s*（)(?![^（]*）)(?=[^\`]*(?:\`[^\`]*\`[^\`]*)*$)`);
      const isExplained = term.pattern.test(proseOf(text));
      if (isExplained || place.test(text)) used.add(term.chinese[0]);
      if (!isExplained) text = text.replace(place, `$&（${term.english}）`);
    }
    return text;
  };
}
