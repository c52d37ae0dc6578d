// The state of every node at the chosen event, with what the event changed.
import { h } from './dom.js';
import { crowdText } from '../draw/crowds.js';
import { standsAlone } from '../run/causality.js';
import { crowdAt } from '../run/families.js';
import { NONE, SLOT } from '../run/kinds.js';
import { moment, span } from '../run/numbers.js';
import { named, textOf } from '../run/words.js';
import { inkOn } from '../view/colours.js';
import { T } from '../text/strings.js';

/** More nodes than this are not told one by one; the event's own come first. */
const MOST = 40;

/** A card a node. @param {import('../app/page.js').Page} page */
export function nodeCards(page, model, row) {
  const time = model.run.time[row];
  const { states } = model;
  if (!states.knows(time)) {
    const [from, to] = [states.from, states.to].map((at) => moment(at, 1e6));
    return [h('h3', {}, T.servers), h('p.muted', {}, T.noStateHere(from, to))];
  }
  const event = model.eventOf(row);
  const numbers = model.head.nodes.map((_, node) => node).filter((node) => !page.store.view.filter.nodes.has(model.head.nodes[node].name));
  const cards = (client) => {
    const of = numbers.filter((node) => model.head.nodes[node].client === client);
    const families = [...model.folds.folded.values()].filter((family) => family.client === client);
    const touched = nodesOf(model, event);
    const mine = of.filter((node) => touched.has(node) || !model.folds.folded.has(model.folds.laneOf[node]));
    const shown = nearEvent(model, mine, event).slice(0, MOST);
    const list = shown.map((node) => nodeCard(page, model, node, event));
    if (shown.length < mine.length) list.push(h('p.muted.small', {}, T.more(mine.length - shown.length)));
    list.push(...families.map((family) => familyLine(model, family, time)));
    return list.length > 0 ? [h('h3', {}, client ? T.clients : T.servers), ...list] : [];
  };
  return [...cards(false), ...cards(true)];
}

/** The nodes of an event: the one on which it happened, and those that it sent something. */
function nodesOf({ run }, { begin, end }) {
  const found = new Set();
  for (let row = begin; row <= end; row++) found.add(run.node[row]).add(run.peer[row]);
  return found;
}

/** What the instances of a service are, which share a lane. */
function familyLine(model, family, time) {
  const crowd = crowdAt(model.crowd(family.members[0]), time);
  return h('p.muted.small', {}, h('b', {}, T.group(family.name, family.members.length)), crowd ? ` ${crowdText(model, crowd)}` : '');
}

/** The node on which it happened, then the others in their order; of very many those that it sent something to come next. */
function nearEvent(model, nodes, event) {
  const { run } = model;
  const [here, near] = [new Set(), new Set()];
  for (let row = event.begin; row <= event.end; row++) {
    here.add(run.node[row]);
    if (nodes.length > MOST) near.add(run.peer[row]);
  }
  const rank = (node) => (here.has(node) ? 0 : near.has(node) ? 1 : 2);
  return [...nodes].sort((one, other) => rank(one) - rank(other) || one - other);
}

function nodeCard(page, model, node, { begin, end }) {
  const values = model.states.at(node, end);
  // Where the event is missing, so are others before it, and what it changed is unknown.
  const changed = standsAlone(model.run, begin) ? new Map() : model.states.changes(node, begin - 1, end);
  const time = model.run.time[end];
  const lane = model.lanes[node];
  const within = (spans) => spans.some((span) => covers(model, span, time));
  const down = within(lane.down);
  const stateOf = down ? T.down : within(lane.paused) ? T.paused : '';
  const of = (slot) => values.filter((value) => value.slot === slot);
  const touched = [...changed.keys()].some((label) => model.head.labels[label][0] !== SLOT.ALARM);
  const tell = (value) => named(model.states.textOf(value), model.head.nodes);
  return h('section.node', { class: `${touched ? 'touched' : ''} ${down ? 'is-down' : ''}`, 'data-node': model.head.nodes[node].name },
    h('div.node-head', {}, h('b', {}, model.head.nodes[node].name), roleChip(page, model, node, time),
      stateOf && h('span.badge.unknown', {}, stateOf), h('span.extra', {}, extras(values))),
    lines(model, of(SLOT.STATE), of(SLOT.DURABLE), changed, tell),
    timers(model, of(SLOT.ALARM), time),
    ...openOperations(model, node, end).map((text) => h('p.muted.small', {}, text)));
}

