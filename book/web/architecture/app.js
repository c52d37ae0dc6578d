// The page of an architecture. The text in the editor is the only state: the drawing, the forms and the cures change it, and all else follows it.
import { Editor } from '../playground/editor.js';
import { acceptFiles } from '../playground/files.js';
import { BadLink, readLink } from '../playground/link.js';
import { Notices } from '../playground/notices.js';
import { WORDS } from '../playground/strings.js';
import { Draft } from '../shell/draft.js';
import { Earlier } from '../shell/earlier.js';
import { html, set } from '../shell/explorer.js';
import { t } from '../shell/language.js';
import { followTheme } from '../shell/theme.js';
import { Refusal, Simulator, scenarioText } from '../simulator/client.js';
import { compiled } from '../simulator/files.js';
import { Analysis } from './analysis.js';
import { capacity, replay, share } from './dialogs.js';
import { firstFew, refill, showOnce } from './dom.js';
import { Drawing } from './drawing.js';
import { BLANK, EXAMPLE } from './examples.js';
import { Form } from './forms.js';
import { RankingView } from './ranking.js';
import { System, USERS, useModule } from './system.js';
import { verdictOf } from './verdict.js';

/** @import { Selection } from './drawing.js' */

/** Milliseconds from the last key, and from any other change, to the next ranking. */
const DELAY = { typing: 600, edit: 150 };
/** With more services, the reader starts the ranking. */
const MOST_UNASKED = 40;
/** With more, the drawing also takes the room of the text. */
const MOST_BESIDE_TEXT = 10;
/** The tables whose changes the drawing shows. */
const DRAWN = ['config', 'workload'];
const ZOOM = 1.25;
/** Each worker repeats the runs without a fault, and has its own memory. */
const MOST_WORKERS = 8;

const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** The first names of a text's services. @param {string} text */
function labelOf(text) {
  try {
    const names = [...new System(text).parts.keys()].filter((name) => name !== USERS);
    return firstFew(names) || t`A text without services`;
  } catch {
    return t`A text with a mistake`;
  }
}

export class Architecture {
  /** It ranks and imports. */
  simulator = new Simulator();
  /** One for each core, to share the runs of a ranking. */
  #rankers = [this.simulator, ...Array.from({ length: Math.min(navigator.hardwareConcurrency, MOST_WORKERS) - 1 }, () => new Simulator())];
  /** It does what must not wait for a ranking. */
  #second = new Simulator();
  notices = new Notices();
  #draft = new Draft('faultlab-architecture');
  #earlier = new Earlier(this.#draft.name, (text) => this.attempt(() => this.open(text)), labelOf);
  /** Missing while the text is no TOML. @type {System | undefined} */
  system;
  /** @type {Selection | undefined} */
  selection;
  analysis = this.#analysisOf('');
  #lasts = /** @type {HTMLSelectElement} */ (part('lasts'));
  #timer = 0;
  #dark = false;
  /** Whether the form already shows the change that is being made. */
  #isByField = false;
  #isStarting = false;
  /** Settles when the click that has begun in the form or the drawing has been handled. @type {Promise<unknown> | undefined} */
  #click;

