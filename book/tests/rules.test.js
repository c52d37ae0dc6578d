// The rules of the catalogue notice what they are meant to: each test spoils the real catalogue in one way.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawCharts } from '../generator/draw/charts.js';
import { excerpt } from '../generator/figures/code.js';
import { drawBlocks } from '../generator/figures/index.js';
import { readCatalogue } from '../generator/pages.js';
import { gapsOf, mistakesOf } from '../generator/rules.js';
import { fillInNumbers } from '../generator/runs.js';

const catalogue = readCatalogue(['rate-limiting']);
const page = catalogue.pages.find(({ id }) => id === 'rate-limiting');

test('an empty or missing section is a mistake', () => {
  const emptied = page.markdown.replace(/(## When not to use it\n)[^#]*/, '$1');
  assert.deepEqual(mistakesOf({ ...page, markdown: emptied }), ['the section "When not to use it" is empty']);
  assert.match(mistakesOf({ ...page, markdown: page.markdown.replace('## The formula\n', '') })[0], /the headings must be/);
});

test('words in page.toml count towards the limit', () => {
  assert.match(mistakesOf({ ...page, summary: 'word '.repeat(700) })[0], /written words, and may have 700/);
});

test('a cure must change something', () => {
  const cause = { ...page.cause[0], cured: page.cause[0].fails };
  assert.match(mistakesOf({ ...page, cause: [cause] })[0], /changes nothing/);
});

test('a pattern, study, bug or symptom without a page is a gap', () => {
  const gaps = gapsOf({ ...catalogue, pages: catalogue.pages.filter(({ patterns }) => !patterns.includes('gossip')) });
  for (const thing of ['pattern gossip', 'study gossip-phi', 'planted bug gossip/no-suspicion', 'symptom false-dead']) {
    assert.ok(gaps.includes(`the ${thing} belongs to no page`), thing);
  }
});

test('a mistake in a figure has its line and a cure', () => {
  assert.throws(() => drawBlocks('page.md', '\n\n```figure\nshow = "pie"\n```'), /page\.md:3: there is no figure "pie": choose from/);
  assert.throws(() => fillInNumbers('{{joy of services/greedy_caller}}'), /"joy": choose from/);
});

test('the ticks of time are round, also in a run that ends at an odd time', () => {
  const ticksUntil = (duration) => {
    const [chart] = drawCharts('operations', [{ duration, ok: [1], failed: [0], faults: [] }]);
    return Array.from(chart.matchAll(/class="faint middle">([^<]*)/g), ([, text]) => text.replace('\u00a0', ' ')).join(', ');
  };
  assert.equal(ticksUntil(18.83e9), '0, 5 s, 10 s, 15 s');
  assert.equal(ticksUntil(700e6), '0, 200 ms, 400 ms, 600 ms');
  assert.equal(ticksUntil(1500e9), '0, 5 min, 10 min, 15 min, 20 min, 25 min');
});

test('a slider needs a question, the still value, and values that the simulator takes', () => {
  const draw = (lines) => () => drawBlocks('page.md', `\`\`\`figure\nscenario = "lock/paused_holder"\nshow = []\n${lines}\n\`\`\``);
  assert.throws(draw('sliders."config.lease" = ["200ms", "1s"]'), /needs "ask"/);
  assert.throws(draw('ask = "?"\nsliders."config.lease" = ["1s", "2s"]'), /needs the value of the still figure, 200ms/);
  assert.throws(draw('ask = "?"\nsliders."config.lease" = ["200ms", "soon"]'), /config\.lease=soon/);
  assert.throws(draw('ask = "?"\nsliders."network.loss" = { values = ["0%", "9%"], start = "9%" }'), /9% is not the default/);
});

test('an anchor takes one item with its comment', () => {
  const code = excerpt('crates/policy/src/serving/limiter/token_bucket.rs#pub fn take');
  assert.match(code, /^\/\/\/ .*\npub fn take\(.*\n.*\n\}$/);
});
