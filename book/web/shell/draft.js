// The texts of an editor. Each version has a key of its own, `NAME@TIME@ORIGIN@RANDOM`, and a save
// replaces only what the same page has saved. So no link and no other tab can overwrite a text.
import { t } from './language.js';
import { recall, remember, tolerating } from './storage.js';

/**
 * @typedef {'own' | 'link' | 'sample'} Origin A sample is an unchanged text of the site's.
 * @typedef {{key: string, text: string, time: number, origin: string}} Version
 */

/** Release 0.6 kept one text under NAME, and others under NAME-earlier, between null characters. */
const LIST = '-earlier';
const textsIn = (/** @type {string} */ key) => recall(key)?.split('\0') ?? [];

/** The newest first. @param {string} name @returns {Version[]} */
export function versionsOf(name) {
  const keys = tolerating(() => Object.keys(localStorage)) ?? [];
  return [...keys.filter((key) => key.split('@')[0] === name), name + LIST].flatMap((key) => {
    const [, time = 0, origin = 'own'] = key.split('@');
    const texts = key === name + LIST ? textsIn(key).filter(Boolean) : [recall(key) ?? ''];
    return texts.map((text) => ({ key, text, time: Number(time), origin }));
  }).sort((one, other) => other.time - one.time);
}

/** @param {Version} version */
export function forget({ key, text }) {
  if (key.endsWith(LIST)) remember(key, textsIn(key).filter((other) => other !== text).join('\0'));
  else localStorage.removeItem(key);
}

export class Draft {
  /** The key that the next save replaces. */
  #key = '';
  #isFromLink;
  /** @type {string | undefined} */
  #sample;
  /** The last text, if the browser has refused it. @type {string | undefined} */
  #unsaved;

  /** @param {string} name */
  constructor(name) {
    this.name = name;
    const versions = versionsOf(name);
    /** The text to begin with: this tab's, or else the reader's last. */
    this.first = tolerating(() => sessionStorage.getItem(name)) ?? this.#own ?? versions.at(0)?.text;
    const version = versions.find(({ text }) => text === this.first);
    this.#isFromLink = version?.origin === 'link';
    if (!version) this.#unsaved = this.first;
  }

  get #own() {
    return versionsOf(this.name).find(({ origin }) => origin !== 'link')?.text;
  }

  /** The reader's last text, while the editor shows a link's in its place. */
  get displaced() {
    return this.#isFromLink ? this.#own : undefined;
  }

  /** Returns whether the text outlives this tab. @param {string} text */
  save(text) {
    tolerating(() => sessionStorage.setItem(this.name, text));
    const versions = versionsOf(this.name);
    // Undo may lead back from a link.
    if (versions.some((old) => old.text === text && old.origin === 'own')) this.#isFromLink = false;
    const origin = text === this.#sample ? 'sample' : this.#isFromLink ? 'link' : 'own';
    // The order must hold also if the clock is set back.
    const time = Math.max(Date.now(), (versions.at(0)?.time ?? 0) + 1);
    const key = [this.name, time, origin, Math.random()].join('@');
    try {
      localStorage.setItem(key, text);
    } catch {
      this.#unsaved = origin === 'sample' ? undefined : text;
      return false;
    }
    const copies = versions.filter((old) => old.origin === origin && (old.text === text || origin === 'sample'));
    copies.forEach(forget);
    localStorage.removeItem(this.#key);
    // A text that was there before stays, whatever this page makes of it.
    this.#key = copies.some((old) => old.key !== this.#key) ? '' : key;
    this.#unsaved = undefined;
    return true;
  }

  /**
   * Keeps the editor's text, before another takes its place. Returns whether that may happen.
   * @param {string} text @param {Origin} origin
   */
  open(text, origin) {
    const isKept = this.#unsaved === undefined || this.save(this.#unsaved);
    if (!isKept && !confirm(t`This browser has refused to keep your text. Replace it all the same?`)) return false;
    tolerating(() => sessionStorage.removeItem(this.name));
    this.#key = '';
    this.#unsaved = undefined;
    this.#isFromLink = origin === 'link';
    this.#sample = origin === 'sample' ? text : undefined;
    return true;
  }

  /** The last text of any tab, unless this tab has one that the browser has refused. */
  get newest() {
    return this.#unsaved ?? versionsOf(this.name).at(0)?.text;
  }
}
