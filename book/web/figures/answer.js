// The reader predicts first: the styles hide the answer to a figure's question until it is revealed.
import { t } from '../shell/language.js';
import { element } from './dom.js';

/** Returns the button that reveals the answer. @param {HTMLElement} figure */
export function hideAnswer(figure) {
  const button = element('button', { type: 'button', className: 'answer' }, t`Show the answer`);
  button.addEventListener('click', () => {
    revealAnswer(figure);
    // The button goes, and the focus would be lost with it.
    figure.tabIndex = -1;
    figure.focus({ preventScroll: true });
  });
  figure.classList.add('is-asking');
  return button;
}

/** @param {HTMLElement} figure */
export function revealAnswer(figure) {
  figure.classList.remove('is-asking');
}
