// An answer's code, in CodeMirror.
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands';
import { HighlightStyle, StreamLanguage, bracketMatching, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { javascript } from '@codemirror/legacy-modes/mode/javascript';
import { StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { t } from '../shell/language.js';

const COLOURS = HighlightStyle.define([
  { tag: tags.keyword, color: 'var(--lab-keyword)' },
  { tag: tags.definition(tags.variableName), color: 'var(--links)' },
  { tag: tags.string, color: 'var(--good)' },
  { tag: [tags.number, tags.atom], color: 'var(--bad)' },
  { tag: tags.comment, color: 'var(--muted)' },
]);

/** Where the line of a finding begins. @type {import('@codemirror/state').StateEffectType<number>} */
const blame = StateEffect.define();

/** The mark on that line. It lasts until the next edit. */
const BLAMED = StateField.define({
  create: () => Decoration.none,
  update(marks, change) {
    const place = change.effects.find((effect) => effect.is(blame))?.value;
    if (place !== undefined) return Decoration.set(Decoration.line({ class: 'lab-blamed' }).range(place));
    return change.docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

export class Editor {
  /** @param {string} file @param {string} text @param {{ onChange: (text: string) => void, onCheck: () => void }} owner */
  constructor(file, text, { onChange, onCheck }) {
    const check = () => {
      onCheck();
      return true;
    };
    this.view = new EditorView({
      doc: text,
      extensions: [
        lineNumbers(), history(), highlightSpecialChars(), EditorView.lineWrapping, indentOnInput(), bracketMatching(),
        StreamLanguage.define(javascript), syntaxHighlighting(COLOURS), BLAMED,
        keymap.of([{ key: 'Mod-Enter', run: check }, indentWithTab, ...defaultKeymap, ...historyKeymap]),
        EditorView.contentAttributes.of({ 'aria-label': t`${file}. To leave the editor, press Escape and then Tab.`, tabindex: '0' }),
        EditorView.updateListener.of(({ docChanged }) => docChanged && onChange(this.text)),
      ],
    });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /** Replaces the text as one step of undo. @param {string} text */
  replace(text) {
    if (text === this.text) return;
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert: text }, annotations: isolateHistory.of('full') });
  }

  /** Marks a line and puts the cursor there. @param {number} number */
  blame(number) {
    const { doc } = this.view.state;
    const line = doc.line(Math.max(1, Math.min(number, doc.lines)));
    this.view.dispatch({ effects: blame.of(line.from), selection: { anchor: line.to } });
    this.#centre(line.from);
  }

  /** A stub begins with its types, and the work begins below them. */
  showFirstFunction() {
    this.#centre(Math.max(0, this.text.search(/^function /m)));
  }

  /** Only the editor scrolls, and not the page around it. @param {number} place */
  #centre(place) {
    this.view.requestMeasure({
      read: ({ scrollDOM }) => this.view.lineBlockAt(place).top - scrollDOM.clientHeight / 2,
      write: (top, { scrollDOM }) => { scrollDOM.scrollTop = top; },
    });
  }
}
