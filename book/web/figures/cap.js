// The live CAP laboratory.
import { cellsOf, drawStore } from '../../generator/draw/cap.js';
import { t, translated } from '../shell/language.js';
import { element, parsed, rowOf, standIn } from './dom.js';

/**
 * @param {HTMLElement} figure @param {import('../../generator/figures/sliders.js').LiveCap} live
 * @returns {import('./control.js').View<import('../../generator/draw/cap.js').Store[]>}
 */
export function capView(figure, live) {
  const stillPanels = /** @type {Element} */ (figure.querySelector('.panels'));
  const panels = standIn(stillPanels);
  const table = /** @type {HTMLTableElement} */ (figure.querySelector('table'));
  const rows = standIn(table.tBodies[0]);

  return {
    compute: (set, simulator) => Promise.all(live.stores.map(({ store, pattern }) => simulator.cap(pattern, store, { set }))),

    show(stores, before, names) {
      panels.replaceChildren(...stores.map((store, index) => {
        return element('div', {}, stillPanels.children[index].children[0].cloneNode(true), parsed(drawStore(store)));
      }));
      rows.replaceChildren(...stores.map((store, index) => {
        const earlier = cellsOf(before?.[index] ?? store);
        const cells = cellsOf(store).map((cell, column) => [cell, cell === earlier[column] ? '' : element('small', {}, ' ', t`was ${earlier[column]}`.replace(' ', '\u00a0'))]);
        return rowOf(table, [[translated(store.title)], ...cells]);
      }));
      return t`The table has the results for ${names.now}.`;
    },

    command: (changes) => ['faultlab cap', ...changes.map((change) => `--${change.replace('=', ' ')}`)].join(' '),
  };
}
