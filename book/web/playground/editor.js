// The scenario's text, in CodeMirror.
import { acceptCompletion, autocompletion } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, isolateHistory, redo, undo } from '@codemirror/commands';
import { HighlightStyle, StreamLanguage, syntaxHighlighting } from '@codemirror/language';
import { toml } from '@codemirror/legacy-modes/mode/toml';
import { lintKeymap, setDiagnostics } from '@codemirror/lint';
import { EditorState, StateEffect, StateField, Transaction } from '@codemirror/state';
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { complete } from './completion.js';
import { WORDS } from './strings.js';

/** @import { Mistake } from '../simulator/types.js' */
/** @import { DecorationSet } from '@codemirror/view' */

const COLOURS = HighlightStyle.define([
  { tag: tags.string, color: 'var(--good)' },
  { tag: tags.number, color: 'var(--doubt)' },
  { tag: tags.atom, color: 'var(--accent)', fontWeight: '600' },
  { tag: tags.comment, color: 'var(--quiet)' },
]);

/** A field of decorations that last until an effect replaces them. */
function decorations() {
  /** @type {import('@codemirror/state').StateEffectType<DecorationSet>} */
  const effect = StateEffect.define();
  const field = StateField.define({
    create: () => Decoration.none,
    update: (set, change) => change.effects.find((one) => one.is(effect))?.value ?? set.map(change.changes),
    provide: (own) => EditorView.decorations.from(own),
  });
  return { effect, field };
}

const NOTES = decorations();
/** The lines that a gesture wrote. */
const FRESH = decorations();

export class Editor {
  /**
   * @param {HTMLElement} parent @param {string} text
   * @param {{onChange: (typed: boolean) => void, schema: () => Promise<import('./completion.js').Schema | null>}} owner
   */
  constructor(parent, text, { onChange, schema }) {
    /** @type {import('@codemirror/autocomplete').CompletionSource} */
    const source = async ({ state, pos, explicit }) => {
      const root = await schema();
      const { typed, options } = root ? complete(root, state.sliceDoc(0, pos)) : { typed: 0, options: [] };
      const closing = state.sliceDoc(pos - typed, pos).startsWith('"') && state.sliceDoc(pos, pos + 1) === '"';
      const fitting = closing ? options.map((option) => ({ ...option, apply: option.apply.slice(0, -1) })) : options;
      return typed > 0 || explicit ? { from: pos - typed, options: fitting } : null;
    };
    this.view = new EditorView({
      parent,
      doc: text,
      extensions: [
        lineNumbers(), history(), highlightSpecialChars(), EditorView.lineWrapping, EditorState.tabSize.of(4),
        StreamLanguage.define(toml), syntaxHighlighting(COLOURS), autocompletion({ override: [source], icons: false }), NOTES.field, FRESH.field,
        keymap.of([{ key: 'Tab', run: acceptCompletion }, ...defaultKeymap, ...historyKeymap, ...lintKeymap]),
        EditorView.contentAttributes.of({ 'aria-label': WORDS.editor, tabindex: '0' }),
        // A dropped file belongs to the page, which imports it.
        EditorView.domEventHandlers({ drop: (event) => (event.dataTransfer?.files.length ?? 0) > 0 }),
        EditorView.updateListener.of(({ docChanged, transactions }) => docChanged && onChange(transactions.some((one) => one.isUserEvent('input') || one.isUserEvent('delete')))),
      ],
    });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /** Replaces the text as one step of undo. @param {string} given @param {boolean} isEdit Whether to mark and show what differs. */
  replace(given, isEdit) {
    const old = this.text;
    const text = given.replace(/\r\n?/g, '\n');
    let from = 0;
    let kept = 0;
    while (from < old.length && old[from] === text[from]) from++;
    while (kept < Math.min(old.length, text.length) - from && old.at(-1 - kept) === text.at(-1 - kept)) kept++;
    this.view.dispatch({ changes: { from, to: old.length - kept, insert: text.slice(from, text.length - kept) }, annotations: isolateHistory.of('full') });
    const { doc } = this.view.state;
    const lines = [];
    for (let at = from; isEdit && at < text.length - kept; at = doc.lineAt(at).to + 1) {
      if (text[at] !== '\n') lines.push(Decoration.line({ class: 'fresh' }).range(doc.lineAt(at).from));
    }
    const effects = [FRESH.effect.of(Decoration.set(lines))];
    // Only the editor scrolls, and not the page around it.
    this.view.dispatch({ effects, selection: { anchor: isEdit ? text.length - kept : 0 } });
    this.view.requestMeasure({
      read: ({ scrollDOM, state }) => (isEdit ? this.view.lineBlockAt(state.selection.main.head).top - scrollDOM.clientHeight / 2 : 0),
      write: (top, { scrollDOM }) => { scrollDOM.scrollTop = top; },
    });
  }

  /** Puts in a first text, which undo does not take back. @param {string} text */
  begin(text) {
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert: text }, annotations: Transaction.addToHistory.of(false) });
  }

  undo() {
    undo(this.view);
  }

  redo() {
    redo(this.view);
  }

  /** @param {Mistake[]} mistakes */
  mark(mistakes) {
    const { state } = this.view;
    const within = (/** @type {number} */ place) => Math.min(place, state.doc.length);
    const lineOf = (/** @type {Mistake} */ { from }) => state.doc.lineAt(within(from)).from;
    // The styles draw a note from an attribute. If it were an element, the browser could turn it into text when the reader types over it.
    const notes = [...new Set(mistakes.map(lineOf))].map((line) => {
      const note = mistakes.filter((one) => lineOf(one) === line).flatMap(({ message, help }) => [message, help]).filter(Boolean).join('\n');
      return Decoration.line({ class: 'mistake', attributes: { 'data-note': note } }).range(line);
    });
    const diagnostics = mistakes.map(({ from, to, message }) => ({ from: within(from), to: within(to), message, severity: /** @type {const} */ ('error') }));
    this.view.dispatch(setDiagnostics(state, diagnostics), { effects: NOTES.effect.of(Decoration.set(notes, true)) });
  }

  /** @param {number} place */
  goTo(place) {
    this.view.dispatch({ selection: { anchor: Math.min(place, this.view.state.doc.length) }, scrollIntoView: true });
    this.view.focus();
  }
}
