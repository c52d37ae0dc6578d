// The parts of the run explorer that the site's pages use.
import { unpack } from '../../../crates/render/src/explorer/page/run/load.js';
import { Model } from '../../../crates/render/src/explorer/page/run/model.js';

export { side } from '../../../crates/render/src/explorer/page/cluster/geometry.js';
export { ClusterView, prefersStill } from '../../../crates/render/src/explorer/page/cluster/view.js';
export { button, html, set, svg, withCode } from '../../../crates/render/src/explorer/page/graph/elements.js';
export { blameWords } from '../../../crates/render/src/explorer/page/run/blame.js';
export { grouped, moment } from '../../../crates/render/src/explorer/page/run/numbers.js';

/**
 * @typedef {Model} RunModel
 * @typedef {import('../../../crates/render/src/explorer/page/cluster/stage.js').Target} Target
 * @typedef {import('../../../crates/render/src/explorer/page/cluster/scene.js').Fault} Fault
 */

/** @param {string} block */
export async function modelOf(block) {
  return new Model(await unpack(block));
}
