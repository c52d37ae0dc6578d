// The playground. The text in the editor is the only state: each change runs it again, and gestures only change the text.
import { Draft } from '../shell/draft.js';
import { Earlier } from '../shell/earlier.js';
import { ClusterView, button, html, modelOf, prefersStill } from '../shell/explorer.js';
import { loadCatalogue, translated } from '../shell/language.js';
import { followTheme } from '../shell/theme.js';
import { Refusal, Simulator } from '../simulator/client.js';
import { Actions } from './actions.js';
import { askButton } from './assistant.js';
import { Editor } from './editor.js';
import { act, nodeOf, partition } from './faults.js';
import { acceptFiles } from './files.js';
import { Finder } from './find.js';
import { listenToDrags } from './knife.js';
import { Layout } from './layout.js';
import { Menus } from './menus.js';
import { Notices } from './notices.js';
import { openIn, openLink, share } from './share.js';
import { RUNNING, START } from './start.js';
import { WORDS } from './strings.js';
import { details, headline } from './verdict.js';

/** @import { RunModel } from '../shell/explorer.js' */
/** @import { Mistake } from '../simulator/types.js' */
/** @typedef {{text: string, summary: import('./verdict.js').Summary, block: string, model: RunModel | null}} Result */

/** Milliseconds after the last key. */
const TYPING = 450;
const LONG_PATIENCE = 120;

/** Sends the event `result` after each run. */
export class Playground extends EventTarget {
  /** @param {HTMLElement} root @param {string} key Under which its texts are kept. */
  constructor(root, key = 'faultlab-playground') {
    super();
    this.draft = new Draft(key);
    this.earlier = new Earlier(key, (text) => this.attempt(() => this.open(text)));
    this.simulator = new Simulator();
    this.notices = new Notices();
    /** @type {Layout} */
    this.layout = new Layout(root, () => this.showMessages());
    /** @type {ClusterView | null} */
    this.view = null;
    /** @type {Actions | null} */
    this.actions = null;
    /** @type {Result | null} */
    this.result = null;
    /** The last link that named a scenario without changing it. @type {{text: string, fragment: string} | null} */
    this.linked = null;
    /** @type {Mistake[]} */
    this.mistakes = [];
    /** @type {Promise<void>} */
    this.running = Promise.resolve();
    this.abort = new AbortController();
    this.typing = 0;
    this.dark = false;
    /** Whether the page itself is changing the text, and will run it. */
    this.isWriting = false;
    /** @type {Map<string, Promise<import('./completion.js').Schema | null>>} */
    this.schemas = new Map();
    /** @type {Editor} */
    this.editor = new Editor(this.layout.editor, this.draft.first ?? START, { onChange: (typed) => this.changed(typed), schema: () => this.schema() });
    /** @type {Menus} */
    this.menus = new Menus(this);
    this.addTools();
    document.addEventListener('keydown', (event) => this.press(event) && event.preventDefault());
    window.addEventListener('hashchange', () => openLink(this));
  }

  addTools() {
    const { layout } = this;
    const switchTheme = followTheme((dark) => {
      this.dark = dark;
      this.view?.setDark(dark);
      layout.messages.replaceChildren();
      this.showMessages();
    });
    layout.head.append(this.notices.element);
    layout.editor.after(this.earlier.element);
    layout.links.append(button('', { class: 'button quiet theme', 'aria-label': WORDS.theme }, switchTheme));
    layout.fileTools.append(button(WORDS.undo, { class: 'button quiet' }, () => this.undo()), button(WORDS.redo, { class: 'button quiet' }, () => this.editor.redo()));
    this.addScenarioTools();
    layout.verdict.addEventListener('click', () => {
      if (this.mistakes.length === 0) return layout.show('verdict');
      if (layout.editor.offsetParent === null) layout.show('scenario');
      return this.editor.goTo(this.mistakes[0].from);
    });
  }

  /** The tools that open, search and share scenarios. */
  addScenarioTools() {
    const { layout, menus } = this;
    layout.tools.append(menus.scenarios, menus.variants, menus.bugs, new Finder(this).button, askButton(this));
    layout.story.addEventListener('click', () => openIn(this, 'story.html', this.editor.text));
    layout.links.append(button(WORDS.share.button, { class: 'button' }, () => this.attempt(() => share(this))));
    layout.fileTools.prepend(acceptFiles(this));
    layout.fileTools.append(button(WORDS.reset, { class: 'button quiet', title: WORDS.resetLong }, () => this.attempt(() => this.open(START, { at: RUNNING, play: true, origin: 'sample' }))));
  }

  /** What is run for a text. @param {string} text @returns {import('../simulator/types.js').Source} */
  sourceOf(text) {
    return { text };
  }

