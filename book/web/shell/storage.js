// What the browser keeps between visits. It may refuse: in a private window, or when it is full.

/** @typedef {'localStorage' | 'sessionStorage'} Place */

/** What is kept here outlives a reload, but not its tab, and no other tab can replace it. */
export const THIS_TAB = 'sessionStorage';

/** @param {string} key @param {Place} [place] */
export function recall(key, place = 'localStorage') {
  try {
    return globalThis[place].getItem(key);
  } catch {
    return null;
  }
}

/** Returns whether the value was kept. @param {string} key @param {string} value @param {Place} [place] */
export function remember(key, value, place = 'localStorage') {
  try {
    globalThis[place].setItem(key, value);
    return true;
  } catch {
    return false;
  }
}

/** The text of an editor: this tab's own, or in a new tab the last that was edited in any. @param {string} key */
export function recallDraft(key) {
  return recall(key, THIS_TAB) ?? recall(key);
}

/** Returns whether the text outlives this tab. @param {string} key @param {string} text */
export function rememberDraft(key, text) {
  remember(key, text, THIS_TAB);
  return remember(key, text);
}
