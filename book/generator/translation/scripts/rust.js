// The sentences in Rust code. The simulator hands them to the browser as templates with values.
import fs from 'node:fs';
import { join } from 'node:path';
import { ROOT, read } from '../../faultlab.js';

/** Comments, characters and raw strings are matched too, since they may contain quotes. */
const TOKEN = /\/\/.*|'(?:\\.|[^\\'])'|\br(#*)"[^]*?"\1|"(?<string>(?:\\[^]|[^\\"])*)"/g;
const PLACEHOLDERS = /\{\{|\}\}|\{[^{}]*\}/g;
/** What stands before the word in `count(3, "seed")`, which makes a template of it. */
const COUNT = /(?<![.\w])count\((?!\s*")(?:[^()]|\((?:[^()]|\([^()]*\))*\))+,\s*$/;

/** The Rust files below a folder, without tests. @param {string} folder */
export function rustFiles(folder) {
  const names = fs.readdirSync(join(ROOT, folder), { recursive: true }).map(String);
  return names.filter((name) => name.endsWith('.rs') && !/(^|\/)tests[/.]/.test(name)).sort().map((name) => `${folder}/${name}`);
}

/** The template that `text!` makes of a format string. @param {string} string */
function formOf(string) {
  /** @type {string[]} */
  const names = [];
  const text = string.replace(PLACEHOLDERS, (piece) => (['{{', '}}'].includes(piece) ? piece[0] : `{${names.push(piece.replace(/[{}]/g, ' ').trim()) - 1}}`));
  return { text, note: names.flatMap((name, place) => (name ? [`{${place}}: ${name}`] : [])).join('\n') };
}

/**
 * The templates of some Rust code, and its other strings that have spaces and words, or also single words.
 * What `format!` has made cannot be translated, so its strings are left out unless they are asked for.
 * `before` is the code of their statement up to them.
 * @param {string} source @returns {(import('./interface.js').Text & { before: string, isTemplate?: boolean })[]}
 */
export function stringsOf(source, { withSingleWords = false, withFormats = false } = {}) {
  const [code] = source.split(/#\[cfg\(test\)\]\s*mod \w+ \{/);
  return [...code.matchAll(TOKEN)].flatMap(({ groups, index }) => {
    const string = groups?.string?.replace(/\\\n\s*/g, '').replaceAll('\\n', ' ').replace(/\\(.)/g, '$1') ?? '';
    const before = code.slice(code.lastIndexOf(';', index) + 1, index);
    const isForDevelopers = /(?:assert\w*!|panic!|unreachable!)\(|\.expect\(\s*$/.test(before);
    const isFormat = /(?:format(?:_args)?!\(|write!\(\s*f,)\s*$/.test(before);
    if (isForDevelopers || !/[a-z]{2}/.test(string) || (isFormat && !withFormats)) return [];
    if (/\btext!\(\s*$/.test(before)) return /[a-z]{2}/.test(formOf(string).text) ? [{ ...formOf(string), before, isTemplate: true }] : [];
    if (COUNT.test(before)) return [string, `${string}s`].map((things) => ({ text: `{0} ${things}`, before, isTemplate: true }));
    return withSingleWords || string.includes(' ') ? [{ text: string, before }] : [];
  });
}

/** @param {string[]} paths */
export const stringsIn = (paths) => paths.flatMap((path) => stringsOf(read(path)));

/** @param {string[]} paths */
export const templatesIn = (paths) => stringsIn(paths).filter(({ isTemplate }) => isTemplate);

/** A string with fewer words is more likely a name or a key. @param {{ text: string }} string */
export const isPhrase = ({ text }) => (text.match(/[a-z]{2,}/gi) ?? []).length >= 2 && text.replace(/\W/g, '').length >= 8;

/**
 * The folder with the sources of a group of patterns.
 * @param {string} group
 */
export const sourcesOf = (group) => (group === 'programs' ? 'crates/programs/src' : `crates/patterns/${group}/src`);
