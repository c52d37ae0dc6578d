// Everything that is translated, as messages with the gettext file that each belongs in.
import { read } from '../faultlab.js';
import { files, textOf } from '../site.js';
import { commandMessages } from './command.js';
import { Dictionary } from './dictionary.js';
import { translated } from './html.js';
import { translatedMarkdown } from './markdown.js';
import { normalised } from './message.js';
import { scriptMessages } from './scripts/catalogues.js';

/**
 * A message that the command looks up is `exact`: it needs an entry of its own, even if another differs only in numbers or code.
 * @typedef {{ msgid: string, file: string, note?: string, exact?: boolean }} Message
 */

/** Of the pages that have a message, the first in this order gets it. Pages that are collected from others come late. */
const ORDER = [/^index/, /^catalogue\/.*\//, /^lessons\//, /^concepts\//, /^guides\//, /^catalogue\//, /./];

/** The English pages that have a Chinese one. A redirect has none, and the page for errors has one address only. */
export function englishPages() {
  const rank = (/** @type {string} */ url) => ORDER.findIndex((pattern) => pattern.test(url));
  const pages = files().filter(({ url, html }) => url !== '404.html' && !html.includes('http-equiv="refresh"'));
  return pages.sort((a, b) => rank(a.url) - rank(b.url));
}

/** The gettext file of a page. @param {string} url */
export function fileOf(url) {
  return url.replace(/(?<=\/[^/]+)\/index\.html$|\.html$/, '');
}

/** What all pages need to know of each other: the titles of pages and of symptoms. @param {{ url: string, html: string }[]} pages */
export function titlesOf(pages) {
  const headings = pages.flatMap(({ url, html }) => html.match(url === 'catalogue/symptoms.html' ? /<h2 id[^]*?<\/h2>/g : /<h1 id[^]*?<\/h1>/) ?? []);
  return new Set(headings.map((heading) => normalised(textOf(heading))));
}

/** @param {string} file @param {Dictionary} dictionary @param {(translate: import('./html.js').Translator['translate']) => unknown} walk */
function collect(file, dictionary, walk) {
  /** @type {Message[]} */
  const messages = [];
  walk((msgid, { tag, parts }) => {
    const notes = parts.map((part, index) => `{${index + 1}}: ${normalised(part).slice(0, 50)}`);
    // The command prints the paragraphs of the track and of the lessons.
    const exact = /^(?:store|lessons)\//.test(file);
    messages.push({ msgid: dictionary.idOn(file, msgid), file, exact, note: [...(tag === 'label' ? ['A label in a picture or a menu'] : []), ...notes].join('\n') });
    return undefined;
  });
  return messages;
}

/** @param {Dictionary} dictionary @returns {Message[]} */
function pageMessages(dictionary) {
  const pages = englishPages();
  const titles = titlesOf(pages);
  // The page for printing repeats all others.
  return pages.filter(({ url }) => url !== 'print.html').flatMap(({ url, html }) => {
    return collect(fileOf(url), dictionary, (translate) => translated(html, { translate, titles, comments: url.startsWith('lessons/') }));
  });
}

/** All messages, also repeated ones. The site must have been built. @returns {Message[]} */
export function allMessages() {
  const dictionary = new Dictionary();
  return [
    ...pageMessages(dictionary),
    ...commandMessages(),
    ...scriptMessages(englishPages()),
    ...collect('README', dictionary, (translate) => translatedMarkdown(read('README.md'), translate)),
  ];
}
