// The ranking: a row for each failure with its cures, and what the numbers rest on.
import { span } from '../../../crates/render/src/explorer/page/run/numbers.js';
import { addChange } from '../playground/edits.js';
import { button, html, set, withCode } from '../shell/explorer.js';
import { said, t, translated } from '../shell/language.js';
import { arrange, showOnce } from './dom.js';
import { FAULTS, effects, happening, levelOf, lossOf, outcome, scopeOf, sentence, whose } from './losses.js';

/**
 * @import { Analysis } from './analysis.js'
 * @import { Architecture } from './app.js'
 * @import { Ranking, Row, Tried } from '../simulator/types.js'
 */

/** What each name in `config.guessed` stands for. @type {Record<string, string>} */
const GUESSES = {
  calls: t`that each request needs every call`, rate: t`the rate of requests`, retries: t`the retries`, time: t`how long services work`,
  timeout: t`the timeouts`, workers: t`the number of workers`,
};

/** A sentence that `impact` has written. @param {string} text */
const told = (text) => withCode(said(text, 'narration of impact', 'services'));

export class RankingView {
  /** A row keeps its element from one text to the next, and so stays open. @type {Map<string, HTMLDetailsElement>} */
  #elements = new Map();

  /** @param {Architecture} app @param {HTMLElement} parent */
  constructor(app, parent) {
    this.app = app;
    this.method = html('p', { class: 'small' });
    this.heads = html('div', { class: 'cells heads', 'aria-hidden': 'true' }, html('span', {}, t`Requests lost if`), ...Object.values(FAULTS).map((name) => html('span', {}, name)));
    this.rows = html('div', { class: 'rows' });
    this.week = html('h2', {}, t`In an ordinary week`);
    this.events = html('div', { class: 'events' });
    this.remarks = html('div', { class: 'remarks' });
    parent.append(this.method, this.heads, this.rows, this.week, this.events, this.remarks);
  }

