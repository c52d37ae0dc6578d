// The list in which the reader opens or deletes the other texts of an editor.
import { button, html } from '../../../crates/render/src/explorer/page/graph/elements.js';
import { forget, versionsOf } from './draft.js';
import { t } from './language.js';

/** The first line that the editor's text does not have. @param {string} text @param {string} shown */
function difference(text, shown) {
  const known = new Set(shown.split('\n'));
  const lines = text.trim().split('\n');
  return lines.find((line) => line.trim() && !known.has(line)) ?? lines[0];
}

export class Earlier {
  element = html('details', { class: 'earlier', hidden: '' });
  #summary = this.element.appendChild(html('summary'));
  #list = this.element.appendChild(html('ul'));
  #shown = '';

  /** @param {string} name That of a draft. @param {(text: string) => void} open */
  constructor(name, open, labelOf = difference) {
    this.name = name;
    this.open = open;
    this.labelOf = labelOf;
    this.element.addEventListener('toggle', () => this.show());
    addEventListener('storage', () => this.show());
  }

  /** @param {string} shown The editor's text, which is left out. */
  show(shown = this.#shown) {
    this.#shown = shown;
    const versions = versionsOf(this.name).filter(({ text, origin }) => origin !== 'sample' && text !== shown && text.trim());
    if (this.#list.contains(document.activeElement)) this.#summary.focus();
    this.element.hidden = versions.length === 0;
    this.#summary.textContent = t`Earlier texts (${versions.length})`;
    this.#list.replaceChildren(...(this.element.open ? versions.map((version) => this.#row(version)) : []));
  }

  /** @param {import('./draft.js').Version} version */
  #row(version) {
    const label = this.labelOf(version.text, this.#shown);
    const date = new Date(version.time).toLocaleString(document.documentElement.lang, { dateStyle: 'short', timeStyle: 'short' });
    return html('li', {},
      button(label, { class: 'button' }, () => this.open(version.text)),
      html('small', {}, version.time ? date : ''),
      button('×', { class: 'button quiet lab-quiet', 'aria-label': t`Delete ${label}` }, () => {
        if (confirm(t`Delete this text for good?`)) forget(version);
        this.show();
      }));
  }
}
