// The page of an architecture: its edits of a text against the TOML parser, and its numbers in a real browser against the command's.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { parse } from 'smol-toml';
import { launch } from '../generator/browser.js';
import { faultlab, inScratchFolder, read } from '../generator/faultlab.js';
import { serve } from '../generator/server.js';
import { MODULES } from '../generator/site.js';
import { effects } from '../web/architecture/losses.js';
import { System, useModule } from '../web/architecture/system.js';

await useModule(await WebAssembly.compile(fs.readFileSync(join(MODULES, 'architecture.wasm'))));

/** Draws from a seed, with the generator of Park and Miller. */
function dice(seed) {
  let state = seed * 7919;
  const below = (count) => (state = (state * 48271) % 2147483647) % count;
  return { below, pick: (list) => list[below(list.length)] };
}

/** A scenario in one of TOML's many spellings, with comments, changes, and settings that no form knows. */
function scenario({ below, pick }) {
  let comments = 0;
  const note = () => (below(3) === 0 ? ` # note ${comments++}: "a", [b] = {` : '');
  const names = ['a', 'b.v1', 'constructor', 'd-1'];
  const key = (name) => (name.includes('.') || below(4) === 0 ? `"${name}"` : name);
  const callees = names.map((_, position) => names.slice(position + 1).filter(() => below(2)));
  const call = (to) => pick([`"${to}"`, `'${to}'`, `{ to = "${to}", hedge = "5ms" }`, `["${to}"]`, `{to="${to}",retries=1}`]);
  const list = (items) => (below(2) ? `[${items.join(', ')}]` : `[${note()}\n${items.map((item) => `  ${item},${note()}\n`).join('')}]`);
  const settings = (position) => [
    'origin = "x # not a comment, ]"', 'instances = 2', pick(['time = "5ms"', 'time = { median = "1ms", p99 = "9ms" }', 'time.mean = "2ms"']), 'cores = 0.5',
  ].filter(() => below(2)).concat(callees[position].length > 0 ? `calls = ${list(callees[position].map(call))}` : []);
  const lines = (own, prefix = '') => own.map((line) => `${prefix}${line}${note()}\n`).join('');
  const inline = (prefix) => (name, own) => `${prefix}${key(name)} = { ${own.join(', ')} }${note()}\n`;
  const dotted = (prefix) => (name, own) => lines(own.length > 0 ? own : ['queue = 5'], `${prefix}${key(name)}.`);
  const section = (name, own) => `\n${note()}\n[config.services.${key(name)}]${note()}\n${lines(own)}`;
  const change = (name, own) => `\n[[change]]${note()}\n${pick([inline('config.services.'), dotted('config.services.'), (...given) => section(...given).replace('[config', '[change.config')])(name, own)}`;
  const [head, first] = pick([['[config.services]\n', inline('')], ['[config.services]\n', dotted('')], ['[config]\n', inline('services.')], ['', dotted('config.services.')], ['', section]]);
  const [split, rest] = [1 + below(4), pick([section, change])];
  const services = names.map((name, position) => (position < split ? first : rest)(name, settings(position)));
  const changes = names.flatMap((name, position) => [
    'workers = 3', 'instances = 4', 'instances = ""', ...callees[position].map((to) => `calls.${key(to)} = { timeout = "200ms", retries = 2 }`),
  ].filter(() => below(4) === 0).map((line) => change(name, [line])));
  const others = ['[workload]\npace = { rate = "5/s" }\n', '[[fault]]\nat = "1s"\nslow = { who = "b.v1-2", work = 3 }\n'].filter(() => below(2));
  return `title = """A [title]\n# with a line""" # first\n${head}${services.join('')}${others.join('')}${changes.join('')}${pick(['', '# last'])}`;
}

/** What a text means, by the parser alone. Calls become a table by their target. */
function meaning(text) {
  const isTable = (value) => typeof value === 'object' && !Array.isArray(value);
  const layOver = (table, changes) => {
    for (const [key, value] of Object.entries(changes)) {
      if (key === 'calls' && Array.isArray(value)) table.calls = Object.fromEntries(value.flat().map((call) => (call.to ? call : { to: call })).map(({ to, ...own }) => [to, own]));
      else if (isTable(value)) table[key] = layOver(Object.hasOwn(table, key) && isTable(table[key]) ? table[key] : {}, value);
      else if (value === '') delete table[key];
      else table[key] = value;
    }
    return table;
  };
  const { change = [], ...file } = parse(text);
  return [file, ...change].reduce(layOver, {});
}

