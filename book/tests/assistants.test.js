// What the site has for AI assistants: its files, and the button that copies a question. It needs only the module `consensus`.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { test } from 'node:test';
import { launch } from '../generator/browser.js';
import { ROOT } from '../generator/faultlab.js';
import { serve } from '../generator/server.js';
import { SITE, chapters } from '../generator/site.js';

const published = (url) => fs.readFileSync(join(SITE, url), 'utf8');
const withoutCode = (markdown) => markdown.replace(/^ *(`{3,})[^]*?^ *\1$|`[^`\n]*`/gm, '');
const copies = ['', 'zh-CN/'].flatMap((edition) => chapters(edition).map(({ url }) => edition + url.replace(/html$/, 'md')));

test('each page has a Markdown copy without markup of the browser, and all links in it work', () => {
  const wrong = [];
  for (const url of [...copies, 'llms.txt', 'llms-full.txt']) {
    const text = withoutCode(published(url));
    wrong.push(...(text.match(/(?<!\\)<(?:svg|div|span|table|figure)\b/g) ?? []).map((tag) => `${url}: ${tag}`));
    for (const [, path] of text.matchAll(/(?<!\\)\]\((?![a-z]+:)([^)#]+)/g)) {
      if (!fs.existsSync(join(SITE, posix.dirname(url), decodeURI(path)))) wrong.push(`${url}: ${path}`);
    }
  }
  assert.deepEqual(wrong, []);
  assert.match(published('catalogue/retries/index.md'), /^\| Three attempts \| [\d,]+ \|[^]*^```toml\ntitle/m);
});

test('llms.txt lists every page, and the data files are whole', () => {
  const index = published('llms.txt');
  assert.deepEqual(copies.filter((url) => !url.startsWith('zh-CN/') && !index.includes(`${url})`)), []);
  const { pages, symptoms } = JSON.parse(published('catalogue.json'));
  assert.equal(pages.length, copies.filter((url) => /^catalogue\/.*\//.test(url)).length);
  assert.ok(symptoms.find(({ id }) => id === 'stays-down').pages.includes('retries'));
  assert.ok(!published('catalogue.json').includes('{{'));
  assert.match(JSON.parse(published('scenario.schema.json')).$schema, /json-schema\.org/);
});

test('a link of `faultlab mcp` opens its run, and the button copies a page or a run', async (t) => {
  const server = await serve();
  const browser = await launch();
  t.after(() => browser.close().finally(server.close));
  const page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'], reducedMotion: 'reduce' });
  page.setDefaultTimeout(90_000);
  const ask = async () => {
    await page.getByRole('button', { name: 'Ask an assistant' }).click();
    await page.getByText('Copied. Paste it').waitFor();
    return page.evaluate(() => navigator.clipboard.readText());
  };

  const run = { name: 'run', arguments: { scenario: 'lock/paused_holder', set: ['network.loss=1%'], seed: 5, class: 'faults' } };
  const input = [['initialize', {}], ['tools/call', run]].map(([method, params], id) => JSON.stringify({ jsonrpc: '2.0', id, method, params })).join('\n');
  const { stdout } = spawnSync(resolve(process.env.FAULTLAB ?? join(ROOT, 'target/release/faultlab')), ['mcp', '--site', server.url], { input, encoding: 'utf8' });
  const [, digest, link] = /^Digest +(\w+)\nPlayground +(\S+)/m.exec(JSON.parse(stdout.split('\n')[1]).result.content[0].text);
  await page.goto(link);
  await page.locator('.notice[data-verdict="good"]').waitFor();
  assert.match(await ask(), new RegExp(`\`\`\`toml\n[^]*pattern += "lock"[^]*"digest": "${digest}"[^]*playground.html#`));

  await page.goto(`${server.url}catalogue/locks/index.html`);
  const figure = page.locator('figure.runs:has([data-live])').first();
  await figure.locator('input').first().evaluate((slider) => {
    slider.value = slider.value === '0' ? '1' : '0';
    slider.dispatchEvent(new Event('input'));
  });
  await page.locator('figure.is-changed').waitFor();
  const copied = await ask();
  assert.ok(copied.includes(published('catalogue/locks/index.md')));
  assert.match(copied.split('</page>')[1], /faultlab run \S*lock\/.* --set /);
});
