// Views: addresses, scales, layouts, series.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Block } from '../support/block.js';
import { packFaults } from '../../../crates/render/src/explorer/page/draw/frame.js';
import { drawOperations, slotsOf } from '../../../crates/render/src/explorer/page/draw/events.js';
import { bins, binWidth, endings, MET, windows } from '../../../crates/render/src/explorer/page/draw/series.js';
import { ceiling, eachInView, histogram } from '../../../crates/render/src/explorer/page/draw/spans.js';
import { everything } from '../../../crates/render/src/explorer/page/run/filter.js';
import { crowdAt, crowdOf, DOWN, familiesOf, familyName, fold, PAUSED } from '../../../crates/render/src/explorer/page/run/families.js';
import { WHAT } from '../../../crates/render/src/explorer/page/run/kinds.js';
import { operationsOf } from '../../../crates/render/src/explorer/page/run/lanes.js';
import { decode } from '../../../crates/render/src/explorer/page/run/decode.js';
import { Model } from '../../../crates/render/src/explorer/page/run/model.js';
import { palette } from '../../../crates/render/src/explorer/page/view/colours.js';
import { eventPart, read, write } from '../../../crates/render/src/explorer/page/view/hash.js';
import { layout } from '../../../crates/render/src/explorer/page/view/layout.js';
import { Scale, tickLabel, ticks } from '../../../crates/render/src/explorer/page/view/scale.js';
import { Store } from '../../../crates/render/src/explorer/page/view/store.js';

function model() {
  const block = new Block(3, 1, 1000);
  for (let i = 0; i < 20; i++) block.gap().add(i * 10, i % 3, WHAT.TIMER, { name: 'T' });
  block.add(190, -1, WHAT.VIOLATION, { name: 'p', text: 'one', cause: 19 });
  block.nextId--;
  block.add(190, -1, WHAT.VIOLATION, { name: 'q', text: 'two', cause: 19 });
  return new Model(block.bytes());
}

test('a view comes back from its address', () => {
  const models = [model()];
  const store = new Store(1e9, (work) => work());
  store.set({ row: 21, causal: 'past', from: 1.25e8, to: 2.5e8, search: 'a & b', tab: 'events', theme: 'dark', show: { timers: true, disks: false, charts: false, request: true } });
  store.set({ filter: { nodes: new Set(['n2']), kinds: new Set(['x,y'.slice(0, 1)]), outcomes: new Set([1, 9]), key: 'k1' } });
  const again = read(write(store.view, models), models);
  for (const [key, value] of Object.entries(again)) assert.deepEqual(value, store.view[key], key);
  assert.equal(again.row, 21, 'of two violations with one number the second');
  assert.equal(read(eventPart(models[0], 21), models).row, 21);
});

test('an address without an event chooses none', () => {
  assert.equal(read('from=1&to=2', [model()]).row, -1);
});

test('an address names hidden nodes that only the other run has', () => {
  const models = [model(), new Model(new Block(5, 0, 10).bytes())];
  const { view } = new Store(1e9, (work) => work());
  view.filter = { ...everything(), nodes: new Set(['n5', 'c1']) };
  assert.deepEqual(read(write(view, models), models).filter, view.filter);
});

test('nonsense in an address is passed over', () => {
  const found = read('event=999999&from=9&to=3&hide=nobody&outcomes=odd&tab=none&theme=pink&run=b', [model()]);
  assert.deepEqual(found, { active: 0, row: -1, causal: '', filter: everything(), open: new Set(), search: '', show: { timers: false, disks: false, charts: true, request: true }, tab: 'run' });
});

test('the view stays within the run and no shorter than a microsecond', () => {
  const store = new Store(1e9, (work) => work());
  store.zoomTo(5e8, 5e8 + 1);
  assert.equal(store.view.to - store.view.from, 1e3);
  store.zoomTo(-9e9, 9e9);
  assert.ok(store.view.to - store.view.from <= 1.04e9);
  store.zoomTo(2e9, 2.1e9);
  assert.ok(store.view.to <= 1.02e9 + 1);
  store.zoomTo(1e8, 3e8);
  store.zoomBy(0.5, 2e8);
  assert.deepEqual([store.view.from, store.view.to], [1.5e8, 2.5e8], 'what is below the pointer stays there');
});

