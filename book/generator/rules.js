// What every page must have, and what the catalogue as a whole must cover.
import { bugsOf, studiesOf } from './facts.js';
import { pattern, patternNames, studies } from './faultlab.js';
import { figuresOf, kindOf } from './figures/index.js';
import { Run } from './runs.js';
import { sectionsOf, templateOf } from './template.js';
import { groupBy } from './text.js';

/**
 * @typedef {import('./pages.js').Page} Page
 * @typedef {import('./pages.js').Catalogue} Catalogue
 */

/** Their subjects need special hardware, so a program over sockets would only be another simulation. */
const WITHOUT_DEMO = ['quantum-networks', 'spiking-networks'];

/** In Go and Java these are whole servers or frameworks, and not libraries that a few lines could call. */
const WITHOUT_LIBRARY = [...WITHOUT_DEMO, 'byzantine-agreement', 'federated-learning', 'proof-of-work', 'tcc'];

/** The written words that a page shows. Headings, code and the labels inside pictures do not count. @param {Page} page */
export function countWords(page) {
  const figures = figuresOf(page.markdown);
  const inFigures = JSON.stringify(figures).match(/(?<="(?:caption|ask|if|then|else)":")(?:[^"\\]|\\.)*/g) ?? [];
  const texts = [
    page.markdown.replace(/^```[^]*?^```$/gm, '').replace(/^#.*/gm, ''),
    ...inFigures,
    page.summary,
    ...page.relation.map(({ why }) => why),
    ...page.practice.flatMap((practice) => [practice.do, practice.dont]),
    ...page.question.flatMap(({ ask, answer }) => [ask, answer]),
  ];
  const prose = texts.join(' ').replace(/`[^`]*`|\{\{.*?\}\}|\]\([^)]*\)/g, ' ');
  return prose.split(/[\s|]+/).filter((word) => /[\p{L}\d]/u.test(word)).length;
}

/** What a page lacks. @param {Page} page */
export function mistakesOf(page) {
  const mistakes = [];
  const sections = sectionsOf(page.markdown);
  const template = templateOf(page).filter(({ heading, written }) => written === 'must' || (written && sections.has(heading)));
  const expected = template.map(({ heading }) => heading).join(' · ');
  if ([...sections.keys()].slice(1).join(' · ') !== expected) mistakes.push(`the headings must be: ${expected}`);
  for (const { heading, written } of template) {
    if (written === 'must' && !sections.get(heading)) mistakes.push(`the section "${heading}" is empty`);
  }

  const figures = figuresOf(page.markdown);
  const kinds = figures.map(kindOf);
  /** @type {Record<string, Record<string, unknown>>} */
  const needs = {
    pattern: {
      'a figure of the mechanism: "cells", "timeline" or "ring"': ['cells', 'timeline', 'ring'].some((kind) => kinds.includes(kind)),
      'a block "formula"': page.markdown.includes('```formula\n'),
      'a paragraph at the beginning of "See it fail"': !sections.get('See it fail')?.startsWith('`'),
      'a figure of runs with "cures"': figures.some(({ cures }) => cures?.length),
      'a block of code': page.markdown.includes('```code\n'),
      'a block "demo"': page.markdown.includes('```demo\n') || WITHOUT_DEMO.includes(page.id),
      'code that calls a library': /"book\/code\/(go|java)-libraries\//.test(page.markdown) || WITHOUT_LIBRARY.includes(page.id),
      'a "story"': page.story,
      '"properties"': page.properties.length,
      'a [[practice]]': page.practice.length,
      'three or more of [[question]]': page.question.length >= 3,
      'a [[relation]]': page.relation.length,
    },
    system: { 'a figure of runs': kinds.includes('runs'), 'a [[relation]] "uses"': page.relation.some(({ kind }) => kind === 'uses') },
    case: { 'a figure of runs': kinds.includes('runs') },
    comparison: { 'a figure with a decision': kinds.includes('decision'), 'the last heading "Advice"': expected.endsWith('Advice') },
  };
  const always = { 'a figure with "sliders"': figures.some(({ sliders }) => sliders), 'a [[reference]]': page.reference.length };
  for (const [need, isMet] of Object.entries({ ...needs[page.group.kind], ...always })) {
    if (!isMet) mistakes.push(`it needs ${need}`);
  }
  for (const cause of page.cause) {
    const { before, after } = evidenceOf(cause);
    if (before === after) mistakes.push(`the cure of "${cause.symptom}" changes nothing ("${before}"): name a "number" that differs`);
  }
  for (const { run } of page.practice) {
    if (run && !new Run(run).exists) mistakes.push(`there is no variant ${run}`);
  }
  return mistakes;
}

/** What differs between the run with a symptom and the cured one. @param {import('./pages.js').Cause} cause */
export function evidenceOf({ fails, cured, number }) {
  const failing = new Run(fails);
  const cure = new Run(cured);
  if (number) return { what: number, before: failing.number(number), after: cure.number(number) };
  const held = failing.broken.find(({ name }) => cure.standingOf(name) === 'held');
  // A cure may refuse the very requests that violated a property, which then has nothing to judge.
  const untested = cure.summary.properties.filter(({ untested }) => untested).map(({ name }) => name);
  const mended = held ?? failing.broken.find(({ name }) => untested.includes(name));
  if (!mended) return { what: '', before: 'no property is mended', after: 'no property is mended' };
  return { what: `\`${mended.name}\``, before: 'broken', after: held ? 'holds' : 'not checked' };
}

/** What belongs to no page, and what two pages both claim. @param {Catalogue} catalogue */
export function gapsOf({ pages, symptoms }) {
  const own = pages.filter(({ group }) => group.kind === 'pattern');
  const covered = new Set([
    ...own.flatMap((page) => page.patterns.map((name) => `pattern ${name}`)),
    ...own.flatMap(studiesOf).map(({ name }) => `study ${name}`),
    ...own.flatMap(bugsOf).map((bug) => `planted bug ${bug.pattern}/${bug.name}`),
    ...pages.flatMap((page) => page.cause.map(({ symptom }) => `symptom ${symptom}`)),
  ]);
  const all = [
    ...patternNames().map((name) => `pattern ${name}`),
    ...studies().map(({ study }) => `study ${study}`),
    ...patternNames().flatMap((name) => pattern(name).bugs.map((bug) => `planted bug ${name}/${bug.name}`)),
    ...Object.keys(symptoms).map((id) => `symptom ${id}`),
  ];
  const claims = pages.flatMap(({ id, aliases, term }) => [
    ...aliases.map((alias) => ({ id, claim: `alias "${alias.toLowerCase()}"` })),
    ...term.map(({ name }) => ({ id, claim: `term "${name.toLowerCase()}"` })),
  ]);
  const twice = [...groupBy(claims, ({ claim }) => claim)].filter(([, owners]) => owners.length > 1);
  return [
    ...all.filter((thing) => !covered.has(thing)).map((thing) => `the ${thing} belongs to no page`),
    ...twice.map(([claim, owners]) => `the ${claim} is in ${owners.map(({ id }) => id).join(' and ')}: keep one`),
  ];
}
