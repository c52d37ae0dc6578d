// What is derived from a run: messages, lanes, causality, filters, differences.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Block } from '../support/block.js';
import { chainOf, futureOf, isHindsight, pastOf, standsAlone } from '../../../crates/render/src/explorer/page/run/causality.js';
import { decode } from '../../../crates/render/src/explorer/page/run/decode.js';
import { firstDifference } from '../../../crates/render/src/explorer/page/run/differ.js';
import { apply, everything, keysOf, search } from '../../../crates/render/src/explorer/page/run/filter.js';
import { NONE, OUTCOME, PASSAGE, WHAT } from '../../../crates/render/src/explorer/page/run/kinds.js';
import { lanesOf, operationsOf } from '../../../crates/render/src/explorer/page/run/lanes.js';
import { messagesOf, under } from '../../../crates/render/src/explorer/page/run/messages.js';
import { span } from '../../../crates/render/src/explorer/page/run/numbers.js';
import { named, words } from '../../../crates/render/src/explorer/page/run/words.js';

const within = (mask) => [...mask].flatMap((one, row) => (one ? [row] : []));

test('every message has the outcome that the trace tells', () => {
  const block = new Block(2, 0, 100);
  const sends = [];
  for (const passage of [PASSAGE.ARRIVES, PASSAGE.LOST, PASSAGE.CUT, PASSAGE.DUPLICATED, PASSAGE.CLOGGED, PASSAGE.ARRIVES, PASSAGE.ARRIVES, PASSAGE.ARRIVES]) {
    sends.push(block.gap().send(sends.length, 0, 1, 'm', { passage, takes: passage === PASSAGE.CLOGGED ? 0 : 10 }));
  }
  block.head.again.push([sends[3], 5e6]);
  block.gap().deliver(10, sends[0]);
  block.gap().deliver(13, sends[3]);
  block.gap().deliver(18, sends[3]);
  block.gap().add(19, 1, WHAT.DROP, { peer: 0, name: 'm', n: 1, cause: sends[5] });
  block.gap().add(20, 1, WHAT.DROP, { peer: 0, name: 'm', n: 0, cause: sends[6] });
  block.gap().deliver(60, sends[4]);
  const messages = messagesOf(decode(block.bytes()));
  const O = OUTCOME;
  assert.deepEqual([...messages.outcome],
    [O.DELIVERED, O.LOST, O.CUT, O.DELIVERED, O.DELIVERED, O.DELIVERED, O.INBOX_FULL, O.NODE_DOWN, O.OPEN]);
  assert.deepEqual([...messages.copy], [0, 0, 0, 0, 1, 0, 0, 0, 0]);
  assert.equal(messages.arrives[4], 18e6, 'the second copy has its own arrival');
  assert.equal(messages.arrives[5], 60e6, 'a held message arrives when it was let go');
});

test('what is in flight and what waits is told apart', () => {
  const block = new Block(2, 0, 100);
  const early = block.send(1, 0, 1, 'm', { takes: 4 });
  const late = block.gap().send(2, 0, 1, 'm', { takes: 30 });
  const now = block.gap().add(10, 0, WHAT.TIMER, { name: 'T' });
  block.gap().deliver(20, early, 15);
  block.gap().deliver(32, late);
  const messages = messagesOf(decode(block.bytes()));
  const never = () => false;
  assert.deepEqual(under(messages, now, 10e6, never), { flying: [1], waiting: [0] });
  assert.deepEqual(under(messages, now, 10e6, () => true), { flying: [1], waiting: [] }, 'a crash empties inboxes');
});