test('the view moves along to a moment, unless there is nothing beyond it', () => {
  const store = new Store(1000, () => {});
  const window = () => [store.view.from, store.view.to];
  const whole = window();
  for (const time of [0, 500, 1000]) store.reveal(time);
  assert.deepEqual(window(), whole, 'the whole run stays in view');
  const later = new Store(1e9, () => {});
  later.zoomTo(1e8, 2e8);
  later.reveal(1.99e8);
  assert.ok(later.view.to > 2e8);
});

test('listeners hear of several changes once', () => {
  const later = [];
  const store = new Store(1e9, (work) => later.push(work));
  const heard = [];
  store.listen((_, changed) => heard.push([...changed]));
  store.set({ row: 3 });
  store.set({ tab: 'events', row: 3 });
  later.forEach((work) => work());
  assert.deepEqual(heard, [['row', 'tab']]);
});

test('ticks are round, in view and not too close', () => {
  const scale = new Scale(0.123e9, 0.987e9, 100, 900);
  const { times, step } = ticks(scale);
  assert.ok(times.length >= 3 && times.length <= 8);
  assert.ok(times.every((time) => time % step === 0 && time >= scale.from && time <= scale.to));
  assert.deepEqual([tickLabel(1.5e9, 5e8), tickLabel(2.5e6, 5e5), tickLabel(20e9, 1e9)], ['1.5 s', '0.0025 s', '20 s']);
});

test('servers lie above clients, by group, and hidden lanes take no room', () => {
  const nodes = [['a', 'eu'], ['b', 'us'], ['c', 'eu'], ['d', null]].map(([name, region]) => ({ name, region, group: region, client: name === 'd' }));
  const placed = layout(nodes, new Set(), 400);
  assert.deepEqual(placed.order.map((place) => place.node), [0, 2, 1, 3]);
  assert.deepEqual(placed.groups.map((group) => group.name), ['eu', 'us']);
  const ys = placed.order.map((place) => place.y);
  assert.ok(ys.every((y, at) => at === 0 || y > ys[at - 1]));
  assert.equal(layout(nodes, new Set(['b']), 400).places[1], null);
  const roles = nodes.map((node) => ({ ...node, region: null }));
  assert.deepEqual(layout(roles, new Set(), 400).groups, [], 'what servers are stands on their lanes');
  assert.ok(layout(Array.from({ length: 500 }, () => nodes[0]), new Set(), 400).height > 400, 'too many lanes can be scrolled');
});

test('a few servers keep room for their messages, however many clients there are', () => {
  const nodes = Array.from({ length: 65 }, (_, i) => ({ name: `${i}`, group: null, client: i >= 5 }));
  const { order } = layout(nodes, new Set(), 300);
  assert.ok(order[4].y - order[3].y >= 44 && order[64].y - order[63].y < 20);
});

test('lanes become thinner before any has to be scrolled to', () => {
  const nodes = (servers, clients) => Array.from({ length: servers + clients }, (_, i) => ({ name: `${i}`, group: null, client: i >= servers }));
  for (const [servers, clients] of [[5, 3], [30, 3], [1, 40]]) {
    const { height } = layout(nodes(servers, clients), new Set(), 420);
    assert.ok(height < 421, `${servers} servers and ${clients} clients take ${height} pixels`);
  }
});

test('one busy moment does not flatten all others', () => {
  const quiet = Float64Array.from({ length: 200 }, (_, i) => 3 + (i % 3));
  assert.equal(ceiling([quiet]), 5);
  assert.ok(ceiling([quiet, Float64Array.of(500)]) < 50);
  assert.equal(ceiling([new Float64Array(4)]), 1);
});

test('servers are grouped by region, or by what they are', () => {
  const placesOf = (roles, region = null) => {
    const block = new Block(roles.length, 1, 100);
    roles.forEach((name, node) => block.gap().add(0, node, WHAT.ROLE, { name }));
    block.head.nodes[0].region = region;
    return new Model(block.bytes()).places.map((place) => place.group);
  };
  assert.deepEqual(placesOf(['bank', 'bank', 'coordinator']), ['bank', 'bank', 'coordinator', null]);
  assert.deepEqual(placesOf(['follower', 'follower', 'follower']), [null, null, null, null]);
  assert.deepEqual(placesOf(['bank', 'shop']), [null, null, null], 'where all differ a group says no more than a name');
  assert.deepEqual(placesOf(['bank', 'bank', 'coordinator'], 'eu'), ['eu', null, null, null]);
});

