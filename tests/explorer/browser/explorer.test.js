// The page in a real browser: what a person does with it.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { faultlab, launch, open, out, runOf, settle, traceOf, viewOf } from '../support/browser.js';

/** @type {import('playwright-core').Browser} */
let browser;
let folder;
let trace;

before(async () => {
  browser = await launch();
  folder = runOf('raft/bugs/count_old_terms');
  trace = traceOf(folder);
});
after(() => browser.close());

const page = (options) => open(browser, join(folder, 'report.html'), options);

/** Presses keys, one after the other, and waits for the picture. */
async function press(shown, ...keys) {
  for (const key of keys) {
    await shown.keyboard.press(key);
    await settle(shown);
  }
}

/** How many pixels of the diagram are not the ground's colour. */
function inked(shown) {
  return shown.evaluate(() => {
    const canvas = document.querySelector('.diagram canvas');
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    let count = 0;
    for (let i = 0; i < data.length; i += 4) if (data[i + 3] > 0 && (data[i] < 200 || data[i + 1] < 200 || data[i + 2] < 200)) count++;
    return count;
  });
}

test('the page opens from the disk, shows the whole run, and asks nobody for anything', async () => {
  const { page: shown, context, troubles } = await page();
  assert.equal(await shown.locator('h1').textContent(), trace.header.title);
  assert.match(await shown.locator('.window').textContent(), new RegExp(`^0\\.0+ s – ${trace.header.duration_ns / 1e9}\\.0+ s`));
  assert.ok(await inked(shown) > 5000, 'lanes are drawn');
  for (const tab of ['2', '3', '1']) await press(shown, tab);
  await press(shown, '?', 'Escape', 'F', 'Escape', 't', 's', 'h', 'h');
  assert.deepEqual(troubles, []);
  await context.close();
});

test('every record is in the page as it is in the trace', async () => {
  const { page: shown, context } = await page();
  const found = await shown.evaluate(() => {
    const { run } = window.explorer.model;
    const list = (values, tell) => Array.from(values, tell);
    return { id: list(run.id), time: list(run.time), cause: list(run.cause, (row) => (row < 0 ? null : run.id[row])), node: list(run.node),
      texts: list(run.text, (text) => (text < 0 ? null : run.texts.get(text))) };
  });
  assert.equal(found.id.length, trace.records.length);
  trace.records.forEach((record, row) => {
    assert.equal(found.id[row], record.id);
    assert.equal(found.time[row], record.t);
    assert.equal(found.cause[row], record.cause);
    assert.equal(found.node[row] < 0 ? null : trace.header.nodes[found.node[row]].name, record.node);
    if (record.text !== undefined) assert.equal(found.texts[row], record.text);
  });
  await context.close();
});

test('zooming goes from the whole run to single events and back', async () => {
  const { page: shown, context } = await page();
  const whole = await viewOf(shown);
  const box = await shown.locator('.diagram canvas').boundingBox();
  await shown.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
  for (let i = 0; i < 30; i++) await shown.mouse.wheel(0, -240);
  await settle(shown);
  const near = await viewOf(shown);
  assert.ok(near.to - near.from < (whole.to - whole.from) / 1000);
  assert.ok(await shown.evaluate(() => !window.explorer.diagram.dense), 'single messages are drawn');
  await shown.mouse.down();
  await shown.mouse.move(box.x + box.width / 2 - 200, box.y + box.height / 2, { steps: 4 });
  await shown.mouse.up();
  await settle(shown);
  const moved = await viewOf(shown);
  assert.ok(moved.from > near.from && Math.abs(moved.to - moved.from - (near.to - near.from)) < 2);
  await press(shown, '0');
  const again = await viewOf(shown);
  assert.ok(again.from <= 0 && again.to >= trace.header.duration_ns);
  await context.close();
});

