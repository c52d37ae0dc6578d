// The page of a history: its data, its axis, its lanes, its addresses.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { historyOf } from '../support/history.js';
import { Axis, effects } from '../../../crates/render/src/history_page/page/data/axis.js';
import { contradictionsOf } from '../../../crates/render/src/history_page/page/data/contradiction.js';
import { firstAt, lanesOf, threadsOf } from '../../../crates/render/src/history_page/page/data/lanes.js';
import { search } from '../../../crates/render/src/history_page/page/data/search.js';
import { asked, processName } from '../../../crates/render/src/history_page/page/data/words.js';
import { packNemesis } from '../../../crates/render/src/history_page/page/draw/nemesis.js';
import { read, write } from '../../../crates/render/src/history_page/page/view/address.js';
import { Standing } from '../../../crates/render/src/history_page/page/view/standing.js';

const all = () => true;
const none = () => false;
const lanes = (history, shows = all, isLate = none) => lanesOf(history, threadsOf(history, isLate), shows);

/** Two writes, a read of each, and a write that was given up. */
function small(options) {
  return historyOf([
    [0, 'write', 1, 0, 10, 1], [1, 'read', null, 5, 20, 1], [0, 'write', 2, 30, 40, 2], [2, 'write', 15, 32, null, null, -1, 60], [1, 'read', null, 45, 50, 2],
  ], options);
}

test('a history comes out of its block as it went in', () => {
  const history = small();
  assert.deepEqual(Array.from({ length: 5 }, (_, row) => asked(history, row)),
    ['write 1', 'read → 1', 'write 2', 'write 15 → unknown', 'read → 2']);
  assert.equal(processName(history, history.process[1]), 'process 1');
  assert.deepEqual([...history.time], [0, 5e6, 30e6, 32e6, 45e6]);
  assert.deepEqual([...history.endTime], [10e6, 20e6, 40e6, 60e6, 50e6]);
  assert.deepEqual([history.line[2], history.lastLine[2], history.rowOfLine(history.line[2]), history.rowOfLine(999)], [5, 7, 2, -1]);
});

test('events lie at their times, or one after the other', () => {
  const history = small();
  const [timed, ordered] = [new Axis(history, 'time'), new Axis(history, 'order')];
  assert.deepEqual([timed.begin(2), timed.stop(2), timed.end], [30e6, 40e6, 60e6]);
  assert.deepEqual([ordered.begin(0), ordered.begin(1), ordered.stop(0), ordered.end], [0, 1, 2, 9]);
  assert.equal(timed.between(0.5), 2.5e6);
});

test('a few operations can be shown as if there were no others', () => {
  const history = small();
  const axis = new Axis(history, 'time', [0, 4]);
  assert.deepEqual([axis.begin(0), axis.stop(0), axis.begin(4), axis.stop(4), axis.end], [0, 1, 2, 3, 3]);
  assert.deepEqual([0, 1, 2, 3].map((place) => axis.eventAt(place)), [0, 2, 7, 8]);
});

test('a time that goes back does not move an event before the one in front of it', () => {
  const history = small();
  history.time[1] = -3e6;
  const { places } = new Axis(history, 'time');
  assert.ok(places.every((place, event) => event === 0 || place >= places[event - 1]), String(places));
});

test('each step of an order takes effect within its operation, behind the step before', () => {
  const history = small();
  const steps = Int32Array.from([0, 1, 2, 3, 4]);
  const at = effects(history, steps);
  steps.forEach((row, step) => {
    assert.ok(at[step] > history.invoked[row], `step ${step} begins too early`);
    if (history.isOver(row)) assert.ok(at[step] < history.completed[row], `step ${step} comes too late`);
    if (step > 0) assert.ok(at[step] > at[step - 1], `step ${step} lies before the one in front of it`);
  });
});

test('each process has a lane, in the order of numbers', () => {
  const history = historyOf([[10, 'read', null, 0, 1, 1], [9, 'read', null, 2, 3, 1], ['c1', 'read', null, 4, 5, 1]]);
  assert.deepEqual(lanes(history).map(({ name }) => name), ['process 9', 'process 10', 'c1']);
  assert.deepEqual(lanes(history, (row) => row === 1).map(({ name, rows }) => [name, [...rows]]), [['process 9', [1]]]);
});