/** The same without the differences that mean nothing. */
const plain = (file) => JSON.parse(JSON.stringify(file, (key, value) => (['calls', 'fault'].includes(key) && Object.keys(value ?? {}).length === 0 ? undefined : value)));

/** Makes a random edit to a text and to its meaning. Returns the new text. */
function randomEdit({ below, pick }, system, file, fresh) {
  const { services } = file.config;
  const [name, other] = [pick(Object.keys(services)), pick(Object.keys(services))];
  const service = services[name];
  const call = pick(system.calls.filter(({ from }) => from === name));
  const isFaulty = file.fault?.[0]?.slow.who === `${name}-2`;
  const moveKeys = (to) => [services, ...Object.values(services).map(({ calls }) => calls ?? {})].filter((table) => Object.hasOwn(table, name)).forEach((table) => {
    if (to) table[to] = table[name];
    delete table[name];
  });
  const setting = (table, path, [key, value]) => system.set([...path, key], (table[key] = below(4) === 0 ? undefined : value));
  return pick([
    () => setting(service, ['config', 'services', name], pick([['instances', 7], ['workers', 8], ['queue', 0], ['time', '"3ms" \\']])),
    () => call && setting(services[name].calls[call.to], call.path, pick([['timeout', '1s'], ['retries', 3], ['optional', true], ['breaker', 5]])),
    () => system.set(['workload', 'pace', 'rate'], (((file.workload ??= {}).pace ??= {}).rate = '9/s')),
    () => system.set(['config', 'calls', 'retries'], ((file.config.calls ??= {}).retries = 4)),
    () => {
      services[fresh] = { time: '5ms' };
      return system.addService(fresh);
    },
    () => {
      if (!Object.hasOwn(service.calls ??= {}, other)) service.calls[other] = {};
      return system.connect(name, other);
    },
    () => call && delete service.calls[call.to] && system.disconnect(name, call.to),
    () => {
      moveKeys(fresh);
      if (isFaulty) file.fault[0].slow.who = `${fresh}-2`;
      return system.rename(name, fresh);
    },
    () => {
      if (Object.keys(services).length < 3) return undefined;
      moveKeys(undefined);
      if (isFaulty) delete file.fault;
      return system.delete(name);
    },
  ])() ?? system.text;
}

