// Requests about a lesson. `book/modules/examples/lessons.rs` is the other side.
import { entriesOf } from '../shell/language.js';
import { Refusal } from '../simulator/refusal.js';
import { Thread } from '../simulator/thread.js';

/**
 * @typedef {{ name: string, stub: string, solution: string | null }} Exercise
 * @typedef {{ asks: string, choices: string[], labels: string[] }} Question
 * @typedef {{ exercises: Exercise[], checks: string[], questions: Question[], scenarios: { name: string, title: string | null }[], versions: string[] }} Lesson
 * @typedef {{ scenario: string, version: string, seed: number | null }} Scene
 * @typedef {{ name: string, story: string | null, isCase: boolean, isGuess: boolean, again: Scene | null, look: string | null, hints: string[] }} Failure
 * @typedef {Record<string, string>} Answers The reader's code, by the name of its exercise.
 */

/** A grade runs hundreds of seeds, and a run with a known version never calls the page. */
const LONG = 60;

export class Lab {
  #thread = new Thread();

  /** @param {string} name */
  constructor(name) {
    this.name = name;
  }

  /** @template T @param {object} request @param {import('../simulator/types.js').Options<{ ran?: string }>} options */
  async #ask(request, options) {
    const answer = await this.#thread.ask('lessons', { lesson: this.name, translations: entriesOf('lab', 'grades'), ...request }, options);
    if (answer.error) throw new Refusal('input', String(answer.error));
    return /** @type {T & { printed: string[] }} */ (answer);
  }

  stop() {
    this.#thread.stop();
  }

  /** @returns {Promise<Lesson>} */
  describe() {
    return this.#ask({ do: 'describe' }, { patience: LONG });
  }

  /** @param {Answers} answers @param {(ran: string) => void} onPassed @returns {Promise<{ failure: Failure | null, printed: string[] }>} */
  check(answers, onPassed) {
    return this.#ask({ do: 'check', answers }, { patience: 10, onProgress: ({ ran }) => ran && onPassed(ran) });
  }

  /** @param {Answers} answers @returns {Promise<{ verdict: string, score: number, note?: string }>} */
  grade(answers) {
    return this.#ask({ do: 'grade', answers }, { patience: LONG });
  }

  /** @param {Scene} scene @param {Answers} answers @returns {Promise<{ verdict: string, text: string, block: string, printed: string[] }>} */
  run(scene, answers) {
    return this.#ask({ do: 'run', ...scene, answers: scene.version === 'yours' ? answers : {} }, { patience: LONG });
  }

  /** @param {number} question @param {string} said @returns {Promise<{ isRight: boolean, answer: string, why: string }>} */
  quiz(question, said) {
    return this.#ask({ do: 'quiz', question, said }, { patience: LONG });
  }
}