test('what was in vain is told apart from what a node did', () => {
  const block = new Block(2, 0, 100);
  block.deliver(5, block.send(1, 0, 1, 'm'));
  block.gap().send(10, 0, 1, 'm', { passage: 2 });
  block.gap().add(12, 1, WHAT.DROP, { peer: 0, name: 'm', n: 1, cause: block.gap().send(11, 0, 1, 'm') });
  const { all, vain } = new Model(block.bytes()).activity;
  assert.deepEqual(all.map((times) => [...times]), [[1e6, 10e6, 11e6], [5e6, 12e6]]);
  assert.deepEqual(vain.map((times) => [...times]), [[10e6], [12e6]]);
});

test('faults that overlap lie in rows of their own', () => {
  const { row, rows } = packFaults([[0, 10], [5, 15], [10, 20], [12, 14]].map(([from, to]) => ({ from, to })));
  assert.deepEqual([[...row], rows], [[0, 1, 0, 2], 3]);
});

test('operations that overlap do not cover each other', () => {
  const block = new Block(0, 1, 100);
  block.add(0, 0, WHAT.INVOKE, { n: 1, text: 'a' });
  block.gap().add(1, 0, WHAT.INVOKE, { n: 2, text: 'b' });
  block.gap().add(5, 0, WHAT.RETURN, { n: 1, text: '' });
  block.gap().add(6, 0, WHAT.INVOKE, { n: 3, text: 'c' });
  const operations = operationsOf(decode(block.bytes()));
  const { slot, slots } = slotsOf(operations, operations.byClient[0]);
  assert.deepEqual([[...slot], slots], [[0, 1, 0], 2]);
});

test('from a distance an operation that is asked for is seen beside those that are not', () => {
  const block = new Block(0, 1, 100);
  for (let op = 0; op < 3; op++) {
    block.gap().add(10 + op / 1000, 0, WHAT.INVOKE, { n: op, text: '' });
    block.add(10 + (op + 0.5) / 1000, 0, WHAT.RETURN, { n: op, text: '' });
  }
  const made = new Model(block.bytes());
  const alphas = [];
  const context = { fillRect: () => alphas.push(context.globalAlpha) };
  drawOperations({
    context, model: made, colours: palette(false), scale: new Scale(0, 1e8, 0, 100), layout: { order: [{ node: 0, height: 20, client: true }] },
    lane: () => 10, slots: () => slotsOf(made.operations, made.operations.byClient[0]), within: null, shown: { rows: [0, 0, 1, 1, 0, 0] },
  });
  assert.deepEqual(alphas, [0.12, 1]);
});

test('charts count what ended when', () => {
  const block = new Block(0, 1, 2000);
  for (const [op, [from, to, result]] of [[0, 100, 0], [0, 300, 0], [0, 900, 1], [0, 1700, 0]].entries()) {
    block.rows.push({ id: 10 * op + 1, time: from * 1e6, node: 0, what: WHAT.INVOKE, peer: -1, name: '', text: 'x', n: op, m: 0, cause: -1 },
      { id: 10 * op + 2, time: to * 1e6, node: 0, what: WHAT.RETURN, peer: -1, name: '', text: 'y', n: op, m: result, cause: -1 });
  }
  block.rows.sort((one, other) => one.time - other.time);
  block.rows.forEach((row, at) => { row.id = at + 1; });
  const operations = operationsOf(decode(block.bytes()));
  const ended = endings(operations);
  const found = bins(ended, 0, 2e9, 5e8);
  assert.deepEqual(found.map((bin) => bin.counts), [[2, 0, 0], [0, 1, 0], [0, 0, 0], [1, 0, 0]]);
  assert.deepEqual([found[0].median, found[0].high], [1e8, 3e8]);
  const { SERVICE, SILENCE, NOTHING } = MET;
  assert.deepEqual([...windows(operations, 3e9)], [SERVICE, SILENCE, SILENCE, SERVICE, NOTHING, NOTHING], 'who asks nothing misses nothing');
  assert.equal(binWidth(20e9, 100), 2e8);
});

test('density counts every record once, however far away it is seen from', () => {
  const times = Float64Array.from({ length: 10000 }, (_, i) => i * 1e5);
  for (const [from, to] of [[0, 1e9], [2e8, 4e8], [5e8, 5.01e8]]) {
    const cells = histogram(times, new Scale(from, to, 0, 300), 2);
    const inside = times.filter((time) => time >= from && time < to).length;
    assert.ok(Math.abs(cells.reduce((sum, count) => sum + count, 0) - inside) <= 1, `${from}..${to}`);
  }
});

