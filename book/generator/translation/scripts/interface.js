// The texts that scripts have themselves: each t`..`, and each translated('..') with a literal.
import fs from 'node:fs';
import { join } from 'node:path';
import { parse } from 'acorn';
import { ROOT, read } from '../../faultlab.js';

/** @typedef {{ text: string, note?: string, key?: string }} Text It is looked up by its `key`, if the page words it differently. */

const EXPLORER = 'crates/render/src/explorer/page';

/** The scripts of each part, as files and folders. A page loads only the parts that it runs. */
export const PARTS = {
  explorer: [EXPLORER],
  playground: ['book/web/playground', 'book/web/landing', 'book/web/story.js', 'book/web/story', 'book/web/simulator', 'book/web/shell'],
  architecture: ['book/web/architecture'],
  figures: ['book/web/figures', 'book/web/story', 'book/generator/draw', 'book/web/simulator'],
  lesson: ['book/web/lesson.js', 'book/web/lesson', 'book/web/simulator', 'book/web/shell'],
  page: ['book/theme'],
};

/** @param {string} path */
function scriptsIn(path) {
  if (path.endsWith('.js')) return [path];
  const names = fs.readdirSync(join(ROOT, path), { recursive: true }).map(String);
  return names.filter((name) => name.endsWith('.js')).sort().map((name) => `${path}/${name}`);
}

/** A piece of a syntax tree, and all nodes below it. @param {unknown} piece @returns {import('acorn').AnyNode[]} */
function nodesIn(piece) {
  if (typeof piece !== 'object' || piece === null) return [];
  const below = Object.values(piece).flatMap(nodesIn);
  return 'type' in piece ? [/** @type {import('acorn').AnyNode} */ (piece), ...below] : below;
}

/** @param {string} source @returns {Text[]} */
export function textsOfScript(source) {
  const isNamed = (/** @type {import('acorn').AnyNode} */ node, /** @type {string} */ name) => node.type === 'Identifier' && node.name === name;
  return nodesIn(parse(source, { ecmaVersion: 'latest', sourceType: 'module' })).flatMap((node) => {
    if (node.type === 'TaggedTemplateExpression' && isNamed(node.tag, 't')) {
      const text = node.quasi.quasis.map(({ value }, place) => (place > 0 ? `{${place - 1}}` : '') + value.cooked).join('');
      const note = node.quasi.expressions.map(({ start, end }, place) => `{${place}}: ${source.slice(start, end).slice(0, 50)}`).join('\n');
      return [{ text, note }];
    }
    const [given] = node.type === 'CallExpression' && isNamed(node.callee, 'translated') ? node.arguments : [];
    return given?.type === 'Literal' ? [{ text: String(given.value), note: '' }] : [];
  });
}

/** @param {string[]} paths */
export function textsOfScripts(paths) {
  return paths.flatMap(scriptsIn).flatMap((path) => textsOfScript(read(path)));
}
