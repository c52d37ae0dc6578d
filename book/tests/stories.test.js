// Stories play in a browser; `tests/library/narration/stories.rs` checks their captions. Every shipped scenario can be shown.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, faultlab, inScratchFolder, read } from '../generator/faultlab.js';
import { readCatalogue } from '../generator/pages.js';
import { writeLink } from '../web/playground/link.js';
import { browser, press, server } from './session.js';

const LOCK = 'lock/stories/two_holders';
const textOf = (name) => read(`scenarios/${name}.toml`);
const shipped = fs.readdirSync(join(ROOT, 'scenarios'), { recursive: true }).filter((file) => file.endsWith('.toml')).map((file) => file.replace('.toml', '')).sort();
const stories = shipped.filter((name) => /^\[story\]/m.test(textOf(name)));

test('each page of a pattern and each card of the landing page has its own story, and together they cover all patterns', () => {
  const ofPages = readCatalogue().pages.filter(({ group }) => group.kind === 'pattern').map(({ story }) => story);
  assert.deepEqual(ofPages.toSorted(), stories);
  const cards = [...read('book/web/index.html').matchAll(/class="failure" href="([^"]*)"/g)].map(([, address]) => address.replace('story.html#scenario=', ''));
  assert.deepEqual([cards.length, cards.filter((name) => !stories.includes(name))], [6, []]);
  const patternsOf = (names) => [...new Set(names.map((name) => name.split('/')[0]))];
  assert.deepEqual(patternsOf(stories), patternsOf(shipped));
});

async function open(t, address, options = {}) {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 }, reducedMotion: 'reduce', ...options });
  const page = await context.newPage();
  const errors = [];
  t.after(() => context.close().then(() => assert.deepEqual(errors, [])));
  page.setDefaultTimeout(90_000);
  page.on('pageerror', (error) => errors.push(String(error)));
  await page.goto(server.url + address);
  return page;
}

test('on a phone, a card leads through its story to the cure, and back', async (t) => {
  const page = await open(t, 'index.html');
  await page.getByText('Two holders of one lock').click();
  for (let step = 1; step < 6; step++) await press(page, 'Next');
  const harm = await page.getByText('should be 2').boundingBox();
  assert.ok(harm.y + harm.height < 844, 'the harm is in sight');
  await press(page, 'Apply the cure');
  await press(page, 'Next');
  await page.getByText('The storage has seen token 2, so it refuses').waitFor();
  assert.equal(await page.getByText('should be 2').count(), 0);
  await press(page, 'Back');
  await press(page, 'Back');
  await page.getByText('should be 2').waitFor();
  await press(page, 'Explore freely');
  await page.getByText('Key events').waitFor();
  assert.match(await page.getByRole('link', { name: 'Read more' }).getAttribute('href'), /catalogue\/locks\//);
});

test('the player moves to the next step, and waits there', async (t) => {
  const page = await open(t, `story.html#scenario=${LOCK}`, { reducedMotion: 'no-preference' });
  for (let step = 1; step < 3; step++) await press(page, 'Next');
  await page.waitForFunction(() => !window.view.player.playing);
  assert.equal(await page.evaluate(() => window.view.time), 5e8);
});

test('a caption in a stranger\'s link stays text', async (t) => {
  const text = textOf(LOCK).replace('Two clients each', '<img src=x onerror=alert(1)> `<b>`');
  const page = await open(t, `story.html#${await writeLink({ text, version: '', digest: '', at: 0 })}`);
  await page.getByText('<img src=x onerror=alert(1)> <b> want').waitFor();
  assert.equal(await page.locator('.cv-caption :is(img, b)').count(), 0);
});

test('a page of the catalogue plays its story, also in Chinese', async (t) => {
  for (const [edition, next, caption] of [['', 'Next', /c1 reads the number/], ['zh-CN/', '下一步', /^c1 \p{sc=Han}/u]]) {
    const page = await open(t, `${edition}catalogue/locks/index.html`);
    await page.locator('[data-story]').scrollIntoViewIfNeeded();
    await press(page, next);
    assert.match(await page.locator('.cv-caption').textContent(), caption);
  }
});

test('a story that does not fit its run is not told, and the page names the step', async (t) => {
  const text = textOf(LOCK).replace('fencing = false', 'fencing = true');
  const page = await open(t, `story.html#${await writeLink({ text, version: '', digest: '', at: 0 })}`);
  await page.getByText('the moment of step 6 never comes').waitFor();
});

test('the player says that a crash wipes a disk, and that the tables may then miss harm', async (t) => {
  const text = textOf(LOCK).replace('[expect]', '[[fault]]\nat = "300ms"\nfor = "50ms"\ncrash = "storage"\nwipe = true\n[expect]').replace(/^\[story\][^]*/m, '');
  const page = await open(t, `story.html#${await writeLink({ text, version: '', digest: '', at: 0 })}`);
  await page.waitForFunction(() => window.view);
  assert.equal(await page.getByText('may miss some of the harm').count(), 0);
  await page.getByRole('button', { name: 'storage crashes. All that was on the disk is gone.' }).click();
  await page.getByText('may miss some of the harm').waitFor();
});

test('tables that show no damage say so once a property has been violated', async (t) => {
  const text = `title = "A payment is dropped"\npattern = "chain"\nseed = 1\nduration = "200m"\nworkload.payment_every = "20m"
config = { miners = 2, peers = 1, confirmations = 1, bug = "reorg-drops-payments" }
fault = [{ at = "20m", for = "100m", partition = [["m1"], "rest"] }]`;
  const page = await open(t, `story.html#${await writeLink({ text, version: '', digest: '', at: 0 })}`);
  await page.waitForFunction(() => window.view);
  assert.equal(await page.getByText('these tables show no damage').count(), 0);
  await page.evaluate(() => window.view.seek(8000e9));
  await page.getByText('these tables show no damage').waitFor();
});

/** The blocks of the pages that a run of the command writes. It makes the same as the modules, and is much quicker than unoptimised ones. */
const blocksOf = (options, exits) => inScratchFolder((folder) => {
  faultlab(['run', ...options, '--quiet', '--out', folder], exits);
  const pages = fs.readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('report.html'));
  return pages.map((file) => [file, /class="run">([^<]*)/.exec(fs.readFileSync(join(folder, file), 'utf8'))[1]]);
});

