// The reader's files of a lesson: one, or those of the lessons that it is made of. Each edit is kept at once.
import { element } from '../figures/dom.js';
import { Draft } from '../shell/draft.js';
import { Earlier } from '../shell/earlier.js';
import { t } from '../shell/language.js';
import { Editor } from './editor.js';
import { button } from './parts.js';
import { answerKey } from './progress.js';

export class Files {
  #status = element('small', { role: 'status' });

  /** @param {import('./lab.js').Exercise[]} exercises @param {{ onChange: () => void, onCheck: () => void }} owner */
  constructor(exercises, { onChange, onCheck }) {
    this.all = exercises.map((exercise, place) => {
      const file = `${exercise.name}.js`;
      const draft = new Draft(answerKey(exercise.name));
      let isFollowing = false;
      const keep = (/** @type {string} */ text) => {
        if (!isFollowing) this.#status.textContent = draft.save(text) ? t`Saved in this browser` : t`This browser does not save your answer`;
        earlier.show(text);
        onChange();
      };
      const editor = new Editor(file, draft.newest ?? exercise.stub, { onChange: keep, onCheck });
      const open = (/** @type {string} */ text) => draft.open(text, text === exercise.stub ? 'sample' : 'own') && editor.replace(text);
      const earlier = new Earlier(draft.name, open);
      earlier.show(editor.text);
      // Another tab may have the same answer open. What this tab has typed stays among the earlier texts.
      addEventListener('storage', () => {
        const text = draft.newest ?? editor.text;
        isFollowing = true;
        if (text !== editor.text) open(text);
        isFollowing = false;
      });
      return { ...exercise, file, editor, earlier, open, tab: button(file, () => this.show(place), 'lab-tab') };
    });
    this.shown = this.all[0];
    this.element = element('div', {},
      element('div', { className: 'lab-files' }, ...this.all.map(({ tab }) => tab), this.#status, button(t`Reset`, () => this.shown.open(this.shown.stub), 'lab-quiet')),
      ...this.all.map(({ editor, earlier }) => element('div', {}, editor.view.dom, earlier.element)));
    this.show(0);
    const observer = new IntersectionObserver((entries) => {
      for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
        observer.unobserve(target);
        this.all.find(({ editor }) => editor.view.dom === target)?.editor.showFirstFunction();
      }
    }, { threshold: 0.2 });
    for (const { editor } of this.all) observer.observe(editor.view.dom);
  }

  /** @returns {import('./lab.js').Answers} */
  get answers() {
    return Object.fromEntries(this.all.map(({ name, editor }) => [name, editor.text]));
  }

  /** @param {number} place */
  show(place) {
    this.shown = this.all[place];
    for (const one of this.all) {
      one.tab.ariaPressed = String(one === this.shown);
      one.editor.view.dom.parentElement?.toggleAttribute('hidden', one !== this.shown);
    }
  }

  /** Marks the line that a finding begins with, as in `ping.js:12`. Returns whether it has one. @param {string} story */
  blame(story) {
    const [, file, line] = /^([\w-]+\.js):(\d+)/.exec(story) ?? [];
    const place = this.all.findIndex((one) => one.file === file);
    if (place < 0) return false;
    this.show(place);
    this.shown.editor.blame(Number(line));
    return true;
  }
}
