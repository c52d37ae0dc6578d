// `faultlab mcp`, driven by the protocol's official client library, which checks each reply against the schema of its revision.
// It needs the command, and not the site.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { inflateSync } from 'node:zlib';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { ROOT, read } from '../generator/faultlab.js';

const COMMAND = resolve(process.env.FAULTLAB ?? join(ROOT, 'target/release/faultlab'));
const CURRENT = '2026-07-28';
const TOOLS = ['search', 'explain', 'diagnose', 'validate', 'run', 'sweep', 'shrink', 'import', 'impact', 'capacity', 'judge'];

const SHOP = `title = "A shop"
pattern = "services"
duration = "4s"
[config.services]
shop = { workers = 1, time = "10ms" }
[workload]
pace = { rate = "40/s" }
[expect]
latency_p99 = "<= 200ms"
`;
const LOSSY = 'title = "Lossy"\npattern = "echo"\nduration = "2s"\n[config]\ndelivery = "at-least-once"\n[network]\nloss = "30%"\n';
const ENDLESS = { text: SHOP, set: ['duration=1000h'] };
const HISTORY = [[0, 'invoke', 'write', 1], [0, 'ok', 'write', 1], [1, 'invoke', 'read', 'nil'], [1, 'ok', 'read', 2]]
  .map(([process, type, f, value]) => `{:process ${process} :type :${type} :f :${f} :value ${value}}\n`).join('');
const COMPOSE = 'services:\n  web:\n    image: web\n    depends_on: [db]\n  db:\n    image: postgres\n';

// The server gets `inside`. What lies beside that folder must stay unread.
const outside = fs.mkdtempSync(join(tmpdir(), 'faultlab-mcp-'));
const inside = join(outside, 'inside');
const FILES = { 'shop.toml': SHOP, 'lossy.toml': LOSSY, 'history.edn': HISTORY, 'compose.yml': COMPOSE, 'load.csv': '0,10\n2,30\n' };
fs.mkdirSync(inside);
for (const [name, text] of Object.entries(FILES)) {
  for (const folder of [outside, inside]) fs.writeFileSync(join(folder, name), text);
  fs.symlinkSync(join(outside, name), join(inside, `link-${name}`));
}
fs.symlinkSync(outside, join(inside, 'up'));
const listing = fs.readdirSync(inside);

async function connect(mode, ...options) {
  const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } });
  await client.connect(new StdioClientTransport({ command: COMMAND, args: ['mcp', inside, ...options] }));
  return client;
}

let client;
before(async () => { client = await connect({ pin: CURRENT }); });
after(async () => {
  await client.close();
  assert.deepEqual(fs.readdirSync(inside), listing, 'the server writes no file');
  fs.rmSync(outside, { recursive: true });
});

/** The text of an answer, which must be small, and an error only if that is expected. */
async function call(name, input, { isError = false, by = client } = {}) {
  const result = await by.callTool({ name, arguments: input });
  assert.ok(Buffer.byteLength(JSON.stringify(result)) < 8000, name);
  assert.equal(result.isError, isError, result.content[0].text);
  return result.content[0].text;
}
const refused = (name, input, by) => call(name, input, { isError: true, by });
const fact = (text, name) => new RegExp(`^${name} +(.*)$`, 'm').exec(text)?.[1];

/** Runs the command of an answer in a shell, in a copy of the folder. */
function shell(command, files = {}) {
  const folder = fs.mkdtempSync(join(outside, 'shell-'));
  for (const [name, text] of Object.entries({ ...FILES, ...files })) fs.writeFileSync(join(folder, name), text);
  return spawnSync('sh', ['-c', `faultlab() { "$0" "$@"; }; ${command}`, COMMAND], { cwd: folder, encoding: 'utf8' }).stdout;
}

/** The command under this name and the link must both give the digest of the answer. */
function assertRepeats(answer, name, before = 'true') {
  const digest = fact(answer, 'Digest');
  assert.equal(JSON.parse(shell(`${before} >/dev/null; ${fact(answer, name)} --json --no-files`)).digest, digest);
  assertOpens(answer);
}

