// The landing page and the playground in a real browser. They need the modules `consensus` and `services`, which may be unoptimised.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { deflateSync } from 'node:zlib';
import fs from 'node:fs';
import { faultlab, inScratchFolder, read } from '../generator/faultlab.js';
import { BadLink, readLink, writeLink } from '../web/playground/link.js';
import { browser, server } from './session.js';

const troubles = [];

after(() => assert.deepEqual(troubles, []));

/** With reduced motion nothing plays by itself, so each step happens at a known time. */
async function open(t, address, { width = 1360, prepare } = {}) {
  const context = await browser.newContext({ viewport: { width, height: 820 }, reducedMotion: 'reduce' });
  t.after(() => context.close());
  const page = await context.newPage();
  page.setDefaultTimeout(90_000);
  page.on('pageerror', (error) => troubles.push(String(error)));
  page.on('request', (request) => /^(blob|data):/.test(request.url()) || request.url().startsWith(server.url) || troubles.push(request.url()));
  await prepare?.(page);
  await page.goto(server.url + address);
  return page;
}

/** Waits until the picture shows a text that matches, and returns the text. */
async function ran(page, wanted = /./) {
  await page.waitForFunction((source) => {
    const { result, editor } = window.playground ?? {};
    return result && result.text === editor.text && new RegExp(source).test(result.text);
  }, wanted.source);
  return page.evaluate(() => window.playground.editor.text);
}

const linkTo = (text) => `toml=${deflateSync(text).toString('base64url')}`;
const notice = (page, text) => page.locator('.notice', { hasText: text }).waitFor();
const SHORT = 'title = "Short"\npattern = "raft"\nduration = "1s"\n';

