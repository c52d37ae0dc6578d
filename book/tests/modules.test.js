// All modules give the recorded digests. Words of 32 bits and another maths library are a hard test of determinism.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { inflateSync } from 'node:zlib';
import { BINARY, ROOT, ask, inScratchFolder, read } from '../generator/faultlab.js';
import { MODULES } from '../generator/site.js';
import { sketchOf } from '../generator/sketch.js';
import { groupBy } from '../generator/text.js';
import { start } from '../web/simulator/module.js';

const lines = read('tests/snapshots/scenarios__digests.snap').matchAll(/^([0-9a-f]{32}) +(\d+) events +((\w+)\/[^#\n]*)#?(.*)$/gm);
const recorded = [...lines].map(([, digest, events, file, pattern, variant]) => ({ digest, events: Number(events), file, pattern, variant }));
const groups = groupBy(recorded, ({ pattern }) => ask('list').patterns.find(({ name }) => name === pattern).group);
const fileOf = (name) => join(MODULES, `${name}.wasm`);
const started = async (name) => start(await WebAssembly.compile(fs.readFileSync(fileOf(name))));

test('every group has its module, and runs to compare', () => {
  const names = JSON.parse(/^patterns = (.*)$/m.exec(read('Cargo.toml'))[1]);
  assert.deepEqual([...groups.keys()].sort(), names.sort());
  assert.deepEqual(names.filter((name) => !fs.existsSync(fileOf(name))), [], 'run book/modules/build');
});

for (const [group, runs] of groups) {
  test(`${runs.length} runs of the group ${group} have their recorded digests`, async () => {
    const answer = await started(group);
    const digestOf = ({ file, variant }) => answer({ do: 'run', source: { text: read(`scenarios/${file}`), variant } }).summary?.digest;
    assert.deepEqual(runs.filter((run) => digestOf(run) !== run.digest), []);
  });

  test(`a live figure of the group ${group} gets the numbers and charts of a whole trace`, async () => {
    const answer = await started(group);
    const shown = ({ summary: { digest, properties, operations, counters, gauges }, trace, samples }) => {
      const verdicts = properties.map((property) => ({ ...property, failure: null }));
      return { digest, verdicts, operations, counters, gauges, ...sketchOf(trace, samples).sketch, invoked: null, links: null };
    };
    const short = runs.filter(({ events }) => events < 5_000).filter((_, index) => index % 4 === 0);
    assert.ok(short.length > 0);
    for (const { file, variant } of short) {
      const source = { text: read(`scenarios/${file}`), variant };
      assert.deepEqual(shown(answer({ do: 'figure', source, charts: true, gauges: true })), shown(answer({ do: 'run', source, trace: true })), file);
    }
  });
}

test('a chart ends where its trace was cut, and that of a live figure is not cut', async () => {
  const answer = await started('services');
  const source = { text: read('scenarios/services/retry_storm.toml'), set: ['limits.trace=1000'] };
  const [cut, live] = [{ do: 'run', trace: true }, { do: 'figure', charts: true }].map((request) => answer({ ...request, source }));
  assert.ok(cut.summary.properties.some(({ standing }) => standing === 'broken'));
  assert.ok(sketchOf(cut.trace).sketch.duration < cut.summary.duration_ns / 10);
  const { ok, duration } = sketchOf(live.trace, live.samples).sketch;
  assert.equal(duration, live.summary.duration_ns);
  assert.equal(Math.round(ok.reduce((sum, rate) => sum + rate) * duration / 1e9 / ok.length), live.summary.operations.ok);
});

/** The digest of a lesson's scenario in the command, which writes it only into the run's page. */
function nativeDigest(lesson, scenario) {
  return inScratchFolder((folder) => {
    spawnSync(BINARY, ['lab', 'run', lesson, scenario, '--as', 'reference'], { cwd: folder });
    const page = fs.readdirSync(folder, { recursive: true }).find((name) => name.endsWith('_reference.html'));
    const [, block] = /class="run">([^<]*)</.exec(fs.readFileSync(join(folder, page), 'utf8'));
    return /"digest":"(\w+)"/.exec(inflateSync(Buffer.from(block, 'base64')).toString('latin1'))[1];
  });
}

test('the first scenario of each lesson has the digest that the command gives', async () => {
  const answer = await started('lessons');
  const texts = fs.readdirSync(join(ROOT, 'lessons/course'), { recursive: true }).filter((name) => name.endsWith('/lesson.md'));
  assert.ok(texts.length > 0);
  for (const lesson of texts.map((name) => dirname(name).replaceAll('_', '-'))) {
    const [{ name: scenario }] = answer({ do: 'describe', lesson }).scenarios;
    assert.equal(answer({ do: 'run', lesson, scenario, version: 'reference' }).digest, nativeDigest(lesson, scenario), lesson);
  }
});

test('a compose file is imported, and a history is judged', async () => {
  const answer = await started('files');
  const [compose, history] = ['book/compose.yml', 'book/register.edn'].map((name) => ({ name, text: read(name) }));
  assert.deepEqual([compose, history].map((file) => answer({ do: 'recognise', file }).kind), ['import', 'history']);
  assert.match(answer({ do: 'import', files: [compose] }).text, /pattern\s*= "services"/);
  const judged = answer({ do: 'judge', file: history, model: 'register', page: true });
  assert.deepEqual(judged.summary, ask('judge', history.name, '--model', 'register'));
  assert.match(judged.page, /^<!doctype html>/);
  assert.match(answer({ do: 'judge', file: { name: 'cut.edn', text: '{:type :invoke' } }).error.message, /^cut\.edn:1: /);
});
