// A run as the fragment of a link. The guide to the playground has the format. A link is a stranger's input.

/** The most bytes of a scenario in a link. */
export const MOST_BYTES = 256 * 1024;
/** Compressed bytes go in by so many, since a few of them can become a thousand times as many. */
const SIP = 1024;
const KEYS = ['toml', 'scenario', 'variant', 'set', 'seed', 'class', 'version', 'digest', 'at'];

/** @typedef {{text?: string, scenario?: string, variant?: string, set: string[], seed?: number, class?: string, version: string, digest: string, at?: number}} Link */

export class BadLink extends Error {
  /** @param {'damaged' | 'large'} reason */
  constructor(reason) {
    super(reason);
    this.reason = reason;
  }
}

/** @param {{text: string, version: string, digest: string, at: number}} run `at` is in nanoseconds. @returns {Promise<string>} Without the `#`. */
export async function writeLink({ text, version, digest, at }) {
  const plain = new Blob([text]);
  if (plain.size > MOST_BYTES) throw new BadLink('large');
  const bytes = new Uint8Array(await new Response(plain.stream().pipeThrough(new CompressionStream('deflate'))).arrayBuffer());
  const toml = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  // The scenario comes last: a link that was cut short is then seen to be damaged.
  return new URLSearchParams({ version, ...(digest && { digest }), at: String(Math.round(at) / 1e9), toml }).toString();
}

/** @param {string} fragment Without the `#`. @returns {Promise<Link | null>} `null` if it is no link, nor the beginning of one. */
export async function readLink(fragment) {
  const given = new URLSearchParams(fragment);
  const [toml, scenario, seed] = ['toml', 'scenario', 'seed'].map((key) => given.get(key) ?? undefined);
  // A link may be cut in the middle of a key.
  if (![...given.keys()].some((key) => KEYS.some((known) => known.startsWith(key)))) return null;
  if (toml === undefined && scenario === undefined) throw new BadLink('damaged');
  if (scenario !== undefined && !/^[\w-]+(\/[\w-]+)+$/.test(scenario)) throw new BadLink('damaged');
  if (seed !== undefined && !/^\d{1,15}$/.test(seed)) throw new BadLink('damaged');
  const at = Number.parseFloat(given.get('at') ?? '');
  return {
    text: toml === undefined ? undefined : await unpack(toml),
    scenario,
    variant: given.get('variant') ?? undefined,
    set: given.getAll('set'),
    seed: seed === undefined ? undefined : Number(seed),
    class: given.get('class') ?? undefined,
    version: (given.get('version') ?? '').slice(0, 32),
    digest: /^[0-9a-f]{8,64}$/.exec(given.get('digest') ?? '')?.[0] ?? '',
    at: Number.isFinite(at) ? Math.round(at * 1e9) : undefined,
  };
}

/** Stops as soon as the text is too long. @param {string} letters */
async function unpack(letters) {
  try {
    const bytes = Uint8Array.from(atob(letters.replaceAll('-', '+').replaceAll('_', '/')), (letter) => letter.charCodeAt(0));
    let given = 0;
    const source = new ReadableStream({
      pull: (stream) => (given < bytes.length ? stream.enqueue(bytes.slice(given, (given += SIP))) : stream.close()),
    });
    const reader = source.pipeThrough(new DecompressionStream('deflate')).getReader();
    const decoder = new TextDecoder('utf-8', { fatal: true });
    let text = '';
    let size = 0;
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      size += next.value.length;
      if (size > MOST_BYTES) {
        await reader.cancel();
        throw new BadLink('large');
      }
      text += decoder.decode(next.value, { stream: true });
    }
    return text + decoder.decode();
  } catch (error) {
    throw error instanceof BadLink ? error : new BadLink('damaged');
  }
}
