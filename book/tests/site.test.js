// The built site: its links, its search, and its pages in a browser. `cargo xtask book` builds it first.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import vm from 'node:vm';
import { launch } from '../generator/browser.js';
import { read } from '../generator/faultlab.js';
import { SITE, chapters, files, textOf } from '../generator/site.js';

const addressOf = (url) => new URL(url, pathToFileURL(`${SITE}/`));

test('every link leads to a file, and to a place in it', () => {
  const chinese = files('zh-CN').map(({ url, html }) => ({ url: `zh-CN/${url}`, html }));
  const all = [...files(), ...chinese].filter(({ url }) => !/(404|print)\.html$/.test(url));
  const pages = new Map(all.map(({ url, html }) => [join(SITE, url), html]));
  const broken = [];
  let count = 0;
  for (const { url, html } of all) {
    for (const [, link] of html.matchAll(/<[a-z][^<>]* (?:href|src|data)="(?!https?:|mailto:|data:)([^"]*)"/g)) {
      const target = new URL(link, addressOf(url));
      const file = fileURLToPath(target);
      const id = decodeURIComponent(target.hash.slice(1));
      const hasPlace = !id || id.startsWith('tag=') || /\/(playground|story)\.html$/.test(file) || pages.get(file)?.includes(` id="${id}"`);
      if (!file.startsWith(SITE) || !fs.existsSync(file) || !hasPlace) broken.push(`${url}: ${link}`);
      count += 1;
    }
  }
  assert.deepEqual(broken, []);
  assert.ok(count > 1000, `only ${count} links were found`);
});

test('no marker of a test or of the generator shows', () => {
  // One planted bug is about NaN, and says so.
  const marker = /^\? (\d|failed)|language-console">[^<]*\[\.\.\]|\{\{[^}]* of |language-(figure|code|demo|formula)|(?<!becomes |returns |returned )\bNaN\b|>undefined</m;
  const marked = chapters().filter(({ main }) => marker.test(main));
  assert.deepEqual(marked.map(({ url, main }) => `${url}: ${marker.exec(main)[0]}`), []);
});

test('no section of the catalogue is empty, and ten pages have Go and Java', () => {
  const pages = chapters().filter(({ url }) => /^catalogue\/.*\//.test(url));
  const empty = pages.flatMap(({ url, main }) => main.split('<h2').slice(1).filter((section) => !textOf(section.split('</h2>')[1])).map(() => url));
  assert.deepEqual(empty, []);
  assert.ok(pages.filter(({ main }) => main.includes('data-tab="Go"') && main.includes('data-tab="Java"')).length >= 10);
});

for (const [edition, file] of [['', 'queries.tsv'], ['zh-CN', 'queries.zh-CN.tsv']]) {
  test(`the queries of ${file} find their page among the first three results`, () => {
    const context = vm.createContext({});
    vm.runInContext(fs.readFileSync(join(SITE, edition, 'search-index.js'), 'utf8'), context);
    const queries = read(`book/tests/${file}`).trim().split('\n').map((line) => line.split('\t'));
    const missed = queries.flatMap(([query, page]) => {
      const first = context.searchBook(query).slice(0, 3).map(({ url }) => url);
      return first.some((url) => url.startsWith(page)) ? [] : [`${query}: ${first.join(' ')}`];
    });
    assert.deepEqual(missed, []);
    assert.ok(queries.length >= 40);
  });
}

let browser;
const errors = [];
before(async () => {
  browser = await launch();
});
after(() => browser.close());

async function open(url, width = 1280) {
  const page = await browser.newPage({ viewport: { width, height: 800 } });
  page.on('pageerror', (error) => errors.push(`${url}: ${error}`));
  // The page for printing would open the dialog of the printer.
  await page.addInitScript(() => { window.print = () => {}; });
  await page.goto(addressOf(url).href, { timeout: 120_000 });
  return page;
}

test('nothing is cut off at 390 px', async () => {
  // This page has all others. What commands print keeps its columns, and scrolls in its box.
  const page = await open('print.html', 390);
  const cut = await page.evaluate(() => {
    for (const details of document.querySelectorAll('details')) details.open = true;
    for (const panel of document.querySelectorAll('[data-tab]')) panel.hidden = false;
    const isWide = (element) => element.getBoundingClientRect().right > 390 || element.scrollWidth > element.clientWidth + 1;
    const boxes = [...document.querySelectorAll('main :is(p, li, h1, h2, h3, div, figure, img, object, summary, pre > code:not(.language-console, .language-text))')];
    const isOutside = (text) => {
      const inner = text.getBoundingClientRect();
      const outer = text.ownerSVGElement.getBoundingClientRect();
      return inner.left < outer.left - 1 || inner.right > outer.right + 1 || inner.bottom > outer.bottom + 1;
    };
    const labels = [...document.querySelectorAll('.picture text')];
    return [...boxes.filter(isWide), ...labels.filter(isOutside)].map((element) => `${element.tagName}: ${element.textContent.trim().slice(0, 70)}`);
  });
  assert.deepEqual(cut, []);
});

test('the search leads to a page, whose tabs and answers open', async () => {
  const page = await open('about.html');
  await page.keyboard.press('/');
  await page.keyboard.type('token bucket');
  await page.waitForSelector('#search-dialog output a');
  await page.keyboard.press('Enter');
  await page.waitForURL(/rate-limiting/);
  await page.click('[role=tab]:text("Java")');
  await page.reload();
  assert.ok(await page.isVisible('[data-tab=Java]') && await page.isHidden('[data-tab=Go]'), 'the language is remembered');
  assert.ok(await page.isHidden('h2#interview-questions + details > p'));
  await page.click('h2#interview-questions + details > summary');
  assert.ok(await page.isVisible('h2#interview-questions + details > p'));
});

test('a Chinese page says who translated it, and its contents, tags and search stay in Chinese', async () => {
  const page = await open('catalogue/rate-limiting/index.html');
  await page.click('a.language');
  assert.match(await page.textContent('.translation-notice'), /模型翻译/);
  await page.click('.tags a[href$="overload"]');
  await page.waitForSelector('.card[hidden]', { state: 'attached' });
  assert.ok(await page.isVisible('.card a[href^="rate-limiting"]'));
  await page.click('.sidebar a:text("术语表")');
  await page.waitForURL(/zh-CN\/glossary/);
  await page.keyboard.press('/');
  await page.keyboard.type('熔断');
  await page.click('#search-dialog output a');
  await page.waitForURL(/zh-CN\/catalogue\/circuit-breaker/);
  assert.match(await page.textContent('main'), /熔断器（circuit breaker）/);
});

test('a tag filters the catalogue', async () => {
  const page = await open('catalogue/rate-limiting/index.html');
  await page.click('.tags a:text("overload")');
  await page.waitForSelector('.card[hidden]', { state: 'attached' });
  assert.ok(await page.isVisible('.card a[href^="rate-limiting"]') && await page.isHidden('.card a[href^="crdts"]'));
});

test('a path remembers what was read', async () => {
  const page = await open('catalogue/paths.html');
  await page.check('[data-read=timeouts]');
  await page.reload();
  assert.equal(await page.getAttribute('.next [data-read]', 'data-read'), 'retries');
});

test('no script of these pages has failed', () => {
  assert.deepEqual(errors, []);
});
