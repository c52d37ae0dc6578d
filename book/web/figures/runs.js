// A live figure of runs: the reader's run takes the place of one panel, and gets a row in the table.
import { drawOver } from '../../generator/draw/charts.js';
import { brokenOf, mostOf, numbersOf, seenOf, standingOf } from '../../generator/numbers.js';
import { edition, said, t, translated } from '../shell/language.js';
import { scenarioText } from '../simulator/client.js';
import { addressOf } from '../simulator/files.js';
import { element, parsed, quoted, rowOf, standIn } from './dom.js';

/**
 * @typedef {import('../simulator/types.js').Finished | import('../simulator/types.js').Panicked} Result
 * @typedef {import('../../generator/figures/sliders.js').LiveRuns} LiveRuns
 */

/** @param {Result} result @param {string[]} names */
function numbersIn(result, names) {
  if (result.panicked) return names.map(() => t`none`);
  const numbers = numbersOf(result.summary);
  return names.map((name) => (name.startsWith('most:') ? mostOf(result.summary.gauges, name) : translated(numbers[name] ?? 'none')));
}

/** What broke, or how the properties stand that break in the still figure. @param {Result} result @param {string[]} atStake */
function verdictOf({ summary }, atStake) {
  const broken = new Set([...brokenOf(summary).map(({ name }) => name), ...atStake.filter((name) => standingOf(summary, name) === 'broken')]);
  if (broken.size > 0) return [element('span', { className: 'broken' }, '✗'), ...[...broken].flatMap((name) => [' ', element('code', {}, name)])];
  const open = atStake.filter((name) => standingOf(summary, name) !== 'held');
  const kept = open.length < atStake.length ? [element('span', { className: 'held' }, '✓'), ' ', t`not violated`] : [];
  return [...kept, ...(open.length > 0 ? [element('small', {}, ' ', t`not checked here: ${open.join(', ')}`)] : [])];
}

/**
 * @param {HTMLElement} figure @param {LiveRuns} live
 * @returns {import('./control.js').View<Result>}
 */
export function runsView(figure, live) {
  const { scenario, variant, set, show, numbers, atStake } = live;
  const stillPanel = figure.querySelector('.panels')?.children[live.panel];
  const panel = stillPanel && standIn(stillPanel);
  const table = /** @type {HTMLTableElement} */ (figure.querySelector('table'));
  const rows = element('tbody', { className: 'changed' });
  const found = element('p', { className: 'changed' });
  table.append(rows);
  figure.querySelector('.table-wrapper + p')?.classList.add('still');
  (table.closest('.table-wrapper') ?? table).after(found);

  /** @param {string} name @param {Result} result */
  const row = (name, result) => rowOf(table, [[name], ...numbersIn(result, numbers).map((value) => [value]), verdictOf(result, atStake)]);

  return {
    async compute(changes, simulator) {
      const text = await scenarioText(scenario);
      const gauges = numbers.some((name) => name.startsWith('most:'));
      return simulator.figure({ text, variant, set: [...set, ...changes] }, { charts: show.length > 0, gauges });
    },

    show(result, before, names) {
      const { sketch } = result;
      const charts = sketch ? show.map((name, index) => parsed(drawOver(name, sketch, before?.sketch, live.tops[index]))) : [];
      panel?.replaceChildren(element('b', {}, t`${translated(live.name)}: ${names.now}`), ...charts);
      const now = row(t`${translated(live.name)}: ${names.now}`, result);
      rows.replaceChildren(now, ...(before ? [row(t`Before: ${names.before}`, before)] : []));
      const [first] = brokenOf(result.summary);
      const label = (/** @type {string} */ word) => element('strong', {}, t`${word}:`, ' ');
      const seen = first && seenOf({ ...first, seen: said(first.seen ?? 'it never happened', 'violations') }).replace(/。$/, '');
      found.replaceChildren(...(first ? [label(t`Promised`), t`${translated(first.claim)}.`, element('br', {}), label(t`Found`), t`${seen}.`] : []));
      return [...now.cells].map((cell, column) => `${column > 0 ? table.rows[0].cells[column].textContent : ''} ${cell.textContent}`).join(';');
    },

    command(changes) {
      const options = [...set, ...changes].map((change) => ` --set ${quoted(change)}`);
      return `faultlab run ${quoted(variant ? `${scenario}#${variant}` : scenario)}${options.join('')}`;
    },

    link(changes) {
      // The scenario comes last, so that a link that is cut short cannot open it with fewer settings.
      const fields = [...(variant ? [['variant', variant]] : []), ...[...set, ...changes].map((change) => ['set', change]), ['scenario', scenario]];
      return addressOf(`../${edition()}playground.html#${new URLSearchParams(fields)}`);
    },
  };
}
