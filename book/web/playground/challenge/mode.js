// The playground with a challenge. Each challenge keeps its own text, so the reader's other work stays as it is.
import { button, html } from '../../shell/explorer.js';
import { loadCatalogue, translated } from '../../shell/language.js';
import { recall, remember } from '../../shell/storage.js';
import { challenges } from '../../simulator/files.js';
import { Playground } from '../app.js';
import { WORDS as PLAYGROUND } from '../strings.js';
import { Panel } from './panel.js';
import { WORDS } from './strings.js';

/** @import { Challenge } from '../../simulator/types.js' */

const solvedKey = (/** @type {string} */ name) => `faultlab-solved-${name}`;
const isSolved = (/** @type {Challenge} */ { name }) => recall(solvedKey(name)) !== null;

/** @param {string} name */
function goTo(name) {
  location.hash = `challenge=${name}`;
}

export class ChallengeMode extends Playground {
  /** @param {HTMLElement} root @param {string} name It comes from a link. */
  constructor(root, name) {
    super(root, `faultlab-challenge-${name}`);
    this.name = name;
    /** @type {Panel | null} */
    this.panel = null;
    /** The situation and the seed that the picture shows. @type {{variant?: string, seed?: number}} */
    this.watched = {};
    this.menu = html('select', { class: 'button', 'aria-label': WORDS.choose });
    this.menu.addEventListener('change', () => goTo(this.menu.value));
    this.layout.tools.append(this.menu, html('a', { class: 'button quiet', href: 'challenges/index.html' }, WORDS.all));
    this.begin('');
    // What was typed before the challenge has loaded would be replaced.
    this.layout.editor.inert = true;
    root.classList.add('has-challenge');
  }

  /** The playground's tools would replace the answer by another scenario. */
  addScenarioTools() {}

  async start() {
    await this.attempt(async () => {
      const [all] = await Promise.all([challenges(), loadCatalogue('challenges')]);
      this.listAll(all);
      const challenge = all.find(({ name }) => name === this.name);
      if (!challenge) throw new Error(WORDS.unknown(this.name));
      const brief = await this.simulator.brief(challenge.text);
      this.panel = new Panel(challenge, brief, {
        check: () => this.check(all, challenge),
        watch: (situation, seed) => this.watch(situation, seed),
        next: () => goTo((all.find((other) => !isSolved(other)) ?? all[0]).name),
      });
      this.layout.details.after(this.panel.element);
      this.layout.fileTools.append(button(WORDS.reset, { class: 'button quiet' }, () => this.attempt(() => this.open(brief.start, { at: 0, origin: 'sample' }))));
      this.layout.show('challenge');
      this.begin(this.draft.first ?? brief.start);
      this.layout.editor.inert = false;
      await this.run({ at: 0 });
    });
  }

  /** Shows a text without saving or running it. @param {string} text */
  begin(text) {
    this.isWriting = true;
    this.editor.begin(text);
    this.isWriting = false;
  }

  /** @param {Challenge[]} all */
  listAll(all) {
    const option = (/** @type {Challenge} */ one) => html('option', { value: one.name }, `${one.name} (${isSolved(one) ? `✓ ${WORDS.solved}` : translated(one.level)})`);
    this.menu.replaceChildren(...all.map(option));
    this.menu.value = this.name;
  }

  /** @param {Challenge[]} all @param {Challenge} challenge */
  async check(all, challenge) {
    const panel = /** @type {Panel} */ (this.panel);
    const { text } = this.editor;
    panel.check.disabled = true;
    panel.say('plain', WORDS.checking);
    try {
      const grade = await this.simulator.grade(challenge.text, text);
      if (grade.solved) remember(solvedKey(this.name), text);
      this.listAll(all);
      if (text === this.editor.text) panel.showGrade(grade);
    } catch (error) {
      const { message, help, mistakes = [] } = /** @type {import('../../simulator/client.js').Refusal} */ (error);
      // The run of the same text clears the marks when it ends.
      await this.running;
      if (text !== this.editor.text) return;
      const sentences = mistakes.map((mistake) => WORDS.line(mistake.line, mistake.message, mistake.help));
      panel.say('wrong', ...(sentences.length > 0 ? sentences : [message, help]));
      panel.showGoals(null);
      this.editor.mark(mistakes);
    } finally {
      panel.check.disabled = false;
    }
  }

  /** Plays a situation, with the seed of the last check. @param {string} situation @param {number} [seed] */
  async watch(situation, seed) {
    // The first situation is the scenario itself, and the others are its variants.
    const isVariant = situation !== this.panel?.brief.goals[0].situation;
    this.watched = { variant: isVariant ? situation : undefined, seed };
    this.layout.show('cluster');
    await this.run({ at: 0, play: true });
    if (this.mistakes.length === 0 && (situation || seed)) this.notices.show('plain', WORDS.watching(situation, seed));
  }

  /** @param {string} text */
  sourceOf(text) {
    return { text, ...this.watched };
  }

  save() {
    const { panel } = this;
    if (!panel) return;
    this.watched = {};
    if (!panel.outcome.hidden) panel.say('plain', WORDS.changed);
    if (!this.draft.save(this.editor.text)) this.layout.fileTools.dataset.warning = PLAYGROUND.notSaved;
  }

  async gesture() {
    this.notices.show('doubt', WORDS.noGestures);
  }
}