function assertOpens(answer) {
  const link = new URLSearchParams(new URL(fact(answer, 'Playground')).hash.slice(1));
  const text = link.has('toml') ? inflateSync(Buffer.from(link.get('toml'), 'base64url')) : read(`scenarios/${link.get('scenario')}.toml`);
  const options = ['set', 'seed', 'class'].flatMap((key) => link.getAll(key).map((value) => ` --${key} '${value}'`)).join('');
  const ran = JSON.parse(shell(`rm load.csv; faultlab run 'linked.toml#${link.get('variant') ?? ''}'${options} --json --no-files`, { 'linked.toml': text }));
  assert.deepEqual([ran.digest, link.get('digest')], [fact(answer, 'Digest'), fact(answer, 'Digest')]);
}

test('clients of the current revision and of earlier ones get all tools', async () => {
  assert.equal(client.getNegotiatedProtocolVersion(), CURRENT);
  const earlier = await connect('legacy');
  assert.equal(earlier.getNegotiatedProtocolVersion(), '2025-11-25');
  for (const one of [client, earlier]) assert.deepEqual((await one.listTools()).tools.map(({ name }) => name), TOOLS);
  assert.match(await call('validate', { scenario: 'shop.toml' }, { by: earlier }), /is valid: A shop/);
  await earlier.close();
});

test('search, explain and diagnose take questions in English and Chinese', async () => {
  const first = async (query) => /^- ([\w-]+)/m.exec(await call('search', { query }))[1];
  assert.equal(await first('Is it safe to retry three times with exponential backoff?'), 'retries');
  assert.equal(await first('下游变慢时应该怎么配置熔断？'), 'circuit-breaker');
  assert.match(await call('explain', { name: '熔断' }), /Circuit breaker/);
  assert.match(await call('explain', { name: 'services/retry_storm' }), /^retries = 2$/m);
  assert.match(await call('explain', { name: 'faults', page: 2 }), /^Page +2 of 3; call again with page = 3$/m);
  assert.match(await call('diagnose', { symptom: 'Some customers say that we charged them twice' }), /charged-twice[^]*idempotency key/);
});

test('a message finds its symptom or none', async () => {
  for (const [message, name] of [
    ['502 Bad Gateway during a deployment', 'deploy-errors'],
    ['HikariPool-1 - Connection is not available, request timed out after 30000ms', 'pool-timeout'],
    ['upstream connect error or disconnect/reset before headers', 'connection-reset'],
    ['FATAL: sorry, too many clients already', 'scaling-hurts'],
    ['too many open files', undefined],
    ['429 Too Many Requests', undefined],
    ['x509: certificate has expired', undefined],
  ]) {
    assert.equal(/closest words is ([\w-]+)/.exec(await call('diagnose', { symptom: message }))?.[1], name, message);
  }
});

test('the command and the link of a run give its digest', async () => {
  const shipped = await call('run', { scenario: 'services/retry_storm#a breaker', set: ['duration=20s'], seed: 3 });
  assertRepeats(shipped, 'Command');
  assertRepeats(await call('run', { scenario: 'shop.toml', set: ['workload.pace=', 'workload.curve=load.csv'] }), 'Command');
  assert.match(await call('run', { text: LOSSY, card: true }), /✗ no-request-is-executed-twice[^]*FAIL/);
  assert.match(await refused('validate', { text: SHOP.replace('workers', 'wrokers') }), /\.toml:5:10[^]*workers/);
});

test('a sweep finds a failure, and shrink makes it a scenario that other tools take', async () => {
  const swept = await call('sweep', { scenario: 'lossy.toml', seeds: 6 });
  const failed = JSON.parse(shell(`${fact(swept, 'Command')} --json`)).failed;
  assert.match(swept, new RegExp(`^FAIL: ${failed} of 6 seeds`, 'm'));
  assertRepeats(swept, 'Failure');
  const [, seed, kind] = /seed = (\d+) and class = (\w+)/.exec(swept);
  const shrunk = await call('shrink', { scenario: 'lossy.toml', seed: Number(seed), class: kind });
  assertRepeats(shrunk, 'Result', fact(shrunk, 'Command'));
  const again = await call('run', { scenario: /shrunk-\w+\.toml/.exec(shrunk)[0] });
  assert.equal(fact(again, 'Digest'), fact(shrunk, 'Digest'));
});

