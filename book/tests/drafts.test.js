// What the reader types is kept, whatever links and other tabs do. It needs the modules `consensus`, `services` and `lessons`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { read } from '../generator/faultlab.js';
import { browser, press, server } from './session.js';

const PLAYGROUND = 'playground.html';
const ARCHITECTURE = 'architecture.html';
const CHALLENGE = 'playground.html#challenge=restless-cluster';
const LESSON = 'lessons/ping.html';

const raft = (title) => `title = "${title}"\npattern = "raft"\nduration = "1s"\n`;
const system = (name) => `title = "Small"\npattern = "services"\nduration = "1s"\n[config.services]\n${name} = {}\n`;
const linkTo = (page, text) => `${page}#toml=${deflateSync(text).toString('base64url')}`;

/** A browser of one reader. Returns the function that opens a tab in it. */
async function reader(t, stored = {}) {
  const localStorage = Object.entries(stored).map(([name, value]) => ({ name, value }));
  const storageState = { cookies: [], origins: [{ origin: new URL(server.url).origin, localStorage }] };
  const context = await browser.newContext({ viewport: { width: 1360, height: 820 }, reducedMotion: 'reduce', storageState });
  const errors = [];
  context.setDefaultTimeout(60_000);
  context.on('weberror', (error) => errors.push(error.error()));
  t.after(() => context.close().then(() => assert.deepEqual(errors, [])));
  return async (address) => {
    const page = await context.newPage();
    await page.goto(server.url + address);
    return ready(page);
  };
}

async function ready(page) {
  if (page.url().includes('lessons/')) await page.locator('#next').scrollIntoViewIfNeeded();
  await page.locator('.lab-exercise, .verdict:not([data-verdict="plain"]), #start:visible, .box').first().waitFor();
  return page;
}

/** The editor's whole text, also what is scrolled out of view. */
const textOf = (page) => page.locator('.cm-content').evaluate((content) => content.cmTile.view.state.doc.toString());

async function write(page, text) {
  if (await page.locator('#blank').isVisible()) await page.locator('#blank').click();
  await page.locator('.cm-content').press('ControlOrMeta+a');
  await page.keyboard.insertText(text);
}

async function showEarlier(page) {
  if (await page.locator('#new').isVisible()) await page.locator('#new').click();
  await page.locator('.earlier').waitFor({ timeout: 10_000 });
  if (await page.locator('.earlier:not([open])').count() > 0) await page.locator('.earlier summary').click();
}

/** Opens the earlier text with this label, and returns it. */
async function openEarlier(page, label) {
  await showEarlier(page);
  await page.locator('.earlier button', { hasText: label }).click();
  return textOf(page);
}

test('a line that is typed beside a second tab of the lesson arrives whole in both', async (t) => {
  const tab = await reader(t);
  const [first, second] = [await tab(LESSON), await tab(LESSON)];
  const line = '// the quick brown fox jumps over the lazy dog';
  // A tab in the background is slow, and so hears of each key late.
  await second.evaluate(() => addEventListener('storage', () => { for (const end = Date.now() + 120; Date.now() < end;); }));
  await first.locator('.cm-content').press('ControlOrMeta+a');
  await first.keyboard.type(line, { delay: 80 });
  assert.equal(await textOf(first), line);
  await second.locator('.cm-content', { hasText: line }).waitFor();
  assert.equal(await textOf(await tab(LESSON)), line);
  assert.equal(await first.locator('.earlier').isVisible(), false, 'the keys make one text');
});

test('a link that is edited leaves the reader\'s scenario', async (t) => {
  const tab = await reader(t);
  const page = await tab(PLAYGROUND);
  await write(page, raft('Mine'));
  await page.goto(server.url + linkTo(PLAYGROUND, raft('Theirs')));
  await page.locator('h1', { hasText: 'Theirs' }).waitFor();
  await page.getByLabel('The node for the fault').selectOption('n1');
  await press(page, 'Crash');
  await page.locator('.cm-content', { hasText: 'crash' }).waitFor();
  const edited = await textOf(page);
  await page.reload();
  assert.equal(await textOf(await ready(page)), edited);
  const later = await tab(PLAYGROUND);
  assert.equal(await textOf(later), raft('Mine'));
  assert.equal(await openEarlier(later, 'Theirs'), edited);
  assert.equal(await openEarlier(page, 'Mine'), raft('Mine'));
});

test('a failure that is found leaves the reader\'s scenario', async (t) => {
  const page = await (await reader(t))(PLAYGROUND);
  const mine = `# Mine\n${read('scenarios/raft/bugs/forget_vote.toml')}`;
  await write(page, mine);
  await press(page, 'Find a failure');
  await page.locator('.notice', { hasText: 'Shrinking left' }).waitFor();
  await page.reload();
  assert.notEqual(await textOf(await ready(page)), mine);
  assert.equal(await openEarlier(page, /^(?!×)/), mine);
});

test('a system of a second tab outlives an edit in the first', async (t) => {
  const tab = await reader(t);
  const first = await tab(ARCHITECTURE);
  await write(first, system('apples'));
  const second = await tab(ARCHITECTURE);
  await second.locator('#new').click();
  await write(second, system('bananas'));
  await first.locator('.box[name="apples"]').click();
  await first.locator('#form [name="instances"]').fill('3');
  await first.keyboard.press('Tab');
  await first.locator('.cm-content', { hasText: 'instances = 3' }).waitFor({ state: 'attached' });
  await second.close();
  assert.equal(await openEarlier(first, 'bananas'), system('bananas'));
});