test('processes that ended in doubt share a lane with those that took their place', () => {
  const clients = Array.from({ length: 5 }, (_, client) => Array.from({ length: 10 }, (_, life) => [client + 5 * life, 'write', life, 10 * life + client, null, null, -1, 10 * life + client + 0.5]));
  const history = historyOf(clients.flat());
  const found = lanes(history);
  assert.ok(found.length < 10, `${found.length} lanes for 50 processes`);
  assert.equal(found.reduce((sum, { rows }) => sum + rows.length, 0), 50);
  assert.equal(lanes(history, all, all).length, 50, 'one that took effect later keeps its lane');
  for (const { rows } of found) assert.deepEqual([...rows], [...rows].sort((one, other) => one - other));
});

test('drawing begins with the operation that may still be under way', () => {
  const begins = [0, 10, 20, 30];
  const begin = (row) => begins[row];
  assert.deepEqual([-5, 0, 15, 20, 99].map((moment) => firstAt([0, 1, 2, 3], begin, moment)), [0, 0, 1, 1, 3]);
});

test('a number is searched for as a whole, words by their letters', () => {
  const history = small();
  assert.deepEqual([...search(history, '1')], [0, 1, 4], 'write 1, and process 1');
  assert.deepEqual([...search(history, 'write 1')], [0]);
  assert.deepEqual([...search(history, 'unkn')], [3]);
  assert.deepEqual([...search(history, ' ')], []);
});

test('the operation that fits nowhere is known from the order or, without one, from the judgement', () => {
  const violation = { culprit: 4, conflict: 'it does not fit', state: 'The object holds 3.', window: [2, 4] };
  const [found] = contradictionsOf(small({ orders: [{ key: null, reach: 'stuck', steps: [0, 1, 2], violation }] }));
  assert.deepEqual([found.culprits, found.rows, found.why], [[4], [2, 4], 'it does not fit']);
  const { line } = small();
  const [told] = contradictionsOf(small({ detail: { conflict: 'so it is', culprit: { line: line[1] }, order: [{ line: line[0] }] } }));
  assert.deepEqual([told.culprits, told.rows], [[1], [0, 1]]);
  assert.deepEqual(contradictionsOf(small()), []);
});

test('a cycle leads from transaction to transaction, with its reasons', () => {
  const { line } = small();
  const detail = { anomalies: [{ anomaly: 'G1c', meaning: 'a circle', examples: [{
    transactions: [{ name: 'T1', line: line[0] }, { name: 'T3', line: line[2] }], story: ['one', 'other', 'so'],
    cycle: [{ from: 'T1', to: 'T3', why: 'wr' }, { from: 'T3', to: 'T1', why: 'rw' }],
  }] }] };
  const [found] = contradictionsOf(small({ detail, transactions: true }));
  assert.deepEqual(found.cycle, [{ from: 0, to: 2, why: 'wr', reason: 'one' }, { from: 2, to: 0, why: 'rw', reason: 'other' }]);
  assert.deepEqual([found.rows, found.story, found.culprits], [[0, 2], ['so'], []]);
});

test('what a nemesis did lies where it happened, on any axis', () => {
  const nemesis = [
    { text: 'start-partition', from: { event: 2, time: 15e6 }, to: { event: 4, time: 31e6 } }, { text: 'kill', from: { event: 3, time: 20e6 }, to: null },
    { text: 'bump-clock', from: { event: 99, time: 99e9 }, to: { event: 99, time: 99e9 } },
  ];
  const history = small({ nemesis });
  const bars = (kind) => packNemesis(history, new Axis(history, kind)).bars.map(({ begin, end, row }) => [begin, end, row]);
  assert.deepEqual(bars('time'), [[15e6, 31e6, 0], [20e6, 60e6, 1], [60e6, 60e6, 0]]);
  assert.deepEqual(bars('order'), [[2, 4, 0], [3, 9, 1], [9, 9, 0]]);
});

test('what a search does not find and what the order has not reached fades', () => {
  const place = Int32Array.from([1, 2, 3, 0, 4]);
  const standing = new Standing(5, null, { place, step: 2 }, null);
  assert.deepEqual([0, 1, 2, 3].map((row) => standing.alpha(row) === 1), [true, true, false, false]);
  assert.deepEqual([0, 1].map((row) => new Standing(5, null, null, Int32Array.from([1])).alpha(row) === 1), [false, true]);
});

test('a view comes back from its address, and nonsense is passed over', () => {
  const history = small({ keys: ['x & y', 'z'] });
  const view = { row: 3, key: 0, step: 2, example: 1, from: 1.5e6, to: 2.25e7, axis: 'order', relevant: true, search: 'a=b', tab: 'order', theme: 'dark' };
  assert.deepEqual(read(write(view, history), history), view);
  assert.deepEqual(read('operation=99&key=none&from=9&to=3&axis=odd&tab=none&theme=pink', history), {});
});