  constructor() {
    /** @type {Promise<import('../playground/completion.js').Schema | null> | undefined} */
    let schema;
    /** @type {Editor} */
    this.editor = new Editor(part('editor'), '', { onChange: (typed) => this.#changed(typed), schema: () => (schema ??= this.#second.schema('services').catch(() => null)) });
    /** @type {Drawing} */
    this.drawing = new Drawing(part('drawing'), { onSelect: (selection) => this.select(selection), onConnect: (from, to) => this.connect(from, to) });
    /** @type {RankingView} */
    this.ranking = new RankingView(this, part('ranking'));
    part('notices').append(this.notices.element);
    part('earlier').append(set(this.#earlier.element, { open: '' }));
    const opener = acceptFiles(this, (imported) => this.#imported(imported));
    const actions = {
      theme: followTheme((dark) => { this.#dark = dark; }),
      choose: () => opener.click(),
      example: () => this.attempt(() => this.open(EXAMPLE)),
      blank: () => this.attempt(() => this.open(BLANK).then(() => this.select({ from: 'app' }))),
      new: () => this.#showStart(true),
      resume: () => this.attempt(() => this.#resume()),
      undo: () => this.editor.undo(),
      redo: () => this.editor.redo(),
      share: () => this.attempt(() => share(this.editor.text, this.#lasts.value)),
      capacity: () => this.system && capacity(this.#second, this.system),
      add: () => this.#add(),
      smaller: () => this.drawing.zoom(1 / ZOOM),
      larger: () => this.drawing.zoom(ZOOM),
      stop: () => this.analysis.stop(),
    };
    for (const [id, act] of Object.entries(actions)) part(id).addEventListener('click', act);
    this.#lasts.value = new URLSearchParams(location.search).get('for') ?? '';
    if (this.#lasts.selectedIndex < 0) this.#lasts.value = '';
    this.#lasts.addEventListener('change', () => {
      // In the address, it outlives a reload and is part of a shared link.
      history.replaceState(null, '', `${location.pathname}${this.#lasts.value && `?for=${this.#lasts.value}`}${location.hash}`);
      this.#follow(0);
    });
    for (const id of ['form', 'drawing']) part(id).addEventListener('mousedown', (event) => this.#beginClick(event));
    document.addEventListener('keydown', (event) => this.#press(event));
    window.addEventListener('hashchange', () => location.reload());
  }

  /** Opens the link, or else the reader's last text. */
  async start() {
    // If the module cannot be loaded, the ranking says so.
    this.simulator.prepare('services').catch(() => {});
    const isReady = this.attempt(() => compiled('architecture').then(useModule));
    const linked = await this.#linkedText().catch((error) => (error instanceof BadLink ? this.notices.show('wrong', WORDS.link[error.reason]) : this.notices.refuse(error)));
    await isReady;
    this.#isStarting = true;
    this.editor.begin(linked && this.#draft.open(linked, 'link') ? linked : this.#draft.first ?? '');
    this.#isStarting = false;
    this.#follow(0);
    this.showText(this.services <= MOST_BESIDE_TEXT);
  }

  async #linkedText() {
    const link = await readLink(location.hash.slice(1));
    if (!link) return undefined;
    const { variant, set: changes, seed } = link;
    const text = link.text ?? await scenarioText(link.scenario ?? '');
    return variant || changes.length > 0 || seed !== undefined ? (await this.simulator.load({ text, variant, set: changes, seed })).text : text;
  }

  /** Does work, and shows why if it fails. @param {() => Promise<unknown>} work */
  async attempt(work) {
    await work().catch((error) => this.notices.refuse(error));
  }

  /** Shows another system. Undo brings the last one back. @param {string} text */
  async open(text) {
    if (!this.#draft.open(text, [BLANK, EXAMPLE].includes(text) ? 'sample' : 'own')) throw new Refusal('stopped', '');
    this.notices.clear();
    this.select(undefined);
    this.editor.replace(text, false);
    this.#showStart(this.editor.text.trim() === '');
    if (!this.#earlier.element.hidden && this.notices.element.hidden) this.notices.show('plain', t`Your earlier systems are under “New or open”.`);
    this.showText(this.services <= MOST_BESIDE_TEXT);
  }

  async #resume() {
    const { displaced } = this.#draft;
    if (displaced) await this.open(displaced);
    else this.#showStart(false);
  }

  /** @param {boolean} isShown */
  showText(isShown) {
    /** @type {HTMLInputElement} */ (part('with-text')).checked = isShown;
  }

  /** @param {import('../simulator/types.js').Imported} imported */
  #imported({ services, notes, guesses, ignored }) {
    const guessed = guesses.length > 0 ? [t`Guessed: ${guesses.join('; ')}.`] : [];
    const few = firstFew([...new Set(ignored)]);
    const doubts = [...guessed, ...(few ? [t`Ignored: ${few}. The end of the text has their files and lines.`] : [])];
    this.notices.show(doubts.length > 0 ? 'doubt' : 'plain', [WORDS.files.imported(services, 0), ...doubts, ...notes].join(' '));
  }

  /** Returns whether it could. @param {(system: System) => string} change @param {Selection} [selection] What is selected afterwards. */
  edit(change, selection = this.selection) {
    if (!this.system) return false;
    try {
      const { text } = new System(change(this.system));
      this.selection = selection;
      if (text === this.editor.text) this.select(selection);
      else this.editor.replace(text, true);
      return true;
    } catch {
      this.notices.show('wrong', t`This cannot be changed from here, because of how the text is written. Change the text itself.`);
      return false;
    }
  }

  /** @param {(system: System) => string} change */
  editByField(change) {
    this.#isByField = true;
    this.edit(change);
    this.#isByField = false;
    if (!this.system || !this.selection) return;
    // One line of the text may stand for several fields. The form stays, since a click on it may have begun.
    const fresh = html('div', {}, ...new Form(this, this.system).contents(this.selection)).querySelectorAll('input');
    for (const { name, value, checked, placeholder } of fresh) {
      for (const input of part('form').querySelectorAll(`input[name="${CSS.escape(name)}"]`)) Object.assign(input, { value, checked, placeholder });
    }
  }

  /** @param {MouseEvent} event */
  #beginClick({ button: pressed, target }) {
    // A menu takes the release of the button.
    if (pressed !== 0 || target instanceof HTMLSelectElement) return;
    const released = new Promise((resolve) => document.addEventListener('mouseup', () => setTimeout(resolve), { once: true }));
    this.#click = released.then(() => { this.#click = undefined; });
  }

  /** The click that ends the typing comes first. It means the old name, and its element would be replaced. @param {string} name @param {string} newName */
  async rename(name, newName) {
    if (this.#click) await this.#click;
    if (!this.system?.parts.has(name) || this.system.parts.has(newName)) return;
    const renamed = (/** @type {string} */ one) => (one === name ? newName : one);
    const { from, to } = this.selection ?? {};
    this.edit((system) => system.rename(name, newName), from === undefined ? undefined : { from: renamed(from), to: to && renamed(to) });
  }

  /** Removes something, and says what else has changed with it. @param {(system: System) => string} change */
  remove(change) {
    const before = this.system;
    this.deselect();
    if (!before || !this.edit(change) || !this.system) return;
    const entries = (/** @type {System} */ { calls }) => calls.filter(({ from }) => from === USERS).map(({ to }) => to);
    const dependants = (/** @type {System} */ system) => JSON.stringify(Object.entries(Object(system.get())).filter(([key]) => !DRAWN.includes(key)));
    const exposed = entries(this.system).filter((name) => !entries(before).includes(name));
    const news = [
      ...(exposed.length > 0 ? [t`Nothing calls ${exposed.join(', ')} now, so the users’ requests go there too.`] : []),
      ...(dependants(this.system) === dependants(before) ? [] : [t`Faults, links or variants that named it were changed or deleted too.`]),
    ];
    if (news.length > 0) this.notices.show('doubt', news.join(' '), [t`Undo`, () => this.editor.undo()]);
  }

  /** @param {string} from @param {string} [to] Without it, a new service is called. */
  connect(from, to) {
    const consumer = this.system?.get('config', 'queues', from, 'consumer');
    if (to) this.edit((system) => system.connect(from, to), { from, to });
    else this.#add(from);
    const now = this.system?.get('config', 'queues', from, 'consumer');
    const news = now === consumer ? [] : [
      ...(consumer ? [t`A queue has one consumer, so ${consumer} no longer gets the messages of ${from}.`] : []),
      ...(String(now).includes('/') ? [t`The messages of ${from} go to the endpoint ${now}. To choose another, change “consumer” in the text.`] : []),
    ];
    if (news.length > 0) this.notices.show('doubt', news.join(' '), [t`Undo`, () => this.editor.undo()]);
  }

  /** @param {string} [caller] */
  #add(caller) {
    if (!this.system) return;
    let number = this.system.parts.size;
    while (this.system.parts.has(`service${number}`)) number++;
    const name = `service${number}`;
    this.edit((system) => (caller ? new System(system.addService(name)).connect(caller, name) : system.addService(name)), { from: name });
    setTimeout(() => {
      this.drawing.reveal(name);
      part('form').querySelector('input')?.select();
    });
  }

  /** @param {Selection | undefined} selection */
  select(selection) {
    this.selection = selection;
    this.#show();
    if (this.#isByField) return;
    this.#showForm();
    part('form').querySelector('h2')?.focus({ preventScroll: true });
    if (selection) this.drawing.reveal(selection.from);
  }

  /** Closes the form, and gives the focus back to the drawing. */
  deselect() {
    this.drawing.focus(this.selection?.from ?? '');
    this.select(undefined);
  }

  /** @param {import('../simulator/types.js').Source} source @param {string} title */
  play(source, title) {
    return replay(this.#second, source, title, this.#dark);
  }

  /** @param {boolean} typed */
  #changed(typed) {
    if (this.#isStarting) return;
    // A reload must show the edits, and not the link again.
    if (location.hash) history.replaceState(null, '', location.pathname + location.search);
    this.notices.clear();
    if (!this.#draft.save(this.editor.text)) this.notices.show('doubt', WORDS.notSaved);
    this.#follow(typed ? DELAY.typing : DELAY.edit);
  }

  /** How many services and queues there are. */
  get services() {
    return (this.system?.parts.size ?? 1) - 1;
  }

  get isLarge() {
    return this.services > MOST_UNASKED;
  }

  /** Drops all results at once, draws the text, and ranks it after a delay. @param {number} delay */
  #follow(delay) {
    const { text } = this.editor;
    this.analysis.stop();
    this.analysis = this.#analysisOf(text, this.#lasts.value || undefined);
    try {
      this.system = new System(text);
    } catch {
      // The simulator names the mistake.
      this.system = undefined;
    }
    // Not while the editor is updating, and only after Tab has moved the focus.
    if (!this.#isByField) setTimeout(() => this.#showForm());
    clearTimeout(this.#timer);
    if (text.trim() !== '') this.#timer = window.setTimeout(() => (this.isLarge ? this.analysis.check() : this.analysis.run()), delay);
    if (text.trim() !== '' || !this.editor.view.hasFocus) this.#showStart(text.trim() === '');
    this.#show();
  }

  /** @param {string} text @param {string} [lasts] @returns {Analysis} */
  #analysisOf(text, lasts) {
    const analysis = new Analysis(this.#rankers, text, lasts, () => {
      if (analysis !== this.analysis) return;
      if (analysis.phase !== 'ranking' || analysis.progress === 0) this.editor.mark(analysis.refusal?.mistakes ?? []);
      this.#show();
    });
    return analysis;
  }

  /** @param {boolean} isShown */
  #showStart(isShown) {
    const hadFocus = part(isShown ? 'tools' : 'start').contains(document.activeElement);
    part('start').hidden = !isShown;
    part('resume').hidden = this.editor.text.trim() === '';
    // If “Back to my system” leaves a link's system, the list leads back to that.
    this.#earlier.show(this.#draft.displaced ? '' : this.editor.text);
    for (const id of ['work', 'tools']) part(id).hidden = isShown;
    if (hadFocus) part(isShown ? 'choose' : 'add').focus({ preventScroll: true });
  }

  #showForm() {
    const { system, selection } = this;
    const exists = selection?.to ? system?.calls.some(({ from, to }) => from === selection.from && to === selection.to) : system?.parts.has(selection?.from ?? '');
    part('form').hidden = !exists;
    refill(part('form'), system && selection && exists ? new Form(this, system).contents(selection) : []);
  }

  #show() {
    const { system, analysis } = this;
    const { phase, refusal, ranked, isRunning } = analysis;
    part('drawing').inert = !system;
    if (system) this.drawing.show(system, this.selection, analysis);
    this.ranking.show(analysis);
    const { tone, title, content } = verdictOf(this);
    showOnce(set(part('verdict'), { 'data-verdict': tone }), [title, ranked || refusal || this.isLarge ? analysis.text : '', analysis.lasts], () => [html('h1', {}, title), ...content]);
    part('verdict').style.setProperty('--done', `${phase === 'ranking' ? analysis.progress * 100 : 0}%`);
    part('busy').style.visibility = isRunning || (ranked && refusal) ? '' : 'hidden';
    part('stop').hidden = !isRunning;
    part('progress').hidden = !isRunning;
    if (phase === 'ranking') set(part('progress'), { value: analysis.progress });
    else part('progress').removeAttribute('value');
    part('doing').textContent = { waiting: '', ranking: t`Ranking…`, curing: t`Trying cures…`, done: refusal ? t`Cures were not tried to the end: ${refusal.message}` : '' }[phase];
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    const { key, target, ctrlKey, metaKey, shiftKey } = event;
    if (!(target instanceof Element) || target.closest('.cm-editor, dialog')) return;
    if (key === 'Escape' && this.selection) this.deselect();
    if (!(ctrlKey || metaKey) || key.toLowerCase() !== 'z' || target.matches('input:not([type="checkbox"])')) return;
    event.preventDefault();
    if (shiftKey) this.editor.redo();
    else this.editor.undo();
  }
}
