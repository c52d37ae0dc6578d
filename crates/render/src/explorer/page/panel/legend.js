// What the colours of arrows and bars mean; a click hides a kind of message, another shows it again.
import { fill, h } from './dom.js';
import { T } from '../text/strings.js';

/** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showLegend(parent, page) {
  const { filter } = page.store.view;
  const toggle = (word) => () => {
    const kinds = new Set(filter.kinds);
    if (!kinds.delete(word)) kinds.add(word);
    page.store.set({ filter: { ...filter, kinds } });
  };
  const kinds = [...page.kinds].map(([word, colour]) => h('button.key', { 'aria-pressed': String(!filter.kinds.has(word)), onclick: toggle(word) },
    h('span.stroke', { background: colour }), word));
  const asked = page.models.some((model) => model.operations.count > 0);
  const results = asked ? T.results.map((word, result) => h('span.key', {}, h('span.swatch', { background: page.colours.results[result] }), word)) : [];
  fill(parent, kinds, kinds.length > 0 && asked && h('span.gap'), results);
}
