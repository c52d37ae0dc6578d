// The catalogues that scripts translate with: what each contains, which a page loads, and how it is written.
// `crates/render/src/explorer/page/text/gettext.js` is the other side.
import { parse } from 'smol-toml';
import { keyOf } from '../../../../crates/render/src/explorer/page/text/gettext.js';
import { NUMBERS, withNumbersApart } from '../../../web/shell/language.js';
import { ask, read } from '../../faultlab.js';
import { sentence } from '../../text.js';
import { inContext } from '../dictionary.js';
import { hasWords, literal, normalised } from '../message.js';
import { sliderLabels, stillLabels } from './figures.js';
import { PARTS, textsOfScripts } from './interface.js';
import { comments, labTexts } from './lab.js';
import { rustFiles, sourcesOf, stringsIn, templatesIn } from './rust.js';
import { budgetUnits, challenges, claims, claimsIn, cures, descriptions, narrations, pictureLabels, roles, titles, violations } from './simulator.js';

/**
 * @typedef {import('./interface.js').Text} Text
 * @typedef {import('../../../../crates/render/src/explorer/page/text/gettext.js').Topic} Topic
 *
 * @typedef {object} Section Texts of a catalogue.
 * @property {Text[]} texts
 * @property {string} [file] The gettext file that they belong in. Without one, a page or another section has them.
 * @property {string} [context] Their `msgctxt`. A word on a button may need another translation than in a table.
 * @property {Topic} [topic] They are texts of the simulator, or their templates.
 * @property {boolean} [areClaims] Pages show them as sentences, with a full stop.
 */

/** @type {Record<Topic, { code?: string[], others: string[] }>} */
const TOPICS = Object(parse(read('book/generator/translation/scripts/topics.toml')));

/** @param {Topic} topic @returns {Section} */
function forms(topic) {
  const { code = [], others } = TOPICS[topic];
  const files = code.flatMap((path) => (path.endsWith('.rs') ? [path] : rustFiles(path)));
  return { texts: [...templatesIn(files), ...others.map((text) => ({ text }))], file: 'interface/sentences', context: topic, topic };
}

/** @param {keyof PARTS} name @returns {Section} */
const part = (name) => ({ texts: textsOfScripts(PARTS[name]), file: `interface/${name}`, context: 'script' });

/** @param {{ name: string, group: string }[]} patterns @returns {[string, Section[]][]} */
function ofPatterns(patterns) {
  /** @param {string} file @param {string[]} folders @returns {Section[]} */
  const ofMonitors = (file, folders) => [
    { texts: folders.flatMap(claimsIn), file: 'simulator/claims', areClaims: true },
    { texts: folders.flatMap(violations), file: `simulator/violations/${file}`, topic: 'violations' },
    { texts: folders.flatMap(cures), file: `simulator/cures/${file}`, context: 'cures', topic: 'cures' },
  ];
  const common = ofMonitors('common', ['crates/check/src', 'crates/scenario/src/kit', 'crates/history/src/linearizability', 'crates/scenario/src/running', 'crates/scenario/src/plans', 'crates/scenario/src/pattern']);
  // The patterns of a group share monitors and narrators.
  const groups = new Map([...new Set(patterns.map(({ group }) => group))].map((group) => [group, ofMonitors(group, [sourcesOf(group)])]));
  return patterns.flatMap(({ name, group }) => [
    [`scenarios/${name}`, [{ texts: descriptions(name), file: `simulator/${name}` }]],
    [`patterns/${name}`, [
      { texts: claims(name), file: `simulator/${name}`, areClaims: true },
      { texts: roles(name), file: 'simulator/roles', context: 'script' },
      { texts: pictureLabels({ name, group }), file: `simulator/${name}` },
      { texts: narrations(sourcesOf(group)), file: `simulator/narration/${group}`, context: 'narration', topic: `narration of ${name}` },
      { texts: [...narrations('crates/scenario/src/pattern').filter(({ text }) => text.endsWith('.')), { text: '{0}: {1}' }, { text: '{0}, {1}' }], file: 'simulator/narration/common', context: 'narration', topic: `narration of ${name}` },
      ...groups.get(group) ?? [], ...common, forms('violations'), forms('cures'),
    ]],
  ]);
}

/** The names of the cures that `impact` tries, its notes and caveats, and what `capacity` says about a limit. @returns {Section[]} */
function ofImpact() {
  const cures = stringsIn(['crates/ops/src/impact/cures.rs']);
  const names = cures.filter(({ text }) => /^(?:an?|another|more|pools|time to) [a-z ,]+$/.test(text));
  const templates = templatesIn(['impact', 'capacity', 'api/results'].flatMap((folder) => rustFiles(`crates/ops/src/${folder}`)));
  const sentences = [...templates, ...cures.filter(({ text }) => /^[A-Z].*\.$/.test(text)), { text: '{0}, {1}' }];
  const file = 'simulator/impact';
  return [{ texts: names, file, context: 'script' }, { texts: sentences, file, context: 'narration', topic: 'narration of impact' }];
}

/** @param {{ url: string, html: string }[]} pages @returns {[string, Section[]][]} */
function ofLessons(pages) {
  const texts = labTexts();
  /** @param {string} name @returns {Section} */
  const section = (name) => ({ texts: texts.get(name) ?? [], file: `simulator/lessons/${name}`, topic: 'lab' });
  /** @param {string} name @returns {Section} */
  const task = (name) => ({ ...section(name), texts: comments(pages.find(({ url }) => url === `lessons/${name}.html`)?.html ?? '') });
  const names = [...texts.keys()].filter((name) => name !== 'advice');
  return names.map((name) => [`lessons/${name}`, [forms('lab'), section(name), section('advice'), task(name)]]);
}

