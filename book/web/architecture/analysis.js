// What is known so far about one text. Another text gets another analysis, so no result outlives its text.
import { FAULTS } from './losses.js';

/** @import { Measured, Ranked, Row } from '../simulator/types.js' */
/** @import { Refusal, Simulator } from '../simulator/client.js' */

/** One run of a large system on a phone may take this long, in seconds. */
export const PATIENCE = 60;

export class Analysis {
  #abort = new AbortController();
  /** The rows whose faults are being measured. @type {Map<string, Row>} */
  #measured = new Map();
  /** @type {'waiting' | 'ranking' | 'curing' | 'done'} */
  phase = 'waiting';
  /** The share of the phase that is done. */
  progress = 0;
  /** @type {Ranked | undefined} */
  ranked;
  /** Why the last phase did not end. @type {Refusal | undefined} */
  refusal;
  hasTriedAll = false;

  /** @param {Simulator} simulator @param {string} text @param {string | undefined} lasts @param {() => void} onChange */
  constructor(simulator, text, lasts, onChange) {
    this.simulator = simulator;
    this.text = text;
    this.lasts = lasts;
    this.onChange = onChange;
  }

  /** The worst comes first. */
  get rows() {
    if (this.ranked) return this.ranked.summary.rows;
    const severity = (/** @type {Row} */ row) => Object.values(row.faults).reduce((sum, loss) => sum + loss.share_ppm + (loss.recovers === false ? 1e7 : 0), 0);
    const finished = [...this.#measured.values()].filter((row) => Object.keys(FAULTS).every((fault) => fault in row.faults));
    return finished.sort((one, other) => severity(other) - severity(one));
  }

  get isRunning() {
    return this.phase === 'ranking' || this.phase === 'curing';
  }

  /** Ranks the failures first, since cures take several times as long. @param {number} [cures] For how many rows. */
  async run(cures) {
    this.stop();
    this.#abort = new AbortController();
    this.refusal = undefined;
    const { signal } = this.#abort;
    try {
      if (!this.ranked) await this.#ask('ranking', 0, signal);
      await this.#ask('curing', cures, signal);
    } catch (error) {
      this.refusal = /** @type {Refusal} */ (error);
    }
    this.phase = 'done';
    this.onChange();
  }

  async cureAll() {
    await this.run(this.rows.length * 3);
    this.hasTriedAll = !this.refusal;
    this.onChange();
  }

  /** Only looks for mistakes in the text. */
  async check() {
    await this.simulator.load({ text: this.text }, { signal: this.#abort.signal, patience: PATIENCE }).catch((error) => { this.refusal = this.isRunning ? undefined : error; });
    this.onChange();
  }

  stop() {
    this.#abort.abort();
  }

  /** @param {'ranking' | 'curing'} phase @param {number | undefined} cures @param {AbortSignal} signal */
  async #ask(phase, cures, signal) {
    this.phase = phase;
    this.progress = 0;
    this.onChange();
    this.ranked = await this.simulator.impact({ text: this.text }, {
      cures, lasts: this.lasts, signal, patience: PATIENCE,
      onProgress: ({ done, planned, failure }) => {
        if (!failure || phase !== 'ranking') return;
        this.progress = done / (planned ?? Infinity);
        this.#add(failure);
        this.onChange();
      },
    });
  }

  /** @param {Measured} failure */
  #add({ fault, result, ...target }) {
    // The events of an ordinary week are shown when the worst machine and zone are known.
    if (target.assumed || !(fault in FAULTS)) return;
    const key = `${target.kind} ${target.target}`;
    const row = this.#measured.get(key) ?? { ...target, worst: fault, faults: {}, cures: [] };
    row.faults[fault] = result;
    if (result.share_ppm > row.faults[row.worst].share_ppm) row.worst = fault;
    this.#measured.set(key, row);
  }
}