  /** Opens the link, or else the reader's last text. */
  async start() {
    if (!await openLink(this)) await this.run({ at: this.editor.text === START ? RUNNING : 0, play: true });
  }

  /** Does work, and shows why if it fails. @param {() => Promise<unknown>} work */
  async attempt(work) {
    await work().catch((error) => this.notices.refuse(error));
  }

  /**
   * Shows another scenario. Undo brings the last one back.
   * @param {string} text
   * @param {{at?: number, play?: boolean, origin?: import('../shell/draft.js').Origin}} [options] `at` is in nanoseconds, or infinite for the first violation. Without it the run plays.
   */
  async open(text, { at, play = at === undefined, origin = 'own' } = {}) {
    if (!this.draft.open(text, origin)) throw new Refusal('stopped', '');
    this.notices.clear();
    this.write(text, false);
    // A link that is only looked at is not kept.
    if (origin !== 'link') this.save();
    return this.run({ at: at ?? 0, play });
  }

  /** Changes the scenario, and stays at the same moment or goes to another. @param {string} text @param {number} [at] */
  edit(text, at) {
    const play = this.view?.player.playing;
    this.view?.pause();
    this.write(text, true);
    this.save();
    return this.run({ at, play });
  }

  undo() {
    this.notices.clear();
    this.editor.undo();
  }

  /** @param {string} text @param {boolean} isEdit */
  write(text, isEdit) {
    this.isWriting = true;
    this.editor.replace(text, isEdit);
    this.isWriting = false;
  }

  /** @param {boolean} typed */
  changed(typed) {
    if (this.isWriting) return;
    this.save();
    this.notices.clear();
    clearTimeout(this.typing);
    this.typing = window.setTimeout(() => this.run({}), typed ? TYPING : 0);
  }

  save() {
    // A reload must show the edits, and not the link again.
    if (location.hash) history.replaceState(null, '', location.pathname + location.search);
    if (!this.draft.save(this.editor.text)) this.layout.fileTools.dataset.warning = WORDS.notSaved;
  }

  /** Runs the text, in place of a run that is under way. @param {{at?: number, play?: boolean, patience?: number}} options */
  run(options) {
    clearTimeout(this.typing);
    this.abort.abort();
    this.abort = new AbortController();
    this.earlier.show(this.editor.text);
    this.running = this.runText(this.editor.text, this.abort.signal, options);
    return this.running;
  }

  /** @param {string} text @param {AbortSignal} signal @param {{at?: number, play?: boolean, patience?: number}} options */
  async runText(text, signal, { at, play, patience }) {
    const { layout, simulator } = this;
    const isOutdated = () => signal.aborted || text !== this.editor.text;
    if (this.result) layout.judge('plain', WORDS.verdict.running);
    try {
      const loaded = await simulator.load(this.sourceOf(text), { signal });
      const texts = loadCatalogue(`scenarios/${loaded.pattern}`);
      const { summary, block, card = '' } = await simulator.run(this.sourceOf(text), { block: true, signal, patience });
      await texts;
      const model = block ? await modelOf(block) : null;
      if (isOutdated()) return;
      this.result = { text, summary: /** @type {import('./verdict.js').Summary} */ (summary), block: block ?? '', model };
      this.show(this.result, loaded, card);
      if (at !== undefined) this.goTo(at);
      if (play && !prefersStill()) this.view?.play();
      else if (at !== undefined) this.view?.pause();
      this.dispatchEvent(new Event('result'));
      await this.menus.update(text, loaded);
    } catch (error) {
      if (!isOutdated()) this.refused(/** @type {Refusal} */ (error), at);
    }
  }

  /** @param {Result} result @param {import('../simulator/types.js').Loaded} loaded @param {string} card */
  show({ summary, model }, loaded, card) {
    const { layout } = this;
    const { tone, text } = headline(summary);
    this.mistakes = [];
    this.editor.mark([]);
    layout.judge(tone, text);
    const title = translated(loaded.title);
    layout.name(title);
    layout.story.hidden = !model?.head.summary.story;
    layout.details.replaceChildren(...details(model?.head.summary ?? summary, { about: translated(loaded.about), card }, (time) => {
      layout.show('cluster');
      const row = model?.violations.find((one) => model.run.time[one] === time);
      if (row === undefined) this.view?.seek(time);
      else this.view?.stopAt(row);
    }));
    if (summary.end === 'event-limit') this.notices.show('doubt', WORDS.verdict.unfinished);
    layout.cluster.classList.toggle('is-stale', !model);
    layout.messages.replaceChildren();
    if (!model) return layout.show('verdict');
    if (this.view) this.view.load(model);
    else this.addCluster(model);
    this.actions?.load();
    return this.showMessages();
  }

