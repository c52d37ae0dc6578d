// The simulator in a browser, with the module `consensus`: its client, and a live figure. `cargo xtask book` builds both first.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { build } from 'esbuild';
import { launch } from '../generator/browser.js';
import { ROOT, faultlab, read } from '../generator/faultlab.js';
import { serve } from '../generator/server.js';
import { chapters } from '../generator/site.js';

const text = read('scenarios/lock/paused_holder.toml');
const native = (...args) => JSON.parse(faultlab([...args, '--json']));

let browser;
let server;
let client;
const problems = [];

async function open(url, prepare = async () => {}) {
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => problems.push(`${url}: ${error}`));
  page.on('request', (request) => request.url().startsWith(server.url) || problems.push(`${url} asks for ${request.url()}`));
  await prepare(page);
  await page.goto(server.url + url);
  return page;
}

before(async () => {
  browser = await launch();
  server = await serve();
  const { outputFiles } = await build({ entryPoints: [join(ROOT, 'book/web/simulator/client.js')], bundle: true, format: 'esm', write: false });
  client = await open('web/site.json', (page) => page.route('**/web/client.js', (route) => route.fulfill({ contentType: 'text/javascript', body: outputFiles[0].text })));
  await client.evaluate(async () => { globalThis.simulator = new (await import(`${location.href}/../client.js`)).Simulator(); });
});
after(async () => {
  await browser.close();
  server.close();
});

/** What a method of the client gives, or its refusal. A busy machine gets much time. */
function call(method, source, options = {}) {
  return client.evaluate(([name, ...args]) => globalThis.simulator[name](...args).catch((error) => ({ ...error, message: error.message })),
    [method, source, { patience: 100, ...options }]);
}

test('a run has the summary that the command prints', async () => {
  const { file, ...expected } = native('run', 'lock/paused_holder#with fencing tokens', '--set', 'config.lease=150ms', '--seed', '9', '--no-files');
  const source = { text, variant: 'with fencing tokens', set: ['config.lease=150ms'], seed: 9 };
  assert.deepEqual((await call('run', source)).summary, expected, file);
  const alone = await call('load', source);
  assert.equal((await call('run', { text: alone.text })).summary.digest, expected.digest);
});

test('a sweep finds a failure, and shrinking keeps it', async () => {
  const { failure } = await call('sweep', { text }, { seeds: 50, failFast: true });
  const shrunk = await call('shrink', { text, seed: failure.seed, class: failure.class }, { runs: 40 });
  const { summary } = await call('run', { text: shrunk.text });
  assert.equal(summary.properties.find(({ name }) => name === failure.property).standing, 'broken');
  assert.ok(shrunk.summary.events_after < shrunk.summary.events_before);
});

test('a sweep that runs out of time does not pass', async () => {
  const { summary } = await call('sweep', { text, variant: 'with fencing tokens' }, { seeds: 100_000, seconds: 0.3 });
  assert.deepEqual([summary.complete, summary.verdict], [false, 'unknown']);
});

test('a mistake has its place in the text, and `process` is refused', async () => {
  const wrong = 'title = "锁 🔒"\npattern = "lock"\nduration = "1s"\nsed = 1\n';
  const { kind, mistakes: [{ from, to, line, help }] } = await call('load', { text: wrong });
  assert.deepEqual([kind, wrong.slice(from, to), line, help], ['input', 'sed', 4, 'did you mean `seed`?']);
  assert.equal((await call('load', { text: 'pattern = "sagas"' })).help, 'did you mean `saga`?');
  for (const source of [{ text: '"pattern" = "process"' }, { text, set: ['pattern=process'] }]) {
    assert.match((await call('run', source)).message, /`process` starts programs/);
  }
  assert.match((await call('load', { text: text + '#'.repeat(1 << 20) })).message, /larger than 1024 KiB/);
});

test('a long run is stopped by the limit or by the reader, and the next one works', async () => {
  const endless = { text: 'title = "Long"\npattern = "raft"\nduration = "1000h"\n' };
  assert.equal((await call('run', endless, { patience: 0.3 })).kind, 'timeout');
  const stopped = call('run', endless);
  await client.evaluate(() => setTimeout(() => globalThis.simulator.stop(), 300));
  assert.equal((await stopped).kind, 'stopped');
  assert.equal((await call('run', { text })).summary.verdict, 'pass');
});

test('a panic is a violation of no-panic', async () => {
  // No shipped scenario panics. This module does what one of ours would: `serve` tells the text "boom" as a panic, and traps.
  const name = (word) => [word.length, ...Buffer.from(word)];
  const section = (id, ...bytes) => [id, bytes.length, ...bytes];
  const body = Buffer.from([0, 97, 115, 109, 1, 0, 0, 0,
    ...section(1, 3, 96, 3, 127, 127, 127, 1, 127, 96, 1, 127, 1, 127, 96, 0, 0),
    ...section(2, 1, ...name('host'), ...name('tell'), 0, 0),
    ...section(3, 2, 1, 2),
    ...section(5, 1, 0, 1),
    ...section(7, 3, ...name('memory'), 2, 0, ...name('reserve'), 0, 1, ...name('serve'), 0, 2),
    ...section(10, 2, 4, 0, 65, 16, 11, 11, 0, 65, 2, 65, 0, 65, 4, 16, 0, 0, 11),
    ...section(11, 1, 0, 65, 0, 11, ...name('boom'))]);
  const page = await open('catalogue/locks/index.html', (fresh) => fresh.route('**/*.wasm.gz', (route) => route.fulfill({ body })));
  await page.getByRole('slider', { name: 'lease' }).press('ArrowRight');
  assert.match(await page.locator('tbody.changed tr').first().innerText(), /✗ no-panic/);
  assert.match(await page.locator('p.changed').innerText(), /Found: boom/);
});

