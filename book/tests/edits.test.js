// The playground's changes to a text, its completion and its links, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { parse } from 'smol-toml';
import { faultlab } from '../generator/faultlab.js';
import { complete } from '../web/playground/completion.js';
import { addFault, bugOf, endFault, plantBug, withoutLastingFaults } from '../web/playground/edits.js';
import { readLink, writeLink } from '../web/playground/link.js';

const TEXT = `pattern = "raft" # why
[[fault]]
at    = "1.5s"
crash = "n1"
[[fault]] # together
at  = '1s 500ms'
for = "9s"
partition = [
  ["n2"],
  ["n3"]
]
[[fault]]
at    = "2s"
for   = "1ms"
every = "1s"
pause = "n4"
`;

test('a fault ends in its own table, and comments stay', () => {
  const restarted = endFault(TEXT, { from: 15e8, text: 'crash n1' }, 2001e6);
  const healed = endFault(restarted, { from: 15e8, text: 'partition n2 | n3' }, 35e8);
  assert.deepEqual(parse(healed).fault.map((fault) => fault.for), ['501ms', '2s', '1ms']);
  assert.match(healed, /# why[^]*# together/);
  assert.equal(endFault(TEXT, { from: 2e9, text: 'pause n4' }, 2001e6), null, 'it repeats');
});

test('a new fault comes last, and lasts to the end', () => {
  const text = addFault(TEXT, 4e9, 'crash', '"n5"');
  assert.deepEqual({ ...parse(text).fault[3] }, { at: '4s', crash: 'n5' });
  assert.deepEqual(parse(withoutLastingFaults(text)).fault.map((fault) => fault.for), ['9s', '1ms']);
});

test('a bug is planted, replaced and removed', () => {
  const planted = plantBug(plantBug(TEXT, 'double-vote'), 'forget-vote');
  assert.equal(parse(planted).config.bug, 'forget-vote');
  assert.equal(bugOf(planted), 'forget-vote');
  assert.equal(parse(plantBug(planted, '')).config.bug, undefined);
  assert.equal(plantBug('config.nodes = 3\n', 'forget-vote'), null);
});

test('completion knows tables, keys and values', () => {
  const { definitions } = JSON.parse(faultlab(['schema']));
  const offers = (before) => complete({ ...definitions.raft, definitions }, before).options.map(({ label }) => label);
  for (const [before, wanted] of [
    ['[net', 'network'], ['[config]\nele', 'election_timeout'], ['[config]\nbug = "for', '"forget-vote"'], ['[config]\npre_vote = ', 'false'],
    ['[[fault]]\nslow = { who = "n1", wo', 'work'], ['[variants."a b"]\nconfig.no', 'nodes'],
  ]) assert.ok(offers(before).includes(wanted), `${before}: ${offers(before)}`);
  assert.deepEqual(offers('# no'), []);
});

test('a link gives back its text, and a bad one is refused', async () => {
  const run = { text: 'title = "商店 <b>"\n', version: '1.2.3', digest: 'ab'.repeat(16), at: 1_234_567_891 };
  const fragment = await writeLink(run);
  const { text, version, digest, at } = await readLink(fragment);
  assert.deepEqual({ text, version, digest, at }, run);
  assert.equal(await readLink('theme=dark'), null);
  for (const bad of [fragment.slice(0, -8), fragment.slice(0, 30), fragment.slice(0, 3), 'toml=%%%', 'scenario=../../index', 'scenario=raft/a&seed=x']) await assert.rejects(readLink(bad), { reason: 'damaged' }, bad);
  await assert.rejects(readLink(`toml=${deflateSync(Buffer.alloc(1 << 24)).toString('base64url')}`), { reason: 'large' });
});
