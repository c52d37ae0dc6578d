// Messages that are under way at the chosen event.
import { h } from './dom.js';
import { NONE, OUTCOME } from '../run/kinds.js';
import { under } from '../run/messages.js';
import { span } from '../run/numbers.js';
import { nameOf, nodeName, textOf } from '../run/words.js';
import { T } from '../text/strings.js';

const MOST = 30;

/** @param {import('../app/page.js').Page} page */
export function flight(page, model, row) {
  const { run, messages } = model;
  const end = model.eventOf(row).end;
  const time = run.time[end];
  // Beyond the end of the trace this is unknown.
  if (time > model.horizon) return [];
  const crashed = (node, since) => model.crashedSince(node, since, end);
  const { flying, waiting } = under(messages, end, time, crashed);
  flying.sort((one, other) => messages.arrives[one] - messages.arrives[other]);
  const list = (found, tell) => [
    h('ul.flight', {}, found.slice(0, MOST).map((i) => entry(page, model, i, tell(i)))),
    found.length > MOST && h('p.muted.small', {}, T.more(found.length - MOST)),
  ];
  const between = (i) => [nodeName(run, messages.from[i]), nodeName(run, messages.to[i])];
  const held = (i) => messages.end[i] === NONE && messages.outcome[i] === OUTCOME.OPEN && messages.arrives[i] >= model.horizon;
  return [
    h('h3', {}, `${T.flight} · ${flying.length}`),
    flying.length === 0 && h('p.muted', {}, T.nothingInFlight),
    ...list(flying, (i) => (held(i) ? T.heldLine(...between(i)) : T.flightLine(...between(i), span(messages.arrives[i] - time)))),
    ...(waiting.length > 0 ? [h('h3', {}, `${T.waitingTitle} · ${waiting.length}`), ...list(waiting, (i) => between(i).join(' → '))] : []),
  ];
}

function entry(page, model, i, text) {
  const { run, messages } = model;
  const row = messages.send[i];
  return h('li', {}, h('span.swatch', { background: page.kinds.get(nameOf(run, row)) ?? page.colours.quiet }),
    h('div', {}, h('button.linklike', { onclick: () => page.choose(row) }, text), h('span.text', {}, textOf(run, row))));
}
