// Ways to draw again without taking the focus, or a click that has begun, from the reader.
import { html, withCode } from '../shell/explorer.js';

/** How many names a notice or a button lists. */
const MOST_NAMES = 5;

export const firstFew = (/** @type {string[]} */ names) => [...names.slice(0, MOST_NAMES), ...(names.length > MOST_NAMES ? ['…'] : [])].join(', ');

/** Replaces the children, and gives the focus to the element with the same `name`. @param {HTMLElement} parent @param {(Node | string)[]} children */
export function refill(parent, children) {
  const name = parent.contains(document.activeElement) && document.activeElement?.getAttribute('name');
  parent.replaceChildren(...children);
  if (name) /** @type {HTMLElement | null} */ (parent.querySelector(`[name="${CSS.escape(name)}"]`))?.focus({ preventScroll: true });
}

/** @type {WeakMap<HTMLElement, string>} */
const shown = new WeakMap();

/** Refills an element only if what it shows has changed. @param {HTMLElement} parent @param {unknown} data @param {() => (Node | string)[]} children */
export function showOnce(parent, data, children) {
  const key = JSON.stringify(data) ?? '';
  if (shown.get(parent) !== key) refill(parent, children());
  shown.set(parent, key);
}

/** Makes these the children, and moves as few as it can. @param {HTMLElement} parent @param {HTMLElement[]} children */
export function arrange(parent, children) {
  for (const old of [...parent.children]) if (!children.includes(/** @type {HTMLElement} */ (old))) old.remove();
  children.forEach((child, position) => parent.children[position] === child || parent.insertBefore(child, parent.children[position] ?? null));
}

/** Why something did not work. @param {{ message: string, help?: string }} refusal */
export function reasons({ message, help = '' }) {
  const capitalised = (/** @type {string} */ text) => text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
  return [message, help].filter(Boolean).map((text) => html('p', {}, ...withCode(capitalised(text))));
}
