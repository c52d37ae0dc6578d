// Places the steps of a story among the rows of a page. Times are nanoseconds. Nothing here draws.
import { NONE } from '../../run/kinds.js';

/**
 * A step as `running/story.rs` has found it in the run.
 * @typedef {{say: string, time_ns: number, record: number | null, is_harm: boolean, look: string | null, service: string | null, numbers: string[]}} Caption
 * @typedef {{steps: Caption[], cure: string | null, misfit: {index: number, name: string | null} | null}} Story
 * @typedef {{caption: Caption, moment: import('../scene.js').Moment, isEvent: boolean}} Step
 */

/** @param {import('../scene.js').Scene} scene @param {Story} story @returns {Step[]} */
export function stepsOf(scene, story) {
  return story.steps.map((caption) => {
    // The page of a long run may lack the row of an event.
    const row = caption.record === null ? NONE : scene.model.rowOf(caption.record);
    const moment = row === NONE ? scene.momentAt(caption.time_ns) : { time: caption.time_ns, row: scene.model.eventOf(row).end };
    return { caption, moment, isEvent: row !== NONE };
  });
}