test('a slider runs the figure again, to the numbers of its command', async () => {
  const page = await open('catalogue/locks/index.html');
  const figure = page.locator('figure:has(.live)').first();
  await figure.getByRole('slider', { name: 'lease' }).press('ArrowRight');
  const [now, earlier] = [0, 1].map((row) => figure.locator('tbody.changed tr').nth(row));
  assert.match(await now.innerText(), /lease 400ms.*✓ not violated/s);
  assert.match(await earlier.innerText(), /Before: lease 200ms.*✗/s);
  const command = await figure.locator('pre.changed').innerText();
  assert.equal(await now.locator('td').nth(1).innerText(), String(native(...command.trim().split(' ').slice(1), '--no-files').operations.ok));
  assert.ok(await figure.locator('.caption').isHidden(), 'the caption is about other settings');
  await figure.getByRole('button', { name: 'Reset' }).click();
  assert.ok(await figure.locator('.caption').isVisible() && await now.isHidden());

  await figure.getByRole('switch', { name: 'fencing' }).press('Space');
  await now.filter({ hasText: 'fencing on' }).waitFor();
  await figure.getByRole('switch', { name: 'fencing' }).press('Space');
  assert.ok(await figure.locator('.caption').isVisible());
});

test('the answer to a prediction waits for the reader, except on paper and where no module loads', async () => {
  const page = await open('catalogue/locks/index.html');
  const figure = page.locator('figure:has(.live)').first();
  const shown = () => Promise.all(['table', '.table-wrapper ~ p.still', '.caption'].map((part) => figure.locator(part).isVisible()));
  const answer = figure.getByRole('button', { name: 'Show the answer' });
  await answer.waitFor();
  assert.deepEqual(await shown(), [false, false, false]);
  await page.emulateMedia({ media: 'print' });
  assert.deepEqual(await shown(), [true, true, true]);
  await page.emulateMedia({ media: 'screen' });
  await answer.click();
  assert.deepEqual(await shown(), [true, true, true]);

  await page.route('**/*.wasm.gz', (route) => route.abort());
  await page.reload();
  await figure.getByRole('switch').scrollIntoViewIfNeeded();
  await figure.locator('table').waitFor();
});

/** Runs in the page: notes the changes of each run that a worker gets. Those with the change `held` never end. */
function watchWorkers(held) {
  const { postMessage } = globalThis.Worker.prototype;
  globalThis.asked = [];
  globalThis.Worker.prototype.postMessage = function post(job) {
    globalThis.asked.push(...(job.request.source?.set ?? []));
    if (!job.request.source?.set.includes(held)) postMessage.call(this, job);
  };
  // No worker is given up for being slow.
  const { setTimeout: later } = globalThis;
  globalThis.setTimeout = (action, delay) => (delay >= 5_000 ? 0 : later(action, delay));
}

test('a slider on the screen runs all its values ahead', async () => {
  const page = await open('catalogue/locks/index.html', (fresh) => fresh.addInitScript(watchWorkers));
  const { sliders } = JSON.parse(await page.locator('.live').first().getAttribute('data-live'));
  const { key, values, start } = sliders.find(({ label }) => label === 'lease');
  assert.ok(values.length > 3);
  await page.getByRole('slider', { name: 'lease' }).first().scrollIntoViewIfNeeded();
  const changes = values.toSpliced(start, 1).map((value) => `${key}=${value}`);
  await page.waitForFunction((all) => all.every((change) => globalThis.asked.includes(change)), changes);
});

test('a reader does not wait for a run that is made ahead', async () => {
  const page = await open('catalogue/locks/index.html', (fresh) => fresh.addInitScript(watchWorkers, 'config.lease=400ms'));
  const slider = page.getByRole('slider', { name: 'lease' }).first();
  await slider.hover();
  await page.waitForFunction(() => globalThis.asked.includes('config.lease=400ms'));
  await slider.press('End');
  assert.match(await page.locator('tbody.changed tr').first().innerText(), new RegExp(`lease ${await slider.getAttribute('aria-valuetext')}`));
});

test('without WebAssembly the still figure remains', async () => {
  const page = await open('catalogue/etcd/index.html', (fresh) => fresh.addInitScript(() => { delete globalThis.WebAssembly; }));
  assert.ok(await page.isVisible('figure.runs svg') && await page.isVisible('figure.runs table'));
  assert.equal(await page.locator('figure input').count(), 0);
});

test('the catalogue has seventy live figures', () => {
  assert.ok(chapters().flatMap(({ main }) => main.match(/ data-live=/g) ?? []).length >= 70);
});

test('no script has failed, and no other host was asked', () => {
  assert.deepEqual(problems, []);
});