/** @param {string} url */
const figuresOf = (url) => `figures/${url.replace(/(?:\/index)?\.html$/, '')}`;

/** @param {{ url: string, html: string }[]} pages @returns {[string, Section[]][]} */
function ofFigures(pages) {
  return pages.filter(hasLiveFigures).map(({ url, html }) => {
    const still = stillLabels(html);
    const cases = still.filter(({ text }) => text.match(NUMBERS));
    return [figuresOf(url), [{ texts: still }, { texts: sliderLabels(html), file: 'simulator/sliders' }, { texts: cases, topic: 'studies' }]];
  });
}

/** @param {{ url: string, html: string }} page */
const hasLiveFigures = ({ url, html }) => url !== 'print.html' && html.includes('data-live=');

/** Every catalogue by its name. @param {{ url: string, html: string }[]} pages @returns {Map<string, Section[]>} */
export function catalogues(pages) {
  /** @type {{ name: string, group: string, summary: string }[]} */
  const patterns = ask('list').patterns.filter((/** @type {{ name: string }} */ { name }) => name !== 'process');
  return new Map([
    ['explorer', [part('explorer'), forms('faults'), forms('services')]],
    ['playground', [part('playground'), forms('grades')]],
    ['architecture', [part('architecture'), ...ofImpact()]],
    ['figures', [part('figures'), forms('faults')]],
    ['lesson', [part('lesson'), forms('grades')]],
    ['page', [part('page')]],
    ...ofPatterns(patterns),
    ['titles', patterns.map((listed) => ({ texts: titles(listed), file: `simulator/${listed.name}` }))],
    ['challenges', [{ texts: challenges(), file: 'simulator/challenges' }, { texts: budgetUnits(), topic: 'grades' }]],
    ...ofLessons(pages),
    ...ofFigures(pages),
  ]);
}

/** The catalogues that a page needs before its scripts run. Scripts load the others. @param {{ url: string, html: string }} page */
export function cataloguesOf(page) {
  if (['index.html', 'playground.html', 'story.html'].includes(page.url)) return ['explorer', 'playground'];
  if (page.url === 'architecture.html') return ['explorer', 'playground', 'architecture'];
  if (page.url === 'explorer.html') return ['explorer'];
  if (page.url === 'toc.html') return [];
  const isLesson = page.url.startsWith('lessons/');
  const hasCluster = isLesson || (page.url !== 'print.html' && page.html.includes('data-story='));
  return ['page', ...(isLesson ? ['lesson'] : []), ...(hasCluster ? ['explorer'] : []), ...(hasLiveFigures(page) ? [figuresOf(page.url), 'figures'] : [])];
}

/** @param {string} text */
const oneLine = (text) => text.trim().replace(/[ \t\r\n]+/g, ' ');

/** A text is written as in a page or for the command, so that one entry serves both. @param {string} text @param {Section} section */
function msgidOf(text, { context, topic, areClaims }) {
  if (context) return inContext(context, text);
  if (topic === 'lab') return normalised(text).trim();
  return oneLine(areClaims ? sentence(text) : text).split(/(`[^`]*`|\{\d+\})/).map((piece, place) => (place % 2 === 1 ? piece : literal(piece))).join('');
}

/** What must be translated. @param {{ url: string, html: string }[]} pages @returns {import('../sources.js').Message[]} */
export function scriptMessages(pages) {
  return [...catalogues(pages).values()].flat().flatMap((section) => {
    const { texts, file, context } = section;
    const worded = texts.filter(({ text }) => context || hasWords(oneLine(text)));
    // The command looks up the texts of lessons and challenges too.
    const exact = !!context || /^simulator\/(?:lessons\/|challenges$)/.test(file ?? '');
    return file ? worded.map(({ text, note }) => ({ msgid: msgidOf(text, section), file, note, exact })) : [];
  });
}

/** An entry with placeholders for its numbers, which sliders change. @param {string} english @param {string} translation */
function withAnyNumbers(english, translation) {
  const [template, ...numbers] = withNumbersApart(english);
  return [template, translation.replace(NUMBERS, (number) => (numbers.includes(number) ? `{${numbers.indexOf(number)}}` : number))];
}

/** A catalogue as a script. @param {Section[]} sections @param {(msgid: string) => string | undefined} translate */
export function scriptOf(sections, translate) {
  /** @type {Map<string, string>} */
  const texts = new Map();
  for (const section of sections) {
    const { context, topic, areClaims } = section;
    for (const { text, key = text } of section.texts) {
      const msgstr = translate(msgidOf(text, section));
      if (msgstr === undefined) continue;
      const english = context ? key : oneLine(key);
      const translation = context ? msgstr : msgstr.replace(/`[^`]*`|\\(.)/g, (code, escaped) => escaped ?? code);
      const [template, form] = topic === 'studies' ? withAnyNumbers(english, translation) : [english, translation];
      texts.set(topic ? keyOf(topic, template) : template, areClaims ? form.replace(/。$/, '') : form);
    }
  }
  // What was loaded earlier wins, so that no title changes the word on a button, and a live figure has the words of its still one.
  return `globalThis.translations = new Map([...${JSON.stringify([...texts])}, ...globalThis.translations ?? []]);\n`;
}
