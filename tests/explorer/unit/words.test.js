// Faults in a reader's words.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultWords } from '../../../crates/render/src/explorer/page/run/words.js';

test('a fault on the links within a group names that group once', () => {
  const nodes = [{ name: 'n1' }, { name: 'n10' }, { name: 'c1', client: true }];
  const cases = {
    'drop every reply n1 n10 c1 -> n1 n10 c1': 'drop every reply on all links',
    'corrupt 60% of n1 n10 c1 -> n1 n10 c1 unnoticed': 'corrupt 60% of all links unnoticed',
    'degrade n1 n10 -> n1 n10: loss 50%': 'degrade the links among n1 n10: loss 50%',
    'cut n1 -> n10': 'cut n1 → n10',
    'cut n1 c1 -> c1': 'cut n1 c1 → c1',
  };
  for (const [text, said] of Object.entries(cases)) assert.equal(faultWords(text, nodes), said);
});
