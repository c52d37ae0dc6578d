// Writes what the site needs in a browser to `web/`: scripts, styles, the shipped scenarios, and the modules that were built.
// Each script and stylesheet directly in book/web is an entry point. Its HTML files become pages at the root of the site.
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { parse } from 'smol-toml';
import { readChallenges } from './challenges.js';
import { ROOT, ask, faultlab, pattern, read } from './faultlab.js';
import { readCatalogue } from './pages.js';
import { recording } from './recording.js';
import { MODULES, SITE } from './site.js';

const SOURCES = join(ROOT, 'book/web');
const WEB = join(SITE, 'web');

/** @param {string} folder @param {RegExp} name @param {boolean} [recursive] */
function filesIn(folder, name, recursive = false) {
  return fs.existsSync(folder) ? fs.readdirSync(folder, { recursive }).map(String).filter((file) => name.test(file)).sort() : [];
}

/** Each module by its name. The name of its file changes with its content, so that no browser keeps an old one. */
function writeModules() {
  return Object.fromEntries(filesIn(MODULES, /\.wasm$/).map((file) => {
    const bytes = fs.readFileSync(join(MODULES, file));
    const name = file.replace(/\.wasm$/, '');
    const place = `${name}-${createHash('sha256').update(bytes).digest('hex').slice(0, 12)}.wasm.gz`;
    fs.writeFileSync(join(WEB, place), gzipSync(bytes, { level: 9 }));
    return [name, place];
  }));
}

/** @param {{ name: string, group: string, summary: string }} listed @returns {import('../web/simulator/types.js').Pattern} */
function describe({ name, group, summary }) {
  const scenarios = filesIn(join(ROOT, 'scenarios', name), /\.toml$/, true).map((file) => {
    const { title, variants = {} } = parse(read(`scenarios/${name}/${file}`), { integersAsBigInt: true });
    return { name: `${name}/${file.replace(/\.toml$/, '')}`, title: String(title), variants: Object.keys(variants) };
  });
  const bugs = pattern(name).bugs.map((bug) => {
    return { name: bug.name, about: bug.about, caught_by: bug.caught_by, scenario: bug.scenario.replace(/^scenarios\/|\.toml$/g, '') };
  });
  return { name, group, summary, scenarios, bugs };
}

fs.rmSync(WEB, { recursive: true, force: true });
fs.cpSync(join(ROOT, 'scenarios'), join(WEB, 'scenarios'), { recursive: true });
for (const page of filesIn(SOURCES, /\.html$/)) fs.copyFileSync(join(SOURCES, page), join(SITE, page));

/** @type {{ name: string, group: string, summary: string }[]} */
const patterns = ask('list').patterns.filter((/** @type {{ name: string }} */ { name }) => name !== 'process');
/** @type {import('../web/simulator/types.js').Site} */
const site = {
  version: faultlab(['--version']).trim().split(' ')[1],
  groups: Object.fromEntries(patterns.map(({ name, group }) => [name, group])),
  modules: writeModules(),
};
fs.writeFileSync(join(WEB, 'site.json'), JSON.stringify(site));
fs.writeFileSync(join(WEB, 'recorded.txt'), recording());
fs.writeFileSync(join(WEB, 'challenges.json'), JSON.stringify(readChallenges()));
fs.writeFileSync(join(WEB, 'stories.json'), JSON.stringify(Object.fromEntries(readCatalogue().pages.flatMap(({ id, story }) => (story ? [[story, id]] : [])))));
fs.writeFileSync(join(WEB, 'catalogue.json'), JSON.stringify(patterns.map(describe)));

await build({
  entryPoints: filesIn(SOURCES, /\.(js|css)$/).map((file) => join(SOURCES, file)),
  outdir: WEB,
  bundle: true,
  splitting: true,
  minify: true,
  format: 'esm',
  target: 'es2022',
  logLevel: 'warning',
});