test('an edit changes what it should, and keeps every other setting and every comment', () => {
  const comments = (text) => text.match(/# (?:note \d+|first|last).*/g).sort();
  for (let seed = 1; seed <= Number(process.env.SEEDS ?? 100); seed++) {
    const random = dice(seed);
    let text = scenario(random);
    for (let step = 0; step < 8; step++) {
      const expected = meaning(text);
      const about = `seed ${seed}, step ${step}:\n${text}`;
      let edited;
      assert.doesNotThrow(() => meaning(edited = randomEdit(random, new System(text), expected, `new.${step}`)), about);
      assert.deepEqual(plain(meaning(edited)), plain(expected), `${about}\nbecame\n${edited}`);
      assert.deepEqual(comments(edited), comments(text), about);
      text = edited;
    }
  }
});

/** The exit code of an answer that is unknown. */
const UNKNOWN = 4;

const command = (name, text, ...options) => inScratchFolder((folder) => {
  fs.writeFileSync(join(folder, 'scenario.toml'), text);
  return faultlab([name, join(folder, 'scenario.toml'), '--no-files', ...options], name === 'capacity' ? [UNKNOWN] : []);
});

test('renaming and deleting leave faults and variants that the simulator accepts', () => {
  const renamed = new System(read('book/shop.toml')).rename('inventory', 'stock');
  assert.doesNotMatch(renamed.replace(/^title.*|^"a second inventory"/gm, ''), /inventory/);
  const deleted = new System(renamed).delete('stock');
  assert.deepEqual(Object.keys(parse(deleted).variants), ['no retries', 'optional', 'optional, and no waiting']);
  assert.doesNotMatch(deleted, /stock|fault/);
  command('run', deleted, '--set', 'duration=1s');
});

test('deleting a service keeps the fault that also strikes another', () => {
  const faults = '[[fault]]\nat = "1s"\ncrash = ["b", "c"]\n[[fault]]\nat = "1s"\npause = ["b-1", "b-2"]\n[[fault]]\nat = "2s"\npartition = ["b", "c"]\n';
  assert.deepEqual(parse(new System(`config.services = { b = { instances = 2 }, c = {} }\n${faults}`).delete('b')).fault.map(({ crash }) => crash), [['c']]);
});

test('what is unconfirmed stays so under a new name, and goes with its service or call', () => {
  const system = new System('[config]\nunconfirmed = ["b", "bb", "a -> b", "b -> bb"]\nservices = { a.calls = ["b"], b.calls = ["bb"], bb = {} }\n');
  const unconfirmed = (text) => parse(text).config.unconfirmed;
  assert.deepEqual(unconfirmed(system.rename('b', 'c')), ['c', 'bb', 'a -> c', 'c -> bb']);
  assert.deepEqual(unconfirmed(system.delete('b')), ['bb']);
  assert.deepEqual(unconfirmed(system.disconnect('a', 'b')), ['b', 'bb', 'b -> bb']);
});

test('a new call of a service goes to its endpoints, and so reaches what they call', () => {
  const services = 'gw = {}\napi = { endpoints = { list = { calls = ["db"] }, order = {} } }\ndb = {}';
  const system = new System(`title = "T"\npattern = "services"\nduration = "1s"\n[config.services]\n${services}\n[workload]\nask = { gw = 1, "api/list" = 3, "api/order" = 1 }\n`);
  const behind = new System(system.connect('gw', 'api')).disconnect('*', 'api');
  assert.deepEqual(plain(parse(behind)).config.services.gw.calls, [{ one_of: { 'api/list': 3, 'api/order': 1 } }]);
  assert.ok(JSON.parse(command('run', behind, '--json')).services.find(({ name }) => name === 'db').requests > 0);
  assert.deepEqual(plain(parse(new System(system.disconnect('*', 'api')).connect('*', 'api'))).workload.ask, { gw: 1, 'api/list': 1, 'api/order': 1 });
  assert.deepEqual(new System(behind.replace(/calls = \[\{.*\}\]/, 'calls = ["api"]')).outline.boxes.filter((part) => part.serves_users).map(({ name }) => name), ['*', 'gw', 'api']);
});

test('the price of a cure compares one endpoint with itself, or counts requests if the outage is longer', () => {
  const loss = (text, more) => ({ lost: 0, recovers: true, share_ppm: 1, share_text: text, share_of_all_text: '9%', ...more });
  const before = loss('80%', { lost: 5, shares_ppm: { pay: 1 }, shares_text: { pay: '10%' } });
  const harm = { target: 'machine-2', kind: 'machine', assumed: 'three machines', fault: 'slow', before, result: loss('90%', { lost: 7, leading_part: { name: 'pay' } }) };
  const price = (longer) => effects({ faults: {} }, { result: loss('0'), harm: { ...harm, longer } }).slice(1).join(' ');
  assert.match(price(false), /if one machine is slow, 90% of the requests to pay .* It was 10% before\.$/);
  assert.match(price(true), /That is 7 requests in place of 5\.$/);
});

let browser;
let server;
after(async () => {
  await browser?.close();
  server?.close();
});

async function open(t, address, options = {}) {
  server ??= await serve();
  browser ??= await launch();
  const context = await browser.newContext({ viewport: { width: 1360, height: 820 }, reducedMotion: 'reduce', ...options });
  const page = await context.newPage();
  const errors = [];
  page.setDefaultTimeout(90_000);
  page.on('pageerror', (error) => errors.push(error));
  t.after(() => context.close().then(() => assert.deepEqual(errors, [])));
  await page.goto(server.url + address);
  return page;
}

const HEAD = 'title = "Small"\npattern = "services"\nduration = "3s"\n';
const linkTo = (text) => `architecture.html#toml=${deflateSync(text).toString('base64url')}`;
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const box = (page, name) => page.locator(`.box[name="${name}"]`);
const verdict = (page, text) => page.locator('#verdict', { hasText: text }).waitFor();
const textOf = (page) => page.evaluate(() => window.architecture.editor.text);

/** Compares the page's table and its single points of failure with what the command prints for the same text. */
async function assertRankedAsByCommand(page) {
  await page.waitForFunction(() => window.architecture.analysis.ranked);
  const printed = command('impact', await textOf(page), '--cures', '0', '--verbose');
  const rows = printed.matchAll(/^(\S+ \(.*?\))((?: +~?[\d.]+%?){4}).*((?:\n {2}requests to .*)*)/gm);
  const expected = Array.from(rows, ([, label, cells, parts]) => [label, ...cells.trim().split(/ +/), ...parts.match(/(?<= )~?[\d.]+%?(?=\s|$)/g) ?? []]);
  const shown = await page.locator('.rows summary.cells').evaluateAll((rows) => rows.map((row) => [
    `${row.querySelector('b').textContent} (${row.querySelector('small').textContent})`, ...[...row.querySelectorAll('[data-level]')].map((cell) => cell.lastChild.textContent),
  ]));
  assert.ok(expected.length > 0);
  assert.deepEqual(shown, expected);
  const statement = /Single points of failure: (.*(?:\n.+)*)/.exec(printed)[1].replace(/\s+/g, ' ');
  const points = statement.replace(/ \(.*?\)/g, '').split(/, |\. If the import has guessed right: /).filter((name) => !['none', 'unknown'].includes(name));
  assert.equal(await page.locator('#verdict h1').textContent() === 'Single points of failure: unknown', statement.startsWith('unknown'));
  assert.deepEqual((await page.locator('#verdict button').allTextContents()).map((text) => /^(?:if )?(\S+)/.exec(text)[1]), points);
}

test('the page ranks as the command does, plays a row, applies a cure, and finds the capacity', async (t) => {
  const text = `${HEAD}[config.services]\nweb = { instances = 2, calls = ["mail"] }\nmail = { time = "20ms", workers = 1 }\n[workload]\npace = { rate = "20/s" }\n[expect]\nlatency_p99 = "<= 300ms"\n`;
  const page = await open(t, linkTo(text));
  await page.locator('.rows details').first().waitFor();
  await assertRankedAsByCommand(page);
  assert.equal(await box(page, 'mail').getAttribute('data-level'), 'high');

  await page.locator('#verdict').getByRole('button', { name: 'mail' }).click();
  await page.locator('[open] .play[name="crash"]').click();
  await page.locator('dialog .cv').waitFor();
  await page.keyboard.press('Escape');

  await press(page, 'Find the capacity');
  await page.locator('dialog', { hasText: '3 seeds' }).waitFor();
  const found = JSON.parse(command('capacity', text, '--json'));
  assert.equal(await page.locator('dialog strong').first().textContent(), `up to ${found.without_faults.limit_text}`);
  await page.keyboard.press('Escape');

  // The old numbers are gone in the same task that changes the text.
  const left = await page.getByRole('button', { name: 'Apply: another instance, and a retry on it' }).evaluate((apply) => {
    apply.click();
    return document.querySelectorAll('#work :is(.rows, .box) [data-level]').length;
  });
  assert.equal(left, 0);
  await assertRankedAsByCommand(page);
  await page.locator('.notice').getByRole('button', { name: 'Undo' }).click();
  assert.equal(await textOf(page), text);
});

test('the loss of one endpoint stands apart from that of all requests, and the capacity has the command\'s reason', async (t) => {
  const services = 'a = { instances = 2, time = "50ms", endpoints = { home = {}, pay = { calls = ["bank"] } } }\nbank = {}';
  const text = `${HEAD}[config.services]\n${services}\n[workload]\npace = { rate = "20/s" }\nask = { "a/home" = 9, "a/pay" = 1 }\n`;
  const page = await open(t, linkTo(text));
  await assertRankedAsByCommand(page);
  await verdict(page, 'bank (for a/pay)');
  await box(page, '*').click();
  await page.getByLabel('Latency (p99)').fill('20ms');
  // One click both ends the typing and selects.
  await box(page, 'bank').click();
  await page.locator('#form h2:text-is("bank")').waitFor();
  assert.equal(parse(await textOf(page)).expect.latency_p99, '<= 20ms');
  await press(page, 'Find the capacity');
  await page.locator('dialog', { hasText: 'No service is overloaded' }).waitFor();
  assert.doesNotMatch(await page.locator('dialog').textContent(), /saturates/);
});

test('a single point of failure names every fault that makes it one', async (t) => {
  const services = 'web = { instances = 4, workers = 1, calls = ["db"] }\ndb = { instances = 2, time = "20ms" }';
  const page = await open(t, linkTo(`${HEAD}[config.services]\n${services}\n[workload]\npace = { rate = "40/s" }\n`));
  await assertRankedAsByCommand(page);
  await verdict(page, 'if db-1 is slow or db-1 is cut off');
});

test('what an import has only guessed is a single point of failure once the reader confirms it', async (t) => {
  const services = 'web = { instances = 4, calls = ["db"] }\ndb = {}';
  const page = await open(t, linkTo(`${HEAD}[config]\nunconfirmed = ["db", "web -> db"]\n[config.services]\n${services}\n[workload]\npace = { rate = "20/s" }\n`));
  await assertRankedAsByCommand(page);
  assert.equal(await page.locator('#verdict').textContent(), 'Single points of failure: unknownIf the import has guessed right:db');
  await press(page, 'Confirm: db');
  await verdict(page, '1 single point of failure');
  await assertRankedAsByCommand(page);
  assert.deepEqual(parse(await textOf(page)).config.unconfirmed, ['web -> db']);
});

for (const [service, answer, reason] of [
  ['workers = 1, time = "100ms"', /^up to [2-5]/, /latency_p99 is/],
  ['workers = 4, time = "200ms"', /^up to /, /latency_p99 is [^]*No service saturates/],
  ['workers = 1, time = "2s"', /^unknown$/, /That cause is not confirmed/],
]) {
  test(`the capacity of a service with ${service} has the command's sentences`, async (t) => {
    const text = `${HEAD}[config.services]\napp = { ${service} }\n[workload]\npace = { rate = "50/s" }\n[expect]\nlatency_p99 = "<= 300ms"\n`;
    const page = await open(t, linkTo(text));
    await press(page, 'Find the capacity');
    await page.locator('dialog:has(section):not(:has(progress))').waitFor();
    assert.match(await page.locator('dialog strong').first().textContent(), answer);
    const shown = (await page.locator('dialog section p').allTextContents()).join(' ');
    assert.match(shown, reason);
    const printed = command('capacity', text).split('\n\n').filter((block) => /^(?:Without faults|After an overload):/.test(block));
    assert.equal(shown, printed.map((block) => block.replace(/.*/, '')).join('').replace(/--set (.*)/, '$1.').replace(/\s+/g, ' ').trim());
  });
}

test('a form shows what the text means, also for a table and for a line that changes two calls', async (t) => {
  const services = 'a = { calls = ["b", { to = "c", breaker = { failures = 3, rest = "2s" } }, "b"] }\nb = { cores = 1, wait = "4ms" }\nc = {}';
  const page = await open(t, linkTo(`${HEAD}[config.services]\n${services}\n[[change]]\nconfig.services.a.calls.b = { timeout = "200ms" }\n`));
  await box(page, 'b').click();
  assert.deepEqual([await page.getByLabel('CPU time').inputValue(), await page.getByLabel('Waiting time').inputValue()], ['', '4ms']);
  await box(page, 'a').click();
  await press(page, '→ c');
  assert.ok(await page.getByLabel('Circuit breaker').isChecked());
  await press(page, 'Edit a');
  await press(page, '→ b');
  await page.getByLabel('Timeout').first().fill('50ms');
  await page.keyboard.press('Enter');
  assert.equal(await page.getByLabel('Timeout').last().inputValue(), '50ms');
});

test('a click that ends a new name is not lost, and means the renamed service', async (t) => {
  const page = await open(t, linkTo(`${HEAD}[config.services]\napp = { instances = 4, scale = { min = 1, max = 6 } }\n[workload]\npace = { rate = "20/s" }\n`));
  await box(page, 'app').locator('[data-level]').first().waitFor();
  assert.doesNotMatch(await box(page, 'app').textContent(), /×4/, 'the autoscaler keeps one instance');
  await box(page, 'app').click();
  await page.getByLabel('Name').fill('shop');
  await page.getByRole('button', { name: 'Add call' }).click({ delay: 100 });
  await box(page, 'shop').waitFor();
  const { services } = parse(await textOf(page)).config;
  assert.deepEqual([Object.keys(services), services.shop.calls], [['shop', 'service2'], ['service2']]);
});

test('a system is drawn by drag and by form, follows its text, and is kept', async (t) => {
  const page = await open(t, 'architecture.html');
  await page.locator('#blank').click();
  await press(page, 'Add a service');
  await page.locator('[name="name"][value="service2"]:focus').waitFor();
  for (const key of ['d', 'b', 'Tab']) await page.keyboard.press(key);
  await page.locator('#form h2:text-is("db")').waitFor();
  for (const key of ['3', 'Tab']) await page.keyboard.press(key);
  await box(page, 'app').locator('.port').dragTo(box(page, 'db'));
  await page.getByLabel('Circuit breaker').check();
  assert.deepEqual(meaning(await textOf(page)).config.services, { app: { time: '5ms', calls: { db: { breaker: 5 } } }, db: { time: '5ms', instances: 3 } });

  await box(page, 'db').press('Enter');
  await page.getByLabel('Service to call').selectOption('app');
  await press(page, 'Add call');
  await verdict(page, 'would never end: app calls db calls app');
  // Several lines at once, while the editor shows the mistake.
  const typed = '[config.services.typed]\nload = { rate = "1/s" }\n';
  const before = await textOf(page);
  await page.locator('.cm-content').press('Control+End');
  await page.keyboard.insertText(typed);
  assert.equal(await textOf(page), before + typed);
  await press(page, 'Remove this call');
  await page.reload();
  await box(page, 'typed').waitFor();
});

test('an edit in another tab replaces no work', async (t) => {
  const page = await open(t, 'architecture.html');
  await page.locator('#blank').click();
  const mine = await textOf(page);
  const other = await page.context().newPage();
  await other.goto(server.url + linkTo(`${HEAD}[config.services]\ntheirs = {}\n`));
  await box(other, 'theirs').waitFor();
  await press(other, 'Add a service');
  await page.reload();
  await box(page, 'app').waitFor();
  assert.equal(await textOf(page), mine);
  await other.reload();
  await press(other, 'Add a service');
  await box(other, 'theirs').waitFor();
  const later = await page.context().newPage();
  await later.goto(`${server.url}architecture.html`);
  await box(later, 'app').waitFor();
  assert.equal(await textOf(later), mine);
  await other.locator('#new').click();
  await other.locator('#example').click();
  await later.reload();
  await box(later, 'payment').waitFor();
});

test('a system that the example has replaced can be opened after a reload', async (t) => {
  const page = await open(t, 'architecture.html');
  await page.locator('#blank').click();
  await press(page, 'Add a service');
  const mine = await textOf(page);
  for (const other of ['#example', '#blank']) {
    await page.locator('#new').click();
    await page.locator(other).click();
  }
  await page.reload();
  await page.locator('#new').click();
  await page.locator('#earlier button', { hasText: 'app' }).click();
  assert.equal(await textOf(page), mine);
});

test('a system that the browser refuses to keep is replaced only if the reader agrees', async (t) => {
  const page = await open(t, 'architecture.html');
  await page.locator('#blank').click();
  await page.evaluate(() => { Storage.prototype.setItem = () => { throw new Error('full'); }; });
  await press(page, 'Add a service');
  const mine = await textOf(page);
  await page.locator('#new').click();
  page.once('dialog', (dialog) => dialog.dismiss());
  await page.locator('#example').click();
  assert.equal(await textOf(page), mine);
  page.once('dialog', (dialog) => dialog.accept());
  await page.locator('#example').click();
  await box(page, 'payment').waitFor();
});

test('an import in the playground leads here, with its guesses', async (t) => {
  const page = await open(t, 'playground.html');
  await page.locator('input[type="file"]').setInputFiles({ name: 'compose.yml', mimeType: 'text/yaml', buffer: Buffer.from('services:\n  web:\n    image: nginx\n') });
  await press(page, 'Find its weakest points');
  await page.locator('.guesses', { hasText: 'the rate of requests' }).waitFor();
  await assertRankedAsByCommand(page);
});

test('a system without an entry gets a message, and one of 200 services a layout that fits a phone', async (t) => {
  const page = await open(t, linkTo(`${HEAD}[config.services]\njob = { load = { rate = "1/s" } }`), { viewport: { width: 390, height: 844 } });
  await verdict(page, 'Clients have nothing to ask');
  const services = Array.from({ length: 200 }, (_, number) => `s${number} = { calls = ${JSON.stringify([1, 2].map((child) => 2 * number + child).filter((child) => child < 200).map((child) => `s${child}`))} }`);
  await page.evaluate((text) => window.architecture.open(text), `${HEAD}[config.services]\n${services.join('\n')}`);
  await verdict(page, '200 services, not ranked yet');
  await box(page, 's199').click();
  await page.getByRole('button', { name: 'Delete s199' }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
});
