// The menus of shipped scenarios, of a scenario's variants, and of a pattern's planted bugs.
import { button, html } from '../shell/explorer.js';
import { loadCatalogue, translated } from '../shell/language.js';
import { catalogue, scenarioText } from '../simulator/client.js';
import { bugOf, plantBug } from './edits.js';
import { showDialog } from './notices.js';
import { WORDS } from './strings.js';

export class Menus {
  /** @param {import('./app.js').Playground} app */
  constructor(app) {
    this.app = app;
    this.scenarios = button(WORDS.menu.scenarios, { class: 'button opens', 'aria-haspopup': 'dialog' }, () => app.attempt(() => this.browse()));
    this.bugs = html('select', { class: 'button', 'aria-label': WORDS.menu.plant }, html('option', {}, WORDS.menu.plant));
    this.bugs.addEventListener('change', () => app.attempt(() => this.plant(this.bugs.value)));
    this.variants = html('select', { class: 'button', 'aria-label': WORDS.menu.variant, hidden: '' });
    this.variants.addEventListener('change', () => app.attempt(() => this.vary(this.variants.value)));
    /** The file whose variants are listed, and the text that the chosen one made of it. */
    this.family = { text: '', variant: '' };
    /** @type {import('../simulator/types.js').Pattern['bugs']} */
    this.known = [];
  }

  /** @param {string} text @param {import('../simulator/types.js').Loaded} loaded */
  async update(text, { pattern, variants }) {
    if (text !== this.family.variant) {
      this.family = { text, variant: '' };
      this.variants.hidden = variants.length === 0;
      this.variants.replaceChildren(html('option', { value: '' }, WORDS.menu.variant), ...variants.map((name) => html('option', { value: name }, translated(name))));
    }
    this.known = (await catalogue()).find(({ name }) => name === pattern)?.bugs ?? [];
    const planted = bugOf(text);
    this.bugs.disabled = this.known.length === 0;
    this.bugs.replaceChildren(html('option', { value: '' }, planted ? WORDS.menu.noBug : WORDS.menu.plant), ...this.known.map(({ name, about }) => html('option', { value: name, title: translated(about) }, name)));
    this.bugs.value = planted;
    this.bugs.classList.toggle('is-planted', planted !== '');
  }

  /** @param {string} variant */
  async vary(variant) {
    const { text } = variant ? await this.app.simulator.load({ text: this.family.text, variant }) : this.family;
    this.family.variant = text;
    await this.app.open(text, { at: this.app.view?.time, origin: 'sample' });
  }

  /** @param {string} name */
  async plant(name) {
    const { app } = this;
    const { text } = app.editor;
    app.edit(plantBug(text, name) ?? (await app.simulator.load({ text, set: [`config.bug=${name}`] })).text);
    const bug = this.known.find((one) => one.name === name);
    if (!bug) return app.notices.clear();
    return app.notices.show('doubt', WORDS.menu.planted(name, translated(bug.about)), [WORDS.menu.itsScenario, () => this.open(bug.scenario)]);
  }

  /** @param {string} name */
  open(name) {
    this.app.attempt(async () => this.app.open(await scenarioText(name), { origin: 'sample' }));
  }

  async browse() {
    const [patterns] = await Promise.all([catalogue(), loadCatalogue('titles')]);
    const search = html('input', { type: 'search', placeholder: WORDS.menu.search, 'aria-label': WORDS.menu.search, autofocus: '' });
    const list = html('div', { class: 'list' });
    const dialog = showDialog('browse', WORDS.menu.scenarios, search, list);
    const show = () => {
      const wanted = search.value.toLowerCase().replace(/[_-]/g, ' ').split(/\s+/);
      const sections = patterns.flatMap(({ name: pattern, summary, scenarios }) => {
        const found = scenarios.filter(({ name, title }) => wanted.every((word) => `${name} ${title} ${translated(title)}`.toLowerCase().includes(word)));
        const entries = found.sort((one, other) => Number(one.name.includes('/bugs/')) - Number(other.name.includes('/bugs/'))).map(({ name, title }) => {
          const entry = button(translated(title), {}, () => {
            dialog.close();
            this.open(name);
          });
          entry.append(html('small', {}, name));
          return entry;
        });
        return found.length > 0 ? [html('h3', {}, pattern, html('small', {}, translated(summary))), ...entries] : [];
      });
      list.replaceChildren(...(sections.length > 0 ? sections : [html('p', {}, WORDS.menu.none)]));
    };
    search.addEventListener('input', show);
    search.addEventListener('keydown', (event) => {
      // In an input method, as for Chinese, the key only confirms a word.
      if (event.key !== 'Enter' || event.isComposing) return;
      // The key would also press the button that gets the focus back.
      event.preventDefault();
      list.querySelector('button')?.click();
    });
    show();
  }
}
