// The quiz: a form for each question. The simulator computes the answer after the reader has given one.
import { element } from '../figures/dom.js';
import { t } from '../shell/language.js';
import { prose, reasonOf } from './parts.js';
import { note, standingOf } from './progress.js';

/** @import { Lab, Question } from './lab.js' */

/** @param {Lab} lab @param {Question} question @param {number} place */
function formOf(lab, { asks, choices, labels }, place) {
  const choice = (/** @type {string} */ value, /** @type {number} */ index) => element('label', {}, element('input', { type: 'radio', name: 'said', value, required: true }), element('span', {}, ...prose(labels[index])));
  const inputs = choices.length > 0 ? choices.map(choice) : [element('input', { name: 'said', required: true, ariaLabel: t`Your answer` })];
  const legend = element('legend', {}, element('b', {}, `${place + 1}. `), ...prose(asks));
  const submit = element('button', {}, t`Answer`);
  const verdict = element('p', { ariaLive: 'polite' });
  const form = element('form', {}, element('fieldset', {}, legend, element('div', { className: 'lab-actions' }, ...inputs, submit)), verdict);
  const field = /** @type {RadioNodeList | HTMLInputElement} */ (form.elements.namedItem('said'));

  async function judge() {
    submit.disabled = true;
    try {
      const { isRight, answer, why } = await lab.quiz(place, field.value);
      form.className = isRight ? 'passed' : 'failed';
      verdict.replaceChildren(element('b', {}, isRight ? t`Right: ${answer}.` : t`No: ${answer}.`), ' ', ...prose(why));
    } catch (error) {
      verdict.replaceChildren(reasonOf(error));
    }
    submit.disabled = false;
  }

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    note(lab.name, { said: { ...standingOf(lab.name).said, [asks]: field.value } });
    judge();
  });
  field.value = standingOf(lab.name).said?.[asks] ?? '';
  if (field.value) judge();
  return form;
}

/** @param {Lab} lab @param {Question[]} questions */
export function quizOf(lab, questions) {
  return element('div', { className: 'lab lab-quiz' }, ...questions.map((question, place) => formOf(lab, question, place)));
}