test('stepping to the violation shows the states that the summary tells', async () => {
  const { page: shown, context, troubles } = await page();
  await press(shown, 'v');
  const violation = trace.records.find((record) => record.event === 'violation');
  assert.equal((await viewOf(shown)).id, violation.id);
  const { readFileSync } = await import('node:fs');
  const summary = JSON.parse(readFileSync(join(folder, 'summary.json'), 'utf8'));
  const broken = summary.properties.find((property) => property.name === violation.property);
  const nodes = broken.failure.nodes.filter((node) => node.state.length > 0 && node.name.startsWith('n'));
  assert.ok(nodes.length >= 5);
  for (const node of nodes) {
    const card = shown.locator(`.node[data-node="${node.name}"]`);
    const rows = await card.locator('.lines tr').evaluateAll((all) => all.map((row) => [row.cells[0].textContent, row.querySelector('.now').textContent]));
    for (const { label, value } of node.state) {
      assert.deepEqual(rows.find(([name]) => name === label), [label, value || '–'], `${node.name} ${label}`);
    }
  }
  const changes = nodes.flatMap((node) => (node.changes ?? []).map((change) => `${node.name} ${change.label}`)).sort();
  const marked = await shown.locator('.node .lines tr.changed').evaluateAll((all) => all
    .filter((row) => row.closest('.node').dataset.node.startsWith('n')).map((row) => `${row.closest('.node').dataset.node} ${row.cells[0].textContent}`));
  assert.deepEqual(marked.sort(), changes, 'what the event changed is marked, and nothing else');
  assert.deepEqual(troubles, []);
  await context.close();
});

test('stepping goes forwards and backwards, by event, record, node and kind', async () => {
  const { page: shown, context } = await page({ hash: 'from=1&to=1.2' });
  await press(shown, 'ArrowRight');
  const first = await viewOf(shown);
  assert.ok(first.id !== null);
  await press(shown, 'ArrowRight', 'ArrowRight', 'ArrowLeft', 'ArrowLeft');
  assert.equal((await viewOf(shown)).id, first.id);
  const at = () => shown.evaluate(() => {
    const { model, store } = window.explorer;
    return { node: model.run.node[store.view.row], what: model.run.what[store.view.row], name: model.run.name[store.view.row], row: store.view.row };
  });
  const before = await at();
  await press(shown, ']');
  const next = await at();
  assert.equal(next.node, before.node);
  assert.ok(next.row > before.row);
  await press(shown, '[', '}');
  const alike = await at();
  assert.deepEqual([alike.what, alike.name], [before.what, before.name]);
  await press(shown, '{', '.');
  assert.equal((await at()).row, before.row + 1);
  await context.close();
});

test('the causal past of the violation is what the causes in the trace lead to; the rest fades', async () => {
  const { page: shown, context } = await page();
  await shown.locator('.card a').first().click();
  await settle(shown);
  const view = await viewOf(shown);
  assert.equal(view.causal, 'past');
  const within = await shown.evaluate(() => {
    const { within, model } = window.explorer;
    return Array.from(within).flatMap((one, row) => (one ? [model.run.id[row]] : []));
  });
  // The definition, over the trace alone: backwards from the event, by causes and by nodes.
  const violation = trace.records.find((record) => record.id === view.id && record.event === 'violation');
  const wanted = new Set([violation.cause]);
  const reached = new Set();
  const past = new Set();
  for (const record of [...trace.records].reverse()) {
    if (record.event === 'violation') continue;
    if (!wanted.has(record.id) && !(record.node !== null && reached.has(record.node) && record.id < violation.cause)) continue;
    past.add(record.id);
    if (record.node !== null) reached.add(record.node);
    if (record.cause !== null) wanted.add(record.cause);
  }
  const missing = [...past].filter((id) => !within.includes(id));
  assert.deepEqual(missing, []);
  assert.ok(within.length >= past.size && within.length < trace.records.length);
  const before = await inked(shown);
  await press(shown, 'c');
  assert.ok(await inked(shown) > before, 'less is inked while the rest is faded');
  await context.close();
});

test('the link of a failure opens that view in a fresh page', async () => {
  const { page: shown, context } = await page();
  const link = await shown.locator('.card a').first().getAttribute('href');
  await context.close();
  const fresh = await page({ hash: link.slice(1) });
  const view = await viewOf(fresh.page);
  assert.equal(view.causal, 'past');
  assert.equal(`${view.id}`, /event=(\d+)/.exec(link)[1]);
  assert.ok(view.to - view.from < 2e9, 'it is close enough to see');
  await fresh.context.close();
});

