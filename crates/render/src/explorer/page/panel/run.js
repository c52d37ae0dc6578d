// The run as a whole: what it is about, its properties, what was counted.
import { withCode } from '../graph/elements.js';
import { fill, h } from './dom.js';
import { isHindsight } from '../run/causality.js';
import { grouped, moment, span } from '../run/numbers.js';
import { faultWords } from '../run/words.js';
import { blameWords } from '../run/blame.js';
import { NONE } from '../run/kinds.js';
import { T } from '../text/strings.js';
import { said, translated } from '../text/gettext.js';

/** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showRun(parent, page) {
  const { head } = page.model;
  const { summary } = head;
  fill(parent,
    page.models.length > 1 ? h('h2', {}, `${T.sides[page.store.view.active]}: ${head.title}`) : head.about && h('h2', {}, T.about),
    head.about && h('p.about', {}, withCode(unwrapped(translated(head.about)))),
    ...variants(page.models.length > 1 ? [] : summary.variants ?? []),
    ...operations(summary.operations),
    ...properties(page, summary.properties ?? []),
    ...pairs(T.expectations, (summary.expectations ?? []).map((one) => (
      [`${one.name} ${one.bound}`, h('span', { class: one.status }, T.was(one.actual))]))),
    ...pairs(T.counters, Object.entries(summary.counters ?? {}).map(([name, count]) => [name, grouped(count)])),
    ...faults(page));
}

/** Links to the pages of the same file's other runs. @param {{name: string, page: string}[]} others */
function variants(others) {
  if (others.length === 0) return [];
  return [h('h3', {}, T.variants), h('ul.variants', {}, others.map(({ name, page }) => h('li', {}, h('a', { href: page }, name || T.asWritten))))];
}

/** Lines of a paragraph joined: they were broken for a file. */
function unwrapped(text) {
  return text.trim().replace(/([^\n])\n(?!\n)/g, '$1 ');
}

/**
 * The guarantees, and whatever else did not hold. The other checks are folded away.
 * @param {import('../app/page.js').Page} page
 * @param {{name: string, claim: string, purpose?: string, standing: string, status: string}[]} all
 */
function properties(page, all) {
  const isQuiet = (/** @type {typeof all[number]} */ { purpose = 'guarantee', standing }) => (
    purpose !== 'guarantee' && (standing === 'held' || standing === 'happened'));
  const guarantees = all.filter(({ purpose = 'guarantee' }) => purpose === 'guarantee');
  const alarms = all.filter((one) => !guarantees.includes(one) && !isQuiet(one));
  const { blame } = page.model.head.summary;
  const quiet = all.filter(isQuiet);
  const listed = (/** @type {typeof all} */ some) => brokenFirst(some).map((one) => property(page, one));
  return [
    guarantees.length > 0 && h('h3', {}, T.guarantees), listed(guarantees),
    alarms.length > 0 && h('h3', {}, T.checks), blame && h('p.unmet', {}, blame), listed(alarms),
    quiet.length > 0 && h('details.checks', {}, h('summary', {}, T.quietChecks(quiet.length)), listed(quiet)),
  ];
}

function brokenFirst(properties) {
  const rank = ({ standing, status }) => (standing === 'broken' ? 0 : status === 'met' ? 2 : 1);
  return [...properties].sort((one, other) => rank(one) - rank(other));
}

function property(page, { name, claim, standing, status, at_ns: at, record, seen, untested, weak_settings: blamed = [] }) {
  const broken = standing === 'broken';
  const row = broken ? page.model.violations.find((row) => page.model.run.head.names[page.model.run.name[row]] === name) ?? NONE : NONE;
  const word = untested ? T.untested : (T.standing[standing] ?? standing) + (at === undefined || at === null ? '' : ` · ${moment(at, 1e6)}`);
  const look = broken && status === 'met' ? 'demonstrated' : status;
  return h('div.property', {},
    h('div.head', {}, h('b', {}, name), h('span.standing', { class: untested && status === 'met' ? 'ignored' : look }, word)),
    h('div.muted.small', {}, withCode(translated(claim))),
    untested && h('div.small', {}, withCode(said(untested, 'violations'))),
    seen && h('div.small', {}, T.seen(said(seen, 'violations'))),
    blamed.map((weak) => h('div.small', {}, withCode(blameWords(weak)))),
    row !== NONE && h('button.linklike', { onclick: () => page.showViolation(row) }, isHindsight(page.model.run, row) ? T.showAll : T.showBreak));
}

function operations(counts) {
  if (!counts || counts.invoked === 0) return [];
  const time = (name) => (counts[name] === null || counts[name] === undefined ? T.none : span(counts[name]));
  return pairs(T.operations, [
    [T.successRate, h('b', {}, percent(counts.success_rate_ppm))],
    [T.operationLine(grouped(counts.ok), grouped(counts.failed), grouped(counts.unknown), grouped(counts.open)), ''],
    [`${T.latency} p50`, time('latency_p50_ns')], [`${T.latency} p99`, time('latency_p99_ns')],
    [T.availability, percent(counts.availability_ppm)],
  ]);
}

/** A share, rounded down so that only the whole is 100 %. @param {number | null | undefined} ppm */
function percent(ppm) {
  if (ppm === null || ppm === undefined) return T.none;
  const step = ppm < 999000 ? 1000 : 100;
  return `${(Math.floor(ppm / step) * step) / 1e4} %`;
}

function pairs(title, rows) {
  if (rows.length === 0) return [];
  return [h('h3', {}, title), h('table.pairs', {}, h('tbody', {}, rows.map(([name, value]) => h('tr', {}, h('td', {}, name), h('td', {}, value)))))];
}

function faults(page) {
  const { model } = page;
  if (model.faults.length === 0) return [];
  const entry = (fault) => h('li', {}, h('button', { onclick: () => page.choose(fault.row) },
    `${moment(fault.from, 1e6)} – ${moment(fault.to, 1e6)}  ${faultWords(fault.text, model.head.nodes)}`));
  return [h('h3', {}, T.faults), h('ul.effects', {}, model.faults.slice(0, 200).map(entry)),
    model.faults.length > 200 && h('p.muted.small', {}, T.more(model.faults.length - 200))];
}
