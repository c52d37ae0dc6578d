// The elements that the page consists of.
import { badge, cards } from '../panel/cards.js';
import { h, icon, tabbedPanel } from '../panel/dom.js';
import { grouped, moment, span } from '../run/numbers.js';
import { T } from '../text/strings.js';
import { translated } from '../text/gettext.js';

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
    charts: h('div.charts', { role: 'region', 'aria-label': T.charts, tabIndex: 0 }),
    request: h('div.request', { hidden: true, role: 'region', 'aria-label': T.request.show }), legend: h('div.legend', { role: 'group', 'aria-label': T.legend }),
    logs: h('div.logs', { hidden: true, role: 'region', 'aria-label': T.logs }),
    popover: h('div.popover', { hidden: true, role: 'dialog', 'aria-label': T.filters }), status: h('div.unseen', { role: 'status', 'aria-live': 'polite' }),
    ...tabbedPanel(page, ['state', 'events', 'run'], T),
  };
  parts.diagram.append(parts.popover);
  const several = page.models.length > 1;
  root.replaceChildren(
    h('header', {}, h('div.titles', {}, page.models.map((model, index) => title(model, several ? T.sides[index] : ''))),
      h('div.tools', {}, h('div.search', {}, search, hits),
        h('button.button', { title: T.theme, 'aria-label': T.theme, onclick: () => page.switchTheme() }, icon(...THEME)),
        h('button.button', { title: T.help, 'aria-label': T.help, onclick: () => page.toggleHelp() }, '?'))),
    ...notes(page),
    ...cards(page),
    parts.bar,
    h('div.body', {}, h('div.left', {}, parts.overview, parts.legend, parts.diagram, parts.request, parts.charts, parts.logs), handle(parts), parts.panel),
    parts.status);
  return parts;
}

function title(model, letter) {
  const { head } = model;
  const facts = T.facts(head.pattern, head.seed, span(head.duration), grouped(model.run.count));
  const name = h('div.title', {}, letter && h('span.letter', {}, letter), h('h1', { title: translated(head.title) }, translated(head.title)),
    badge(model, letter !== ''));
  if (!letter) return h('div', {}, name, h('p.facts', {}, facts));
  name.append(h('span.facts', {}, facts));
  return h('div.compared', {}, name);
}

/** What is not in the page. */
function notes(page) {
  const lines = [];
  for (const model of page.models) {
    const { left_out: left, states } = model.head;
    const times = (window) => window.map((time) => moment(time, 1e6));
    if (left.by_trace > 0) lines.push(T.leftOutByTrace(grouped(left.by_trace)));
    if (left.window) lines.push(T.leftOutByPage(grouped(left.by_page), ...times(left.window)));
    if (left.window && !left.operations) lines.push(T.leftOutOperations);
    if (!states.whole) lines.push(T.statesFor(...times([states.from, states.to])));
  }
  if (page.models.length > 1) {
    const cut = page.models.some(({ head }) => head.left_out.window || head.left_out.by_trace > 0);
    if (!page.difference) lines.push(cut ? T.cannotCompare : T.sameRuns);
  }
  return lines.length > 0 ? [h('div.note', { role: 'note', 'aria-label': T.notes }, lines.map((line) => h('p', {}, line)))] : [];
}

/** The edge by which the panel is made wider. */
function handle(parts) {
  const resize = (width) => { parts.panel.style.width = `${Math.max(240, Math.min(width, window.innerWidth - 360))}px`; };
  let from = null;
  const edge = h('div.handle', {
    role: 'separator', 'aria-orientation': 'vertical', 'aria-label': T.resize, tabIndex: 0,
    onkeydown: (event) => {
      const step = { ArrowLeft: 24, ArrowRight: -24 }[event.key];
      if (!step) return;
      event.preventDefault();
      resize(parts.panel.offsetWidth + step);
    },
    onpointerdown: (event) => {
      event.target.setPointerCapture(event.pointerId);
      from = { x: event.clientX, width: parts.panel.offsetWidth };
    },
    onpointermove: (event) => from && resize(from.width + from.x - event.clientX),
    onpointerup: () => { from = null; },
  });
  // Its value is the panel's share of the window, in percent.
  new ResizeObserver(() => edge.setAttribute('aria-valuenow', String(Math.round((100 * parts.panel.offsetWidth) / window.innerWidth)))).observe(parts.panel);
  return edge;
}
