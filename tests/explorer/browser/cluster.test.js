// The cluster view of a report in a real browser.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { join } from 'node:path';
import { launch, open, runOf, settle } from '../support/browser.js';

let browser;
let isolated;

before(async () => {
  browser = await launch();
  isolated = join(runOf('raft/leader_isolated'), 'report.html');
});
after(() => browser.close());

const sentence = async (page) => (await settle(page), page.locator('.cv-sentence').textContent());
const named = (page, selector) => page.locator(selector).evaluateAll((nodes) => nodes.map((node) => node.dataset.node));

test('key events tell of the partition and the election, and steps go back and forth', async () => {
  const { page, context, troubles } = await open(browser, isolated, { hash: 'cluster&at=3.9' });
  const [leader] = await named(page, '[data-role="leader"]');
  await page.keyboard.press('Shift+ArrowRight');
  assert.match(await sentence(page), new RegExp(`^The network splits: ${leader} cannot reach n., n., n. and n.\\.$`));
  assert.equal(await page.evaluate(() => window.explorer.views.cluster.stage.layout.walls.length), 1);
  for (let step = 0; step < 20 && !/becomes the leader/.test(await sentence(page)); step++) await page.keyboard.press('Shift+ArrowRight');
  const elected = await sentence(page);
  assert.match(elected, /^n. has 3 of 5 votes, a majority, and becomes the leader for term 2\.$/);
  assert.equal((await named(page, '[data-role="leader"]')).length, 2, 'the old leader does not know yet');
  await page.keyboard.press('ArrowLeft');
  assert.notEqual(await sentence(page), elected);
  assert.deepEqual(await named(page, '[data-role="leader"]'), [leader]);
  await page.keyboard.press('ArrowRight');
  assert.equal(await sentence(page), elected);
  await page.getByRole('button', { name: 'Messages' }).click();
  await settle(page);
  assert.match(await page.locator('#page-state').textContent(), /gets vote yes term 2/);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('it plays and pauses, and nothing is cut off on a phone', async () => {
  const { page, context } = await open(browser, isolated, { hash: 'cluster&at=4.1', width: 390, height: 800 });
  await page.getByRole('button', { name: 'Play' }).click();
  await page.waitForFunction(() => window.explorer.views.cluster.time > 4.11e9 && window.explorer.views.cluster.stage.drawn > 0);
  await page.keyboard.press('k');
  await page.waitForFunction(() => location.hash === `#cluster&at=${Math.round(window.explorer.views.cluster.time) / 1e9}`);
  const outside = await page.locator('.cv-label, .cv button').evaluateAll((all) => all.map((one) => one.getBoundingClientRect()).filter((box) => box.left < 0 || box.right > 390));
  assert.deepEqual(outside, []);
  await context.close();
});

test('the logs that are rebuilt from writes are those that the servers have, also after lost writes', async () => {
  const { page, context } = await open(browser, join(runOf('raft/bugs/ack_before_durable'), 'report.html'), { hash: 'cluster' });
  const { compared, wrong } = await page.evaluate(() => {
    const { scene, side, player } = window.explorer.views.cluster;
    const found = { compared: 0, wrong: [] };
    for (let time = 0; time < player.end; time += player.end / 300) {
      const moment = scene.momentAt(time);
      for (const node of scene.servers) {
        const end = scene.state(node, moment).lines.find(({ name }) => name === 'its end')?.text ?? '';
        for (const [entry, index, term] of end.matchAll(/(\d+)@(\d+) /g)) {
          found.compared++;
          if (side.pictures[0].logs.term(node, Number(index), moment.row) !== Number(term)) found.wrong.push(`${entry}on ${node} at ${time}`);
        }
      }
    }
    return found;
  });
  assert.deepEqual(wrong, []);
  assert.ok(compared > 1000, `${compared} entries`);
  await context.close();
});

test('the ring of slots follows a migration', async () => {
  const { page, context } = await open(browser, join(runOf('shards/resharding'), 'report.html'), { hash: 'cluster&at=3.1' });
  await settle(page);
  assert.match(await page.locator('.cv-slots').getAttribute('aria-label'), /^n1: slots 0 to 5460; n2: slots 5461 to 10922/);
  assert.equal(await page.locator('.cv-slots .is-moving').count(), 1);
  await page.getByRole('slider').press('End');
  await settle(page);
  assert.match(await page.locator('.cv-slots').getAttribute('aria-label'), /^n2: slots 0 to /);
  await context.close();
});

test('a pattern\'s own picture follows the playhead', async () => {
  const { page, context, troubles } = await open(browser, isolated, { hash: 'cluster&at=5' });
  await page.evaluate(() => {
    const { model, views } = window.explorer;
    const time = { kind: 'time', title: '', names: [], min: 0, max: 20 };
    const mark = (shape, points, rest) => ({ shape, points, ink: { series: 0 }, opacity: 100, ...rest });
    model.head.summary.drawing = { name: 'training', about: 'the loss', keys: [{ shape: 'line', ink: { series: 0 }, text: 'loss' }], panels: [
      { x: time, y: { kind: 'logarithmic', title: 'loss', names: [], min: 0.01, max: 10 }, height: 140, left_out: 0, marks: [mark('line', [[0, 9], [4, 1], [20, 0.02]])] },
      { x: time, y: { kind: 'names', title: '', names: ['a', 'b'], min: -0.5, max: 1.5 }, height: 60, left_out: 0, marks: [
        mark('bar', [[1, 0], [4, 0]], { text: '<b>', since: 1 }), mark('box', [[12, 1]], { text: 'late', ink: 'wrong', since: 12 })] },
    ] };
    views.cluster.reset();
  });
  const late = page.locator('.cv-drawing text', { hasText: 'late' });
  assert.ok(await page.locator('.cv-drawing text', { hasText: '<b>' }).isVisible());
  assert.equal(await late.isVisible(), false);
  assert.equal(await page.locator('.cv-veil i').first().evaluate((veil) => veil.style.translate), '25%');
  await page.getByRole('slider').press('End');
  await late.waitFor();
  assert.deepEqual(troubles, []);
  await context.close();
});

test('tables show the state at the playhead, and play stops at the harm', async () => {
  const { page, context, troubles } = await open(browser, join(runOf('lock/paused_holder'), 'report.html'), { hash: 'cluster&at=13.88' });
  const wrong = async () => (await settle(page), page.locator('.cv-tables [data-ink="wrong"]').allTextContents());
  assert.match((await wrong()).join(), /^still thinks it holds the lock, token \d+$/);
  await page.getByRole('button', { name: 'Play' }).click();
  await page.waitForFunction(() => !window.explorer.views.cluster.player.playing);
  assert.match(await sentence(page), /^✕ no-addition-is-lost is violated/);
  await page.keyboard.press('Shift+ArrowLeft');
  assert.match(await sentence(page), /^c1 writes 146, .* an addition is lost\.$/);
  assert.ok((await wrong()).includes('should be 147'));
  await page.getByRole('slider').press('Home');
  assert.deepEqual(await wrong(), []);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('instances that a bad value has stopped do not look healthy', async () => {
  const { page, context } = await open(browser, join(runOf('configuration/bad_value'), 'report.html'), { hash: 'cluster&at=35' });
  await settle(page);
  assert.equal((await named(page, '[data-badge="impaired"]')).length, 40);
  await page.getByRole('slider').press('End');
  await settle(page);
  assert.deepEqual(await named(page, '[data-badge="impaired"]'), []);
  await context.close();
});

test('services show their queues, and requests flow between them', async () => {
  const { page, context, troubles } = await open(browser, join(runOf('services/slow_inventory'), 'report.html'), { hash: 'cluster&at=24' });
  await settle(page);
  assert.deepEqual(await named(page, '.cv-service'), ['users', 'shop', 'inventory']);
  assert.deepEqual(await named(page, '[data-tone="cause"]'), ['inventory']);
  assert.match(await page.locator('[data-node="shop"] .cv-queue').textContent(), /^queue [1-9]/);
  assert.ok(await page.evaluate(() => window.explorer.views.cluster.stage.drawn > 10));
  assert.deepEqual(troubles, []);
  await context.close();
});