  /** @param {Refusal} refusal @param {number | undefined} at */
  refused(refusal, at) {
    this.mistakes = refusal.mistakes ?? [];
    const [first] = this.mistakes;
    this.editor.mark(this.mistakes);
    this.markStale();
    this.layout.judge(first ? 'wrong' : 'doubt', first ? WORDS.verdict.mistake(first.line, first.message) : WORDS.verdict.notRun);
    const longer = () => {
      this.notices.show('plain', WORDS.verdict.running, [WORDS.stop, () => this.simulator.stop()]);
      this.addEventListener('result', () => this.notices.clear(), { once: true });
      this.run({ at, patience: LONG_PATIENCE });
    };
    if (refusal.kind === 'timeout') this.notices.refuse(refusal, [WORDS.verdict.longer, longer]);
    else if (!first || !this.view) this.notices.refuse(refusal);
  }

  /** After a link that cannot be opened, no other run may pass for the link's. */
  showNoRun() {
    this.abort.abort();
    this.result = null;
    this.markStale();
    this.layout.messages.replaceChildren();
    this.layout.name(WORDS.link.notOpened);
    this.layout.judge('doubt', WORDS.verdict.notRun);
  }

  markStale() {
    this.view?.pause();
    this.layout.cluster.classList.add('is-stale');
    this.layout.details.replaceChildren();
    this.layout.story.hidden = true;
  }

  /** @param {number} at */
  goTo(at) {
    const { view } = this;
    if (!view) return;
    const { violations, run } = view.scene.model;
    const violation = violations.find((row) => at === Infinity || run.time[row] === at);
    if (violation === undefined) view.seek(at);
    else view.stopAt(violation);
  }

  /** @param {RunModel} model */
  addCluster(model) {
    /** @type {ClusterView} */
    const view = new ClusterView(model, {
      dark: this.dark,
      onNode: ({ members }) => this.gesture((text) => act(view, text, 'crash', nodeOf(view, members))),
      onChange: () => this.actions?.update(),
    });
    this.view = view;
    this.actions = new Actions(view, (action, node) => {
      if (node === undefined) this.notices.show('doubt', WORDS.refused.leaderless);
      else this.gesture((text) => act(view, text, action, node));
    });
    listenToDrags(view, (nodes) => this.gesture((text) => partition(view, text, nodes)));
    this.layout.cluster.append(this.actions.element, view.element);
  }

  /** @param {(text: string) => import('./faults.js').Change} change */
  async gesture(change) {
    // A gesture is about the picture, which must be that of the text.
    for (let awaited; awaited !== this.running;) await (awaited = this.running);
    const changed = this.result?.model && this.result.text === this.editor.text ? change(this.editor.text) : { refused: /** @type {const} */ ('stale') };
    if ('refused' in changed) return this.notices.show('doubt', WORDS.refused[changed.refused]);
    this.notices.clear();
    return this.edit(changed.text, changed.at);
  }

  /** The run explorer is a page of its own, which reads the block from its frame. */
  showMessages() {
    const { layout, result, view } = this;
    if (layout.tab !== 'messages' || !result?.block || layout.messages.hasChildNodes()) return;
    const event = view?.player.stepped ? `&event=${view.scene.model.run.id[view.scene.model.begins[view.player.moment.row]]}` : '';
    layout.messages.append(html('iframe', { src: `explorer.html#theme=${this.dark ? 'dark' : 'light'}${event}`, title: WORDS.tabs.messages }, result.block));
  }

  schema() {
    const pattern = /^\s*pattern\s*=\s*["']([\w-]+)/m.exec(this.editor.text)?.[1] ?? 'raft';
    if (!this.schemas.has(pattern)) this.schemas.set(pattern, this.simulator.schema(pattern).catch(() => (this.schemas.delete(pattern), null)));
    return this.schemas.get(pattern) ?? Promise.resolve(null);
  }

  /** Keys work wherever no text is being typed. Returns whether it has acted. @param {KeyboardEvent} event */
  press(event) {
    const { key, target, ctrlKey, metaKey, altKey, shiftKey, defaultPrevented } = event;
    if (defaultPrevented || (target instanceof Element && target.closest('.cm-editor, dialog, select'))) return false;
    if ((ctrlKey || metaKey) && key.toLowerCase() === 'z') {
      if (shiftKey) this.editor.redo();
      else this.undo();
      return true;
    }
    return !(ctrlKey || metaKey || altKey) && this.layout.tab === 'cluster' && Boolean(this.view?.press(event) || this.actions?.press(event));
  }
}
