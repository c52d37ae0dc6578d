// What a lesson's page gets from the lab: the texts that the command shows too, the choices of the quiz, and the words of a case that fails.
import fs from 'node:fs';
import { join } from 'node:path';
import { parse } from 'smol-toml';
import { withoutCommands } from '../../../web/lesson/commands.js';
import { ROOT, read } from '../../faultlab.js';
import { commandMessages } from '../command.js';
import { translated } from '../html.js';
import { stringsOf } from './rust.js';

/** @typedef {import('./interface.js').Text} Text */

const COURSE = 'lessons/course';

/** The texts of each lesson by its name. `advice` has those for mistakes that every lesson can have. @returns {Map<string, Text[]>} */
export function labTexts() {
  const messages = commandMessages();
  /** @param {string} name @returns {Text[]} */
  const ofCommand = (name) => messages.filter(({ file }) => file === `lab/${name}`).map(({ msgid }) => ({ text: withoutCommands(msgid), key: msgid }));
  const folders = fs.readdirSync(join(ROOT, COURSE)).filter((folder) => fs.existsSync(join(ROOT, COURSE, folder, 'lesson.toml'))).sort();
  const texts = new Map([['advice', ofCommand('advice')]]);
  for (const folder of folders) {
    const name = folder.replaceAll('_', '-');
    texts.set(name, [...ofCommand(name), ...choices(folder), ...cases(folder)]);
  }
  return texts;
}

/** @param {string} folder @returns {Text[]} */
function choices(folder) {
  const { question = [] } = /** @type {{ question?: { choices?: string[] }[] }} */ (parse(read(`${COURSE}/${folder}/lesson.toml`)));
  return question.flatMap((one) => one.choices ?? []).map((text) => ({ text, note: 'A choice in the quiz' }));
}

/** @param {string} folder @returns {Text[]} */
function cases(folder) {
  // A project has no exercise of its own.
  if (!fs.existsSync(join(ROOT, COURSE, folder, 'generated.rs'))) return [];
  const own = `${COURSE}/${folder}/cases.rs`;
  // A short lesson has its cases in one function.
  const code = fs.existsSync(join(ROOT, own)) ? read(own) : /^fn cases\([^]*?^\}/m.exec(read(`${COURSE}/${folder}/mod.rs`))?.[0] ?? '';
  return [...stringsOf(code), ...stringsOf(read(`${COURSE}/${folder}/generated.rs`))];
}

/** The comments of the exercise on a lesson's page. The exercise in JavaScript has the same. @param {string} html */
export function comments(html) {
  /** @type {Text[]} */
  const texts = [];
  /** @type {import('../html.js').Translator['translate']} */
  const translate = (text, { tag }) => {
    // The comment of the trait loses its first sentence.
    if (tag === 'comment') texts.push({ text: text.replace(/^The missing part\. ?/, '') });
    return undefined;
  };
  for (const code of html.match(/<pre><code class="language-rust[^]*?<\/pre>/g) ?? []) translated(code, { translate, comments: true });
  return texts;
}