test('lanes tell roles, crashes, pauses and faults', () => {
  const block = new Block(2, 0, 100);
  block.add(0, 0, WHAT.START);
  block.add(0, 0, WHAT.ROLE, { name: 'follower' });
  block.gap().add(10, 0, WHAT.ROLE, { name: 'leader' });
  block.gap().add(20, -1, WHAT.FAULT_BEGIN, { n: 0, text: 'crash n1' });
  block.head.parts.push({ groups: [], ends: [] });
  block.add(20, 0, WHAT.CRASH);
  block.gap().add(40, -1, WHAT.FAULT_END, { n: 0 });
  block.gap().add(40, 0, WHAT.START, { n: 1 });
  block.add(40, 0, WHAT.ROLE, { name: 'follower' });
  block.gap().add(50, 1, WHAT.PAUSE);
  const run = decode(block.bytes());
  const { lanes, faults } = lanesOf(run);
  const roles = lanes[0].roles.map(({ role, from, to }) => [run.head.names[role], from / 1e6, to / 1e6]);
  assert.deepEqual(roles, [['follower', 0, 10], ['leader', 10, 20], ['follower', 40, 100]]);
  assert.deepEqual(lanes[0].down, [{ from: 20e6, to: 40e6 }]);
  assert.deepEqual(lanes[1].paused, [{ from: 50e6, to: 100e6 }], 'what has no end lasts to the end of the run');
  assert.deepEqual(faults.map(({ from, to }) => [from / 1e6, to / 1e6]), [[20, 40]]);
});

test('operations are paired by their number', () => {
  const block = new Block(0, 1, 100);
  block.add(1, 0, WHAT.INVOKE, { n: 1, text: 'put k1=7' });
  block.gap().add(5, 0, WHAT.INVOKE, { n: 2, text: 'get k2' });
  block.gap().add(9, 0, WHAT.RETURN, { n: 1, text: 'done', m: 2 });
  const operations = operationsOf(decode(block.bytes()));
  assert.deepEqual([...operations.result], [2, -1]);
  assert.deepEqual([...operations.to], [9e6, Infinity]);
});

/** Three nodes: n1 tells n2, n2 tells n3; meanwhile n3 tells n1. */
function relay() {
  const block = new Block(3, 0, 100);
  const rows = {};
  rows.alone = block.add(1, 2, WHAT.TIMER, { name: 'T' });
  rows.first = block.gap().add(2, 0, WHAT.TIMER, { name: 'T' });
  rows.sent = block.send(2, 0, 1, 'a', { cause: rows.first });
  rows.aside = block.gap().send(3, 2, 0, 'b', { cause: rows.alone });
  rows.got = block.gap().deliver(4, rows.sent);
  rows.passed = block.send(4, 1, 2, 'a', { cause: rows.got });
  rows.crossed = block.gap().deliver(5, rows.aside);
  rows.last = block.gap().deliver(6, rows.passed);
  return { run: decode(block.bytes()), rows };
}

test('the causal past holds what could have influenced an event, and nothing else', () => {
  const { run, rows } = relay();
  const past = within(pastOf(run, rows.got));
  assert.deepEqual(past, [rows.first, rows.sent, rows.got]);
  const all = within(pastOf(run, rows.last));
  assert.ok(all.includes(rows.alone) && all.includes(rows.aside), 'what the same node did before counts');
  assert.ok(!all.includes(rows.crossed), 'what n1 handled after it had sent does not');
  assert.deepEqual(chainOf(run, rows.last), [rows.last, rows.passed, rows.got, rows.sent, rows.first]);
});

test('the causal future is the past seen from the other side', () => {
  const { run } = relay();
  for (let one = 0; one < run.count; one++) {
    const future = futureOf(run, one);
    for (let other = 0; other < run.count; other++) {
      assert.equal(future[other], pastOf(run, other)[one], `${one} to ${other}`);
    }
  }
});

test('filters hide by node, kind, outcome and whole word', () => {
  const block = new Block(2, 1, 100);
  const rows = [
    block.send(1, 0, 1, 'append', { text: 'append k1' }), block.send(2, 0, 1, 'append', { text: 'append k10' }),
    block.send(3, 1, 0, 'vote', { text: 'vote k1', passage: PASSAGE.LOST }), block.send(4, 2, 0, 'request', { text: '#1 K1' }),
  ];
  const run = decode(block.bytes());
  const messages = messagesOf(run);
  const shown = (part) => within(apply(run, messages, { ...everything(), ...part }).rows);
  assert.equal(apply(run, messages, everything()), null, 'no filter costs nothing');
  assert.deepEqual(shown({ nodes: new Set(['c1']) }), rows.slice(0, 3));
  assert.deepEqual(shown({ kinds: new Set(['append']) }), rows.slice(2));
  assert.deepEqual(shown({ outcomes: new Set([OUTCOME.LOST]) }), [rows[0], rows[1], rows[3]]);
  assert.deepEqual(shown({ key: 'k1' }), [rows[0], rows[2], rows[3]], 'k10 is another key');
});

