// The gettext files in `book/po/zh-CN`. Together they are one dictionary: a message stands in the file of the first page that has it.
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { po } from 'gettext-parser';
import { ROOT } from '../faultlab.js';
import { Mistake } from '../text.js';
import { carriedOver, shapeOf } from './message.js';

/**
 * A fuzzy entry has the translation of an earlier wording, which `previous` gives. It is not used.
 * @typedef {{ msgid: string, msgstr: string, file: string, note?: string, remark?: string, fuzzy?: boolean, previous?: string }} Entry
 */

export const LANGUAGE = 'zh-CN';
export const FOLDER = `book/po/${LANGUAGE}`;

/** Gettext's own separator of a context and its message. */
const GLUE = '\u0004';

/** The `msgid` of an entry that has a `msgctxt`. @param {string} context @param {string} message */
export const inContext = (context, message) => `${context}${GLUE}${message}`;

/** @param {string} msgid */
export const withoutContext = (msgid) => msgid.slice(msgid.indexOf(GLUE) + 1);

const HEADERS = {
  'Project-Id-Version': 'Faultlab',
  Language: 'zh_CN',
  'MIME-Version': '1.0',
  'Content-Type': 'text/plain; charset=utf-8',
  'Content-Transfer-Encoding': '8bit',
  'Plural-Forms': 'nplurals=1; plural=0;',
};

/** The files without their ending, such as `catalogue/saga`. */
export function fileNames() {
  const all = fs.readdirSync(join(ROOT, FOLDER), { recursive: true }).map(String);
  return all.filter((name) => name.endsWith('.po')).map((name) => name.replace(/\.po$/, '')).sort();
}

/** @param {string} file */
export const pathOf = (file) => join(ROOT, FOLDER, `${file}.po`);

/** @param {string} file @returns {Entry[]} */
export function readEntries(file) {
  let parsed;
  try {
    parsed = po.parse(fs.readFileSync(pathOf(file), 'utf8'), { validation: true });
  } catch (error) {
    throw new Mistake(`${FOLDER}/${file}.po is no gettext file: ${/** @type {Error} */ (error).message}`);
  }
  const all = Object.values(parsed.translations).flatMap((entries) => Object.values(entries));
  return all.filter(({ msgid }) => msgid).map(({ msgctxt, msgid: message, msgstr, comments = {} }) => {
    const msgid = msgctxt ? inContext(msgctxt, message) : message;
    const fuzzy = comments.flag?.includes('fuzzy');
    return { msgid, msgstr: msgstr[0] ?? '', file, note: comments.extracted, remark: comments.translator, fuzzy, previous: comments.previous };
  });
}

/** @param {string} file @param {Entry[]} entries */
export function writeEntries(file, entries) {
  const written = entries.map(({ msgid, msgstr, note, remark, fuzzy, previous }) => {
    const comments = { extracted: note, translator: remark, ...(fuzzy ? { flag: 'fuzzy', previous } : {}) };
    const [message, msgctxt] = msgid.split(GLUE).reverse();
    return [msgid, { msgctxt, msgid: message, msgstr: [msgstr], comments }];
  });
  const text = po.compile({ charset: 'utf-8', headers: HEADERS, translations: { '': Object.fromEntries(written) } }, { foldLength: 0 });
  fs.mkdirSync(dirname(pathOf(file)), { recursive: true });
  fs.writeFileSync(`${pathOf(file)}.new`, text);
  fs.renameSync(`${pathOf(file)}.new`, pathOf(file));
}

export class Dictionary {
  /** @param {Entry[]} [entries] */
  constructor(entries = fileNames().flatMap(readEntries)) {
    this.entries = entries;
    const usable = entries.filter(({ msgstr, fuzzy }) => msgstr && !fuzzy);
    this.byMessage = new Map(usable.map((entry) => [entry.msgid, entry]));
    this.byShape = new Map(usable.map((entry) => [shapeOf(entry.msgid), entry]));
  }

  /** A word such as "price" means different things, so a page may have an entry of its own, with its file as the context. @param {string} file @param {string} message */
  idOn(file, message) {
    return this.byMessage.has(inContext(file, message)) ? inContext(file, message) : message;
  }

  /** The Chinese for a message, if there is any. @param {string} message */
  translate = (message) => {
    const exact = this.byMessage.get(message);
    if (exact) return exact.msgstr;
    const similar = this.byShape.get(shapeOf(message));
    return similar && carriedOver(message, similar);
  };
}
