// The sentences in Rust code. The simulator fills them in, and the browser recognises them by their form.
import fs from 'node:fs';
import { join } from 'node:path';
import { ROOT, read } from '../../faultlab.js';

/** Comments, characters and raw strings are matched too, since they may contain quotes. */
const TOKEN = /\/\/.*|'(?:\\.|[^\\'])'|\br(#*)"[^]*?"\1|"(?<string>(?:\\[^]|[^\\"])*)"/g;
const PLACEHOLDERS = /\{\{|\}\}|(?:\{[^{}]*\})+/g;

/** The Rust files below a folder, without tests. @param {string} folder */
export function rustFiles(folder) {
  const names = fs.readdirSync(join(ROOT, folder), { recursive: true }).map(String);
  return names.filter((name) => name.endsWith('.rs') && !/(^|\/)tests[/.]/.test(name)).sort().map((name) => `${folder}/${name}`);
}

/** A format string with numbered placeholders. Neighbours become one, since nothing tells where the first ends. @param {string} string */
function formOf(string) {
  /** @type {string[]} */
  const names = [];
  const text = string.replace(PLACEHOLDERS, (piece) => (['{{', '}}'].includes(piece) ? piece[0] : `{${names.push(piece.replace(/[{}]/g, ' ').trim()) - 1}}`));
  return { text, note: names.flatMap((name, place) => (name ? [`{${place}}: ${name}`] : [])).join('\n') };
}

/**
 * The strings of some Rust code that have spaces and words, or also single words. `before` is the code of their statement up to them.
 * @param {string} source @returns {(import('./interface.js').Text & { before: string })[]}
 */
export function stringsOf(source, withSingleWords = false) {
  const [code] = source.split(/#\[cfg\(test\)\]\s*mod \w+ \{/);
  return [...code.matchAll(TOKEN)].flatMap(({ groups, index }) => {
    const string = groups?.string?.replace(/\\\n\s*/g, '').replaceAll('\\n', ' ').replace(/\\(.)/g, '$1') ?? '';
    const before = code.slice(code.lastIndexOf(';', index) + 1, index);
    const isForDevelopers = /(?:assert\w*!|panic!|unreachable!)\(|\.expect\(\s*$/.test(before);
    if (isForDevelopers || !/[a-z]{2}/.test(string) || !(withSingleWords || string.includes(' '))) return [];
    return [{ ...(/(?:format(?:_args)?!\(|write!\(\s*f,)\s*$/.test(before) ? formOf(string) : { text: string }), before }];
  });
}

/** @param {string[]} paths */
export const stringsIn = (paths) => paths.flatMap((path) => stringsOf(read(path)));

/** A form with fewer words would fit too many texts. @param {{ text: string }} form */
export const isDistinct = ({ text }) => (text.match(/[a-z]{2,}/gi) ?? []).length >= 2 && text.replace(/\{\d+\}|\W/g, '').length >= 8;

/**
 * The folder with the sources of a group of patterns.
 * @param {string} group
 */
export const sourcesOf = (group) => (group === 'programs' ? 'crates/programs/src' : `crates/patterns/${group}/src`);
