// The texts that the command looks up for `--lang`: those of the lessons, the openings of patterns, and its own few words.
import fs from 'node:fs';
import { join } from 'node:path';
import { parse } from 'smol-toml';
import { ROOT, ask, read } from '../faultlab.js';
import { hasWords, normalised } from './message.js';

/**
 * @typedef {import('./sources.js').Message} Message
 * @typedef {{ title?: string, summary?: string, story?: string, check?: { asks: string }[], scenario?: Record<string, { title?: string }>,
 *   question?: { asks: string, why: string }[], experiment?: { title: string, asks: string[] }, advice?: { look: string, hints: string[] }[],
 *   plan?: { defences: Record<string, string> } }} Syllabus
 */

const COURSE = 'lessons/course';

/** The folders whose code calls `tr` or `fill`. */
const CODE = ['crates/cli/src/challenge', 'crates/cli/src/explain', 'crates/cli/src/store', 'lessons/src', 'lessons/src/lab', 'lessons/src/language'];

/** The headings of `lab list`. */
const TOPICS = ['Basics', 'Calls', 'Discovery', 'Agreement', 'Data', 'Transactions', 'Operations', 'Project'];

/** A string in Rust. */
const STRING = /"(?:[^"\\]|\\[^])*"/g;

/** @param {string} string As Rust has it, where a backslash joins lines. @returns {string} */
const valueOf = (string) => JSON.parse(string.replace(/\\\n\s*/g, '').replaceAll('\n', ' ').replaceAll('\\\'', '\''));

/** @param {string} file @param {(string | undefined)[]} texts @returns {Message[]} */
function messagesOf(file, texts) {
  const paragraphs = texts.flatMap((text) => text?.trim().split('\n\n') ?? []).map(normalised);
  return paragraphs.filter(hasWords).map((msgid) => ({ msgid, file, exact: true }));
}

/** @param {string} path */
function textsOfSyllabus(path) {
  /** @type {Syllabus} */
  const { title, summary, story, check = [], scenario = {}, question = [], experiment, advice = [], plan } = parse(read(path));
  return [
    title, summary, story,
    ...check.map(({ asks }) => asks),
    ...Object.values(scenario).map((one) => one.title),
    ...question.flatMap(({ asks, why }) => [asks, why]),
    experiment?.title, ...experiment?.asks ?? [],
    ...advice.flatMap(({ look, hints }) => [look, ...hints]),
    ...Object.values(plan?.defences ?? {}),
  ];
}

/** The advice in a `mistakes.rs`. @param {string} path */
function textsOfMistakes(path) {
  const code = fs.existsSync(join(ROOT, path)) ? read(path) : '';
  const advice = code.match(new RegExp(`look:\\s*${STRING.source},\\s*hints:\\s*\\[(?:\\s*${STRING.source},?)+`, 'g')) ?? [];
  return advice.flatMap((one) => one.match(STRING) ?? []).map(valueOf);
}

/** What `faultlab explain PATTERN` begins with. */
function openings() {
  return ask('list').patterns.flatMap((/** @type {{ name: string }} */ { name }) => {
    const { summary, essay } = ask('explain', name);
    return [summary, essay.split('\n\n')[0].replaceAll('**', '').replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')];
  });
}

/** @returns {Message[]} */
export function commandMessages() {
  const lessons = fs.readdirSync(join(ROOT, COURSE)).filter((name) => fs.existsSync(join(ROOT, COURSE, name, 'lesson.toml')));
  const code = CODE.flatMap((folder) => fs.readdirSync(join(ROOT, folder)).filter((name) => name.endsWith('.rs')).map((name) => read(`${folder}/${name}`))).join('\n');
  const calls = [...code.matchAll(new RegExp(`\\b(?:tr|fill)\\(\\s*(${STRING.source})`, 'g'))];
  return [
    ...messagesOf('lab/advice', textsOfSyllabus(`${COURSE}/advice.toml`)),
    ...lessons.flatMap((name) => {
      return messagesOf(`lab/${name.replaceAll('_', '-')}`, [...textsOfSyllabus(`${COURSE}/${name}/lesson.toml`), ...textsOfMistakes(`${COURSE}/${name}/mistakes.rs`)]);
    }),
    ...messagesOf('command', [...calls.map(([, string]) => valueOf(string)), ...TOPICS, ...openings()]),
  ];
}