test('import, impact, capacity and judge answer as their commands do', async () => {
  const imported = await call('import', { files: ['compose.yml'], no_check: true });
  const name = /imported-\w+\.toml/.exec(imported)[0];
  assert.ok(imported.includes(shell(`${fact(imported, 'Command')}; cat ${name}`)));
  assert.match(await call('import', { text: COMPOSE, no_check: true }), /2 services/);
  const impact = await call('impact', { scenario: 'shop.toml', for: '1s', cures: 0 });
  assert.ok(impact.startsWith(shell(`${fact(impact, 'Command')} --no-files`)));
  assertOpens(impact);
  const capacity = await call('capacity', { scenario: 'shop.toml', set: ['config.services.shop.time=20ms'], seeds: 1 });
  assert.ok(capacity.startsWith(shell(`${fact(capacity, 'Command')} --no-files`).split('Replay')[0]));
  assertRepeats(capacity, 'Failure');
  for (const history of [{ file: 'history.edn' }, { text: HISTORY }]) assert.match(await call('judge', { ...history, model: 'register' }), /^VIOLATION/);
});

test('no file outside the folder is read, and no program is started', async () => {
  const ways = (name) => [`../${name}`, join(outside, name), `link-${name}`, `up/${name}`, `../no-${name}`];
  const calls = [
    ...ways('shop.toml').flatMap((path) => [['run', { scenario: path }], ['explain', { name: path }]]),
    ...ways('load.csv').map((path) => ['validate', { text: SHOP, set: [`workload.curve=${path}`] }]),
    ...ways('load.csv').map((path) => ['validate', { text: `${SHOP}[variants]\nother = { workload.curve = "${path}" }` }]),
    ...ways('history.edn').map((file) => ['judge', { file }]),
    ...[...ways('compose.yml'), 'up', '.'].map((path) => ['import', { files: [path] }]),
  ];
  for (const [name, input] of calls) assert.match((await refused(name, input)).replace(/\s+│?\s*/g, ' '), /outside the server's folder/, JSON.stringify(input));
  const programs = 'title = "x"\npattern = "process"\n[config]\ncommand = ["touch", "started"]\n';
  for (const input of [{ text: programs }, { text: SHOP, set: ['pattern=process'] }]) assert.match(await refused('run', input), /starts programs/);
});

test('a wrong or huge request gets an error that says what to do', async () => {
  await assert.rejects(client.callTool({ name: 'swep', arguments: {} }), { code: -32602, message: /did you mean `sweep`/ });
  await assert.rejects(client.callTool({ name: 'run', arguments: { text: '#'.repeat(9 << 20) } }), { code: -32600, message: /name a file/ });
  assert.match(await refused('run', { scenario: 'shop.toml', sed: 1 }), /did you mean `seed`/);
  assert.match(await refused('run', { scenario: 'shop.toml', seed: -1 }), /whole number/);
  assert.match(await refused('run', { scenario: SHOP }), /`text` is TOML/);
  assert.match(await refused('run', { scenario: 'shop.toml', variant: 'x' }), /has no variant/);
  assert.match(await refused('judge', { file: 'history.edn', model: 'x' }), /cas-register/);
  assert.match(await refused('run', { ...ENDLESS, set: ['limits.events=500'] }), /not ended after 500 events[^]*duration/);
  await refused('validate', { text: `${SHOP}${Array.from({ length: 900 }, (_, key) => `"${key}${'\\"'.repeat(200)}" = 1\n`).join('')}` });
});

test('a run without end is stopped by the limit or by the client, and the server answers meanwhile', async () => {
  const quick = await connect('legacy', '--within', '1');
  let isOver = false;
  const endless = refused('run', ENDLESS, quick).finally(() => { isOver = true; });
  await quick.ping();
  assert.ok(!isOver);
  assert.match(await endless, /limit of 1 s/);
  await call('run', { text: LOSSY }, { by: quick });
  await quick.close();

  await assert.rejects(client.callTool({ name: 'sweep', arguments: ENDLESS }, { signal: AbortSignal.timeout(100) }));
  // It would wait for 25 seconds if the sweep went on.
  await client.callTool({ name: 'run', arguments: { text: LOSSY } }, { timeout: 10_000 });
});

test('cancelling a call leaves the next one alone, and the server ends when its client leaves', async () => {
  const server = spawn(COMMAND, ['mcp', inside, '--within', '600']);
  const send = (message) => server.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  const sweep = (id, input) => send({ id, method: 'tools/call', params: { name: 'sweep', arguments: input } });
  let output = '';
  server.stdout.on('data', (data) => {
    output += data;
    if (output.includes('"id":2')) server.stdin.end();
  });
  send({ id: 0, method: 'initialize', params: { protocolVersion: '2025-03-26' } });
  sweep(1, ENDLESS);
  sweep(2, { text: LOSSY, seeds: 6 });
  sweep(3, ENDLESS);
  send({ method: 'notifications/cancelled', params: { requestId: 1 } });
  assert.deepEqual(await once(server, 'close'), [0, null]);
  const [, second, third] = output.trim().split('\n').map((line) => JSON.parse(line));
  assert.deepEqual([second.id, third.id], [2, 3]);
  assert.match(second.result.content[0].text, /of 6 seeds violated/);
  assert.match(third.result.content[0].text, /standard input was closed/);
});

test('all requests of a file are answered, however many there are', () => {
  const calls = Array.from({ length: 50 }, (_, id) => ({ id, method: 'tools/call', params: { name: 'run', arguments: { text: LOSSY } } }));
  const requests = [{ id: 'first', method: 'initialize', params: { protocolVersion: '2025-03-26' } }, ...calls];
  const replies = shell('faultlab mcp < requests', { requests: requests.map((request) => `${JSON.stringify({ jsonrpc: '2.0', ...request })}\n`).join('') });
  assert.equal(replies.match(/"isError":false/g).length, calls.length);
});

test('a run that takes too much memory is stopped', { skip: process.platform !== 'linux' }, async () => {
  const small = await connect('legacy', '--memory', '64');
  const set = ['workload.pace.rate=100000/s', 'config.services.shop.queue=10000000', 'config.calls.timeout=1h', 'duration=1h'];
  assert.match(await refused('run', { text: SHOP, set }, small), /limit of 64 MiB of memory/);
  await call('run', { text: LOSSY }, { by: small });
  await small.close();
});

test('lines that no client library would send follow the specification too', () => {
  const request = (id, method, params) => ({ jsonrpc: '2.0', id, method, params });
  const meta = (version) => ({ _meta: { 'io.modelcontextprotocol/protocolVersion': version, 'io.modelcontextprotocol/clientCapabilities': {} } });
  const lines = [
    '{"jsonrpc": ', '\xff', '', '7', '[]', request(null, 'ping'), `{"params":${'['.repeat(9000)}${']'.repeat(9000)},"id":1}`,
    request(2, 'tools/list'), request(3, 'tools/list', meta('1900-01-01')), request(4, 'prompts/list', meta(CURRENT)),
    { jsonrpc: '2.0', method: 'notifications/unknown' }, request(5, 'initialize', { protocolVersion: '2025-03-26' }),
    [request(6, 'ping'), request(7, 'tools/call', { name: 'validate', arguments: { text: SHOP } })],
  ];
  const input = Buffer.from(lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n'), 'latin1');
  const { stdout, stderr, status } = spawnSync(COMMAND, ['mcp', inside], { input, encoding: 'utf8' });
  const replies = stdout.trim().split('\n').map((line) => JSON.parse(line));
  assert.deepEqual([status, stderr], [0, '']);
  assert.deepEqual(replies.pop().map(({ id }) => id), [6, 7]);
  assert.equal(replies.pop().result.protocolVersion, '2025-03-26');
  const unnamed = [-32700, -32700, -32600, -32600, -32600].map((code) => [undefined, code]);
  assert.deepEqual(replies.map(({ id, error }) => [id, error.code]), [...unnamed, [1, -32700], [2, -32602], [3, -32022], [4, -32601]]);
  assert.equal(replies[7].error.data.supported[0], CURRENT);
});
