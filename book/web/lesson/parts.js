// Small elements of a lesson's page. The lab's texts and the reader's stay text.
import { withCode } from '../../../crates/render/src/explorer/page/graph/elements.js';
import { element } from '../figures/dom.js';
import { Refusal } from '../simulator/refusal.js';
import { withoutCommands } from './commands.js';

/** A text in which backticks mark code. @param {string} text */
export function prose(text) {
  return withCode(withoutCommands(text));
}

/** A text with columns. It scrolls sideways, also by keyboard. @param {string} text */
export function columns(text) {
  const block = element('pre', {}, text.trimEnd());
  block.tabIndex = 0;
  return block;
}

/** @param {string} text @param {() => unknown} act @param {string} [className] */
export function button(text, act, className = '') {
  const made = element('button', { type: 'button', className }, text);
  made.addEventListener('click', act);
  return made;
}

/** Why there is no result, as a sentence. @param {unknown} error */
export function reasonOf(error) {
  const text = error instanceof Refusal ? [error.message, error.help].filter(Boolean).join(': ') : String(error);
  return /^\S+\.js\b/.test(text) ? text : text[0].toUpperCase() + text.slice(1);
}