  /** @param {Analysis} analysis */
  show(analysis) {
    const { rows, ranked } = analysis;
    const ranking = ranked?.summary;
    this.method.textContent = ranking
      ? t`Each failure lasts ${span(ranking.fault_ns)}, and slow means ${ranking.slow} times slower. A request is lost if it fails or takes longer than ${span(ranking.late_after_ns)}. Open a row to play it and to see its cures.`
      : t`Each service and instance is slowed, made to return errors, crashed and cut off in turn.`;
    this.heads.hidden = rows.length === 0;
    this.week.hidden = !ranking?.events.length;
    arrange(this.rows, rows.map((row, position) => this.#row(analysis, row, ranked?.scenarios.rows[position], false)));
    arrange(this.events, ranking?.events.map((row, position) => this.#row(analysis, row, ranked?.scenarios.events[position], true)) ?? []);
    const [guessed, unconfirmed] = ['guessed', 'unconfirmed'].map((key) => [this.app.system?.get('config', key) ?? []].flat().map(String));
    showOnce(this.remarks, [guessed, unconfirmed, ranking], () => [...this.#guesses(guessed), ...this.#unconfirmed(unconfirmed), ...notes(ranking)]);
  }

  /** Opens the worst row of a target. @param {string} target */
  open(target) {
    const [element] = [...this.rows.children, ...this.events.children].filter((row) => row.getAttribute('data-target') === target);
    set(element, { open: '' }).querySelector('summary')?.focus();
    element.scrollIntoView({ block: 'nearest' });
  }

  /** @param {Analysis} analysis @param {Row} row @param {string | undefined} scenario @param {boolean} isEvent */
  #row(analysis, row, scenario, isEvent) {
    const key = `${row.kind} ${row.target} ${isEvent ? row.worst : ''}`;
    const element = this.#elements.get(key) ?? html('details', { name: 'row', 'data-target': row.target }, html('summary', { class: 'cells' }), html('div', { class: 'more' }));
    this.#elements.set(key, element);
    const [summary, more] = /** @type {HTMLElement[]} */ ([...element.children]);
    const faults = isEvent ? [row.worst] : Object.keys(FAULTS);
    const cures = row.cures.filter(({ helps }) => helps).length;
    const parts = new Map(faults.flatMap((fault) => row.faults[fault].parts).map((part) => [part.name, part]));
    const cells = (/** @type {string | undefined} */ part) => faults.map((fault) => {
      const loss = lossOf(row.faults[fault], part);
      const name = html('span', { class: 'unseen' }, isEvent ? '' : ` ${FAULTS[fault]} `);
      return html('span', { 'data-level': levelOf(loss), title: sentence(row, fault) }, name, loss.share_text);
    });
    showOnce(summary, row, () => [
      html('span', { class: 'who' }, html('b', {}, isEvent ? happening(row, row.worst) : row.target), ' ', html('small', {}, isEvent ? '' : scopeOf(row)), ' ',
        ...(faults.some((fault) => row.faults[fault].recovers === false) ? [html('em', { 'data-verdict': 'wrong' }, t`no recovery`)] : []),
        ...(cures > 0 ? [html('em', { class: 'has-cure' }, cures === 1 ? t`1 cure` : t`${cures} cures`)] : [])),
      ...cells(undefined),
      ...[...parts].flatMap(([name, part]) => [html('small', { class: 'part' }, whose(part)), ...cells(name)]),
    ]);
    showOnce(more, [row, scenario, analysis.phase, analysis.hasTriedAll], () => [
      ...faults.map((fault) => {
        const { recovery_ns: recovery, share_ppm: share } = row.faults[fault];
        const recovers = recovery && share > 0 ? t`Recovery takes ${span(recovery)}.` : '';
        return html('div', { class: 'fault' }, html('p', {}, sentence(row, fault), ' ', html('small', {}, recovers)), this.#player(scenario, fault, sentence(row, fault)));
      }),
      ...(row.assumed ? [html('p', { class: 'small' }, t`Assumed:`, ' ', ...told(row.assumed))] : []),
      ...this.#cures(analysis, row, scenario),
    ]);
    return element;
  }

  /** @param {string | undefined} scenario It is known when all rows are. @param {string} variant @param {string} title */
  #player(scenario, variant, title) {
    const attributes = { class: 'button play', name: variant, 'aria-label': t`Play: ${title}`, ...(scenario ? {} : { disabled: '' }) };
    return button(t`Play`, attributes, () => this.app.play({ text: scenario ?? '', variant }, title));
  }

  /** @param {Analysis} analysis @param {Row} row @param {string | undefined} scenario */
  #cures(analysis, row, scenario) {
    if (row.cures.length === 0) {
      const isCurable = levelOf(row.faults[row.worst]) !== 'none' && (row.worst === 'rollout' || (row.worst in FAULTS && !row.assumed));
      if (!isCurable || !analysis.ranked) return [];
      if (analysis.isRunning) return [html('p', { class: 'small' }, t`Trying cures…`)];
      if (analysis.hasTriedAll) return [html('p', { class: 'small' }, t`None of the usual cures fits this failure.`)];
      return [html('div', { class: 'fault' }, html('p', { class: 'small' }, t`No cure was tried for this row.`), button(t`Try cures for all rows`, { class: 'button' }, () => analysis.cureAll()))];
    }
    const harmful = row.cures.filter(({ helps, harm }) => !helps && harm).map((tried) => [t`Not advised: ${translated(tried.cure)}.`, ...effects(row, tried)].join(' '));
    const useless = row.cures.filter(({ helps, harm }) => !helps && !harm).map(({ cure }) => translated(cure)).join('; ');
    const failed = [...harmful, ...(useless ? [t`No help: ${useless}.`] : [])].map((text) => html('p', { class: 'small' }, text));
    return [html('h3', {}, t`Cures if ${happening(row, row.worst)}`), ...row.cures.filter(({ helps }) => helps).map((tried, index) => this.#cure(row, tried, scenario, index === 0)), ...failed];
  }

  /** @param {Row} row @param {Tried} tried @param {string | undefined} scenario @param {boolean} isFirst */
  #cure(row, tried, scenario, isFirst) {
    const { app } = this;
    const name = translated(tried.cure);
    const apply = () => {
      if (!app.edit(({ text }) => addChange(text, `${row.target}: ${tried.cure}`, tried.changes))) return;
      app.notices.show('plain', t`Applied to ${row.target}: ${name}.`, [t`Undo`, () => app.editor.undo()]);
      app.notices.buttons.querySelector('button')?.focus();
    };
    const manifests = tried.manifests.map((text) => html('pre', {}, text));
    // The name of a cure does not say all that it sets, such as the timeout that a breaker needs.
    return html('div', { class: 'cure' }, html('h4', {}, name), html('p', {}, effects(row, tried).join(' ')), html('pre', {}, tried.changes.join('\n')),
      ...(isFirst ? [] : [html('p', { class: 'small' }, t`It may have a price: only the first cure was tried against the failures of other rows. Apply it, and compare the ranking.`)]),
      ...(tried.caveat ? [html('p', { class: 'small' }, ...told(tried.caveat))] : []),
      html('div', { class: 'wide' }, button(t`Apply`, { class: 'button primary', name: tried.cure, 'aria-label': t`Apply: ${name}` }, apply),
        this.#player(scenario, `${row.worst}, with ${tried.cure}`, t`If ${happening(row, row.worst)}, with ${name}: ${outcome(tried.result)}.`)),
      ...(manifests.length > 0 ? [html('details', {}, html('summary', {}, t`The same change for your own files`), ...manifests)] : []));
  }

  /** @param {string[]} names */
  #guesses(names) {
    const items = names.map((name) => {
      const what = Object.hasOwn(GUESSES, name) ? GUESSES[name] : name;
      return { what, action: t`Mark as corrected`, label: t`Mark as corrected: ${what}` };
    });
    const advice = t`A number with ~ rests on one of these guesses. Put in your own values, then mark the guess as corrected.`;
    return this.#checklist('guessed', t`Guessed by the import`, advice, items);
  }

  /** @param {string[]} names Of services and queues, and of calls such as `cart -> db`. */
  #unconfirmed(names) {
    const items = names.map((name) => name.replace(' -> ', ' → ')).map((what) => ({ what, action: t`Confirm`, label: t`Confirm: ${what}` }));
    const advice = t`The import has little or no evidence for these services, queues and calls. Confirm those that your system has, and delete the others in the drawing.`;
    return this.#checklist('unconfirmed', t`Not confirmed`, advice, items);
  }

  /** The items of a list in `config`, each with a button that takes it out. @param {string} key @param {string} title @param {string} advice @param {Record<string, string>[]} items */
  #checklist(key, title, advice, items) {
    const drop = (/** @type {number} */ index) => this.app.edit((system) => system.set(['config', key], [system.get('config', key)].flat().toSpliced(index, 1)));
    const lines = items.map(({ what, action, label }, index) => html('li', { class: 'fault' }, html('p', {}, what), button(action, { class: 'button', 'aria-label': label }, () => drop(index))));
    return lines.length > 0 ? [html('h2', {}, title), html('p', { class: 'small' }, advice), html('ul', { class: `guesses ${key}` }, ...lines)] : [];
  }
}

/** @param {Ranking | undefined} ranking */
function notes(ranking) {
  if (!ranking) return [];
  const isStopped = [...ranking.rows, ...ranking.events].some((row) => Object.values(row.faults).some(({ recovers }) => recovers === null));
  const all = [
    ...(isStopped ? [t`Runs with a ? reached their limit of events. Lower the rate, or use the command \`faultlab impact\`.`] : []), ...ranking.notes,
    ...(ranking.notes.some((note) => note.includes('--')) ? [t`These notes name flags of the command \`faultlab impact\`. On this page, the menu for the length of failures takes the place of \`--for\`.`] : []),
    t`Unless a note says otherwise, each number comes from one simulated run. Only one thing fails at a time, and the faults in the text are left out.`,
  ];
  return [html('h2', {}, t`What the numbers do not say`), html('ul', {}, ...all.map((note) => html('li', {}, ...told(note))))];
}
