// The chosen operation: what was asked, when, what came back, and what is wrong with it.
import { fill, h } from '../../../explorer/page/panel/dom.js';
import { grouped, span } from '../../../explorer/page/run/numbers.js';
import { NONE, OUTCOME } from '../data/history.js';
import { asked, isTransaction, keyName } from '../data/words.js';
import { T } from '../text/strings.js';
import { begun, ended } from '../view/moments.js';

/** Fills the panel's first page. @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showOperation(parent, page) {
  const { row } = page.store.view;
  if (row === NONE) {
    fill(parent, h('p.muted', {}, T.nothingChosen));
    return;
  }
  const actions = h('div.actions', {}, h('button.button.plain', { onclick: () => page.zoomToOperation() }, T.zoomTo),
    page.order?.place[row] > 0 && h('button.button.plain', { onclick: () => { page.walk.to(page.order.place[row]); page.store.set({ tab: 'order' }); } }, T.toOrder));
  fill(parent, h('h2', {}, asked(page.history, row)), facts(page, row), actions, states(page, row), wrong(page, row));
}

function facts(page, row) {
  const { history, order } = page;
  const list = h('dl.facts-list');
  const fact = (name, value) => list.append(h('dt', {}, T.facts2[name]), h('dd', {}, value));
  const text = (number) => history.texts.get(number);
  const isOk = history.outcome[row] === OUTCOME.OK;
  fact('process', history.head.processes[history.process[row]]);
  fact('function', history.head.functions[history.function[row]]);
  if (history.key[row] !== NONE) fact('key', keyName(history, history.key[row]));
  fact('argument', operations(history, text(history.argument[row])));
  fact('result', isOk ? operations(history, text(history.answer[row])) : T.noResult);
  fact('outcome', T.outcomes[history.outcome[row]]);
  fact('invoked', begun(history, row));
  fact('completed', ended(history, row));
  if (history.head.timed && history.completed[row] !== NONE) fact('took', span(Math.max(0, history.endTime[row] - history.time[row])));
  if (order && (page.store.view.key === NONE || history.key[row] === page.store.view.key)) {
    fact('place', order.place[row] > 0 ? T.placeOf(grouped(order.place[row]), grouped(order.steps.length)) : T.notPlaced);
  }
  return list;
}

/** The small operations of a transaction stand below each other. */
function operations(history, text) {
  return isTransaction(history) ? text.split(' · ').map((one) => h('div', {}, one)) : text;
}

/** What the object held before the operation and holds after it. */
function states({ order, walk }, row) {
  const place = order?.place[row] ?? 0;
  if (place === 0) return null;
  const told = (step) => { const state = walk.stateAfter(step); return state === null ? T.notRecorded : T.object(state); };
  return h('dl.facts-list', {}, h('dt', {}, T.stateBefore), h('dd', {}, told(place - 1)), h('dt', {}, T.stateAfter), h('dd', {}, told(place)));
}

/** What the operation contradicts, if it is part of what is wrong. */
function wrong(page, row) {
  const found = page.contradiction;
  if (!found || !found.rows.includes(row)) return null;
  const steps = found.cycle.filter(({ from, to }) => from === row || to === row);
  if (steps.length > 0) return [h('h3', {}, found.title), h('ul.reasons', {}, steps.map(({ reason }) => h('li', {}, reason)))];
  if (!found.culprits.includes(row)) return null;
  return [h('h3', {}, T.conflict), h('p.why', {}, found.why), found.story.map((sentence) => h('p.muted', {}, sentence))];
}