/** Whether a moment lies in an interval. What lasts until the trace ends is still so at that moment, and unknown later. */
function covers(model, span, time) {
  return span.from <= time && (time < span.to || (span.to >= model.horizon && time <= model.horizon));
}

function roleChip(page, model, node, time) {
  const role = model.lanes[node].roles.find((span) => covers(model, span, time));
  if (!role || role.role === NONE || model.head.nodes[node].client) return null;
  const colour = page.roles[page.store.view.active].get(role.role) ?? page.colours.roles.node;
  const chip = h('span.chip', { background: colour }, model.head.names[role.role]);
  chip.style.color = inkOn(colour);
  return chip;
}

/** What waits at the node, and for the disk. */
function extras(values) {
  const count = (slot) => values.find((value) => value.slot === slot)?.value ?? 0;
  const [inbox, unsynced] = [count(SLOT.INBOX), count(SLOT.UNSYNCED)];
  const parts = [inbox > 0 && T.waitingInputs(inbox), unsynced > 0 && `${T.writes(unsynced)} ${T.unsynced}`];
  return parts.filter(Boolean).join(', ');
}

function lines(model, values, durable, changed, tell) {
  const isSetting = (value) => !model.states.changing[value.label] && !changed.has(value.label);
  const settings = values.filter(isSetting);
  // A few lines that never change are no burden.
  const folded = settings.length > 3 ? settings : [];
  const gone = [...changed].filter(([label]) => !values.some((value) => value.label === label) && model.head.labels[label][0] === SLOT.STATE);
  const body = h('tbody', {},
    values.filter((value) => !folded.includes(value)).map((value) => line(model, value, durable, changed, tell)),
    gone.map(([label, before]) => h('tr.changed', {}, h('td', {}, model.head.labels[label][1]),
      h('td', {}, h('span.now', {}, T.gone), was(model, label, before, tell)))));
  const rest = h('details', {}, h('summary', {}, T.settings(folded.length)),
    h('table.lines', {}, h('tbody', {}, folded.map((value) => line(model, value, durable, changed, tell)))));
  return h('div', {}, h('table.lines', {}, body), folded.length > 0 && rest);
}

function line(model, value, durable, changed, tell) {
  const kept = durable.find((other) => other.name === value.name);
  const isChanged = changed.has(value.label);
  return h('tr', { class: isChanged ? 'changed' : '' },
    h('td', {}, named(value.name, model.head.nodes)),
    h('td', {}, h('span.now', {}, tell(value) || '–'),
      isChanged && was(model, value.label, changed.get(value.label), tell),
      kept && h('span.durable', {}, tell(kept) === '' ? T.notDurable : T.durable(tell(kept)))));
}

function was(model, label, before, tell) {
  const text = before === undefined ? T.gone : tell(model.states.value(label, before)) || '–';
  return h('span.was', {}, `${T.before}: ${text}`);
}

function timers(model, values, time) {
  if (values.length === 0) return null;
  const tell = ({ name, value }) => (value > time ? T.timerIn(named(name, model.head.nodes), span(value - time)) : T.timerDue(name));
  const sorted = [...values].sort((one, other) => one.value - other.value).slice(0, 6).map(tell);
  return h('p.muted.small', {}, `${T.pendingTimers}: ${sorted.join(', ')}`);
}

/** The operations of a client that are open at a row, and since when; none beyond the end of the trace, where they are unknown. */
function openOperations(model, node, row) {
  const { operations, run } = model;
  const list = operations.byClient[node];
  const open = [];
  if (run.time[row] > model.horizon) return open;
  for (let at = list.length - 1; at >= 0 && open.length < 8; at--) {
    const op = list[at];
    if (operations.begin[op] > row) continue;
    if (operations.end[op] === NONE || operations.end[op] > row) {
      open.push(T.openOperation(textOf(run, operations.begin[op]), span(run.time[row] - operations.from[op])));
    } else if (list.length - at > 400) break;
  }
  return open;
}
