// What the browser keeps between visits. It may refuse: in a private window, or when it is full.

/** @param {string} key */
export function recall(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/** Returns whether the value was kept. @param {string} key @param {string} value */
export function remember(key, value) {
  try {
    localStorage.setItem(key, value);
    return true;
  } catch {
    return false;
  }
}

/** The text of an editor: this tab's own, or in a new tab the last that was edited in any. @param {string} key */
export function recallDraft(key) {
  try {
    return sessionStorage.getItem(key) ?? recall(key);
  } catch {
    return recall(key);
  }
}

/** Keeps it so that an edit in another tab cannot replace it here. Returns whether it outlives this tab. @param {string} key @param {string} text */
export function rememberDraft(key, text) {
  try {
    sessionStorage.setItem(key, text);
  } catch {
    // The other copy may still be kept.
  }
  return remember(key, text);
}
