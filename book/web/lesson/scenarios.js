// Runs a scenario of the lesson with the reader's version or a known one, and plays it.
import { element } from '../figures/dom.js';
import { t } from '../shell/language.js';
import { columns, reasonOf } from './parts.js';

/** @import { Answers, Lab, Lesson, Scene } from './lab.js' */

const isDark = () => document.documentElement.matches('.navy, .coal, .ayu');

export class Scenarios {
  #seed = element('input', { inputMode: 'numeric', pattern: '[0-9]{1,15}', placeholder: t`its own`, title: t`A whole number` });
  #button = element('button', {}, t`Run`);
  #output = element('div', { className: 'lab-run' });
  /** @type {import('../shell/explorer.js').ClusterView | undefined} */
  #view;

  /** @param {Lab} lab @param {Lesson} lesson @param {() => Answers} answers */
  constructor(lab, { scenarios, versions }, answers) {
    this.lab = lab;
    this.answers = answers;
    this.scenario = element('select', {}, ...scenarios.map(({ name, title }) => new Option(title ? t`${name}: ${title}` : name, name)));
    this.version = element('select', {}, new Option(t`yours`, 'yours'), ...versions.map((name) => new Option(name)));
    const field = (/** @type {string} */ name, /** @type {Node} */ input) => element('label', {}, name, input);
    const form = element('form', {}, field(t`Scenario`, this.scenario), field(t`Version`, this.version), field(t`Seed`, this.#seed), this.#button);
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#run();
    });
    this.element = element('details', { className: 'lab-scenarios' }, element('summary', {}, t`Run a scenario`), form, this.#output);
    new MutationObserver(() => this.#view?.setDark(isDark())).observe(document.documentElement, { attributeFilter: ['class'] });
  }

  /** @param {Scene} scene */
  async watch({ scenario, version, seed }) {
    this.scenario.value = scenario;
    this.version.value = version;
    this.#seed.value = String(seed ?? '');
    this.element.open = true;
    await this.#run();
    this.#output.scrollIntoView();
    this.#view?.controls.play.focus({ preventScroll: true });
  }

  async #run() {
    this.#button.disabled = true;
    const scene = { scenario: this.scenario.value, version: this.version.value, seed: this.#seed.value ? Number(this.#seed.value) : null };
    try {
      const [{ text, block, printed }, { ClusterView, modelOf, prefersStill }] = await Promise.all([this.lab.run(scene, this.answers()), import('../shell/explorer.js')]);
      const model = await modelOf(block);
      this.#view?.close();
      this.#view = new ClusterView(model, { dark: isDark(), events: false });
      this.#output.replaceChildren(element('div', { className: 'lab-stage' }, this.#view.element), ...[text, ...printed].map(columns));
      if (!prefersStill()) this.#view.play();
    } catch (error) {
      this.#view?.close();
      this.#view = undefined;
      this.#output.replaceChildren(columns(reasonOf(error)));
    }
    this.#button.disabled = false;
  }
}
