// The lessons in a real browser. They need the module `lessons`.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { load } from '../../lessons/src/language/hosts/host.js';
import { ROOT, read } from '../generator/faultlab.js';
import { MODULES } from '../generator/site.js';
import { start } from '../web/simulator/module.js';
import { browser, server } from './session.js';

const troubles = [];

before(() => {
  assert.ok(fs.existsSync(join(MODULES, 'lessons.wasm')), 'run book/modules/build, and then book/build');
});
after(() => assert.deepEqual(troubles, []));

const solution = (lesson) => /```javascript\n([^]*?)```/.exec(read(`lessons/course/solutions/${lesson.replaceAll('-', '_')}.md`))[1];

async function newPage(t, width = 1280) {
  const context = await browser.newContext({ viewport: { width, height: 900 }, reducedMotion: 'reduce' });
  t.after(() => context.close());
  const page = await context.newPage();
  page.setDefaultTimeout(60_000);
  page.on('pageerror', (error) => troubles.push(String(error)));
  return page;
}

async function visit(page, lesson) {
  await page.goto(`${server.url}lessons/${lesson}.html`);
  await page.locator('#next').scrollIntoViewIfNeeded();
  await page.locator('.lab-exercise').waitFor();
}

async function write(page, text) {
  await page.locator('.cm-content:visible').click();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.insertText(text);
}

const click = (page, name) => page.getByRole('button', { name, exact: true }).click();

async function check(page) {
  await click(page, 'Check');
  await page.locator('.lab-checks:is([data-state=passed], [data-state=failed])').waitFor();
  return page.locator('.lab-result').innerText();
}

test('a visitor passes the warm-up, and finds answer and progress again', async (t) => {
  const page = await newPage(t);
  await visit(page, 'warm-up');
  assert.match(await check(page), /headline/);
  await click(page, 'Hint 1 of 3');
  await click(page, 'Hint 2 of 3');
  assert.equal(await page.locator('.lab-hints li').count(), 2);

  await write(page, solution('warm-up'));
  await page.keyboard.press('ArrowLeft');
  await visit(page, 'warm-up');
  assert.equal(await page.locator('.lab-checks li.passed').count(), 0, 'nothing runs without a click');
  assert.match(await check(page), /All checks pass/);
  await click(page, 'Grade with new seeds');
  await page.locator('.lab-grade', { hasText: '100 of 100' }).waitFor();

  await page.goto(`${server.url}lessons/index.html`);
  assert.match(await page.locator('.lab-overview').innerText(), /^1 of \d+ lessons passed/);
  assert.equal(await page.locator('main [data-lesson=passed]').first().innerText(), 'warm-up');
});

test('a Chinese page has the task, a failing case, the hints and the quiz in Chinese', async (t) => {
  const page = await newPage(t);
  await page.goto(`${server.url}zh-CN/lessons/locks.html`);
  await page.locator('.lab-exercise').waitFor();
  assert.match(await page.locator('.cm-content:visible').innerText(), /\p{sc=Han}/u);
  await click(page, '检查');
  await page.locator('.lab-checks[data-state=failed]').waitFor();
  await page.getByRole('button', { name: /^提示/ }).click();
  for (const part of [page.locator('.lab-checks'), page.locator('form fieldset').first()]) {
    const text = await part.innerText();
    assert.match(text, /\p{sc=Han}/u);
    assert.doesNotMatch(text, /[a-z]+ [a-z]+ [a-z]+/);
  }
});

test('the answers and the progress that version 0.4.0 kept in the browser open', async (t) => {
  const page = await newPage(t);
  const { storage } = JSON.parse(read('tests/cli/stored/0.4.0/browser.json'));
  await page.addInitScript((kept) => { Object.assign(localStorage, kept); }, storage);
  await visit(page, 'ping');
  await page.locator('.cm-content', { hasText: 'My answer' }).waitFor();
  await page.goto(`${server.url}lessons/index.html`);
  assert.equal(await page.locator('main [data-lesson=passed]').first().innerText(), 'warm-up');
  assert.equal(await page.locator('main [data-lesson=begun]').first().innerText(), 'ping');
});