test('a search finds what the page says, word by word', () => {
  const block = new Block(2, 1, 100);
  const [append, vote, request] = [
    block.send(1, 0, 1, 'append', { text: 'append k10' }), block.send(3, 1, 0, 'vote', { text: 'vote k1', passage: PASSAGE.LOST }),
    block.send(4, 2, 0, 'request', { text: '#1 K1' }),
  ];
  const leads = block.gap().add(5, 0, WHAT.ROLE, { name: 'leader' });
  const run = decode(block.bytes());
  assert.deepEqual([...search(run, 'K10')], [append]);
  assert.deepEqual([...search(run, 'n2')], [append, vote, request], 'nodes are found as sender, as receiver, and where texts have their number');
  assert.deepEqual([...search(run, 'n1 becomes leader')], [leads]);
  assert.deepEqual([...search(run, 'lost n1')], [vote], 'what became of a message counts');
  assert.deepEqual([...search(run, ' ')], []);
});

test('a hidden node is hidden in every run, whatever number it has there', () => {
  const told = (servers) => {
    const block = new Block(servers, 1, 100);
    block.add(1, 0, WHAT.TIMER, { name: 'T' });
    block.add(2, servers, WHAT.TIMER, { name: 'T' });
    const run = decode(block.bytes());
    return within(apply(run, messagesOf(run), { ...everything(), nodes: new Set(['c1']) }).rows);
  };
  assert.deepEqual([told(1), told(3)], [[0], [0]]);
});

test('a violation whose event was left out is told from one that was seen when the run was over', () => {
  const block = new Block(1, 0, 100);
  const cause = block.add(1, 0, WHAT.START);
  block.add(1, -1, WHAT.VIOLATION, { name: 'p', cause });
  block.gap().add(50, -1, WHAT.VIOLATION, { name: 'p' });
  block.gap().add(100, -1, WHAT.VIOLATION, { name: 'p', n: 1 });
  const run = decode(block.bytes());
  assert.deepEqual([1, 2, 3].map((row) => [standsAlone(run, row), isHindsight(run, row)]), [[false, false], [true, false], [true, true]]);
});

test('keys are suggested by how often clients ask for them', () => {
  const block = new Block(0, 1, 10);
  for (const [op, text] of ['put k2=1', 'get k7', 'cas k2=1->3'].entries()) block.gap().add(op, 0, WHAT.INVOKE, { n: op, text });
  assert.deepEqual(keysOf(decode(block.bytes())), ['k2', 'k7']);
});

test('two runs part at the first record that differs in anything', () => {
  const make = (text, more) => {
    const block = new Block(2, 0, 10);
    block.send(1, 0, 1, 'a', { text: 'same' });
    block.send(2, 0, 1, 'a', { text });
    if (more) block.send(3, 0, 1, 'a');
    return decode(block.bytes());
  };
  assert.equal(firstDifference(make('x'), make('x')), NONE);
  assert.equal(firstDifference(make('x'), make('y')), 1);
  assert.equal(firstDifference(make('x'), make('x', true)), 2);
  const cut = make('x');
  cut.head.left_out.window = [0, 1];
  assert.equal(firstDifference(cut, make('y')), NONE, 'nobody can tell where records were left out');
});

test('records are told in words, with names for numbers of nodes', () => {
  const block = new Block(2, 0, 100);
  const lost = block.send(1, 0, 1, 'ask', { text: 'ask #1', passage: PASSAGE.LOST });
  const step = block.gap().add(2, 1, WHAT.CLOCK_STEP, { n: 2e9, m: 1 });
  const run = decode(block.bytes());
  assert.equal(words(run, lost), 'sends ask n2 to n2 (lost by chance)');
  assert.equal(words(run, step), 'clock is set by −2 s');
  assert.equal(named('#0 #9 #', run.head.nodes), 'n1 #9 #');
  assert.deepEqual([0, 999, 1500, 2.5e6, 12.34567e9].map((time) => span(time)), ['0 ns', '999 ns', '1.5 µs', '2.5 ms', '12.3 s']);
});
