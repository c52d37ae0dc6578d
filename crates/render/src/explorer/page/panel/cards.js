// What came of the run, at the top of the page: the verdict, a card for each violation, and whatever else the verdict rests on.
import { h } from './dom.js';
import { isHindsight } from '../run/causality.js';
import { moment } from '../run/numbers.js';
import { nameOf, seenAt } from '../run/words.js';
import { eventPart } from '../view/hash.js';
import { T } from '../text/strings.js';
import { said, translated } from '../text/gettext.js';

/**
 * The verdict as a badge. One run is judged by what its scenario expects; of two runs side by side, readers want to know which one breaks.
 * @param {import('../run/model.js').Model} model @param {boolean} several
 */
export function badge(model, several) {
  const { verdict = 'unknown', properties = [] } = model.head.summary;
  const broken = properties.filter((one) => one.standing === 'broken');
  if (several && broken.length > 0) return h('span.badge.fail', {}, T.broken(broken.length));
  if (several && verdict !== 'unknown' && !properties.some((one) => one.standing === 'never happened')) return h('span.badge.pass', {}, T.nothingBroken);
  const demonstrated = verdict === 'pass' && broken.some((one) => one.status === 'met');
  return h('span.badge', { class: verdict }, demonstrated ? T.demonstrated : T.verdict[verdict] ?? verdict);
}

/** The cards. A violation's is a link to what led to it. @param {import('../app/page.js').Page} page */
export function cards(page) {
  const several = page.models.length > 1;
  const all = page.models.flatMap((model, index) => [
    ...model.violations.slice(0, several ? 3 : 6).map((row) => violation(page, model, index, row)),
    ...(several ? [] : [...beyondTheTrace(model), ...others(model.head.summary)]),
  ]);
  return all.length > 0 ? [h('div.cards', {}, all)] : [];
}

function violation(page, model, index, row) {
  const { run } = model;
  const name = nameOf(run, row) || 'panic';
  const show = (event) => {
    event.preventDefault();
    page.views?.show('explorer');
    page.store.set({ active: index });
    page.showViolation(row);
  };
  const letter = page.models.length > 1 ? `${T.sides[index]}: ` : '';
  const { status } = (model.head.summary.properties ?? []).find((one) => one.name === name) ?? {};
  const link = h('a', { href: `#${index > 0 ? 'run=b&' : ''}${eventPart(model, row)}&past`, onclick: show }, isHindsight(run, row) ? T.showAll : T.showBreak);
  const note = T.breaksAt(moment(run.time[row], 1e6), T.statusOfBreak[status]);
  return card(letter + name, note, letter ? '' : seenAt(run, row), link);
}

/** What broke after the trace had reached its limit, and so has no record to link to. */
function beyondTheTrace({ head, run, violations }) {
  if (head.left_out.by_trace === 0) return [];
  const recorded = new Set(violations.map((row) => nameOf(run, row)));
  const missing = (head.summary.properties ?? []).filter((one) => one.standing === 'broken' && !recorded.has(one.name));
  return missing.slice(0, 6).map((one) => card(one.name, T.breaksAt(moment(one.at_ns, 1e6), T.statusOfBreak[one.status]), said(one.seen ?? '', 'violations')));
}

/** What was not as the scenario expects although nothing broke: the reason why the run failed. */
function others({ properties = [], expectations = [] }) {
  const unmet = (list) => list.filter((one) => one.status === 'unmet');
  return [
    ...unmet(properties).filter((one) => one.standing !== 'broken').map((one) => card(one.name, T.unmet[one.standing] ?? '', translated(one.claim))),
    ...unmet(expectations).map((one) => card(`${one.name} ${one.bound}`, T.was(one.actual), '')),
  ];
}

function card(name, note, text, link) {
  return h('div.card', {},
    h('div.line', {}, h('span.cross', { 'aria-hidden': 'true' }, '✕'), h('b', { title: name }, name), h('span.muted', { title: note }, note), !text && link),
    text && h('div.line', {}, h('span.seen', { title: text }, text), link));
}
