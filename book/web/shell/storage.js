// What the browser keeps between visits. It may refuse: in a private window, or when it is full.

/** @template T @param {() => T} use @returns {T | undefined} Nothing if the browser refuses. */
export function tolerating(use) {
  try {
    return use();
  } catch {
    return undefined;
  }
}

/** What the browser has refused lasts until the page is left. @type {Map<string, string>} */
const refused = new Map();

/** @param {string} key */
export function recall(key) {
  return refused.get(key) ?? tolerating(() => localStorage.getItem(key)) ?? null;
}

/** For settings and progress. What the reader types belongs in a `Draft`. @param {string} key @param {string} value */
export function remember(key, value) {
  refused.set(key, value);
  tolerating(() => {
    localStorage.setItem(key, value);
    refused.delete(key);
  });
}
