// Everything by keyboard.
import { NONE } from '../data/history.js';

/** @param {import('./page.js').Page} page */
export function listenToKeys(page) {
  const { store, walk } = page;
  /** @type {Record<string, () => void>} */
  const acts = {
    ArrowRight: () => walk.step(1), ArrowLeft: () => walk.step(-1), Home: () => walk.to(0), End: () => walk.to(Infinity),
    ']': () => walk.neighbour(1, true), '[': () => walk.neighbour(-1, true),
    v: () => walk.toCulprit(), k: () => walk.nextKey(1), K: () => walk.nextKey(-1),
    r: () => page.toggleRelevant(), o: () => page.switchAxis(),
    '+': () => page.zoom(1 / 1.6), '=': () => page.zoom(1 / 1.6), '-': () => page.zoom(1.6), '−': () => page.zoom(1.6),
    0: () => store.zoomAll(), z: () => page.zoomToOperation(),
    'Shift+ArrowRight': () => store.panBy(0.25), 'Shift+ArrowLeft': () => store.panBy(-0.25),
    'Shift+ArrowDown': () => page.scrollBy(60), 'Shift+ArrowUp': () => page.scrollBy(-60),
    '/': () => page.parts.search.focus(),
    1: () => store.set({ tab: 'operation' }), 2: () => store.set({ tab: 'order' }), 3: () => store.set({ tab: 'verdict' }),
    l: () => page.switchTheme(), '?': () => page.toggleHelp(), Escape: () => escape(page),
  };
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    const within = /** @type {HTMLElement} */ (event.target);
    const writing = within.matches?.('input[type="search"], select');
    if (writing && event.key !== 'Escape') return;
    if (page.help?.open && event.key !== '?' && event.key !== 'Escape') return;
    // Arrows within the tabs belong to the tabs.
    if (within.closest?.('[role="tablist"]') && event.key.startsWith('Arrow')) return;
    const act = acts[event.shiftKey && event.key.startsWith('Arrow') ? `Shift+${event.key}` : event.key];
    if (!act) return;
    event.preventDefault();
    if (writing) within.blur();
    act();
  });
}

/** Closes what is open, or else chooses nothing. */
function escape(page) {
  if (page.help?.open) page.help.close();
  else if (page.store.view.search) page.store.set({ search: '' });
  else page.store.set({ row: NONE, step: NONE });
}
