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
import { withTranslatedComments } from '../web/lesson/comments.js';
import { modelOf } from '../web/shell/explorer.js';
import { recognised, t, translated } from '../web/shell/language.js';

afterEach(() => {
  delete globalThis.translations;
  delete globalThis.sentenceForms;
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

test('a sentence is recognised within its topic, piece by piece, and its code stays', () => {
  load({ topic: 'faults' }, { '{0}, {1}': '{0}，{1}', 'crash {0}': '{0} 崩溃', 'the rest': '其余节点', 'drop `{0}`': '丢弃 `{0}`' });
  assert.equal(recognised('faults', 'crash the rest, drop `the rest`'), '其余节点崩溃，丢弃 `the rest`');
  assert.equal(recognised('faults', 'the rest of it'), 'the rest of it');
  assert.equal(recognised('violations', 'crash n1'), 'crash n1');
  assert.equal(recognised('faults', 'a, '.repeat(100_000)), 'a, '.repeat(100_000));
});

test('a hint is found although the lab spells its code for JavaScript', () => {
  load({ topic: 'lab', varies: /(?<=`)\w+(?=`)/g }, { 'Call `may_pass` before `on_result`.': '在 `on_result` 之前调用 `may_pass`。' });
  assert.equal(recognised('lab', 'Call `mayPass` before `onResult`.'), '在 `onResult` 之前调用 `mayPass`。');
});

test('the comments of an exercise are translated, with the sentences that the lab adds, and its code stays', () => {
  load({ topic: 'lab' }, { 'It opens. Does it close?': '它会打开。会关闭吗？', '`{0}` is in milliseconds.': '`{0}` 的单位是毫秒。', 'When.': '时刻。' });
  const comment = (...lines) => `/**\n${lines.map((line) => ` * ${line}\n`).join('')} */\nconst when = 'When.';`;
  const english = comment('It opens. Does it', 'close? `ok` is new. `now` is in milliseconds.', '@property {number} since When.', '@returns {boolean}');
  assert.equal(withTranslatedComments(english), comment('它会打开。会关闭吗？', '`ok` is new.', '`now` 的单位是毫秒。', '@property {number} since 时刻。', '@returns {boolean}'));
});

test('texts are extracted from scripts and from Rust', () => {
  const script = 'const a = t`${n} in ${t`one`}`; translated("Copied!"); translated(title); `no ${n}`; // t`no`';
  assert.deepEqual(textsOfScript(script).map(({ text }) => text).sort(), ['Copied!', 'one', '{0} in {1}']);
  const rust = `// "a comment"\nlet quote = '"'; assert!(a, "for developers"); let text = format!("{name} has \\\n  {}{unit:?} in {{a}}", n);`;
  assert.deepEqual(stringsOf(rust).map(({ text }) => text), ['{0} has {1} in {a}']);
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
    const causes = (head.summary.graph?.causes ?? []).map(({ text }) => recognised('services', text.slice(text.indexOf(' ') + 1)));
    const sentences = [...faults.map(({ text }) => recognised('faults', text)), ...causes];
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
      const words = recognised(`narration of ${head.pattern}`, text).match(/\b[a-z][a-z\d-]{2,}/g) ?? [];
      assert.deepEqual(words.filter((word) => !names.has(word)), [], `${run}: ${text}`);
    }
  }
});