test('the address keeps the view', async () => {
  const { page: shown, context } = await page();
  await press(shown, 'v', '+', 'p', '2');
  await shown.waitForTimeout(400);
  const [view, url] = [await viewOf(shown), shown.url()];
  await context.close();
  const again = await page({ hash: url.split('#')[1] });
  const found = await viewOf(again.page);
  for (const key of ['id', 'causal', 'tab', 'active']) assert.equal(found[key], view[key], key);
  assert.ok(Math.abs(found.from - view.from) < 2 && Math.abs(found.to - view.to) < 2);
  await again.context.close();
});

test('filters by kind, node, outcome and key hide what they say', async () => {
  const { page: shown, context } = await page();
  await press(shown, 'F');
  const uncheck = (text) => shown.locator('.popover label', { hasText: new RegExp(`^${text}[\\d\\s]*$`) }).first().locator('input').uncheck();
  await uncheck('n2');
  await uncheck('request');
  await settle(shown);
  let kept = await shown.evaluate(() => {
    const { visible, model } = window.explorer;
    const { run } = model;
    return Array.from(visible, (row) => [run.node[row] < 0 ? '' : model.head.nodes[run.node[row]].name, run.name[row] < 0 ? '' : run.head.names[run.name[row]]]);
  });
  assert.ok(kept.length > 0);
  assert.ok(kept.every(([node, kind]) => node !== 'n2' && kind !== 'request'));
  await shown.locator('.popover button', { hasText: 'Show everything' }).click();
  await settle(shown);
  await shown.locator('.popover input[type="text"]').fill('k1');
  await shown.locator('.popover input[type="text"]').press('Enter');
  await settle(shown);
  kept = await shown.evaluate(() => Array.from(window.explorer.visible, (row) => window.explorer.textOf(row)));
  assert.ok(kept.length > 0);
  const texts = kept.filter((text) => text !== '' && !/(^|[^\w])k1([^\w]|$)/i.test(text));
  assert.ok(texts.every((text) => /\d/.test(text)) && texts.length <= 20, `only violations come without the key: ${texts.slice(0, 3)}`);
  await context.close();
});

test('search counts its hits and goes from one to the next', async () => {
  const { page: shown, context } = await page();
  await press(shown, '/');
  await shown.keyboard.type('vote');
  await settle(shown);
  const count = await shown.evaluate(() => window.explorer.hits.length);
  assert.ok(count > 0);
  await shown.keyboard.press('Enter');
  await settle(shown);
  assert.equal(await shown.locator('.search output').textContent(), `1 of ${count}`);
  await shown.keyboard.press('Enter');
  await settle(shown);
  assert.equal(await shown.locator('.search output').textContent(), `2 of ${count}`);
  await context.close();
});

test('a click on a message chooses it, and the table of events follows', async () => {
  const { page: shown, context } = await page({ hash: 'from=1&to=1.3&tab=events' });
  const point = await shown.evaluate(() => {
    const { diagram, model } = window.explorer;
    const { messages } = model;
    const sheet = diagram.sheets[0];
    const i = Array.from({ length: messages.count }, (_, i) => i).find((i) => messages.sent[i] > 1.05e9 && messages.arrives[i] < 1.25e9 && messages.outcome[i] === 0);
    const lane = (node) => sheet.lane(sheet.layout.places[node]);
    const x = (sheet.scale.x(messages.sent[i]) + sheet.scale.x(messages.arrives[i])) / 2;
    return { x, y: (lane(messages.from[i]) + lane(messages.to[i])) / 2 };
  });
  await shown.locator('.diagram canvas').click({ position: point });
  await settle(shown);
  const view = await viewOf(shown);
  assert.ok(view.id !== null);
  const row = shown.locator('.table-row[aria-selected="true"]');
  assert.equal(await row.count(), 1);
  const record = trace.records.find((record) => record.id === view.id);
  assert.equal(await row.locator('.who').textContent(), record.node);
  assert.match(await shown.locator('[role="status"]').textContent(), new RegExp(record.node));
  await shown.locator('.table-body').focus();
  await press(shown, 'ArrowDown');
  const next = trace.records[trace.records.indexOf(record) + 1];
  assert.equal((await viewOf(shown)).id, next.id);
  await context.close();
});