test('of a million intervals no more are drawn than there are pixels', () => {
  const spans = Array.from({ length: 1e5 }, (_, i) => ({ from: i * 10, to: i * 10 + 10 }));
  let drawn = 0;
  eachInView(spans, new Scale(0, 1e6, 0, 500), () => drawn++);
  assert.ok(drawn > 400 && drawn < 1500, String(drawn));
});

test('colours of what is seen side by side differ without colour', () => {
  const light = (colour) => [1, 3, 5].map((at) => parseInt(colour.slice(at, at + 2), 16)).reduce((sum, part, at) => sum + part * [0.299, 0.587, 0.114][at], 0);
  for (const colours of [palette(false), palette(true)]) {
    const groups = [colours.results, [colours.roles.leader, colours.roles.follower, colours.roles.candidate], colours.sides.slice(0, 2)];
    for (const group of groups) {
      for (const [at, one] of group.entries()) {
        for (const other of group.slice(at + 1)) assert.ok(Math.abs(light(one) - light(other)) >= 20, `${one} looks like ${other}`);
      }
    }
  }
});

/** Nodes with these names; `c1` and the like are clients. */
const called = (...names) => names.map((name) => ({ name, client: /^c\d/.test(name), region: null, group: null }));
const numbered = (name, count) => Array.from({ length: count }, (_, i) => `${name}${i + 1}`);

test('instances share a lane where there are too many, the largest services first', () => {
  assert.deepEqual(['shop-12', 'n3', 'db', '7', 'shop-cart-1'].map(familyName), ['shop', 'n', '', '', 'shop-cart']);
  assert.deepEqual(familiesOf(called(...numbered('n', 5), ...numbered('c', 19))), [], '24 lanes can be read');
  const nodes = called('gateway', ...numbered('shop-', 100), ...numbered('stock-', 3), ...numbered('c', 30));
  const families = familiesOf(nodes);
  assert.deepEqual(families.map(({ name, members, client }) => [name, members.length, client]), [['shop', 100, false], ['c', 30, true]]);
  const folds = fold(nodes.length, families, new Set(['c']));
  assert.deepEqual([folds.laneOf[0], folds.laneOf[1], folds.laneOf[100], folds.laneOf[104]], [0, 1, 1, 104]);
  const placed = layout(nodes, new Set(['shop-1']), 600, 26, folds);
  assert.equal(placed.order.length, 1 + 1 + 3 + 30);
  assert.equal(placed.places[1], null, 'a hidden node has no place');
  assert.equal(placed.places[2], placed.places[100]);
  assert.equal(placed.places[2].family.name, 'shop');
  assert.deepEqual(placed.groups.map((group) => group.name), ['▾ c (30)']);
});

test('a lane says how many of its nodes are what', () => {
  const lane = (roles, down = [], paused = []) => ({ roles: roles.map(([role, from, to]) => ({ role, from, to })), down, paused });
  const crowds = crowdOf([lane([[1, 0, 100]]), lane([[0, 0, 30], [1, 30, 100]], [], [{ from: 50, to: 60 }]), lane([[1, 0, 20], [1, 40, 100]], [{ from: 20, to: 40 }])]);
  const at = (time) => Object.fromEntries(crowdAt(crowds, time)?.counts ?? []);
  assert.deepEqual([0, 25, 35, 45, 55, 99].map(at), [{ 0: 1, 1: 2 }, { 0: 1, 1: 1, [DOWN]: 1 }, { 1: 2, [DOWN]: 1 }, { 1: 3 }, { 1: 2, [PAUSED]: 1 }, { 1: 3 }]);
  assert.equal(crowdAt(crowds, 100), undefined);
  assert.ok(crowds.every((crowd, i) => i === 0 || crowds[i - 1].to <= crowd.from));
});

test('what many instances do is counted on their common lane, and opened again', () => {
  const block = new Block(40, 2, 100);
  for (let i = 0; i < 40; i++) block.gap().send(i, i, (i + 1) % 40, 'ping');
  const model = new Model(block.bytes());
  assert.equal(model.activity.all[0].length, 40);
  model.open(new Set(['n']));
  assert.equal(model.activity.all[0].length, 1);
  const { view } = new Store(1e9, (work) => work());
  view.open = new Set(['n']);
  view.filter = { ...everything(), nodes: new Set(model.head.nodes.filter((node) => !node.client).map((node) => node.name)) };
  const address = write(view, [model]);
  assert.match(address, /hide=n&open=n/);
  const again = read(address, [model]);
  assert.deepEqual([again.open, again.filter], [view.open, view.filter]);
});
