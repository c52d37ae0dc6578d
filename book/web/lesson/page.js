// Puts the parts of a lesson together. The reader's code runs only when they ask for a check, a grade or a run.
import { element } from '../figures/dom.js';
import { edition, loadCatalogue, t } from '../shell/language.js';
import { Checks } from './checks.js';
import { Files } from './files.js';
import { Lab } from './lab.js';
import { quizOf } from './quiz.js';
import { Scenarios } from './scenarios.js';

const OWN = t`Fill in the functions. They must be pure: no global variables, no clock, no random numbers.`;
const PARTS = t`These are your answers to the other lessons. What you change here changes there too.`;

/** @param {string} name */
export async function open(name) {
  const lab = new Lab(name);
  let lesson = await lab.describe();
  if (edition()) {
    // A lesson that is made of others has their texts too, and only its description names them.
    await Promise.all([{ name }, ...lesson.exercises].map((one) => loadCatalogue(`lessons/${one.name}`)));
    lesson = await lab.describe();
  }
  const files = new Files(lesson.exercises, { onChange: () => checks.outdate(), onCheck: () => checks.run() });
  const scenarios = new Scenarios(lab, lesson, () => files.answers);
  /** @type {Checks} */
  const checks = new Checks(lab, lesson, files, (scene) => scenarios.watch(scene));
  const exercise = element('section', { id: 'in-the-browser' },
    element('h2', {}, t`Try it here, in JavaScript`),
    element('p', {}, lesson.exercises.length > 1 ? PARTS : OWN, ' ', t`Press Check to see what fails first. The rest of this page explains why.`),
    element('div', { className: 'lab lab-exercise' }, files.element, checks.element, scenarios.element));
  const quiz = lesson.questions.length > 0 ? quizOf(lab, lesson.questions) : null;
  // The book turns its pages with the arrow keys, and has other keys for its search and its help.
  for (const part of [exercise, quiz]) part?.addEventListener('keydown', (event) => event.stopPropagation());
  return { exercise, quiz };
}
