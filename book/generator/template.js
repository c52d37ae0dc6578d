// The template of a page: the written sections in their order, and the generated ones between them.
import { bugsOf, propertiesOf, seedsToFind, settingsOf, studiesOf } from './facts.js';
import { drawBlocks, figuresOf, kindOf } from './figures/index.js';
import { story } from './figures/story.js';
import { FOLDER, RELATIONS, at, linkTo } from './pages.js';
import { propertyTest } from './property-test.js';
import { Run, fillInNumbers } from './runs.js';
import { apart, blocks, capital, commands, escape, folded, groupBy, list, plain, sentence, table, within } from './text.js';

/**
 * @typedef {import('./pages.js').Page} Page
 * @typedef {import('./pages.js').Catalogue} Catalogue
 * @typedef {{ heading: string, written?: 'must' | 'may', open?: (page: Page) => string, add?: (page: Page, catalogue: Catalogue) => string }} Section
 */

/** @param {string[]} headings @returns {Section[]} */
const written = (...headings) => headings.map((heading) => ({ heading, written: 'must' }));

/** @type {Section[]} */
const REVIEW = [{ heading: 'Do and don\'t', add: practices }, { heading: 'Interview questions', add: questions }];
/** @type {Section[]} */
const SOURCES = [{ heading: 'References', add: references }, { heading: 'Read next', add: readNext }];
const ENDING = [...REVIEW, ...SOURCES];

/** The sections of the kinds of page that have fixed headings. @type {Record<string, Section[]>} */
const TEMPLATES = {
  pattern: [
    ...written('The problem'),
    { heading: 'See it fail', written: 'must', open: (page) => (page.story ? story(page.story) : '') },
    ...written('How it works', 'Choices', 'In production', 'Summary'),
    ...REVIEW,
    ...written('Implementation', 'Go, Java and Rust'),
    { heading: 'Test it in the simulator', add: inTheSimulator },
    ...SOURCES,
  ],
  system: [
    ...written('What it is', 'Architecture', 'The path of a request', 'Why it was designed so', 'What that costs'),
    { heading: 'Patterns it uses', written: 'may', add: patternsUsed },
    ...written('Defaults', 'A failure to run'),
    { heading: 'Code', written: 'may' },
    ...ENDING,
  ],
  case: [...written('What happened', 'The model', 'Choices', 'Failure', 'Cure', 'The account beside the model'), ...ENDING],
};