test('everything can be reached by keyboard', async () => {
  const { page: shown, context } = await page();
  await press(shown, '?');
  assert.ok(await shown.locator('dialog').evaluate((dialog) => dialog.open));
  assert.ok(await shown.locator('dialog dt kbd').count() > 30 && await shown.locator('dialog .signs canvas').count() > 10);
  await press(shown, 'Escape');
  assert.ok(await shown.locator('dialog').evaluate((dialog) => !dialog.open));
  await press(shown, 'v', 'z', 'p');
  assert.equal((await viewOf(shown)).causal, 'past');
  await press(shown, 'Escape');
  assert.equal((await viewOf(shown)).causal, '');
  await press(shown, 'f');
  assert.equal((await viewOf(shown)).causal, 'future');
  await press(shown, 'c', 'g');
  const before = await viewOf(shown);
  await press(shown, 'Shift+ArrowRight');
  assert.ok((await viewOf(shown)).from > before.from);
  const named = new Set();
  for (let i = 0; i < 30; i++) {
    await shown.keyboard.press('Tab');
    named.add(await shown.evaluate(() => document.activeElement.getAttribute('aria-label') || document.activeElement.textContent || document.activeElement.getAttribute('placeholder')));
  }
  assert.ok(![...named].includes(null) && named.size > 12, 'whatever takes the focus has a name');
  await shown.locator('.bar button', { hasText: 'Timers' }).focus();
  await press(shown, 'Enter');
  assert.equal(await shown.evaluate(() => document.activeElement.textContent), 'Timers', 'a button that was pressed keeps the focus');
  await context.close();
});

test('whoever opens the filters by keyboard is in them, and back afterwards', async () => {
  const { page: shown, context } = await page();
  const focused = () => shown.evaluate(() => (document.querySelector('.popover').contains(document.activeElement) ? 'filters' : document.activeElement.textContent));
  await press(shown, 'F');
  assert.equal(await focused(), 'filters');
  await press(shown, 'Space', 'Escape');
  assert.match(await focused(), /^Filter/);
  await context.close();
});

test('a small window shows every lane, and a phone the title and all of the page', async () => {
  for (const size of [{ width: 1024, height: 700 }, { width: 800, height: 600 }]) {
    const small = await page(size);
    assert.equal(await small.page.evaluate(() => window.explorer.diagram.scrollMost()), 0, JSON.stringify(size));
    await small.context.close();
  }
  const phone = await page({ width: 390, height: 844 });
  const seen = await phone.page.evaluate(() => {
    const title = document.querySelector('h1');
    return { cut: title.scrollWidth - title.clientWidth, wide: document.documentElement.scrollWidth, diagram: document.querySelector('.diagram').clientHeight,
      scrolls: document.documentElement.scrollHeight > innerHeight };
  });
  assert.deepEqual({ ...seen, diagram: seen.diagram >= 300 }, { cut: 0, wide: 390, diagram: true, scrolls: true });
  const box = await phone.page.locator('.diagram canvas').boundingBox();
  const touch = await phone.context.newCDPSession(phone.page);
  const fingers = (type, ...xs) => touch.send('Input.dispatchTouchEvent', { type, touchPoints: xs.map((x, id) => ({ x, y: box.y + 100, id })) });
  const before = await viewOf(phone.page);
  await fingers('touchStart', 230);
  await fingers('touchStart', 230, 260);
  await fingers('touchMove', 190, 300);
  await fingers('touchEnd');
  const after = await viewOf(phone.page);
  assert.ok(after.to - after.from < 0.5 * (before.to - before.from), 'two fingers stretch the diagram');
  await phone.context.close();
});

