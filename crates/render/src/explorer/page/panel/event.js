// The chosen event: what it was, where it came from, what it did.
import { fill, h } from './dom.js';
import { nodeCards } from './nodes.js';
import { flight } from './flight.js';
import { isHindsight, standsAlone } from '../run/causality.js';
import { NONE, OUTCOME_NAMES, WHAT } from '../run/kinds.js';
import { grouped, moment, span } from '../run/numbers.js';
import { nodeName, words } from '../run/words.js';
import { T } from '../text/strings.js';

/** Fills the panel's first page. @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showEvent(parent, page) {
  const { view } = page.store;
  const model = page.model;
  if (view.row === NONE) {
    fill(parent, h('p.muted', {}, T.nothingChosen));
    return;
  }
  fill(parent, ...eventCard(page, model, view.row), ...nodeCards(page, model, view.row), ...flight(page, model, view.row));
}

function eventCard(page, model, row) {
  const { run } = model;
  const facts = h('dl.facts-list');
  const fact = (name, ...value) => facts.append(h('dt', {}, name), h('dd', {}, ...value));
  fact(T.time, moment(run.time[row]));
  const message = model.messages.byRow[row];
  if (message !== NONE) messageFacts(page, model, row, message, fact);
  if (!standsAlone(run, row)) fact(T.cause, cause(page, model, row));
  return [
    h('h2', {}, run.node[row] === NONE ? words(run, row) : `${nodeName(run, run.node[row])} ${words(run, row)}`),
    h('p.muted.small', {}, T.eventTitle(run.id[row])),
    facts,
    ...effects(page, model, row),
    actions(page, model),
  ];
}

function messageFacts(page, model, row, message, fact) {
  const { run, messages } = model;
  const link = (to) => h('button.linklike', { onclick: () => page.choose(to) }, moment(run.time[to]));
  const [send, end] = [messages.send[message], messages.end[message]];
  if (row !== send) fact(T.sentAt, link(send));
  fact(T.outcome, T.outcomes[OUTCOME_NAMES[messages.outcome[message]]] + (messages.copy[message] ? `, ${T.secondCopy}` : ''));
  if (row === send && end !== NONE) fact(T.handledAt, link(end));
  if (end !== NONE) fact(T.took, span(messages.arrives[message] - messages.sent[message]));
  if (end !== NONE && run.what[end] === WHAT.DELIVER && run.n[end] > 0) fact(T.waited, span(run.n[end]));
}

function cause(page, model, row) {
  const { run } = model;
  const from = run.cause[row];
  if (from === NONE) return T.noCause;
  const text = `${nodeName(run, run.node[from])} ${words(run, from)}`;
  return h('button.linklike', { onclick: () => page.choose(from) }, `${moment(run.time[from])}, ${text}`);
}

/** What the event did, as a list to go to. */
function effects(page, model, row) {
  const { begin, end } = model.eventOf(row);
  if (begin === end) return [];
  const entries = [];
  for (let at = begin; at <= Math.min(end, begin + 60); at++) {
    entries.push(h('li', {}, h('button', { class: at === row ? 'chosen' : '', onclick: () => page.choose(at) }, words(model.run, at))));
  }
  const more = end - begin - 60;
  return [h('h3', {}, T.effects), h('ul.effects', {}, entries), more > 0 && h('p.muted.small', {}, T.more(grouped(more)))];
}

function actions(page, model) {
  const { view } = page.store;
  if (standsAlone(model.run, view.row)) return h('p.muted', {}, isHindsight(model.run, view.row) ? T.hindsight : T.causeLeftOut);
  const button = (kind, text, title) => h('button.button.plain', {
    title, 'aria-pressed': String(view.causal === kind), onclick: () => page.store.set({ causal: view.causal === kind ? '' : kind }),
  }, text);
  const count = page.within ? page.within.reduce((sum, one) => sum + one, 0) : 0;
  return h('div', {},
    h('div.actions', {}, button('past', T.showPast, T.pastLong), button('future', T.showFuture, T.futureLong),
      view.causal && h('button.button', { onclick: () => page.store.set({ causal: '' }) }, T.clear)),
    view.causal && h('p.muted.small', {}, T.causality(grouped(count), grouped(model.run.count))));
}
