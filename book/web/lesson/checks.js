// The list of checks, and below it what came of them: the story of a failure with advice and hints, or the grade.
import { element } from '../figures/dom.js';
import { t } from '../shell/language.js';
import { Refusal } from '../simulator/refusal.js';
import { markLinks } from './marks.js';
import { button, columns, prose, reasonOf } from './parts.js';
import { note, standingOf } from './progress.js';

/** @import { Failure, Lab, Lesson, Scene } from './lab.js' */

/** The styles show the label before the text. @param {string} label @param {HTMLElement} text */
function labelled(label, text) {
  text.dataset.label = label;
  return text;
}

export class Checks {
  #result = element('div', { className: 'lab-result', ariaLive: 'polite' });
  #count = element('span', { className: 'lab-count' });
  #button = button(t`Check`, () => (this.#isRunning ? this.lab.stop() : this.run()), 'lab-primary');
  #isRunning = false;

  /** @param {Lab} lab @param {Lesson} lesson @param {import('./files.js').Files} files @param {(scene: Scene) => void} watch */
  constructor(lab, lesson, files, watch) {
    this.lab = lab;
    this.files = files;
    this.watch = watch;
    this.rows = lesson.checks.map((asks) => element('li', {}, element('span', {}, ...prose(asks)), element('small', {})));
    this.#count.textContent = standingOf(lab.name).passed ? t`You have passed this lesson` : t`${this.rows.length} checks`;
    const keys = element('kbd', {}, navigator.platform.startsWith('Mac') ? '⌘ Enter' : 'Ctrl Enter');
    this.element = element('div', { className: 'lab-checks' },
      element('div', { className: 'lab-bar' }, this.#button, keys, this.#count), element('ol', {}, ...this.rows), this.#result);
  }

  /** The code has changed since it was checked. */
  outdate() {
    this.element.classList.add('lab-outdated');
  }

  async run() {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#button.textContent = t`Stop`;
    this.element.classList.remove('lab-outdated');
    this.#show('');
    let passed = 0;
    this.#mark(passed, 'running');
    try {
      const { failure, printed } = await this.lab.check(this.files.answers, (ran) => {
        this.rows[passed].lastChild?.replaceWith(element('small', {}, ran));
        passed += 1;
        this.#mark(passed, 'running');
      });
      this.#mark(passed, 'failed');
      if (failure) this.#fail(failure);
      else this.#pass();
      this.#result.append(...printed.map((text) => element('div', { className: 'lab-printed' }, ...this.#located(text.replace('\n', '\n\n')))));
    } catch (error) {
      const kind = error instanceof Refusal ? error.kind : 'crash';
      this.#mark(passed, kind === 'stopped' ? '' : 'failed');
      if (kind === 'timeout') this.#show('failed', element('p', {}, t`The check made no progress, so it was stopped. Look for a call in your code that takes very long.`));
      else if (kind !== 'stopped') this.#show('failed', ...this.#finding(reasonOf(error)));
    }
    this.#button.textContent = t`Check`;
    this.#isRunning = false;
  }

  /** @param {number} passed @param {string} state That of the check after them. */
  #mark(passed, state) {
    this.rows.forEach((row, place) => {
      row.className = place < passed ? 'passed' : '';
      if (place >= passed) row.lastChild?.replaceWith(element('small', {}));
    });
    if (passed < this.rows.length) this.rows[passed].className = state;
    this.#count.textContent = t`${passed} of ${this.rows.length} pass`;
  }

  /** @param {string} state @param {Node[]} parts */
  #show(state, ...parts) {
    this.element.dataset.state = state;
    this.#result.replaceChildren(...parts);
  }

  /** A text that may begin with a file and a line, which then lead to the editor. Indented paragraphs are code. @param {string} text */
  #located(text) {
    const place = /^[\w-]+\.js:\d+/.exec(text)?.[0] ?? '';
    const parts = text.slice(place.length).split('\n\n').map((part) => (part.startsWith('  ') ? columns(part.replace(/^ +/gm, '')) : element('p', {}, ...prose(part))));
    const goThere = () => this.files.blame(place) && this.files.shown.editor.view.focus();
    if (place) parts[0].prepend(button(place, goThere, 'lab-place'));
    return parts;
  }

  /** @param {string} text */
  #finding(text) {
    this.files.blame(text);
    return this.#located(text);
  }

  /** @param {Failure} failure */
  #fail({ name, story, isCase, isGuess, again, look, hints }) {
    if (standingOf(this.lab.name).at !== name) note(this.lab.name, { at: name, step: 0 });
    const text = story ?? t`The run was stopped, and nothing is known of it.`;
    const told = isCase || !story || /^[\w-]+\.js\b/.test(story) ? this.#finding(text) : [columns(text)];
    // The lab sees only results, and another mistake may have the same one.
    const label = isCase && name !== 'generated' ? t`The usual mistake.` : t`Advice.`;
    const advice = look ? [labelled(isGuess ? t`A guess.` : label, element('p', { className: 'lab-advice' }, ...prose(look)))] : [];
    const list = element('ol', { className: 'lab-hints' });
    const solutions = this.#solutions(t`Give up and show the solution`);
    const more = button('', () => showHints(list.children.length + 1));
    const showHints = (/** @type {number} */ step) => {
      note(this.lab.name, { step });
      list.replaceChildren(...hints.slice(0, step).map((hint, place) => labelled(t`Hint ${place + 1}.`, element('li', {}, ...prose(hint)))));
      more.textContent = t`Hint ${step + 1} of ${hints.length}`;
      more.hidden = step >= hints.length;
      for (const solution of solutions) solution.hidden = !more.hidden;
    };
    showHints(Number(standingOf(this.lab.name).step) || 0);
    const watch = again ? [button(isCase ? t`Watch your answer fail in the cluster` : t`Watch this run`, () => this.watch(again))] : [];
    this.#show('failed', ...told, ...advice, list, element('div', { className: 'lab-actions' }, more, ...watch), ...solutions);
  }

  #pass() {
    note(this.lab.name, { passed: true, at: '', step: 0 });
    markLinks();
    const said = element('span', { className: 'lab-grade' });
    const grade = button(t`Grade with new seeds`, async () => {
      grade.disabled = true;
      said.textContent = t`Grading…`;
      said.textContent = await this.#grade().catch(reasonOf);
      grade.disabled = false;
    });
    this.#show('passed',
      element('p', { className: 'lab-done' }, t`All checks pass.`),
      element('div', { className: 'lab-actions' }, grade, said), ...this.#solutions(t`Compare with the solution`));
  }

  async #grade() {
    const { verdict, score, note: first } = await this.lab.grade(this.files.answers);
    const best = Math.max(score, Number(standingOf(this.lab.name).score) || 0);
    note(this.lab.name, { score: best });
    const grade = verdict === 'pass' ? t`${score} of 100.` : t`${score} of 100. The first to fail was ${first}.`;
    return best > score ? t`${grade} Your best is ${best}.` : grade;
  }

  /** The solution, if the lesson has one of its own in JavaScript. @param {string} title */
  #solutions(title) {
    const own = this.files.all.filter(({ name, solution }) => name === this.lab.name && solution);
    return own.map(({ solution }) => element('details', {}, element('summary', {}, title), columns(solution ?? '')));
  }
}
