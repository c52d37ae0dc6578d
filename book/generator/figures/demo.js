// What sweeps found in a demo, as its README records it. `demos/test.py` keeps that record true.
import { read } from '../faultlab.js';
import { checkKeys } from '../pages.js';
import { blocks, fenced, oneOf } from '../text.js';

const SWEEP = /^\$ faultlab sweep \S+#(\S*) .*\n(?:(?!\$ |```).*\n)*/gm;

/**
 * @param {{ name: string, variants?: string[] }} block The folder in `demos/`, and the variants
 *   of its scenario that belong to this page. Without them it shows all.
 */
export function demo(block) {
  checkKeys(block, ['name', 'variants?']);
  const folder = `demos/${block.name}`;
  const sweeps = new Map([...read(`${folder}/README.md`).matchAll(SWEEP)].map(([text, variant]) => [variant, text]));
  const recorded = [...sweeps.keys()].filter(Boolean);
  const variants = block.variants ?? recorded;
  for (const variant of variants) oneOf('variant', variant, recorded);
  // The file without a variant is the right version, and comes last.
  const shown = [...variants, ''].map((variant) => sweeps.get(variant)).join('');
  return blocks(
    fenced('text', `$ cd ${folder}\n$ go build -o bin/ .\n${shown.trim()}`),
    `<small>\`${folder}/README.md\`</small>`,
  );
}
