// The runs that pages name, such as `services/overload#CoDel`, and the numbers that they give.
import fs from 'node:fs';
import { join } from 'node:path';
import { parse } from 'smol-toml';
import { cached, faultlab, inScratchFolder, keep, pattern, read } from './faultlab.js';
import { brokenOf, mostOf, numbersOf, standingOf } from './numbers.js';
import { sketchOf } from './sketch.js';
import { Mistake, oneOf } from './text.js';

/** @typedef {import('./numbers.js').Summary} Summary */

/** The exit code of a run that was stopped. */
const UNKNOWN = 4;

/** The variant that every scenario with a planted bug has. */
const FIXED = 'without the bug';
const WITHOUT_THE_BUG = ['config.bug=', 'expect='];

/** With the usual limit, the charts of long runs would end early. */
const WHOLE_TRACE = 'limits.trace=2000000';

/** @param {string[]} changes */
const asOptions = (changes) => changes.flatMap((change) => ['--set', change]);

/** One run. Nothing is simulated before it is asked for. */
export class Run {
  /** @param {string} name */
  constructor(name) {
    const [scenario, variant = ''] = name.split('#');
    this.name = name;
    this.scenario = scenario;
    this.variant = variant;
    this.text = read(`scenarios/${scenario}.toml`);
  }

  /** Whether the file has this variant. */
  get exists() {
    return ['', FIXED, ...Object.keys(parse(this.text, { integersAsBigInt: true }).variants ?? {})].includes(this.variant);
  }

  /** What a reader types to repeat it. */
  get command() {
    if (this.variant === FIXED) return `faultlab run ${this.scenario} ${asOptions(WITHOUT_THE_BUG).join(' ')}`;
    return `faultlab run ${this.variant ? `'${this.name}'` : this.name}`;
  }

  /** The run as sliders change it. A change may not suit the file's other variants, so they are left out where that is possible. */
  get source() {
    const isFixed = this.variant === FIXED;
    const variant = isFixed ? '' : this.variant;
    const alone = !variant && 'variants' in parse(this.text, { integersAsBigInt: true }) ? ['variants='] : [];
    return { scenario: this.scenario, variant, set: [...alone, ...(isFixed ? WITHOUT_THE_BUG : [])] };
  }

  /** The value that the file gives a setting in this run. @param {string} key As in `fault.0.at`. */
  setting(key) {
    const file = parse(this.text, { integersAsBigInt: true });
    /** @param {unknown} table @param {string[]} keys @returns {unknown} */
    const find = (table, keys) => keys.reduce((inner, part) => (typeof inner === 'object' ? Object(inner)[part] : undefined), table);
    const value = find(file, ['variants', this.variant, ...key.split('.')]) ?? find(file, key.split('.'));
    return value === undefined ? undefined : String(value);
  }

  /** The digest of this run with other settings. @param {string[]} changes @returns {string} */
  digestWith(...changes) {
    const { scenario, variant, set } = this.source;
    const args = ['run', `scenarios/${scenario}.toml#${variant}`, ...asOptions([...set, ...changes]), '--json', '--no-files'];
    return cached([...args, this.text], () => JSON.parse(faultlab(args, [UNKNOWN])).digest);
  }

  /** @returns {Summary} */
  get summary() {
    return cached(this.#key('summary'), () => this.#simulate(['--no-files']));
  }

  get sketch() {
    return cached(this.#key('sketch'), () => this.#trace().sketch);
  }

  get messages() {
    return cached(this.#key('messages'), () => this.#trace().messages);
  }

  get broken() {
    return brokenOf(this.summary);
  }

  /** @param {string} property */
  standingOf(property) {
    return standingOf(this.summary, property);
  }

  /** A number of the run, with its unit. @param {string} name */
  number(name) {
    const gauges = pattern(this.summary.pattern).gauges.map((gauge) => `most:${gauge.name}`);
    // Only a run with a trace watches gauges.
    if (gauges.includes(name)) return mostOf(this.summary.gauges ?? cached(this.#key('gauges'), () => this.#trace().gauges), name);
    const numbers = numbersOf(this.summary);
    oneOf(`number in ${this.name} called`, name, [...Object.keys(numbers), ...gauges]);
    return numbers[name];
  }

  /** @param {string} part */
  #key(part) {
    return [part, this.text, this.variant, part === 'summary' ? '' : read('book/generator/sketch.js')];
  }

  /** One run with a trace gives all answers. */
  #trace() {
    return inScratchFolder((folder) => {
      const summary = this.#simulate(['--no-page', '--out', folder, ...asOptions([WHOLE_TRACE])]);
      keep(this.#key('summary'), summary);
      const trace = fs.readdirSync(folder, { recursive: true }).map(String).find((path) => path.endsWith('trace.jsonl'));
      const reduced = sketchOf(fs.readFileSync(join(folder, String(trace)), 'utf8'));
      keep(this.#key('sketch'), reduced.sketch);
      keep(this.#key('messages'), reduced.messages);
      return { ...reduced, gauges: summary.gauges ?? {} };
    });
  }

  /** @param {string[]} options @returns {Summary} */
  #simulate(options) {
    const file = `scenarios/${this.scenario}.toml#`;
    const scenario = this.variant === FIXED ? [file, ...asOptions(WITHOUT_THE_BUG)] : [file + this.variant];
    const summary = JSON.parse(faultlab(['run', ...scenario, '--json', ...options]));
    if (summary.verdict !== 'pass') throw new Mistake(`${this.name} does not go as its [expect] says: try \`${this.command}\``);
    return summary;
  }
}

/** The fewest commands that repeat some runs: a file runs with all its variants. @param {Run[]} runs */
export function commandsOf(runs) {
  const isCovered = (/** @type {Run} */ run) => !['', FIXED].includes(run.variant) && runs.some(({ name }) => name === run.scenario);
  return runs.filter((run) => !isCovered(run)).map((run) => run.command);
}

/** Replaces each `{{ok of services/overload}}` by its number. @param {string} text */
export function fillInNumbers(text) {
  return text.replace(/\{\{([^{}]+?) of ([\w/]+(?:#[^{}]+)?)\}\}/g, (_, name, run) => new Run(run).number(name));
}