/** The text below each second-level heading; what precedes the first has the heading "". @param {string} markdown */
export function sectionsOf(markdown) {
  const [first, ...rest] = markdown.split(/^## (.*)\n/m);
  const sections = new Map([['', first.trim()]]);
  for (let index = 0; index < rest.length; index += 2) sections.set(rest[index].trim(), rest[index + 1].trim());
  return sections;
}

/** @param {Page} page */
export function templateOf(page) {
  return TEMPLATES[page.group.kind] ?? [...written(...[...sectionsOf(page.markdown).keys()].slice(1)), ...ENDING];
}

/** The whole page as Markdown. @param {Page} page @param {Catalogue} catalogue */
export function render(page, catalogue) {
  const file = `${FOLDER}/${page.id}/page`;
  const own = sectionsOf(drawBlocks(`${file}.md`, page.markdown, page.patterns[0]));
  const sections = templateOf(page).map(({ heading, open, add }) => {
    // The first paragraph introduces what opens the section.
    const [first, ...rest] = (own.get(heading) ?? '').split('\n\n');
    const text = blocks(first, open && at(`${file}.toml`, () => open(page)), rest.join('\n\n'), add && at(`${file}.toml`, () => add(page, catalogue)));
    return text && `## ${heading}\n\n${text}`;
  });
  return at(`${file}.md`, () => fillInNumbers(blocks(`# ${page.name}`, opening(page, catalogue), own.get(''), ...sections)));
}

/** @param {Page} page */
export function tagsOf(page) {
  return [page.level, ...page.goals, ...page.faults, ...page.products];
}

/** @param {Page} page @param {Catalogue} catalogue */
function opening(page, catalogue) {
  const tags = tagsOf(page).map((name) => `<a href="../index.html#tag=${encodeURIComponent(name)}">${escape(name)}</a>`);
  const symptoms = [...new Set(page.cause.map(({ symptom }) => symptom))];
  const cures = symptoms.map((id) => `[${catalogue.symptoms[id][0]}](../symptoms.md#${id})`);
  return blocks(
    within('div class="lead"', page.summary),
    `<p class="tags"><span lang="zh">${escape(page.zh)}</span>${tags.join('')}</p>`,
    cures.length > 0 && within('div class="symptoms"', `**Symptoms:** ${cures.join(' · ')}`),
  );
}

/** What a reader looks up, and need not read. @param {Page} page */
function inTheSimulator(page) {
  return blocks(folded('What each run checks', properties(page)), folded('Mistakes to plant, and a test to copy', tests(page)), furtherStudies(page), settings(page));
}

/** @param {Page} page */
function properties(page) {
  /** @type {Record<string, string>} */
  const kinds = { always: 'after every event', sometimes: 'at least once', 'at end': 'at the end of a run', settles: 'once faults have ended' };
  const rows = propertiesOf(page).map(({ name, kind, claim, why }) => [
    `\`${name}\` <small>${kinds[kind]}</small>`,
    plain(sentence(claim)),
    plain(why),
  ]);
  return table(['checked property', 'claim', 'why it matters'], rows);
}

/** The studies of the page that no figure shows. @param {Page} page */
function furtherStudies(page) {
  const shown = figuresOf(page.markdown).map((figure) => figure.study);
  const others = studiesOf(page).filter(({ name }) => !shown.includes(name));
  const bySource = [...groupBy(others, ({ source }) => source)].map(([source, studies]) => blocks(
    ...studies.map(({ about }) => `**${plain(sentence(about))}**`),
    plain(sentence(source)),
    commands(...studies.map(({ name }) => `faultlab reproduce ${name}`)),
  ));
  return others.length > 0 ? folded('More formulas to check against runs', blocks(...bySource)) : '';
}

/** @param {Page} page */
function settings(page) {
  const rows = settingsOf(page).map((setting) => [`\`${setting.name}\``, setting.default ? `\`${setting.default}\`` : 'none', plain(setting.about)]);
  return rows.length > 0 ? folded('Settings to try in a scenario', table(['setting', 'default', 'meaning'], rows)) : '';
}

/** @param {import('./faultlab.js').Bug} bug */
export function describe(bug) {
  return `<strong translate="no">${bug.name}</strong> ${plain(bug.about)}`;
}

/** @param {Page} page */
function tests(page) {
  const bugs = bugsOf(page);
  const rows = bugs.map((bug) => [
    `${describe(bug)} <small>${plain(bug.history)}</small>`,
    `\`${bug.caught_by}\``,
    seedsToFind(bug),
  ]);
  const head = ['planted bug', 'caught by', 'seeds:'];
  const figure = figuresOf(page.markdown).find((one) => kindOf(one) === 'runs');
  const packages = [...page.markdown.matchAll(/book\/code\/java\/(\w+)/g)].map(([, name]) => `book/code/test java ${name}`);
  const checks = bugs.length > 0
    ? [`faultlab run ${bugs[0].scenario.replace('.toml', '')}`, `faultlab bugs ${bugs[0].pattern}`]
    : [`faultlab run ${figure?.scenario?.split('#')[0]}`];
  return blocks(
    bugs.length > 0
      ? 'Each mistake below can be planted in the simulated code. *Seeds* is how many random runs a [sweep](../../guides/find.md) needs to find it.'
      : 'The scenario is a test: its `[expect]` states the failure and each cure, and the run fails if one of them goes away. Copy it to [guard your own design](../../guides/ci.md).',
    table(head, rows),
    commands(...checks, ...new Set(packages)),
    propertyTest(page),
  );
}

/** @param {Page} page */
function practices(page) {
  const rows = page.practice.map((practice) => [practice.do, practice.dont + (practice.run ? ` <small>\`${new Run(practice.run).command}\`</small>` : '')]);
  return rows.length > 0 ? within('div class="practices"', table(['✓ do', '✗ don\'t'], rows)) : '';
}

/** @param {Page} page */
export function questions(page) {
  return blocks(...page.question.map(({ ask, answer }) => folded(ask, answer)));
}

/** @param {Page} page */
function references(page) {
  return blocks(sourcesOf(page.reference), page.further.length > 0 && blocks('Further reading, on which this page does not rely:', sourcesOf(page.further)));
}

/** @param {Page['reference']} sources */
export function sourcesOf(sources) {
  return list(sources.map(({ title, url, note }) => `[${title}](${url})${note ? `. ${apart(capital(note))}` : ''}`));
}

/** @param {Page} page @param {Catalogue} catalogue */
function patternsUsed(page, catalogue) {
  return table(['pattern', 'how'], page.relation.filter(({ kind }) => kind === 'uses').map((used) => [linkTo(catalogue, used.page), used.why]));
}

/** The relations of a page in both directions. @param {Page} page @param {Catalogue} catalogue */
export function neighboursOf(page, catalogue) {
  const incoming = catalogue.pages.flatMap((other) => other.relation
    .filter((relation) => relation.page === page.id && !page.relation.some((own) => own.page === other.id))
    .map(({ kind, why }) => ({ kind: RELATIONS[kind], page: other.id, why })));
  return [...page.relation, ...incoming];
}

/** @param {Page} page @param {Catalogue} catalogue */
function readNext(page, catalogue) {
  const all = neighboursOf(page, catalogue).filter(({ kind }) => kind !== 'uses' || page.group.kind !== 'system');
  const users = all.filter(({ kind }) => kind === RELATIONS.uses).map((user) => linkTo(catalogue, user.page));
  const others = all.filter(({ kind }) => kind !== RELATIONS.uses);
  return list([
    ...page.lessons.map((name) => `Write it yourself: [lesson \`${name}\`](../../lessons/${name}.md).`),
    ...others.map((other) => `${other.kind === 'uses' ? '' : `${capital(other.kind)} `}${linkTo(catalogue, other.page)}. ${apart(other.why)}`),
    ...(users.length > 0 ? [`Used in ${users.join(', ')}.`] : []),
  ]);
}
