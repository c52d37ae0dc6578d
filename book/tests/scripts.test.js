// How scripts translate: the lookup, the extraction, and the catalogues of the built site with the sentences of real runs.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, test } from 'node:test';
import { runInThisContext } from 'node:vm';
import { faultlab, inScratchFolder } from '../generator/faultlab.js';
import { SITE } from '../generator/site.js';
import { scriptOf } from '../generator/translation/scripts/catalogues.js';
import { textsOfScript } from '../generator/translation/scripts/interface.js';
import { stringsOf } from '../generator/translation/scripts/rust.js';
import { modelOf } from '../web/shell/explorer.js';
import { entriesOf, keepTemplates, said, t, translated, withNumbersApart } from '../web/shell/language.js';

afterEach(() => {
  delete globalThis.translations;
});

/** Loads a catalogue of one section, as the build would write it. */
function load(section, entries) {
  const texts = Object.keys(entries).map((text) => ({ text }));
  runInThisContext(scriptOf([{ ...section, texts }], (msgid) => entries[msgid] || undefined));
}

test('a text gets its entry with the values in their new places, or stays English', () => {
  load({}, { '{0} of {1} failed': '{1} 个中有 {0} 个失败', 'A title': '标题', 'Not yet': '' });
  assert.equal(t`${'{1}'} of ${'$&'} failed`, '$& 个中有 {1} 个失败');
  assert.equal(t`${3} more`, '3 more');
  assert.deepEqual(['A\ntitle\n', 'Not yet', 'constructor'].map(translated), ['标题', 'Not yet', 'constructor']);
});

test('a text of the simulator is translated by its template, whatever its values say', () => {
  load({ topic: 'faults' }, { '{0}, {1}': '{0}，{1}', 'crash {0}': '{0} 崩溃', 'the rest': '其余节点', 'drop `{0}`': '丢弃 `{0}`' });
  keepTemplates([['{0}, {1}', ['crash {0}', 'the rest'], ['drop `{0}`', 'the rest'], ['crash {0}', 'a, crash {1}']]]);
  assert.equal(said('crash the rest, drop `the rest`, crash a, crash {1}', 'faults'), '其余节点崩溃，丢弃 `the rest`，a, crash {1} 崩溃');
  assert.equal(said('crash n1', 'faults'), 'crash n1');
  assert.deepEqual([said('the rest', 'violations'), said('the rest', 'violations', 'faults')], ['the rest', '其余节点']);
});

test('the case of a study keeps its translation when its numbers change', () => {
  load({ topic: 'studies' }, { '2 of 5 servers': '5 台服务器中的 2 台' });
  assert.equal(said(withNumbersApart('3 of 7.5 servers'), 'studies'), '7.5 台服务器中的 3 台');
});

test('the lab gets the entries of its topics, by the texts that it has', () => {
  const texts = [{ text: 'Press “Reset”.', key: 'Run `faultlab lab reset`.' }];
  runInThisContext(scriptOf([{ topic: 'lab', texts }, { topic: 'faults', texts }], () => '按“重置”。'));
  assert.deepEqual(entriesOf('lab'), [['Run `faultlab lab reset`.', '按“重置”。']]);
});

test('texts are extracted from scripts and from Rust', () => {
  const script = 'const a = t`${n} in ${t`one`}`; translated("Copied!"); translated(title); `no ${n}`; // t`no`';
  assert.deepEqual(textsOfScript(script).map(({ text }) => text).sort(), ['Copied!', 'one', '{0} in {1}']);
  const rust = `// "a comment"\nlet quote = '"'; assert!(a, "for developers"); format!("not {this} one");
    text!("{name} has \\\n  {}{unit:?} in {{a}}", count(sum(n), "seed"));`;
  assert.deepEqual(stringsOf(rust).map(({ text }) => text), ['{0} has {1}{2} in {a}', '{0} seed', '{0} seeds']);
});

function modelOfRun(run) {
  const page = inScratchFolder((folder) => {
    faultlab(['run', run, '--quiet', '--out', folder]);
    return fs.readFileSync(join(folder, fs.readdirSync(folder, { recursive: true }).find((file) => file.endsWith('report.html'))), 'utf8');
  });
  return modelOf(page.split('class="run">')[1].split('<')[0]);
}

const RUNS = ['echo/corruption_unnoticed', 'echo/late_replies_cost_retries', 'echo/full_disk_stops_the_server', 'echo/clock_set_back',
  'echo/settles_after_trouble', 'raft/leader_isolated', 'services/retry_storm#a breaker'];

test('the faults and causes of real runs keep no English words', async () => {
  runInThisContext(fs.readFileSync(join(SITE, 'zh-CN/messages/explorer.js'), 'utf8'));
  for (const run of RUNS) {
    const { faults, head } = await modelOfRun(run);
    const causes = (head.summary.graph?.causes ?? []).map(({ text }) => said(text, 'services'));
    const sentences = [...faults.map(({ text }) => said(text, 'faults')), ...causes];
    assert.ok(faults.length > 0 && (causes.length > 0) === run.startsWith('services/'), run);
    for (const sentence of sentences) {
      assert.match(sentence, /\p{Script=Han}/u, run);
      assert.doesNotMatch(sentence.replace(/\b(?:server|reply|users|prices|shop|[a-z]+\d+)\b/g, ''), /[a-z]{3}/, `${run}: ${sentence}`);
    }
  }
});

const NARRATED = ['lock/paused_holder', 'outbox/crash_after_commit', 'log/unclean_election', 'gossip/slow_member', 'operator/paused_leader', 'bft/two_twins'];

test('what patterns tell of real runs keeps no English words', async () => {
  for (const run of NARRATED) {
    runInThisContext(fs.readFileSync(join(SITE, `zh-CN/messages/patterns/${run.split('/')[0]}.js`), 'utf8'));
    const { head } = await modelOfRun(run);
    const { tables, events, troubles } = head.summary.drawing.narration;
    const ofTables = tables.flatMap(({ title, rows }) => [{ text: title }, ...rows.flatMap(({ states }) => states.flatMap(([, cells]) => cells))]);
    const names = new Set(head.nodes.map(({ name }) => name));
    for (const text of new Set([...events, ...troubles, ...ofTables].map((told) => told.text))) {
      // Terms that stay English, such as Leader, begin with a capital.
      const words = said(text, `narration of ${head.pattern}`).match(/\b[a-z][a-z\d-]{2,}/g) ?? [];
      assert.deepEqual(words.filter((word) => !names.has(word)), [], `${run}: ${text}`);
    }
  }
});
