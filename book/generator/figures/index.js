// The fenced blocks `figure`, `code`, `demo` and `formula` of a page.
import { parse } from 'smol-toml';
import { at, checkKeys } from '../pages.js';
import { Mistake, blocks, escape, oneOf, within } from '../text.js';
import { cap } from './cap.js';
import { code } from './code.js';
import { comparison } from './comparison.js';
import { decision } from './decision.js';
import { defaults } from './defaults.js';
import { demo } from './demo.js';
import { architecture, sequence, states } from './diagrams.js';
import { cells, exchange, parts, ring, timeline } from './drawn.js';
import { study } from './study.js';

/**
 * @typedef {{ body: string, title?: string, source?: string, after?: string }} Drawn Markdown above, in and below the caption.
 * @typedef {{ show?: string | string[], caption?: string, scenario?: string, cures?: string[], study?: string, sliders?: object }} Figure
 */

/** Each kind of figure: what draws it, and its keys. @type {Record<string, [(figure: never, pattern?: string) => Drawn, string[]]>} */
const KINDS = {
  architecture: [architecture, ['scenario', 'by?', 'names?', 'without?']],
  states: [states, ['scenario?', 'labels?', 'transitions?']],
  sequence: [sequence, ['scenario', 'from?', 'messages?', 'operation?', 'nodes?', 'without?', 'names?', 'labels?', 'notes?']],
  cells: [cells, ['title', 'head?', 'rows']],
  timeline: [timeline, ['title', 'description', 'ticks', 'unit?', 'lines?', 'lane']],
  ring: [ring, ['title', 'description', 'size', 'nodes', 'keys?']],
  exchange: [exchange, ['title', 'description', 'nodes', 'steps']],
  parts: [parts, ['title', 'description', 'arrows']],
  runs: [comparison, ['scenario', 'cures?', 'labels?', 'numbers?', 'ask?', 'sliders?', 'vary?', 'legend?']],
  study: [study, ['study', 'set?', 'trials?', 'cases?', 'ask?', 'sliders?']],
  cap: [cap, ['ask?', 'sliders?']],
  defaults: [defaults, ['products', 'settings?']],
  decision: [decision, ['steps']],
};

const BLOCK = /^```(figure|code|demo|formula)\n([^]*?)^```$/gm;

/** @param {Figure} figure */
export function kindOf(figure) {
  if (figure.study) return 'study';
  return typeof figure.show === 'string' ? figure.show : 'runs';
}

/** The figures of a text as they are written. @param {string} markdown @returns {Figure[]} */
export function figuresOf(markdown) {
  return [...markdown.matchAll(BLOCK)].filter(([, name]) => name === 'figure').map(([, , text]) => parse(text));
}

/** Replaces each block by what it shows. @param {string} file For messages. @param {string} markdown @param {string} [pattern] The page's own. */
export function drawBlocks(file, markdown, pattern) {
  return markdown.replace(BLOCK, (_, name, text, offset) => {
    const line = markdown.slice(0, offset).split('\n').length;
    return at(`${file}:${line}`, () => {
      if (name === 'formula') return `<div class="formula">${escape(text.trim()).replaceAll('\n', '<br>')}</div>`;
      if (name === 'demo') return demo(/** @type {never} */ (parse(text)));
      return name === 'code' ? code(/** @type {Record<string, string>} */ (parse(text))) : drawFigure(parse(text), pattern);
    });
  });
}

/** @param {Figure} figure @param {string} [pattern] */
function drawFigure(figure, pattern) {
  const kind = kindOf(figure);
  oneOf('figure', kind, Object.keys(KINDS));
  if (figure.show === 'runs') throw new Mistake('a figure of runs has a list of charts, such as show = ["operations"]');
  const [draw, keys] = KINDS[kind];
  checkKeys(figure, [...keys, 'show?', 'caption?']);
  const { body, title, source, after } = draw(/** @type {never} */ (figure), pattern);
  const caption = [title && `**${title}.**`, figure.caption, source && `<small>${source}</small>`].filter(Boolean).join(' ');
  const content = title ? `<div class="drawing">${body}</div>` : body;
  return within(`figure class="${kind}${title ? ' diagram' : ''}"`, blocks(content, caption && within('div class="caption"', caption), after));
}
