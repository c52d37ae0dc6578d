// Blocks are read as they were written.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Block, column } from '../support/block.js';
import { Reader, Texts } from '../../../crates/render/src/explorer/page/run/bytes.js';
import { decode } from '../../../crates/render/src/explorer/page/run/decode.js';
import { unpack } from '../../../crates/render/src/explorer/page/run/load.js';
import { NONE, SLOT, WHAT } from '../../../crates/render/src/explorer/page/run/kinds.js';
import { States } from '../../../crates/render/src/explorer/page/run/states.js';
import { eventBegins, eventEnd } from '../../../crates/render/src/explorer/page/run/steps.js';

test('numbers of any size come back', () => {
  const numbers = [0, 1, 127, 128, 300, 2 ** 31, 2 ** 32 + 5, 2 ** 53 - 1];
  const reader = new Reader(column(numbers));
  assert.deepEqual(numbers.map(() => reader.next()), numbers);
  assert.ok(reader.done);
});

test('a block that was cut off is refused and not read as nonsense', () => {
  const bytes = new Block(1, 0, 10).bytes();
  assert.throws(() => decode(bytes.subarray(0, bytes.length - 8)), /ends too early/);
});

test('texts are cut where JavaScript counts', () => {
  const parts = ['one', 'zwölf', '', '🎲 dice'];
  const texts = new Texts(new TextEncoder().encode(parts.join('')), new Reader(column(parts.map((part) => part.length))));
  assert.deepEqual(parts.map((_, i) => texts.get(i)), parts);
});

test('letters in a page become the bytes again', async () => {
  const bytes = Uint8Array.from({ length: 5000 }, (_, i) => (i * i) % 251);
  const stream = new Blob([bytes]).stream().pipeThrough(new CompressionStream('deflate'));
  const letters = Buffer.from(await new Response(stream).arrayBuffer()).toString('base64');
  assert.deepEqual(await unpack(letters), bytes);
});

test('records keep their causes, names and texts', () => {
  const block = new Block(2, 0, 10);
  const sent = block.send(1, 0, 1, 'ping', { text: 'ping <b>' });
  const got = block.gap().deliver(2, sent);
  const again = block.gap().send(3, 0, 1, 'ping', { text: 'ping <b>', cause: got });
  const run = decode(block.bytes());
  assert.deepEqual([...run.time], [1e6, 2e6, 3e6]);
  assert.deepEqual([...run.cause], [NONE, sent, got]);
  assert.deepEqual([sent, got, again].map((row) => run.texts.get(run.text[row])), Array(3).fill('ping <b>'));
  assert.equal(run.texts.count, 1, 'equal texts are kept once');
  assert.equal(run.head.names[run.name[got]], 'ping');
});

test('an event is what happened at one stroke, with the violation that was seen then', () => {
  const block = new Block(2, 0, 10);
  const rows = [block.add(1, 0, WHAT.START), block.add(1, 0, WHAT.ROLE, { name: 'leader' }), block.add(1, -1, WHAT.VIOLATION, { name: 'p', text: 'x', cause: 1 })];
  rows.push(block.add(2, 1, WHAT.START), block.gap().add(3, 1, WHAT.PAUSE), block.add(10, -1, WHAT.VIOLATION, { name: 'q', text: 'y' }));
  const run = decode(block.bytes());
  const begins = eventBegins(run);
  assert.deepEqual([...begins], [0, 0, 0, 3, 4, 5]);
  assert.deepEqual([eventEnd(begins, 0), eventEnd(begins, 3)], [2, 3]);
});

test('the state at any row follows from the changes before it', () => {
  const block = new Block(2, 0, 1000);
  const term = [SLOT.STATE, 'term'];
  const vote = [SLOT.STATE, 'vote'];
  const alarm = [SLOT.ALARM, 'Election'];
  for (let i = 0; i < 600; i++) {
    const row = block.gap().add(i, i % 2, WHAT.TIMER, { name: 'Tick' });
    const changes = [[term, String(Math.floor(i / 10))], [alarm, (i + 5) * 1e6]];
    if (i % 2 === 0) changes.push([vote, i % 4 === 0 ? 'n1' : null]);
    block.moment(row, i % 2, changes);
  }
  const run = decode(block.bytes());
  const states = new States(run);
  const told = (node, row) => Object.fromEntries(states.at(node, row).map((value) => [value.name, states.textOf(value)]));
  for (const row of [0, 1, 2, 3, 255, 256, 257, 598, 599]) {
    const last = row - ((row % 2) === 0 ? 0 : 1);
    assert.equal(told(0, row).term, String(Math.floor(last / 10)), `at row ${row}`);
    assert.equal(told(0, row).vote, last % 4 === 0 ? 'n1' : undefined, `at row ${row}`);
    assert.equal(told(0, row).Election, String((last + 5) * 1e6));
  }
  assert.deepEqual(told(1, 0), {}, 'nothing is known of a node before its first moment');
  const changed = states.changes(0, 9, 10);
  const labels = run.head.labels.map(([, name]) => name);
  assert.deepEqual([...changed.keys()].map((label) => labels[label]).sort(), ['Election', 'term', 'vote']);
  assert.equal(states.knows(2000e6), false);
});
