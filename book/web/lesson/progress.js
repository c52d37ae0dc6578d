// The reader's progress, which stays in this browser.
import { recall, remember } from '../shell/storage.js';

/**
 * @typedef {object} Standing How far the reader is with a lesson.
 * @property {boolean} [passed] Whether all checks passed once.
 * @property {string} [at] The name of what failed last.
 * @property {number} [step] How many hints were read about it.
 * @property {number} [score] The best grade, of 100.
 * @property {Record<string, string>} [said] What the reader has answered in the quiz, by the question.
 */

/** @param {string} exercise */
export const answerKey = (exercise) => `faultlab-answer-${exercise}`;

/** @param {string} lesson */
const standingKey = (lesson) => `faultlab-lesson-${lesson}`;

/** @param {string} lesson @returns {Standing} */
export function standingOf(lesson) {
  try {
    return { ...JSON.parse(recall(standingKey(lesson)) ?? '{}') };
  } catch {
    return {};
  }
}

/** @param {string} lesson @param {Standing} change */
export function note(lesson, change) {
  remember(standingKey(lesson), JSON.stringify({ ...standingOf(lesson), ...change }));
}
