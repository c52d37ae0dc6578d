// Elements from data. Texts become text nodes, whatever they contain.

/**
 * An element.
 * @param {string} name A tag, with classes after dots: `div.card.wide`.
 * @param {Record<string, any>} [props] Properties, `on…` listeners, and attributes where there is no such property.
 * @param {...any} children Elements, texts, nothings, and lists of those.
 * @returns {any}
 */
export function h(name, props, ...children) {
  const [tag, ...classes] = name.split('.');
  const element = document.createElement(tag);
  if (classes.length > 0) element.className = classes.join(' ');
  for (const [key, value] of Object.entries(props ?? {})) {
    if (value === undefined || value === null) continue;
    if (key.startsWith('on')) element.addEventListener(key.slice(2), value);
    else if (key === 'class') element.classList.add(...value.split(' ').filter(Boolean));
    else if (key === 'background') element.style.background = value;
    else if (key in element && !key.startsWith('aria') && key !== 'role' && key !== 'list') element[key] = value;
    else element.setAttribute(key, value);
  }
  for (const child of children.flat(Infinity)) {
    if (child !== null && child !== undefined && child !== false) element.append(child);
  }
  return element;
}

/** What can take the focus. Buttons that are switched off count, so that the others keep their places when one is. */
const FOCUSABLE = 'a[href], button, input, select, textarea, summary, [tabindex]';

/** Replaces what an element contains. If the focus was within, what now stands in its place has it: who works by keyboard goes on from there. */
export function fill(element, ...children) {
  const within = () => [...element.querySelectorAll(FOCUSABLE)];
  const held = document.activeElement;
  const place = held !== element && element.contains(held) ? within().indexOf(held) : -1;
  element.replaceChildren(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  if (place >= 0) within()[place]?.focus({ preventScroll: true });
}

const SVG = 'http://www.w3.org/2000/svg';

/** A small drawing of lines; a path that begins with `!` is filled. @param {string[]} paths */
export function icon(...paths) {
  const svg = document.createElementNS(SVG, 'svg');
  svg.setAttribute('viewBox', '0 0 16 16');
  svg.setAttribute('aria-hidden', 'true');
  for (const path of paths) {
    const line = document.createElementNS(SVG, 'path');
    line.setAttribute('d', path.replace(/^!/, ''));
    if (path.startsWith('!')) line.setAttribute('class', 'solid');
    svg.append(line);
  }
  return svg;
}

/** A panel with a tab for each name. The second one holds a table. @param {string[]} names */
export function tabbedPanel(page, names, texts) {
  const pages = Object.fromEntries(names.map((name) => [name, h('div.page', {
    id: `page-${name}`, role: 'tabpanel', 'aria-labelledby': `tab-${name}`, class: name === names[1] ? 'table' : '', hidden: true,
  })]));
  const tabs = Object.fromEntries(names.map((name) => [name, h('button.tab', {
    id: `tab-${name}`, role: 'tab', 'aria-controls': `page-${name}`, onclick: () => page.store.set({ tab: name }),
  }, texts.tabs[name])]));
  const move = (event) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const name = names[(names.indexOf(page.store.view.tab) + step + names.length) % names.length];
    page.store.set({ tab: name });
    tabs[name].focus();
  };
  const list = h('div.tabs', { role: 'tablist', onkeydown: move }, names.map((name) => tabs[name]));
  return { panel: h('aside.panel', { 'aria-label': texts.panelLabel }, list, names.map((name) => pages[name])), pages, tabs };
}
