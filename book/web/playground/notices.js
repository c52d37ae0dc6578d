// One line above the picture that says what has happened, with what can be done about it.
import { button, html, set, withCode } from '../shell/explorer.js';
import { WORDS } from './strings.js';

/** @typedef {'plain' | 'good' | 'wrong' | 'doubt'} Tone */

export class Notices {
  constructor() {
    this.text = html('p', { role: 'status' });
    this.buttons = html('span');
    const close = button('×', { class: 'button quiet', 'aria-label': WORDS.close }, () => this.clear());
    this.element = html('div', { class: 'notice', hidden: '' }, this.text, this.buttons, close);
  }

  /** @param {Tone} tone @param {string} text @param {...[string, () => void]} actions */
  show(tone, text, ...actions) {
    set(this.element, { 'data-verdict': tone }).hidden = false;
    this.say(text);
    this.buttons.replaceChildren(...actions.map(([label, act]) => button(label, { class: 'button' }, act)));
  }

  /** Changes only the text. What stands between backticks is code. @param {string} text */
  say(text) {
    this.text.replaceChildren(...withCode(text));
  }

  /** Shows why something did not work, unless the reader stopped it. @param {unknown} error @param {...[string, () => void]} actions */
  refuse(error, ...actions) {
    const { kind, message, help } = /** @type {import('../simulator/client.js').Refusal} */ (error);
    const sentences = [message, help].filter(Boolean).map((text) => text.replace(/^(?![\w-]+[./:_])[a-z]/, (letter) => letter.toUpperCase()).replace(/(?<![.?。？])$/, /\p{Script=Han}/u.test(text) ? '。' : '.'));
    if (kind === 'stopped') this.clear();
    else this.show('wrong', sentences.join(' '), ...actions);
  }

  clear() {
    this.element.hidden = true;
  }
}

/** Opens a dialog, which is removed when it closes. @param {string} name Its class. @param {string} title @param {...Node} content */
export function showDialog(name, title, ...content) {
  const dialog = html('dialog', { class: name, 'aria-label': title });
  dialog.append(html('header', {}, html('h2', {}, title), button('×', { class: 'button quiet', 'aria-label': WORDS.close }, () => dialog.close())), ...content);
  dialog.addEventListener('close', () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
