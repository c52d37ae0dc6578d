// What came of a run: in a few words, and in full.
import { blameWords, button, html, moment } from '../shell/explorer.js';
import { said, t, translated } from '../shell/language.js';
import { WORDS } from './strings.js';

/**
 * @typedef {{name: string, claim?: string, standing: string, status: string, purpose?: string, seen?: string, untested?: string, at_ns?: number,
 *   weak_settings?: Parameters<typeof blameWords>[0][]}} Property
 * @typedef {{verdict: string, digest: string, end?: string, properties: Property[],
 *   expectations?: {name: string, bound: string, actual: unknown, status: string}[]}} Summary
 */

/** A property that breaks is the news, also where the file expects it. @param {Summary} summary @returns {{tone: import('./notices.js').Tone, text: string}} */
export function headline({ verdict, properties }) {
  const words = WORDS.verdict;
  const broken = properties.filter(({ standing }) => standing === 'broken');
  if (broken.length > 0) return { tone: 'wrong', text: words.breaks(broken[0].name, broken.length - 1) };
  if (verdict === 'fail') return { tone: 'wrong', text: words.unmet };
  if (verdict !== 'pass') return { tone: 'doubt', text: words.unknown };
  const held = properties.filter(({ standing, purpose, untested }) => standing === 'held' && !untested && purpose === 'guarantee').length;
  return { tone: 'good', text: held > 0 ? words.holds(held) : words.passes };
}

/** @param {Summary} summary @param {{about: string, card: string}} texts @param {(time: number) => void} show */
export function details({ properties, expectations = [], digest }, { about, card }, show) {
  const words = WORDS.verdict;
  const section = (/** @type {string} */ title, /** @type {Node[]} */ content) => (content.length > 0 ? [html('h2', {}, title), ...content] : []);
  const toneOf = (/** @type {Property} */ { standing, status, untested }) => {
    if (standing === 'broken' || status === 'unmet') return 'wrong';
    return ['held', 'happened'].includes(standing) && !untested ? 'good' : 'doubt';
  };
  const rankOf = (/** @type {Property} */ property) => (property.untested ? 2 : Number(toneOf(property) === 'good'));
  /** @param {'good' | 'wrong' | 'doubt'} tone @param {string} name @param {...(Node | string)} rest */
  const row = (tone, name, ...rest) => html('div', { class: 'property' },
    html('i', { 'data-verdict': tone }, { good: '✓', wrong: '✕', doubt: '?' }[tone]), html('b', {}, name), html('div', {}, ...rest));
  const listed = properties.filter((one) => one.purpose !== 'self-check' || toneOf(one) === 'wrong');
  const rows = listed.sort((one, other) => rankOf(one) - rankOf(other)).map((property) => {
    const { name, claim = '', at_ns: at, status } = property;
    if (property.untested) return row(toneOf(property), name, translated(claim), html('p', {}, t`Not tested: ${said(property.untested, 'violations')}`));
    const seen = said(property.seen ?? '', 'violations');
    const notes = [at !== undefined && words.at(moment(at, 1e6)), status === 'met' && words.expected].filter(Boolean);
    const blamed = (property.weak_settings ?? []).map((weak) => html('p', { class: 'cure' }, blameWords(weak).replaceAll('`', '')));
    const link = at === undefined ? [] : [button(words.show, { class: 'button' }, () => show(at))];
    return row(toneOf(property), name, translated(claim), ...(seen ? [html('p', {}, notes.length > 1 ? t`${seen} (${notes[0]}, ${notes[1]})` : notes.length > 0 ? t`${seen} (${notes[0]})` : seen), ...blamed, ...link] : []));
  });
  return [
    ...section(words.about, about ? [html('p', {}, about)] : []),
    ...section(words.expectations, expectations.map(({ name, bound, actual, status }) => (
      row(status === 'met' ? 'good' : status === 'unmet' ? 'wrong' : 'doubt', `${name} ${bound}`, words.was(actual))))),
    ...section(words.guarantees, rows),
    ...section(words.card, card ? [html('pre', { tabindex: 0 }, card)] : []),
    ...section(words.digest, digest ? [html('code', { class: 'digest' }, digest)] : []),
  ];
}
