// Requests, from what their messages say.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestBlock } from '../support/request.js';
import { Model } from '../../../crates/render/src/explorer/page/run/model.js';
import { NONE, WHAT } from '../../../crates/render/src/explorer/page/run/kinds.js';
import { nanos } from '../../../crates/render/src/explorer/page/run/spans.js';

const model = new Model(requestBlock().bytes());
const found = model.requests.of(1);
const millis = (times) => times.map((time) => time / 1e6);

test('lengths read back', () => {
  assert.deepEqual(['1.5ms', '20us', '3s', '7ns', 'soon'].map(nanos), [1.5e6, 2e4, 3e9, 7, NaN]);
});

test('attempts stand below the request that needs them', () => {
  const names = found.attempts.map(({ node, mark, depth }) => [model.head.nodes[node].name, mark, depth]);
  assert.deepEqual(names, [['shop', '', 0], ['stock', '', 1], ['prices-1', '', 1], ['prices-2', 'hedge', 1], ['stock', 'retry', 1]]);
  assert.deepEqual(found.attempts.map(({ apart }) => apart), [false, false, true, false, false]);
});

test('each attempt tells where its time went', () => {
  const [shop, late, slow, hedge] = found.attempts;
  assert.deepEqual(millis([shop.from, shop.came, shop.taken, shop.done, shop.left, shop.to]), [10, 11, 15, 20, 76, 77]);
  assert.deepEqual([late.status, ...millis([late.to, late.left])], ['TimedOut', 60, 95], 'the answer came too late');
  assert.deepEqual([slow.status, ...millis([slow.to, slow.left])], ['Overtaken', 51, 120], 'the hedge was faster');
  assert.deepEqual([hedge.status, ...millis([hedge.taken, hedge.to])], ['Ok', 42.5, 51]);
});

test('the critical path has no gap and no overlap', () => {
  const pieces = found.attempts.flatMap(({ critical }) => critical).sort(([one], [other]) => one - other);
  assert.deepEqual(pieces.map(millis), [[10, 20], [20, 60], [60, 75], [75, 77]]);
});

test('every message of a request leads to it', () => {
  const { run } = model;
  const about = [...Array(run.count).keys()].filter((row) => [WHAT.SEND, WHAT.DELIVER, WHAT.INVOKE, WHAT.RETURN].includes(run.what[row]));
  assert.ok(about.every((row) => model.requests.operationAt(row) === 1));
  assert.equal(model.requests.operationAt(0), NONE);
});