test('by keyboard: crash the leader, cut off the next, step back, plant a bug, find it, share it, and repeat it', async (t) => {
  const page = await open(t, 'playground.html');
  await ran(page);
  await page.locator('[data-role="leader"]').press('Enter');
  await ran(page, /at {4}= "1001ms"\ncrash = "n\d"/);
  for (let step = 0; step < 12 && await page.locator('[data-role="leader"]').count() === 0; step++) {
    await page.keyboard.press('Shift+ArrowRight');
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
  const leader = await page.locator('[data-role="leader"]').getAttribute('data-node');
  await page.locator('[data-role="leader"]').press('x');
  await ran(page, new RegExp(`partition = \\[\\["${leader}"\\], "rest"\\]`));
  await page.locator('.cv-faults', { hasText: 'partition' }).waitFor();
  await page.keyboard.press('Shift+ArrowLeft');
  await page.keyboard.press('ArrowLeft');
  await page.locator('.cv-faults', { hasNotText: 'partition' }).waitFor();

  await page.getByLabel('Plant a bug').pressSequentially('f');
  await ran(page, /bug += "forget-vote"/);
  await page.getByRole('button', { name: 'Find a failure' }).press('Enter');
  await notice(page, /Seed \d+ violates election-safety.*Shrinking left/);
  const [, seed] = /^seed *= (\d+)/m.exec(await ran(page));
  assert.match(await page.locator('.notice').innerText(), new RegExp(`(Seed|the seed, to) ${seed}\\b`));
  await page.locator('.cv-sentence', { hasText: 'election-safety is violated' }).waitFor();

  await page.getByRole('button', { name: 'Share' }).press('Enter');
  const link = await page.getByLabel('Link').inputValue();
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download' }).press('Enter')]);
  const saved = await download.path();
  const { digest } = inScratchFolder((folder) => {
    fs.copyFileSync(saved, join(folder, 'scenario.toml'));
    return JSON.parse(faultlab(['run', join(folder, 'scenario.toml'), '--json', '--no-files']));
  });
  assert.ok(link.includes(`digest=${digest}&`), `${digest} in ${link}`);
  const other = await open(t, link.slice(server.url.length));
  await notice(other, 'it is the same run');
  await other.locator('.cv-sentence', { hasText: 'election-safety is violated' }).waitFor();
});

test('on a phone: a click and a drag on the landing page lead into the playground, where edits survive a reload', async (t) => {
  const page = await open(t, 'index.html', { width: 390 });
  await page.locator('[data-role="leader"]').click();
  await page.locator('[data-role="down"]').waitFor();
  const { x, y, width, height } = await page.locator('.cv-stage').boundingBox();
  await page.mouse.move(x + 10, y + 0.55 * height);
  await page.mouse.down();
  await page.mouse.move(x + width - 10, y + 0.55 * height, { steps: 3 });
  await page.mouse.up();
  await page.locator('.cv-faults', { hasText: 'partition n3 n4 | n1 n2 n5' }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await page.evaluate(() => window.hero.running);
  await page.locator('#continue').click();
  await notice(page, 'it is the same run');
  await page.locator('[data-role="down"]').click();
  const text = await ran(page, /for += "\d+ms"\ncrash/);
  await page.reload();
  assert.equal(await ran(page), text);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  const play = await page.getByRole('button', { name: 'Play' }).boundingBox();
  assert.ok(play.y + play.height <= page.viewportSize().height, 'Play is in sight');
  await page.getByRole('button', { name: 'Messages' }).click();
  await page.frameLocator('iframe').locator('.diagram canvas').first().waitFor();
});

test('the landing page splits the network by keyboard', async (t) => {
  const page = await open(t, 'index.html');
  await page.locator('[data-role="leader"]').press('Enter');
  await page.locator('[data-role="down"]').waitFor();
  await page.evaluate(() => window.hero.view.seek(2e9));
  await page.getByRole('button', { name: 'Cut off the leader' }).press('Enter');
  await page.locator('.cv-faults', { hasText: 'partition' }).waitFor();
  await page.locator('#heal:focus').waitFor();
});

test('the messages can be drawn while their tab is hidden', async (t) => {
  const page = await open(t, 'playground.html');
  await ran(page);
  await page.getByRole('button', { name: 'Messages' }).click();
  await page.frameLocator('iframe').locator('.overview canvas').waitFor();
  await page.getByRole('button', { name: 'Cluster' }).click();
  await page.waitForFunction(() => window.frames[0].document.querySelector('.diagram canvas').width === 0);
  assert.deepEqual(troubles, []);
});

test('the editor completes a key, shows a mistake below its line, and undoes', async (t) => {
  const page = await open(t, `playground.html#${linkTo(SHORT)}`);
  await ran(page);
  await page.locator('.cm-content').press('Control+End');
  await page.keyboard.type('[config]\nnod');
  await page.getByRole('option', { name: 'nodes' }).click();
  await page.keyboard.type('0');
  await page.locator('.verdict', { hasText: /^Line 5: .*nodes/ }).waitFor();
  assert.match(await page.locator('.cm-content .mistake').getAttribute('data-note'), /nodes/);
  await page.keyboard.press('Backspace');
  await page.keyboard.type('3');
  await ran(page, /nodes = 3/);
  assert.equal(await page.locator('.cv-node:not(.is-client)').count(), 3);
  await page.getByRole('button', { name: 'Reset' }).click();
  await page.getByRole('button', { name: 'Undo' }).click();
  await ran(page, /nodes = 3/);
});

test('a link is a stranger\'s input', async (t) => {
  const markup = '<img src=x onerror=alert(1)>';
  const page = await open(t, `playground.html#version=${markup}&digest=00000000&${linkTo(`about = "${markup}"\n${SHORT.replace('Short', markup)}`)}`);
  const go = (fragment) => page.evaluate((hash) => { location.hash = hash; }, fragment);
  await notice(page, `was made with Faultlab ${markup}`);
  await notice(page, 'may not be the same run');
  assert.equal(await page.locator('h1').textContent(), markup);
  assert.equal(await page.locator('img[src="x"]').count(), 0);
  await go(linkTo(Buffer.alloc(1 << 26)));
  await notice(page, 'more than 256 KiB');
  await go(linkTo('title = "Bad"\npattern = "process"\nduration = "1s"\n'));
  await page.locator('.mistake, .notice', { hasText: 'process' }).first().waitFor();
  await go(linkTo('title = "Bad"\npattern = "raft"\nduration = "900h"\nlimits.events = 100000000000\n'));
  await notice(page, /stopped|seconds|memory/);
  assert.equal(await page.evaluate(() => localStorage.length), 0, 'a link that is only looked at is not kept');
});

test('a link that is cut anywhere is damaged', async () => {
  const whole = await writeLink({ text: SHORT, version: '0.4.0', digest: 'ab'.repeat(16), at: 5e8 });
  assert.equal((await readLink(whole)).text, SHORT);
  for (let length = 1; length < whole.length; length++) await assert.rejects(readLink(whole.slice(0, length)), BadLink, whole.slice(0, length));
});

test('a link that cannot be opened shows no other run', async (t) => {
  const page = await open(t, 'playground.html#version=0.4.0&digest=ba4c');
  await notice(page, 'cut short');
  await page.locator('.verdict', { hasText: 'Not run' }).waitFor();
  await page.evaluate(() => { location.hash = 'scenario=raft/nope'; });
  await notice(page, 'There is no scenario "raft/nope"');
  assert.equal(await page.locator('.cv').count(), 0);
  await page.getByRole('button', { name: 'Go on without the link' }).click();
  assert.match(await ran(page), /Five Raft servers/);
});

test('a scenario with a story leads to it', async (t) => {
  const page = await open(t, 'playground.html#scenario=lock/stories/two_holders');
  await page.getByRole('button', { name: 'Story', exact: true }).click();
  await page.waitForURL(/story\.html#scenario=lock\/stories\/two_holders$/);
});

test('a search that finds nothing in an architecture leads to its ranked failures', async (t) => {
  const shop = 'title = "Shop"\npattern = "services"\nduration = "20ms"\n[config.services]\nshop.time = "1ms"\n';
  // With a fast clock the search ends after its first seeds.
  const prepare = (fresh) => fresh.addInitScript(() => { performance.now = () => 1000 * (Date.now() - performance.timeOrigin); });
  const page = await open(t, `playground.html#${linkTo(shop)}`, { prepare });
  await ran(page);
  await page.getByRole('button', { name: 'Find a failure' }).click();
  await notice(page, /No failure in .* does not rank single failures/);
  await page.getByRole('button', { name: 'Rank single failures' }).click();
  await page.waitForURL(`${server.url}architecture.html#${linkTo(shop)}`);
});

const RELEASED = JSON.parse(read('tests/cli/stored/0.4.0/browser.json'));

test('links of version 0.4.0 repeat their runs', async (t) => {
  for (const link of RELEASED.links) await notice(await open(t, `playground.html#${link}`), 'it is the same run');
});

test('what version 0.4.0 kept in the browser opens', async (t) => {
  const prepare = (fresh) => fresh.addInitScript((kept) => { Object.assign(localStorage, kept); }, RELEASED.storage);
  assert.equal(await ran(await open(t, 'playground.html', { prepare })), RELEASED.storage['faultlab-playground']);
  const challenge = await open(t, 'playground.html#challenge=restless-cluster', { prepare });
  await challenge.locator('option:checked', { hasText: 'solved' }).waitFor({ state: 'attached' });
  await challenge.locator('.cm-content', { hasText: 'My second try' }).waitFor();
});

test('without WebAssembly the recorded run remains', async (t) => {
  const page = await open(t, 'index.html', { prepare: (fresh) => fresh.addInitScript(() => { delete window.WebAssembly; }) });
  await page.locator('#prompt', { hasText: 'recorded run' }).waitFor();
  assert.equal(await page.locator('.cv-node:not(.is-client)').count(), 5);
});

test('the Chinese playground speaks Chinese, and its link to English keeps the run', async (t) => {
  const catalogues = [];
  const prepare = (page) => page.on('request', (request) => catalogues.push(...request.url().match(/(?<=\/messages\/).*(?=\.js)/) ?? []));
  const text = `${SHORT}[[fault]]\nat = "500ms"\ncrash = "n1"\n`;
  const page = await open(t, `zh-CN/playground.html#${linkTo(text)}`, { width: 390, prepare });
  await ran(page);
  await page.locator('.verdict', { hasText: '保证全部成立' }).waitFor();
  await page.evaluate(() => window.playground.view.seek(500e6));
  await page.locator('.cv-faults', { hasText: 'n1 崩溃' }).waitFor();
  assert.deepEqual(await page.locator('.tabs button:visible').allTextContents(), ['场景', '集群', '消息', '判定结果']);
  await page.getByRole('button', { name: '判定结果' }).click();
  assert.match(await page.locator('.property', { hasText: 'election-safety' }).textContent(), /任期/);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  assert.deepEqual(catalogues.splice(0).sort(), ['explorer', 'patterns/raft', 'playground', 'scenarios/raft']);

  await page.locator('.more').click();
  await page.getByRole('link', { name: 'English' }).click();
  await page.locator('.verdict', { hasText: 'guarantees hold' }).waitFor();
  assert.equal(await ran(page), text);
  assert.deepEqual(catalogues, []);
});