test('what led to a violation is in view, with the node on which it was seen', async () => {
  const overload = runOf('echo/overloaded_inbox');
  const { page: shown, context, troubles } = await open(browser, join(overload, 'report.html'), { width: 1024, height: 700 });
  // The clients share a lane, and all lanes have room, until each has its own.
  await press(shown, 'u');
  assert.ok(await shown.evaluate(() => window.explorer.diagram.scrollMost()) > 0, 'not all lanes have room');
  await shown.locator('.card a').click();
  await settle(shown);
  const found = await shown.evaluate(() => {
    const { diagram, model, within, store, seenAt } = window.explorer;
    const { run, messages } = model;
    const [sheet] = diagram.sheets;
    const node = run.node[seenAt.call(window.explorer, store.view.row)];
    const y = sheet.lane(sheet.layout.places[node]);
    const led = Array.from({ length: messages.count }, (_, i) => i)
      .filter((i) => messages.sent[i] > store.view.from && messages.sent[i] < store.view.to && within[messages.send[i]]);
    return { name: run.head.nodes[node].name, visible: y > sheet.top && y < sheet.bottom, led: led.length };
  });
  assert.match(await shown.locator('.card .seen').textContent(), new RegExp(`^${found.name} `));
  assert.ok(found.visible && found.led >= 5, JSON.stringify(found));
  assert.deepEqual(troubles, []);
  await context.close();
});

test('a run that fails although nothing broke says why', async () => {
  const path = join(out, 'nobody_asks.toml');
  writeFileSync(path, 'title = "Nobody asks"\npattern = "raft"\nduration = "1s"\n[workload]\nclients = 0\n');
  const { page: shown, context } = await open(browser, join(runOf(path), 'report.html'));
  assert.equal(await shown.locator('.badge').first().textContent(), 'fail');
  assert.match(await shown.locator('.card').textContent(), /an-operation-completes.*never happened/);
  await context.close();
});

test('dark is what the system prefers, and can be switched', async () => {
  const ground = (shown) => shown.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const { page: shown, context, troubles } = await page({ dark: true });
  const dark = await ground(shown);
  await press(shown, 'l');
  const light = await ground(shown);
  const lightness = (colour) => colour.match(/\d+/g).slice(0, 3).reduce((sum, part) => sum + Number(part), 0);
  assert.ok(lightness(dark) < 150 && lightness(light) > 600, `${dark} and ${light}`);
  assert.equal((await viewOf(shown)).theme, 'light');
  assert.deepEqual(troubles, []);
  await context.close();
});

