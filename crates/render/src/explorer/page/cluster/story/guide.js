// Leads a reader through a story: one caption at a time, and at the end the cure.
import { stepsOf } from './moments.js';
import { button, html, set, withCode } from '../../graph/elements.js';
import { translated } from '../../text/gettext.js';
import { T } from '../../text/strings.js';

/** @typedef {import('../view.js').ClusterView} ClusterView */
/** @typedef {import('../scene.js').Model} Model */
/** @typedef {import('./moments.js').Step} Step */

/**
 * Makes the run of the variant that is the cure, or leads to its page and returns nothing.
 * @typedef {(variant: string) => Promise<Model | undefined>} Cure
 */

export class Guide {
  /** @param {ClusterView} view @param {Cure} [cure] */
  constructor(view, cure) {
    this.view = view;
    this.cure = cure;
    /** The run that fails, while the cured one is shown. @type {Model | null} */
    this.failing = null;
    /** @type {Step[]} */
    this.steps = [];
    this.place = 0;
    /** Whether it leads. Otherwise the reader plays the run freely. */
    this.leads = false;
    this.isWaiting = false;
    this.count = html('span', { class: 'cv-count' });
    this.caption = html('p', { class: 'cv-caption', 'aria-live': 'polite' });
    this.back = button(T.story.back, { type: 'button' }, () => this.go(-1));
    this.next = button('', { type: 'button', class: 'is-next' }, () => this.go(1));
    this.leave = button('', { type: 'button', class: 'is-quiet' }, () => (this.leads ? this.release() : this.show(this.place, false)));
    this.element = html('div', { class: 'cv-guide', role: 'group', 'aria-label': T.story.name, hidden: '' },
      html('div', { class: 'cv-progress' }, this.count, this.leave), this.caption, html('div', { class: 'cv-turn' }, this.back, this.next));
  }

  /** @returns {import('./moments.js').Story | undefined} */
  get story() {
    return this.view.scene.model.head.summary.story;
  }

  /** The step that the picture illustrates. */
  get step() {
    return this.leads ? this.steps[this.place] : undefined;
  }

  /** Finds the steps of the view's run, and offers its story if it has one. */
  offer() {
    this.steps = this.story ? stepsOf(this.view.scene, this.story) : [];
    this.place = 0;
    this.element.hidden = !this.story;
    this.release();
    if (!this.story?.misfit) return;
    const { index, name } = this.story.misfit;
    this.say(name === null ? T.story.noMoment(index + 1) : T.story.noName(index + 1, name), 'fault');
  }

  /** The same, and begins it. @param {boolean} [atTheEnd] */
  begin(atTheEnd = false) {
    this.offer();
    if (this.steps.length > 0) this.show(atTheEnd ? this.steps.length - 1 : 0, false);
  }

  /** @param {number} direction 1 or -1. */
  go(direction) {
    const place = this.place + direction;
    const variant = this.story?.cure;
    if (this.isWaiting) return;
    if (place >= 0 && place < this.steps.length) this.show(place, direction > 0);
    else if (this.failing) this.replace(this.failing, null, direction < 0);
    else if (direction > 0 && variant) this.apply(variant);
    else if (direction > 0) this.show(0, false);
  }

  /** @param {string} variant */
  async apply(variant) {
    if (!this.cure) return this.say(T.story.command(variant), 'plain');
    this.isWaiting = true;
    this.next.textContent = T.story.running;
    const cured = await this.cure(variant).catch((error) => this.say(T.story.failed(error.message), 'fault'));
    this.isWaiting = false;
    return cured ? this.replace(cured, this.view.scene.model, false) : this.label();
  }

  /** @param {Model} model @param {Model | null} failing @param {boolean} atTheEnd */
  replace(model, failing, atTheEnd) {
    this.failing = failing;
    this.leads = false;
    this.view.load(model);
    this.view.seek(0);
    this.begin(atTheEnd);
    if (this.story) return;
    // A cure without captions plays by itself.
    this.element.hidden = false;
    this.say(T.story.cured, 'plain');
    this.view.play();
  }

  /** @param {number} place @param {boolean} glides */
  show(place, glides) {
    const { caption, moment, isEvent } = this.steps[place];
    this.place = place;
    this.leads = true;
    const isTheFailure = !this.failing && (caption.is_harm || (place === this.steps.length - 1 && Boolean(this.story?.cure)));
    this.say(translated(caption.say), isTheFailure ? 'broken' : this.failing ? 'cured' : 'plain');
    this.label();
    this.view.goTo(moment, isEvent, glides);
  }

  /** Lets the reader play the run. */
  release() {
    this.leads = false;
    this.say('', 'plain');
    this.label();
    this.view.reset();
  }

  /** @param {string} text @param {string} tone */
  say(text, tone) {
    set(this.element, { 'data-tone': tone });
    this.caption.replaceChildren(...withCode(text));
  }

  /** Names the step and the buttons. */
  label() {
    const { steps, place, leads, failing } = this;
    const words = T.story;
    const isLast = place >= steps.length - 1;
    const dots = steps.map((_, one) => html('i', one <= place ? { class: 'is-read' } : {}));
    this.count.replaceChildren(...(leads ? [...dots, (failing ? words.curedStep : words.step)(place + 1, steps.length)] : []));
    this.back.hidden = !leads && !failing;
    // A button that is disabled would lose the focus.
    set(this.back, { 'aria-disabled': String(place === 0 && !failing) });
    this.next.hidden = !leads;
    this.next.textContent = !isLast ? words.next : this.story?.cure && !failing ? words.cure : words.again;
    this.next.classList.toggle('is-cure', this.next.textContent === words.cure);
    this.leave.hidden = steps.length === 0;
    this.leave.textContent = leads ? words.leave : words.resume;
  }
}
