// The reader's progress in the contents and on the course's overview.
import { element } from '../figures/dom.js';
import { versionsOf } from '../shell/draft.js';
import { t } from '../shell/language.js';
import { answerKey, standingOf } from './progress.js';

/** @type {Record<string, string>} */
const STATES = { passed: t`passed`, begun: t`begun` };

/** The links to lessons, each with the lesson's name. @param {string} within */
function linksIn(within) {
  const folder = new URL('.', location.href).href;
  const links = [.../** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll(`${within} a[href$=".html"]`))];
  const named = links.filter(({ href }) => href.startsWith(folder)).map((link) => ({ link, name: link.href.slice(folder.length, -'.html'.length) }));
  return named.filter(({ name }) => name !== 'index');
}

/** @param {string} name */
function stateOf(name) {
  if (standingOf(name).passed) return 'passed';
  return versionsOf(answerKey(name)).length > 0 ? 'begun' : '';
}

export function markLinks() {
  for (const { link, name } of linksIn(':is(.chapter, main table)')) {
    link.dataset.lesson = stateOf(name);
    link.title = STATES[stateOf(name)] ?? '';
  }
}

/** A square for each lesson, and where to go on. */
export function overview() {
  const lessons = linksIn('.chapter').map(({ link, name }) => ({ href: link.href, title: link.textContent?.trim() ?? name, state: stateOf(name) }));
  const passed = lessons.filter(({ state }) => state === 'passed').length;
  const next = lessons.find(({ state }) => state === 'begun') ?? lessons.find(({ state }) => !state);
  const squares = lessons.map(({ href, title, state }) => element('a', { href, title, className: state, ariaLabel: `${title}: ${STATES[state] ?? t`not begun`}` }));
  const onward = next ? [next.state ? t`Continue with` : t`Next:`, ' ', element('a', { href: next.href }, next.title)] : [];
  return element('div', { className: 'lab lab-overview' },
    element('p', {}, element('b', {}, t`${passed} of ${lessons.length} lessons passed in this browser`), element('span', {}, ...onward)),
    element('div', {}, ...squares));
}
