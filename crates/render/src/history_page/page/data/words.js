// Operations in words, as `faultlab judge` writes them.
import { NONE, OUTCOME } from './history.js';
import { T } from '../text/strings.js';

/** What a process is called: a number alone says too little. */
export function processName(history, process) {
  const name = history.head.processes[process];
  return /^\d+$/.test(name) ? T.process(name) : name;
}

export function keyName(history, key) {
  return key === NONE ? '' : history.head.keys[key];
}

/** What was asked and answered: `write x 5`, `read x → 5`. @param {boolean} [withKey] */
export function asked(history, row, withKey = true) {
  const parts = [history.head.functions[history.function[row]]];
  const argument = history.texts.get(history.argument[row]);
  const answer = history.texts.get(history.answer[row]);
  if (withKey && history.key[row] !== NONE) parts.push(keyName(history, history.key[row]));
  if (isTransaction(history)) return outcomeOf(history, row, history.outcome[row] === OUTCOME.OK ? answer : argument);
  if (argument !== 'nil') parts.push(argument);
  const text = parts.join(' ');
  // Many recorders repeat the argument as the answer; that tells nothing.
  const silent = argument !== 'nil' && (answer === argument || answer === 'nil');
  return outcomeOf(history, row, history.outcome[row] !== OUTCOME.OK || silent ? text : `${text} → ${answer}`);
}

function outcomeOf(history, row, text) {
  const { outcome } = history;
  return outcome[row] === OUTCOME.OK ? text : `${text} → ${outcome[row] === OUTCOME.FAILED ? T.failedShort : T.unknownShort}`;
}

/** Whether operations are transactions: their answers repeat what was asked. */
export function isTransaction(history) {
  return history.head.transactions;
}
