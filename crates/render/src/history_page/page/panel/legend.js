// What the colours of bars mean.
import { fill, h } from '../../../explorer/page/panel/dom.js';
import { T } from '../text/strings.js';

/** @param {HTMLElement} parent @param {import('../app/page.js').Page} page */
export function showLegend(parent, { colours, history, contradictions }) {
  const present = [0, 1, 2].filter((result) => history.outcome.some((outcome) => Math.min(outcome, 2) === result));
  const key = (colour, word) => h('span.key', {}, h('span.swatch', { background: colour }), word);
  fill(parent, present.map((result) => key(colours.results[result], T.legendOutcomes[result])),
    history.nemesis.length > 0 && key(colours.fault, T.nemesis),
    contradictions.some(({ culprits }) => culprits.length > 0) && key(colours.wrong, T.culprit),
    contradictions.some(({ cycle }) => cycle.length > 0) && h('span.key', {}, h('span.stroke', { background: colours.wrong }), T.sign.cycle),
    history.orders.some(({ steps }) => steps.length > 0) && h('span.key', {}, h('span.stroke', { background: colours.accent }), T.orderKey));
}
