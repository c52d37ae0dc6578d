// Elements of the call graph. Texts become text nodes, whatever they contain.

/** @typedef {Record<string, string | number>} Attributes */

/** Sets attributes. @template {Element} E @param {E} element @param {Attributes} attributes */
export function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return element;
}

/** @template {keyof HTMLElementTagNameMap} T @param {T} tag @param {Attributes} [attributes] @param {...(Node | string)} children */
export function html(tag, attributes = {}, ...children) {
  const element = set(document.createElement(tag), attributes);
  element.append(...children);
  return element;
}

/** @template {keyof SVGElementTagNameMap} T @param {T} tag @param {Attributes} [attributes] @param {...(Node | string)} children */
export function svg(tag, attributes = {}, ...children) {
  const element = set(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes);
  element.append(...children);
  return element;
}

/** @param {string} text @param {Attributes} attributes @param {() => void} act */
export function button(text, attributes, act) {
  const element = html('button', attributes, text);
  element.addEventListener('click', act);
  return element;
}

/** A text in which backticks enclose code. @param {string} text */
export function withCode(text) {
  return text.split('`').map((part, index) => (index % 2 === 1 ? html('code', {}, part) : part));
}
