// A scenario's text with its outline, and the edits of that text. `crates/ops/src/api/architecture` does the work.
import { start } from '../simulator/module.js';

/**
 * @import { Outline, Step } from '../simulator/types.js'
 * @typedef {Step[]} Path Keys, and positions in lists.
 */

/** The clients. No service can have this name. */
export const USERS = '*';

/** @type {(request: object) => Record<string, unknown>} */
let ask;

/** The module runs in the page's own thread, so that the drawing follows each key at once. @param {WebAssembly.Module} module */
export async function useModule(module) {
  ask = await start(module);
}

/** @param {unknown} value */
export const keysOf = (value) => (typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : []);

/** @param {unknown} value @param {Path} path @returns {unknown} */
function valueAt(value, path) {
  return path.reduce((inner, key) => (typeof inner === 'object' && inner !== null && Object.hasOwn(inner, key) ? Object(inner)[key] : undefined), value);
}

/** Each edit returns the new text, or throws. */
export class System {
  /** Throws if the text is no TOML. @param {string} text */
  constructor(text) {
    this.text = text;
    this.outline = /** @type {Outline} */ (this.#ask({ do: 'outline' }));
    this.parts = new Map(this.outline.boxes.map((part) => [part.name, part]));
    this.calls = this.outline.arrows;
  }

  /** A setting as the simulator sees it. @param {Path} path */
  get(...path) {
    return valueAt(this.outline.settings, path);
  }

  /** What a `service`, a `queue`, the `workload` or a `call` has if the text does not say it. @param {Path} path */
  usual(...path) {
    return String(valueAt(this.outline.defaults, path));
  }

  /** @param {Path} path @param {unknown} value `undefined` removes the setting. */
  set(path, value) {
    return this.#edit({ do: 'set', path, value });
  }

  /** @param {string} name */
  addService(name) {
    return this.set(['config', 'services', name], { time: '5ms' });
  }

  /** @param {string} from @param {string} to */
  connect(from, to) {
    return this.#edit({ do: 'connect', from, to });
  }

  /** @param {string} from @param {string} to */
  disconnect(from, to) {
    return this.#edit({ do: 'disconnect', from, to });
  }

  /** @param {string} name @param {string} to */
  rename(name, to) {
    return this.#edit({ do: 'rename', name, to });
  }

  /** Also deletes the calls and faults that name it. @param {string} name */
  delete(name) {
    return this.#edit({ do: 'delete', name });
  }

  /** @param {object} request */
  #edit(request) {
    return String(this.#ask(request).text);
  }

  /** @param {object} request */
  #ask(request) {
    const answer = ask({ ...request, text: this.text });
    if (answer.error) throw new Error(Object(answer.error).message);
    return answer;
  }
}
