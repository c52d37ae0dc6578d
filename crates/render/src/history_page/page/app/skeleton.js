// The elements that the page consists of.
import { h, icon, tabbedPanel } from '../../../explorer/page/panel/dom.js';
import { grouped } from '../../../explorer/page/run/numbers.js';
import { T } from '../text/strings.js';

const THEME = ['M8 2.5a5.5 5.5 0 1 0 0 11z', '!M8 2.5a5.5 5.5 0 0 1 0 11z'];

/** Builds them. @param {HTMLElement} root @param {import('./page.js').Page} page */
export function skeleton(root, page) {
  const search = h('input', {
    type: 'search', placeholder: T.search, 'aria-label': T.searchLabel, value: page.store.view.search,
    oninput: (event) => page.store.set({ search: event.target.value }),
    onkeydown: (event) => event.key === 'Enter' && page.walk.nextHit(event.shiftKey ? -1 : 1),
  });
  const hits = h('output');
  const parts = {
    search, hits, bar: h('div.bar', { role: 'toolbar' }), diagram: h('div.diagram'), overview: h('div.overview'),
    legend: h('div.legend', { role: 'group', 'aria-label': T.legend }), status: h('div.unseen', { role: 'status', 'aria-live': 'polite' }),
    ...tabbedPanel(page, ['operation', 'order', 'verdict'], T),
  };
  root.replaceChildren(
    h('header', {}, h('div.titles', {}, title(page)),
      h('div.tools', {}, h('div.search', {}, search, hits),
        h('button.button', { title: T.theme, 'aria-label': T.theme, onclick: () => page.switchTheme() }, icon(...THEME)),
        h('button.button', { title: T.help, 'aria-label': T.help, onclick: () => page.toggleHelp() }, '?'))),
    ...card(page),
    parts.bar,
    h('div.body', {}, h('div.left', {}, parts.overview, parts.legend, parts.diagram), parts.panel),
    parts.status);
  return parts;
}

function title({ history }) {
  const { head } = history;
  const unit = head.transactions ? T.transactions : T.operations;
  const keys = head.keys.length > 1 ? T.keysJudged(grouped(head.keys.length)) : '';
  return h('div', {}, h('div.title', {}, h('h1', { title: head.title }, head.title), h(`span.badge.${head.verdict}`, {}, T.verdict[head.verdict])),
    h('p.facts', {}, T.facts(head.model, grouped(history.count), unit, grouped(head.processes.length)) + keys));
}

/** What was found, in a sentence. */
function card({ history: { head } }) {
  if (head.verdict === 'pass') return [];
  return [h('div.cards', {}, h('div.card.verdict', { class: head.verdict }, h('span.cross', {}, head.verdict === 'fail' ? '✕' : '?'), h('span.found', {}, head.headline)))];
}