test('texts of a scenario are shown as they are, whatever they contain', async () => {
  const path = join(out, 'hostile.toml');
  const title = '</title></script><script>document.title="broken in"</script><img src=x onerror=alert(1)> & "quotes"';
  writeFileSync(path, `title = ${JSON.stringify(title)}\nabout = "<b>bold</b>"\npattern = "echo"\nduration = "2s"\n`);
  const hostile = runOf(path);
  const { page: shown, context, troubles } = await open(browser, join(hostile, 'report.html'), { hash: 'tab=run' });
  assert.equal(await shown.locator('h1').textContent(), title);
  assert.equal(await shown.title(), `${title} - Faultlab`);
  assert.equal(await shown.locator('.about').textContent(), '<b>bold</b>');
  assert.equal(await shown.locator('img').count(), 0);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('two runs are compared on one axis, and the first difference is where the traces part', async () => {
  const scenario = 'scenarios/raft/bugs/count_old_terms.toml';
  const said = faultlab('compare', scenario, '--set', 'config.bug=', '--out', out);
  assert.match(said, /They part at/);
  const file = join(out, 'compare', 'count_old_terms--count_old_terms', 'report.html');
  const { page: shown, context, troubles } = await open(browser, file);
  assert.equal(await shown.locator('h1').count(), 2);
  assert.deepEqual(await shown.locator('header .badge').allTextContents(), ['3 properties are violated', 'nothing is violated']);
  const parts = await shown.evaluate(() => window.explorer.difference);
  const common = Number(/after ([\d,]+) records?/.exec(said)[1].replaceAll(',', ''));
  assert.equal(parts.row, common);
  await press(shown, 'd');
  const view = await viewOf(shown);
  assert.ok(view.from < parts.time && parts.time < view.to);
  await press(shown, 'x');
  assert.equal((await viewOf(shown)).active, 1);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('what was left out is said', async () => {
  const windowed = runOf('raft/leader_isolated', '--window', '4s..5s');
  const { page: shown, context, troubles } = await open(browser, join(windowed, 'report.html'));
  assert.match(await shown.locator('.note').textContent(), /from 4\.000 s to 5\.000 s/);
  await shown.evaluate(() => window.explorer.choose(window.explorer.model.run.time.findIndex((time) => time > 10e9)));
  await settle(shown);
  assert.match(await shown.locator('#page-state').textContent(), /was not kept/);
  await shown.evaluate(() => window.explorer.choose(window.explorer.model.run.time.findIndex((time) => time > 4.5e9)));
  await settle(shown);
  assert.ok(await shown.locator('.node').count() >= 5);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('a trace that reached its limit is shown as far as it goes, and that is said', async () => {
  const path = join(out, 'short.toml');
  writeFileSync(path, 'title = "Short of room"\npattern = "echo"\nduration = "5s"\n[limits]\ntrace = 400\n');
  const { page: shown, context, troubles } = await open(browser, join(runOf(path), 'report.html'));
  assert.match(await shown.locator('.note').textContent(), /records after it are missing/);
  const { horizon, end } = await shown.evaluate(() => ({ horizon: window.explorer.model.horizon, end: window.explorer.model.head.end }));
  assert.ok(horizon < end / 2, 'nothing is claimed about what came after');
  assert.deepEqual(troubles, []);
  await context.close();
});

test('what was seen when the run was over is shown with the whole run', async () => {
  const blocked = runOf('two_phase_commit/coordinator_crash_blocks');
  const { page: shown, context, troubles } = await open(browser, join(blocked, 'report.html'));
  const whole = await viewOf(shown);
  await press(shown, '+', '+');
  await shown.locator('.card a').first().click();
  await settle(shown);
  const view = await viewOf(shown);
  assert.ok(view.id !== null && view.from <= Math.max(0, whole.from) && view.to >= 12e9);
  assert.equal(await shown.evaluate(() => window.explorer.within), null, 'nothing fades');
  assert.match(await shown.locator('#page-state').textContent(), /when the run was over/);
  assert.ok(await shown.locator('.node').count() >= 5);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('many instances share a lane until a click opens it', async () => {
  const path = join(out, 'instances.toml');
  writeFileSync(path, `title = "Many instances"\npattern = "registry"\nduration = "6s"\n[config]\ninstances = 40\n
    [[fault]]\nat = "3s"\nfor = "2s"\npause = ["i3", "i7"]\n`);
  const { page: shown, context, troubles } = await open(browser, join(runOf(path), 'report.html'));
  const lanes = () => shown.evaluate(() => window.explorer.diagram.sheets[0].layout.order.length);
  const name = () => shown.evaluate(() => {
    const { diagram } = window.explorer;
    const [sheet] = diagram.sheets;
    const head = sheet.layout.groups.find((group) => group.family);
    const y = head ? sheet.top + head.y - sheet.view.scroll : sheet.lane(sheet.layout.order.find((place) => place.family));
    const box = diagram.canvas.element.getBoundingClientRect();
    return [box.x + 60, box.y + y];
  });
  const few = await lanes();
  assert.ok(few < 20, `${few} lanes`);
  assert.match(await shown.evaluate(() => {
    const { diagram } = window.explorer;
    const [sheet] = diagram.sheets;
    return diagram.crowdAt(sheet.scale.x(4e9), sheet.lane(sheet.layout.order.find((place) => place.family))).text;
  }), /^i: 38 \S+, 2 paused$/);
  await shown.mouse.click(...await name());
  await settle(shown);
  assert.equal(await lanes(), few + 39);
  await shown.mouse.click(...await name());
  await settle(shown);
  assert.equal(await lanes(), few);
  await press(shown, 'u');
  assert.equal(await lanes(), few + 39);
  assert.deepEqual(troubles, []);
  await context.close();
});
