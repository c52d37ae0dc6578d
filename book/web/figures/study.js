// A live study: its table with the reader's parameters.
import { drawBars, resultsOf } from '../../generator/draw/bars.js';
import { capital } from '../../generator/text.js';
import { said, t, translated, withNumbersApart } from '../shell/language.js';
import { element, parsed, quoted, rowOf, standIn } from './dom.js';

/** A case has the translation of its title in the still figure, whatever its numbers are. @param {string} title */
function titleOf(title) {
  return said(withNumbersApart(translated(title)), 'studies');
}

/** A study makes many runs. */
const PATIENCE = 20;

/**
 * @param {HTMLElement} figure @param {import('../../generator/figures/sliders.js').LiveStudy} live
 * @returns {import('./control.js').View<import('../../generator/draw/bars.js').Result[]>}
 */
export function studyView(figure, { study, pattern, set, trials, cases }) {
  const table = /** @type {HTMLTableElement} */ (figure.querySelector('table'));
  const rows = standIn(table.tBodies[0]);
  /** All parameters, each once. @param {string[]} changes */
  const parameters = (changes) => [...new Map([...set, ...changes].map((change) => [change.split('=')[0], change])).values()];

  return {
    async compute(changes, simulator) {
      return resultsOf(await simulator.study(pattern, study, { set: parameters(changes), trials, patience: PATIENCE }), cases);
    },

    show(results, before) {
      rows.replaceChildren(...drawBars(results, before).map(([bar, expected, measured], index) => {
        const { title, agrees } = results[index];
        const deviation = agrees === false ? element('small', { className: 'broken' }, ' ✗ ', t`deviates`) : '';
        return rowOf(table, [[titleOf(capital(title)), parsed(bar)], [expected], [parsed(measured), deviation]]);
      }));
      return [...rows.rows].map(({ cells }) => `${cells[0].textContent}: ${cells[2].textContent}`).join('; ');
    },

    command: (changes) => ['faultlab reproduce', study, ...parameters(changes).map(quoted), ...(trials ? ['--trials', trials] : [])].join(' '),
  };
}
