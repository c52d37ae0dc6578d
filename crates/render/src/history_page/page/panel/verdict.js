// The judgement in words, and the ways to what it names.
import { fill, h } from '../../../explorer/page/panel/dom.js';
import { grouped } from '../../../explorer/page/run/numbers.js';
import { NONE } from '../data/history.js';
import { asked, processName } from '../data/words.js';
import { T } from '../text/strings.js';

/** More keys than this are left to the toolbar. */
const MOST = 200;

/** Fills the panel's last page. @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showVerdict(parent, page) {
  const { head, fromFirst } = page.history;
  // The whole headline stands above the timeline, unless the history passed.
  const short = head.verdict === 'pass' ? head.headline : head.headline.split(': ')[0];
  fill(parent, h('h2', {}, sentence(short)), fromFirst && h('p.muted.small', {}, T.fromFirst),
    contradiction(page), keys(page), head.text && h('details', { open: !page.contradiction }, h('summary', {}, T.says), h('p.words', {}, head.text.trim())));
}

function sentence(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** What contradicts what, operation by operation. */
function contradiction(page) {
  const found = page.contradiction;
  if (!found) return null;
  const link = (row) => h('li', {}, h('button', { class: found.culprits.includes(row) ? 'wrong' : '', onclick: () => page.choose(row) },
    `${found.names?.get(row) ?? processName(page.history, page.history.process[row])}: ${asked(page.history, row)}`));
  const reasons = [...found.cycle.map(({ reason }) => reason), ...found.story];
  return [found.title && h('h3', {}, found.title), found.title && h('p', {}, sentence(found.why)), h('ul.effects', {}, found.rows.map(link)),
    reasons.length > 0 && h('ul.reasons', {}, reasons.map((reason) => h('li', {}, reason)))];
}

/** How each key stands, those without a legal order first. */
function keys(page) {
  const { orders, head } = page.history;
  if (orders.length < 2) return null;
  const rank = { stuck: 0, unknown: 1, whole: 2 };
  const words = { stuck: T.keyStuck, unknown: T.keyUnknown, whole: T.keyWhole };
  const sorted = [...orders].sort((one, other) => rank[one.reach] - rank[other.reach]);
  const line = ({ key, reach }) => h('tr', {}, h('td', {}, h('button.linklike', { onclick: () => page.showKey(key) }, key === NONE ? '' : T.key(head.keys[key]))),
    h('td', { class: { stuck: 'unmet', unknown: 'doubtful', whole: 'met' }[reach] }, words[reach]));
  return [h('h3', {}, T.keys), h('table.pairs', {}, sorted.slice(0, MOST).map(line)),
    sorted.length > MOST && h('p.muted.small', {}, T.more(grouped(sorted.length - MOST)))];
}
