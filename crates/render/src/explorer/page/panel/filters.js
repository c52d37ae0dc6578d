// What to show, by node, kind of message, outcome, and word.
import { fill, h } from './dom.js';
import { everything } from '../run/filter.js';
import { OUTCOME_NAMES } from '../run/kinds.js';
import { grouped } from '../run/numbers.js';
import { T } from '../text/strings.js';

/** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showFilters(parent, page) {
  const { view } = page.store;
  const { filter } = view;
  const change = (part) => page.store.set({ filter: { ...filter, ...part } });
  const toggle = (set, value) => {
    const next = new Set(set);
    if (!next.delete(value)) next.add(value);
    return next;
  };
  const check = (set, key, value, text, colour, count) => h('label', {},
    h('input', { type: 'checkbox', checked: !set.has(value), onchange: () => change({ [key]: toggle(set, value) }) }),
    colour && h('span.swatch', { background: colour }), text, count !== undefined && h('span.count', {}, grouped(count)));
  const heading = (text, key, values, more) => h('h3', {}, text, ' ',
    h('button.linklike', { onclick: () => change({ [key]: new Set() }) }, T.filterAll), ' ',
    h('button.linklike', { onclick: () => change({ [key]: new Set(values) }) }, T.filterNone), ' ', more);
  const known = new Map(page.models.flatMap(({ head }) => head.nodes.map(({ name, client }) => [name, client])));
  const nodes = [...known.keys()];
  // The instances of a service are shown or hidden together.
  const families = new Map(page.models.flatMap(({ head, families }) => (
    families.map(({ name, members }) => [name, members.map((node) => head.nodes[node].name)]))));
  const within = new Set([...families.values()].flat());
  const family = ([name, members]) => {
    const shown = !members.every((member) => filter.nodes.has(member));
    const others = [...filter.nodes].filter((node) => !members.includes(node));
    return h('label', {}, h('input', { type: 'checkbox', checked: shown, onchange: () => change({ nodes: new Set(shown ? [...others, ...members] : others) }) }),
      name, h('span.count', {}, grouped(members.length)));
  };
  const clients = nodes.filter((name) => known.get(name));
  const servers = clients.length > 0 && clients.length < nodes.length
    && h('button.linklike', { onclick: () => change({ nodes: new Set(clients) }) }, T.filterServers);
  const kinds = kindsOf(page);
  const outcomes = outcomesOf(page);
  const key = h('input', {
    type: 'text', value: filter.key, placeholder: T.filterKeyHint, 'aria-label': T.filterKey, list: 'keys',
    onchange: (event) => change({ key: event.target.value.trim() }),
  });
  fill(parent,
    heading(T.filterNodes, 'nodes', nodes, servers),
    h('div.checks', {}, [...families].map(family), nodes.filter((name) => !within.has(name)).slice(0, 200).map((name) => check(filter.nodes, 'nodes', name, name))),
    heading(T.filterKinds, 'kinds', kinds.map(([word]) => word)),
    h('div.checks', {}, kinds.map(([word, count]) => check(filter.kinds, 'kinds', word, word, page.kinds.get(word), count))),
    heading(T.filterOutcomes, 'outcomes', outcomes.map(([outcome]) => outcome)),
    h('div.checks', {}, outcomes.map(([outcome, count]) => (
      check(filter.outcomes, 'outcomes', outcome, T.outcomes[OUTCOME_NAMES[outcome]], null, count)))),
    h('div.row', {}, h('label', {}, T.filterKey), key,
      h('datalist', { id: 'keys' }, page.model.keys.map((word) => h('option', { value: word })))),
    h('div.row', {}, h('button.button.plain', { onclick: () => page.store.set({ filter: everything() }) }, T.filterReset)));
}

function kindsOf(page) {
  const counts = new Map();
  for (const model of page.models) {
    for (const { word, count } of model.kinds) counts.set(word, (counts.get(word) ?? 0) + count);
  }
  return [...counts];
}

function outcomesOf(page) {
  const counts = new Array(OUTCOME_NAMES.length).fill(0);
  for (const { messages } of page.models) for (let i = 0; i < messages.count; i++) counts[messages.outcome[i]]++;
  return counts.map((count, outcome) => [outcome, count]).filter(([, count]) => count > 0);
}