test('"Back to my system" leads from an edited link to the reader\'s own', async (t) => {
  const tab = await reader(t);
  await write(await tab(ARCHITECTURE), system('mine'));
  const page = await tab(linkTo(ARCHITECTURE, system('theirs')));
  await press(page, 'Add a service');
  const edited = await textOf(page);
  await page.reload();
  await press(page, 'New or open');
  await press(page, 'Back to my system');
  assert.equal(await textOf(page), system('mine'));
  assert.equal(await openEarlier(page, 'theirs'), edited);
});

for (const address of [PLAYGROUND, ARCHITECTURE]) {
  test(`${address}: typing over a mistake on the last line takes nothing of its message`, async (t) => {
    const page = await (await reader(t))(address);
    for (const last of ['nonsense = 1', 'nonsense']) {
      await write(page, system('right'));
      await page.locator('.mistake').waitFor({ state: 'detached' });
      await write(page, system('right') + last);
      await page.locator('.mistake').waitFor();
      await page.keyboard.press('ControlOrMeta+a');
      await page.keyboard.type('# one\n# two', { delay: 80 });
      assert.equal(await textOf(page), '# one\n# two');
    }
  });
}

for (const address of [PLAYGROUND, CHALLENGE, LESSON]) {
  test(`${address}: the texts of two tabs both outlive them, and the button that starts again`, async (t) => {
    const tab = await reader(t);
    const [first, second] = [await tab(address), await tab(address)];
    await write(first, '# first');
    await write(second, '# second');
    await press(second, address === CHALLENGE ? 'Start again' : 'Reset');
    for (const page of [first, second]) await page.close();
    const later = await tab(address);
    for (const text of ['# first', '# second']) assert.equal(await openEarlier(later, text), text);
  });
}

test('undo and redo across another scenario replace no text', async (t) => {
  const page = await (await reader(t))(PLAYGROUND);
  await write(page, raft('Mine'));
  for (const name of ['Reset', 'Undo', 'Redo']) await press(page, name);
  await page.reload();
  assert.equal(await openEarlier(await ready(page), 'Mine'), raft('Mine'));
});

test('no number of later texts pushes one out, and only the reader deletes it', async (t) => {
  const page = await (await reader(t))(ARCHITECTURE);
  for (let number = 0; number < 12; number++) {
    await write(page, system(`service${number}x`));
    await page.locator('#new').click();
  }
  assert.equal(await openEarlier(page, 'service0x'), system('service0x'));
  await showEarlier(page);
  page.once('dialog', (dialog) => dialog.accept());
  await press(page, 'Delete service1x');
  await page.reload();
  await showEarlier(await ready(page));
  assert.equal(await page.locator('.earlier li').count(), 10);
});

for (const release of ['0.4.0', '0.6.11']) {
  test(`what version ${release} kept opens whole, and outlives an edit`, async (t) => {
    const { storage } = JSON.parse(read(`tests/cli/stored/${release}/browser.json`));
    const tab = await reader(t, storage);
    for (const [address, key] of [
      [PLAYGROUND, 'playground'], [CHALLENGE, 'challenge-restless-cluster'], [LESSON, 'answer-ping'], [ARCHITECTURE, 'architecture'],
    ].filter(([, name]) => `faultlab-${name}` in storage)) {
      const page = await tab(address);
      const kept = storage[`faultlab-${key}`];
      assert.equal(await textOf(page), kept);
      await write(page, '# new');
      assert.equal(await openEarlier(page, address === ARCHITECTURE ? 'current' : kept.split('\n')[0]), kept);
      await page.close();
    }
    await (await tab(CHALLENGE)).locator('option:checked', { hasText: 'solved' }).waitFor({ state: 'attached' });
    await (await tab(LESSON)).locator('[data-lesson=passed][href*="warm-up"]').first().waitFor({ state: 'attached' });
  });
}

test('the earlier systems of version 0.6.11 open, and are deleted one by one', async (t) => {
  const { storage } = JSON.parse(read('tests/cli/stored/0.6.11/browser.json'));
  const [, oldest] = storage['faultlab-architecture-earlier'].split('\0');
  const page = await (await reader(t, storage))(ARCHITECTURE);
  await showEarlier(page);
  page.once('dialog', (dialog) => dialog.accept());
  await press(page, 'Delete older');
  assert.equal(await page.locator('.earlier li').count(), 1);
  assert.equal(await openEarlier(page, 'oldest'), oldest);
});

test('a link\'s system that version 0.6.11 kept only in its tab opens, and is kept from then on', async (t) => {
  const page = await (await reader(t, { 'faultlab-architecture': system('mine') }))(ARCHITECTURE);
  await page.evaluate((text) => Object.assign(sessionStorage, { 'faultlab-architecture': text, 'faultlab-architecture-guest': 'yes' }), system('theirs'));
  await page.reload();
  assert.equal(await textOf(await ready(page)), system('theirs'));
  for (const name of ['mine', 'theirs']) assert.equal(await openEarlier(page, name), system(name));
});
