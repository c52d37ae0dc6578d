// The simulator as a page uses it. Each method sends a request to the module that can answer it, and rejects with a `Refusal`.
import { keepTemplates, loadCatalogue, t } from '../shell/language.js';
import { compiled, site } from './files.js';
import { Panic, Refusal } from './refusal.js';
import { Thread } from './thread.js';

export { catalogue, scenarioText, site } from './files.js';
export { Refusal };

/**
 * @import { Finished, Imported, Judged, Loaded, Mistake, Options, Panicked, ShrinkProgress, Shrunk, Source, StepProgress, SweepProgress, Swept,
 *   TextFile } from './types.js'
 * @typedef {{ message: string, help: string, mistakes: Mistake[], elsewhere?: string }} Refused
 */

/** The module that imports files and judges histories. */
const FILES = 'files';
const SEARCH_SECONDS = 30;
/** Large histories and traces take longer than a run. */
const FILE_PATIENCE = 60;

/** The pattern that a text seems to name. The module that reads the text corrects a wrong guess. @param {Source} source */
function patternOf({ text }) {
  return /^[ \t]*pattern[ \t]*=[ \t]*["']([\w-]+)/m.exec(text)?.[1] ?? '';
}

/** The module of a pattern. For an unknown pattern any module will do, since it only has to name the mistake. @param {string} pattern */
async function moduleOf(pattern) {
  const { groups, modules } = await site();
  if (Object.hasOwn(groups, pattern)) return groups[pattern];
  return [groups.raft, ...Object.values(groups)].find((group) => modules[group]) ?? groups.raft;
}

/** @template T @param {Record<string, unknown>} answer @returns {T} */
function resultOf(answer) {
  keepTemplates(/** @type {Parameters<keepTemplates>[0]} */ (answer.templates));
  if (!answer.error) return /** @type {T} */ (answer);
  const { message, help, mistakes } = /** @type {Refused} */ (answer.error);
  throw new Refusal('input', message, help, mistakes);
}

export class Simulator {
  #thread = new Thread();
  #stops = 0;

  /** Fetches the module of a pattern before it is needed. @param {string} pattern */
  async prepare(pattern) {
    this.#thread.start();
    await compiled(await moduleOf(pattern));
  }

  /** Ends the running request and all that wait. */
  stop() {
    this.#stops += 1;
    this.#thread.stop();
  }

  /** Checks a scenario without running it. @param {Source} source @param {Options} [options] @returns {Promise<Loaded>} */
  load(source, options = {}) {
    return this.#ask(patternOf(source), { do: 'load', source }, options);
  }

  /**
   * Runs a scenario. `block` asks for the explorer's data and the failure card.
   * @param {Source} source @param {Options & { block?: boolean }} [options] @returns {Promise<Finished | Panicked>}
   */
  run(source, { block = false, ...options } = {}) {
    return this.#run(source, { do: 'run', block, card: block }, options);
  }

  /** Only the explorer's data of a run. @param {Source} source @param {Options} [options] */
  async block(source, options = {}) {
    const { block, summary } = await this.run(source, { ...options, block: true });
    if (!block) throw new Refusal('crash', summary.properties[0].seen ?? '', t`a run that panics has no picture`);
    return block;
  }

  /**
   * A quicker run, which explains no failure. `charts` asks for the sketch that the book's charts draw, and `gauges` for the summary's gauges.
   * @param {Source} source @param {Options & { charts?: boolean, gauges?: boolean }} [options]
   */
  figure(source, { charts, gauges, ...options } = {}) {
    return this.#run(source, { do: 'figure', charts, gauges }, options);
  }

  /** @param {Source} source @param {object} request @param {Options} options @returns {Promise<Finished | Panicked>} */
  async #run(source, request, options) {
    try {
      return await this.#ask(patternOf(source), { ...request, source }, options);
    } catch (error) {
      if (!(error instanceof Panic)) throw error;
      const broken = { name: 'no-panic', claim: t`No handler panics`, standing: 'broken', status: 'unmet', seen: error.message };
      return { panicked: true, block: null, summary: { verdict: 'fail', digest: '', properties: [broken] } };
    }
  }

  /**
   * @param {Source} source @param {Options<SweepProgress> & { seeds?: number, from?: number, failFast?: boolean }} [options]
   * @returns {Promise<Swept>}
   */
  async sweep(source, { seeds, from, failFast, seconds = SEARCH_SECONDS, ...options } = {}) {
    /** @type {SweepProgress | undefined} */
    let running;
    const onProgress = (/** @type {SweepProgress} */ progress) => {
      running = progress;
      options.onProgress?.(progress);
    };
    try {
      return await this.#ask(patternOf(source), { do: 'sweep', source, seeds, from, fail_fast: failFast }, { ...options, seconds, onProgress });
    } catch (error) {
      if (!(error instanceof Panic) || !running) throw error;
      return { summary: null, failure: { seed: running.seed, class: running.class, property: 'no-panic', seen: error.message } };
    }
  }

  /** @param {Source} source @param {Options<ShrinkProgress> & { property?: string, runs?: number }} [options] @returns {Promise<Shrunk>} */
  async shrink(source, { property, runs, seconds = SEARCH_SECONDS, ...options } = {}) {
    try {
      return await this.#ask(patternOf(source), { do: 'shrink', source, property, runs }, { ...options, seconds });
    } catch (error) {
      if (!(error instanceof Panic)) throw error;
      // The search was lost with the module's memory. The plan itself still shows the failure.
      return { text: (await this.load(source, { signal: options.signal })).text, summary: null };
    }
  }

  /**
   * The runs of one of several parts of `impact`, so that several simulators can share them.
   * @param {Source} source @param {[part: number, parts: number]} part @param {Options<StepProgress> & { lasts?: string }} [options]
   * @returns {Promise<{ measured: unknown[] }>}
   */
  measure(source, part, { lasts, ...options } = {}) {
    return this.#ask(patternOf(source), { do: 'measure', source, for: lasts, part }, options);
  }

  /**
   * The ranking of single failures, as `faultlab impact --json` prints it. What was `measured` is not run again.
   * @param {Source} source @param {Options<StepProgress> & { lasts?: string, cures?: number, measured?: unknown[] }} [options]
   * @returns {Promise<import('./types.js').Ranked>}
   */
  impact(source, { lasts, cures, measured, ...options } = {}) {
    return this.#ask(patternOf(source), { do: 'impact', source, for: lasts, cures, measured }, options);
  }

  /**
   * The highest rate that meets the objective, as `faultlab capacity --json` prints it.
   * @param {Source} source @param {Options<StepProgress> & { vary?: string, seeds?: number }} [options]
   * @returns {Promise<import('./types.js').Explained>}
   */
  capacity(source, { vary, seeds, ...options } = {}) {
    return this.#ask(patternOf(source), { do: 'capacity', source, vary, seeds }, options);
  }

  /** The JSON Schema of a pattern's files. @param {string} pattern @param {Options} [options] @returns {Promise<Record<string, unknown>>} */
  schema(pattern, options = {}) {
    return this.#ask(pattern, { do: 'schema', pattern }, options);
  }

  /**
   * @param {string} pattern The pattern that has the study. @param {string} name @param {Options & { set?: string[], trials?: number }} [options]
   * @returns {Promise<import('../../generator/draw/bars.js').Sheet>}
   */
  study(pattern, name, { set, trials, ...options } = {}) {
    return this.#ask(pattern, { do: 'study', name, set, trials }, options);
  }

  /**
   * One store of the CAP laboratory.
   * @param {string} pattern The store's pattern. @param {string} store @param {Options & { set?: string[] }} [options]
   * @returns {Promise<import('../../generator/draw/cap.js').Store>}
   */
  cap(pattern, store, { set, ...options } = {}) {
    return this.#ask(pattern, { do: 'cap', store, set }, options);
  }

  /** The scenario to edit, and the terms. @param {string} challenge The text of its file. @returns {Promise<import('./types.js').Brief>} */
  brief(challenge) {
    return this.#ask(patternOf({ text: challenge }), { do: 'challenge', challenge }, {});
  }

  /** @param {string} challenge The text of its file. @param {string} answer @returns {Promise<import('./types.js').Grade>} */
  grade(challenge, answer) {
    return this.#ask(patternOf({ text: challenge }), { do: 'challenge', challenge, answer }, {});
  }

  /** @param {TextFile} file @param {Options} [options] @returns {Promise<'import' | 'history' | 'scenario'>} */
  async recognise(file, options = {}) {
    return (await this.#askAboutFiles({ do: 'recognise', file }, options)).kind;
  }

  /** @param {TextFile[]} files @param {Options} [options] @returns {Promise<Imported>} */
  import(files, options = {}) {
    return this.#askAboutFiles({ do: 'import', files }, options);
  }

  /** @param {TextFile} file @param {Options & { model?: string }} [options] @returns {Promise<Judged>} */
  judge(file, { model, ...options } = {}) {
    return this.#askAboutFiles({ do: 'judge', file, model, page: true }, options);
  }

  /** @template [T={ kind: 'import' | 'history' | 'scenario' }] @param {object} request @param {Options} options @returns {Promise<T>} */
  async #askAboutFiles(request, options) {
    return resultOf(await this.#thread.ask(FILES, request, { patience: FILE_PATIENCE, ...options }));
  }

  /** @template T, Progress @param {string} pattern @param {object} request @param {Options<Progress>} options @returns {Promise<T>} */
  async #ask(pattern, request, options) {
    const stops = this.#stops;
    const patterns = Object.keys((await site()).groups);
    const askFor = async (/** @type {string} */ name) => {
      const module = await moduleOf(name);
      if (stops !== this.#stops) throw new Refusal('stopped', t`the run was stopped`);
      const texts = patterns.includes(name) && loadCatalogue(`patterns/${name}`);
      return this.#thread.ask(module, { ...request, patterns }, options).finally(() => texts);
    };
    const answer = await askFor(pattern);
    const elsewhere = /** @type {Refused | undefined} */ (answer.error)?.elsewhere;
    return resultOf(elsewhere ? await askFor(elsewhere) : answer);
  }
}
