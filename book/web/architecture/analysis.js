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
  /** What the runs of all failures have given, for the simulator to read. @type {unknown[]} */
  #runs = [];
  /** @type {'waiting' | 'ranking' | 'curing' | 'done'} */
  phase = 'waiting';
  /** The share of the phase that is done. */
  progress = 0;
  /** @type {Ranked | undefined} */
  ranked;
  /** Why the last phase did not end. @type {Refusal | undefined} */
  refusal;
  hasTriedAll = false;

  /** @param {Simulator[]} simulators They share the runs. @param {string} text @param {string | undefined} lasts @param {() => void} onChange */
  constructor(simulators, text, lasts, onChange) {
    this.simulators = simulators;
    this.simulator = simulators[0];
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
      if (!this.ranked) {
        this.#begin('ranking');
        await this.#measure(signal);
        await this.#rank(0, signal);
      }
      this.#begin('curing');
      await this.#rank(cures, signal);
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

  /** @param {'ranking' | 'curing'} phase */
  #begin(phase) {
    this.phase = phase;
    this.progress = 0;
    this.onChange();
  }

  /** @param {AbortSignal} signal */
  async #measure(signal) {
    const { simulators, text, lasts } = this;
    const shares = simulators.map(() => 0);
    // If one part fails, the others go on. Stopping them would end their workers, at each mistake that the reader types.
    const parts = await Promise.allSettled(simulators.map((simulator, part) => simulator.measure({ text }, [part, simulators.length], {
      lasts, signal, patience: PATIENCE,
      onProgress: ({ done, planned, failure }) => {
        if (!failure) return;
        shares[part] = done / (planned ?? Infinity);
        this.progress = shares.reduce((sum, share) => sum + share) / shares.length;
        this.#add(failure);
        this.onChange();
      },
    })));
    this.#runs = parts.flatMap((part) => {
      if (part.status === 'rejected') throw part.reason;
      return part.value.measured;
    });
  }

  /** @param {number | undefined} cures @param {AbortSignal} signal */
  async #rank(cures, signal) {
    this.ranked = await this.simulator.impact({ text: this.text }, { cures, lasts: this.lasts, measured: this.#runs, signal, patience: PATIENCE });
  }

  /** @param {Measured} failure */
  #add({ fault, result, ...target }) {
    // The events of an ordinary week are shown when the worst machine and zone are known.
    if (target.assumed || !(fault in FAULTS)) return;
    const key = `${target.kind} ${target.target}`;
    /** @type {Row} */
    const row = this.#measured.get(key) ?? { ...target, scenario: null, worst: fault, faults: {}, cures: [] };
    row.faults[fault] = result;
    if (result.share_ppm > row.faults[row.worst].share_ppm) row.worst = fault;
    this.#measured.set(key, row);
  }
}