test('a bad answer gets a finding with its line', async (t) => {
  const page = await newPage(t);
  await visit(page, 'warm-up');
  const rest = solution('warm-up').replace(/^.*onSilence.*\n/, '');
  for (const [body, finding] of [
    ['while (true) {}', /warm-up\.js:3: your code did not return/],
    ['const list = [1]; for (const item of list) list.push(item);', /warm-up\.js:3: your code did not return/],
    ['return headline.a.b;', /warm-up\.js:3: `?onSilence`? failed: TypeError/],
    ['return headline +;', /warm-up\.js:3: SyntaxError/],
    ['return "<b>one</b>";', /warm-up\.js:2: .*"<b>one<\/b>".*whole number/],
    ['calls += 1; return headline;', /warm-up\.js:1: .*keeps state/],
    ['console.log("sent", headline); return headline;', /All checks pass[^]*warm-up\.js:3 prints[^]*sent 1/],
  ]) {
    await write(page, `let calls = 0;\nfunction onSilence(headline) {\n  ${body}\n}\n${rest}`);
    const result = await check(page);
    assert.match(result, finding);
    assert.equal(await page.locator('.lab-blamed').count(), result.includes('All checks pass') ? 0 : 1, body);
  }
});

test('a scenario plays and the quiz answers, on a phone', async (t) => {
  const page = await newPage(t, 390);
  await visit(page, 'warm-up');
  assert.deepEqual((await page.locator('main h2').allInnerTexts()).slice(0, 2), ['Between computers', 'Try it here, in JavaScript']);
  await check(page);
  await click(page, 'Watch this run');
  await page.locator('.lab-stage .cv-play:focus').waitFor();
  const { y, height } = await page.locator('.lab-stage').boundingBox();
  assert.ok(y >= 0 && y + height <= page.viewportSize().height, `the run plays from ${y} to ${y + height}`);
  await page.getByLabel('Version').selectOption('naive');
  await click(page, 'Run');
  await page.locator('.lab-run > pre', { hasText: /fail +naive[^]*BROKEN +every-board-gets-every-headline/ }).waitFor();
  await page.locator('.lab-stage .cv').waitFor();

  const question = page.locator('.lab-quiz form').first();
  const verdicts = [];
  for (const choice of await question.getByRole('radio').all()) {
    await choice.check();
    await question.getByRole('button').click();
    await question.locator('button:enabled').waitFor();
    verdicts.push(await question.getAttribute('class'));
  }
  assert.equal(verdicts.filter((verdict) => verdict === 'passed').length, 1);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
});

test('a lesson of parts runs the answers to the other lessons', async (t) => {
  const page = await newPage(t);
  // This check is the longest, above all with a module that is not optimised.
  page.setDefaultTimeout(300_000);
  await visit(page, 'together');
  assert.doesNotMatch(await check(page), /All checks pass/);
  const answer = await start(await WebAssembly.compile(fs.readFileSync(join(MODULES, 'lessons.wasm'))));
  for (const { name, stub } of answer({ do: 'describe', lesson: 'together' }).exercises) {
    await visit(page, name);
    await write(page, `${stub.match(/^const .*$/gm)?.join('\n') ?? ''}\n${solution(name)}`);
  }
  await visit(page, 'together');
  assert.match(await check(page), /All checks pass/);
});

test('every lesson has a place for its exercise, and its stub fails with advice', async () => {
  const answer = await start(await WebAssembly.compile(fs.readFileSync(join(MODULES, 'lessons.wasm'))));
  const folders = fs.readdirSync(join(ROOT, 'lessons/course')).filter((name) => fs.existsSync(join(ROOT, 'lessons/course', name, 'lesson.md')));
  for (const lesson of folders) {
    assert.match(read(`lessons/course/${lesson}/lesson.md`), /^## (Exercise$|Run )/m, lesson);
    const answers = Object.fromEntries(answer({ do: 'describe', lesson }).exercises.map(({ name, stub }) => [name, stub]));
    const programs = Object.fromEntries(Object.entries(answers).map(([name, stub]) => [name, load(stub)]));
    const onCall = (call) => programs[call.split(' ', 1)[0]](call.slice(call.indexOf(' ') + 1));
    assert.ok(answer({ do: 'check', lesson, answers }, undefined, onCall).failure?.look, lesson);
  }
});

test('without the module the page stays as it is', async (t) => {
  const page = await newPage(t);
  await page.route('**/site.json', (route) => route.fulfill({ json: { modules: {} } }));
  await page.goto(`${server.url}lessons/warm-up.html#exercise`, { waitUntil: 'networkidle' });
  assert.equal(await page.locator('.lab, [data-lesson]').count(), 0);
});
