// What each client has asked last, and what it was told. A story shows this for Raft, which has no tables.
import { html } from '../../graph/elements.js';
import { NONE } from '../../run/kinds.js';
import { nodeName, textOf } from '../../run/words.js';
import { T } from '../../text/strings.js';

const MOST = 4;
/** By the result of an operation. */
const INKS = ['done', 'pending', 'pending'];

export class RequestsPicture {
  /** @param {import('../scene.js').Scene} scene */
  constructor({ model, narration }) {
    this.model = model;
    this.harms = narration.harms;
    this.element = html('section', { class: 'cv-tables' });
  }

  /** @param {import('../scene.js').Moment} moment */
  update({ row }) {
    const { run, operations: { begin, end, client, result } } = this.model;
    const begun = begin.findLastIndex((first) => first <= row) + 1;
    const lines = Array.from({ length: Math.min(begun, MOST) }, (_, place) => Math.max(0, begun - MOST) + place).flatMap((operation) => {
      const isOpen = end[operation] === NONE || end[operation] > row;
      // An answer ends with its place in the log, which the client does not care about.
      const value = isOpen ? '' : textOf(run, end[operation]).replace(/ at \d+$/, '');
      const told = isOpen ? T.cluster.requests.waits : result[operation] === 0 && value !== 'done' ? T.cluster.requests.value(value) : T.results[result[operation]];
      const ink = isOpen ? 'quiet' : this.harms.includes(this.model.eventOf(end[operation]).end) ? 'wrong' : INKS[result[operation]];
      const cells = [html('span', {}, textOf(run, begin[operation])), html('span', { 'data-ink': ink }, told)];
      return [html('dt', {}, nodeName(run, client[operation])), html('dd', {}, ...cells)];
    });
    this.element.replaceChildren(...(lines.length > 0 ? [html('section', {}, html('h3', {}, T.cluster.requests.title), html('dl', {}, ...lines))] : []));
  }
}
