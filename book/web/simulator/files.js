// The files that `generator/bundle.js` puts beside the scripts. Each is fetched once.
import { t } from '../shell/language.js';
import { Refusal } from './refusal.js';

/** @type {Map<string, Promise<unknown>>} */
const fetched = new Map();

/** The address of a file beside the scripts. @param {string} path */
export function addressOf(path) {
  return new URL(path, import.meta.url);
}

/** @template T @param {string} path @param {(response: Response) => Promise<T>} read @param {Refusal} [missing] What it means if there is no such file. @returns {Promise<T>} */
function get(path, read, missing) {
  const load = async () => {
    try {
      const response = await fetch(addressOf(path));
      if (response.status === 404 && missing) throw missing;
      if (!response.ok) throw new Error(`status ${response.status}`);
      return await read(response);
    } catch (error) {
      fetched.delete(path);
      if (error === missing) throw error;
      throw new Refusal('unavailable', t`${path} cannot be loaded (${error instanceof Error ? error.message : error})`, t`reload the page`);
    }
  };
  if (!fetched.has(path)) fetched.set(path, load());
  return /** @type {Promise<T>} */ (fetched.get(path));
}

/** @returns {Promise<import('./types.js').Site>} */
export function site() {
  return get('site.json', (response) => response.json());
}

/** The patterns with their scenarios and planted bugs. @returns {Promise<import('./types.js').Pattern[]>} */
export function catalogue() {
  return get('catalogue.json', (response) => response.json());
}

/** The challenges, the easy ones first. @returns {Promise<import('./types.js').Challenge[]>} */
export function challenges() {
  return get('challenges.json', (response) => response.json());
}

/** The page of the catalogue that has each story. @returns {Promise<Record<string, string>>} */
export function storyPages() {
  return get('stories.json', (response) => response.json());
}

/** @param {string} name Such as `raft/leader_isolated`. It may come from a link. */
export async function scenarioText(name) {
  const missing = new Refusal('input', t`there is no scenario "${name.slice(0, 80)}"`, t`the playground lists all under Scenarios`);
  if (!/^\w+(\/\w+)+$/.test(name)) throw missing;
  return get(`scenarios/${name}.toml`, (response) => response.text(), missing);
}

/** A module, ready to be started. @param {string} name */
export async function compiled(name) {
  const help = t`the command \`faultlab\` does the same on your machine`;
  if (typeof WebAssembly === 'undefined') throw new Refusal('unavailable', t`this browser runs no WebAssembly`, help);
  const file = (await site()).modules[name];
  if (!file) throw new Refusal('unavailable', t`this site was built without the module \`${name}\``, help);
  return get(file, async (response) => WebAssembly.compile(await unpacked(await response.arrayBuffer())));
}

/** Modules are stored compressed, since not every host compresses them. Some hosts make the browser unpack them. @param {ArrayBuffer} bytes */
function unpacked(bytes) {
  const isGzip = new Uint8Array(bytes)[0] === 0x1f;
  return isGzip ? new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer() : bytes;
}
