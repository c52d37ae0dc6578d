// The playground's challenge mode in a real browser. It needs only the module `consensus`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { launch } from '../generator/browser.js';
import { serve } from '../generator/server.js';

test('a visitor fails, is refused a shortcut, solves a challenge, and finds it solved after a reload', async (t) => {
  const server = await serve();
  const browser = await launch();
  t.after(() => browser.close().then(() => server.close()));
  const page = await browser.newPage({ viewport: { width: 1360, height: 820 }, reducedMotion: 'reduce' });
  const errors = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  page.setDefaultTimeout(90_000);
  await page.goto(`${server.url}playground.html#challenge=restless-cluster`);
  const press = (name) => page.getByRole('button', { name, exact: true }).last().click();
  const check = (words) => press('Check').then(() => page.locator('.outcome', { hasText: words }).waitFor());
  const edit = (old, next) => page.evaluate(([from, to]) => window.playground.edit(window.playground.editor.text.replace(from, to)), [old, next]);

  await check('Not solved');
  await press('Hint');
  await page.locator('.hints', { hasText: 'A follower cannot tell' }).waitFor();
  await press('Watch');
  await page.locator('.notice', { hasText: 'a crash, seed' }).waitFor();
  await press('Challenge');
  await edit('"400ms"', '"1ms"');
  await check('changing the faults is no solution');
  await edit('"1ms"', '"400ms"');
  await edit('150ms..300ms', '600ms..1s');
  await check(/^Solved/);

  await page.reload();
  await page.locator('option:checked', { hasText: 'solved' }).waitFor({ state: 'attached' });
  await page.locator('.cm-content', { hasText: '600ms..1s' }).waitFor();
  assert.equal(await page.evaluate(() => Object.keys(localStorage).some((key) => key.startsWith('faultlab-playground'))), false, 'the other work is untouched');
  assert.deepEqual(errors, []);
});
