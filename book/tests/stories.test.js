// Every story fits its run, and plays in a browser. Every shipped scenario can be shown.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { chromium } from 'playwright-core';
import { parse } from 'smol-toml';
import { Scene } from '../../crates/render/src/explorer/page/cluster/scene.js';
import { stepsOf } from '../../crates/render/src/explorer/page/cluster/story/moments.js';
import { ROOT, ask, faultlab, inScratchFolder, read } from '../generator/faultlab.js';
import { readCatalogue } from '../generator/pages.js';
import { serve } from '../generator/server.js';
import { MODULES } from '../generator/site.js';
import { writeLink } from '../web/playground/link.js';
import { modelOf } from '../web/shell/explorer.js';
import { start } from '../web/simulator/module.js';

const LOCK = 'lock/stories/two_holders';
const textOf = (name) => read(`scenarios/${name}.toml`);
const shipped = fs.readdirSync(join(ROOT, 'scenarios'), { recursive: true }).filter((file) => file.endsWith('.toml')).map((file) => file.replace('.toml', '')).sort();
const stories = shipped.filter((name) => /^\[story\]/m.test(textOf(name)));
const modules = new Map();

async function run(text, variant) {
  const { group } = ask('list').patterns.find(({ name }) => name === parse(text, { integersAsBigInt: true }).pattern);
  if (!modules.has(group)) modules.set(group, await start(await WebAssembly.compile(fs.readFileSync(join(MODULES, `${group}.wasm`)))));
  const { summary, block, error } = modules.get(group)({ do: 'run', source: { text, variant }, block: true });
  assert.equal(error, undefined);
  const model = await modelOf(block);
  return { summary, story: model.head.summary.story, ...(model.head.summary.story && stepsOf(new Scene(model), model.head.summary.story)) };
}

test('each page of a pattern and each card of the landing page has its own story, and together they cover all patterns', () => {
  const ofPages = readCatalogue().pages.filter(({ group }) => group.kind === 'pattern').map(({ story }) => story);
  assert.deepEqual(ofPages.toSorted(), stories);
  const cards = [...read('book/web/index.html').matchAll(/class="failure" href="([^"]*)"/g)].map(([, address]) => address.replace('story.html#scenario=', ''));
  assert.deepEqual([cards.length, cards.filter((name) => !stories.includes(name))], [6, []]);
  const patternsOf = (names) => [...new Set(names.map((name) => name.split('/')[0]))];
  assert.deepEqual(patternsOf(stories), patternsOf(shipped));
});

for (const name of stories) {
  test(`the story ${name} fits its run, and so does its cure`, async () => {
    const failing = await run(textOf(name));
    const cured = await run(textOf(name), failing.story.cure);
    for (const { misfit, steps, summary } of [failing, cured]) {
      assert.equal(misfit, undefined);
      assert.equal(summary.verdict, 'pass');
      assert.ok(steps.length <= 8);
      const isTied = ({ event, cell, fault, violation, when }) => [event, cell, fault, violation, ...Object.keys(when)].some((moment) => moment !== null);
      assert.deepEqual(steps.filter(({ caption }) => !isTied(caption)), []);
    }
    assert.deepEqual(cured.summary.properties.filter(({ standing, status }) => standing === 'broken' && status !== 'ignored'), []);
  });
}

test('a story does not fit a run in which its failure is gone, and a variant that is not the cure has none', async () => {
  const mended = textOf(LOCK).replace('fencing = false', 'fencing = true');
  assert.deepEqual((await run(mended)).misfit, { place: 5, lacks: 'moment', name: '' });
  assert.deepEqual((await run(textOf(LOCK).replace('look  = "c1"', 'look = "c9"'))).misfit, { place: 1, lacks: 'name', name: 'c9' });
  assert.equal((await run(textOf(LOCK).replace('[variants]', '[variants]\nslow.config.work = "1s"'), 'slow')).story, undefined);
});

test('a condition is met at the first slice that keeps all its bounds, and asking twice means the next fault', async () => {
  const text = `title = "T"\npattern = "services"\nduration = "10s"\nconfig.services.api = {}\nconfig.calls.timeout = "100ms"
fault = [{ at = "2s", for = "2s", pause = "api" }, { at = "7s", for = "1s", pause = "api" }]
story.step = [{ say = "a", fault = "begins" }, { say = "b", when = { failed = "100%" } }, { say = "c", service = "api", when = { instances = 1, failed = 0 } }, { say = "d", fault = "begins" }]`;
  assert.deepEqual((await run(text)).steps.map(({ moment }) => Math.floor(moment.time / 1e9)), [2, 2, 4, 7]);
});

let browser;
let server;

before(async () => {
  server = await serve();
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'] });
});
after(async () => {
  await browser.close();
  server.close();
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

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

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

test('the beginning of every shipped scenario is shown without an error, debug text, or text outside the stage', async (t) => {
  const page = await open(t, `story.html#scenario=${LOCK}`, { viewport: { width: 1100, height: 800 } });
  await page.waitForFunction(() => window.view);
  // The command makes the same blocks as the modules, and is much quicker than unoptimised ones.
  const blocks = inScratchFolder((folder) => {
    faultlab(['run', 'scenarios', '--set', 'limits.events=600', '--quiet', '--out', folder], [4]);
    const pages = fs.readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('report.html') && !file.includes('/variants/'));
    return pages.map((file) => [file, /class="run">([^<]*)/.exec(fs.readFileSync(join(folder, file), 'utf8'))[1]]);
  });
  assert.equal(blocks.length, shipped.length);
  const wrong = [];
  for (const [name, block] of blocks) {
    const found = await page.evaluate(async (letters) => {
      const { view, modelOf } = window;
      view.load(await modelOf(letters));
      view.seek(view.player.end);
      view.guide.offer();
      const stage = view.stage.floor.getBoundingClientRect();
      const isOutside = ({ left, right, top, bottom, width }) => width > 0 && (left < stage.left - 1 || right > stage.right + 1 || top < stage.top - 1 || bottom > stage.bottom + 1);
      const outside = [...view.stage.floor.querySelectorAll('.cv-label > *, .cv-name, .cv-service')].filter((label) => isOutside(label.getBoundingClientRect()));
      const debug = view.element.innerText.match(/.*(?:\b[A-Z]\w*(?:\(| \{)|::|undefined|NaN|\[object).*/g) ?? [];
      return [...outside.map((label) => `outside: ${label.textContent}`), ...debug];
    }, block);
    wrong.push(...found.slice(0, 1).map((fault) => `${name}: ${fault}`));
  }
  assert.deepEqual(wrong, []);
});