/** Runs in the page: what is wrong with the picture of a run, at each step of its story or else at its end. */
async function flawsOf(block) {
  const { view, modelOf } = window;
  if (block) view.load(await modelOf(block));
  const flaws = () => {
    const stage = view.stage.floor.getBoundingClientRect();
    const isOutside = ({ left, right, top, bottom, width }) => width > 0 && (left < stage.left - 1 || right > stage.right + 1 || top < stage.top - 1 || bottom > stage.bottom + 1);
    const outside = [...view.stage.floor.querySelectorAll('.cv-label > *, .cv-name, .cv-service')].filter((label) => isOutside(label.getBoundingClientRect()));
    const debug = view.element.innerText.match(/.*(?:\b[A-Z]\w*(?:\(| \{)|::|undefined|NaN|\[object).*/g) ?? [];
    return [...outside.map((label) => `outside: ${label.textContent}`), ...debug];
  };
  if (!block) return flaws();
  view.seek(view.player.end);
  view.guide.offer();
  return [...flaws(), ...view.guide.steps.flatMap((_, step) => view.guide.show(step, false) ?? flaws())];
}

async function assertFlawless(t, viewport, blocks) {
  const page = await open(t, `story.html#scenario=${LOCK}`, { viewport });
  await page.waitForFunction(() => window.view);
  await page.locator('.cv-label b').first().evaluate((label) => Object.assign(label, { textContent: 'Some(1)', style: 'translate: 2000px' }));
  assert.deepEqual(await page.evaluate(flawsOf, ''), ['outside: Some(1)', 'Some(1)'], 'the check finds flaws');
  const wrong = [];
  for (const [name, block] of blocks) wrong.push(...(await page.evaluate(flawsOf, block)).slice(0, 1).map((flaw) => `${name}: ${flaw}`));
  assert.deepEqual(wrong, []);
}

test('the beginning of every shipped scenario is shown without an error, debug text, or text outside the stage', async (t) => {
  const blocks = blocksOf(['scenarios', '--set', 'limits.events=600'], [4]).filter(([file]) => !file.includes('/variants/'));
  assert.equal(blocks.length, shipped.length);
  await assertFlawless(t, { width: 1100, height: 800 }, blocks);
});

test('so is every step of every story and its cure, on a phone', async (t) => {
  const blocks = blocksOf(stories.map((name) => `scenarios/${name}.toml`), [0]);
  assert.equal(blocks.length, 2 * stories.length);
  await assertFlawless(t, { width: 390, height: 844 }, blocks);
});
