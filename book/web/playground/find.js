// Find a failure: a sweep of seeds, then shrinking. It has its own worker, so the cluster goes on answering.
import { button } from '../shell/explorer.js';
import { Simulator } from '../simulator/client.js';
import { withoutLastingFaults } from './edits.js';
import { openIn } from './share.js';
import { WORDS } from './strings.js';

const SEEDS = 2000;
const BATCH = 100;
const SWEEP_SECONDS = 30;
const SHRINK_SECONDS = 10;

export class Finder {
  /** @param {import('./app.js').Playground} app */
  constructor(app) {
    this.app = app;
    this.simulator = new Simulator();
    this.isSearching = false;
    this.button = button(WORDS.find.button, { class: 'button primary' }, () => (this.isSearching ? this.simulator.stop() : this.start(0)));
  }

  /** @param {number} from The first seed. */
  async start(from) {
    this.isSearching = true;
    this.button.textContent = WORDS.stop;
    await this.app.attempt(() => this.search(this.app.editor.text, from));
    this.isSearching = false;
    this.button.textContent = WORDS.find.button;
  }

  /**
   * Sweeps until a seed fails or the time is up. A node that stays down can hide a failure, so the file is also swept without such faults.
   * @param {string} text @param {number} from
   */
  async sweep(text, from) {
    const { notices } = this.app;
    const texts = [...new Set([text, withoutLastingFaults(text)])];
    const end = performance.now() + 1000 * SWEEP_SECONDS;
    let tried = from;
    let unknown = 0;
    notices.show('plain', WORDS.find.sweeping(tried));
    while (tried < from + SEEDS && performance.now() < end) {
      let fewest = BATCH;
      for (const swept of texts) {
        const onProgress = (/** @type {{done: number}} */ { done }) => swept === text && notices.say(WORDS.find.sweeping(tried + done));
        const { summary, failure } = await this.simulator.sweep({ text: swept }, { from: tried, seeds: BATCH, failFast: true, seconds: SWEEP_SECONDS / 2, onProgress });
        if (failure) return { failure, swept, tried, unknown };
        fewest = Math.min(fewest, summary?.seeds ?? 0);
        if (swept === text) unknown += summary?.unknown ?? 0;
      }
      tried += fewest;
    }
    return { failure: null, swept: text, tried, unknown };
  }

  /** @param {string} text @param {number} from */
  async search(text, from) {
    const { app, simulator } = this;
    const { notices } = app;
    const words = WORDS.find;
    const { failure, swept, tried, unknown } = await this.sweep(text, from);
    if (!failure) {
      const none = words.none(tried, unknown);
      /** @type {[string, () => void]} */
      const more = [words.more, () => this.start(tried)];
      const { pattern } = await simulator.load({ text });
      if (pattern === 'services') notices.show('doubt', `${none} ${words.unranked}`, [words.rank, () => openIn(app, 'architecture.html', text)], more);
      else notices.show(unknown > 0 ? 'doubt' : 'good', none, more);
      return;
    }
    const { seed, property } = failure;
    notices.show('doubt', words.shrinking(seed, property, undefined));
    const shrunk = await simulator.shrink({ text: swept, seed, class: failure.class }, {
      property, seconds: SHRINK_SECONDS, onProgress: ({ faults }) => notices.say(words.shrinking(seed, property, faults)),
    });
    const { before, after, finished } = shrunk.summary ?? {};
    const { seed: shrunkSeed } = await simulator.load({ text: shrunk.text });
    const news = [
      words.found(seed, property, swept !== text),
      before && after && words.shrunk(before.faults, after.faults),
      shrunkSeed !== seed && words.reseeded(shrunkSeed),
      finished === false && words.unfinished,
    ].filter(Boolean).join(' ');
    const open = async () => {
      await app.open(shrunk.text, { at: Infinity });
      notices.show('wrong', news, [WORDS.undo, () => app.undo()]);
    };
    if (app.editor.text === text) await open();
    else notices.show('wrong', `${news} ${words.changed}`, [words.open, () => app.attempt(open)]);
  }
}
