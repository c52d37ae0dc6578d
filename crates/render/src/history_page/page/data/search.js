// Finding operations by what they say.
import { asked, processName } from './words.js';

/** The rows whose words contain all that was typed, in order. @returns {Int32Array} */
export function search(history, letters) {
  const words = letters.toLowerCase().split(/\s+/).filter(Boolean);
  const found = [];
  if (words.length === 0) return new Int32Array(0);
  for (let row = 0; row < history.count; row++) {
    const text = `${processName(history, history.process[row])} ${asked(history, row)}`.toLowerCase();
    if (words.every((word) => holds(text, word))) found.push(row);
  }
  return Int32Array.from(found);
}

/** A number is a whole one: who asks for 5 does not look for 15. */
function holds(text, word) {
  if (!/^-?\d+$/.test(word)) return text.includes(word);
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    if (!/[\w-]/.test(text[at - 1] ?? ' ') && !/\w/.test(text[at + word.length] ?? ' ')) return true;
  }
  return false;
}
