// The elements of the playground, and its tabs.
import { button, html, set } from '../shell/explorer.js';
import { edition } from '../shell/language.js';
import { WORDS } from './strings.js';

/** @typedef {'challenge' | 'scenario' | 'cluster' | 'messages' | 'verdict'} Tab */

/** On a wide screen the scenario is always in view, and has no tab. @type {Tab[]} */
const TABS = ['challenge', 'scenario', 'cluster', 'messages', 'verdict'];

/** A link to the playground in the other language. It shows the same run or challenge. */
function otherLanguage() {
  const [folder, lang, name] = edition() ? ['../', 'en', 'English'] : ['zh-CN/', 'zh-CN', '中文'];
  const link = html('a', { class: 'button quiet', href: `${folder}playground.html`, lang, hreflang: lang }, name);
  for (const event of ['pointerdown', 'focus', 'click']) link.addEventListener(event, () => { link.hash = location.hash; });
  return link;
}

export class Layout {
  /** @param {HTMLElement} root @param {() => void} switched */
  constructor(root, switched) {
    this.root = root;
    this.switched = switched;
    /** @type {Tab} */
    this.tab = 'cluster';
    this.tabs = TABS.map((tab) => button(WORDS.tabs[tab], { 'data-tab': tab, 'aria-pressed': String(tab === this.tab) }, () => this.show(tab)));
    this.tools = html('div', { class: 'tools' });
    this.links = html('div', { class: 'links' }, html('a', { class: 'button quiet', href: 'guides/playground.html' }, WORDS.guide), otherLanguage());
    this.fileTools = html('div', { class: 'file' });
    this.editor = html('div', { class: 'editor' });
    this.title = html('h1');
    this.verdict = html('button', { class: 'verdict', 'data-verdict': 'plain', 'aria-live': 'polite' }, WORDS.verdict.loading);
    this.story = html('button', { class: 'button', title: WORDS.storyLong, hidden: '' }, WORDS.story);
    // A phone shows the tools that are needed less often only on request.
    const more = button(WORDS.more, { class: 'button more', 'aria-expanded': 'false' }, () => set(more, { 'aria-expanded': String(root.classList.toggle('shows-all')) }));
    this.cluster = html('div', { class: 'pane', 'data-pane': 'cluster' });
    this.messages = html('div', { class: 'pane', 'data-pane': 'messages' });
    this.details = html('div', { class: 'pane', 'data-pane': 'verdict' });
    this.head = html('div', { class: 'head' }, html('div', { class: 'result' }, this.title, this.verdict, this.story, html('div', { class: 'tabs', role: 'group', 'aria-label': WORDS.tabs.label }, ...this.tabs)));
    root.dataset.tab = this.tab;
    root.replaceChildren(
      html('header', {}, html('a', { class: 'brand', href: 'index.html' }, WORDS.brand), more, this.tools, this.links),
      this.head, this.cluster, this.messages, this.details,
      html('section', { class: 'source', 'aria-label': WORDS.editor }, this.fileTools, this.editor));
  }

  /** @param {Tab} tab */
  show(tab) {
    this.tab = tab;
    this.root.dataset.tab = tab;
    this.tabs.forEach((one, place) => set(one, { 'aria-pressed': String(TABS[place] === tab) }));
    this.switched();
  }

  /** @param {string} title */
  name(title) {
    set(this.title, { title }).textContent = title;
    document.title = WORDS.title(title);
  }

  /** @param {import('./notices.js').Tone} tone @param {string} text */
  judge(tone, text) {
    set(this.verdict, { 'data-verdict': tone, title: text }).textContent = text;
  }
}
