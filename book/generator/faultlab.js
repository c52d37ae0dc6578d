// The command `faultlab`, which is the generator's only source of facts, and the cache of its answers.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Mistake } from './text.js';

/**
 * @typedef {{ name: string, default: string, about: string }} Setting
 * @typedef {{ name: string, kind: string, claim: string, why: string }} Property
 * @typedef {{ name: string, about: string, history: string, caught_by: string, scenario: string }} Bug
 * @typedef {{ name: string, roles: string[], properties: Property[], bugs: Bug[], config: Setting[], workload: Setting[], gauges: { name: string }[],
 *   tables: { path: string, settings: Setting[] }[] }} Pattern
 * @typedef {{ study: string, about: string, source: string }} Study
 */

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

export const BINARY = resolve(process.env.FAULTLAB ?? join(ROOT, 'target/release/faultlab'));
const CACHES = join(ROOT, 'target/book-cache');

/** A file of the repository. @param {string} path From the root. */
export function read(path) {
  if (!fs.existsSync(join(ROOT, path))) throw new Mistake(`there is no file ${path}`);
  return fs.readFileSync(join(ROOT, path), 'utf8');
}

/** Runs the command and returns what it prints. A broken property is an answer too. @param {string[]} args @param {number[]} [accepted] Further exit codes. */
export function faultlab(args, accepted = []) {
  const result = spawnSync(BINARY, args, { cwd: ROOT, encoding: 'utf8', maxBuffer: 1 << 28 });
  if (result.error) throw result.error;
  if (![0, 1, ...accepted].includes(result.status ?? -1)) throw new Mistake(`faultlab ${args.join(' ')}:\n${result.stderr}`);
  return result.stdout;
}

/** Does work in a folder that is deleted afterwards. @template T @param {(folder: string) => T} work */
export function inScratchFolder(work) {
  const folder = fs.mkdtempSync(join(tmpdir(), 'faultlab-book-'));
  try {
    return work(folder);
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

let cacheFolder = '';

/** Where the answer for a key is kept. Each build of the command has its own folder. @param {string[]} key */
function placeOf(key) {
  if (!cacheFolder) {
    if (!fs.existsSync(BINARY)) throw new Mistake(`there is no ${BINARY}: run \`cargo build --release\`, or set FAULTLAB`);
    const { size, mtimeMs } = fs.statSync(BINARY);
    cacheFolder = join(process.env.FAULTLAB_BOOK_CACHE ?? CACHES, `${size}-${Math.round(mtimeMs)}`);
    if (cacheFolder.startsWith(CACHES) && !fs.existsSync(cacheFolder)) fs.rmSync(CACHES, { recursive: true, force: true });
    fs.mkdirSync(cacheFolder, { recursive: true });
  }
  return join(cacheFolder, `${createHash('sha256').update(JSON.stringify(key)).digest('hex')}.json`);
}

/** Keeps an answer for later builds. @param {string[]} key @param {unknown} answer */
export function keep(key, answer) {
  // Another build may read the cache meanwhile, and must never see half a file.
  const draft = `${placeOf(key)}.${process.pid}`;
  fs.writeFileSync(draft, JSON.stringify(answer));
  fs.renameSync(draft, placeOf(key));
}

/** @type {Map<string, unknown>} */
const answers = new Map();

/** The kept answer, or a new one. @template T @param {string[]} key All that the answer depends on. @param {() => T} compute @returns {T} */
export function cached(key, compute) {
  const place = placeOf(key);
  if (!answers.has(place)) {
    if (!fs.existsSync(place)) keep(key, compute());
    answers.set(place, JSON.parse(fs.readFileSync(place, 'utf8')));
  }
  return /** @type {T} */ (answers.get(place));
}

/** What the command answers in JSON, where no file has an influence. @param {string[]} args */
export function ask(...args) {
  return cached(args, () => JSON.parse(faultlab([...args, '--json'])));
}

/** The names of the simulator's patterns that have scenarios. */
export function patternNames() {
  const entries = fs.readdirSync(join(ROOT, 'scenarios'), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
}

/** @param {string} name @returns {Pattern} */
export function pattern(name) {
  return ask('explain', name);
}

/** @returns {Study[]} */
export function studies() {
  return ask('reproduce');
}
