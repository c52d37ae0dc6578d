// The texts that reach the browser as data: from scenario files, challenges and patterns.
import fs from 'node:fs';
import { join } from 'node:path';
import { parse } from 'smol-toml';
import { START } from '../../../web/playground/start.js';
import { readChallenges } from '../../challenges.js';
import { ROOT, pattern, read } from '../../faultlab.js';
import { isPhrase, rustFiles, sourcesOf, stringsIn, stringsOf, templatesIn } from './rust.js';

/** @typedef {import('./interface.js').Text} Text */
/** @typedef {{ title?: string, about?: string, story?: import('../../figures/story.js').Story, variants?: Record<string, Scenario> }} Scenario */

/** Files that word a violation, although another file reports it. */
const CHECKING = /\/(?:properties|liveness|keyspace\/ledger|reasons|conflict)[/.]/;
const NARRATING = /\/narrator[/.]/;
const BLAMING = /\/(?:plans|running\/weak)[/.]/;

/** @param {string} text @returns {Scenario} */
const scenarioOf = (text) => Object(parse(text, { integersAsBigInt: true }));

/** @param {string} note @param {(string | undefined)[]} texts @returns {Text[]} */
const noted = (note, texts) => texts.flatMap((text) => (text ? [{ text, note }] : []));

/** @param {string} name A pattern's. */
function scenariosOf(name) {
  const files = fs.readdirSync(join(ROOT, 'scenarios', name), { recursive: true }).map(String).filter((file) => file.endsWith('.toml'));
  return files.sort().map((file) => scenarioOf(read(`scenarios/${name}/${file}`)));
}

/** What the menu of scenarios shows. @param {{ name: string, summary: string }} listed */
export function titles({ name, summary }) {
  return [...noted('A pattern', [summary]), ...noted('A title', scenariosOf(name).map(({ title }) => title))];
}

/** What the playground shows about a pattern's scenarios and planted bugs. @param {string} name */
export function descriptions(name) {
  const scenarios = [...scenariosOf(name), ...(name === 'raft' ? [scenarioOf(START)] : [])];
  const ofScenarios = scenarios.flatMap(({ title, about, story, variants = {} }) => [
    ...noted('A title', [title]),
    ...noted('', [about]),
    ...noted('A caption of a story', [...story?.step ?? [], ...story?.cured ?? []].map(({ say }) => say)),
    ...Object.entries(variants).flatMap(([variant, own]) => [...noted('A variant', [variant]), ...noted('', [own.title, own.about])]),
  ]);
  return [...ofScenarios, ...noted('A planted bug', pattern(name).bugs.map(({ about }) => about))];
}

/** @param {string} name A pattern's. */
export const claims = (name) => noted('What a property claims', pattern(name).properties.map(({ claim }) => claim));

/** @param {string} name A pattern's. */
export const roles = (name) => noted('The role of a node', pattern(name).roles);

/** Why settings give up a guarantee, and their cures. Names of properties and plain settings need no translation. @param {string} folder */
export function cures(folder) {
  const files = rustFiles(folder).filter((path) => /\/(?:tradeoffs|running\/weak|plans\/absence)\.rs$/.test(path));
  const isSetting = (/** @type {Text} */ { text }) => /^(?:[\w.*[\] ]+ = (?:\{.*\}|\[.*\]|[^ ,;]+)(?:, |$))+$/.test(text);
  // The settings of a cure stay as they are, and only the remark behind them is translated.
  const parts = files.flatMap((path) => stringsOf(read(path), { withFormats: true })).flatMap(({ text }) => text.split(/; (.*)/s)).map((text) => ({ text }));
  const reasons = parts.filter(isPhrase).filter((one) => !isSetting(one) && !/\{\S*\}/.test(one.text));
  return [...templatesIn(rustFiles(folder).filter((path) => BLAMING.test(path))), ...reasons];
}

/** The words in a pattern's own picture. @param {{ name: string, group: string }} listed */
export function pictureLabels({ name, group }) {
  const pictures = rustFiles(sourcesOf(group)).filter((path) => [`/${name}/picture.rs`, `/${name}/drawing.rs`].some((end) => path.endsWith(end)));
  const words = stringsIn(pictures).filter(({ text }) => !text.includes('{')).map(({ text }) => text);
  return noted('A label in a picture', words);
}

/** The sentences and cells of the narrators in a folder. @param {string} folder */
export function narrations(folder) {
  const narrators = rustFiles(folder).filter((path) => NARRATING.test(path));
  return narrators.flatMap((path) => stringsOf(read(path), { withSingleWords: true })).filter(({ before }) => !/\.note\(\s*$/.test(before));
}

/** What the monitors in a folder say when a property breaks, or was not tested. @param {string} folder */
export function violations(folder) {
  const monitors = rustFiles(folder).filter((path) => CHECKING.test(path) || /\.(?:violated|broken)\(/.test(read(path)));
  // Claims and their reasons begin with a capital letter.
  const isSaid = (/** @type {{ text: string }} */ { text }) => /^[a-z\d`]/.test(text);
  const lacks = stringsIn(rustFiles(folder)).filter(({ before }) => /(?:\.need|::boxed)\(/.test(before));
  const templates = templatesIn(rustFiles(folder).filter((path) => !NARRATING.test(path) && !BLAMING.test(path)));
  return [...templates, ...[...stringsIn(monitors), ...lacks].filter(isSaid).filter(isPhrase)];
}

/** The claims in a folder. `faultlab explain` leaves out some of those that patterns share. @param {string} folder */
export function claimsIn(folder) {
  const strings = stringsIn(rustFiles(folder)).filter(({ before }) => /(?:claim:|Property::\w+\(\s*"[^"]*",)\s*$/.test(before));
  return noted('What a property claims', strings.map(({ text }) => text));
}

/** The stories, hints and goals of all challenges. */
export function challenges() {
  return readChallenges().flatMap(({ text, title, level, story, hints, lesson }) => {
    /** @type {{ scenario: string, situation?: string, settings: object, goals?: object, budget?: { unit: string } }} */
    const { scenario, situation, settings, goals = {}, budget } = Object(parse(text));
    const situations = [situation, ...Object.keys(scenarioOf(scenario).variants ?? {})];
    return noted('', [title, level, story, ...hints, lesson, ...situations, ...Object.values(settings), ...Object.values(goals), budget?.unit]);
  });
}

/** What budgets count, such as coins. */
export const budgetUnits = () => noted('', readChallenges().map(({ text }) => Object(parse(text).budget).unit));
